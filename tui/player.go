package tui

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	tea "charm.land/bubbletea/v2"

	"github.com/orrery-sim/orrery/sim/record"
	"github.com/orrery-sim/orrery/tui/compare"
	"github.com/orrery-sim/orrery/tui/debug"
	"github.com/orrery-sim/orrery/tui/draw"
	"github.com/orrery-sim/orrery/tui/internal/look"
	"github.com/orrery-sim/orrery/tui/internal/services"
	"github.com/orrery-sim/orrery/tui/internal/tray"
	"github.com/orrery-sim/orrery/tui/play"
	"github.com/orrery-sim/orrery/tui/screen"
	"github.com/orrery-sim/orrery/tui/story"
)

// open replaces the runs on display by a new one, and shows its services or its story.
func (m *Model) open(script play.Script) error {
	run, err := play.Open(script)
	if err != nil {
		return err
	}
	m.close()
	m.runs, m.given = []*play.Session{run}, len(script.Acts)
	m.ctx, m.end = context.WithCancel(context.Background())
	first := look.HasServices(script.Scenario)
	m.screens = []screen.Screen{
		story.New(m), compare.New(m, m.config.Catalog), debug.New(m), services.New(m, m.settings, first),
		tray.New(m, func() { m.shown = m.left }),
	}
	m.shown, m.file = 0, m.sourceOf(script.Scenario)
	if first {
		m.Switch(services.Name)
	}
	return nil
}

// tabs returns the screens that tab goes through: all but the tray.
func (m *Model) tabs() []screen.Screen { return m.screens[:len(m.screens)-1] }

// following returns the screen to which tab goes.
func (m *Model) following() int {
	if m.shown == len(m.tabs()) {
		return m.left
	}
	return (m.shown + 1) % len(m.tabs())
}

func (m *Model) run() *play.Session { return m.runs[m.active] }

// Runs implements [screen.Player].
func (m *Model) Runs() (runs []*play.Session, active int) { return m.runs, m.active }

// GoTo implements [screen.Player].
func (m *Model) GoTo(event uint64) {
	m.run().Go(event)
	m.together()
}

// GoAt implements [screen.Player].
func (m *Model) GoAt(at time.Duration) {
	m.run().GoAt(at)
	m.together()
}

// together moves the other run to the moment of the active one.
func (m *Model) together() {
	for i, run := range m.runs {
		if i != m.active {
			run.GoAt(m.run().At())
		}
	}
}

// Change implements [screen.Player].
func (m *Model) Change(script play.Script, did string) {
	m.Fail(m.undoable(did, m.run().Change(script, did)))
}

// undoable shows a change of the active run that can be undone, or returns its error.
func (m *Model) undoable(did string, err error) error {
	if err == nil {
		m.changed(did+"   (u undoes it)", nil)
	}
	return err
}

// changed shows the result of a change of the active run.
func (m *Model) changed(did string, err error) {
	if err != nil {
		m.Fail(err)
		return
	}
	m.together()
	m.Say(did)
}

// Open implements [screen.Player].
func (m *Model) Open(script play.Script) { m.leave(func() { m.Fail(m.open(script)) }) }

// Switch implements [screen.Player].
func (m *Model) Switch(name string) {
	if i := slices.IndexFunc(m.screens, func(s screen.Screen) bool { return s.Name() == name }); i >= 0 && i != m.shown {
		m.left, m.shown = m.shown, i
	}
}

// Say implements [screen.Player].
func (m *Model) Say(text string) { m.notice, m.failed = text, false }

// Fail implements [screen.Player].
func (m *Model) Fail(err error) {
	if err != nil {
		m.notice, m.failed = oneLine(err), true
	}
}

// Choose implements [screen.Player].
func (m *Model) Choose(title string, list []screen.Command) {
	m.show(&dialog{title: title, line: &input{}, hint: "search", entries: list})
}

