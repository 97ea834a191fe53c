package program

import (
	"fmt"
	"os"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/orrery-sim/orrery/faults"
	"github.com/orrery-sim/orrery/internal/dev/effort"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/scenarios/shrink"
	"github.com/orrery-sim/orrery/scenarios/story"
	"github.com/orrery-sim/orrery/sim"
)

const racesFile = `scenario: races
program: testdata/races
env: {MODE: mutex}
http: {read: "GET :8080/", add-and-get: "POST :8080/"}
workload: {kind: counter, clients: 4, keys: 1, every: 10ms, reads: 0.1}
run: 500ms
settle: 100ms
`

var racesOnce = sync.OnceValues(func() (*scenarios.Scenario, error) { return parse(racesFile) })

func races(t *testing.T) *scenarios.Scenario {
	if testing.Short() {
		t.Skip("building a program takes too long")
	}
	s, err := racesOnce()
	if err != nil {
		t.Fatal(err)
	}
	return s
}

func reportOf(t *testing.T, s *scenarios.Scenario, o scenarios.Options) *scenarios.Report {
	t.Helper()
	r, err := scenarios.NewRun(s, o)
	if err != nil {
		t.Fatal(err)
	}
	defer r.Close()
	return r.Execute(nil)
}

// firstRace returns the first run of a mode that fails.
func firstRace(t *testing.T, mode string) (scenarios.Options, *scenarios.Report) {
	t.Helper()
	for seed := range uint64(10) {
		o := scenarios.Options{Seed: seed, Knobs: scenarios.Values{"MODE": mode}}
		if r := reportOf(t, races(t), o); r.Failed("linearizable") {
			return o, r
		}
	}
	t.Fatalf("10 seeds miss the race of %s", mode)
	return scenarios.Options{}, nil
}

// lineOfRace returns the place that the program marks.
func lineOfRace(t *testing.T, mode string) string {
	source, err := os.ReadFile("testdata/races/main.go")
	if err != nil {
		t.Fatal(err)
	}
	before, _, _ := strings.Cut(string(source), "// race: "+mode+"\n")
	return fmt.Sprintf("races/main.go:%d", strings.Count(before, "\n")+1)
}

func TestStallsFindRaces(t *testing.T) {
	for _, mode := range []string{"mutex", "rwmutex", "map", "channel", "atomic", "pointer", "library"} {
		o, report := firstRace(t, mode)
		told, err := story.Tell(t.Context(), races(t), o, report) // it also compares the hash of a second run
		if err != nil {
			t.Fatal(err)
		}
		mustContain(t, fmt.Sprint(told.Sentences), "A goroutine of n1 stalls for ", " at "+lineOfRace(t, mode))
		o.Knobs["stalls"] = "0s"
		if r := reportOf(t, races(t), o); r.Outcome() != sim.OK || len(r.Stalled()) > 0 {
			t.Errorf("%s without stalls: %s, %d stalls", mode, r.Status, len(r.Stalled()))
		}
	}
}

// Stalls neither fail a correct program nor look like an outage, and they end with the faults.
func TestStallsRaiseNoAlarm(t *testing.T) {
	s := *races(t)
	s.Workload.Timeout = 250 * time.Millisecond
	for seed := range uint64(effort.Of(5, 50)) {
		r := reportOf(t, &s, scenarios.Options{Seed: seed, Knobs: scenarios.Values{"MODE": "correct"}})
		if r.Outcome() != sim.OK || len(r.Stalled()) == 0 || len(r.Outages) > 0 {
			t.Errorf("seed %d: %s %s, %d stalls, outages %v", seed, r.Status, r.Reason, len(r.Stalled()), r.Outages)
		}
		if slices.ContainsFunc(r.Stalled(), func(x sim.Stalled) bool { return x.At > s.Run || x.For > 20*time.Millisecond }) {
			t.Errorf("seed %d: a stall is too late or too long: %v", seed, r.Stalled())
		}
	}
}

func TestShrinkLeavesOneStall(t *testing.T) {
	o, _ := firstRace(t, "mutex")
	r, err := shrink.Run(t.Context(), shrink.Config{Scenario: races(t), Options: o, Runs: effort.Of(40, 600)})
	if err != nil {
		t.Fatal(err)
	}
	saved, line := r.Scenario, lineOfRace(t, "mutex")
	if len(saved.Faults) != 1 || saved.Knobs["stalls"] != "0s" || !strings.Contains(saved.Faults.String(), "stall line "+line+" ") {
		t.Fatalf("expected one stall at %s:\n%s", line, saved.YAML())
	}
	// After an edit of the program, the fault names a line without a lock. The saved failure must still find the bug.
	saved.Faults = faults.Schedule{faults.MustParse(strings.Replace(saved.Faults[0].String(), line, "races/main.go:1", 1))}
	report, err := scenarios.Replay(t.Context(), saved, scenarios.Options{})
	if err != nil || !report.Failed("linearizable") {
		t.Errorf("the replay does not fail: %v\n%s", err, saved.YAML())
	}
}

func TestFilesWithoutStalls(t *testing.T) {
	races(t)
	for _, c := range []struct{ more, want string }{
		{"seed: 1\norrery: v0.2.0", "0s"}, // a release without stalls saved it
		{"objectives: [p(99) < 10ms]", "0s"},
		{"objectives: [p(99) < 10ms]\nknobs: {stalls: 5ms}", "5ms"},
	}[:effort.Of(1, 3)] {
		s, err := parse(racesFile + c.more)
		if err != nil {
			t.Fatal(err)
		}
		if got := s.Knobs["stalls"]; got != c.want {
			t.Errorf("%s: stalls is %q, expected %s", c.more, got, c.want)
		}
	}
	r, err := scenarios.NewRun(races(t), scenarios.Options{})
	if err != nil {
		t.Fatal(err)
	}
	defer r.Close()
	mustContain(t, string(r.Saved().YAML()), "stalls: 20ms")
}

// printedBy returns what a mode without a server prints.
func printedBy(t *testing.T, mode string) string {
	return transcript(1, time.Second, func(w *sim.World) {
		s := races(t).System
		s.Place(scenarios.NewCluster(w, s, []string{"a"}, scenarios.Values{"MODE": mode}))
	})
}

func TestBusyGoroutineStopsNoTimer(t *testing.T) {
	mustContain(t, printedBy(t, "time"), "a: ticks: 5\na: the spin has ended\n")
}

// Each request starts a goroutine that computes for 100 ms. The next request must not wait for its end.
func TestBusyGoroutineStopsNoNetwork(t *testing.T) {
	s := *races(t)
	s.Run, s.Settle, s.Workload.Clients, s.Workload.Every = 90*time.Millisecond, 0, 1, time.Millisecond
	ops := reportOf(t, &s, scenarios.Options{Knobs: scenarios.Values{"MODE": "busy", "stalls": "0s"}}).History().Ops
	if len(ops) < 2 || time.Duration(ops[1].Return-ops[1].Call) > 50*time.Millisecond {
		t.Errorf("the second operation waits for the busy goroutine: %v", ops)
	}
}

// The numbers are those of the same program on Linux.
func TestAtomics(t *testing.T) {
	mustContain(t, printedBy(t, "atomics"), `a: -6 -6 false true 14 6 -2
a: 2147483647 2147483647 false true 14 6 14
a: -5497558138881 -5497558138881 false true 14 6 -2
a: 9223372036854775807 9223372036854775807 false true 14 6 14
`)
}
