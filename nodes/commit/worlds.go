package commit

import (
	"slices"

	"github.com/orrery-sim/orrery/scenarios"
)

// worlds are the settings that a dense storm draws, and the conditions of the promises in doc.go.
var worlds = scenarios.Worlds{
	Nodes: []int{2, 3, 4, 5},
	Promises: []scenarios.Promise{
		{Check: "atomic", If: "phases=2, or crashes are the only faults", Holds: detectsFailures},
		{Check: "isolated", If: "phases=2, or crashes are the only faults", Holds: detectsFailures},
	},
}

// detectsFailures reports whether silence means a crash, if the protocol needs that.
func detectsFailures(s *scenarios.Scenario, v scenarios.Values) bool {
	if v.Int("phases") == 2 || s.Storm == nil {
		return true
	}
	silences := func(family string) bool { return family != "crash" && family != "power" }
	return s.Storm.Families != nil && !slices.ContainsFunc(s.Storm.Families, silences)
}
