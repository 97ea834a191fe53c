package files

import "github.com/orrery-sim/orrery/scenarios"

// worlds are the settings that a dense storm draws, and the conditions of the promises in doc.go.
var worlds = scenarios.Worlds{
	Nodes: []int{4, 4, 5},
	Promises: []scenarios.Promise{
		{Check: "linearizable", If: "no more disks lose data than spare", Holds: outlastsDamage},
	},
}

func outlastsDamage(s *scenarios.Scenario, v scenarios.Values) bool {
	return s.Storm.Budget.Damage.Of(s.Nodes) <= v.Int("spare")
}
