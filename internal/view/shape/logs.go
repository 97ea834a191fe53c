package shape

import (
	"cmp"
	"slices"

	"github.com/orrery-sim/orrery/internal/base/words"
	"github.com/orrery-sim/orrery/scenarios/picture"
)

// logs draws a row for each copy and reader. All rows have one scale and end at the newest entry of their log, so lag is a gap.
func (s *sheet) logs(logs picture.Logs) {
	logs, hidden := s.foldLogs(logs)
	var names []string
	for _, l := range logs {
		for _, c := range l.Copies {
			names = append(names, c.Node)
		}
		for _, r := range l.Readers {
			names = append(names, cmp.Or(r.Node, nobody))
		}
	}
	g := logGrid{left: s.widest(names) + 1, step: 1}
	notes := len("1,000 behind") + 1
	if s.wide() {
		g.step, notes = 2, 26
	}
	rows, gap := logRows(logs)+min(hidden, 1), 0
	if g.pitch = s.pitch(rows); g.pitch == 1 && rows+len(logs)-1 <= s.Rows {
		gap = 1
	}
	g.tall = g.pitch > 1 && s.wide()
	g.cells = (s.Columns - g.left - notes) / g.step
	g.scale = logScale(logs, g.cells)
	y := 0
	for _, l := range logs {
		y = s.log(l, g, y) + gap
	}
	if hidden > 0 {
		s.text(0, y-gap, s.Columns, words.Grouped(hidden)+" more need a larger window", Soft)
		y += g.pitch
	}
	if g.scale > 1 {
		s.explain(Text, Strong, "", words.Grouped(g.scale)+" entries a cell")
	}
	s.centre(y - gap - g.pitch + 1)
}

// nobody stands for the reader of a log that has none now.
const nobody = "no reader"

// logGrid is where the entries stand.
type logGrid struct {
	left, cells int
	step        int // columns of a cell
	pitch       int // rows from one copy to the next
	tall        bool
	scale       uint64 // entries in a cell
}

func logRows(logs picture.Logs) (rows int) {
	for _, l := range logs {
		rows += min(len(l.Name), 1) + len(l.Copies) + len(l.Readers)
	}
	return rows
}

// foldLogs leaves out rows until the rest fits: first healthy followers, then all followers, then the last rows, which it counts.
func (s *sheet) foldLogs(logs picture.Logs) (folded picture.Logs, hidden int) {
	folded = slices.Clone(logs)
	for _, all := range []bool{false, true} {
		if logRows(folded) <= s.Rows || len(folded) == 1 && all {
			break
		}
		for i, l := range folded {
			leader := leaderOf(l)
			folded[i].Copies = slices.DeleteFunc(slices.Clone(l.Copies), func(c picture.Copy) bool {
				healthy := s.trouble(c.Node) == "" && c.Last+lagging > leader.Committed
				return c.Node != leader.Node && !c.Leads && (all || healthy)
			})
		}
	}
	rows := logRows(folded)
	for rows > s.Rows && logRows(folded) > s.Rows-1 {
		switch last := &folded[len(folded)-1]; {
		case len(folded) > 1:
			folded = folded[:len(folded)-1]
		case len(last.Copies) > len(last.Readers):
			last.Copies = last.Copies[:len(last.Copies)-1]
		default:
			last.Readers = last.Readers[:len(last.Readers)-1]
		}
	}
	return folded, rows - logRows(folded)
}

// lagging is the lag, in entries, from which it is drawn as trouble. Less than that is in flight in any busy log.
const lagging = 10

// leaderOf returns the copy that the others should equal. The newest term wins, then a leader, then the longest copy.
func leaderOf(l picture.Log) (best picture.Copy) {
	order := func(c picture.Copy) []uint64 {
		if c.Leads {
			return []uint64{termAt(c, c.Last), 1, c.Last}
		}
		return []uint64{termAt(c, c.Last), 0, c.Last}
	}
	for i, c := range l.Copies {
		if i == 0 || slices.Compare(order(c), order(best)) > 0 {
			best = c
		}
	}
	return best
}

