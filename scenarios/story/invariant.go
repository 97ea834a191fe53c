package story

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/orrery-sim/orrery/checker"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/sim"
	"github.com/orrery-sim/orrery/sim/record"
)

// invariant tells how the servers came to break a claim, from the nodes and values that the check mentions.
func (t *telling) invariant(c *scenarios.Result) {
	if judged := c.Event != 0 && t.run.Time(t.end) < t.report.At; judged && len(c.Nodes) == 1 && len(c.Moments) == 0 && t.crowd(t.end, c.Nodes[0]) {
		return
	}
	t.say(100, t.end, nil, "%s.", t.verdict(c))
	if len(c.Nodes) == 0 {
		return
	}
	t.inside = true
	x, begin, others := c.Nodes[0], t.end, slices.Clone(c.Nodes[1:])
	for _, m := range c.Moments {
		others = append(others, m.Who)
		begin = min(begin, m.Event)
		if e, ok := t.run.Event(m.Event); ok && m.Text == "" {
			t.say(97, m.Event, nil, "%s.", record.Headline(&e))
			continue
		}
		t.because(97, m.Event, "%s %s%s.", m.Who, m.Text, t.unsynced(m, t.end))
		if m.Who != x && c.Event != 0 && m.Pledge == scenarios.Promised { // a crash can make it forget that
			t.crashed(m.Who, m.Event, t.end, 92)
		}
	}
	t.votes(c)
	if c.Event == 0 && len(c.Moments) > 0 { // judged after the run, so later faults explain nothing
		t.end = max(t.explained, slices.MaxFunc(c.Moments, func(a, b scenarios.Moment) int { return cmp.Compare(a.Event, b.Event) }).Event)
	}
	for _, op := range t.report.History().Ops { // the older value may have come back
		if op.Outcome == checker.OutcomeOK && mentionsWrite(c.Mentions, &op) {
			w := &t.named([]checker.Operation{op})[0]
			t.say(73, op.ReturnEvent, nil, "%s %s.", w.Client, does(w))
		}
	}
	if c.Event == 0 && t.explained != 0 {
		begin = min(begin, t.explained)
	}
	knew := t.explained != 0 || t.outdated(c, x, max(t.run.ByTime(t.run.Time(begin)-1), 1)) || t.informed(c, x)
	last := t.end // that a fault can explain
	if c.Event == 0 && t.explained != 0 && len(c.Moments) == 0 {
		until := t.time(t.explained) + near
		last = min(last, t.run.ByTime(until))
		t.faults = slices.DeleteFunc(t.faults, func(f *fault) bool { return f.At > until && f.Name != "do" || t.isBystander(f) })
	}
	switch crash := t.rebooted(x, begin, last); {
	case c.Repeats:
		t.repeated(t.end, x)
	case crash != nil:
		begin = min(begin, crash.Number)
	case knew || c.Event == 0: // judged after the run, so its last event explains nothing
	default:
		t.seldom(x, t.end)
		if op, ok := t.run.Event(t.run.Context(t.end).Root); ok { // its client may have acted late, after a pause
			t.causes(t.run.ByTime(op.At-time.Second), op.Node)
		}
	}
	for _, n := range c.Nodes[1:] { // such as one that should get no requests
		if _, s := t.run.State(t.node(n), t.end); s != nil && !s.Up {
			t.crashed(n, 1, t.end, 90)
		}
	}
	others = append(others, t.eras(c, begin)...)
	t.milestones(t.causes(begin, x, others...), 70, c.Nodes...)
	if len(t.told) == 1 { // at least the request that broke the rule
		last := t.find(t.end, max(t.run.Context(t.end).Root, 1), func(e *sim.Event) bool { return arrives(e, x) && !e.Answer && e.Call != 0 })
		if last != nil && t.run.Context(t.end).Root != 0 {
			t.say(80, last.Number, nil, "%s.", record.Headline(last))
		}
	}
}

// isBystander reports whether a fault cannot explain the broken rule: it begins later and stops no node, it
// changes a clock and the rule mentions no time, or it affects the links of clients and the rule names none.
func (t *telling) isBystander(f *fault) bool {
	if f.Event > t.explained {
		return !f.stopsNode() && f.Name != "do"
	}
	i := slices.IndexFunc(t.told, func(w weighted) bool { return w.Event == t.explained && w.place == asCause })
	if i < 0 {
		return false
	}
	rule := t.told[i]
	isNamedClient := func(n record.Node) bool { return n.Client && slices.Contains(rule.Nodes, n.Name) }
	return strings.HasPrefix(f.Name, "clock") && !rule.cause.timed ||
		t.betweenClients(f) && !slices.ContainsFunc(t.run.Nodes(), isNamedClient)
}

