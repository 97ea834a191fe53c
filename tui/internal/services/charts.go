package services

import (
	"math"
	"slices"
	"strings"
	"time"

	"github.com/orrery-sim/orrery/internal/view/scene"
	"github.com/orrery-sim/orrery/tui/draw"
	"github.com/orrery-sim/orrery/tui/internal/look"
)

// axis is the time axis of all charts and sparklines.
type axis struct {
	x, width int
	end      time.Duration
}

// column returns the column of a time, from the left end of the axis.
func (a axis) column(at time.Duration) int {
	return min(int(float64(at)/float64(max(a.end, 1))*float64(a.width)), a.width-1)
}

// timeAt returns the time in the middle of a column of the screen.
func (a axis) timeAt(x int) (at time.Duration, inside bool) {
	if x < a.x || x >= a.x+a.width {
		return 0, false
	}
	return time.Duration((float64(x-a.x) + 0.5) / float64(a.width) * float64(a.end)), true
}

// intervals returns the intervals of a scene in one of some equal parts of the axis. There are none after its end.
func (a axis) intervals(s *scene.Scene, part, parts int) (from, to int) {
	all, count := int((a.end+s.Every-1)/s.Every), int(s.To/s.Every)
	from, to = part*all/parts, (part+1)*all/parts
	return min(from, count), min(max(to, from+1), count)
}

// metric is something to draw over time.
type metric struct {
	name  string
	ink   draw.Ink
	value func(s *scene.Series, from, to int, every time.Duration) float64 // of some intervals
	text  func(value float64) string
}

// metrics are what sparklines can show. The first ones also have a chart each.
var metrics = []metric{
	{"calls", draw.Series1, func(s *scene.Series, from, to int, every time.Duration) float64 {
		return mean(s.Calls, from, to) / every.Seconds()
	}, perSecond},
	{"errors", draw.Bad, func(s *scene.Series, from, to int, every time.Duration) float64 {
		return mean(s.Errors, from, to) / every.Seconds()
	}, perSecond},
	{"p99", draw.Series4, func(s *scene.Series, from, to int, _ time.Duration) float64 {
		return highest(s.P99, from, to)
	}, func(value float64) string { return look.Latency(time.Duration(value)) }},
	{"queue", draw.Series2, func(s *scene.Series, from, to int, _ time.Duration) float64 {
		return highest(s.Queue, from, to)
	}, func(value float64) string { return look.Count(int(value)) }},
	{"CPU", draw.Series3, func(s *scene.Series, from, to int, _ time.Duration) float64 { return mean(s.CPU, from, to) }, look.CPU},
}

// Indices in metrics.
const (
	calls = iota
	failures
	latency
	queue
	charts // the number of charts
	cpu    = charts
)

func perSecond(value float64) string {
	if value == 0 {
		return look.None
	}
	return look.Rate(value) + "/s"
}

// orZero writes a zero where a table has a dash.
func orZero(text string) string {
	if text == look.None {
		return "0"
	}
	return text
}

// mean and highest return 0 for a series that is missing.
func mean[T int | float64](series []T, from, to int) (sum float64) {
	for i := from; i < min(to, len(series)); i++ {
		sum += float64(series[i])
	}
	return sum / float64(to-from)
}

func highest[T int | time.Duration](series []T, from, to int) float64 {
	if len(series) < to {
		return 0
	}
	return float64(slices.Max(series[from:to]))
}

// values returns a metric in equal parts of the axis, as far as the scene goes. The series can be nil.
func (a axis) values(m metric, s *scene.Scene, series *scene.Series, parts int) (values []float64) {
	for part := 0; series != nil && part < parts; part++ {
		if from, to := a.intervals(s, part, parts); from < to {
			values = append(values, m.value(series, from, to, s.Every))
		}
	}
	return values
}

