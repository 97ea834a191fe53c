package scenarios

import (
	"slices"
	"testing"
	"time"

	"github.com/orrery-sim/orrery/sim"
)

// A proof needs a read across each crash, however the fault names its nodes.
func TestCrashesOfAllServersCount(t *testing.T) {
	for _, target := range []string{"n1", "all", "everyone"} {
		run, err := NewRun(scenario(t, "faults: ['at 1s for 1s: power-loss "+target+"']"), Options{Seed: 1})
		if err != nil {
			t.Fatal(err)
		}
		run.Execute(nil)
		run.Close()
		if got := run.crashes(); !slices.Equal(got, []time.Duration{time.Second}) {
			t.Errorf("power-loss %s: servers crashed at %v, expected at 1s", target, got)
		}
	}
}

func TestNameOfACheckCanHaveAColon(t *testing.T) {
	const name = "stock: never negative"
	s := scenario(t, "")
	system := *s.System
	system.Checks = []Check{{Name: name, Watch: func(r *Run) {
		r.World.At(time.Second, "look", func() { r.World.Fail(name, "it is %d", -1) })
	}}}
	s.System, s.Checks = &system, []string{name}
	report, err := Execute(t.Context(), s, Options{Seed: 1})
	if err != nil {
		t.Fatal(err)
	}
	if report.Outcome() != sim.Violated || !report.Failed(name) || report.Blamed != name || report.Checks[0].Reason != "it is -1" {
		t.Errorf("%s blames %q, with the checks %+v", report.Status, report.Blamed, report.Checks)
	}
}