func termAt(c picture.Copy, entry uint64) (term uint64) {
	for _, t := range c.Terms {
		if t.First <= entry {
			term = t.Number
		}
	}
	return term
}

// agreed returns the last entry of a copy before the first one that the leader will replace.
func agreed(c, leader picture.Copy) uint64 {
	first := c.Last + 1
	candidates := append(slices.Concat(c.Terms, leader.Terms), picture.Term{First: leader.Last + 1})
	for _, t := range candidates {
		if t.First > 0 && t.First < first && termAt(c, t.First) != termAt(leader, t.First) {
			first = t.First
		}
	}
	return first - 1
}

func logEnd(l picture.Log) (end uint64) {
	for _, c := range l.Copies {
		end = max(end, c.Last)
	}
	return end
}

// logScale returns how many entries a cell needs, so that the ends of all copies and the places of all readers can be seen.
func logScale(logs picture.Logs, cells int) uint64 {
	var span uint64
	for _, l := range logs {
		end, leader := logEnd(l), leaderOf(l)
		for _, c := range l.Copies {
			span = max(span, end-agreed(c, leader))
		}
		for _, r := range l.Readers {
			span = max(span, end-min(r.Position, end))
		}
	}
	const margin = 2 // cells
	for power := uint64(1); ; power *= 10 {
		for _, digit := range []uint64{1, 2, 3, 5} {
			if span/(digit*power) < uint64(max(cells-margin, 1)) {
				return digit * power
			}
		}
	}
}

// log draws one log from a row on, and returns the next row.
func (s *sheet) log(l picture.Log, g logGrid, y int) int {
	end, leader := logEnd(l), leaderOf(l)
	if l.Name != "" {
		x := s.text(0, y, s.Columns, l.Name, Strong)
		s.note(x+2, y, s.Columns, "up to entry "+words.Grouped(end), Soft)
		y += g.pitch
	} else {
		s.explain(Text, "", "", "up to entry "+words.Grouped(end))
	}
	// The last cell ends with the newest entry, unless the log is short.
	first := end - min(end, uint64(g.cells)*g.scale)
	notes := g.left + g.cells*g.step + 1
	var terms []uint64
	for _, c := range l.Copies {
		for _, t := range c.Terms {
			terms = append(terms, t.Number)
		}
	}
	slices.Sort(terms)
	terms = slices.Compact(terms)
	for _, c := range l.Copies {
		s.row(0, y, g.left-1, c.Node, c.Leads)
		good := agreed(c, leader)
		lacks := s.lacks(c, leader)
		s.entries(g, y, first, end, func(from, to uint64) Mark {
			if from <= c.Last { // the end of a copy can lie within a cell
				to = min(to, c.Last)
			}
			return s.entry(c, terms, good, lacks, to)
		})
		if c.Followed > first && c.Followed <= c.Last {
			s.pin(g.left+int((c.Followed-first-1)/g.scale)*g.step, y, g.step)
		}
		note, tone := s.copyNote(c, good, lacks)
		s.note(notes, y, s.Columns, note, tone)
		y += g.pitch
	}
	for _, r := range l.Readers {
		s.reader(r, g, y, first, min(leader.Committed, end))
		y += g.pitch
	}
	return y
}

// lacks returns the number of committed entries that a copy lacks, unless they are probably in flight.
func (s *sheet) lacks(c, leader picture.Copy) uint64 {
	lag := leader.Committed - min(c.Last, leader.Committed)
	if lag < lagging && s.trouble(c.Node) == "" && s.trouble(leader.Node) == "" {
		return 0
	}
	return lag
}