// Ask implements [screen.Player].
func (m *Model) Ask(title, text, hint string, check func(text string) error, then func(text string)) {
	d := &dialog{title: title, text: hint, line: &input{}, typed: func(text string) (screen.Command, error) {
		return screen.Command{Do: func() { then(text) }}, check(text)
	}}
	d.line.insert(text)
	m.show(d)
}

// show opens a dialog.
func (m *Model) show(d *dialog) {
	d.filter()
	m.dialogs = append(m.dialogs, d)
}

// Background implements [screen.Player].
func (m *Model) Background(work func(ctx context.Context) (then func())) {
	ctx := m.ctx
	m.background = append(m.background, func() (msg tea.Msg) {
		defer func() { // the run can still be played
			if wrong := recover(); wrong != nil {
				msg = done(func() { m.Fail(fmt.Errorf("a bug in Orrery: %v", wrong)) })
			}
		}()
		then := work(ctx)
		if ctx.Err() != nil { // the runs that it is about are gone
			return nil
		}
		return done(then)
	})
}

// leave does something that closes the runs. If the person has changed them, it asks first.
func (m *Model) leave(do func()) {
	if !slices.ContainsFunc(m.runs, func(run *play.Session) bool { return len(run.Script().Acts) > m.given }) {
		do()
		return
	}
	m.Choose("leave this run?", []screen.Command{
		{Name: "stay", Help: "continue with this run", Do: func() {}},
		{Name: "save", Help: "save your changes as a scenario file and a Go test", Do: m.save},
		{Name: "leave", Help: "discard your changes", Do: do},
	})
}

// fork adds a second future of the run from the current moment on.
func (m *Model) fork() {
	if len(m.runs) == 2 {
		m.Fail(errors.New("there are two futures already: o shows the other one, : close other future ends it"))
		return
	}
	copied, err := m.run().Fork()
	if err != nil {
		m.Fail(err)
		return
	}
	m.runs, m.active = append(m.runs, copied), 1
	m.together()
	m.Say("B is a second future of this run from here on: press a to break something in it")
}

// closeOther continues with the active run alone.
func (m *Model) closeOther() {
	m.runs[1-m.active].Close()
	m.runs, m.active = []*play.Session{m.run()}, 0
}

// toDifference shows the first event in which the two futures differ, apart from the faults themselves.
func (m *Model) toDifference() {
	active := m.active
	d := record.NewDiff(m.runs[0].Tape().Run, m.runs[1].Tape().Run)
	m.Background(func(ctx context.Context) func() {
		for more := true; more && ctx.Err() == nil; {
			before := d.Compared()
			d.Advance(100_000)
			more = !d.Done() && d.Compared() > before
		}
		inA, inB, found := d.Found()
		return func() {
			event := []uint64{inA, inB}[active]
			if found && event != 0 && m.active == active && len(m.runs) == 2 {
				m.GoTo(event)
			} else {
				m.Say("no difference in the first " + draw.Thousands(d.Compared()) + " events of this future")
			}
		}
	})
}

// goToPlace shows a time or an event that a person typed.
func (m *Model) goToPlace(text string) error {
	event, at, err := place(text)
	switch {
	case err != nil:
		return err
	case event != 0:
		m.GoTo(event)
	default:
		m.GoAt(at)
	}
	return nil
}

// place reads a time or the number of an event. A fraction without a unit is in seconds.
func place(text string) (event uint64, at time.Duration, err error) {
	text = strings.ReplaceAll(strings.TrimPrefix(strings.TrimSpace(text), "#"), ",", "")
	if n, err := strconv.ParseUint(text, 10, 64); err == nil && n > 0 {
		return n, 0, nil
	}
	at, err = time.ParseDuration(text)
	if err != nil {
		at, err = time.ParseDuration(text + "s")
	}
	if err != nil || at < 0 {
		return 0, 0, fmt.Errorf("%q: expected a time such as 5.25s, or an event number such as 8112", text)
	}
	return 0, at, nil
}

var _ screen.Player = (*Model)(nil)
