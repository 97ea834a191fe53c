package services

import (
	"fmt"
	"slices"
	"time"

	"github.com/orrery-sim/orrery/internal/view/scene"
	"github.com/orrery-sim/orrery/tui/draw"
	"github.com/orrery-sim/orrery/tui/internal/look"
)

// drawTrace draws the waterfall of a request, and its logs below it.
func (s *Screen) drawTrace(c *draw.Canvas, l *level) {
	t := l.trace
	if t == nil {
		c.Fit(1, 0, c.Width()-2, "The run is repeated, to find the events of this request.", draw.Dim)
		return
	}
	request, when := fmt.Sprintf("%s of %s at %s", t.Text, t.Client, draw.Moment(t.Start)), "at once"
	if t.Took > 0 {
		when = "after " + look.Latency(t.Took)
	}
	text, ink := request+": ok "+when, draw.Strong
	if t.Error != "" {
		text, ink = "✗ "+request+" failed "+when+": "+t.Error, draw.Bad
	}
	y := 0
	for _, line := range draw.Wrap(text, c.Width()-2) {
		if y < 3 {
			c.Text(1, y, line, ink)
			y++
		}
	}
	logs := min(max(len(t.Logs), 1)+3, max(c.Height()/3+1, c.Height()-y-1-len(t.Spans)))
	s.top, s.height = y+1, min(c.Height()-y-1-logs, len(t.Spans))
	drawSpans(c.Part(0, y, c.Width(), s.height+1), l)
	y = s.top + s.height
	span := &t.Spans[l.list.Selected]
	about := fmt.Sprintf("at %s: %s", draw.Clock(span.Start), span.Title)
	if span.Error != "" {
		about = span.Title + ": " + span.Error
	}
	c.Fit(1, y, c.Width()-2, about, draw.Dim)
	y += 2
	drawLogs(c.Part(1, y, c.Width()-2, c.Height()-y), l)
}

// title describes a span below its parent, in few words.
func title(s *scene.Span) string {
	switch s.Kind {
	case "operation", "program":
		return s.Node + " " + s.Name
	case "call":
		return "→ " + s.Peer + " " + s.Name
	case "serve":
		return s.Node + " serves"
	case "message":
		return s.Node + " → " + s.Peer + " " + s.Name
	}
	return s.Name
}

// drawSpans draws a line with the time axis, and the spans that are in view.
func drawSpans(c *draw.Canvas, l *level) {
	t := l.trace
	var whole time.Duration
	for _, s := range t.Spans {
		whole = max(whole, s.Start+s.Took-t.Start)
	}
	const took = 9 // columns
	bars := axis{x: min(c.Width()*2/3, 100), end: whole}
	bars.width = c.Width() - bars.x - 2
	c.Right(bars.x-1, 0, "took", draw.Dim)
	c.Text(bars.x, 0, "0", draw.Dim)
	c.Right(bars.x+bars.width, 0, look.Latency(whole), draw.Dim)
	body := c.Part(0, 1, c.Width(), c.Height()-1)
	first, last := l.list.Show(body.Height())
	if last-first < len(t.Spans) {
		c.Text(1, 0, fmt.Sprintf("spans %d-%d of %d", first+1, last, len(t.Spans)), draw.Dim)
	}
	for i := first; i < last; i++ {
		s, y := &t.Spans[i], i-first
		text, length, ink, bar := title(s), orZero(look.Latency(s.Took)), draw.Plain, draw.Series1
		switch {
		case s.Error == scene.Unfinished:
			text, length, ink, bar = text+" (unfinished)", look.None, draw.Dim, draw.Dim
		case s.Error != "" && s.Depth == 0:
			text, ink, bar = text+" ✗", draw.Bad, draw.Bad
		case s.Error != "":
			text, ink, bar = text+" ✗ "+s.Error, draw.Bad, draw.Bad
		case s.Kind == "queue":
			ink, bar = draw.Warn, draw.Warn
		case !slices.Contains([]string{"call", "serve", "operation", "program"}, s.Kind):
			ink = draw.Dim
		}
		x := 2 + min(s.Depth, bars.x/3)
		body.Fit(x, y, bars.x-took-x, text, ink)
		body.Right(bars.x-1, y, length, draw.Plain)
		for b := bars.column(max(s.Start-t.Start, 0)); b <= bars.column(s.Start+s.Took-t.Start); b++ {
			body.Set(bars.x+b, y, '▬', bar)
		}
		if i == l.list.Selected {
			body.Set(0, y, '▸', draw.Selected)
			body.Ink(0, y, bars.x-1, draw.Selected)
		}
	}
	l.list.Mark(body)
}

// drawLogs draws the logs, from the end of the selected span on if they do not all fit.
func drawLogs(c *draw.Canvas, l *level) {
	t := l.trace
	if len(t.Logs) == 0 {
		c.Text(0, 0, "No node has logged anything for this request.", draw.Dim)
		return
	}
	span, height := t.Spans[l.list.Selected], c.Height()-1
	near, _ := slices.BinarySearchFunc(t.Logs, span.Start+span.Took, func(x scene.Log, at time.Duration) int { return int(x.At - at) })
	first := max(min(near+l.logs, len(t.Logs)-height), 0)
	if l.logs != 0 {
		l.logs = first - near
	}
	table := draw.Table{Columns: []draw.Column{{Title: "after", Right: true}, {Title: "node"}, {Title: "log"}}}
	shown := t.Logs[first:min(first+height, len(t.Logs))]
	if len(shown) < len(t.Logs) {
		table.Columns[2].Title = fmt.Sprintf("log, lines %d-%d of %d; J and K scroll", first+1, first+len(shown), len(t.Logs))
	}
	for _, line := range shown {
		table.Rows = append(table.Rows, []string{orZero(look.Latency(line.At - t.Start)), line.Node, line.Text})
	}
	table.Ink = func(row, column int) draw.Ink {
		if column == 2 && shown[row].Error {
			return draw.Bad
		}
		return draw.Plain
	}
	table.Draw(c)
}
