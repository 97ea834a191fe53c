package replica

import "github.com/orrery-sim/orrery/scenarios"

// worlds are the settings that a dense storm draws, and the conditions of the promises in doc.go.
var worlds = scenarios.Worlds{
	Nodes: []int{2, 3, 3, 3, 5},
	Promises: []scenarios.Promise{
		{Check: "acknowledged-writes", If: ifDurable, Holds: isDurable},
		{Check: "linearizable", If: ifDurable, Holds: isDurable},
		{Check: "fenced", If: ifFenced, Holds: isFenced},
		{Check: "linearizable", If: ifFenced, Holds: isFenced},
		{Check: "linearizable", If: "reads=primary", Holds: readsPrimary},
		{Check: "read-your-writes", If: ifSessions, Holds: hasSessions},
		{Check: "monotonic-reads", If: ifSessions, Holds: hasSessions},
		{Check: "monotonic-writes", If: ifSessions, Holds: hasSessions},
		{Check: "writes-follow-reads", If: ifSessions, Holds: hasSessions},
	},
}

const ifDurable = "ack is not async, and fallback=0s"

func isDurable(_ *scenarios.Scenario, v scenarios.Values) bool {
	return v.String("ack") != "async" && v.Duration("fallback") == 0
}

const ifFenced = "fencing=lease"

func isFenced(_ *scenarios.Scenario, v scenarios.Values) bool {
	return v.String("fencing") == "lease"
}

func readsPrimary(_ *scenarios.Scenario, v scenarios.Values) bool {
	return v.String("reads") == "primary"
}

const ifSessions = "no write can be lost, and reads have a token or go to a fenced primary"

func hasSessions(s *scenarios.Scenario, v scenarios.Values) bool {
	return isDurable(s, v) && (v.String("token") != "off" || isFenced(s, v) && readsPrimary(s, v))
}
