package shape

import (
	"cmp"
	"slices"

	"github.com/orrery-sim/orrery/internal/base/words"
	"github.com/orrery-sim/orrery/scenarios/picture"
)

// detail is how much of its members a box shows.
type detail int

const (
	spacious detail = iota // a row for each, with space between them
	listed                 // a row for each
	compact                // a cell for each
)

// groups draws boxes side by side, in the greatest detail that fits.
func (s *sheet) groups(groups picture.Groups) {
	s.replaced = map[string]bool{}
	names := s.survey(groups)
	details := []detail{spacious, listed, compact}
	if !s.wide() {
		details = details[1:]
	}
	for shown := len(groups); shown > 0; shown-- {
		for _, d := range details {
			const notes, least = 12, 13 // columns
			widths := []int{names + notes, max(names, least)}
			if d == compact {
				widths = append(widths, least)
			}
			for _, narrowest := range widths {
				s.marks, s.keys = nil, nil
				rows := s.boxes(groups[:shown], 0, 0, s.Columns, narrowest, d)
				if shown < len(groups) {
					s.text(0, rows, s.Columns, words.Grouped(len(groups)-shown)+" more need a larger window", Soft)
					rows++
				}
				if rows <= s.Rows {
					s.centre(rows)
					return
				}
			}
		}
	}
	s.marks, s.keys = nil, nil
	if len(groups) > 0 {
		s.text(0, 0, s.Columns, "This needs a larger window.", Soft)
	}
}

// survey notes the kinds of members, and returns the width of a box in which all names fit.
func (s *sheet) survey(groups picture.Groups) (columns int) {
	const border, swatch = 2, 2
	for _, g := range groups {
		columns = max(columns, border+sign+width(cmp.Or(g.Node, g.Name)), s.survey(g.Groups))
		for _, m := range g.Members {
			s.replaced[stem(m.Name)] = true
			columns = max(columns, border+swatch+sign+width(m.Name))
		}
	}
	return columns
}

// boxes draws groups, and returns their height. A group with groups in it gets the whole width.
func (s *sheet) boxes(groups picture.Groups, left, top, columns, narrowest int, d detail) (rows int) {
	for len(groups) > 0 {
		n := slices.IndexFunc(groups, func(g picture.Group) bool { return len(g.Groups) > 0 })
		if n < 0 {
			n = len(groups)
		}
		rows += s.grid(groups[:max(n, 1)], left, top+rows, columns, narrowest, d)
		groups = groups[max(n, 1):]
	}
	return rows
}

// grid draws groups in a grid, and returns its height. The boxes of a row have one height.
func (s *sheet) grid(groups picture.Groups, left, top, columns, narrowest int, d detail) (rows int) {
	across := min(max((columns+1)/(narrowest+1), 1), len(groups))
	lines := (len(groups) + across - 1) / across
	across = (len(groups) + lines - 1) / lines
	w := (columns+1)/across - 1
	for line := range slices.Chunk(groups, across) {
		height := 0
		for i, g := range line {
			height = max(height, s.inside(g, left+i*(w+1), top+rows, w, narrowest, d))
		}
		for i, g := range line {
			box := Mark{Kind: Box, X: left + i*(w+1), Y: top + rows, W: w, H: height, Tone: Soft}
			if s.trouble(g.Node) != "" {
				box.Tone, box.Fill = Warn, Dotted
				s.add(Mark{Kind: Band, X: box.X, Y: box.Y, W: w, H: height})
			}
			s.add(box)
		}
		rows += height
	}
	return rows
}

// inside draws the title and the content of a group, and returns the height of its box.
func (s *sheet) inside(g picture.Group, left, top, columns, narrowest int, d detail) int {
	const narrow = 9 // columns, in which not even a title fits
	if columns < narrow {
		return s.Rows + 1
	}
	pad := 1
	if d == spacious {
		pad = 2
	}
	x, w, end := left+pad, columns-2*pad, 0
	title := len(s.marks)
	if g.Node != "" {
		end = s.server(x, top, w, g.Node, false)
	} else {
		end = s.text(x, top, w, g.Name, Strong)
	}
	if wrong := s.trouble(g.Node); wrong != "" {
		s.note(end+1, top, x+w-end-1, join(wrong, g.Note), Warn)
	} else {
		s.note(end+1, top, x+w-end-1, g.Note, Soft)
	}
	for i := title; i < len(s.marks); i++ {
		s.marks[i].Fill = Solid // it stands on the border
	}
	y := top + pad
	for i, m := range g.Members {
		if d == compact {
			s.swatch(m, x+i%(w/2)*2, y+i/(w/2), 1)
		} else {
			s.member(m, x, y+i*pad, w)
		}
	}
	if d == compact {
		y += (len(g.Members) + w/2 - 1) / (w / 2)
	} else {
		y += len(g.Members) * pad
	}
	return y - top + s.boxes(g.Groups, x, y, w, narrowest, d) + 1
}

// member draws a member in one row: its version, its name, its backlog and its note.
func (s *sheet) member(m picture.Member, x, y, columns int) {
	end, swatch := x+columns, 1
	if m.Version > 0 && columns >= width(m.Name)+len("v1   ● stopping") {
		swatch = 4
	}
	s.swatch(m, x, y, swatch)
	x += swatch + 1
	if state := s.state(m.Name); state != Absent && state != Client {
		x = s.server(x, y, end-x, m.Name, false) + 1
	} else {
		x = s.text(x, y, end-x, shortName(m.Name, end-x), "") + 1
	}
	note, tone := m.Note, Soft
	if wrong := s.trouble(m.Name); wrong != "" {
		note, tone = join(wrong, note), Warn
	}
	if room := end - x; m.Backlog > 0 && room > 0 {
		if room > width(note)+2 {
			room -= width(note) + 1
		}
		full := max(int(min(m.Backlog, 1)*float64(room)), 1)
		s.add(Mark{Kind: Bar, X: x, Y: y, W: full, Tone: Warn, Fill: Hatched})
		s.explain(Bar, Warn, Hatched, "backlog")
		x += full + 1
	}
	s.note(x, y, end-x, note, tone)
}

// swatch draws the version of a member, and whether it serves.
func (s *sheet) swatch(m picture.Member, x, y, columns int) {
	bar := Mark{Kind: Bar, X: x, Y: y, W: columns, Tone: series(max(m.Version-1, 0)), Fill: Solid}
	if m.Version > 0 {
		version := "v" + words.Grouped(m.Version)
		if width(version) < columns {
			bar.Text = version
		} else if m.Version%2 == 0 { // two versions in a row differ by more than their colours
			bar.Fill = Light
		}
		s.explain(Bar, bar.Tone, bar.Fill, version)
	}
	if s.trouble(m.Name) != "" {
		bar.Tone, bar.Fill = Warn, Hollow
		s.explain(Bar, Warn, Hollow, "down, paused or cut off")
	} else if m.Idle {
		bar.Fill = Open
		s.explain(Bar, Soft, Open, "not serving")
	}
	if m.Followed {
		bar.Text = ""
		s.add(Mark{Kind: Outline, X: x, Y: y, W: columns})
		s.pin(x, y, columns)
	}
	s.add(bar)
}
