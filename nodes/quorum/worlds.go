package quorum

import (
	"github.com/orrery-sim/orrery/faults"
	"github.com/orrery-sim/orrery/scenarios"
)

// worlds are the settings that a dense storm draws, and the conditions of the promises in doc.go.
var worlds = scenarios.Worlds{
	Nodes:     []int{3, 4, 5},
	Workloads: []string{"register", "register", "rows", "set"},
	Promises: []scenarios.Promise{
		{Check: "reads-last-write", If: "r + w > n and sloppy=false",
			Holds: func(_ *scenarios.Scenario, v scenarios.Values) bool {
				return v.Int("r")+v.Int("w") > v.Int("n") && !v.Bool("sloppy")
			}},
		{Check: "reads-last-write", If: "clocks agree",
			Holds: func(s *scenarios.Scenario, _ scenarios.Values) bool {
				return s.Storm == nil || s.Storm.Budget.Jump == 0 && s.Storm.Budget.Drift == faults.Amount{}
			}},
		{Check: "reads-last-write", If: "grace is longer than any absence",
			Holds: func(s *scenarios.Scenario, v scenarios.Values) bool {
				return v.Duration("grace") > s.Run+s.Settle
			}},
		{Check: "reads-last-write", If: "sets have merge=siblings or merge=union", Holds: mergesSets},
		{Check: "acknowledged-writes", If: "sets have merge=siblings or merge=union", Holds: mergesSets},
		{Check: "convergence", If: "repair is above 0s",
			Holds: func(_ *scenarios.Scenario, v scenarios.Values) bool {
				return v.Duration("repair") > 0
			}},
	},
}

func mergesSets(s *scenarios.Scenario, v scenarios.Values) bool {
	return s.Workload.Kind != "set" || v.String("merge") != "last-write"
}
