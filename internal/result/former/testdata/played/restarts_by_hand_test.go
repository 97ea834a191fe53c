package played_test

import (
	"strings"
	"testing"

	"github.com/orrery-sim/orrery/nodes"
	"github.com/orrery-sim/orrery/scenarios"
)

// TestRestartsByHand repeats a session that was played by hand: echo, seed 1.
//
//	at 2s for 500ms: crash n1
//
//	at 4s for 500ms: crash n1
//
//	at 6s for 500ms: crash n1
//
//	at 8s for 500ms: crash n1
func TestRestartsByHand(t *testing.T) {
	scenario, err := nodes.All.Load("./restarts-by-hand.yaml")
	if err != nil {
		t.Fatal(err)
	}
	run, err := scenarios.NewRun(scenario, scenarios.Options{Seed: scenario.DefaultSeed()})
	if err != nil {
		t.Fatal(err)
	}
	defer run.Close()
	report := run.Execute(nil)
	var text strings.Builder
	if !report.AsExpected() {
		if err := report.WriteText(&text); err != nil {
			t.Fatal(err)
		}
		t.Fatal(text.String())
	}
	// The very run that was played. It changes when the system or the kernel does: the
	// outcome above must still be right then.
	const hash = "d2117bd702aa0b03"
	if report.Hash != hash {
		t.Errorf("hash %s, expected %s: another run than the one that was played", report.Hash, hash)
	}
}
