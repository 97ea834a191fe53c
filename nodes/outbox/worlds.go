package outbox

import "github.com/orrery-sim/orrery/scenarios"

// worlds are the settings that a dense storm draws, and the conditions of the promises in doc.go.
var worlds = scenarios.Worlds{
	Nodes: []int{4, 5},
	Promises: []scenarios.Promise{
		{Check: "delivered", If: ifRelay, Holds: hasRelay},
		{Check: "convergence", If: ifRelay, Holds: hasRelay},
		{Check: "convergence", If: ifIdempotent, Holds: isIdempotent},
		{Check: "once", If: ifIdempotent, Holds: isIdempotent},
	},
}

const ifRelay = "way is not dual-write"

func hasRelay(_ *scenarios.Scenario, v scenarios.Values) bool {
	return v.String("way") != dualWrite
}

const ifIdempotent = "idempotent=true"

func isIdempotent(_ *scenarios.Scenario, v scenarios.Values) bool {
	return v.Bool("idempotent")
}
