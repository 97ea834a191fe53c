package services

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/orrery-sim/orrery/internal/view/scene"
	"github.com/orrery-sim/orrery/tui/draw"
	"github.com/orrery-sim/orrery/tui/internal/look"
)

// subject is what a row is about: the clients, a service, a replica, or the calls from one service to another.
type subject struct {
	name    string
	caller  string // only of calls
	replica bool
}

// series returns the series of a subject, or nil if the scene lacks it. Calls have only counts.
func (of subject) series(s *scene.Scene) *scene.Series {
	switch {
	case s == nil:
	case of.name == scene.Users:
		return &s.Clients.Series
	case of.caller != "":
		if c := of.call(s); c != nil {
			return &scene.Series{Calls: c.Calls, Errors: c.Errors, Retries: c.Retries}
		}
	case of.replica:
		if r := s.Replica(of.name); r != nil {
			return &r.Series
		}
	default:
		if service := s.Service(of.name); service != nil {
			return &service.Series
		}
	}
	return nil
}

func (of subject) call(s *scene.Scene) *scene.Call {
	if i := slices.IndexFunc(s.Calls, func(c scene.Call) bool { return c.From == of.caller && c.To == of.name }); i >= 0 {
		return &s.Calls[i]
	}
	return nil
}

// during returns the numbers of a subject in a period.
func (of subject) during(s *scene.Scene, from, to time.Duration) scene.Numbers {
	if of.caller == "" {
		return s.During(of.name, from, to)
	}
	return s.CallsDuring(of.caller, of.name, from, to)
}

// health judges a subject by the whole run.
func (of subject) health(s *scene.Scene) scene.Health {
	switch {
	case of.name == scene.Users:
		return scene.Numbers{Calls: s.Clients.Total.Calls, Errors: s.Clients.Total.Errors}.Health()
	case of.series(s) == nil:
		return scene.Well
	case of.caller != "":
		return of.call(s).Total.Health()
	case of.replica:
		return s.Replica(of.name).Health
	}
	return s.Service(of.name).Health
}

// label returns the name of a subject in its row.
func (of subject) label() string {
	switch {
	case of.caller != "":
		return "→ " + of.name
	case of.replica:
		return "  " + of.name
	}
	return of.name
}

// rows returns the rows of a level, at least one, and updates its list.
func (s *Screen) rows(l *level) []subject {
	now, _ := s.scenes()
	rows := []subject{l.of}
	if l.depth == allServices {
		rows = s.services(now)
	} else if service := now.Service(l.of.name); service != nil {
		replicas := slices.Clone(service.Replicas)
		slices.SortStableFunc(replicas, func(a, b scene.Replica) int { return a.Health.Compare(b.Health) })
		for _, r := range replicas {
			rows = append(rows, subject{name: r.Name, replica: true})
		}
		for _, callee := range now.Services {
			if calls := (subject{name: callee.Name, caller: service.Name}); calls.call(now) != nil {
				rows = append(rows, calls)
			}
		}
	}
	l.list.Count, l.list.Selected = len(rows), max(slices.Index(rows, l.selected), 0)
	return rows
}

// services returns the clients and all services, or those that pass the filter.
func (s *Screen) services(now *scene.Scene) []subject {
	var rows []subject
	words := strings.Fields(strings.ToLower(s.words))
	for _, service := range now.Services {
		matches := func(word string) bool {
			return strings.Contains(strings.ToLower(service.Name), word) || word == string(service.Health)
		}
		if len(words) == 0 || slices.ContainsFunc(words, matches) {
			rows = append(rows, subject{name: service.Name})
		}
	}
	if len(words) == 0 || len(rows) == 0 {
		rows = slices.Insert(rows, 0, subject{name: scene.Users})
	}
	return rows
}

// column is a column of numbers.
type column struct {
	title string
	width int // of most numbers; longer ones widen the column
	text  func(n scene.Numbers, seconds float64) string
	ink   func(n scene.Numbers) draw.Ink // nil is plain
}

