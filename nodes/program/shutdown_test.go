package program

import (
	"fmt"
	"strings"
	"testing"

	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/scenarios/shrink"
	"github.com/orrery-sim/orrery/scenarios/story"
)

const killedEarly = "n1 is killed before it has finished its shutdown"

// terminated returns a scenario in which a store needs 50 ms to shut down, and then loses one element.
func terminated(t *testing.T, lasts string) *scenarios.Scenario {
	t.Helper()
	if testing.Short() {
		t.Skip("building a program takes too long")
	}
	rest := fmt.Sprintf(`workload: {kind: set, clients: 1, keys: 1, every: 100ms, reads: 0}
knobs: {stalls: 0s}
start: 0s
faults: ["at 700ms for %s: terminate n1"]`, lasts)
	s, err := parse(strings.Replace(withClient("", rest), `BUG: ""`, "BUG: shutdown", 1))
	if err != nil {
		t.Fatal(err)
	}
	return s
}

func storyOf(t *testing.T, s *scenarios.Scenario) string {
	t.Helper()
	o := scenarios.Options{Seed: s.DefaultSeed()}
	told, err := story.Tell(t.Context(), s, o, reportOf(t, s, o))
	if err != nil {
		t.Fatal(err)
	}
	return fmt.Sprint(told.Sentences)
}

func TestStoryTellsOfKillDuringShutdown(t *testing.T) {
	mustContain(t, storyOf(t, terminated(t, "10ms")), "n1 confirms it before it is on disk", "n1 gets SIGTERM", killedEarly)
}

func TestShrinkLetsShutdownFinish(t *testing.T) {
	c := shrink.Config{Scenario: terminated(t, "200ms"), Options: scenarios.Options{Seed: 1}, Runs: 30}
	r, err := shrink.Run(t.Context(), c)
	if err != nil {
		t.Fatal(err)
	}
	told := storyOf(t, r.Scenario)
	mustContain(t, told, "n1 confirms it before a SIGTERM", "n1 gets SIGTERM")
	if strings.Contains(told, killedEarly) {
		t.Errorf("the result loses its data in another way: %s\n%s", told, r.Scenario.YAML())
	}
}
