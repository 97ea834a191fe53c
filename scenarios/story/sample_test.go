package story_test

import (
	"fmt"
	"io/fs"
	"math/rand/v2"
	"os"
	"path"
	"strconv"
	"strings"
	"testing"

	"github.com/orrery-sim/orrery/nodes"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/scenarios/story"
	"github.com/orrery-sim/orrery/sim"
)

// TestSample prints the stories of 30 failing runs for grading, if ORRERY_STORIES is the seed of the draw. Each draw takes
// a system other than Raft, one of its mutants or failing scenarios, and a seed.
func TestSample(t *testing.T) {
	const size, tries = 30, 3
	seed, err := strconv.ParseUint(os.Getenv("ORRERY_STORIES"), 10, 64)
	if err != nil {
		t.Skip("ORRERY_STORIES is not a number")
	}
	random := rand.New(rand.NewPCG(seed, 0))
	for told := 0; told < size; {
		system := nodes.All[random.IntN(len(nodes.All))]
		bugs := bugsOf(t, system)
		if system.Name == "raft" || len(bugs) == 0 {
			continue
		}
		bug := bugs[random.IntN(len(bugs))]
		for range tries {
			s, o, report := execute(t, bug.Scenario, bug.Name, 1000+random.Uint64N(9000))
			if report.Outcome() == sim.OK || report.Outcome() == sim.Unknown {
				continue
			}
			found, err := story.Tell(t.Context(), s, o, report)
			if err != nil {
				t.Fatal(err)
			}
			told++
			fmt.Printf("%d. %s\n  bug: %s\n  verdict: %s\n%s\n", told, report.Command, bug.Breaks, report.Reason, found)
			break
		}
	}
}

// bugsOf returns the mutants of a system, and its failing scenarios as mutants without names.
func bugsOf(t *testing.T, system *scenarios.System) (bugs []scenarios.Mutant) {
	t.Helper()
	if system.Scenarios == nil {
		return nil
	}
	for _, m := range system.Mutants {
		m.Scenario = system.Name + "/" + m.Scenario
		bugs = append(bugs, m)
	}
	files, err := fs.Glob(system.Scenarios, "scenarios/*.yaml")
	if err != nil {
		t.Fatal(err)
	}
	for _, file := range files {
		name := system.Name + "/" + strings.TrimSuffix(path.Base(file), ".yaml")
		s, err := nodes.All.Load(name)
		if err != nil {
			t.Fatal(err)
		}
		if s.Expect != sim.OK {
			bugs = append(bugs, scenarios.Mutant{Scenario: name, Breaks: s.Shows})
		}
	}
	return bugs
}
