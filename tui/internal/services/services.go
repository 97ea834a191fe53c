// Package services is the screen with the numbers of a run: one row for each service, the worst first, below charts
// on one time axis. Enter goes down to the replicas of a service, to requests, and to the trace of one.
package services

import (
	"context"
	"errors"
	"strings"
	"time"

	"github.com/orrery-sim/orrery/internal/view/scene"
	"github.com/orrery-sim/orrery/sim"
	"github.com/orrery-sim/orrery/tui/draw"
	"github.com/orrery-sim/orrery/tui/play"
	"github.com/orrery-sim/orrery/tui/screen"
	"github.com/orrery-sim/orrery/tui/tape"
)

// Name is the name of the screen.
const Name = "services"

// Screen implements [screen.Screen].
type Screen struct {
	player screen.Player
	change func(service string) // offers the settings of a service, or all for ""

	levels []*level // the way down; the last one is shown
	spark  int      // the metric of the sparklines
	words  string   // of the filter
	seek   bool     // go to the worst moment when the run has ended

	axis        axis // that was drawn last
	top, height int  // of the list that was drawn last
}

// level is a list on the way down.
type level struct {
	depth    depth
	of       subject
	list     draw.List
	selected subject // of a list of rows: it stays selected if their order changes

	trace *scene.Trace // nil until it is there
	tape  *tape.Tape   // of the trace
	logs  int          // lines by which the logs are scrolled
}

// depth says what a level lists.
type depth uint8

const (
	allServices depth = iota
	oneService        // its replicas, and the calls that it makes
	requests
	spans
)

// New returns the screen. If seek is true, it goes to the worst moment of the run, unless a person has moved first.
func New(p screen.Player, change func(service string), seek bool) *Screen {
	return &Screen{player: p, change: change, seek: seek, levels: []*level{{}}}
}

// Name implements [screen.Screen].
func (s *Screen) Name() string { return Name }

func (s *Screen) run() *play.Session {
	runs, active := s.player.Runs()
	return runs[active]
}

// scenes returns the scene of the run, and the one to compare it with, or nil: the other future, or the run before
// the last change.
func (s *Screen) scenes() (now, before *scene.Scene) {
	runs, active := s.player.Runs()
	if len(runs) == 2 {
		return runs[active].Tape().Scene(), runs[1-active].Tape().Scene()
	}
	return runs[0].Tape().Scene(), runs[0].Before()
}

// moment returns the moment whose numbers are shown. It follows a run that goes on, until a person moves.
func (s *Screen) moment() time.Duration {
	if now, _ := s.scenes(); s.seek && s.run().At() == 0 {
		return now.To
	}
	return s.run().At()
}

func (s *Screen) window() (from, to time.Duration) {
	now, _ := s.scenes()
	return now.Window(s.moment())
}

// level returns the level that is shown. A trace goes when its run does.
func (s *Screen) level() *level {
	if l := s.levels[len(s.levels)-1]; l.depth == spans && l.tape != s.run().Tape() {
		s.up()
	}
	return s.levels[len(s.levels)-1]
}

func (s *Screen) up()           { s.levels = s.levels[:len(s.levels)-1] }
func (s *Screen) down(l *level) { s.levels = append(s.levels, l) }

