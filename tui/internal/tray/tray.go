// Package tray is the screen on which time stands still, and a person delivers, holds or drops the pending messages.
package tray

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/orrery-sim/orrery/internal/view/scene"
	"github.com/orrery-sim/orrery/sim/record"
	"github.com/orrery-sim/orrery/tui/draw"
	"github.com/orrery-sim/orrery/tui/play"
	"github.com/orrery-sim/orrery/tui/screen"
)

// Name is the name of the screen.
const Name = "messages"

// Screen implements [screen.Screen].
type Screen struct {
	player   screen.Player
	leave    func()
	list     draw.List
	selected uint64 // the message; it stays selected when others come and go
	height   int    // of the list that was drawn last
}

// New returns the screen. It calls leave when the person is done.
func New(p screen.Player, leave func()) *Screen { return &Screen{player: p, leave: leave} }

// Name implements [screen.Screen].
func (s *Screen) Name() string { return Name }

func active(p screen.Player) *play.Session {
	runs, i := p.Runs()
	return runs[i]
}

// Standstill returns a moment of the active run.
func Standstill(p screen.Player, at time.Duration) scene.Standstill {
	t, script := active(p).Tape(), active(p).Script()
	return scene.Standstill{Record: t.Run, Faults: slices.Concat(script.Base().Faults, script.Acts), FaultsEnd: t.Scene().FaultsEnd, At: at}
}

// Help says what each move does.
var Help = map[scene.Move]string{
	scene.Deliver: "let it arrive now, before all others",
	scene.Hold:    "keep it back until you deliver it, or the faults end",
	scene.Drop:    "lose it; a call or a stream sends it again later, as TCP does",
}

// Make makes a move with a message at a moment of the active run, and shows the moment after it.
func Make(p screen.Player, at time.Duration, move scene.Move, m scene.Pending) {
	run := active(p)
	if run.Latest() != run.Tape() {
		p.Fail(errors.New("the run is still being repeated with your last move; try again when it is there"))
		return
	}
	script := run.Script()
	f, err := Standstill(p, at).Intervene(move, m.ID)
	if err == nil {
		script, err = script.Do(f.At, f.Step.String())
	}
	if err != nil {
		p.Fail(err)
		return
	}
	p.GoAt(f.At)
	p.Change(script, fmt.Sprintf("%s %s from %s to %s", move, m.Name, m.From, m.To))
}

// pending returns the messages of the moment, and updates the list.
func (s *Screen) pending() []scene.Pending {
	list := Standstill(s.player, active(s.player).At()).Tray()
	s.list.Count, s.list.Selected = len(list), max(min(s.list.Selected, len(list)-1), 0)
	if i := slices.IndexFunc(list, func(m scene.Pending) bool { return m.ID == s.selected }); i >= 0 {
		s.list.Selected = i
	}
	return list
}

// Commands implements [screen.Screen].
func (s *Screen) Commands() []screen.Command {
	move := func(key string, m scene.Move) screen.Command {
		return screen.Command{Key: key, Name: string(m), Help: Help[m], Do: func() { s.make(m) }}
	}
	return []screen.Command{
		move("enter", scene.Deliver), move("h", scene.Hold), move("d", scene.Drop),
		{Key: "space", Name: "go on", Help: "let time pass until the next message is sent; ← goes back to the one before", Do: s.goOn},
		{Key: "esc", Name: "back", Help: "leave the messages", Do: s.leave},
	}
}

func (s *Screen) make(move scene.Move) {
	list := s.pending()
	if len(list) == 0 {
		s.player.Fail(errors.New("no message is pending: space goes on to the next one"))
		return
	}
	s.selected = list[s.list.Selected].ID
	Make(s.player, active(s.player).At(), move, list[s.list.Selected])
}

// goOn goes to the next moment at which a message is sent.
func (s *Screen) goOn() {
	run := active(s.player)
	if at, found := scene.NextSend(run.Tape().Run, run.At()); found {
		s.player.GoAt(at)
	} else if run.Follow() && run.Tape().Progress().Ended {
		s.player.Say("no message is sent after this moment")
	}
}

// Press implements [screen.Screen].
func (s *Screen) Press(key string) bool {
	switch run := active(s.player); key {
	case "right":
		s.goOn()
	case "left":
		s.player.GoAt(scene.LastSend(run.Tape().Run, run.At()))
	default:
		return s.moveInList(func() bool { return s.list.Press(key, s.height) })
	}
	return true
}

