package tui

import (
	"context"
	"fmt"
	"maps"
	"os/exec"
	"slices"
	"strconv"
	"strings"
	"time"

	tea "charm.land/bubbletea/v2"

	"github.com/orrery-sim/orrery/internal/view/course"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/tui/draw"
	"github.com/orrery-sim/orrery/tui/play"
	"github.com/orrery-sim/orrery/tui/screen"
)

// Config is the configuration of the player.
type Config struct {
	Catalog scenarios.Catalog
	Script  *play.Script // the run to open; nil opens the start page
	At      string       // where to begin: a time such as 6.2s, or the number of an event
	Theme   *draw.Theme  // nil chooses dark or light, like the terminal
	Dir     string       // where sessions are saved
	Program string       // how people start this program, for printed commands; "" is orrery

	Progress string // the file that keeps what a learner has done in the course; "" keeps nothing
}

// Model is the player as a Bubble Tea program. It implements [screen.Player].
type Model struct {
	config        Config
	theme         *draw.Theme
	width, height int

	runs    []*play.Session // none on the start page; two are two futures of a run
	active  int             // the run to which changes apply
	screens []screen.Screen
	shown   int       // index in screens
	left    int       // the screen before it
	start   *dialog   // the gallery as the start page; nil until it is needed
	dialogs []*dialog // the last one answers keys

	catalogued []*scenarios.Scenario // all of the catalog, once they are read
	file       *source               // of the open scenario, or nil

	given int             // faults that the run had when it was opened
	next  *screen.Command // how a lesson goes on, or nil
	done  course.Progress

	course *learning // replaces the start page; can be nil

	notice string // the result of the last key
	failed bool   // the notice is an error

	ctx        context.Context // of the runs on display
	end        context.CancelFunc
	background []tea.Cmd // started after the current message
	ticking    bool      // a frame will come
	fresh      int       // frames to draw after a message, because what was drawn can start a replay
	timer      func() tea.Cmd
	polling    bool // a look at the file will come
	poller     func() tea.Cmd
	execute    func(c *exec.Cmd, then tea.ExecCallback) tea.Cmd
}

// The smallest terminal that has room for the player.
const (
	minWidth  = 60
	minHeight = 16
)

// frameTime is the time between two frames.
const frameTime = 40 * time.Millisecond

// frame is the message that real time has passed.
type frame struct{ passed time.Duration }

// done is the message that work in the background has ended, with what to do next.
type done func()

// New returns the player, or an error if the run cannot be opened.
func New(config Config) (*Model, error) {
	m := &Model{config: config, theme: config.Theme, width: 80, height: 24, timer: nextFrame}
	if m.theme == nil {
		m.theme = draw.Themes[0]
	}
	m.poller, m.execute = nextPoll, tea.ExecProcess
	if config.Script == nil {
		return m, nil
	}
	if err := m.open(*config.Script); err != nil {
		return nil, err
	}
	if config.At != "" {
		if err := m.goToPlace(config.At); err != nil {
			m.close()
			return nil, err
		}
	}
	return m, nil
}

// Init implements [tea.Model].
func (m *Model) Init() tea.Cmd {
	commands := append(m.background, m.tick())
	m.background = nil
	if m.config.Theme == nil {
		commands = append(commands, tea.RequestBackgroundColor)
	}
	return tea.Batch(commands...)
}

// tick requests a frame if something moves.
func (m *Model) tick() tea.Cmd {
	if m.ticking || len(m.runs) == 0 || m.fresh <= 0 {
		return nil
	}
	m.ticking = true
	return m.timer()
}

func nextFrame() tea.Cmd {
	asked := time.Now()
	return tea.Tick(frameTime, func(now time.Time) tea.Msg { return frame{now.Sub(asked)} })
}

// Update implements [tea.Model]. It never waits: runs and other work go on in the background.
func (m *Model) Update(msg tea.Msg) (tea.Model, tea.Cmd) {
	fresh := m.fresh - 1
	m.fresh = 2
	switch msg := msg.(type) {
	case tea.WindowSizeMsg:
		m.width, m.height = msg.Width, msg.Height
	case tea.KeyPressMsg:
		m.press(msg.String(), msg.Text)
	case tea.BackgroundColorMsg:
		if m.config.Theme == nil && !msg.IsDark() {
			m.theme, _ = draw.ThemeNamed("light")
		}
	case tea.PasteMsg:
		if d := m.dialog(); d != nil && d.line != nil {
			d.line.insert(strings.TrimSpace(msg.Content))
			d.filter()
		}
	case tea.MouseMsg:
		m.mouse(msg)
	case frame:
		m.ticking, m.fresh = false, fresh
		if m.frame(min(msg.passed, time.Second/4)) {
			m.fresh = 2
		}
	case done:
		msg()
	case poll:
		m.polling, m.fresh = false, fresh+1
		m.reread()
	}
	if m.isLearning() && m.course.isOld {
		m.learn(m.course.state)
	}
	if m.file != nil && !m.polling {
		m.polling, m.background = true, append(m.background, m.poller())
	}
	commands := append(m.background, m.tick())
	m.background = nil
	return m, tea.Batch(commands...)
}