// Commands implements [screen.Screen].
func (s *Screen) Commands() []screen.Command {
	l := s.level()
	var list []screen.Command
	switch l.depth {
	case spans:
		list = append(list, screen.Command{Key: "enter", Name: "events", Help: "show the events at the start of this span", Do: s.enter})
		scroll := func() { l.logs++ }
		list = append(list, screen.Command{Key: "J", Name: "scroll", Help: "scroll the logs; K scrolls back", Do: scroll, Minor: true})
	case requests:
		list = append(list, screen.Command{Key: "enter", Name: "trace", Help: "show the trace of this request, with its logs", Do: s.enter})
	default:
		list = append(list, screen.Command{Key: "enter", Name: "open", Help: "go down: to replicas, to requests, to a trace", Do: s.enter})
	}
	if len(s.levels) > 1 {
		list = append(list, screen.Command{Key: "esc", Name: "back", Help: "go up again", Do: s.up})
	} else if s.words != "" {
		list = append(list, screen.Command{Key: "esc", Name: "all", Help: "remove the filter", Do: func() { s.words = "" }})
	}
	change := screen.Command{Key: "c", Name: "change", Help: "change a setting of the selected service, and run again", Do: s.changeService}
	if l.depth == spans {
		return append(list, change)
	}
	list = append(list,
		screen.Command{Key: "right", Name: "later", Help: "go on in time; ← goes back", Do: func() { s.step(1) }},
		screen.Command{Key: "t", Name: "trace", Help: "trace the worst request of this moment", Do: s.traceWorst, Minor: l.depth == requests},
		change,
		screen.Command{Key: "w", Name: "worst", Help: "go to the worst moment of the selected row", Do: s.toWorst, Minor: true},
	)
	if l.depth == allServices {
		list = append(list, screen.Command{Key: "/", Name: "filter", Help: "list only the services with some words", Do: s.filter, Minor: true})
	}
	if l.depth != requests {
		next := func() { s.spark = (s.spark + 1) % len(metrics) }
		list = append(list, screen.Command{Key: "v", Name: "sparklines", Help: "draw calls, errors, p99, queue or CPU", Do: next, Minor: true})
	}
	return list
}

// Press implements [screen.Screen].
func (s *Screen) Press(key string) bool {
	l := s.level()
	switch {
	case key == "left" && l.depth != spans:
		s.step(-1)
	case key == "K":
		l.logs--
	default:
		return s.moveIn(l, func() bool { return l.list.Press(key, s.height) })
	}
	return true
}

// moveIn changes the selection of a level.
func (s *Screen) moveIn(l *level, move func() bool) bool {
	switch l.depth {
	case requests:
		l.list.Count = len(s.requests(l.of))
		return move()
	case spans:
		l.logs = 0
		return move()
	}
	rows := s.rows(l)
	moved := move()
	l.selected = rows[l.list.Selected]
	return moved
}

// Click implements [screen.Screen]. A click selects a moment or a row, and a second click opens it.
func (s *Screen) Click(x, y int) {
	l := s.level()
	if at, inside := s.axis.timeAt(x); inside && y < s.top-1 && l.depth != spans {
		if from, to := s.window(); at >= from && at < to {
			s.traceWorst()
		} else {
			s.goAt(at)
		}
		return
	}
	before := l.list.Selected
	if y < s.top+s.height && s.moveIn(l, func() bool { return l.list.Click(y - s.top) }) && l.list.Selected == before {
		s.enter()
	}
}

// Frame implements [screen.Screen].
func (s *Screen) Frame(time.Duration) (again bool) {
	if t := s.run().Tape(); s.seek && t.Progress().Ended {
		if s.seek = false; s.run().At() == 0 {
			s.player.GoAt(t.Scene().Worst)
		}
	}
	return false
}

func (s *Screen) goAt(at time.Duration) {
	s.seek = false
	s.player.GoAt(at)
}

// step goes to the beginning of the next or the previous window.
func (s *Screen) step(by time.Duration) {
	from, to := s.window()
	s.goAt(from + by*(to-from))
}

// subject returns what the charts are about.
func (s *Screen) subject() subject {
	l := s.level()
	if l.depth >= requests {
		return l.of
	}
	return s.rows(l)[l.list.Selected]
}

// toWorst goes to the interval with the most errors, or else with the highest latency.
func (s *Screen) toWorst() {
	now, _ := s.scenes()
	if series := s.subject().series(now); series != nil {
		s.goAt(time.Duration(series.Worst()) * now.Every)
	}
}

func (s *Screen) filter() {
	s.player.Ask("filter", s.words, "parts of names, or failing or strained; nothing lists all", func(string) error { return nil },
		func(words string) { s.words, s.levels[0].selected = strings.TrimSpace(words), subject{} })
}

// changeService offers the settings of the selected service. In a trace, that is the service of the selected span.
func (s *Screen) changeService() {
	now, _ := s.scenes()
	name := s.subject().name
	if l := s.level(); l.trace != nil {
		span := l.trace.Spans[l.list.Selected]
		if name = span.Node; span.Kind == "call" {
			name = span.Peer
		}
	}
	for _, service := range now.Services {
		for _, r := range service.Replicas {
			if r.Name == name {
				name = service.Name
			}
		}
	}
	if now.Service(name) == nil {
		name = ""
	}
	s.change(name)
}

