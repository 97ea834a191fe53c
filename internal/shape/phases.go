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
	seen uint64             // the event after which it was looked at last, or 0
	last uint64             // the event of its last message
	said map[[2]string]step // by node and name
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
	for (len(waiting) > 0 || len(active) > 0) && w.Events() < end {
		for ; len(waiting) > 0 && waiting[0].steps[0].event <= w.Events(); waiting = waiting[1:] {
			t := waiting[0]
			active = append(active, &watched{t, 0, t.steps[len(t.steps)-1].event, map[[2]string]step{}})
		}
		active = slices.DeleteFunc(active, func(t *watched) bool { return !t.look(w, lanes) })
		next, before := w.Events()+1, w.Events()
		if len(active) == 0 && len(waiting) > 0 {
			next = waiting[0].steps[0].event
		}
		if err := c.advance(ctx, next); err != nil || w.Events() == before {
			return err
		}
	}
	for _, t := range active {
		t.look(w, lanes)
	}
	return nil
}

// look adds the phases that have changed. It reports whether more can follow.
func (t *watched) look(w *sim.World, lanes picture.Lanes) (open bool) {
	event := w.Events()
	if t.seen > 0 { // a server changes before it tells others
		event = min(t.seen+1, event)
	}
	t.seen = w.Events()
	for _, n := range w.Nodes() {
		for _, name := range t.names {
			key := [2]string{n.Name(), name}
			if n.Up() && !n.Client() {
				text, phase := lanes.State(n.Name(), name)
				if text == "" && t.said[key].holds() {
					text, phase = "holds nothing", released
				}
				if text != "" && text != t.said[key].text {
					t.said[key] = step{
						kind: phaseStep, event: event, at: w.Now(), from: n.Name(), to: n.Name(), text: text,
						bad: phase == picture.Undone, transaction: name, phase: phase,
					}
					t.steps = append(t.steps, t.said[key])
				}
			}
			open = open || t.said[key].holds()
		}
	}
	return open || w.Events() <= t.last
}

// released is the phase of a server that no longer knows an open transaction.
const released picture.Phase = -1

func (p step) holds() bool { return p.kind == phaseStep && p.phase == picture.Open }