// rebooted tells of the last crash of a node, if its restart was between two events or shortly before.
func (t *telling) rebooted(x string, from, to uint64) (crash *sim.Event) {
	const shortly = time.Second
	boot := t.find(to, t.run.ByTime(t.run.Time(from)-shortly)+1, func(e *sim.Event) bool { return e.Kind == sim.KindBoot && e.Node == x })
	if boot == nil {
		return nil
	}
	if crash = t.crashed(x, 1, to, 95); crash != nil {
		failed := t.find(crash.Number, max(t.run.ByTime(crash.At-5*shortly), 1), func(e *sim.Event) bool {
			return e.Kind == sim.KindDiskEnd && e.Node == x && e.Body != nil
		})
		if failed != nil {
			t.say(94, failed.Number, nil, "%s cannot %s: its disk fails.", x, failed.Text)
		}
	}
	return crash
}

// outdated tells that a server knew a newer term than that of a request of the node x, but did not refuse it. The
// verdict names both terms, the newer one last.
func (t *telling) outdated(c *scenarios.Result, x string, begin uint64) bool {
	eras := ofType[scenarios.Era](c.Mentions)
	if len(eras) < 2 || eras[0].Number >= eras[len(eras)-1].Number {
		return false
	}
	word, old, newer := eras[0].Name, fmt.Sprint(eras[0].Number), int(eras[len(eras)-1].Number)
	answer := t.find(t.end, begin, func(e *sim.Event) bool {
		if !arrives(e, x) || !e.Answer {
			return false
		}
		request, _ := t.run.Event(e.Call)
		return field(request.Body, word, old) && !names(e.Body, strconv.Itoa(newer)) && t.entry(e.Peer, word, e.Message) == newer
	})
	if answer == nil {
		return false
	}
	request, _ := t.run.Event(answer.Call)
	t.say(96, answer.Message, nil, "%s is in %s %d, but accepts %s of %s %s from %s.", answer.Peer, word, newer, record.Name(request.Body), word, old, x)
	return true
}

// carrier matches the names of messages that bring entries. Others can have the same two numbers, as a position in the log.
var carrier = regexp.MustCompile(`App|Accept|Propose|Entries|Snap|Copy|Sync|Batch`)

// informed tells that the node x had received the entry that contradicts its own. The verdict names the index and
// both terms, that of the other entry last.
func (t *telling) informed(c *scenarios.Result, x string) bool {
	eras, entries := ofType[scenarios.Era](c.Mentions), ofType[scenarios.Entry](c.Mentions)
	if len(eras) < 2 || len(entries) == 0 {
		return false
	}
	index, other := fmt.Sprint(uint64(entries[0])), eras[len(eras)-1]
	got := t.find(t.end, 1, func(e *sim.Event) bool { return arrives(e, x) && together(e.Body, index, fmt.Sprint(other.Number)) })
	if got == nil || index == "0" || !carrier.MatchString(record.Name(got.Body)) {
		return false
	}
	weight := 96
	if len(c.Moments) > 0 {
		weight = 71
	}
	t.say(weight, got.Number, nil, "%s receives entry %s of %s from %s, in %s.", x, index, other, got.Peer, record.Name(got.Body))
	return true
}

// eras tells who became the leader of the terms or the like that the verdict names. It returns these servers. If
// the verdict names only one, its leader matters only if it was elected after an event.
func (t *telling) eras(c *scenarios.Result, begin uint64) (leaders []string) {
	named := map[scenarios.Era]bool{}
	for _, era := range ofType[scenarios.Era](c.Mentions) {
		named[era] = true
	}
	for _, m := range t.report.Timeline {
		if m.Event >= t.end || !slices.ContainsFunc(ofType[scenarios.Era](m.Mentions()), func(e scenarios.Era) bool { return named[e] }) {
			continue
		}
		weight := 72
		if m.Event < begin {
			weight = 58
		}
		if m.Event > begin || len(named) > 1 {
			t.say(weight, m.Event, nil, "%s %s.", m.Who, m.Text)
			leaders = append(leaders, m.Who)
			if m.Event > begin {
				t.voters(m)
			}
		}
	}
	return leaders
}

