package played_test

import (
	"strings"
	"testing"

	"github.com/orrery-sim/orrery/nodes"
	"github.com/orrery-sim/orrery/scenarios"
)

// TestStormByHand repeats a session from the player: echo, seed 1.
//
//	at 4.491s for 450ms every 1.222s times 2: disk slow 4x active
//
//	at 6.722s for 1.101s: power-loss all
//
//	at 1s for 1s: pause n1
func TestStormByHand(t *testing.T) {
	scenario, err := nodes.All.Load("./storm-by-hand.yaml")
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
	// The hash identifies the run. It changes with the system or the simulator. If the outcome
	// above is still right then, update the hash.
	const hash = "4a55bb1eefa24d95"
	if report.Hash != hash {
		t.Errorf("hash %s, expected %s: the run differs from the one that was saved", report.Hash, hash)
	}
}
