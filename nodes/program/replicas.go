package program

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/orrery-sim/orrery/faults"
	"github.com/orrery-sim/orrery/scenarios"
)

// A replica can answer one request and fail at another. Then other replicas test the request, and other requests test the
// replica. So this file judges each request at each replica.

// requestAt is a request as one server gets it.
type requestAt struct {
	request *request
	server  string
}

type sharedRequest struct {
	requestAt
	name string
}

// sharedRequests returns each request with each of its servers, if it has several.
func (d *deployment) sharedRequests(all *state) (list []sharedRequest) {
	add := func(r *request, name string) {
		if servers := r.servers(all.Running); len(servers) > 1 {
			for _, server := range servers {
				list = append(list, sharedRequest{requestAt{r, server}, name + " at " + server})
			}
		}
	}
	for _, j := range d.users {
		for i, s := range j.steps {
			add(s.request, j.stepName(i))
		}
	}
	for _, w := range operations {
		for _, name := range w.names {
			if r := d.http[name]; r != nil && w.workload == all.scenario.Workload.Kind {
				add(r, fmt.Sprintf("%s (%s)", name, r.name()))
			}
		}
	}
	return list
}

// replicaClaims returns a claim for each request that a replica has answered, or at which it has only failed, even without
// a fault. A replica need not get every request, and may decline some.
func (d *deployment) replicaClaims(r *scenarios.Run, all *state) (list []scenarios.Claim) {
	const few = 2
	recovered, firstFault := recoveredBy(r.Scenario), r.World.Now()
	if log := r.Faults.Log(); len(log) > 0 {
		firstFault = slices.MinFunc(log, func(a, b faults.LogEntry) int { return cmp.Compare(a.At, b.At) }).At
	}
	isCalm := func(x try) bool { return x.at < firstFault || x.at >= recovered }
	for _, x := range d.sharedRequests(all) {
		t := all.tallies.of(x.requestAt)
		switch {
		case t.count(passed) > 0:
			list = append(list, scenarios.Claim{Name: x.name, Chances: t.count(passed)})
		case t.count(declined) == 0 && slices.ContainsFunc(t.tries, isCalm):
			isTried := d.users != nil && len(t.since(recovered).tries) > few // with the field http, only a leader may answer
			list = append(list, scenarios.Claim{Name: x.name, Reason: t.whyNone(), Tried: isTried})
		}
	}
	return list
}
