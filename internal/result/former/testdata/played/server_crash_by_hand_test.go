package played_test

import (
	"strings"
	"testing"

	"github.com/orrery-sim/orrery/nodes"
	"github.com/orrery-sim/orrery/scenarios"
)

// TestServerCrashByHand repeats a session that was played by hand: service, seed 1.
//
//	at 4s for 3s: crash n2
func TestServerCrashByHand(t *testing.T) {
	scenario, err := nodes.All.Load("./server-crash-by-hand.yaml")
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
	const hash = "1bcaa90f1fef123a"
	if report.Hash != hash {
		t.Errorf("hash %s, expected %s: another run than the one that was played", report.Hash, hash)
	}
}
