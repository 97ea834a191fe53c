package queue

import (
	"maps"
	"math"

	"github.com/orrery-sim/orrery/checker"
	"github.com/orrery-sim/orrery/scenarios"
)

// deadLetters counts the events in the dead-letter queue.
func (c *cluster) deadLetters() map[Event]int {
	dead := map[Event]int{}
	if c.deadLog() < c.replication.Shards {
		for _, e := range c.replication.Log(c.deadLog()) {
			dead[e.Data.Event]++
		}
	}
	return dead
}

// processed demands that each acknowledged event has an effect or is a dead letter, but not both.
func processed(r *scenarios.Run) scenarios.Result {
	c := of(r.Cluster)
	handled := c.deadLetters()
	for _, e := range c.database.order {
		if handled[e] > 0 {
			return scenarios.Violated("%v is in the dead-letter queue, but also had its effect", e)
		}
	}
	maps.Copy(handled, c.database.effects)
	return judge(r, handled, 1, math.MaxInt, "not processed")
}

// once also judges the events whose producers got no answer.
func once(r *scenarios.Run) scenarios.Result {
	d := of(r.Cluster).database
	res := judge(r, d.effects, 0, 1, "processed more than once")
	for _, e := range d.order {
		if res.Verdict == checker.OK && d.effects[e] > 1 {
			return scenarios.Violated("%v was never acknowledged, and is processed %d times", e, d.effects[e])
		}
	}
	return res
}

// ordered compares the first effects of the events of each key. An event must precede those that were sent after its
// acknowledgement. Even without one, it must precede the later events of its idempotent producer.
func ordered(r *scenarios.Run) scenarios.Result {
	type stream struct {
		key      string
		producer int
	}
	c, sends := of(r.Cluster), map[Event]checker.Operation{}
	for _, op := range r.Workload.Ops() {
		sends[Event{op.Key, op.Input}] = op
	}
	ofKey, ofStream := map[string]checker.Operation{}, map[stream]Event{} // the latest that had an effect
	for _, e := range c.database.order {
		const text = "%v is processed after %v, which was sent later"
		op, own := sends[e], stream{e.Key, c.sent[e].Producer}
		if later := ofKey[e.Key]; op.Outcome == checker.OutcomeOK && op.Return < later.Call {
			return scenarios.Violated(text, op, later)
		}
		if later := ofStream[own]; c.sent[e].Number < c.sent[later].Number {
			return scenarios.Violated(text, op, sends[later])
		}
		ofStream[own] = e
		if op.Call >= ofKey[e.Key].Call {
			ofKey[e.Key] = op
		}
	}
	return scenarios.Result{Verdict: checker.OK}.Counted(len(c.database.order)-len(ofKey), "event after another of its key")
}
