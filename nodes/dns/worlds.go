package dns

import "github.com/orrery-sim/orrery/scenarios"

// worlds are the settings that a dense storm draws, and the conditions of the promises in doc.go.
var worlds = scenarios.Worlds{
	Nodes: []int{2, 3},
	Promises: []scenarios.Promise{
		{Check: "resolves", If: ifGuarded, Holds: isGuarded},
		{Check: "only-newer", If: ifGuarded, Holds: isGuarded},
	},
}

const ifGuarded = "guard=apply"

func isGuarded(_ *scenarios.Scenario, v scenarios.Values) bool {
	return v.String("guard") == "apply"
}
