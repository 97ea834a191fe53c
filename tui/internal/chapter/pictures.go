package chapter

import (
	"slices"
	"strings"

	"github.com/orrery-sim/orrery/internal/view/course"
	"github.com/orrery-sim/orrery/tui/draw"
)

// lanes draws the names of the nodes, and at most some of the latest arrows below them.
func lanes(l *course.Lanes, width, most int) []line {
	const times, texts, widestLane = 10, 28, 14
	lane := min(widestLane, (width-times-texts)/max(len(l.Nodes), 1))
	at := func(node int) int { return times + node*lane + lane/2 }
	lines := []line{func(c *draw.Canvas, y int) {
		for i, name := range l.Nodes {
			name = draw.Shorten(name, lane-1)
			c.Text(at(i)-draw.Width(name)/2, y, name, draw.Strong)
		}
	}}
	for _, a := range l.Arrows[max(0, len(l.Arrows)-most):] {
		lines = append(lines, func(c *draw.Canvas, y int) {
			c.Right(times, y, a.Time, draw.Dim)
			low, high := at(min(a.From, a.To)), at(max(a.From, a.To))
			for i := range l.Nodes {
				if at(i) < low || at(i) > high {
					c.Set(at(i), y, '│', draw.Frame)
				}
			}
			text, ink := drawArrow(c, y, at(a.From), at(a.To), a)
			c.Fit(times+len(l.Nodes)*lane, y, c.Width()-times-len(l.Nodes)*lane, text, ink)
		})
	}
	return lines
}

// drawArrow returns the text that belongs beside the arrow.
func drawArrow(c *draw.Canvas, y, from, to int, a course.Arrow) (string, draw.Ink) {
	if from == to {
		c.Set(from, y, '●', draw.Strong)
		return a.Text, draw.Strong
	}
	shaft, head, step := '─', '>', 1
	if to < from {
		head, step = '<', -1
	}
	text, ink := a.Text, draw.Plain
	switch a.Fate {
	case "pending":
		shaft, ink = '·', draw.Chosen
	case "held":
		shaft, text, ink = '·', text+", held", draw.Warn
	case "lost":
		head, text, ink = '✗', text+", lost", draw.Bad
	}
	for x := from; x != to; x += step {
		c.Set(x, y, shaft, ink)
	}
	c.Set(to, y, head, ink)
	return text, ink
}

// history draws a line for each client, with its operations at their times.
func history(bars []course.Bar, width int) (lines []line) {
	const names = 4
	at := func(slot int) int { return names + slot*(width-names)/course.Slots }
	var clients []string
	for _, b := range bars {
		if !slices.Contains(clients, b.Client) {
			clients = append(clients, b.Client)
		}
	}
	for _, client := range clients {
		lines = append(lines, func(c *draw.Canvas, y int) {
			c.Text(0, y, client, draw.Strong)
			for _, b := range bars {
				if b.Client == client {
					label := draw.Pad(b.Label, at(b.To+1)-at(b.From)-2)
					c.Text(at(b.From), y, "["+label+"]", inks[b.Mark])
				}
			}
		})
	}
	if lines == nil {
		return nil
	}
	return append(lines, blank)
}

func table(cells [][]string) (lines []line) {
	if cells == nil {
		return nil
	}
	widths := make([]int, len(cells[0]))
	for _, row := range cells {
		for i, cell := range row {
			widths[i] = max(widths[i], draw.Width(cell))
		}
	}
	for i, row := range cells {
		lines = append(lines, func(c *draw.Canvas, y int) {
			c.Text(0, y, row[0], draw.Plain)
			x := widths[0]
			for j, cell := range row[1:] {
				x += widths[j+1] + 2
				c.Right(x, y, cell, map[bool]draw.Ink{true: draw.Dim, false: draw.Strong}[i == 0])
			}
		})
	}
	return append(lines, blank)
}

// seeds draws a sign for each seed.
func seeds(marks []course.Mark) []line {
	if marks == nil {
		return nil
	}
	return []line{func(c *draw.Canvas, y int) {
		x := c.Text(0, y, "seeds ", draw.Dim)
		for _, mark := range marks {
			if sign := strings.TrimSpace(signs[mark]); sign != "" {
				x = c.Text(x+1, y, sign, inks[mark])
			} else {
				x = c.Text(x+1, y, "·", draw.Dim)
			}
		}
	}, blank}
}