// drawSparkline draws a series up to its own maximum, and the CPU up to 100%. Its inks show the health.
func (s *Screen) drawSparkline(c *draw.Canvas, now *scene.Scene, series *scene.Series) {
	bars := []rune("▁▂▃▄▅▆▇")
	values, top := s.axis.values(metrics[s.spark], now, series, c.Width()), 1.0
	if s.spark != cpu {
		top = slices.Max(append(values, 0))
	}
	for x, value := range values {
		if value == 0 {
			c.Set(x, 0, '·', draw.Dim)
			continue
		}
		from, to := s.axis.intervals(now, x, c.Width())
		count := float64(to - from)
		ink := inkOf(scene.Numbers{
			Calls: int(math.Round(count * mean(series.Calls, from, to))), Errors: int(math.Round(count * mean(series.Errors, from, to))),
		})
		if ink == draw.Plain {
			ink = draw.Series1
		}
		c.Set(x, 0, bars[min(int(value/top*float64(len(bars))), len(bars)-1)], ink)
	}
}

// drawCharts draws the charts of the selected row, each with its numbers in the window.
func (s *Screen) drawCharts(c *draw.Canvas, tall int) {
	now, before := s.scenes()
	of, dots := s.subject(), 2*s.axis.width
	for i, m := range metrics[:charts] {
		curves := []curve{
			{s.axis.values(m, before, s.charted(of, before, i), dots), draw.Dim, false},
			{s.axis.values(m, now, s.charted(of, now, i), dots), m.ink, i == failures},
		}
		top := slices.Max(slices.Concat(curves[0].values, curves[1].values, []float64{0}))
		if i == queue {
			top = max(top, 10) // a queue of one is no spike
		}
		area := c.Part(s.axis.x, i*tall, s.axis.width, tall)
		for y := range tall {
			area.Set(s.axis.column(s.moment()), y, '│', draw.Frame)
		}
		for _, line := range curves {
			line.draw(area, top)
		}
		scale := orZero(m.text(top))
		left := c.Part(0, i*tall, s.axis.x, tall)
		left.Right(left.Width()-2, 0, scale, draw.Dim)
		for y := range tall {
			left.Set(left.Width()-1, y, []rune("┐│")[min(y, 1)], draw.Frame)
		}
		s.drawLegend(left.Part(1, 0, left.Width()-3, tall), i, draw.Width(scale)+1)
	}
}

// charted returns the series for a chart. The first chart of the clients shows the requests that they offer.
func (s *Screen) charted(of subject, in *scene.Scene, chart int) *scene.Series {
	if in != nil && of.name == scene.Users && chart == calls {
		return &scene.Series{Calls: in.Clients.Offered}
	}
	return of.series(in)
}

// drawLegend names a chart, and draws its number in the window, the number of the grey line, and a detail. The end of the
// first line is taken.
func (s *Screen) drawLegend(c *draw.Canvas, chart, taken int) {
	now, before := s.scenes()
	name, value, detail := s.legend(now, chart)
	const names = 9
	c.Text(0, 0, name, metrics[chart].ink)
	x := c.Fit(names, 0, c.Width()-taken-names, orZero(value), draw.Strong) + 2
	if before != nil {
		_, earlier, _ := s.legend(before, chart)
		if text := s.greyName() + " " + orZero(earlier); x+draw.Width(text) <= c.Width()-taken {
			c.Text(x, 0, text, draw.Dim)
		}
	}
	lines := draw.Wrap(detail, c.Width())
	for y := range min(len(lines), c.Height()-1) {
		if y == c.Height()-2 {
			lines[y] = strings.Join(lines[y:], " ")
		}
		c.Fit(0, y+1, c.Width(), lines[y], draw.Dim)
	}
}

