package queue

import "github.com/orrery-sim/orrery/scenarios"

// worlds are the settings that a dense storm draws, and the conditions of the promises in doc.go.
var worlds = scenarios.Worlds{
	Nodes: []int{3, 3, 5},
	Promises: []scenarios.Promise{
		{Check: "acknowledged-events", If: ifDurable, Holds: durable},
		{Check: "processed", If: ifDurable, Holds: durable},
		{Check: "once", If: ifDurable, Holds: durable},
		{Check: "ordered", If: ifDurable, Holds: durable},
		{Check: "processed", If: "delivery is not at-most-once", Holds: storesFirst},
		{Check: "ordered", If: "delivery is not at-most-once", Holds: storesFirst},
		{Check: "processed", If: "poison=0 or dead-letters=true",
			Holds: func(_ *scenarios.Scenario, v scenarios.Values) bool {
				return v.Int("poison") == 0 || v.Bool("dead-letters")
			}},
		{Check: "once", If: "idempotent=true, and delivery is not at-least-once",
			Holds: func(_ *scenarios.Scenario, v scenarios.Values) bool {
				return v.Bool("idempotent") && v.String("delivery") != "at-least-once"
			}},
	},
}

const ifDurable = "acks=all, flush=true and unclean=false"

func durable(_ *scenarios.Scenario, v scenarios.Values) bool {
	return v.String("acks") == "all" && v.Bool("flush") && !v.Bool("unclean")
}

func storesFirst(_ *scenarios.Scenario, v scenarios.Values) bool {
	return v.String("delivery") != "at-most-once"
}
