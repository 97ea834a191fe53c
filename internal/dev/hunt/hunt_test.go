//go:build unix

package main

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/orrery-sim/orrery/nodes/echo"
	"github.com/orrery-sim/orrery/nodes/raft"
	"github.com/orrery-sim/orrery/scenarios"
)

// counting returns a hunter for which each run takes a second.
func counting() hunter {
	now := time.Duration(0)
	return hunter{clock: func() time.Duration { now += time.Second; return now }, limit: 5 * time.Second, finds: 1, from: 1}
}

func TestTableHasARowForEachMutant(t *testing.T) {
	var out strings.Builder
	all := table{hunter: counting(), clients: time.Minute}
	if err := all.write(&out, []string{"echo"}); err != nil || !strings.Contains(out.String(), "| linearizable |") {
		t.Errorf("%v:\n%s", err, &out)
	}
	if err := all.write(&out, []string{"echo/typo"}); err == nil {
		t.Error("an unknown mutant is no error")
	}
}

func TestTableOfShrunkFailures(t *testing.T) {
	var out strings.Builder
	err := counting().writeShrunk(&out, []string{"echo/unsynced"})
	if err != nil || !strings.Contains(out.String(), "| no failure |\n\n1 of 1 failures shrink") {
		t.Errorf("%v:\n%s", err, &out)
	}
}

func TestFailureWithoutTheMutantDoesNotCount(t *testing.T) {
	storm, err := echo.System.Scenario("storm")
	if err != nil {
		t.Fatal(err)
	}
	broken := *echo.System
	broken.Checks = []scenarios.Check{{Name: "never", Watch: func(r *scenarios.Run) { r.World.Fail("never", "it fails") }}}
	storm.System, storm.Checks = &broken, []string{"never"}
	h := counting()
	if res, err := h.hunt(storm, "unsynced", new(actions)); err != nil || res.String() != "none in 5" {
		t.Errorf("got %v, %v", res, err)
	}
}

func TestClientsCannotLookIntoServers(t *testing.T) {
	storm, err := raft.System.Scenario("storm")
	if err != nil {
		t.Fatal(err)
	}
	if got := clientsOnly(storm).Checks; !slices.Equal(got, []string{"linearizable", "progress"}) {
		t.Errorf("the checks are %v", got)
	}
}

func TestGainsLeaveOutQuickMutantsAndCountMissesApart(t *testing.T) {
	took := func(spent time.Duration, failures int) result {
		return result{spent: spent, found: make([]find, failures)}
	}
	var g gains
	g.add(took(2*time.Second, 4), took(time.Millisecond, 1))
	g.add(took(8*time.Second, 0), took(time.Second, 4))   // 32
	g.add(took(4*time.Second, 1), took(8*time.Second, 0)) // 1/2
	g.add(took(8*time.Second, 0), took(8*time.Second, 0))
	want := "The 2 mutants that took more than a second before are found 4.0 times sooner (geometric mean).\n" +
		"Both searches miss 1 more. With these as a factor of 1, the mean is 2.5."
	if got := g.String(); got != want {
		t.Errorf("got %q", got)
	}
}

func TestMutantOfAnotherWorkloadGetsItsStorm(t *testing.T) {
	var out strings.Builder
	all := table{hunter: counting()}
	if err := all.write(&out, []string{"zab/ignores-tokens"}); err != nil || !strings.Contains(out.String(), "tokens (storm-locks) |") {
		t.Errorf("%v:\n%s", err, &out)
	}
}

func TestBreachIsNoFailure(t *testing.T) {
	var out strings.Builder
	all := table{hunter: counting()}
	if err := all.write(&out, []string{"cache/jitter-forgotten"}); err != nil || !strings.Contains(out.String(), "| none in 5 |") ||
		!strings.Contains(out.String(), "(runs with a breach: ") {
		t.Errorf("%v:\n%s", err, &out)
	}
}
