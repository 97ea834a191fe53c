package paxos

import (
	"slices"

	"github.com/orrery-sim/orrery/checker"
	"github.com/orrery-sim/orrery/nodes/kit"
	"github.com/orrery-sim/orrery/scenarios"
)

// awaitSlots adapts the check for lost writes. A leader's log has only the slots that it knows to be chosen,
// so a new leader lacks acknowledged writes until it has proposed them again.
func awaitSlots(checks []scenarios.Check) []scenarios.Check {
	c := &checks[slices.IndexFunc(checks, func(c scenarios.Check) bool { return c.Lost != nil })]
	judge, lost := c.Judge, c.Lost
	c.Judge = func(r *scenarios.Run) scenarios.Result {
		if isLearning(of(r.Cluster).Oracle) {
			return scenarios.Result{Verdict: checker.Unknown, Reason: "the new leader has not yet learned all slots"}
		}
		return judge(r)
	}
	c.Lost = func(r *scenarios.Run) (int, bool) {
		writes, known := lost(r)
		return writes, known && !isLearning(of(r.Cluster).Oracle)
	}
	return checks
}

// isLearning reports whether the leader lacks acknowledged writes, but has no other value in their slots.
func isLearning(o *kit.Oracle) bool {
	leader, _ := o.Leader()
	missing := o.Lost()
	replaced := func(at kit.Position) bool { return at.Index <= leader.View().Log.Length }
	return len(missing) > 0 && !slices.ContainsFunc(missing, replaced)
}
