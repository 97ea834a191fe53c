package scenarios

import (
	"strings"
	"testing"
	"time"

	"github.com/orrery-sim/orrery/faults"
	"github.com/orrery-sim/orrery/sim"
)

// TestOutages breaks service for most of a run. All clients of the toy need n1.
func TestOutages(t *testing.T) {
	for _, test := range []struct {
		name, faults string
		until        time.Duration
		reason       string
	}{
		{"one of 5 servers is down", "at 1s for 20s: crash n1", 0, "no client got an answer for 20s of 32s, and no fault explains it"},
		{"most servers are down", "at 1s for 20s: crash n1 n2 n3", 0, ""},
		{"most servers are often down", "at 1s for 28s: crash n1; at 1s for 300ms every 1s times 28: crash n2 n3 n4", 0, ""},
		{"faults leave no time to recover", "at 1s for 590ms every 600ms times 45: crash n1", 0, ""},
		{"faults leave time to recover", "at 1s for 20s: crash n1; at 5s every 5s times 3: restart n2", 0,
			"no client got an answer for 20s of 32s, and no fault explains it"},
		{"the fault is short", "at 20s for 9s: crash n1", 0, ""},
		{"the clients are cut off", "at 1s for 20s: cut c1 c2 <-> n1", 0, ""},
		{"the outage lasts", "at 1s for 20s: crash n1", 12 * time.Second, "no client got an answer for 11s of 12s, and no fault explains it"},
		{"the run has hardly begun", "at 10ms for 20s: crash n1", 3 * time.Second, "the run ended early"},
	} {
		t.Run(test.name, func(t *testing.T) {
			s := scenario(t)
			s.Nodes, s.Checks, s.Run, s.Settle = 5, []string{"progress"}, 30*time.Second, 2*time.Second
			for text := range strings.SplitSeq(test.faults, "; ") {
				f, err := faults.Parse(text)
				if err != nil {
					t.Fatal(err)
				}
				s.Faults = append(s.Faults, f)
			}
			if r := execute(t, s, Options{Until: test.until}); r.Checks[0].Reason != test.reason {
				t.Errorf("%v: %s\nexpected: %s", r.Checks[0].Verdict, r.Checks[0].Reason, test.reason)
			}
		})
	}
}

// TestEndsInOutage has a server that answers after the faults, and then no more.
func TestEndsInOutage(t *testing.T) {
	s := scenario(t)
	s.Run, s.Settle, s.Workload.Clients = time.Second, 4*time.Second, 8
	r := execute(t, s, Options{Mutant: "deaf"})
	if want := "progress: all 14 read operations after 3s failed, although the faults ended at 1s"; r.Outcome() != sim.Stuck || r.Reason != want {
		t.Errorf("%v: %s\nexpected stuck: %s", r.Status, r.Reason, want)
	}
}

// TestOnlyServerOfItsKind crashes a server that the others cannot replace.
func TestOnlyServerOfItsKind(t *testing.T) {
	s := scenario(t)
	system := *s.System
	system.Names = func(int, Values) []string { return []string{"n1", "web1", "web2", "web3", "web4"} }
	crash, err := faults.Parse("at 1s for 20s: crash n1")
	if err != nil {
		t.Fatal(err)
	}
	s.System, s.Nodes, s.Checks, s.Run = &system, 5, []string{"progress"}, 30*time.Second
	if r := execute(t, s, Options{Faults: faults.Schedule{crash}}); r.Outcome() != sim.OK || r.Outage < 19*time.Second {
		t.Errorf("%s after an outage of %v: %s", r.Status, r.Outage, r.Reason)
	}
	if groups := serverGroups([]string{"paris", "rome", "oslo"}); len(groups) != 1 {
		t.Errorf("servers without numbers form the groups %v", groups)
	}
}