// entry returns how an entry of a copy looks, among all terms of the log. Entries after good conflict with the leader's.
func (s *sheet) entry(c picture.Copy, terms []uint64, good, lacks, entry uint64) Mark {
	term := termAt(c, entry)
	m := Mark{Tone: series(max(slices.Index(terms, term), 0)), Fill: Solid}
	switch {
	case entry > c.Last && entry-c.Last <= lacks:
		s.explain(Bar, Warn, Hollow, "missing")
		return Mark{Tone: Warn, Fill: Hollow}
	case entry > c.Last:
		return Mark{Tone: Soft, Fill: Dotted}
	case entry > good:
		s.explain(Bar, Warn, Hatched, "diverged")
		m.Tone, m.Fill = Warn, Hatched
	case entry > c.Committed:
		s.explain(Bar, Soft, Open, "in the log only")
		m.Fill = Open
	default:
		s.explain(Bar, Soft, Solid, "committed")
	}
	if s.state(c.Node) == Down && m.Tone != Warn {
		m.Tone = Soft
	}
	if len(terms) > 1 {
		m.Text = words.Grouped(term)
		s.explain(Text, "", "", "numbers are terms")
	}
	return m
}

// entries draws the entries after first, up to end. Cells that look the same form one bar.
func (s *sheet) entries(g logGrid, y int, first, end uint64, look func(from, to uint64) Mark) {
	var bars []Mark
	for cell := range g.cells {
		m := Mark{Tone: Soft, Fill: Dotted}
		if before := first + uint64(cell)*g.scale; before < end {
			m = look(before+1, min(before+g.scale, end))
		}
		if n := len(bars) - 1; n >= 0 && bars[n].Tone == m.Tone && bars[n].Fill == m.Fill && bars[n].Text == m.Text {
			bars[n].W += g.step
			continue
		}
		m.Kind, m.X, m.Y, m.W, m.Step, m.Tall = Bar, g.left+cell*g.step, y, g.step, g.step, g.tall
		bars = append(bars, m)
	}
	named := "" // a term has its number only once
	for _, m := range bars {
		if m.Text == named || width(m.Text) >= m.W {
			m.Text = ""
		}
		named = cmp.Or(m.Text, named)
		s.add(m)
	}
}

// copyNote returns what is wrong with a copy, and then the note of the system.
func (s *sheet) copyNote(c picture.Copy, good, lacks uint64) (string, Tone) {
	wrong := s.trouble(c.Node)
	if c.Last > good {
		wrong = join(wrong, words.Grouped(c.Last-good)+" diverged")
	} else if lacks > 0 {
		wrong = join(wrong, words.Grouped(lacks)+" behind")
	}
	if wrong != "" {
		return join(wrong, c.Note), Warn
	}
	return c.Note, Soft
}

// reader draws a line up to the position of a reader, and its lag.
func (s *sheet) reader(r picture.Reader, g logGrid, y int, first, committed uint64) {
	if r.Node == "" {
		s.text(0, y, g.left-1, nobody, Warn)
	} else {
		s.row(0, y, g.left-1, r.Node, false)
	}
	column := func(entry uint64) int { return int((max(entry, first)-first+g.scale-1)/g.scale) * g.step }
	at := min(r.Position, committed)
	lag, note, tone := committed-at, s.trouble(r.Node), Soft
	s.add(Mark{Kind: Arrow, X: g.left, Y: y, W: column(at), Align: Right, Step: g.step})
	if lag > 0 {
		note = join(note, words.Grouped(lag)+" behind")
	}
	if lag >= lagging || s.trouble(r.Node) != "" {
		tone = Warn
	}
	if w := column(committed) - column(at); w > 0 {
		s.add(Mark{Kind: Bar, X: g.left + column(at), Y: y, W: w, Tone: tone, Fill: Hatched, Tall: g.tall})
		s.explain(Bar, tone, Hatched, "lag")
	}
	s.note(g.left+g.cells*g.step+1, y, s.Columns, note, tone)
}

// join joins two notes, either of which can be empty.
func join(a, b string) string {
	if a == "" || b == "" {
		return a + b
	}
	return a + ", " + b
}
