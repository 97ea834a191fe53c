package faults

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/orrery-sim/orrery/sim"
)

// Hit is the evidence that a fault has tested something.
type Hit struct {
	Fault   string   `json:"fault"`
	Actions int      `json:"actions"`           // that began
	Met     []Met    `json:"met,omitempty"`     // by all of them
	Idle    []string `json:"idle,omitempty"`    // those without any effect, and why
	Skipped []string `json:"skipped,omitempty"` // actions that did not begin, and why
}

// Add adds the actions of another fault.
func (h *Hit) Add(other Hit) {
	h.Actions += other.Actions
	h.Idle = append(h.Idle, other.Idle...)
	h.Skipped = append(h.Skipped, other.Skipped...)
	for _, m := range other.Met {
		i, found := slices.BinarySearchFunc(h.Met, m, func(a, b Met) int { return strings.Compare(a.What, b.What) })
		if found {
			h.Met[i].Count += m.Count
		} else if m.Count > 0 {
			h.Met = slices.Insert(h.Met, i, m)
		}
	}
}

// String renders "3 actions hit 12 disk writes, 34 messages; 1 skipped".
func (h Hit) String() string {
	text := Met{uint64(h.Actions), "actions"}.String()
	separator := " hit "
	for _, m := range h.Met {
		text += separator + m.String()
		separator = ", "
	}
	if len(h.Idle) > 0 {
		text += fmt.Sprintf("; %d without effect", len(h.Idle))
	}
	if len(h.Skipped) > 0 {
		text += fmt.Sprintf("; %d skipped", len(h.Skipped))
	}
	return text
}

// Hits returns what each fault has hit so far, in the order in which they began. Once the plan is stopped, it also
// lists the faults that waited in vain for a role.
func (p *Plan) Hits() []Hit {
	var hits []Hit
	index := map[string]int{}
	add := func(fault string, h Hit) {
		if _, ok := index[fault]; !ok {
			index[fault] = len(hits)
			hits = append(hits, Hit{Fault: fault})
		}
		hits[index[fault]].Add(h)
	}
	for _, t := range p.tallies {
		add(t.fault, t.hit())
	}
	for _, e := range slices.Concat(p.log, p.mail.unmet()) {
		if e.Skipped != "" {
			add(e.Fault, Hit{Skipped: []string{fmt.Sprintf("at %s: %s was skipped: %s", roundedText(e.At), e.Text, e.Skipped)}})
		}
	}
	for _, f := range p.conditional {
		if _, began := index[f.String()]; !began && p.stopped {
			add(f.String(), Hit{Skipped: []string{f.String() + " never began"}})
		}
	}
	return hits
}

func roundedText(d time.Duration) string { return durationText(d.Round(10 * time.Millisecond)) }

// tally counts what one action hits.
type tally struct {
	*actionRun
	fault string
	since time.Duration
	count func() (Met, string) // see subject.watch
	ended bool
}

func (p *Plan) beginTally(a *actionRun, fault string) *tally {
	t := &tally{actionRun: a, fault: fault, since: p.world.Now(), count: a.entry.affects.watch(a)}
	if strings.HasPrefix(a.action.Name, "load") {
		before := arrivals(p.world)
		t.count = func() (Met, string) { return Met{arrivals(p.world) - before, messages.what}, "" }
	}
	p.tallies = append(p.tallies, t)
	return t
}

func arrivals(w *sim.World) (sum uint64) {
	for _, n := range w.Nodes() {
		sum += n.Usage(sim.Arrival).Count
	}
	return sum
}

// end stops counting, and returns what the log says of the action's subject.
func (t *tally) end() (Met, string) {
	met, idle := t.count()
	t.count, t.ended = func() (Met, string) { return met, idle }, true
	if t.entry.affects == nil {
		return Met{}, ""
	}
	return met, idle
}

func (t *tally) hit() Hit {
	met, idle := t.count()
	h := Hit{Actions: 1, Met: []Met{met}}
	u := t.entry.affects
	switch {
	case !t.ended && !t.plan.stopped && !t.entry.Instant:
		idle = "" // it can still meet something
	case idle == "" && len(t.nodes) > 0 && t.action.Name != "do" && t.onUnusedNodes(met):
		idle = "nobody used " + brief(names(t.nodes)) + " in the whole run"
	}
	switch {
	case idle != "":
		h.Met, h.Idle = nil, []string{fmt.Sprintf("at %s: %s met nothing: %s", roundedText(t.since), t.text, idle)}
	case t.action.isMove():
		h.Met = []Met{{1, messages.what}}
	case u == nil || u == missed || u == postponed:
		h.Met = append(h.Met, Met{uint64(len(t.nodes)), "nodes"})
	}
	return h
}

// onUnusedNodes reports whether the nodes of the action take no part in the run. A crash needs no message while it
// lasts, since its effect can show later.
func (t *tally) onUnusedNodes(met Met) bool {
	app, isApp := applicationOf(t.plan.cluster)
	return !slices.ContainsFunc(t.nodes, func(m *machine) bool {
		return (!isApp || !app.Unreachable(m.node)) && (met.Count > 0 || isUsed(m.node))
	})
}

// isUsed reports whether a node has exchanged a message or stored data.
func isUsed(n *sim.Node) bool {
	if n.Client() || n.Usage(sim.Arrival).Count+n.Usage(sim.MissedArrival).Count+n.Usage(sim.DiskWrite).Count > 0 {
		return true
	}
	return slices.ContainsFunc(n.World().Nodes(), func(other *sim.Node) bool { return other.Heard(n).Count > 0 })
}
