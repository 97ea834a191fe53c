package shrink_test

import (
	"testing"

	"github.com/orrery-sim/orrery/nodes/echo"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/scenarios/shrink"
)

// A file with objectives always has their check. So a run that is shrunk for another check must lose them, or its file
// would give another run, and could still fail after the bug is fixed.
func TestObjectivesAreLeftOut(t *testing.T) {
	s := load(t, echo.System, "restarts")
	objective, err := scenarios.ParseObjective("throughput > 0.001")
	if err != nil {
		t.Fatal(err)
	}
	s.Objectives, s.Checks = []scenarios.Objective{objective}, []string{"linearizable", "objectives"}
	r, err := shrink.Run(t.Context(), shrink.Config{Scenario: s, Options: scenarios.Options{Seed: 1, Mutant: "unsynced"}, Runs: 5})
	if err != nil {
		t.Fatal(err)
	}
	if len(r.Scenario.Objectives) > 0 {
		t.Errorf("the shrunk run has objectives:\n%s", r.Scenario.YAML())
	}
}
