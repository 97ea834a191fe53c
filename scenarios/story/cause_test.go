package story_test

import (
	"context"
	"strings"
	"testing"

	"github.com/orrery-sim/orrery/nodes"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/scenarios/story"
)

// TestCauses finds one cause behind several kinds of wrong answers.
func TestCauses(t *testing.T) {
	for _, c := range []struct {
		name, mutant, want string
		from, to           uint64
	}{
		{"echo/storm", "unsynced", "and n1 confirms it before it is on disk.", 1, 7},
		{"testdata/replica-sparse.yaml", "promotes-least", " promotes n2 with a log up to entry 44, although that of n5 goes up to entry 142.", 6, 10},
	} {
		s, err := nodes.All.Load(c.name)
		if err != nil {
			t.Fatal(err)
		}
		sweep := scenarios.Sweep{Scenario: s, Options: scenarios.Options{Mutant: c.mutant}, From: c.from, To: c.to}
		sum, err := sweep.Run(context.Background())
		if err != nil {
			t.Fatal(err)
		}
		kinds := len(sum.Causes)
		story.Causes(context.Background(), sweep, sum)
		if kinds < 2 || len(sum.Causes) != 1 || sum.Causes[0].Count != sum.Failed || len(sum.Causes[0].Seeds) != sum.Failed || !strings.HasSuffix(sum.Causes[0].Text, c.want) {
			t.Errorf("%s: %d kinds of failures, and the causes %+v", c.name, kinds, sum.Causes)
		}
	}
}
