// Package debug is the screen for the details of a run: its events, one of them with its causes, and the trace
// of an operation.
package debug

import (
	"errors"
	"slices"
	"time"

	"github.com/orrery-sim/orrery/sim"
	"github.com/orrery-sim/orrery/sim/record"
	"github.com/orrery-sim/orrery/tui/draw"
	"github.com/orrery-sim/orrery/tui/play"
	"github.com/orrery-sim/orrery/tui/screen"
)

// Screen implements [screen.Screen]. The selected event is the moment that the whole player shows.
type Screen struct {
	player screen.Player
	filter filter
	known  map[search]result // the latest searches
	rows   int               // of the list that was drawn last

	spans  []*record.Span // of the trace on display; nil shows events
	list   draw.List      // of spans
	waits  bool           // for the events of a trace
	long   bool           // the details are longer than the screen
	scroll int            // first line of the details
	about  uint64         // the event of the details
}

// New returns the screen.
func New(p screen.Player) *Screen { return &Screen{player: p, filter: filters[0]} }

// Name implements [screen.Screen].
func (s *Screen) Name() string { return "debug" }

// Commands implements [screen.Screen].
func (s *Screen) Commands() []screen.Command {
	list := []screen.Command{
		{Key: "f", Name: "filter", Help: "choose which events are listed", Do: s.chooseFilter},
		{Key: "/", Name: "search", Help: "list the events that contain some words", Do: s.askWords},
		{Key: "w", Name: "why", Help: "go to the event that caused this one", Do: s.why},
		{Key: "t", Name: "trace", Help: "show the trace of the operation to which this event belongs", Do: s.trace},
	}
	if s.long {
		list = append(list, screen.Command{Key: "J", Name: "scroll", Help: "scroll the details of the event; K scrolls back", Do: func() { s.scroll++ }, Minor: true})
	}
	if s.spans != nil {
		list = append(list, screen.Command{Key: "esc", Name: "events", Help: "go back to the events", Do: func() { s.spans = nil }})
	}
	return list
}

func (s *Screen) run() *play.Session {
	runs, active := s.player.Runs()
	return runs[active]
}

// Press implements [screen.Screen].
func (s *Screen) Press(key string) bool {
	if key == "K" {
		s.scroll = max(s.scroll-1, 0)
		return true
	}
	if s.spans != nil {
		if !s.list.Press(key, s.rows) {
			return false
		}
		s.player.GoTo(s.spans[s.list.Selected].StartEvent)
		return true
	}
	page := max(s.rows-1, 1)
	switch key {
	case "down", "right":
		s.move(1)
	case "up", "left":
		s.move(-1)
	case "pgdown":
		s.move(page)
	case "pgup":
		s.move(-page)
	case "home":
		s.player.GoTo(1)
	case "end":
		s.player.GoTo(s.run().Tape().Events())
	default:
		return false
	}
	return true
}

// move selects the event some rows further down, or up.
func (s *Screen) move(by int) {
	if found, last := s.find(by > 0, max(by, -by)); len(found) > 0 {
		s.player.GoTo(found[len(found)-1].Number)
	} else if last != 0 {
		s.player.GoTo(last)
	}
}

// Click implements [screen.Screen].
func (s *Screen) Click(_, y int) {
	switch {
	case y < 1 || y > s.rows:
	case s.spans != nil:
		if s.list.Click(y - 1) {
			s.player.GoTo(s.spans[s.list.Selected].StartEvent)
		}
	default:
		before, _ := s.find(false, s.rows/2)
		s.move(y - 1 - len(before))
	}
}

// Frame implements [screen.Screen].
func (s *Screen) Frame(time.Duration) (again bool) {
	if s.waits && !s.run().Tape().Stopped() {
		s.trace()
		return s.waits
	}
	return false
}

// why goes to the cause of the current event.
func (s *Screen) why() {
	e, ok := s.run().Tape().Event(s.run().Event())
	if !ok || e.Cause == 0 {
		s.player.Fail(errors.New("this event has no cause in the run"))
		return
	}
	s.player.GoTo(e.Cause)
}

// trace shows the spans of the operation to which the current event belongs.
func (s *Screen) trace() {
	t := s.run().Tape()
	spans, complete := t.Trace(t.Context(s.run().Event()).Root)
	if s.waits = !complete; s.waits {
		return
	}
	if len(spans) == 0 {
		s.player.Fail(errors.New("this event belongs to no operation of a client: f lists the operations"))
		return
	}
	s.spans = tree(spans)
	s.list = draw.List{Count: len(s.spans)}
	for i, span := range s.spans { // the innermost one that goes on at the current event
		if span.StartEvent <= s.run().Event() && s.run().Event() <= span.EndEvent {
			s.list.Selected = i
		}
	}
	event := s.run().Event() // calls overlap, so the one that the event begins or ends comes first
	if i := slices.IndexFunc(s.spans, func(x *record.Span) bool { return x.StartEvent == event || x.EndEvent == event }); i >= 0 {
		s.list.Selected = i
	}
}

