package story

import (
	"slices"
	"time"

	"github.com/orrery-sim/orrery/checker"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/sim"
)

// lost tells how an acknowledged write was lost. The result names the server that does not have it, and, if that is
// known, the event since which that server leads, or at which it removed the write: then that is also a moment.
func (t *telling) lost(c *scenarios.Result) {
	w, x := t.named(c.Operations)[0], c.Nodes[0]
	if c.Event == 0 {
		w = t.lastBeforeCrash(w, x)
	}
	value := written(w.Op, w.Input)
	request, reply := t.confirmed(&w)
	if request == nil || !t.run.Has(w.CallEvent) {
		return
	}
	keeper := reply.Peer
	t.confirmation(90, reply.Number, w.Client+" "+does(&w), keeper, t.early(&w, reply, x))
	if c.Event != 0 {
		t.end = c.Event
	}
	holds := func(e *sim.Event) bool { return e.Kind == sim.KindDeliver && contains(e.Body, w.Key, value) }
	got := t.find(w.CallEvent, t.end, func(e *sim.Event) bool { return holds(e) && e.Node == x })
	if slices.ContainsFunc(c.Moments, func(m scenarios.Moment) bool { return m.Event == c.Event && m.Who == x }) { // x had it until then
		if got != nil {
			t.say(75, got.Number, nil, "%s receives %s=%v from %s.", x, w.Key, value, got.Peer)
		}
		t.crashed(x, w.ReturnEvent, t.end, 93)
		t.milestones(t.causes(w.CallEvent, x, keeper), 80, t.report.Nodes...)
		t.say(100, t.end, nil, "%s removes %s=%v: the write is lost.", x, w.Key, value)
		return
	}
	if got != nil {
		t.forgotten(&w, got, x)
		if c.Event != 0 {
			t.causes(got.Number, x)
			t.promoted(x, &w, "no longer has")
		}
		return
	}
	others := t.find(w.CallEvent, t.end, func(e *sim.Event) bool { return holds(e) && e.Node != keeper && e.Node != w.Client && !e.Answer })
	if others == nil {
		if t.crashed(keeper, w.ReturnEvent, t.end, 93) == nil {
			t.instead(&w, keeper, x)
		}
	} else if late := t.find(w.ReturnEvent, w.CallEvent, func(e *sim.Event) bool { return e.Kind == sim.KindWake && e.Call != 0 && t.part(e, &w) }); late != nil {
		t.say(92, late.Number, nil, "%s calls %s for this write, and gets no answer in time.", late.Node, late.Peer)
	}
	end := t.end
	if c.Event == 0 {
		t.end = w.ReturnEvent // nobody knows when it was lost; only faults until here can matter
	}
	if begin := t.causes(w.CallEvent, keeper, x); begin < w.CallEvent { // what the keeper has done about the fault
		t.milestonesBetween(begin, reply.Number, 80, keeper)
	}
	if c.Event == 0 {
		t.say(100, end, nil, "%s has never received %s=%v.", x, w.Key, value)
		return
	}
	t.end = max(end, w.ReturnEvent+1)
	t.promoted(x, &w, "has never received")
}

// lastBeforeCrash returns the write that had replaced a lost one when the node x crashed next. That one is lost too, and
// a server without the bug would have it. Without a crash, it returns the lost write.
func (t *telling) lastBeforeCrash(lost checker.Operation, x string) checker.Operation {
	crash := t.nextCrash(x, lost.ReturnEvent)
	if crash == nil || lost.Op != "write" {
		return lost
	}
	for _, op := range t.report.History().Ops {
		replaces := op.Op == lost.Op && op.Key == lost.Key && op.Call > lost.Return
		if replaces && op.Outcome == checker.OutcomeOK && op.ReturnEvent < crash.Number {
			lost = op
		}
	}
	return t.named([]checker.Operation{lost})[0]
}

// nextCrash returns the first crash of a node after an event, up to the failure, or nil.
func (t *telling) nextCrash(x string, after uint64) *sim.Event {
	if after >= t.end {
		return nil
	}
	return t.findCrash(x, after, t.end)
}

