package lease

import "github.com/orrery-sim/orrery/scenarios"

// worlds are the settings that a dense storm draws, and the conditions of the promises in doc.go.
var worlds = scenarios.Worlds{
	Nodes: []int{3, 3, 4},
	Promises: []scenarios.Promise{
		{Check: "one-leader", If: "deadline is at most 80% of lease, for clocks that drift by 10%", Holds: hasMargin},
	},
}

func hasMargin(_ *scenarios.Scenario, v scenarios.Values) bool {
	return 5*v.Duration("deadline") <= 4*v.Duration("lease")
}
