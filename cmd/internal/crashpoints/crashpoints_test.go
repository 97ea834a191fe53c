package crashpoints

import (
	"testing"
	"time"

	"github.com/orrery-sim/orrery/nodes/echo"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/sim"
)

func TestEachPointLosesPowerOnce(t *testing.T) {
	calm, err := echo.System.Scenario("calm")
	if err != nil {
		t.Fatal(err)
	}
	for _, mutant := range []string{"", "unsynced"} {
		s, err := New(t.Context(), calm, scenarios.Options{Seed: 1, Mutant: mutant, For: 300 * time.Millisecond}, "")
		if err != nil {
			t.Fatal(err)
		}
		failed := 0
		for i, p := range s.Points {
			report, err := s.Try(t.Context(), p)
			if err != nil || report.Actions != 1 {
				t.Fatalf("point %d has no power loss: %v", i, err)
			}
			if report.Outcome() != sim.OK {
				failed++
			}
		}
		if (failed > 0) != (mutant != "") {
			t.Errorf("mutant %q fails at %d of %d points", mutant, failed, len(s.Points))
		}
	}
	if _, err := New(t.Context(), calm, scenarios.Options{}, "n7"); err == nil {
		t.Error("an unknown server is no error")
	}
}
