package story

import (
	"cmp"
	"maps"
	"slices"
	"strconv"
	"time"

	"github.com/orrery-sim/orrery/sim"
	"github.com/orrery-sim/orrery/sim/record"
)

// counted has a noun for each field whose name does not say what it counts.
var counted = map[string]string{"running": "running requests", "waiting": "waiting requests", "queue": "queued requests"}

// level is a number that a node shows, such as the length of a queue.
type level struct {
	node, name string
	old, now   int    // the highest before the trouble, and since then
	event      uint64 // at which now was reached
	last       int    // the latest
	falls      bool   // it is not a counter, which only grows
}

// growth returns by what factor the number has left its old range.
func (l *level) growth() float64 { return float64(l.now) / float64(max(l.old, 1)) }

// peak tells of the number that has grown the most since the trouble began.
func (o *outage) peak() {
	const least, factor = 10, 4
	var top *level
	for i, n := range o.run.Nodes() {
		levels := o.levels(i, n.Name)
		for _, name := range slices.Sorted(maps.Keys(levels)) {
			l := levels[name]
			o.worse = o.worse || l.falls && l.now >= least && l.now > 2*l.old
			if l.falls && l.now >= least && l.growth() > factor && (top == nil || l.growth() > top.growth()) {
				top = l
			}
		}
	}
	if top == nil || o.explained != 0 { // a broken rule explains more
		return
	}
	before := "Until"
	if o.first > 1 {
		before = "Just before"
	}
	o.say(80, top.event, []string{top.node}, "On %s, the number of %s reaches %d. %s %s, it was at most %d.",
		top.node, cmp.Or(counted[top.name], top.name), top.now, before, moment(o.run.Time(o.calm)), top.old)
}

// levels returns the numbers of a node by their names. After an outage, they no longer count.
func (o *outage) levels(node int, called string) map[string]*level {
	levels, end := map[string]*level{}, o.report.At+1
	if o.whole.Length() > 0 {
		end = o.whole.To
	}
	named := func(name string) *level {
		if levels[name] == nil {
			levels[name] = &level{node: called, name: name}
		}
		return levels[name]
	}
	cores, inbox, disk := named("processes waiting for a core"), named("messages in the inbox"), named("disk operations in the queue")
	visit := func(s *record.State) {
		see := func(l *level, value int) {
			l.falls = l.falls || value < l.last
			l.last = value
			if s.Event <= o.calm {
				l.old = max(l.old, value)
			} else if value > l.now && s.At < end {
				l.now, l.event = value, s.Event
			}
		}
		see(cores, s.WorkQueue)
		see(inbox, s.Inbox)
		see(disk, s.DiskQueue)
		for _, f := range s.Fields {
			if v, err := strconv.Atoi(f.Value); err == nil {
				see(named(f.Name), v)
			}
		}
	}
	if _, s := o.run.State(node, o.first); s != nil {
		visit(s)
	}
	o.run.States(node, func(s *record.State) bool {
		if o.has(s.Event) {
			visit(s)
		}
		return s.Event <= o.last
	})
	return levels
}

// requests tells how many requests an operation causes, if the number has grown. Retries are the usual
// reason.
func (o *outage) requests() {
	const factor = 1.5
	clients := map[string]bool{}
	for _, n := range o.run.Nodes() {
		clients[n.Name] = n.Client
	}
	var calls, requests [2]int                          // before the trouble, and since then
	for number := o.first; number <= o.last; number++ { // Scan would allocate each event
		e, found := o.run.Event(number)
		if !found {
			break
		}
		part := 0
		if e.Number > o.calm {
			part = 1
		}
		switch {
		case e.Kind == sim.KindSpan && e.Span == 0 && clients[e.Node]:
			calls[part]++
		case e.Kind == sim.KindSend && e.Call != 0 && !e.Answer:
			requests[part]++
		}
	}
	old, now := float64(requests[0])/float64(max(calls[0], 1)), float64(requests[1])/float64(max(calls[1], 1))
	if old > 0 && now > factor*old {
		o.worse = true
		when := "From now on"
		if !o.seesAll() {
			when = "For now"
		}
		o.say(89, o.calm+1, nil, "%s, each operation causes %.1f requests instead of %.1f.", when, now, old)
	}
}

// stuck tells of a number of a leader that had grown all the time, and does not grow any more.
func (o *outage) stuck(x string) {
	const often, long = 20, 3 * time.Second
	role := o.role(x, o.run.Events())
	if !leads(role) {
		return
	}
	type growth struct {
		steps, value int
		event        uint64 // of the last step
		falls        bool
	}
	numbers := map[string]growth{}
	if i := slices.IndexFunc(o.run.Nodes(), func(n record.Node) bool { return n.Name == x }); i >= 0 {
		o.run.States(i, func(s *record.State) bool {
			for name, g := range numbers { // order-free: all of them
				if !s.Up {
					g.value = 0
					numbers[name] = g
				}
			}
			for _, f := range s.Fields {
				g := numbers[f.Name]
				if v, err := strconv.Atoi(f.Value); err == nil && v != g.value {
					g = growth{g.steps + 1, v, s.Event, g.falls || v < g.value && s.Up}
					numbers[f.Name] = g
				}
			}
			return true
		})
	}
	for _, name := range slices.Sorted(maps.Keys(numbers)) {
		if g := numbers[name]; g.steps > often && !g.falls && o.report.At-o.run.Time(g.event) > long {
			o.say(93, g.event, nil, "%s, the %s, reaches %s=%d and stays there.", x, role, name, g.value)
			return
		}
	}
}

