package zab

import "github.com/orrery-sim/orrery/scenarios"

// worlds are the settings that a dense storm draws, and the conditions of the promises in doc.go.
var worlds = scenarios.Worlds{
	Nodes:     []int{3, 3, 4, 5},
	Workloads: []string{"register", "cas-register"},
	Promises: []scenarios.Promise{
		{Check: "linearizable", If: "reads=ordered, and no holder of a lock loses its session",
			Holds: func(s *scenarios.Scenario, v scenarios.Values) bool {
				return v.String("reads") == "ordered" && s.Workload.Kind != "lock"
			}},
		{Check: "one-writer", If: "fencing=true",
			Holds: func(_ *scenarios.Scenario, v scenarios.Values) bool {
				return v.Bool("fencing")
			}},
	},
}