// enter goes down from the selected row.
func (s *Screen) enter() {
	switch l, of := s.level(), s.subject(); {
	case l.depth == spans && l.trace != nil:
		s.player.GoTo(l.trace.Spans[l.list.Selected].Event)
		s.player.Switch("debug")
	case l.depth == spans:
	case l.depth == requests:
		if list := s.requests(of); len(list) > 0 {
			s.openTrace(list[min(l.list.Selected, len(list)-1)])
		}
	case of.name == scene.Users || l.depth == oneService && of.caller == "":
		s.down(&level{depth: requests, of: of})
	default:
		s.down(&level{depth: oneService, of: subject{name: of.name}})
	}
}

// requests returns samples of the requests that have ended in the window.
func (s *Screen) requests(of subject) []scene.Request {
	now, _ := s.scenes()
	from, to := s.window()
	return now.Requests(of.name, from, to)
}

func (s *Screen) traceWorst() {
	list := s.requests(s.subject())
	if len(list) == 0 {
		s.player.Fail(errors.New("no request has ended at this moment: w goes to the worst one"))
		return
	}
	s.openTrace(list[0])
}

// openTrace goes down to the trace of a request.
func (s *Screen) openTrace(r scene.Request) {
	l := &level{depth: spans, of: s.subject(), tape: s.run().Tape()}
	s.down(l)
	s.player.Background(func(ctx context.Context) func() {
		trace, err := l.tape.Scene().Trace(ctx, l.tape.Run, r)
		return func() {
			switch {
			case s.level() != l:
			case err != nil:
				s.up()
				s.player.Fail(err)
			default:
				l.trace, l.list = trace, draw.List{Count: len(trace.Spans), Selected: trace.Focus}
			}
		}
	})
}

// Draw implements [screen.Screen].
func (s *Screen) Draw(c *draw.Canvas) {
	l := s.level()
	if l.depth == spans {
		s.drawTrace(c, l)
		return
	}
	y := s.drawHeadline(c)
	t := s.table(l, c.Width())
	now, before := s.scenes()
	s.axis = axis{x: t.width(), width: c.Width() - t.width() - 2, end: now.End}
	if before != nil {
		s.axis.end = max(now.End, before.End)
	}
	rows := min(max(len(now.Services)+1, 10), c.Height()*45/100)
	tall := min(max((c.Height()-4-rows)/charts, 1), 7)
	s.drawCharts(c.Part(0, y, c.Width(), charts*tall), tall)
	y += charts * tall
	s.drawAxis(c.Part(0, y, c.Width(), 1))
	s.top, s.height = y+2, c.Height()-y-2
	if below := c.Part(0, y+1, c.Width(), c.Height()-y-1); l.depth == requests {
		s.drawRequests(below, l)
	} else {
		s.drawRows(below, l, t)
	}
}

// drawHeadline draws the harm and its cause, and returns the number of lines.
func (s *Screen) drawHeadline(c *draw.Canvas) int {
	now, before := s.scenes()
	report := s.run().Tape().Progress().Report
	text, ink := now.Headline(report), draw.Strong
	if now.Clients.Total.Errors == 0 && (report == nil || report.Outcome() == sim.OK) {
		ink = draw.Plain
	}
	if report == nil {
		text = "Until " + draw.Seconds(now.To) + ": " + text
	}
	if before != nil {
		text += " Grey, " + s.greyName() + ": " + before.FailedShare() + " failed."
	}
	lines := draw.Wrap(text, c.Width()-2)
	height := max(min(len(lines), c.Height()/7), 2)
	for y := range min(len(lines), height) {
		if y == height-1 {
			lines[y] = strings.Join(lines[y:], " ")
		}
		c.Fit(1, y, c.Width()-2, lines[y], ink)
	}
	return height
}

// greyName says which run the grey lines show.
func (s *Screen) greyName() string {
	if runs, active := s.player.Runs(); len(runs) == 2 {
		return "future " + string(rune('B'-active))
	}
	return "before"
}

var _ screen.Screen = (*Screen)(nil)