// stalled looks for a number that grows on other servers and no longer on this one. If it finds one, it adds a sentence
// that says since when, and returns true.
func (t *telling) stalled(x string) bool {
	type progress struct {
		value int
		event uint64 // at which it was reached
	}
	falls := map[string]bool{}
	nodes := t.run.Nodes()
	reached := make([]map[string]progress, len(nodes))
	for i := range nodes {
		reached[i] = map[string]progress{}
		t.run.States(i, func(s *record.State) bool {
			for _, f := range s.Fields {
				v, err := strconv.Atoi(f.Value)
				if have := reached[i][f.Name].value; err == nil && v > have {
					reached[i][f.Name] = progress{v, s.Event}
				} else if v < have && s.Up {
					falls[f.Name] = true // it is the length of a queue, or the like
				}
			}
			return true
		})
	}
	at := slices.IndexFunc(nodes, func(n record.Node) bool { return n.Name == x })
	name, behind, best := "", 0, -1
	for _, field := range slices.Sorted(maps.Keys(reached[at])) {
		for i := range nodes {
			if d := reached[i][field].value - reached[at][field].value; d > behind && !falls[field] {
				name, behind, best = field, d, i
			}
		}
	}
	if name == "" {
		return false
	}
	last := reached[at][name]
	t.say(100, last.event, nil, "%s reaches %s=%d and stays there, while %s reaches %d.", x, name, last.value, nodes[best].Name, reached[best][name].value)
	t.causes(last.event, x)
	const near = time.Second
	failed := t.find(t.run.ByTime(t.run.Time(last.event)+near), max(t.run.ByTime(t.run.Time(last.event)-near), 1), func(e *sim.Event) bool { return e.Kind == sim.KindWake && e.Call != 0 && e.Peer == x })
	if failed != nil {
		request, _ := t.run.Event(failed.Call)
		t.say(95, failed.Number, nil, "%s gets no answer to %s from %s in time.", failed.Node, record.Name(request.Body), x)
	}
	t.milestones(t.run.ByTime(t.run.Time(last.event)-time.Second), 70, x)
	t.dries(x, last.event)
	return true
}

// fails tells since when all requests of one kind that the node x sends to another one fail, if this lasts until the end.
func (t *telling) fails(x string) {
	const often, near = 5, 2 * time.Second
	type kind struct{ name, to, why string }
	type failures struct {
		kind
		count int // since the last success
		first uint64
		last  time.Duration
	}
	sent, found := map[uint64]kind{}, map[kind]*failures{}
	t.run.Scan(1, true, func(e *sim.Event) bool {
		if e.Node != x || e.Call == 0 {
			return true
		}
		k, pending := sent[e.Call]
		if e.Kind == sim.KindSend && !e.Answer {
			sent[e.Call] = kind{record.Name(e.Body), e.Peer, ""}
		} else if pending && (e.Kind == sim.KindWake || e.Kind == sim.KindDeliver && e.Answer) {
			delete(sent, e.Call)
			f, why := found[k], "no answer in time"
			if err, failed := e.Body.(error); failed {
				why = err.Error()
			} else if e.Kind == sim.KindDeliver {
				delete(found, k)
				return true
			}
			if f == nil || f.why != why {
				f = &failures{kind: kind{k.name, k.to, why}, first: e.Number}
				found[k] = f
			}
			f.count++
			f.last = e.At
		}
		return true
	})
	var top *failures
	for _, f := range found { // order-free: the first of the most
		if f.count >= often && f.last > t.report.At-near && (top == nil || f.count > top.count || f.count == top.count && f.first < top.first) {
			top = f
		}
	}
	if top != nil {
		t.say(94, top.first, nil, "From now on, every %s of %s to %s fails: %s.", top.name, x, top.to, top.why)
	}
}

// dries tells of the last message of a kind that the node x had received often, if none came in the longer part of the
// time since an event.
func (t *telling) dries(x string, since uint64) {
	const often = 20
	count, final := map[string]int{}, map[string]sim.Event{}
	t.run.Scan(1, true, func(e *sim.Event) bool {
		if arrives(e, x) {
			name := record.Name(e.Body)
			count[name]++
			final[name] = *e
		}
		return true
	})
	half := (t.run.Time(since) + t.report.At) / 2
	var top sim.Event
	for name, e := range final { // order-free: the most frequent
		if count[name] > often && e.At < half && (top.Number == 0 || count[name] > count[record.Name(top.Body)]) {
			top = e
		}
	}
	if top.Number != 0 {
		t.say(90, top.Number, nil, "%s receives %s from %s, and no further one until the run ends.", x, record.Name(top.Body), top.Peer)
		t.seldom(x, max(top.Number, since))
	}
}
