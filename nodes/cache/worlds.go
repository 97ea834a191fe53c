package cache

import (
	"slices"

	"github.com/orrery-sim/orrery/scenarios"
)

// worlds are the settings that a dense storm draws, and the conditions of the promises in doc.go.
var worlds = scenarios.Worlds{
	Nodes: []int{2, 3},
	Promises: []scenarios.Promise{
		{Check: "acknowledged-writes", If: ifWritesAtOnce, Holds: writesAtOnce},
		{Check: "bounded-staleness", If: ifWritesAtOnce, Holds: writesAtOnce},
		{Check: "bounded-staleness", If: "ttl is above 0s, by a clock that does not jump", Holds: expires},
		{Check: "bounded-staleness", If: "strategy=aside has leases", Holds: refusesLateFills},
		{Check: "linearizable", If: "strategy=write-through and single-flight=true", Holds: hasOneWriter},
		{Check: "linearizable", If: "no client ejects a node: eject-after=1000, and no fault hits clients", Holds: neverEjects},
	},
}

const ifWritesAtOnce = "strategy is not write-behind"

func writesAtOnce(_ *scenarios.Scenario, v scenarios.Values) bool {
	return v.String("strategy") != "write-behind"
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
