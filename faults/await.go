package faults

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/orrery-sim/orrery/internal/base/suggest"
	"github.com/orrery-sim/orrery/sim"
)

// occurrence is a moment that happens in a run.
type occurrence struct {
	node, peer string
	verb       verb
	name       string
	inside     bool // the node's code is stopped at it; otherwise faults follow when that code blocks or returns
}

// waiter is a fault that waits for a moment.
type waiter struct {
	moment
	run    *faultRun
	scope  *scope
	from   time.Duration
	then   func()
	count  int      // of the matching occurrences
	others []string // names that its nodes used with its verb, for a hint
}

// watcher passes the moments of a run to the faults that wait for them, and to a dense storm. It adds no events.
type watcher struct {
	plan    *Plan
	waiters []*waiter
	due     []func() // after the current event
	storm   *denseStorm
	remove  func() // the observers
}

// watch returns the plan's watcher. Only plans that need one pay for it.
func (p *Plan) watch() *watcher {
	if p.watcher == nil {
		w := &watcher{plan: p}
		removeMoments := p.world.OnMoment(func(n *sim.Node, verb, name string) {
			w.notify(occurrence{node: n.Name(), verb: kernelVerbs[verb], name: name, inside: true})
		})
		p.watcher, w.remove = w, undoAll([]func(){removeMoments, p.world.Observe(w)})
		p.world.Invariant("faults", w.afterEvent)
	}
	return p.watcher
}

// Event implements [sim.Observer].
func (w *watcher) Event(e *sim.Event) {
	switch e.Kind {
	case sim.KindSend:
		w.notify(occurrence{node: e.Node, peer: e.Peer, verb: sends, name: messageName(e.Body)})
	case sim.KindDeliver:
		o := occurrence{node: e.Node, peer: e.Peer, verb: receives, name: messageName(e.Body)}
		if w.storm != nil && e.Call != 0 && !e.Answer {
			w.storm.noteRequest(o)
		}
		w.notify(o)
	case sim.KindBoot:
		w.notify(occurrence{node: e.Node, verb: boots})
	case sim.KindSpanEnd:
		if w.storm != nil && e.Field("outcome") == "ok" {
			w.storm.served()
		}
	}
}

// messageName returns the name that traces show.
func messageName(body any) string {
	if _, raw := body.([]byte); raw {
		return "bytes"
	}
	return sim.TraceName(body)
}

// afterEvent schedules faults between two events, because an observer must not change the world.
func (w *watcher) afterEvent() error {
	for i := 0; i < len(w.due); i++ {
		w.due[i]()
	}
	w.due = w.due[:0]
	if w.storm != nil {
		w.storm.afterEvent()
	}
	return nil
}

// stop ends the cost of watching.
func (w *watcher) stop() {
	w.remove()
	w.storm = nil
}

func (w *watcher) notify(o occurrence) {
	if w.plan.stopped {
		return
	}
	if w.storm != nil {
		w.storm.consider(o) // first, since it can add a waiter for this very moment
	}
	w.waiters = slices.DeleteFunc(w.waiters, func(x *waiter) bool {
		if !x.isReached(o) {
			return false
		}
		x.run.previous = on(word(o.node))
		if o.inside {
			x.then()
		} else {
			w.due = append(w.due, x.then)
		}
		return true
	})
}

// await calls a function at the first such moment from a time on. The function may only schedule events.
func (r *faultRun) await(m moment, from time.Duration, s *scope, then func()) {
	w := r.plan.watch()
	x := &waiter{moment: m, run: r, scope: s, from: from, then: then}
	for _, n := range r.plan.world.Nodes() { // in "crash n1 for 1s then after n1 boots", the boot has just happened
		if boot := n.Usage(sim.Boot); boot.Count > 1 && boot.Last == from && x.isReached(occurrence{node: n.Name(), verb: boots}) {
			r.previous = on(word(n.Name()))
			then()
			return
		}
	}
	w.waiters = append(w.waiters, x)
}

// isReached counts an occurrence, and reports whether the wait is over.
func (x *waiter) isReached(o occurrence) bool {
	if now := x.run.now(); now < x.from || !x.verb.includes(o.verb) || x.scope.endedBy(now) || !x.concerns(o.node) {
		return false
	}
	const mostNames = 100
	if x.matchesName(o.name) {
		x.count++
	} else if len(x.others) < mostNames && !slices.Contains(x.others, o.name) {
		x.others = append(x.others, o.name)
	}
	return x.count == x.times
}

func (x *waiter) concerns(node string) bool {
	c := x.run.plan.cluster
	switch {
	case c.World().Lookup(x.who) != nil:
		return x.who == node
	case x.who == anyServer:
		return slices.Contains(c.Servers(), node)
	}
	names, err := Select(c, x.who)
	return err == nil && slices.Contains(names, node) // nobody may have the role now
}

// Missed returns a sentence for each moment that a fault has waited for in vain so far, and for each misspelt request.
func (p *Plan) Missed() []string {
	list := p.misspelt()
	if p.watcher == nil {
		return list
	}
	for _, x := range p.watcher.waiters {
		if x.from <= p.world.Now() {
			list = append(list, fmt.Sprintf("the moment %q never came%s", x.moment, x.hint()))
		}
	}
	return list
}

func (x *waiter) hint() string {
	switch {
	case x.count > 0:
		return fmt.Sprintf(": the count ended at %d", x.count)
	case len(x.others) == 0:
		return ""
	}
	known := slices.Sorted(slices.Values(x.others))
	return cmp.Or(suggest.Hint(x.name, known), fmt.Sprintf(": %s %s only %s", x.who, x.verb, brief(known)))
}
