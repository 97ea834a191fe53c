package outbox

import (
	"maps"
	"slices"

	"github.com/orrery-sim/orrery/checker"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/sim"
)

// committed is called when the database has committed a change for an application.
func (c *cluster) committed(p *sim.Proc, application string, change Change) {
	by := c.relay
	if c.Way == dualWrite {
		by = application
	}
	at := scenarios.Now(p, "").Saying("has committed change %d: %s=%v", change.ID, change.Key, change.Value)
	c.commits[change.ID] = commit{by, at}
}

// arrived is called when a change takes effect in the index.
func (c *cluster) arrived(p *sim.Proc, change Change) {
	if at, ok := c.commits[change.ID]; ok && c.follower.effects[change.ID] == 0 {
		c.counts.Lag.Add(p.World().Now() - at.At)
	}
	c.arrivals[change.ID] = p.World().Events()
	last := c.follower.rows[change.Key]
	if at, ok := c.commits[change.ID]; ok && c.follower.effects[change.ID] == 0 && at.Event < c.commits[last.ID].Event {
		c.around.Breach(p, "%s has brought %s=%v to %s after %s=%v, although %s has committed them in the other order",
			at.by, change.Key, change.Value, c.index, last.Key, last.Value, c.database)
	}
}

// marks is called when the relay is about to note that it has sent some changes.
func (c *cluster) marks(p *sim.Proc, b Batch) {
	for _, change := range b.Changes {
		if c.follower.effects[change.ID] == 0 {
			c.around.Breach(p, "%s notes that it has sent change %d, although %s does not have it yet", c.relay, change.ID, c.index)
		}
	}
}

// settled returns the changes that were committed long before the end of the run, in the order of their commits.
func (c *cluster) settled(r *scenarios.Run) []Change {
	return slices.DeleteFunc(slices.Clone(c.db.log[:c.db.durable]), func(change Change) bool {
		return c.commits[change.ID].At > r.Scenario.Run+r.Scenario.Settle/2
	})
}

// lost returns the changes that should have reached the index.
func (c *cluster) lost(r *scenarios.Run) []Change {
	return slices.DeleteFunc(c.settled(r), func(change Change) bool { return c.follower.effects[change.ID] > 0 })
}

// outdated returns the last changes of rows of which the index has an older value.
func (c *cluster) outdated(r *scenarios.Run) []Change {
	last := map[string]int{}
	for _, change := range c.settled(r) {
		last[change.Key] = change.ID
	}
	return slices.DeleteFunc(c.settled(r), func(change Change) bool {
		return change.ID != last[change.Key] || c.follower.rows[change.Key].ID >= change.ID
	})
}

// twice returns the IDs of changes that have counted more than once.
func (c *cluster) twice() []int {
	return slices.DeleteFunc(slices.Sorted(maps.Keys(c.follower.effects)), func(id int) bool { return c.follower.effects[id] < 2 })
}

func countSettled(r *scenarios.Run) int { return len(of(r.Cluster).settled(r)) }

func countArrived(r *scenarios.Run) int { return len(of(r.Cluster).follower.effects) }

func judgeDelivery(r *scenarios.Run) scenarios.Result {
	c := of(r.Cluster)
	lost := c.lost(r)
	if len(lost) == 0 {
		return scenarios.Result{Verdict: checker.OK}
	}
	id, first := lost[0].ID, c.commits[lost[0].ID]
	res := scenarios.Violated("%s has never told %s of change %d, committed at %v (such changes: %d)", first.by, c.index, id, first.Earlier, len(lost))
	for _, other := range c.db.log {
		at := c.commits[other.ID]
		switch {
		case at.Event < first.Event && other.ID > id:
			res = scenarios.Violated("%s has never told %s of change %d, committed at %v, after change %d at %v (such changes: %d)",
				first.by, c.index, id, first.Earlier, other.ID, at.Earlier, len(lost))
		case at.Event > first.Event && at.by == first.by && c.arrivals[other.ID] > 0:
			res.Event = c.arrivals[other.ID] // it has brought a later one
			return res
		}
	}
	return res
}

func judgeRows(r *scenarios.Run) scenarios.Result {
	c := of(r.Cluster)
	if rows := c.outdated(r); len(rows) > 0 {
		want := rows[0]
		return scenarios.Violated("%s has %s=%v at the end, but %s has committed %s=%v at %v (such rows: %d)", c.index, want.Key, c.follower.rows[want.Key].Value, c.database, want.Key, want.Value, c.commits[want.ID].Earlier, len(rows))
	}
	return scenarios.Result{Verdict: checker.OK}
}

func judgeEffects(r *scenarios.Run) scenarios.Result {
	c := of(r.Cluster)
	if ids := c.twice(); len(ids) > 0 {
		res := scenarios.Violated("%s has counted change %d, committed at %v, a second time (such changes: %d)", c.index, ids[0], c.commits[ids[0]].Earlier, len(ids))
		res.Event = c.arrivals[ids[0]]
		return res
	}
	return scenarios.Result{Verdict: checker.OK}
}