// tree returns the spans in the order of their starts, each after its parent.
func tree(spans []*record.Span) []*record.Span {
	children := map[uint64][]*record.Span{}
	for _, span := range spans {
		children[span.Parent] = append(children[span.Parent], span)
	}
	var ordered []*record.Span
	var add func(parent uint64)
	add = func(parent uint64) {
		list := children[parent]
		slices.SortStableFunc(list, func(a, b *record.Span) int { return int(a.Start - b.Start) })
		for _, span := range list {
			ordered = append(ordered, span)
			add(span.ID)
		}
	}
	add(0)
	return ordered
}

// Draw implements [screen.Screen].
func (s *Screen) Draw(c *draw.Canvas) {
	list, details := c.Part(0, 0, c.Width(), c.Height()/2), c.Part(1, c.Height()/2, c.Width()-2, c.Height()-c.Height()/2)
	if c.Width() >= 110 {
		left := c.Width() * 3 / 5
		list, details = c.Part(0, 0, left, c.Height()), c.Part(left+1, 0, c.Width()-left-2, c.Height())
	}
	s.rows = list.Height() - 1
	if s.spans != nil {
		s.drawTrace(list)
	} else {
		s.drawEvents(list)
	}
	s.drawDetails(details)
}

// drawEvents lists the events around the current one that pass the filter.
func (s *Screen) drawEvents(c *draw.Canvas) {
	c.Fit(1, 0, c.Width()-2, "events: "+s.filter.name, draw.Title)
	before, first := s.find(false, s.rows/2)
	after, last := s.find(true, s.rows-len(before)-1)
	y := 1
	row := func(e *sim.Event, selected bool) {
		ink := draw.Plain
		switch e.Kind {
		case sim.KindDrop, sim.KindFail, sim.KindCrash:
			ink = draw.Bad
		case sim.KindAct, sim.KindCut, sim.KindNote:
			ink = draw.Warn
		}
		x := c.Text(2, y, draw.Clock(e.At), draw.Dim)
		c.Fit(x+2, y, c.Width()-x-3, record.Sentence(e), ink)
		if selected {
			c.Set(0, y, '▸', draw.Selected)
			c.Ink(0, y, c.Width()-1, draw.Selected)
		}
		y++
	}
	for i := range before {
		row(&before[len(before)-1-i], false)
	}
	if e, ok := s.run().Tape().Event(s.run().Event()); ok {
		row(&e, true)
	}
	for i := range after {
		row(&after[i], false)
	}
	if first != 0 || last != 0 {
		c.Right(c.Width()-1, 0, "↑↓ continue the search", draw.Dim)
	}
}

// drawTrace draws the spans of an operation as a waterfall.
func (s *Screen) drawTrace(c *draw.Canvas) {
	root := s.spans[0]
	c.Fit(1, 0, c.Width()-2, "trace: "+root.Node+" "+root.Name+", "+record.Duration(root.Took()), draw.Title)
	bars := c.Width() / 3
	depth := map[uint64]int{}
	end := root.End
	for _, span := range s.spans {
		depth[span.ID] = depth[span.Parent] + 1
		end = max(end, span.End)
	}
	whole := float64(max(end-root.Start, 1))
	from, to := s.list.Show(s.rows)
	for i := from; i < to; i++ {
		span, y := s.spans[i], i-from+1
		ink := draw.Plain
		if span.Error != "" {
			ink = draw.Bad
		}
		x := min(2*depth[span.ID], c.Width()/4)
		c.Fit(x, y, c.Width()-bars-11-x, span.Title(), ink)
		c.Right(c.Width()-bars-2, y, record.Duration(span.Took()), draw.Dim)
		begin := int(float64(span.Start-root.Start) / whole * float64(bars-1))
		for b := begin; b <= int(float64(span.End-root.Start)/whole*float64(bars-1)); b++ {
			c.Set(c.Width()-bars-1+b, y, '▬', draw.Series1)
		}
		if i == s.list.Selected {
			c.Set(0, y, '▸', draw.Selected)
			c.Ink(0, y, c.Width()-bars-2, draw.Selected)
		}
	}
}

var _ screen.Screen = (*Screen)(nil)
