package app

import (
	"cmp"
	"slices"
	"strings"

	"github.com/orrery-sim/orrery/scenarios"
)

// subjects says for each check what a chance to fail is, and which services the check is about.
var subjects = map[string]struct {
	chance  string
	applies func(s *deployed) bool // nil: all
}{
	atMostOnce: {"request with the mark once", func(s *deployed) bool {
		return s.store == nil && slices.ContainsFunc(s.requests, func(r *request) bool { return r.once })
	}},
	retryBudget:     {"retry", func(s *deployed) bool { return s.Budget > 0 && (s.Tries > 1 || s.Hedge > 0) }},
	inRotation:      {"request while a replica was out of rotation", hasChoice},
	noDeadServer:    {"request while a replica was long dead", func(s *deployed) bool { return s.Probe > 0 }},
	counted:         {"request", nil},
	readmission:     {"ejection that ended", func(s *deployed) bool { return s.Outlier > 0 || s.isSetAside() }},
	fair:            {"request before the first failure", func(s *deployed) bool { return hasChoice(s) && s.sharesEqually() }},
	boundedLoad:     {"request while others were outstanding", (*deployed).hasBoundedLoad},
	queueLimit:      {"request that filled a queue", func(s *deployed) bool { return s.store == nil && s.Queue != unlimited }},
	losersCancelled: {"cancelled try before the first fault", func(s *deployed) bool { return s.Hedge > 0 }},
	notOversold:     {"key that sold out", func(s *deployed) bool { return len(s.sold) > 0 }},
	oneProbe:        {"call at an open circuit breaker", func(s *deployed) bool { return s.Breaker != trip{} }},
	sharedLimit:     {"admitted request", func(s *deployed) bool { return s.Limit.Requests > 0 && s.LimitScope == "shared" }},
	purged:          {"kept answer after a purge", (*deployed).keeps},
	zeroTrust:       {"handshake with an invalid certificate", func(s *deployed) bool { return s.TLS }},
	trafficSplit:    {"request at a split", (*deployed).hasSplit},
	oneAtATime:      {"request while an instance was busy", func(s *deployed) bool { return s.ColdStart.Mean() > 0 }},
}

func hasChoice(s *deployed) bool { return s.store == nil && len(s.names) > 1 && s.Balance != "shard" }

// isSetAside reports whether nginx may set a replica aside.
func (s *deployed) isSetAside() bool {
	return s.calledBy == nginx && hasChoice(s) && slices.Max(s.MaxFails.byReplica) > 0
}

func (s *deployed) hasBoundedLoad() bool {
	return s.Balance == "hash" && cmp.Or(s.calledBy, noProxy) == noProxy
}

func (s *deployed) keeps() bool {
	return s.Keep > 0 || slices.ContainsFunc(s.requests, func(q *request) bool {
		return slices.ContainsFunc(q.routes, func(on *route) bool { return on.action == actKeep })
	})
}

// sharesEqually reports whether all replicas should get the same number of requests.
func (s *deployed) sharesEqually() bool {
	return (s.Balance == "round-robin" || s.Balance == "random") && len(s.Weights) <= 1
}

// withSubjects completes the checks that have a row in subjects.
func withSubjects(checks []scenarios.Check) []scenarios.Check {
	for i := range checks {
		subject, ok := subjects[checks[i].Name]
		if !ok {
			continue
		}
		checks[i].Chance = subject.chance
		if subject.applies != nil {
			checks[i].Applies = anyService(subject.applies)
		}
	}
	return checks
}

func anyService(has func(s *deployed) bool) func(r *scenarios.Run) bool {
	return func(r *scenarios.Run) bool { return slices.ContainsFunc(of(r.Cluster).asCalled(), has) }
}

// addChances adds the evidence of one store to that of all stores with the same check.
func addChances(all *scenarios.Result, store string, one scenarios.Result) {
	if one.Chances == nil {
		return
	}
	if all.Chances == nil {
		all.Chances = new(0)
	}
	*all.Chances += *one.Chances
	all.Evidence = strings.TrimPrefix(all.Evidence+"; "+store+": "+one.Evidence, "; ")
}
