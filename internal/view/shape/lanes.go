package shape

import (
	"fmt"
	"slices"
	"time"

	"github.com/orrery-sim/orrery/internal/base/words"
	"github.com/orrery-sim/orrery/scenarios/picture"
	"github.com/orrery-sim/orrery/sim/record"
)

// laneGrid is where the lanes stand.
type laneGrid struct {
	x      map[string]int // by node
	left   int            // the first column behind the times
	pitch  int
	margin int // free rows above and below
}

// lanes draws one transaction from top to bottom. If its steps do not fit, it shows those around the moment.
func (s *sheet) lanes() {
	t := s.transaction()
	if t == nil {
		s.text(0, 0, s.Columns, "No transaction to show yet.", Soft)
		return
	}
	x := 0
	if t.followed {
		s.add(Mark{Kind: Pin, W: 1})
		x = 2
	}
	s.note(x, 0, s.Columns, t.title(), Strong)
	g, top := s.laneHeads(t)
	steps := slices.DeleteFunc(slices.Clone(t.steps), func(p step) bool {
		_, from := g.x[p.from]
		_, to := g.x[p.to]
		return !from || !to
	})
	first, end := s.stepsInView(steps, g, s.Rows-top-g.margin)
	rows := make([]int, len(steps)+1) // the first row of each step; those out of view have none of their own
	y := top
	for i, p := range steps {
		if rows[i] = y; i >= first && i < end {
			y += s.step(p, g, y, steps[0].at)
		}
	}
	rows[len(steps)] = y
	for _, node := range t.lanes {
		if x, shown := g.x[node]; shown {
			s.lane(node, x, steps, rows)
		}
	}
	if end-first < len(steps) {
		s.explain(Text, "", "", fmt.Sprintf("steps %d to %d of %d", first+1, end, len(steps)))
	}
}

// transaction returns the one that the story follows, or else the last one that has begun.
func (s *sheet) transaction() (shown *Transaction) {
	for _, t := range s.transactions {
		if t.followed {
			return t
		}
		if shown == nil || t.steps[0].event <= s.view.Event {
			shown = t
		}
	}
	return shown
}

func (t *Transaction) title() string {
	first, last := t.steps[0], t.steps[len(t.steps)-1]
	name := "One transaction"
	if len(t.operations) > 1 {
		name = words.Grouped(len(t.operations)) + " transactions"
	}
	return fmt.Sprintf("%s at %.3fs, for %s", name, first.at.Seconds(), record.Duration(last.at-first.at))
}

// laneHeads draws the nodes above their lanes, in two rows if their names are long. It returns the first row of the steps.
func (s *sheet) laneHeads(t *Transaction) (g laneGrid, top int) {
	const narrowest, widest = 4, 30 // columns of a lane
	g.x = map[string]int{}
	if s.wide() {
		g.left, g.margin = len("+100.0ms "), 1
	}
	lanes := t.lanes[:min(len(t.lanes), (s.Columns-g.left)/narrowest)]
	g.pitch = min((s.Columns-g.left)/len(lanes), widest)
	rows := 1
	if s.widest(lanes) >= g.pitch {
		rows = 2
	}
	top = 1 + g.margin
	free := make([]int, rows) // the first free column of each row
	for i, node := range lanes {
		g.x[node] = g.left + i*g.pitch + g.pitch/2
		w := min(sign+width(node), rows*g.pitch-1)
		x := max(min(g.x[node]-w/2, s.Columns-w), free[i%rows])
		free[i%rows] = s.server(x, top+i%rows, min(w, s.Columns-x), node, false) + 1
	}
	return g, top + rows
}

// stepsInView returns the steps that fit into some rows: the last one that has happened, a few after it, and those before it.
func (s *sheet) stepsInView(steps []step, g laneGrid, rows int) (first, end int) {
	now := max(len(steps)-1, 0)
	for now > 0 && steps[now].event > s.view.Event {
		now--
	}
	first, end = now, now
	take := func(i int) bool {
		if i < 0 || i >= len(steps) || 1+len(s.label(steps[i], g)) > rows {
			return false
		}
		rows -= 1 + len(s.label(steps[i], g))
		first, end = min(first, i), max(end, i+1)
		return true
	}
	const ahead = 2
	for end <= now+ahead && take(end) {
	}
	for take(first - 1) {
	}
	for take(end) {
	}
	return first, end
}

