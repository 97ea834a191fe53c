package sim

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
)

// Weights of the things that wait, in proportion to their memory, see [Config.WaitingLimit].
const (
	messageWeight = 1
	requestWeight = 10
	stackWeight   = 40
)

// waitingInterval is the number of steps between two counts.
const waitingInterval = 1 << 13

// checkWaiting ends the run if too much waits.
func (w *World) checkWaiting() {
	if w.config.WaitingLimit == 0 {
		return
	}
	messages := w.queue.len() - w.dead
	for _, n := range w.nodes {
		messages += len(n.postponed) + n.InboxQueue()
	}
	for _, l := range w.links { // order-free: a sum
		messages += len(l.held)
	}
	stacks := w.coroutines - len(w.freeCoroutines)
	suspended := len(w.procs) - len(w.endedProcs) - stacks
	stacks = max(0, stacks-len(w.nodes)) // the main processes of many nodes are no queue
	if (messages*messageWeight+suspended*requestWeight+stacks*stackWeight)/requestWeight <= w.config.WaitingLimit {
		return
	}
	q, length := w.longestQueue()
	w.end(Outcome{
		Status: Unknown, Node: q.node,
		Reason: fmt.Sprintf("a queue grows beyond the limit: %d %s at %s", length, q.what, q.node),
	})
}

// waitingPlace names a queue.
type waitingPlace struct{ node, what string }

// longestQueue returns the queue with the greatest weight, and its length.
func (w *World) longestQueue() (waitingPlace, int) {
	lengths, weights := map[waitingPlace]int{}, map[waitingPlace]int{}
	add := func(n *Node, what string, count, weight int) {
		q := waitingPlace{n.name, what}
		lengths[q] += count
		weights[q] += count * weight
	}
	for _, n := range w.nodes {
		add(n, "events wait for the end of a pause", len(n.postponed), messageWeight)
		add(n, "messages wait in the inbox", n.InboxQueue(), messageWeight)
		for p := n.first; p != nil; p = p.younger {
			weight := requestWeight
			if p.co != nil {
				weight = stackWeight
			}
			add(n, p.waitText(), 1, weight)
		}
	}
	for _, l := range w.links { // order-free: sums
		for i := range l.held {
			add(w.nodes[l.held[i].to], "held messages wait to arrive", 1, messageWeight)
		}
	}
	for i := range w.slab {
		switch e := &w.slab[i]; {
		case e.key == 0:
		case e.kind == doTimer:
			add(w.nodes[e.to], "timers are pending", 1, messageWeight)
		case e.kind == doDeliver || e.kind == doResend:
			add(w.nodes[e.from], "sent messages wait for the network", 1, messageWeight)
		case e.kind == doFire:
			if m, delayed := e.body.(*bufferedMessage); delayed {
				add(m.port.node, "delayed requests wait", 1, messageWeight)
			}
		}
	}
	sorted := slices.SortedFunc(maps.Keys(weights), func(a, b waitingPlace) int {
		return cmp.Or(cmp.Compare(weights[b], weights[a]), cmp.Compare(a.node, b.node), cmp.Compare(a.what, b.what))
	})
	return sorted[0], lengths[sorted[0]]
}

// waitText says what processes like p wait for.
func (p *Proc) waitText() string {
	who := "processes"
	if p.serve != nil {
		who = "requests"
	}
	switch {
	case p.calling != 0:
		return "calls to " + p.w.names[p.callee] + " wait for an answer"
	case strings.HasPrefix(p.blocked, "Work"):
		return who + " wait for a core"
	case p.isSuspended():
		return who + " wait for their turn"
	}
	return who + " wait in " + p.blocked
}
