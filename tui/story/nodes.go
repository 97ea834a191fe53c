package story

import (
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/orrery-sim/orrery/checker"
	"github.com/orrery-sim/orrery/internal/view/scene"
	"github.com/orrery-sim/orrery/sim"
	"github.com/orrery-sim/orrery/sim/record"
	"github.com/orrery-sim/orrery/tui/draw"
	"github.com/orrery-sim/orrery/tui/internal/look"
	"github.com/orrery-sim/orrery/tui/play"
	"github.com/orrery-sim/orrery/tui/tape"
)

// picture is the cluster at a moment. The servers are boxes in a ring, or rows of services. The clients stand below them.
type picture struct {
	c     *draw.Canvas
	run   *play.Session
	view  *tape.View
	named []string // nodes to emphasize
	boxes []place  // of view.Nodes; a node without a place has width 0
}

// drawNodes draws the cluster of a run at its current moment.
func drawNodes(c *draw.Canvas, run *play.Session, named []string) {
	p := &picture{c: c, run: run, view: run.Tape().At(run.Event()), named: named}
	p.boxes = make([]place, len(p.view.Nodes))
	var servers, clients []int
	for i, n := range p.view.Nodes {
		if n.Client {
			clients = append(clients, i)
		} else {
			servers = append(servers, i)
		}
	}
	below := 1 // for what happens
	if len(clients) > 0 && c.Height() > 8 {
		below = 3
		p.placeClients(clients, c.Height()-3)
	}
	if look.HasServices(run.Tape().Scenario()) {
		p.tiers(c.Height() - below)
	} else if !p.ring(servers, c.Height()-below) {
		p.table(servers, c.Height()-below)
	} else {
		p.links()
		p.messages()
		for _, i := range servers {
			p.server(i)
		}
	}
	for _, i := range clients {
		p.client(i)
	}
	p.last(c.Part(1, c.Height()-1, c.Width()-2, 1))
}

// sizes are the sizes of a server's box, the largest first.
var sizes = []place{{width: 26, height: 6}, {width: 20, height: 6}, {width: 17, height: 5}, {width: 14, height: 5}, {width: 12, height: 6}, {width: 12, height: 5}, {width: 12, height: 4}, {width: 12, height: 3}}

// ring places the servers on an ellipse, in the largest boxes that fit.
func (p *picture) ring(servers []int, height int) bool {
	names := 0
	for _, i := range servers {
		names = max(names, draw.Width(p.view.Nodes[i].Name))
	}
	for _, size := range sizes {
		size.width = max(size.width, names+4)
		if size.width > p.c.Width() || size.height > height {
			continue
		}
		var boxes []place
		for k := range servers {
			angle := 2 * math.Pi * float64(k) / float64(len(servers))
			x, y := (1+math.Sin(angle))/2, (1-math.Cos(angle))/2
			boxes = append(boxes, place{
				int(x*float64(p.c.Width()-size.width) + 0.5), int(y*float64(height-size.height) + 0.5), size.width, size.height,
			})
		}
		overlap := false
		for i, a := range boxes {
			for _, b := range boxes[:i] {
				overlap = overlap || a.x < b.x+b.width+1 && b.x < a.x+a.width+1 && a.y < b.y+b.height && b.y < a.y+a.height
			}
		}
		if !overlap {
			for k, i := range servers {
				p.boxes[i] = boxes[k]
			}
			return true
		}
	}
	return false
}

// table lists servers for which a ring has no room, in one line each.
func (p *picture) table(servers []int, height int) {
	t := draw.Table{Columns: []draw.Column{{Title: "server"}, {Title: "state"}}}
	if len(servers) >= height {
		shown := max(height-2, 0)
		p.c.Fit(0, height-1, p.c.Width(), fmt.Sprintf("and %d more, on the screen services", len(servers)-shown), draw.Dim)
		servers = servers[:shown]
	}
	for _, i := range servers {
		sign, word, _ := p.state(i)
		text := strings.Join(append([]string{word}, p.details(i)...), "  ")
		t.Rows = append(t.Rows, []string{string(sign) + " " + p.view.Nodes[i].Name, strings.TrimSpace(text)})
	}
	t.Draw(p.c.Part(0, 0, p.c.Width(), height))
}

// placeClients gives the clients equal parts of a line, as far as their names fit.
func (p *picture) placeClients(clients []int, y int) {
	width := max(p.c.Width()/len(clients), 6)
	for k, i := range clients {
		if (k+1)*width <= p.c.Width() {
			p.boxes[i] = place{k * width, y, width - 1, 2}
		}
	}
}

