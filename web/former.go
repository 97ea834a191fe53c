package web

import "github.com/orrery-sim/orrery/scenarios"

// withFormer adds the scenarios that links without a format mean, see FORMER in page/link.js.
func withFormer(systems scenarios.Catalog, list []*scenarios.Scenario) []*scenarios.Scenario {
	var all []*scenarios.Scenario
	for _, s := range list {
		all = append(all, s)
		if former, err := systems.Load(s.FullName() + "-0.2"); err == nil { // most scenarios have not changed
			all = append(all, former)
		}
	}
	return all
}
