package pictures

import (
	"math"
	"slices"

	"github.com/orrery-sim/orrery/internal/view/shape"
	"github.com/orrery-sim/orrery/tui/draw"
)

var inks = map[shape.Tone]draw.Ink{
	shape.Soft: draw.Dim, shape.Warn: draw.Bad, shape.Strong: draw.Strong,
	"s0": draw.Series1, "s1": draw.Series3, "s2": draw.Series4, "s3": draw.Series2, "s4": draw.Plain, "s5": draw.Series1,
}

var fills = map[shape.Fill]rune{
	shape.Solid: '■', shape.Light: '▪', shape.Open: '□', shape.Hatched: '▒', shape.Hollow: '◌', shape.Dotted: '·',
}

var uprights = map[shape.Fill]rune{"": '│', shape.Dotted: '┊', shape.Open: '║', shape.Solid: '┃', shape.Hatched: '▒'}

// Paint paints marks, and emphasizes some servers.
func Paint(c *draw.Canvas, marks []shape.Mark, named []string) {
	for _, m := range marks {
		ink := inks[m.Tone]
		switch m.Kind {
		case shape.Box:
			box(c.Part(m.X, m.Y, m.W, m.H), m)
		case shape.Line:
			line(c, m)
		case shape.Arc:
			arc(c, m)
		case shape.Bar:
			bar(c, m)
		case shape.Arrow:
			arrow(c, m)
		case shape.Pin:
			c.Set(m.X+(m.W-1)/2, m.Y, '◆', draw.Chosen)
		case shape.Text:
			c.Text(m.X, m.Y, m.Text, ink)
		case shape.Server:
			server(c, m, slices.Contains(named, m.Node))
		}
	}
}

func box(c *draw.Canvas, m shape.Mark) {
	c.Box("", false)
	if m.Fill != shape.Dotted {
		return
	}
	for y := range c.Height() {
		for x := range c.Width() {
			if dashed, is := map[rune]rune{'─': '╌', '│': '╎'}[c.Get(x, y)]; is {
				c.Set(x, y, dashed, draw.Bad)
			}
		}
	}
}

func line(c *draw.Canvas, m shape.Mark) {
	ink, across, down := inks[m.Tone], '─', uprights[m.Fill]
	if m.Fill == shape.Dotted {
		across = '·'
	}
	last := m.Y + m.H - 1
	for y := m.Y; y <= last; y++ {
		c.Set(m.X, y, down, ink)
	}
	if m.W == 1 {
		return
	}
	for x := m.X; x < m.X+m.W; x++ {
		c.Set(x, last, across, ink)
	}
	if m.H > 1 {
		c.Set(m.X, last, '╰', ink)
	}
}

func bar(c *draw.Canvas, m shape.Mark) {
	step, columns := max(m.Step, 1), m.W
	if m.ID != "" && m.W > 2 && m.Step == 0 && m.H == 1 && m.Text == "" { // pieces need a gap between them
		columns--
	}
	for y := range m.H {
		for x := 0; x < columns; x += step {
			c.Set(m.X+x, m.Y+y, fills[m.Fill], inks[m.Tone])
		}
	}
	c.Text(m.X, m.Y, m.Text, inks[m.Tone])
}

// arc paints the cells of a ring, which is one row thick.
func arc(c *draw.Canvas, m shape.Mark) {
	for y := range m.H {
		for x := range m.W {
			dx, dy := (float64(x)+0.5)/float64(m.W)*2-1, (float64(y)+0.5)/float64(m.H)*2-1
			turn := int(math.Mod(math.Atan2(dx, -dy)/2/math.Pi+1, 1) * 1000)
			if r := math.Hypot(dx, dy); r <= 1 && r > 1-2.4/float64(m.H) && turn >= m.From && turn < m.To {
				c.Set(m.X+x, m.Y+y, fills[m.Fill], inks[m.Tone])
			}
		}
	}
}

func arrow(c *draw.Canvas, m shape.Mark) {
	ink, shaft := inks[m.Tone], '─'
	if m.Fill == shape.Open {
		shaft = '╌'
	}
	c.Part(m.X, m.Y, m.W, 1).Fill(shaft, ink)
	x, head := m.X, '◀'
	if m.Align == shape.Right {
		x, head = m.X+m.W-1, '▶'
	}
	if m.Cut {
		head = '✕'
	}
	c.Text(m.X+(m.From+m.To-draw.Width(m.Text))/2, m.Y, m.Text, ink)
	c.Set(x, m.Y, head, ink)
}

func server(c *draw.Canvas, m shape.Mark, named bool) {
	sign, ink := '●', draw.Plain
	switch m.State {
	case shape.Leads:
		sign, ink = '★', draw.Leader
	case shape.Down:
		sign, ink = '✕', draw.Bad
	case shape.Paused:
		sign, ink = '‖', draw.Warn
	case shape.Absent:
		sign, ink = '◌', draw.Dim
	case shape.Client:
		sign = '□'
	}
	c.Set(m.X, m.Y, sign, ink)
	if c.Set(m.X+1, m.Y, ' ', ink); m.Cut {
		c.Set(m.X+1, m.Y, '⊘', draw.Bad)
	}
	if named {
		ink = draw.Selected
	}
	c.Text(m.X+2, m.Y, m.Text, ink)
}
