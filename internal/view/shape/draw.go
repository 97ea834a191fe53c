package shape

import (
	"slices"

	"github.com/orrery-sim/orrery/internal/base/words"
	"github.com/orrery-sim/orrery/scenarios/picture"
)

// Name returns the name of a kind of shape.
func Name(s picture.Shape) string {
	switch s.(type) {
	case picture.Logs:
		return "Logs"
	case picture.Placement:
		return "Placement"
	case picture.Lanes:
		return "Lanes"
	case picture.Tree:
		return "Tree"
	case picture.Groups:
		return "Groups"
	}
	return Network
}

// Network is the name of the picture that players draw themselves.
const Network = "Network"

// Least is the smallest size that [Draw] fills.
var Least = Size{Columns: 30, Rows: 10}

// Draw lays a shape out, in the order of painting. Below it stand the servers that it leaves out, the faults of the
// network, and a legend. No mark leaves the grid, and no text covers another one.
func Draw(shape picture.Shape, m *Moment, size Size) []Mark {
	if size.Columns < Least.Columns || size.Rows < Least.Rows {
		return nil
	}
	const foot, mostRows = 2, 2
	var s *sheet
	for rows := 0; ; rows++ { // of the servers that the shape leaves out
		s = body(shape, m, Size{size.Columns, size.Rows - foot - rows})
		if s.others(s.Rows, rows) || rows == mostRows {
			break
		}
	}
	s.text(0, size.Rows-2, size.Columns, m.links, Warn)
	s.legend(size.Rows - 1)
	return inOrder(s.marks)
}

func inOrder(marks []Mark) []Mark {
	slices.SortStableFunc(marks, func(a, b Mark) int { return slices.Index(Kinds, a.Kind) - slices.Index(Kinds, b.Kind) })
	return marks
}

func body(shape picture.Shape, m *Moment, size Size) *sheet {
	s := &sheet{Size: size, Moment: m}
	switch shape := shape.(type) {
	case picture.Logs:
		s.logs(shape)
	case picture.Placement:
		s.placement(shape)
	case picture.Lanes:
		s.lanes()
	case picture.Tree:
		s.tree(shape)
	case picture.Groups:
		s.groups(shape)
	}
	return s
}

// others fills some rows with the servers that are not drawn yet, and reports whether all fit. If not, servers in trouble
// come first.
func (s *sheet) others(top, rows int) bool {
	drawn := map[string]bool{}
	for _, m := range s.marks {
		drawn[m.Node] = true
	}
	var names []string
	for _, n := range s.view.Nodes {
		if state := s.state(n.Name); !drawn[n.Name] && state != Client && state != Absent && (state != Down || !s.replaced[stem(n.Name)]) {
			names = append(names, n.Name)
		}
	}
	if s.flow(0, top, s.Columns, rows, names) {
		return true
	}
	return rows > 0 && s.flowSome(0, top, s.Columns, rows, names)
}

// flow draws servers side by side if they fit into some rows, and reports whether they do.
func (s *sheet) flow(left, top, columns, rows int, names []string) bool {
	if flowRows(columns, names) > rows {
		return false
	}
	x, y := 0, 0
	for _, name := range names {
		if x > 0 && x+sign+width(name) > columns {
			x, y = 0, y+1
		}
		x = s.server(left+x, top+y, columns, name, false) + 1 - left
	}
	return true
}

// flowRows returns the number of rows that servers need side by side.
func flowRows(columns int, names []string) (rows int) {
	x := columns
	for _, name := range names {
		if x+sign+width(name) > columns {
			x, rows = 0, rows+1
		}
		x += sign + width(name) + 1
	}
	return rows
}

// flowSome draws as many servers as fit, and counts the rest. Servers in trouble come first. It reports whether all fit.
func (s *sheet) flowSome(left, top, columns, rows int, names []string) bool {
	if s.flow(left, top, columns, rows, names) {
		return true
	}
	names = slices.Clone(names)
	slices.SortStableFunc(names, func(a, b string) int { return min(len(s.trouble(b)), 1) - min(len(s.trouble(a)), 1) })
	counter := 2 + len(words.Grouped(len(names)))
	shown := len(names)
	for shown > 0 && (columns-counter <= sign+1 || flowRows(columns-counter, names[:shown]) > rows) {
		shown--
	}
	s.flow(left, top, columns-counter, rows, names[:shown])
	s.note(left+max(columns-counter+1, 0), top+rows-1, min(counter-1, columns), "+"+words.Grouped(len(names)-shown), Soft)
	return false
}

// legend explains the marks, as far as there is room. What the story follows comes first, then trouble, then strong remarks.
func (s *sheet) legend(y int) {
	rank := func(k key) int {
		return slices.Index([]bool{k.sample.Kind == Pin, k.sample.Tone == Warn, k.sample.Tone == Strong, k.sample.Kind != Text, true}, true)
	}
	slices.SortStableFunc(s.keys, func(a, b key) int { return rank(a) - rank(b) })
	x := 0
	for _, k := range s.keys {
		if x+2+width(k.text) > s.Columns {
			continue
		}
		if k.sample.Kind != Text { // else the entry is a remark
			k.sample.X, k.sample.Y = x, y
			s.add(k.sample)
			x += 2
		}
		x = s.text(x, y, s.Columns, k.text, Soft) + 2
	}
}