// columns are all columns. If there is too little room, the last ones go.
var columns = []column{
	{"calls/s", 7, func(n scene.Numbers, _ float64) string { return look.Rate(n.Rate) }, nil},
	{"failed", 6, func(n scene.Numbers, _ float64) string { return look.Failed(n) },
		func(n scene.Numbers) draw.Ink { return inkOf(scene.Numbers{Calls: n.Calls, Errors: n.Errors}) }},
	{"p99", 6, func(n scene.Numbers, _ float64) string { return look.Latency(n.P99) }, nil},
	{"queue", 5, func(n scene.Numbers, _ float64) string { return look.Count(n.Queue) },
		func(n scene.Numbers) draw.Ink { return inkOf(scene.Numbers{Queue: n.Queue}) }},
	{"CPU", 4, func(n scene.Numbers, _ float64) string { return look.CPU(n.CPU) },
		func(n scene.Numbers) draw.Ink { return inkOf(scene.Numbers{CPU: n.CPU}) }},
	{"retries/s", 10, func(n scene.Numbers, seconds float64) string { return look.Rate(float64(n.Retries) / seconds) }, nil},
	{"p50", 7, func(n scene.Numbers, _ float64) string { return look.Latency(n.P50) }, nil},
}

func inkOf(n scene.Numbers) draw.Ink {
	_, ink := look.Health(n.Health())
	return ink
}

// table has the widths of the part left of the time axis.
type table struct {
	name    int
	numbers []int
	state   int // 0 if there is no room
}

// indent is the room for the marks of the selection and of health.
const indent = 3

func (t table) width() int {
	width := indent + t.name + t.state + 1
	for _, w := range t.numbers {
		width += w + 1
	}
	return width
}

// table lays out the rows of a level. A list of requests keeps the layout of the level above it, so that the axis stays.
func (s *Screen) table(l *level, width int) table {
	if l.depth == requests {
		l = s.levels[len(s.levels)-2]
	}
	now, _ := s.scenes()
	t := table{name: len("replicas, calls")}
	for _, service := range now.Services { // so that the axis stays on the way down
		t.name = max(t.name, draw.Width("→ "+service.Name))
	}
	for _, of := range s.rows(l) {
		t.name = max(t.name, draw.Width(s.rowName(of)))
	}
	t.name = min(t.name, width/4)
	room := max(min(width*7/10, 57), width*57/100)
	if width >= 140 {
		t.state, room = len("  replicas"), width/2
	}
	busiest, longest := 0, now.Clients.Total.Queue
	for _, service := range now.Services {
		for _, calls := range service.Calls {
			busiest = max(busiest, calls)
		}
	}
	widest := scene.Numbers{Rate: float64(busiest) / now.Every.Seconds(), Queue: longest, P99: now.Clients.Total.P99}
	for _, c := range columns {
		w := max(c.width, draw.Width(c.text(widest, 1)))
		if t.width()+w+1 > room {
			break
		}
		t.numbers = append(t.numbers, w)
	}
	return t
}

// rowName returns the label of a row. A replica that does not run says so.
func (s *Screen) rowName(of subject) string {
	now, _ := s.scenes()
	if r := now.Replica(of.name); of.replica && r != nil {
		if word := r.WordAt(s.moment()); word != scene.Running {
			return of.label() + " " + string(word)
		}
	}
	return of.label()
}

