package raft

import (
	"slices"
	"time"

	"github.com/orrery-sim/orrery/scenarios"
)

// worlds are the clusters that dense storms draw. The safety of the log, R4 to R8, needs no condition.
var worlds = scenarios.Worlds{
	Nodes:     []int{3, 3, 3, 4, 5},
	Workloads: []string{"register", "cas-register"},
	Commands:  safeCommands,
	Promises: []scenarios.Promise{
		{Check: "linearizable", If: "reads is not local", Holds: func(_ *scenarios.Scenario, v scenarios.Values) bool {
			return v.String("reads") != "local"
		}},
		{Check: "linearizable", If: "a lease has check-quorum, and ends before election-min despite drift", Holds: hasSafeLease},
		{Check: "progress", If: randomTimeouts, Holds: hasRandomTimeouts},
		{Check: "catch-up", If: randomTimeouts, Holds: hasRandomTimeouts},
		{Check: "progress", If: calmChanges, Holds: hasCalmChanges},
		{Check: "progress", If: "retry is longer than a request takes", Holds: waitsForAnswers},
		{Check: "catch-up", If: calmChanges, Holds: hasCalmChanges},
	},
}

const (
	randomTimeouts = "election-max is above election-min"
	calmChanges    = "a cluster that changes members has at least three, pre-vote, check-quorum and time to settle"
)

// hasCalmChanges keeps removed and returning servers from deposing each leader (Ongaro, sections 4.2.3 and 9.6).
// The README of the library warns that two members can get stuck in a removal.
func hasCalmChanges(s *scenarios.Scenario, v scenarios.Values) bool {
	changes := v.Duration("reconfigure") > 0 && v.Int("spares") > 0
	until := v.Duration("reconfigure-until")
	settles := until > 0 && until <= s.Run || v.Duration("reconfigure") > s.Settle/2 // a change can remove the leader
	operated := s.Storm != nil && slices.Contains(s.Storm.Families, "operator")
	return (!changes || settles) && (!changes && !operated || survivesChanges(s, v))
}

func survivesChanges(s *scenarios.Scenario, v scenarios.Values) bool {
	return s.Nodes-v.Int("spares") >= 3 && v.Bool("pre-vote") && v.Bool("check-quorum")
}

// safeCommands allows a transfer of the leadership in every world, and changes of members within their promise.
func safeCommands(s *scenarios.Scenario, v scenarios.Values) []string {
	if survivesChanges(s, v) {
		return []string{"transfer-leadership", "transfer-leadership", "add-member", "remove-member"}
	}
	return []string{"transfer-leadership"}
}

// hasSafeLease leaves a margin for clock drift (Ongaro, section 6.4.1).
func hasSafeLease(s *scenarios.Scenario, v scenarios.Values) bool {
	const million = 1e6
	lease := v.Duration("lease")
	if s.Storm != nil {
		lease += 2 * time.Duration(float64(lease)*s.Storm.Budget.Drift.Float()/million)
	}
	return v.String("reads") != "lease" || v.Bool("check-quorum") && lease < v.Duration("election-min")
}

// hasRandomTimeouts is needed to end split votes (Ongaro, section 3.4).
func hasRandomTimeouts(_ *scenarios.Scenario, v scenarios.Values) bool {
	return v.Duration("election-max") > v.Duration("election-min")
}

// waitsForAnswers allows four round trips and two syncs: to connect, ask, forward and replicate.
func waitsForAnswers(s *scenarios.Scenario, v scenarios.Values) bool {
	return v.Duration("retry") > 8*s.Link.Latency.Mean()+2*v.Duration("fsync")
}
