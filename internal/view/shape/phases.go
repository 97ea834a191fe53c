package shape

import (
	"context"
	"slices"

	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/scenarios/picture"
	"github.com/orrery-sim/orrery/sim"
	"github.com/orrery-sim/orrery/sim/record"
)

// Transactions returns what the lanes of a finished run show: the transaction that its story follows, or else a sample, in
// the order of their beginnings. It returns none if the system has no lanes. The story can be nil, and then the report too.
//
// The messages come from the record. If the system tells the phases of transactions, the scenario runs once more.
func (c *Camera) Transactions(ctx context.Context, run *record.Run, report *scenarios.Report, story *scenarios.Story) (
	list []*Transaction, err error,
) {
	defer survive(&err)
	lanes, has := lanesOf(c.first)
	if !has {
		return nil, nil
	}
	all := collect(run, lanes)
	if story != nil {
		if t := all.followed(story); t != nil {
			list = []*Transaction{t}
		}
	}
	if list == nil {
		list = all.samples()
	}
	if lanes.State != nil && len(list) > 0 {
		if err := c.addPhases(ctx, list, run.Events()); err != nil {
			return nil, err
		}
	}
	for _, t := range list {
		if t.followed {
			t.violation(run, report)
		}
		t.finish(all.faults)
	}
	return list, nil
}

func lanesOf(shapes []picture.Shape) (picture.Lanes, bool) {
	for _, s := range shapes {
		if lanes, is := s.(picture.Lanes); is {
			return lanes, true
		}
	}
	return picture.Lanes{}, false
}

// watched is a transaction whose phases are being recorded.
type watched struct {
	*Transaction
	seen    uint64             // the event after which it was looked at last, or 0
	last    uint64             // the event of its last message
	said    map[[2]string]step // by node and name
	holding int                // the number of open phases in said
}

// addPhases runs the scenario up to an event, and adds a step whenever a server enters another phase of a transaction.
func (c *Camera) addPhases(ctx context.Context, waiting []*Transaction, end uint64) error {
	c.Close()
	if err := c.advance(ctx, waiting[0].steps[0].event); err != nil {
		return err
	}
	lanes, _ := lanesOf(c.scenario.System.Picture(c.run.Cluster, c.Follows))
	w := c.run.World
	var active []*watched
	var touched []*sim.Node // since the last look: no other can have changed
	defer w.Observe(sim.ObserverFunc(func(e *sim.Event) {
		if len(active) == 0 || len(touched) > 0 && touched[len(touched)-1].Name() == e.Node {
			return
		}
		if n := w.Lookup(e.Node); n != nil {
			touched = append(touched, n)
		}
	}))()
	for (len(waiting) > 0 || len(active) > 0) && w.Events() < end {
		for ; len(waiting) > 0 && waiting[0].steps[0].event <= w.Events(); waiting = waiting[1:] {
			t := waiting[0]
			active = append(active, &watched{Transaction: t, last: t.steps[len(t.steps)-1].event, said: map[[2]string]step{}})
		}
		active = slices.DeleteFunc(active, func(t *watched) bool { return !t.look(w, touched, lanes) })
		touched = touched[:0]
		next, before := w.Events()+1, w.Events()
		if len(active) == 0 && len(waiting) > 0 {
			next = waiting[0].steps[0].event
		}
		if err := c.advance(ctx, next); err != nil || w.Events() == before {
			return err
		}
	}
	for _, t := range active {
		t.look(w, touched, lanes)
	}
	return nil
}

// look adds the phases that have changed on some nodes, or on any if it is the first look. It reports whether more can follow.
func (t *watched) look(w *sim.World, nodes []*sim.Node, lanes picture.Lanes) bool {
	event := min(t.seen+1, w.Events()) // a server changes before it tells others
	if t.seen == 0 {
		event, nodes = w.Events(), w.Nodes()
	}
	t.seen = w.Events()
	for _, n := range nodes {
		if !n.Up() || n.Client() {
			continue
		}
		for _, name := range t.names {
			p := step{kind: phaseStep, event: event, at: w.Now(), from: n.Name(), to: n.Name(), transaction: name}
			p.text, p.phase = lanes.State(n.Name(), name)
			t.change(p)
		}
	}
	return t.holding > 0 || w.Events() <= t.last
}

// change adds a phase, unless the server was in it already.
func (t *watched) change(p step) {
	key := [2]string{p.from, p.transaction}
	before := t.said[key]
	if p.text == "" && before.holds() {
		p.text, p.phase = "holds nothing", released
	}
	if p.text == "" || p.text == before.text {
		return
	}
	if before.holds() {
		t.holding--
	}
	if p.holds() {
		t.holding++
	}
	p.bad = p.phase == picture.Undone
	t.said[key], t.steps = p, append(t.steps, p)
}

// released is the phase of a server that no longer knows an open transaction.
const released picture.Phase = -1

func (p step) holds() bool { return p.kind == phaseStep && p.phase == picture.Open }