// drawRows draws the titles, and the rows that are in view.
func (s *Screen) drawRows(c *draw.Canvas, l *level, t table) {
	rows := s.rows(l)
	first, last := l.list.Show(c.Height() - 1)
	x := indent + t.name
	c.Fit(1, 0, x-1, s.rowsTitle(l, rows), draw.Dim)
	for i, w := range t.numbers {
		x += w + 1
		c.Right(x, 0, columns[i].title, draw.Dim)
	}
	if t.state > 0 {
		c.Right(x+t.state, 0, "replicas", draw.Dim)
	}
	hint := "v: " + metrics[s.spark].name
	if first > 0 || last < len(rows) {
		place := fmt.Sprintf("%d-%d of %d", first+1, last, len(rows))
		if draw.Width(place) <= s.axis.width {
			c.Right(c.Width()-2, 0, place, draw.Dim)
		}
		if draw.Width(hint+place)+2 > s.axis.width {
			hint = ""
		}
	}
	c.Fit(s.axis.x, 0, s.axis.width, hint, draw.Dim)
	body := c.Part(0, 1, c.Width(), c.Height()-1)
	for i := first; i < last; i++ {
		s.drawRow(body.Part(0, i-first, c.Width(), 1), rows[i], t)
		if i == l.list.Selected {
			body.Set(0, i-first, '▸', draw.Selected)
			body.Ink(0, i-first, indent+t.name, draw.Selected)
		}
	}
	l.list.Mark(body)
}

func (s *Screen) rowsTitle(l *level, rows []subject) string {
	switch {
	case l.depth == oneService:
		return "replicas, calls"
	case s.words == "":
		return "worst first"
	case rows[0].name == scene.Users:
		return "no match: " + s.words
	}
	return "filter: " + s.words
}

// drawRow draws the numbers of the window, and the sparkline of the whole run.
func (s *Screen) drawRow(c *draw.Canvas, of subject, t table) {
	now, _ := s.scenes()
	from, to := s.window()
	sign, ink := look.Health(of.health(now))
	c.Set(1, 0, sign, ink)
	c.Fit(indent, 0, t.name, s.rowName(of), ink)
	n, x := of.during(now, from, to), indent+t.name
	if of.name == scene.Users { // the queue and the CPU are those of servers
		n.Queue, n.CPU = 0, 0
	}
	for i, w := range t.numbers {
		text, ink := columns[i].text(n, (min(to, max(now.To, from+1))-from).Seconds()), draw.Plain
		if text == look.None {
			ink = draw.Dim
		} else if columns[i].ink != nil {
			ink = columns[i].ink(n)
		}
		x += w + 1
		c.Right(x, 0, text, ink)
	}
	if service := now.Service(of.name); t.state > 0 && service != nil && of == (subject{name: of.name}) {
		text, broken := look.Replicas(service, s.moment())
		if ink = draw.Plain; broken {
			ink = draw.Bad
		}
		c.Right(x+t.state, 0, text, ink)
	}
	if series := of.series(now); series != nil {
		s.drawSparkline(c.Part(s.axis.x, 0, s.axis.width, 1), now, series)
	}
}

// drawRequests lists samples of the requests in the window.
func (s *Screen) drawRequests(c *draw.Canvas, l *level) {
	list := s.requests(l.of)
	if len(list) == 0 {
		c.Fit(1, 1, c.Width()-2, "No request has ended in this period. w goes to the worst one.", draw.Dim)
		return
	}
	t := draw.Table{
		Columns: []draw.Column{{Title: "began", Right: true}, {Title: "took", Right: true}, {Title: "from"}, {Title: "request"}},
		List:    &l.list,
	}
	t.Columns = append(t.Columns, draw.Column{Title: "result (samples: failed, then slowest)"})
	for _, r := range list {
		text, result := r.Text, "ok"
		if r.To != "" && !l.of.replica {
			text += " at " + r.To
		}
		if r.Error != "" {
			result = "✗ " + r.Error
		}
		if r.Retry {
			result += " (a retry)"
		}
		t.Rows = append(t.Rows, []string{draw.Moment(r.Start), look.Latency(r.Took), r.From, text, result})
	}
	t.Ink = func(row, column int) draw.Ink {
		if column == len(t.Columns)-1 && list[row].Error != "" {
			return draw.Bad
		}
		return draw.Plain
	}
	t.Draw(c)
}