// state returns the sign of a server, and a word for its state.
func (p *picture) state(i int) (rune, string, draw.Ink) {
	n := p.view.States[i]
	switch {
	case n == nil || !n.Up && n.Incarnation == 0:
		return '◌', "not started", draw.Dim
	case !n.Up:
		word := scene.Word("down")
		if r := p.run.Tape().Scene().Replica(p.view.Nodes[i].Name); r != nil && r.WordAt(p.run.At()) != scene.Running {
			word = r.WordAt(p.run.At())
		}
		sign, ink := look.Word(word)
		return sign, string(word), ink
	case n.Paused:
		return '‖', "paused", draw.Warn
	}
	if role := scene.LeadingRole(n); role != "" {
		return '★', role, draw.Leader
	}
	return '■', n.Field("role"), draw.Plain
}

// details returns what a server shows of its state besides its role, the most important first, and what is
// unusual about it.
func (p *picture) details(i int) []string {
	n := p.view.States[i]
	if n == nil || !n.Up {
		return nil
	}
	var list []string
	if wrong := n.ClockErrorAt(p.run.At()).Round(time.Millisecond); wrong != 0 {
		list = append(list, fmt.Sprintf("clock %+.3gs", wrong.Seconds()))
	}
	if n.Speed != 1 {
		list = append(list, fmt.Sprintf("CPU x%.2g", n.Speed))
	}
	fields := slices.Clone(n.Fields)
	slices.SortStableFunc(fields, func(a, b sim.Field) int { return importance(a.Name) - importance(b.Name) })
	for _, f := range fields {
		switch {
		case f.Name == "role" || f.Value == "" || f.Value == "false" || f.Value == "true" && f.Name == scene.LeadingRole(n):
		case f.Value == "true":
			list = append(list, f.Name)
		default:
			list = append(list, f.Name+" "+f.Value)
		}
	}
	return list
}

// importance orders the fields of a server: the earlier ones tell who leads, and who has which data.
func importance(field string) int {
	if i := slices.Index([]string{"term", "epoch", "log", "vote"}, field); i >= 0 {
		return i
	}
	return 10
}

// server draws the box of a server.
func (p *picture) server(i int) {
	r, name := p.boxes[i], p.view.Nodes[i].Name
	box := p.c.Part(r.x, r.y, r.width, r.height)
	box.Fill(' ', draw.Plain)
	sign, word, ink := p.state(i)
	box.Box("", slices.Contains(p.named, name))
	inside := box.Inside()
	x := inside.Text(0, 0, string(sign)+" "+name, ink) + 1
	lines, first := p.details(i), draw.Plain
	if draw.Width(word) <= inside.Width()-x {
		inside.Text(x, 0, word, ink)
	} else if word != "" {
		lines, first = slices.Insert(lines, 0, word), ink
	}
	for y, text := range lines[:min(len(lines), max(inside.Height()-1, 1))] { // a flat box has one line in its border
		box.Text(1, y+2, squeeze(text, inside.Width()), first)
		first = draw.Plain
	}
}

// squeeze fits a name and its value into some columns. The name gives way first.
func squeeze(text string, width int) string {
	const least = 4 // columns of the name
	name, value, _ := strings.Cut(text, " ")
	if room := width - 1 - draw.Width(value); value != "" && room >= least {
		return draw.Shorten(name, room) + " " + value
	}
	return draw.Shorten(text, width)
}

// client draws a client with its current operation, or the last one if that ended just now.
func (p *picture) client(i int) {
	r := p.boxes[i]
	if r.width == 0 {
		return
	}
	name, ink := p.view.Nodes[i].Name, draw.Plain
	if slices.Contains(p.named, name) {
		ink = draw.Selected
	}
	p.c.Fit(r.x, r.y, r.width, "□"+name, ink)
	if r.width < 8 {
		return
	}
	t, seen := p.run.Tape(), 0
	t.EachOperation(t.OperationsBy(p.run.At())-1, false, func(_ int, op *checker.Operation) bool {
		if seen++; op.Client != name {
			return seen < 200
		}
		text, ink := strings.TrimSpace(op.Op+" "+op.Key), draw.Dim
		switch {
		case op.ReturnEvent == 0 || op.ReturnEvent > p.run.Event():
		case p.run.At()-time.Duration(op.Return) > 20*time.Millisecond:
			text = ""
		case op.Outcome != checker.OutcomeOK:
			text, ink = text+" ✗", draw.Bad
		case !op.Output.IsNil():
			text, ink = text+"="+op.Output.String(), draw.Strong
		default:
			text, ink = text+" ✓", draw.Good
		}
		p.c.Fit(r.x, r.y+1, r.width, text, ink)
		return false
	})
}