// legend returns the texts beside a chart.
func (s *Screen) legend(in *scene.Scene, chart int) (name, value, detail string) {
	from, to := s.window()
	of := s.subject()
	n := of.during(in, from, to)
	each := n.Rate / float64(max(n.Calls, 1)) // turns a count into a rate
	switch {
	case chart == calls && of.name == scene.Users:
		first, last := int(from/in.Every), min(int(to/in.Every), len(in.Clients.Offered))
		offered := 0.0
		if first < last {
			offered = mean(in.Clients.Offered, first, last) / in.Every.Seconds()
		}
		return "offered", perSecond(offered), "by all clients; ok: " + orZero(perSecond(each*float64(n.Calls-n.Errors)))
	case chart == calls:
		if detail = "to " + of.name; of.caller != "" {
			detail = "from " + of.caller + " " + detail
		}
		if n.Retries > 0 {
			detail += "; retries: " + perSecond(each*float64(n.Retries))
		}
		return "calls", perSecond(n.Rate), detail
	case chart == failures:
		return "failed", perSecond(each * float64(n.Errors)), n.Error
	case chart == latency && n.Calls > 0:
		return "p99", look.Latency(n.P99), "p50: " + look.Latency(n.P50)
	case chart == latency:
		return "p99", "none", ""
	case of.name == scene.Users && n.Queue > 0:
		detail = "the longest, at " + longestQueue(in, from, to, n.Queue)
	case of.name != scene.Users && of.caller == "":
		detail = "CPU: " + orZero(look.CPU(n.CPU))
	}
	return "queue", look.Count(n.Queue), detail
}

// longestQueue returns the service that has a queue of some length in a period.
func longestQueue(s *scene.Scene, from, to time.Duration, length int) string {
	for _, service := range s.Services {
		if int(highest(service.Queue, int(from/s.Every), min(int(to/s.Every), len(service.Queue)))) == length {
			return service.Name
		}
	}
	return "a helper node"
}

// drawAxis draws the times, the faults and the window. Beside it stand the window and the faults in it as text.
func (s *Screen) drawAxis(c *draw.Canvas) {
	now, _ := s.scenes()
	from, to := s.window()
	line := c.Part(s.axis.x, 0, s.axis.width, 1)
	c.Set(s.axis.x-1, 0, '└', draw.Frame)
	line.Fill('─', draw.Frame)
	var active []string
	for _, f := range now.Faults {
		for x := s.axis.column(f.From); x <= s.axis.column(max(f.To-1, f.From)); x++ {
			line.Set(x, 0, '▒', draw.Warn)
		}
		if f.From < to && f.To > from {
			active = append(active, f.Text)
		}
	}
	const apart = 6 // columns
	step := scene.Round(s.axis.end / time.Duration(min(max(s.axis.width/apart, 1), 15)))
	for at, free := time.Duration(0), 0; at < s.axis.end; at += step {
		if x, text := s.axis.column(at), draw.Seconds(at); x >= free && x+draw.Width(text) <= line.Width() {
			free = line.Text(x, 0, text, draw.Plain) + 1
		}
	}
	for x := s.axis.column(from); x <= s.axis.column(to-1); x++ {
		if line.Get(x, 0) == '▒' { // it would hide the ink
			line.Set(x, 0, '─', draw.Chosen)
		}
		line.Ink(x, 0, 1, draw.Chosen)
	}
	x := c.Text(1, 0, draw.Seconds(from)+" to "+draw.Seconds(to), draw.Chosen) + 1
	c.Fit(x, 0, s.axis.x-x-2, strings.Join(active, "; "), draw.Warn)
}

// curve is a line in a chart, with one value for each column of dots.
type curve struct {
	values []float64
	ink    draw.Ink
	filled bool
}

// draw draws the curve in braille, over all that is there. Only zero is in the lowest row of dots. A filled curve leaves it out.
func (line curve) draw(c *draw.Canvas, top float64) {
	bits := [4][2]rune{{0x40, 0x80}, {0x04, 0x20}, {0x02, 0x10}, {0x01, 0x08}} // from the bottom up
	cells := make([]rune, c.Width()*c.Height())
	last := 0
	for x, value := range line.values {
		level := 0
		if value > 0 {
			level = max(int(math.Round(value/top*float64(4*c.Height()-1))), 1)
		}
		low, high := level, level
		if line.filled {
			low = 0
		} else if x > 0 {
			low, high = min(level, last+1), max(level, last-1)
		}
		for y := low; y <= high && (value > 0 || !line.filled); y++ {
			cells[(c.Height()-1-y/4)*c.Width()+x/2] |= bits[y%4][x%2]
		}
		last = level
	}
	const blank = 0x2800
	for i, dots := range cells {
		if dots != 0 {
			c.Set(i%c.Width(), i/c.Width(), blank|dots, line.ink)
		}
	}
}
