package devices

import (
	"time"

	"github.com/orrery-sim/orrery/scenarios"
)

// worlds are the settings that a dense storm draws, and the conditions of the promises in doc.go.
var worlds = scenarios.Worlds{
	Nodes: []int{2, 3},
	Promises: []scenarios.Promise{
		{Check: "back", If: "devices back off, the queue is limited, or a gateway serves all in time", Holds: avoidsOverload},
	},
}

func avoidsOverload(_ *scenarios.Scenario, v scenarios.Values) bool {
	return v.String("backoff") != "fixed" || v.Int("queue") > 0 ||
		time.Duration(v.Int("devices"))*v.Duration("handshake") < v.Duration("timeout")
}