// middle returns the middle of a node's place.
func (p *picture) middle(i int) (x, y int) {
	r := p.boxes[i]
	return r.x + r.width/2, r.y + r.height/2
}

// links draws the links that faults have changed. Others would only hide the messages, and so would slow links
// if there are many.
func (p *picture) links() {
	slow := 0
	for _, l := range p.view.Links { // order-free: a count
		if l.Cuts == 0 {
			slow++
		}
	}
	for i := range p.boxes {
		for k := i + 1; k < len(p.boxes); k++ {
			if p.boxes[i].width == 0 || p.boxes[k].width == 0 {
				continue
			}
			a, b := p.view.Links[record.Pair{From: i, To: k}], p.view.Links[record.Pair{From: k, To: i}]
			x0, y0 := p.middle(i)
			x1, y1 := p.middle(k)
			switch {
			case a.Cuts+b.Cuts > 0:
				p.c.Line(x0, y0, x1, y1, draw.Bad, 3)
				p.c.Set((x0+x1)/2, (y0+y1)/2, '╳', draw.Bad)
			case slow <= 2*len(p.boxes) && a.Degraded+b.Degraded+a.Holds+b.Holds > 0:
				p.c.Line(x0, y0, x1, y1, draw.Warn, 1)
			}
		}
	}
}

// messages draws the messages in flight, with their names where there is room.
func (p *picture) messages() {
	const most = 8 // names
	type label struct {
		x, y int
		name string
	}
	var labels []label // they come last, so that no message covers one
	for k := range p.view.Flying {
		m := &p.view.Flying[k]
		if p.boxes[m.From].width == 0 || p.boxes[m.To].width == 0 || m.From == m.To {
			continue
		}
		way := 0.5
		if m.Ended > m.Sent {
			way = min(max(float64(p.run.At()-m.Sent)/float64(m.Ended-m.Sent), 0), 1)
		}
		sign, ink := '●', draw.Strong
		if m.Answer {
			sign = '○'
		}
		if p.view.Links[record.Pair{From: m.From, To: m.To}].Cuts > 0 {
			way, ink = min(way, 0.4), draw.Bad
		}
		x0, y0 := p.edge(m.From, m.To)
		x1, y1 := p.edge(m.To, m.From)
		x, y := int(x0+way*(x1-x0)+0.5), int(y0+way*(y1-y0)+0.5)
		if !slices.ContainsFunc(p.boxes, func(r place) bool { return r.has(x, y) }) && y < p.c.Height()-1 {
			p.c.Set(x, y, sign, ink)
			if name := scene.MessageName(m.Body); name != "" {
				labels = append(labels, label{x + 1, y, " " + name})
			}
		}
	}
	for _, l := range labels[:min(len(labels), most)] {
		if p.blank(l.x, l.y, draw.Width(l.name)) {
			p.c.Text(l.x, l.y, l.name, draw.Dim)
		}
	}
}

// edge returns where the line from one node to another leaves the box of the first.
func (p *picture) edge(from, to int) (x, y float64) {
	r := p.boxes[from]
	x0, y0 := p.middle(from)
	x1, y1 := p.middle(to)
	dx, dy := float64(x1-x0), float64(y1-y0)
	scale := min((float64(r.width)/2+1)/max(math.Abs(dx), 0.01), (float64(r.height)/2+0.5)/max(math.Abs(dy), 0.01), 0.5)
	return float64(x0) + scale*dx, float64(y0) + scale*dy
}

// blank reports whether there is room for a text between the boxes.
func (p *picture) blank(x, y, width int) bool {
	for i := x; i < x+width+1; i++ {
		if p.c.Get(i, y) != ' ' {
			return false
		}
		for _, r := range p.boxes {
			if r.has(i, y) {
				return false
			}
		}
	}
	return true
}

// last draws the last event.
func (p *picture) last(c *draw.Canvas) {
	e := &p.view.Last
	if e.Number == 0 {
		c.Fit(0, 0, c.Width(), "the run begins", draw.Dim)
		return
	}
	ink := draw.Dim
	if e.Kind == sim.KindDrop || e.Kind == sim.KindFail {
		ink = draw.Bad
	}
	c.Fit(0, 0, c.Width(), record.Sentence(e), ink)
}