// frame lets everything on display go on. It returns true if something still moves.
func (m *Model) frame(passed time.Duration) (again bool) {
	if len(m.runs) == 0 {
		return false
	}
	again = m.recording()
	return m.screens[m.shown].Frame(passed) || again
}

// recording lets the runs on display catch up. It returns true if one of them is not complete.
func (m *Model) recording() bool {
	again := false
	for _, run := range m.runs {
		there := run.Follow()
		_, _, replays := run.Tape().Replaying()
		again = again || !there || replays || !run.Tape().Progress().Ended
	}
	return again
}

// dialog returns the dialog that answers keys, or nil.
func (m *Model) dialog() *dialog {
	switch {
	case len(m.dialogs) > 0:
		return m.dialogs[len(m.dialogs)-1]
	case len(m.runs) == 0 && m.course == nil:
		return m.startPage()
	}
	return nil
}

func (m *Model) startPage() *dialog {
	if m.start == nil {
		m.start = m.gallery()
	}
	return m.start
}

// press answers a key.
func (m *Model) press(key, text string) {
	m.notice, m.failed = "", false
	d := m.dialog()
	switch {
	case key == "ctrl+c", key == "q" && m.small(), key == "esc" && d != nil && d == m.start && d.line.String() == "":
		m.quit()
	case key == "ctrl+z":
		m.background = append(m.background, tea.Suspend)
	case m.isLearning():
		m.pressInCourse(key)
	case d != nil && d == m.start && key == "esc":
		d.line.press("ctrl+u", "")
		d.filter()
	case d != nil:
		m.follow(d, func() (func(), bool) { return d.press(key, text) })
	default:
		for _, c := range m.commands() {
			if c.Key == key {
				c.Do()
				return
			}
		}
		m.screens[m.shown].Press(key)
	}
}

// follow closes a dialog and carries out what was chosen in it, if that is the answer to a key or a click.
func (m *Model) follow(d *dialog, press func() (do func(), closed bool)) {
	do, closed := press()
	if closed && d != m.start {
		m.dialogs = m.dialogs[:len(m.dialogs)-1]
	}
	if do != nil {
		do()
	}
}

// mouse answers clicks and the wheel.
func (m *Model) mouse(msg tea.MouseMsg) {
	at, d := msg.Mouse(), m.dialog()
	switch msg.(type) {
	case tea.MouseWheelMsg:
		key := "down"
		if at.Button == tea.MouseWheelUp {
			key = "up"
		}
		if d != nil {
			d.press(key, "")
		} else if m.isLearning() {
			m.pressInCourse(key)
		} else {
			m.screens[m.shown].Press(key)
		}
	case tea.MouseClickMsg:
		if d != nil {
			m.follow(d, func() (func(), bool) { return d.click(at.X, at.Y) })
		} else if m.isLearning() {
			m.act(m.course.page.Click(at.X, at.Y))
		} else if at.Y < m.height-1 {
			m.screens[m.shown].Click(at.X, at.Y-1)
		}
	}
}

// quit ends the player.
func (m *Model) quit() {
	m.close()
	m.background = append(m.background, tea.Quit)
}

// close ends the runs on display.
func (m *Model) close() {
	for _, run := range m.runs {
		run.Close()
	}
	if m.end != nil {
		m.end()
	}
	m.runs, m.dialogs, m.active, m.next, m.file = nil, nil, 0, nil, nil
}

// small reports whether the terminal has too little room.
func (m *Model) small() bool { return m.width < minWidth || m.height < minHeight }

// View implements [tea.Model].
func (m *Model) View() tea.View {
	v := tea.NewView(m.theme.Render(m.Canvas()))
	v.AltScreen = true
	v.MouseMode = tea.MouseModeCellMotion
	v.WindowTitle = "orrery"
	return v
}

// Canvas returns what is on the screen.
func (m *Model) Canvas() *draw.Canvas {
	c := draw.New(m.width, m.height)
	if m.small() {
		text := fmt.Sprintf("The terminal has %dx%d characters, but orrery needs %dx%d. Enlarge it, or press q to quit.", m.width, m.height, minWidth, minHeight)
		for y, line := range draw.Wrap(text, m.width) {
			c.Text(0, y, line, draw.Warn)
		}
		return c
	}
	if len(m.runs) == 0 && m.course != nil {
		m.course.page.Draw(c)
	} else if len(m.runs) == 0 {
		m.drawStart(c)
	} else {
		m.status(c)
		lines, inks := m.mistakeLines()
		if lines == nil {
			lines, inks = m.moveLines()
		}
		m.screens[m.shown].Draw(c.Part(0, 1, m.width, m.height-2))
		below := c.Part(0, m.height-1-len(lines), m.width, len(lines))
		below.Fill(' ', draw.Plain)
		for y, line := range lines {
			below.Fit(1, y, m.width-2, line, inks[y])
		}
		m.footer(c)
	}
	if m.notice != "" {
		m.drawNotice(c)
	}
	for _, d := range m.dialogs {
		d.draw(c)
	}
	return c
}

