package paxos

import "github.com/orrery-sim/orrery/scenarios"

// worlds are the settings that a dense storm draws, and the conditions of the promises in doc.go.
var worlds = scenarios.Worlds{
	Nodes:     []int{3, 3, 4, 5, 6},
	Workloads: []string{"register", "cas-register"},
	Promises: []scenarios.Promise{
		{Check: "progress", If: ifPatient, Holds: isPatient},
		{Check: "catch-up", If: ifPatient, Holds: isPatient},
	},
}

const ifPatient = "duel=false"

func isPatient(_ *scenarios.Scenario, v scenarios.Values) bool {
	return !v.Bool("duel")
}
