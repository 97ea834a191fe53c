package kit

import (
	"fmt"
	"maps"
	"slices"

	"github.com/orrery-sim/orrery/checker"
	"github.com/orrery-sim/orrery/scenarios"
)

// Invariants are properties of replicated logs that the oracle can check: one, or several
// joined by |.
type Invariants int

// The invariants. The first five are those of Raft (Ongaro and Ousterhout, ATC 2014, figure 3).
const (
	OneLeader          Invariants = 1 << iota // an epoch has at most one leader
	LogMatching                               // logs that have the same position are equal up to it
	LeaderCompleteness                        // a leader has every entry that was committed in an older epoch
	SameCommits                               // servers agree on the committed entries
	SameState                                 // servers that applied the same entries have the same state
	Persistence                               // a crash loses nothing that a server promised to others
	Fenced                                    // once an epoch has a leader, older leaders answer no client
	AcknowledgedWrites                        // the leader has every acknowledged write at the end
	CatchUp                                   // when all faults are undone, every server catches up with the leader
)

// Promise is a guarantee of a system: a check with a name and a claim, and the invariants that it
// consists of.
type Promise struct {
	Name, Claim string
	Invariants
}

// As returns a promise with these invariants, named and described as in the system's documentation.
func (i Invariants) As(name, claim string) Promise { return Promise{name, claim, i} }

// Cluster is the part of a run's state that all systems with a replicated log have. Embed it in the state
// that you give to SetState: there, [Checks] and [Roles] find the oracle.
type Cluster struct {
	*scenarios.Cluster
	Oracle *Oracle
}

// NewCluster returns a cluster whose servers nobody has observed yet.
func NewCluster(c *scenarios.Cluster) Cluster {
	o := NewOracle()
	o.cluster = c
	return Cluster{c, o}
}

func (c *Cluster) judge() *Oracle { return c.Oracle }

// oracle returns the oracle of a run.
func oracle(c *scenarios.Cluster) *Oracle { return c.State().(interface{ judge() *Oracle }).judge() }

// Roles completes the roles of the leader of the newest epoch and of its followers, which are all other
// servers that are up.
func Roles(leader, followers scenarios.Role) []scenarios.Role {
	leader.Find = func(c *scenarios.Cluster) []string {
		if _, name := oracle(c).Leader(); name != "" {
			return []string{name}
		}
		return nil
	}
	followers.Find = func(c *scenarios.Cluster) []string {
		_, leader := oracle(c).Leader()
		return slices.DeleteFunc(c.Up(c.Servers()), func(name string) bool { return name == leader })
	}
	return []scenarios.Role{leader, followers}
}

// Checks returns a check for each promise.
func Checks(promises ...Promise) []scenarios.Check {
	var checks []scenarios.Check
	for _, promise := range promises {
		check := scenarios.Check{Name: promise.Name, Claim: promise.Claim, Chance: promise.chance()}
		check.Count = func(r *scenarios.Run) int { return oracle(r.Cluster).count(promise.Invariants) }
		check.Watch = func(r *scenarios.Run) { oracle(r.Cluster).Enforce(promise) }
		switch promise.Invariants {
		case AcknowledgedWrites:
			check.Lost = func(r *scenarios.Run) (int, bool) {
				leader, _ := oracle(r.Cluster).Leader()
				return len(oracle(r.Cluster).Lost()), leader != nil
			}
			check.Judge = func(r *scenarios.Run) scenarios.Result { return oracle(r.Cluster).judgeWrites() }
		case CatchUp:
			check.AtEnd, check.Liveness = true, true
			check.Watch = func(r *scenarios.Run) {
				o := oracle(r.Cluster)
				r.World.At(r.Scenario.Run+r.Scenario.Settle/2, promise.Name+": every server must have the log so far at the end", o.setMark)
			}
			check.Judge = func(r *scenarios.Run) scenarios.Result { return oracle(r.Cluster).judgeServers() }
		}
		checks = append(checks, check)
	}
	return checks
}

// Enforce ends the run when a promise is broken.
func (o *Oracle) Enforce(promises ...Promise) { o.enforced = append(o.enforced, promises...) }

func (o *Oracle) setMark() {
	o.mark = mark{o.committed.Last(), o.members}
	if s, _ := o.Leader(); s != nil {
		now := s.View()
		o.mark.Position = now.Log.At(now.Committed) // after a failover the log can be shorter
	}
}

func (o *Oracle) judgeWrites() scenarios.Result {
	if s, _ := o.Leader(); s == nil {
		return scenarios.Result{Verdict: checker.Unknown, Reason: "no server leads at the end"}
	}
	if lost := o.Lost(); len(lost) > 0 {
		res := scenarios.Violated("%d of %d acknowledged writes are lost, the first of them is %v of %v: %v",
			len(lost), o.writes, scenarios.Entry(lost[0].Index), o.era(lost[0].Epoch), o.entries[lost[0]].content)
		res.Summary = fmt.Sprintf("%d of %d acknowledged writes are lost", len(lost), o.writes)
		if name, event := o.lostTo(lost[0]); name != "" {
			res.Nodes, res.Event = []string{name}, event
		}
		return res
	}
	return scenarios.Result{Verdict: checker.OK}
}

func (o *Oracle) judgeServers() scenarios.Result {
	if o.mark.Index == 0 {
		return scenarios.Violated("nothing was committed until half the settle time before the end")
	}
	isMember := func(members []string, name string) bool { return members == nil || slices.Contains(members, name) }
	for _, name := range slices.Sorted(maps.Keys(o.servers)) {
		s := o.servers[name]
		if !isMember(o.mark.members, name) || !isMember(o.members, name) {
			continue
		}
		if !s.runs() {
			return scenarios.Violated("%s is down at the end", name)
		}
		if now := s.View(); now.Applied < o.mark.Index || !now.Log.Has(o.mark.Position) {
			return scenarios.Violated("%s is still at %v of %v at the end, but %v of %v existed half the settle time earlier",
				name, scenarios.Entry(now.Applied), o.era(now.Log.Epoch(now.Applied)), scenarios.Entry(o.mark.Index), o.era(o.mark.Epoch))
		}
	}
	return scenarios.Result{Verdict: checker.OK}
}