// moveLines returns the first note about moves that were skipped or may have hit other messages, or nothing.
func (m *Model) moveLines() (lines []string, inks []draw.Ink) {
	report := m.run().Report()
	if report == nil || len(report.MoveNotes()) == 0 {
		return nil, nil
	}
	notes := report.MoveNotes()
	text := "! " + notes[0]
	if len(notes) > 1 {
		text += fmt.Sprintf(" (and %d more)", len(notes)-1)
	}
	lines = draw.Wrap(text, m.width-2)
	if m.notice != "" {
		lines = append(lines, "") // for the notice
	}
	return lines, slices.Repeat([]draw.Ink{draw.Warn}, len(lines))
}

// drawNotice draws the result of the last key above the last line.
func (m *Model) drawNotice(c *draw.Canvas) {
	text, ink := m.notice, draw.Strong
	if m.failed {
		text, ink = "✗ "+text, draw.Bad
	}
	lines := draw.Wrap(text, m.width-2)
	lines = lines[:min(len(lines), m.height/3)]
	part := c.Part(0, m.height-1-len(lines), m.width, len(lines))
	part.Fill(' ', draw.Plain)
	for y, line := range lines {
		part.Text(1, y, line, ink)
	}
}

// status draws the first line: the run, the moment and the verdict. If there is little room, the name of the
// run gives way.
func (m *Model) status(c *draw.Canvas) {
	run := m.run()
	script, progress := run.Script(), run.Tape().Progress()
	verdict, ink := screen.Verdict(progress)
	if at, to, ok := run.Tape().Replaying(); ok {
		verdict, ink = fmt.Sprintf("replaying %d%%", 100*at/max(to, 1)), draw.Warn
	} else if !run.Follow() && (run.Latest() != run.Tape() || progress.Ended) {
		verdict, ink = "running again", draw.Warn
		if p := run.Latest().Progress(); !p.Ended {
			verdict += fmt.Sprintf(" %d%%", int(100*float64(p.At)/float64(max(p.End, 1))))
		}
	}
	right := draw.Moment(run.At()) + "  " + draw.Shorten(verdict, m.width/3)
	x := m.width - 1 - draw.Width(right)
	c.Text(x, 0, right, ink)
	c.Ink(x, 0, draw.Width(draw.Moment(run.At())), draw.Chosen)
	text := script.Scenario.FullName() + " seed " + strconv.FormatUint(script.Seed, 10)
	if script.Mutant != "" && script.Mutant != scenarios.NoMutant {
		text += " mutant " + script.Mutant
	}
	for _, name := range slices.Sorted(maps.Keys(script.Knobs)) {
		text += " " + name + "=" + script.Knobs[name]
	}
	if n := len(script.Acts); n > 0 {
		text += fmt.Sprintf(" +%d", n)
	}
	c.Fit(1, 0, x-3, text, draw.Strong)
}

// footer draws the last line: the screens, and the most important keys.
func (m *Model) footer(c *draw.Canvas) {
	y := m.height - 1
	x := c.Text(1, y, "tab", draw.Key) + 1
	if m.width < 120 { // only the next one, to leave room for keys
		x = c.Text(x, y, m.screens[m.following()].Name(), draw.Dim) + 1
	} else {
		for i, s := range m.tabs() {
			ink := draw.Dim
			if i == m.shown {
				ink = draw.Selected
			}
			x = c.Text(x, y, " "+s.Name()+" ", ink)
		}
	}
	x++
	end := c.Width() - draw.Width("? help  : more") - 1
	for _, k := range m.commands() {
		if k.Key == "" || k.Minor || k.Key == "tab" || k.Key == "?" || k.Key == ":" {
			continue
		}
		key := keyNames.Replace(k.Key)
		if x+draw.Width(key+k.Name)+3 > end {
			continue
		}
		x = c.Text(x, y, key, draw.Key)
		x = c.Text(x+1, y, k.Name, draw.Dim) + 2
	}
	c.Text(end, y, "?", draw.Key)
	c.Text(end+2, y, "help", draw.Dim)
	c.Text(end+8, y, ":", draw.Key)
	c.Text(end+10, y, "more", draw.Dim)
}
