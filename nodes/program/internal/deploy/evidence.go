package deploy

import (
	"maps"
	"slices"

	"github.com/orrery-sim/orrery/checker"
	"github.com/orrery-sim/orrery/faults"
	"github.com/orrery-sim/orrery/scenarios"
)

// Evidence returns what a run has shown of the servers. Clients need those in serving.
func (r *Running) Evidence(run *scenarios.Run, serving []string) (e scenarios.Evidence) {
	r.addHealth(&e, run, serving)
	if run.Scenario.Workload.Clients > 0 && isComplete(run) {
		r.addDatabases(&e, run)
	}
	for _, in := range r.Installed {
		e.BlindSpots = append(e.BlindSpots, r.instances[in.Name].HiddenHarms()...)
	}
	for _, a := range r.audits {
		if a.unseen != "" {
			e.BlindSpots = append(e.BlindSpots, a.Check+" did not see every commit: "+a.unseen)
		}
		if res := r.verdict(a.Promise); res.Verdict == checker.NotTested {
			e.Claims = append(e.Claims, scenarios.Claim{Name: a.Check, Check: a.Check, Reason: res.Reason, Unseen: 1})
		}
		for _, table := range slices.Sorted(maps.Keys(a.hasRows)) {
			if !a.hasRows[table] && run.Chances(a.Check) > 0 && isComplete(run) {
				e.BlindSpots = append(e.BlindSpots, a.Check+" never saw a row in its table "+table)
			}
		}
	}
	return e
}

// addDatabases adds a claim for each installed server that the faults aim at: a fault of a database that no request uses
// tests nothing. A storm aims at all servers, so it is content if requests reach one of them.
func (r *Running) addDatabases(e *scenarios.Evidence, run *scenarios.Run) {
	isUsed := func(in *Installed) bool { return run.Chances(r.instances[in.Name].Statements()) > 0 }
	noneUsed := !slices.ContainsFunc(r.Installed, isUsed)
	for _, in := range r.Installed {
		name := r.instances[in.Name].Statements()
		isHit := slices.ContainsFunc(run.Faults.Log(), func(f faults.LogEntry) bool { return slices.Contains(f.Nodes, in.Name) })
		switch why := "no request of a client reached " + in.Name; {
		case isUsed(in) || isHit && (noneUsed || run.Scenario.Storm == nil):
			e.Claims = append(e.Claims, scenarios.Claim{Name: name, Chances: run.Chances(name), Reason: why + ", so its faults tested nothing"})
		case noneUsed:
			e.BlindSpots = append(e.BlindSpots, why)
		}
	}
}