// ends is the number of columns that an arrow needs beside its text.
const ends = 4

// label returns the lines above an arrow. There are none if its text fits on it.
func (s *sheet) label(p step, g laneGrid) []string {
	if span := max(g.x[p.to]-g.x[p.from], g.x[p.from]-g.x[p.to]); span == 0 || width(p.words())+ends <= span {
		return nil
	}
	return wrap(p.words(), s.Columns-g.left, 2)
}

// step draws a step, and returns its height.
func (s *sheet) step(p step, g laneGrid, y int, begin time.Duration) int {
	var tone Tone
	switch {
	case p.event > s.view.Event:
		tone = Soft
	case p.lost || p.bad:
		tone = Warn
	case p.kind == phaseStep:
		tone = Strong
	case p.part > 0:
		tone = series(p.part - 1)
	}
	if g.left > 0 {
		s.note(0, y, g.left-1, "+"+record.Duration(p.at-begin), Soft)
	}
	from, to := g.x[p.from], g.x[p.to]
	if from == to {
		s.across(g, from, y, wrap(p.words(), s.Columns-g.left, 1), tone)
		return 1
	}
	lines := s.label(p, g)
	s.across(g, (from+to+1)/2, y, lines, tone)
	arrow := Mark{Kind: Arrow, X: min(from, to) + 1, Y: y + len(lines), W: max(to-from, from-to) - 1, Tone: tone, Cut: p.lost}
	if to > from {
		arrow.Align = Right
	}
	if p.kind == replyStep {
		arrow.Fill = Open
	}
	if lines == nil {
		arrow.Text, arrow.To = p.words(), arrow.W
		if fits := width(arrow.Text)+ends <= g.pitch; fits && to > from { // beside the sender, it crosses no other lane
			arrow.To = g.pitch - 1
		} else if fits {
			arrow.From = arrow.W - (g.pitch - 1)
		}
	}
	s.add(arrow)
	return len(lines) + 1
}

// across writes some lines over the lanes, around a column as far as the edges allow.
func (s *sheet) across(g laneGrid, middle, y int, lines []string, tone Tone) {
	w := 0
	for _, line := range lines {
		w = max(w, width(line))
	}
	for i, line := range lines {
		m := Mark{Kind: Text, X: max(min(middle-w/2, s.Columns-w), g.left), Y: y + i, W: width(line), Text: line, Tone: tone, Fill: Solid}
		if len(lines) == 1 {
			m.Align = Middle
		}
		s.add(m)
	}
}

// lane draws the line of a node beside the steps. It is thick while the node holds something, and dotted while it does not run.
func (s *sheet) lane(node string, x int, steps []step, rows []int) {
	phases := map[string]picture.Phase{} // by transaction
	stopped, from := false, rows[0]
	look := Mark{Kind: Line, Tone: Soft}
	for i := range len(steps) + 1 {
		next := Mark{}
		if i < len(steps) {
			switch p := steps[i]; {
			case p.from != node || p.kind < phaseStep:
				continue
			case p.kind == phaseStep:
				phases[p.transaction] = p.phase
			case p.kind != resultStep:
				stopped = p.kind == stopStep
			}
			next = laneLook(phases, stopped)
		}
		if next == look {
			continue
		}
		if m := look; rows[i] > from {
			m.X, m.Y, m.W, m.H = x, from, 1, rows[i]-from
			s.add(m)
			if text := laneLegend[m.Fill]; text != "" {
				s.explain(m.Kind, m.Tone, m.Fill, text)
			}
		}
		look, from = next, rows[i]
	}
}

var laneLegend = map[Fill]string{Open: "holds", Solid: "done", Hatched: "undone", Dotted: "stopped"}

func laneLook(phases map[string]picture.Phase, stopped bool) Mark {
	has := map[picture.Phase]bool{}
	for _, phase := range phases {
		has[phase] = true
	}
	switch {
	case stopped:
		return Mark{Kind: Line, Tone: Warn, Fill: Dotted}
	case has[picture.Open]:
		return Mark{Kind: Line, Tone: series(0), Fill: Open}
	case has[picture.Undone]:
		return Mark{Kind: Line, Tone: Warn, Fill: Hatched}
	case has[picture.Done]:
		return Mark{Kind: Line, Tone: series(0), Fill: Solid}
	}
	return Mark{Kind: Line, Tone: Soft}
}
