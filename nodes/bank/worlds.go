package bank

import "github.com/orrery-sim/orrery/scenarios"

// worlds are the settings that a dense storm draws, and the conditions of the promises in doc.go.
var worlds = scenarios.Worlds{
	Nodes: []int{2, 2, 3},
	Promises: []scenarios.Promise{
		{Check: "once", If: ifSynchronous, Holds: isSynchronous},
		{Check: "settled", If: ifSynchronous, Holds: isSynchronous},
	},
}

const ifSynchronous = "sync=true"

func isSynchronous(_ *scenarios.Scenario, v scenarios.Values) bool {
	return v.Bool("sync")
}