// gone tells of a write that is lost at the end, although nobody knows which server should have it.
func (t *telling) gone(c *scenarios.Result) {
	w := t.named(c.Operations)[0]
	request, reply := t.confirmed(&w)
	if request == nil {
		return
	}
	t.confirmation(95, reply.Number, w.Client+" "+does(&w), reply.Peer, t.early(&w, reply, ""))
	t.say(100, t.end, nil, "%s.", t.verdict(c))
	const soon = 10 * time.Second
	end := t.end
	t.end = reply.Number
	t.causes(w.CallEvent, reply.Peer, t.report.Nodes...)
	t.end = min(end, t.run.ByTime(reply.At+soon))
	if t.crashed(reply.Peer, reply.Number, t.end, 90) == nil {
		t.causes(reply.Number, reply.Peer)
	}
	for _, m := range t.report.Timeline { // who took over
		if m.Fault == nil && m.Event > reply.Number && m.Event < t.end {
			t.say(70, m.Event, nil, "%s %s.", m.Who, m.Text)
		}
	}
	t.end = end
}

// instead tells of the last other value of a key that one node sends to another.
func (t *telling) instead(w *checker.Operation, from, to string) {
	last := t.find(t.end, 1, func(e *sim.Event) bool {
		return e.Kind == sim.KindSend && e.Node == from && e.Peer == to && !e.Answer && names(e.Body, w.Key) && changes(e.Body)
	})
	if last == nil {
		return
	}
	for _, op := range t.report.History().Ops {
		if value := written(op.Op, op.Input); op.Key == w.Key && !op.Input.IsNil() && contains(last.Body, w.Key, value) {
			t.say(92, last.Number, nil, "%s sends %s=%v to %s, and no later value.", from, w.Key, value, to)
			return
		}
	}
}

// promoted tells that the node x leads at the end of the story and lacks a write.
func (t *telling) promoted(x string, w *checker.Operation, lacks string) {
	for _, m := range slices.Backward(t.report.Timeline) {
		if m.Who == x && m.At <= t.run.Time(t.end) {
			t.end = max(t.end, m.Event)
			t.say(101, m.Event, nil, "%s %s.", x, m.Text)
			break
		}
	}
	t.say(100, t.end, nil, "%s leads, but %s %s=%v: the write is lost.", x, lacks, w.Key, written(w.Op, w.Input))
}

// forgotten tells why the node x no longer has a write that it had received: a crash, or an older value that
// came later.
func (t *telling) forgotten(w *checker.Operation, got *sim.Event, x string) {
	t.say(75, got.Number, nil, "%s receives %s=%v from %s.", x, w.Key, written(w.Op, w.Input), got.Peer)
	if crash := t.nextCrash(x, got.Number); crash != nil {
		t.crashed(x, got.Number, crash.Number, 93)
		boot := t.find(crash.Number, t.end, func(e *sim.Event) bool { return e.Kind == sim.KindBoot && e.Node == x })
		if boot != nil {
			t.say(100, boot.Number, nil, "%s restarts without %s=%v.", x, w.Key, written(w.Op, w.Input))
		}
		return
	}
	for _, op := range t.report.History().Ops {
		old := written(op.Op, op.Input)
		if op.Key != w.Key || op.Input.IsNil() || op.Outcome != checker.OutcomeOK || op.Return > w.Call {
			continue
		}
		late := t.find(got.Number+1, t.end, func(e *sim.Event) bool { return arrives(e, x) && !e.Answer && contains(e.Body, w.Key, old) })
		if late != nil {
			t.say(92, late.Number, nil, "%s receives the old value %s=%v from %s.", x, w.Key, old, late.Peer)
			return
		}
	}
	if t.end < t.run.Events() {
		return // another sentence says who leads without the write
	}
	t.say(100, t.end, nil, "%s does not have %s=%v when the run ends.", x, w.Key, written(w.Op, w.Input))
}

// losses tells when a server first drops acknowledged writes for good. Until then, a write that is missing can come back.
func (t *telling) losses() {
	i := slices.IndexFunc(t.report.Timeline, func(m scenarios.Moment) bool { return ofType[scenarios.LostWrites](m.Mentions()) != nil })
	if i >= 0 && t.report.Lost != nil && *t.report.Lost > 0 {
		m := t.report.Timeline[i]
		t.say(55, m.Event, nil, "%s %s.", m.Who, m.Text)
	}
}