func (s *Screen) moveInList(move func() bool) bool {
	list := s.pending()
	if len(list) == 0 || !move() {
		return false
	}
	s.selected = list[s.list.Selected].ID
	return true
}

// Click implements [screen.Screen].
func (s *Screen) Click(_, y int) {
	s.moveInList(func() bool { return y-2 < s.height && s.list.Click(y-2) })
}

// Frame implements [screen.Screen].
func (s *Screen) Frame(time.Duration) (again bool) { return false }

// Draw implements [screen.Screen].
func (s *Screen) Draw(c *draw.Canvas) {
	run, list := active(s.player), s.pending()
	head := fmt.Sprintf("Time stands still at %s, with %s pending.", draw.Clock(run.At()), record.Plural(len(list), "message"))
	c.Fit(1, 0, c.Width()-2, head, draw.Strong)
	s.height = (c.Height() - 2) / 2
	t := draw.Table{
		Columns: []draw.Column{{Title: "number", Right: true}, {Title: "from"}, {Title: "to"}, {Title: "arrives"}, {Title: "message"}},
		List:    &s.list,
	}
	for _, m := range list {
		t.Rows = append(t.Rows, []string{fmt.Sprint(m.ID), m.From, m.To, arrival(m, run.At()), m.Text})
	}
	t.Ink = func(row, _ int) draw.Ink {
		if list[row].Held || list[row].Lost {
			return draw.Warn
		}
		return draw.Plain
	}
	t.Draw(c.Part(0, 1, c.Width(), s.height+1))
	below := c.Part(1, s.height+3, c.Width()-2, c.Height()-s.height-3)
	s.drawAbout(below.Part(0, 0, below.Width()/2-1, below.Height()), list)
	s.drawMoves(below.Part(below.Width()/2+1, 0, below.Width(), below.Height()))
}

// arrival says when a message arrives if nobody touches it.
func arrival(m scene.Pending, now time.Duration) string {
	switch {
	case m.Held:
		return "held"
	case m.Lost:
		return "dropped"
	case m.Due == 0:
		return "never"
	}
	return "in " + record.Duration(m.Due-now)
}

// drawAbout draws the whole text of the selected message, and the states of the nodes at its ends.
func (s *Screen) drawAbout(c *draw.Canvas, list []scene.Pending) {
	if len(list) == 0 {
		drawLines(c, "nothing to move", []string{"space lets time pass until a node sends a message."})
		return
	}
	m, run := list[s.list.Selected], active(s.player)
	lines := []string{m.Text}
	if m.Lost {
		lines = append(lines, m.From+" will send it again after a timeout.")
	}
	view := run.Tape().At(run.Event())
	for _, name := range []string{m.From, m.To} {
		var fields []string
		if state := view.States[view.Index(name)]; state != nil {
			for _, f := range state.Fields {
				fields = append(fields, f.Name+" "+f.Value)
			}
		}
		if len(fields) > 0 {
			lines = append(lines, name+": "+strings.Join(fields, ", "))
		}
	}
	drawLines(c, fmt.Sprintf("message %d", m.ID), lines)
}

// drawMoves draws the moves so far, the latest first.
func (s *Screen) drawMoves(c *draw.Canvas) {
	run := active(s.player)
	var lines []string
	for _, f := range slices.Backward(run.Script().Acts) {
		lines = append(lines, f.String())
		for _, skipped := range run.Tape().Scene().Skipped {
			why, isOwn := strings.CutPrefix(skipped.Text, f.Step.String()+": ")
			if isOwn && skipped.From >= f.At { // a move can wait for its message
				lines = append(lines, "✗ skipped: "+why)
				break
			}
		}
	}
	if err := Standstill(s.player, run.At()).Closed(); err != nil {
		lines = slices.Insert(lines, 0, "No more: "+err.Error()+".")
	} else if lines == nil {
		lines = []string{"None so far. Each one runs the rest again, and the first line shows the verdict. s saves them as a scenario."}
	}
	drawLines(c, "your moves", lines)
}

func drawLines(c *draw.Canvas, title string, texts []string) {
	c.Fit(0, 0, c.Width(), title, draw.Title)
	for y, line := range draw.Wrap(strings.Join(texts, "\n"), c.Width()) {
		if y+1 < c.Height() {
			c.Text(0, y+1, line, draw.Plain)
		}
	}
}

var _ screen.Screen = (*Screen)(nil)
