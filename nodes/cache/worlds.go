package cache

import (
	"slices"

	"github.com/orrery-sim/orrery/faults"
	"github.com/orrery-sim/orrery/scenarios"
)

// worlds are the settings that a dense storm draws, and the conditions of the promises in doc.go.
var worlds = scenarios.Worlds{
	Nodes: []int{2, 3},
	Promises: []scenarios.Promise{
		{Check: "acknowledged-writes", If: ifKeepsWrites, Holds: keepsWrites},
		{Check: "bounded-staleness", If: ifKeepsWrites, Holds: keepsWrites},
		{Check: "bounded-staleness", If: "ttl is above 0s, by a clock that does not jump", Holds: expires},
		{Check: "bounded-staleness", If: "strategy=aside has leases", Holds: refusesLateFills},
		{Check: "linearizable", If: "strategy=write-through and single-flight=true", Holds: hasOneWriter},
		{Check: "linearizable", If: "no client ejects a node: eject-after=1000, and no fault hits clients", Holds: neverEjects},
	},
}

const ifKeepsWrites = "strategy is not write-behind, or no cache node fails or is ejected"

func keepsWrites(s *scenarios.Scenario, v scenarios.Values) bool {
	b := &s.Storm.Budget
	return v.String("strategy") != "write-behind" || b.Down == faults.NoServer && b.PowerLoss == faults.NoServer && neverEjects(s, v)
}

func expires(s *scenarios.Scenario, v scenarios.Values) bool {
	return v.Duration("ttl") > 0 && (v.String("clock") == "monotonic" || s.Storm.Budget.Jump == 0)
}

func refusesLateFills(_ *scenarios.Scenario, v scenarios.Values) bool {
	return v.String("strategy") != "aside" || v.Bool("leases")
}

func hasOneWriter(_ *scenarios.Scenario, v scenarios.Values) bool {
	return v.String("strategy") == "write-through" && v.Bool("single-flight")
}

func neverEjects(s *scenarios.Scenario, v scenarios.Values) bool {
	return v.Int("eject-after") == 1000 && s.Storm.Families != nil && !slices.Contains(s.Storm.Families, "client")
}
