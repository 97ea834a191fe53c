package story

import (
	"maps"
	"slices"
	"time"

	"github.com/orrery-sim/orrery/sim"
	"github.com/orrery-sim/orrery/sim/record"
)

// crowd tells which requests a node has at an event, and which answers from other nodes led to them. It
// returns false if there are only a few.
func (t *telling) crowd(event uint64, node string) bool {
	const many = 5
	waiting := t.waiting(event, node)
	if len(waiting) < many {
		return false
	}
	same := map[string]int{}
	for _, e := range waiting {
		same[record.Describe(e.Body)]++
	}
	what, n := "", 0
	for _, text := range slices.Sorted(maps.Keys(same)) {
		if same[text] > n {
			what, n = text, same[text]
		}
	}
	if 2*n > len(waiting) {
		t.say(100, event, nil, "%s has %d requests at once, and %d of them are the same: %s.", node, len(waiting), n, what)
	} else {
		t.say(100, event, nil, "%s has %d requests at once, and %d of them are different.", node, len(waiting), len(same))
	}
	t.led(waiting, node)
	return true
}

// waiting returns the requests that a node has received and not answered before an event, the latest first.
func (t *telling) waiting(event uint64, node string) (list []sim.Event) {
	answered := map[uint64]bool{}
	t.find(event, 1, func(e *sim.Event) bool {
		switch {
		case e.Kind == sim.KindSend && e.Node == node && e.Answer:
			answered[e.Call] = true
		case arrives(e, node) && e.Call != 0 && !e.Answer && !answered[e.Call]:
			list = append(list, *e)
		}
		return e.Kind == sim.KindCrash && e.Node == node
	})
	return list
}

// led tells the answer that most of the callers had got before they sent these requests.
func (t *telling) led(requests []sim.Event, node string) {
	answers := map[string][]sim.Event{}
	for _, q := range requests {
		root := t.run.Context(q.Message).Root
		before := t.find(q.Message, max(root, 1), func(e *sim.Event) bool {
			return arrives(e, q.Peer) && e.Answer && t.run.Context(e.Number).Root == root
		})
		if before != nil {
			name := record.Name(before.Body)
			answers[name] = append(answers[name], *before)
		}
	}
	for name, list := range answers { // order-free: only one has more than half
		if 2*len(list) > len(requests) {
			first := list[len(list)-1]
			t.causes(t.run.ByTime(first.At-time.Second), node, first.Peer)
			t.say(90, first.Number, nil, "%s gets %s from %s, like %d other requests until %s.",
				first.Node, name, first.Peer, len(list)-1, moment(list[0].At))
			t.usual(&first, name)
		}
	}
}

// usual tells which answer a node gave most of the time before the answers that led to a crowd.
func (t *telling) usual(first *sim.Event, name string) {
	const most = 80 // percent
	count, all := map[string]int{}, 0
	t.find(first.Number-1, 1, func(e *sim.Event) bool {
		if e.Kind == sim.KindDeliver && e.Answer && e.Peer == first.Peer {
			count[record.Name(e.Body)]++
			all++
		}
		return false
	})
	for other, n := range count { // order-free: only one has most
		if other != name && 100*n > most*all {
			t.say(80, first.Number-1, []string{first.Peer}, "Until now, %d%% of the answers of %s were %s.", 100*n/all, first.Peer, other)
		}
	}
}

// shift tells which answer clients get much less often since the first fault, such as hits of a cache. It returns false if
// there is none.
func (t *telling) shift() bool {
	const least = 15 // percentage points
	if len(t.faults) == 0 {
		return false
	}
	first := t.faults[0]
	clients := map[string]bool{}
	for _, n := range t.run.Nodes() {
		clients[n.Name] = n.Client
	}
	count, all := [2]map[string]int{{}, {}}, [2]int{} // before the fault, and since then
	t.run.Scan(1, true, func(e *sim.Event) bool {
		if e.Kind == sim.KindDeliver && e.Answer && clients[e.Node] {
			part := 0
			if e.Number > first.Event {
				part = 1
			}
			if _, failed := e.Body.(error); !failed { // the name of its type means nothing to a reader
				count[part][record.Name(e.Body)]++
			}
			all[part]++
		}
		return true
	})
	share := func(part int, name string) int { return 100 * count[part][name] / max(all[part], 1) }
	drop, rare := least, ""
	for _, name := range slices.Sorted(maps.Keys(count[0])) {
		if d := share(0, name) - share(1, name); d > drop {
			drop, rare = d, name
		}
	}
	if rare == "" || all[1] == 0 {
		return false
	}
	t.say(95, first.Event, nil, "%s", t.effect(first))
	t.say(90, first.Event+1, nil, "From now on, %d%% of the answers to clients are %s; before, it was %d%%.", share(1, rare), rare, share(0, rare))
	for _, m := range t.report.Timeline { // what a client did about it
		if m.Event > first.Event && clients[m.Who] {
			t.say(80, m.Event, nil, "%s %s.", m.Who, m.Text)
			break
		}
	}
	return true
}
