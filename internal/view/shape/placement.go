package shape

import (
	"fmt"
	"math"
	"slices"

	"github.com/orrery-sim/orrery/internal/base/words"
	"github.com/orrery-sim/orrery/scenarios/picture"
)

// placement draws a row for each server and a column for each piece, so a piece that moves changes its row. If there is room,
// a hash ring stands beside them.
func (s *sheet) placement(p picture.Placement) {
	const head = 2 // rows: the names of the pieces, and the pin
	holders, hidden := p.Holders, 0
	if head+len(holders) > s.Rows {
		holders, hidden = holders[:s.Rows-head-1], len(holders)-(s.Rows-head-1)
	}
	pitch, left, notes := s.pitch(len(p.Holders)+1), 0, 0
	rows := head + pitch*len(holders) - pitch + 1 + min(hidden, 1)
	top := (s.Rows - rows) / 2
	if p.Ring && s.wide() && len(p.Pieces) > 0 {
		left = s.ring(p) + 3
	}
	var names []string
	for _, h := range holders {
		names = append(names, h.Node)
	}
	if s.wide() {
		notes = 14
	} else if len(p.Pieces) < s.Columns-s.widest(names)-12 {
		notes = 10
	}
	x := left + s.widest(names) + 1
	edges := columnsOf(p.Pieces, x, s.Columns-notes-x)
	end := edges[len(edges)-1]
	s.pieceNames(p.Pieces, edges, top, rows-min(hidden, 1))
	copies := make([]int, len(p.Pieces)) // drawn so far
	for k, h := range holders {
		y := top + head + k*pitch
		s.row(left, y, x-left-1, h.Node, false)
		s.add(Mark{Kind: Line, X: x, Y: y, W: end - x, Tone: Soft, Fill: Dotted})
		s.holdings(h, Mark{Kind: Bar, Y: y, Tone: series(k), Tall: pitch > 1 && s.wide()}, edges, copies)
		if wrong := s.trouble(h.Node); wrong != "" {
			s.note(end+1, y, s.Columns, wrong, Warn)
		} else {
			s.note(end+1, y, s.Columns, h.Note, Soft)
		}
	}
	if hidden > 0 {
		s.text(left, top+rows-1, s.Columns, words.Grouped(hidden)+" more need a larger window", Soft)
	}
}

// columnsOf returns the first column of each piece, and the end of the last one. Each gets a column if there are enough.
func columnsOf(pieces []picture.Piece, left, columns int) []int {
	total, least := 0.0, 0
	for _, p := range pieces {
		total += float64(max(p.Size, 1))
	}
	if len(pieces) <= columns {
		least = 1
	}
	if least == 1 && len(pieces) > 0 && total == float64(len(pieces)) { // equal pieces get equal widths
		least = columns / len(pieces)
		columns = least * len(pieces)
	}
	edges, sum := []int{left}, 0.0
	for i, p := range pieces {
		sum += float64(max(p.Size, 1))
		edges = append(edges, left+(i+1)*least+int(sum/total*float64(columns-least*len(pieces))))
	}
	return edges
}

// pieceNames writes the names for which there is room, and marks the followed piece in all rows.
func (s *sheet) pieceNames(pieces []picture.Piece, edges []int, top, rows int) {
	end, taken := edges[len(edges)-1], make([]bool, s.Columns+1)
	for _, followed := range []bool{true, false} {
		for i, p := range pieces {
			x := min(edges[i], end-1)
			w := max(edges[i+1]-x, 1)
			if p.Followed != followed {
				continue
			} else if followed {
				s.pin(x, top+1, w)
				s.add(Mark{Kind: Outline, X: x, Y: top + 1, W: w, H: rows - 1})
			}
			const short = 4 // columns: a longer name must not reach over other pieces
			name := taken[x:min(x+width(p.Name)+1, len(taken))]
			if len(name) > width(p.Name) && width(p.Name) <= max(w, short) && !slices.Contains(name, true) && p.Name != "" {
				s.text(x, top, s.Columns, p.Name, Soft)
				for k := range name {
					name[k] = true
				}
			}
		}
	}
}

// holdings draws the row of a server. Of pieces that share a column, it draws the one that is worst off.
func (s *sheet) holdings(h picture.Holder, m Mark, edges, copies []int) {
	worst, tone := picture.Absent, m.Tone
	for i := range copies {
		if i < len(h.Has) {
			worst = max(worst, h.Has[i])
		}
		if edges[i+1] == edges[i] || worst == picture.Absent {
			continue
		}
		look := s.holding(h.Node, worst, tone)
		m.Tone, m.Fill, m.X, m.W = look.Tone, look.Fill, edges[i], edges[i+1]-edges[i]
		m.ID = fmt.Sprint("piece ", i, " copy ", copies[i])
		s.add(m)
		copies[i]++
		worst = picture.Absent
	}
}

// holding returns how a copy looks, and explains it.
func (s *sheet) holding(node string, has picture.Holding, tone Tone) Mark {
	look := func(tone, sample Tone, fill Fill, text string) Mark {
		s.explain(Bar, sample, fill, text)
		return Mark{Tone: tone, Fill: fill}
	}
	switch {
	case has == picture.Lost || s.state(node) == Down:
		return look(Warn, Warn, Hollow, "missing")
	case has == picture.Behind:
		return look(Warn, Warn, Hatched, "behind")
	case has == picture.Owner:
		return look(tone, Soft, Solid, "owner")
	}
	return look(tone, Soft, Light, "replica")
}

// ring draws the pieces as a circle at the left, each as its best copy looks, and returns its width.
func (s *sheet) ring(p picture.Placement) int {
	const turn = 1000
	rows := min(s.Rows, s.Columns/9) | 1
	if rows > s.Rows {
		rows -= 2
	}
	columns, top := rows*5/2, (s.Rows-rows)/2
	edges := columnsOf(p.Pieces, 0, turn)
	for i, piece := range p.Pieces {
		m, best := Mark{Tone: Warn, Fill: Hollow}, picture.Lost
		for k, h := range p.Holders {
			if i < len(h.Has) && h.Has[i] != picture.Absent && h.Has[i] < best && s.state(h.Node) != Down {
				m, best = s.holding(h.Node, h.Has[i], series(k)), h.Has[i]
			}
		}
		m.Kind, m.Y, m.W, m.H, m.From, m.To = Arc, top, columns, rows, edges[i], edges[i+1]
		s.add(m)
		if piece.Followed {
			x, y := pinOnRing(columns, rows, top, float64(edges[i]+edges[i+1])/2/turn)
			s.pin(x, y, 1)
		}
	}
	return columns
}

// pinOnRing returns a cell just inside of a ring.
func pinOnRing(columns, rows, top int, turn float64) (x, y int) {
	const inside = 0.3 // of the diameter, from the middle
	sin, cos := math.Sincos(2 * math.Pi * turn)
	return int(float64(columns) * (0.5 + inside*sin)), top + int(float64(rows)*(0.5-inside*cos))
}
