package toy

import (
	"strings"
	"testing"

	"github.com/orrery-sim/orrery/scenarios"
)

// TestTaken repeats a session from the player: registers, seed 1.
func TestTaken(t *testing.T) {
	scenario, err := scenarios.Catalog{Registers}.Load("./taken.yaml")
	if err != nil {
		t.Fatal(err)
	}
	// A change of code can move events. If that hides a saved failure, Replay tries other seeds.
	report, err := scenarios.Replay(t.Context(), scenario, scenarios.Options{})
	if err != nil {
		t.Fatal(err)
	}
	var text strings.Builder
	if !report.AsExpected() {
		if err := report.WriteText(&text); err != nil {
			t.Fatal(err)
		}
		t.Fatal(text.String())
	}
	for _, note := range report.Notes {
		t.Log(note)
	}
}
