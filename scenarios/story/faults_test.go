package story

import (
	"testing"

	"github.com/orrery-sim/orrery/faults"
	"github.com/orrery-sim/orrery/scenarios"
)

// TestEffects has a sentence for each fault.
func TestEffects(t *testing.T) {
	for _, e := range faults.Catalog {
		if effects[e.Name] == "" {
			t.Errorf("no sentence says what %q does", e.Name)
		}
	}
}

func TestNodesAreNamedOnce(t *testing.T) {
	began := &faults.LogEntry{Action: faults.MustParse("at 1s: pause n3 n3 n4").Step.(faults.Action)}
	report := &scenarios.Report{Timeline: []scenarios.Moment{{Fault: began}}}
	if got := new(draft).effect(faultsOf(report, nil)[0]); got != "n3 and n4 are paused." {
		t.Error(got)
	}
}
