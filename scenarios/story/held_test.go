package story_test

import (
	"strings"
	"testing"

	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/scenarios/story"
	"github.com/orrery-sim/orrery/sim"
)

// TestHeldMessageIsLate holds a message back until its sender gives up. The run then drops it, but the network has not lost it.
func TestHeldMessageIsLate(t *testing.T) {
	r, report := recorded(t, "testdata/held.yaml", scenarios.Options{Seed: 2})
	if m, _ := r.Message(18); m.Fate != sim.KindDrop {
		t.Fatalf("the fate of the held message is %v, expected a drop", m.Fate)
	}
	told := story.Of(r, report)
	if want := "n2 sends k0=1000 to n3, but it does not arrive in time."; !strings.Contains(told.String(), want) {
		t.Errorf("no sentence says %q:\n%s", want, told)
	}
	for _, s := range told.Sentences {
		if !holds(r, report, s) {
			t.Errorf("not true at event %d: %s", s.Event, s.Text)
		}
	}
}
