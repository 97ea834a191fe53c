package chain

import "github.com/orrery-sim/orrery/scenarios"

// worlds are the settings that a dense storm draws, and the conditions of the promises in doc.go.
var worlds = scenarios.Worlds{
	Nodes: []int{3, 4, 6},
	Promises: []scenarios.Promise{
		{Check: "final", If: "attacker=0", Holds: isHonest},
	},
}

func isHonest(_ *scenarios.Scenario, v scenarios.Values) bool {
	return v.Float("attacker") == 0
}
