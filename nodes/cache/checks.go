package cache

import (
	"slices"
	"strconv"

	"github.com/orrery-sim/orrery/checker"
	"github.com/orrery-sim/orrery/nodes/kit"
	"github.com/orrery-sim/orrery/scenarios"
)

var checks = []scenarios.Check{
	{
		Name: "bounded-staleness", Claim: "no read is staler than max-age (default: the TTL plus the time of a cache fill)",
		Judge: func(r *scenarios.Run) scenarios.Result {
			most := of(r.Cluster).maxStaleness()
			if most == 0 {
				return scenarios.Result{Verdict: checker.Unknown, Reason: "staleness has no limit"}
			}
			return scenarios.FromHistory(checker.BoundedStaleness{MaxAge: most}.Check(r.Workload.History(), r.Limits()))
		},
	}, {
		Name: "acknowledged-writes", Claim: "at the end, every acknowledged write or a later one is in the database or queued for it",
		Chance: "acknowledged write", Count: kit.Succeeded("write"),
		Judge: func(r *scenarios.Run) scenarios.Result {
			if !r.World.Lookup(databaseName).Up() {
				return scenarios.Result{Verdict: checker.Unknown, Reason: "the database is down at the end, so its rows cannot be checked"}
			}
			losses, err := of(r.Cluster).losses(r)
			return kit.JudgeLosses("the database", databaseName, losses, err)
		},
		Lost: func(r *scenarios.Run) (writes int, known bool) {
			losses, err := of(r.Cluster).losses(r)
			for _, l := range losses {
				writes += l.Writes
			}
			return writes, err == nil && r.World.Lookup(databaseName).Up()
		},
	}, {
		Name: "hit-rate", Claim: "the hit rate is at least min-hit-rate",
		Liveness: true, Chance: "read under a min-hit-rate",
		Applies: func(r *scenarios.Run) bool { return of(r.Cluster).MinHitRate > 0 },
		Count: func(r *scenarios.Run) int {
			if t := of(r.Cluster); t.MinHitRate > 0 {
				return t.Count.HitRate.Of
			}
			return 0
		},
		Judge: func(r *scenarios.Run) scenarios.Result {
			t := of(r.Cluster)
			hits, reads := float64(t.Count.HitRate.Part), float64(t.Count.HitRate.Of)
			if hits < float64(t.MinHitRate*reads) {
				return scenarios.Violated("the hit rate was %.1f%%, expected at least %.1f%%", float64(100*hits)/reads, float64(100*t.MinHitRate))
			}
			return scenarios.Result{Verdict: checker.OK}
		},
	}, {
		Name: "database-load", Claim: "the database never has more than max-load concurrent requests",
		Liveness: true, Chance: "request at the busiest moment",
		Count: func(r *scenarios.Run) int { return of(r.Cluster).Count.DatabasePeak },
		Judge: func(r *scenarios.Run) scenarios.Result {
			if t := of(r.Cluster); t.Count.DatabasePeak > t.MaxLoad {
				res := scenarios.Violated("the database had %d concurrent requests, expected at most %d", t.Count.DatabasePeak, t.MaxLoad)
				res.Nodes, res.Event = []string{databaseName}, t.overloaded
				return res
			}
			return scenarios.Result{Verdict: checker.OK}
		},
	},
}

// losses returns the keys for which the database lacks writes that are in no queue either.
func (t *Tier) losses(r *scenarios.Run) ([]kit.Loss, error) {
	losses, err := kit.Losses(r, func(key string) checker.Value { return t.db.row(key).Value })
	return slices.DeleteFunc(losses, func(l kit.Loss) bool {
		return slices.ContainsFunc(t.Servers(), func(name string) bool {
			_, queued := t.nodes[name].queue[l.Key]
			return queued && r.World.Lookup(name).Up()
		})
	}), err
}

func measure(r *scenarios.Run) []scenarios.Measure {
	t := of(r.Cluster)
	m := t.Count
	m.MovedKeys.Of, m.MovedNeedlessly.Of = r.Scenario.Workload.Keys, r.Scenario.Workload.Keys
	if before, after := t.place(t.before), t.place(t.after); t.before != nil {
		for i := range r.Scenario.Workload.Keys {
			key := "k" + strconv.Itoa(i)
			if was := before(key, 1)[0]; !slices.Equal(after(key, 1), []string{was}) {
				m.MovedKeys.Part++
				if slices.Contains(t.after, was) {
					m.MovedNeedlessly.Part++
				}
			}
		}
	}
	return kit.Measures(m)
}
