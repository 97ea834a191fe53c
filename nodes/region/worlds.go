package region

import "github.com/orrery-sim/orrery/scenarios"

// worlds has the condition for progress. G1 and G2 hold for all valid settings.
var worlds = scenarios.Worlds{
	Promises: []scenarios.Promise{
		{Check: "progress", If: "with prepared=cold and sync=true, customers wait longer than backup", Holds: outwaitsBackup},
	},
}

func outwaitsBackup(s *scenarios.Scenario, v scenarios.Values) bool {
	return v.String("prepared") != cold || !v.Bool("sync") || v.Duration("backup") < s.Workload.Timeout
}
