package raft

import (
	"slices"
	"testing"

	"github.com/orrery-sim/orrery/internal/dev/effort"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/sim"
)

// rareFrom has a failing seed for mutants that can take hundreds. The search begins there, to save time.
var rareFrom = map[string]uint64{
	"restart-forgets-lease": 1798223641, "syncs-again": 1798223488, "snapshot-loss-unreported": 1798223528,
	"counts-old-heartbeats": 1798223533, "transfer-keeps-lease": 1798223470, "lease-on-wall-clock": 1798224085,
	"lease-until-deposed": 1798223447, "joins-pending-round": 1798223491, "replaces-one-of-two": 1798242430,
}

// TestStormFindsEveryMutant searches without the knobs that the mutants declare. A sample has the first two mutants.
func TestStormFindsEveryMutant(t *testing.T) {
	const mostSeeds = 2000
	storm, err := System.Scenario("storm")
	if err != nil {
		t.Fatal(err)
	}
	bare := *System
	storm.System, bare.Mutants = &bare, slices.Clone(bare.Mutants)
	outcome := func(seed uint64, mutant string) sim.Status {
		r, err := scenarios.NewRun(storm, scenarios.Options{Seed: seed, Mutant: mutant})
		if err != nil {
			t.Fatal(err)
		}
		defer r.Close()
		return r.Execute(nil).Outcome()
	}
	for i := range effort.Of(2, len(bare.Mutants)) {
		m := &bare.Mutants[i]
		m.Knobs = nil
		first := max(rareFrom[m.Name], 1)
		seed := first
		for seed < first+mostSeeds && outcome(seed, m.Name) != sim.Violated {
			seed++
		}
		if seed == first+mostSeeds {
			t.Errorf("%d seeds do not find %s", mostSeeds, m.Name)
		} else if got := outcome(seed, ""); got != sim.OK {
			t.Errorf("seed %d is %v even without %s", seed, got, m.Name)
		}
	}
}
