package chapter

import (
	"slices"
	"strings"

	"github.com/orrery-sim/orrery/internal/view/course"
	"github.com/orrery-sim/orrery/tui/draw"
)

// line draws one line of the screen.
type line func(c *draw.Canvas, y int)

func blank(*draw.Canvas, int) {}

var (
	inks  = map[course.Mark]draw.Ink{course.Good: draw.Good, course.Bad: draw.Bad}
	signs = map[course.Mark]string{course.Good: "✓ ", course.Bad: "✗ "}
)

// widest keeps lines of text short enough to read.
const widest = 110

// Draw draws the page. The oldest messages give way first, then the rows scroll, and then the text.
func (p *Page) Draw(screen *draw.Canvas) {
	const fewestRows, fewestArrows = 4, 3
	v := p.view
	if v == nil {
		return
	}
	c := screen.Part(1, 0, min(screen.Width()-2, widest), screen.Height())
	c.Fit(0, 0, c.Width(), v.Lead, draw.Dim)
	var above []line
	above = wrapped(above, "", v.Title, c.Width(), draw.Title)
	for i, text := range v.Text {
		if i > 0 {
			above = append(above, blank)
		}
		above = wrapped(above, "", text, c.Width(), draw.Plain)
	}
	above = slices.Concat(above, []line{blank}, history(v.History, c.Width()), table(v.Table), seeds(v.Seeds))
	var below []line
	for _, said := range v.Says {
		below = wrapped(below, signs[said.Mark], said.Text, c.Width(), inks[said.Mark])
	}
	if len(below) > 0 {
		below = append(below, blank)
	}
	rows := p.rowLines(c.Width())
	room := c.Height() - 3 // without the lead, the keys, and a line above them
	if v.Lanes != nil {
		arrows := max(room-len(above)-len(below)-len(rows)-2, fewestArrows)
		above = append(append(above, lanes(v.Lanes, c.Width(), arrows)...), blank)
	}
	body := append(above, below...)
	height := min(len(body), room-min(len(rows), fewestRows))
	if v.Lanes != nil { // the latest lines matter most, and pgdown has nothing to show
		body = body[len(body)-height:]
	}
	p.scroll = min(p.scroll, len(body)-height)
	for y, l := range body[p.scroll : p.scroll+height] {
		l(c, 1+y)
	}
	p.drawRows(c, rows, 1+height, room-height+1)
	drawKeys(c, len(body) > height)
}

func wrapped(lines []line, sign, text string, width int, ink draw.Ink) []line {
	for i, part := range draw.Wrap(text, width-draw.Width(sign)) {
		if i > 0 {
			sign = strings.Repeat(" ", draw.Width(sign))
		}
		whole := sign + part
		lines = append(lines, func(c *draw.Canvas, y int) { c.Text(0, y, whole, ink) })
	}
	return lines
}

// rowLine is a line of a row, with the buttons that fit into it.
type rowLine struct {
	row     int
	sign    string
	text    string
	textAt  int
	buttons []button
}

// rowLines lays out the rows. A row with one action begins with its button, as in a menu. Others begin with their text.
func (p *Page) rowLines(width int) (lines []rowLine) {
	const margin = 2 // for the sign
	rows := p.view.Rows
	isMenu := func(r course.Row) bool { return len(r.Actions) == 1 && p.view.Lanes == nil && p.view.History == nil }
	labels, texts := 0, 0
	for _, r := range rows {
		if r.Text != "" && isMenu(r) {
			labels = max(labels, draw.Width(r.Actions[0].Label)+3)
		} else if r.Text != "" {
			texts = max(texts, draw.Width(r.Text+r.Note)+4)
		}
	}
	for i, r := range rows {
		l := rowLine{row: i, sign: signs[r.Mark], text: strings.TrimSpace(r.Text + " " + r.Note), textAt: margin + 1}
		x := margin
		if r.Text != "" && !isMenu(r) {
			x += texts
		}
		for j, a := range r.Actions {
			size := draw.Width(a.Label) + 2
			if x+size > width && x > margin {
				lines, l, x = append(lines, l), rowLine{row: i}, margin+2
			}
			l.buttons = append(l.buttons, button{x: x, width: size, row: i, action: j})
			x += size + 1
		}
		if !isMenu(r) || r.Text == "" {
			lines = append(lines, l)
			continue
		}
		for _, part := range draw.Wrap(l.text, width-margin-labels) {
			l.text, l.textAt = part, margin+labels
			lines, l = append(lines, l), rowLine{row: i}
		}
	}
	return lines
}

func (p *Page) drawRows(c *draw.Canvas, lines []rowLine, top, height int) {
	last := 0
	for i, l := range lines {
		if l.row <= p.rows.Selected {
			last = i
		}
	}
	first := max(0, min(last+2, len(lines))-height) // one more line shows that the list goes on
	p.buttons = nil
	for i, l := range lines[first:min(len(lines), first+height)] {
		y, row := top+i, p.view.Rows[l.row]
		c.Text(0, y, l.sign, inks[row.Mark])
		c.Text(l.textAt, y, l.text, draw.Plain)
		for _, b := range l.buttons {
			label, ink := " "+row.Actions[b.action].Label+" ", draw.Key
			if row.Actions[b.action].Chosen {
				label, ink = "["+row.Actions[b.action].Label+"]", draw.Strong
			}
			if b.row == p.rows.Selected && b.action == p.action {
				ink = draw.Selected
				c.Text(b.x-1, y, "▸", draw.Key)
			}
			c.Text(b.x, y, label, ink)
			b.x, b.y = b.x+1, y // on the screen
			p.buttons = append(p.buttons, b)
		}
	}
}

func drawKeys(c *draw.Canvas, scrolls bool) {
	keys := [][2]string{{"↑↓←→", "select"}, {"enter", "do"}, {"esc", "back"}, {"q", "quit"}}
	if scrolls {
		keys = append(keys, [2]string{"pgdown", "more text"})
	}
	x := 0
	for _, k := range keys {
		x = c.Text(x, c.Height()-1, k[0], draw.Key)
		x = c.Text(x+1, c.Height()-1, k[1], draw.Dim) + 2
	}
}
