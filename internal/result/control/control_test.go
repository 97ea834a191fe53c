package control

import (
	"context"
	"reflect"
	"testing"
	"time"

	"github.com/orrery-sim/orrery/nodes/echo"
	"github.com/orrery-sim/orrery/scenarios"
)

// planting returns a control that reports the same in each run, and makes a check fail unless that is "".
func planting(name, fails string, p scenarios.Planted) scenarios.Control {
	return scenarios.Control{Name: name, Fault: "a fault", Plant: func(r *scenarios.Run) func() scenarios.Planted {
		if fails != "" {
			r.World.At(100*time.Millisecond, "plant", func() { r.World.Fail(fails, "planted") })
		}
		return func() scenarios.Planted { return p }
	}}
}

func runAll(ctx context.Context, t *testing.T, workers int, controls ...scenarios.Control) []Result {
	t.Helper()
	system := *echo.System
	system.Controls = func(*scenarios.Scenario) []scenarios.Control { return controls }
	text := []byte("scenario: x\nsystem: echo\nrun: 200ms\nsettle: 200ms\nworkload: {every: 20ms}")
	s, err := scenarios.Parse("x.yaml", text, func(string) (*scenarios.System, []string) { return &system, nil })
	if err != nil {
		t.Fatal(err)
	}
	proof := scenarios.Sweep{Scenario: s, From: 1, To: 299, Workers: workers}
	return Run(ctx, proof, &scenarios.Summary{From: 1, To: 299}, func(int) {})
}

func TestOutcomes(t *testing.T) {
	hit := scenarios.Planted{Candidates: 3, Hits: 1}
	for _, c := range []struct {
		control scenarios.Control
		want    Outcome
		runs    int
		says    string
	}{
		{planting("data", "linearizable", hit), Noticed, 1, "It noticed a fault: the check linearizable failed."},
		{planting("silent", "", hit), Missed, 24, "It would not have noticed a fault. No check failed after 24 such faults, in 24 runs."},
		{planting("liveness", "progress", hit), Unclear, 24, "No check of data noticed a fault, but the check progress failed."},
		{planting("failure without a hit", "linearizable", scenarios.Planted{}), Unclear, 2, ""},
		{planting("failure before the hit", "linearizable", scenarios.Planted{Candidates: 1, Hits: 1, First: 1 << 40}), Unclear, 24, ""},
		{planting("idle", "", scenarios.Planted{Note: "why"}), NoHit, 2, "It could not plant a fault, in 2 runs: why."},
		{planting("idempotent", "", scenarios.Planted{Candidates: 1, Harmless: 1, Note: "why"}), Harmless, 2, ""},
		{scenarios.Control{Name: "foreign", Fault: "a fault", Skip: "why"}, Inapplicable, 0, "It did not plant a fault: why."},
	} {
		got := runAll(t.Context(), t, 1, c.control)[0]
		if got.Outcome != c.want || got.Runs != c.runs || c.says != "" && got.Statement != c.says {
			t.Errorf("%s: expected %s in %d runs and %q, got %+v", c.control.Name, c.want, c.runs, c.says, got)
		}
	}
}

func TestBudgetReachesEveryKind(t *testing.T) {
	var controls []scenarios.Control
	for range 30 {
		controls = append(controls, planting("many", "", scenarios.Planted{Candidates: 1, Hits: 1}))
	}
	controls = append(controls, planting("last", "linearizable", scenarios.Planted{Candidates: 1, Hits: 1}))
	results, runs := runAll(t.Context(), t, 1, controls...), 0
	for _, r := range results {
		runs += r.Runs
	}
	if runs != 24 || results[29].Outcome != NotTried || results[30].Outcome != Noticed {
		t.Errorf("%d runs for a proof of 299, and the last results are %+v", runs, results[29:])
	}
	if parallel := runAll(t.Context(), t, 3, controls...); !reflect.DeepEqual(results, parallel) {
		t.Errorf("three workers give other results: %+v", parallel)
	}
}

func TestInterruptedControlsClaimNothing(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	if got := runAll(ctx, t, 1, planting("silent", "", scenarios.Planted{Candidates: 1, Hits: 1}))[0]; got.Outcome != NotTried {
		t.Errorf("the result is %+v", got)
	}
}