// unsynced returns an addition to the promise of a server that lost it in a crash: if nothing was synced since
// it had received the message with the numbers of the promise.
func (t *telling) unsynced(m scenarios.Moment, until uint64) string {
	if m.Pledge == 0 {
		return ""
	}
	var numbers []string
	for _, v := range m.Mentions() {
		switch v := v.(type) {
		case scenarios.Era:
			numbers = append(numbers, fmt.Sprint(v.Number))
		case scenarios.Entry, uint64, int64, int:
			numbers = append(numbers, fmt.Sprintf("%d", v))
		}
	}
	next := t.find(m.Event, until, func(e *sim.Event) bool {
		return e.Kind == sim.KindCrash && e.Node == m.Who || m.Pledge == scenarios.Decided && synced(e, m.Who) && e.Arg > m.Event
	})
	if next == nil || next.Kind != sim.KindCrash {
		return ""
	}
	saved := false
	t.find(m.Event, 1, func(e *sim.Event) bool {
		saved = saved || synced(e, m.Who)
		return saved || arrives(e, m.Who) && !slices.ContainsFunc(numbers, func(n string) bool { return !names(e.Body, n) })
	})
	if saved {
		return ""
	}
	return ", before it is on disk"
}

// repeated tells that a server had received a request before the node x received it.
func (t *telling) repeated(event uint64, x string) {
	root := t.run.Context(event).Root
	if root == 0 {
		return
	}
	request := func(e *sim.Event) bool {
		return e.Kind == sim.KindDeliver && e.Call != 0 && !e.Answer && t.run.Context(e.Number).Root == root
	}
	last := t.find(event, root, func(e *sim.Event) bool { return request(e) && e.Node == x })
	if last == nil {
		return
	}
	first := t.find(root, last.Number-1, func(e *sim.Event) bool { return request(e) && record.Name(e.Body) == record.Name(last.Body) })
	if first == nil {
		return
	}
	t.say(96, first.Number, nil, "%s.", record.Headline(first))
	timeout := t.find(first.Number, last.Number, func(e *sim.Event) bool { return e.Kind == sim.KindWake && e.Call == first.Call })
	if timeout != nil {
		t.say(94, timeout.Number, nil, "%s gets no answer from %s in time.", timeout.Node, first.Node)
	}
	more := ", too"
	if first.Node == last.Node {
		more = " again"
	}
	t.say(97, last.Number, nil, "%s%s.", record.Headline(last), more)
}

// transfer matches the names of messages that replace the state of a server.
var transfer = regexp.MustCompile(`Snap|Copy|Install|Restore`)

// seldom tells of a transfer of state that the node x received shortly before an event, if it received few of them.
func (t *telling) seldom(x string, event uint64) {
	const few, near = 3, 2 * time.Second
	count, last := map[string]int{}, map[string]*sim.Event{}
	t.find(max(t.run.ByTime(t.run.Time(event)-near), 1), event, func(e *sim.Event) bool {
		if arrives(e, x) && transfer.MatchString(record.Name(e.Body)) {
			name := record.Name(e.Body)
			count[name]++
			last[name] = e
		}
		return false
	})
	var found *sim.Event
	for name, e := range last { // order-free: the latest
		if t.run.Nodes()[t.node(e.Peer)].Client {
			continue
		}
		if count[name] <= few && (found == nil || e.Number > found.Number) {
			found = e
		}
	}
	if found != nil {
		t.say(62, found.Number, nil, "%s.", record.Headline(found))
	}
}

// votes tells that a node gave the same vote to two of the nodes that a verdict names, or to those that
// speak for them.
func (t *telling) votes(c *scenarios.Result) {
	eras := ofType[scenarios.Era](c.Mentions)
	if len(c.Nodes) < 2 || len(eras) != 1 || ofType[scenarios.Entry](c.Mentions) != nil {
		return
	}
	given := map[string]*sim.Event{}
	const election = 10 * time.Second
	t.find(max(t.run.ByTime(t.run.Time(t.end)-election), 1), t.end, func(e *sim.Event) bool {
		if e.Kind != sim.KindSend || !strings.Contains(strings.ToLower(record.Name(e.Body)), "vote") {
			return false
		}
		about := e
		if request, ok := t.run.Event(e.Call); ok && e.Answer {
			about = &request
		} else if !strings.HasSuffix(record.Name(e.Body), "Resp") {
			return false
		}
		key := e.Node + record.Describe(e.Body)
		if !names(about.Body, fmt.Sprint(eras[0].Number)) {
			return false
		}
		if first := given[key]; first != nil && first.Peer != e.Peer {
			t.say(80, first.Number, nil, "%s.", record.Headline(first))
			t.say(85, e.Number, nil, "%s, too.", record.Headline(e))
			return true
		}
		given[key] = e
		return false
	})
}
