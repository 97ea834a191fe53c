package search

import "github.com/orrery-sim/orrery/scenarios"

// worlds are the settings that a dense storm draws, and the conditions of the promises in doc.go.
var worlds = scenarios.Worlds{
	Nodes: []int{3, 3, 4, 5},
	Promises: []scenarios.Promise{
		{Check: "searchable", If: "no server loses its connection to the master", Holds: staysConnected},
	},
}

func staysConnected(s *scenarios.Scenario, _ scenarios.Values) bool {
	return s.Storm.Budget.Down.Of(s.Nodes) == 0
}
