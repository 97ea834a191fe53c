package release

import (
	"encoding/json"
	"strings"
	"testing"
	"time"

	"github.com/orrery-sim/orrery/faults"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/scenarios/compare"
)

// fifth is a fault that only some worlds of raft/storm accept: those with five servers.
const fifth = "at 1s for 1s: crash n5"

func TestSweepRunsOneFile(t *testing.T) {
	s, former := load(t, "raft/storm"), load(t, "raft/storm-0.2")
	o := scenarios.Options{Faults: faults.Schedule{fault(t, fifth)}, Until: 2 * time.Second}
	ran := map[string]uint64{} // a seed for each file that a single run uses
	for o.Seed = 1; o.Seed <= 10; o.Seed++ {
		ran[prepare(t, s, o).Scenario.FullName()] = o.Seed
	}
	if len(ran) != 2 {
		t.Fatalf("single runs use %v, expected both files", ran)
	}
	for _, seed := range ran {
		each := func(r *scenarios.Report) {
			if r.Scenario != former.FullName() || !strings.Contains(r.Command, " "+former.FullName()+" ") {
				t.Errorf("seed %d ran %s: %s", seed, r.Scenario, r.Command)
			}
		}
		sum, err := scenarios.Sweep{Scenario: s, Options: o, From: seed, To: seed, Each: each}.Run(t.Context())
		must(t, err)
		if sum.Done != 1 || sum.Scenario != former.FullName() || sum.Workload != former.WorkloadText() || sum.Replacement == nil {
			t.Errorf("the sweep of seed %d names %s with %s, and the replacement %v", seed, sum.Scenario, sum.Workload, sum.Replacement)
		}
	}
}

func TestComparisonRunsOneFile(t *testing.T) {
	s, former := load(t, "raft/storm"), load(t, "raft/storm-0.2")
	variants := []compare.Variant{
		{Scenario: s, Options: scenarios.Options{Until: time.Second}},
		{Scenario: s, Options: scenarios.Options{Until: time.Second, Faults: faults.Schedule{fault(t, "at 19s: crash n6")}}},
	}
	table, err := compare.Comparison{Variants: variants, From: 1, To: 1}.Run(t.Context())
	must(t, err)
	if len(table.Scenarios) != 1 || table.Scenarios[0] != former.FullName() || len(table.Replacements) != 1 {
		t.Errorf("the table names %v, and the replacements %v", table.Scenarios, table.Replacements)
	}
}

func TestProofNamesItsFile(t *testing.T) {
	former := load(t, "raft/storm-0.2")
	out := orrery(t, "prove", "raft/storm", "--below", "50%", "--from", "1", "--fault", "at 16s for 1s: delay 1ms all", "--json").expect(0)
	var proof struct{ Scenario, Workload, Statement string }
	must(t, json.Unmarshal([]byte(out), &proof))
	if proof.Scenario != former.FullName() || proof.Workload != former.WorkloadText() ||
		!strings.Contains(proof.Statement, "of "+former.FullName()+" fail. This says nothing about raft/storm,") {
		t.Errorf("the proof is %+v", proof)
	}
}
