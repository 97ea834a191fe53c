package txn

import "github.com/orrery-sim/orrery/scenarios"

// worlds are the settings that a dense storm draws, and the conditions of the promises in doc.go.
var worlds = scenarios.Worlds{
	Nodes:     []int{3, 4, 5},
	Workloads: []string{"transactions", "transactions", "transactions", "comments"},
	Promises: []scenarios.Promise{
		{Check: "isolated", If: "level=serializable, or commit-wait=true with clocks within max-offset",
			Holds: func(s *scenarios.Scenario, v scenarios.Values) bool {
				return v.String("level") == "serializable" || v.Bool("commit-wait") && clocksAgree(s, v)
			}},
		{Check: "linearizable-keys", If: "no two clocks differ by more than max-offset", Holds: clocksAgree},
	},
}

// clocksAgree reports whether two clocks that jump in opposite directions stay within max-offset.
func clocksAgree(s *scenarios.Scenario, v scenarios.Values) bool {
	return s.Storm == nil || 2*s.Storm.Budget.Jump <= v.Duration("max-offset")
}
