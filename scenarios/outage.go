package scenarios

import (
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/orrery-sim/orrery/checker"
	"github.com/orrery-sim/orrery/sim/record"
)

// Period is a part of the run's time, without its end.
type Period struct {
	From time.Duration `json:"from_ns"`
	To   time.Duration `json:"to_ns"`
}

// Length returns the time from the beginning to the end.
func (p Period) Length() time.Duration { return p.To - p.From }

func (p Period) contains(at time.Duration) bool { return p.From <= at && at < p.To }

// total returns the sum of the lengths, and the longest.
func total(spans []Period) (sum, longest time.Duration) {
	for _, s := range spans {
		sum += s.Length()
		longest = max(longest, s.Length())
	}
	return sum, longest
}

// effect is a fault that was active for some time. It ends when the system should have recovered.
type effect struct {
	Period
	nodes []string
}

// effects returns all faults that began so far and did not end at once. Systems get the same time to recover as after the
// last fault, see [Run.recovers].
func (r *Run) effects() []effect {
	var list []effect
	for _, e := range r.Faults.Log() {
		if e.Undo {
			list = append(list, effect{Period{e.Since, e.At + r.Scenario.Settle/2}, e.Nodes})
		}
	}
	for _, e := range r.Faults.Active() {
		list = append(list, effect{Period{e.Since, r.World.Now()}, e.Nodes})
	}
	return list
}

// turmoil returns the periods between two changes of the faults that leave a system no time to recover.
// No protocol promises progress then: one fault at a time is enough, if each hits the new leader.
func (r *Run) turmoil() []Period {
	recovery := min(r.Scenario.Settle/2, leastOutage)
	var list []Period
	last := -recovery
	for _, e := range r.Faults.Log() {
		if e.Skipped != "" {
			continue
		}
		if e.At-last < recovery {
			list = append(list, Period{last, e.At})
		}
		last = e.At
	}
	return list
}

// unexplained returns how much of the outages before the end no fault explains.
func (r *Run) unexplained(outages []Period, end time.Duration) time.Duration {
	effects, turmoil, groups := r.effects(), r.turmoil(), serverGroups(r.Cluster.servers)
	bounds := []time.Duration{end}
	for _, e := range effects {
		bounds = append(bounds, e.From, e.To)
	}
	for _, p := range turmoil {
		bounds = append(bounds, p.From, p.To)
	}
	slices.Sort(bounds)
	sum := time.Duration(0)
	for _, o := range outages {
		from := o.From
		for _, at := range bounds {
			if at = min(at, o.To, end); at <= from {
				continue
			}
			inTurmoil := slices.ContainsFunc(turmoil, func(p Period) bool { return p.contains(from) })
			if !inTurmoil && !r.explains(effects, groups, from) {
				sum += at - from
			}
			from = at
		}
	}
	return sum
}

// serverGroups returns the groups of servers that can replace each other. Their names differ only in a number
// at the end, so a store beside n1, n2 and n3 is a group of its own. If no name has a number, all are one group.
func serverGroups(servers []string) [][]string {
	var stems []string
	var groups [][]string
	for _, name := range servers {
		stem := strings.TrimRight(name, "0123456789")
		if i := slices.Index(stems, stem); i >= 0 {
			groups[i] = append(groups[i], name)
		} else {
			stems, groups = append(stems, stem), append(groups, []string{name})
		}
	}
	if slices.Equal(stems, servers) {
		return [][]string{servers}
	}
	return groups
}

// explains reports whether the faults that are active at a time explain an outage. Together they must affect half
// of a group of servers, all clients, or a node that is neither, such as a database or a load balancer.
func (r *Run) explains(effects []effect, groups [][]string, at time.Duration) bool {
	affected := map[string]bool{}
	clients := 0
	for _, e := range effects {
		if !e.contains(at) {
			continue
		}
		for _, name := range e.nodes {
			switch {
			case affected[name], slices.Contains(r.Cluster.servers, name):
			case r.World.Lookup(name).Client():
				clients++
			default:
				return true
			}
			affected[name] = true
		}
	}
	for _, group := range groups {
		hit := 0
		for _, name := range group {
			if affected[name] {
				hit++
			}
		}
		if 2*hit >= len(group) {
			return true
		}
	}
	return clients >= r.Scenario.Workload.Clients
}

// progress is liveness.
var progress = Check{
	Name:     "progress",
	Claim:    "clients get answers, unless faults prevent it",
	Liveness: true,
	Chance:   "operation in the settle time",
	Count:    func(r *Run) int { return len(r.Workload.Ops()) - calledBefore(r.Workload.Ops(), r.Scenario.Run) },
	Judge: func(r *Run) Result {
		now := min(r.World.Now(), r.Scenario.Run+r.Scenario.Settle)
		r.finishClients()
		if lost := r.unexplained(r.clients.outages, now); lost > leastOutage && lost > now/2 {
			res := Violated("no client got an answer for %s of %s, and no fault explains it", short(lost), short(now))
			res.Operations = sample(r.Workload.Ops(), failed)
			return res
		}
		if r.cutShort() {
			return Result{Verdict: checker.Unknown, Reason: "the run ended early", skipped: r.Options.Until > 0}
		}
		res := r.recovers()
		if res.Verdict == checker.Violated {
			ops := r.Workload.Ops()
			res.Operations = sample(ops[calledBefore(ops, r.Scenario.Run):], failed)
		}
		return res
	},
}

// leastOutage is more than a system needs to start.
const leastOutage = 5 * time.Second

// recovers judges the operations after the faults. Operations can succeed at first and then fail again. So
// in the second half of the settle time, at least one of each kind must succeed, unless there are few.
func (r *Run) recovers() Result {
	const few = 4
	healed := r.Scenario.Run
	late := healed + r.Scenario.Settle/2
	asked, succeeded := 0, false
	failed, succeededLate := map[string]int{}, map[string]bool{}
	ops := r.Workload.Ops()
	for _, op := range ops[calledBefore(ops, healed):] {
		asked++
		ok := op.Outcome == checker.OutcomeOK
		succeeded = succeeded || ok
		switch {
		case time.Duration(op.Call) < late:
		case ok:
			succeededLate[op.Op] = true
		default:
			failed[op.Op]++
		}
	}
	if asked == 0 {
		return Result{Verdict: checker.Unknown, Reason: "no client sent a request after the faults ended"}
	}
	if !succeeded {
		return Violated("none of the %s after the faults ended at %v succeeded", record.Count(asked, "operation"), healed)
	}
	for _, name := range slices.Sorted(maps.Keys(failed)) {
		if failed[name] > few && !succeededLate[name] {
			return Violated("all %d %s operations after %v failed, although the faults ended at %v", failed[name], name, late, healed)
		}
	}
	return Result{Verdict: checker.OK}
}
