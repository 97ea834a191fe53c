package nodes

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/orrery-sim/orrery/checker"
	"github.com/orrery-sim/orrery/faults"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/scenarios/workload"
	"github.com/orrery-sim/orrery/sim"
)

// ownWork lists the safety checks that have chances without writes and faults, because servers work on their own.
var ownWork = map[string]string{
	"app":      "one-primary-per-epoch same-history same-state", // each leader begins with an empty entry
	"replica":  "one-primary-per-epoch same-history same-state",
	"raft":     "one-leader-per-term log-matching state-machine-safety",
	"zab":      "one-leader-per-epoch total-order leader-completeness same-state",
	"paxos":    "one-value-per-slot one-leader-per-ballot", // reads take slots too
	"echo":     "says-back",                                // reads get replies too
	"chain":    "agreement",                                // miners find empty blocks
	"dns":      "resolves only-newer",                      // the planner writes
	"edge":     "readings",                                 // the sensors write
	"training": "exact",                                    // the workers write
}

// readOnly is a session whose writes never leave the client.
type readOnly struct{ workload.Session }

func (s readOnly) Do(p *sim.Proc, op workload.Op, timeout time.Duration) (checker.Value, checker.Outcome) {
	if op.Name == "read" || op.Name == "audit" {
		return s.Session.Do(p, op, timeout)
	}
	return checker.Nil, checker.OutcomeFailed
}

// testedChecks runs a scenario, and returns its safety checks that had a chance to fail.
func testedChecks(t *testing.T, s *scenarios.Scenario) ([]string, *scenarios.Report) {
	t.Helper()
	run, err := scenarios.NewRun(s, scenarios.Options{Seed: 1})
	if err != nil {
		t.Fatal(err)
	}
	defer run.Close()
	report := run.Execute(nil)
	checks := slices.Concat(scenarios.Common, s.System.Checks)
	var tested []string
	for _, res := range report.Checks {
		check := checks[slices.IndexFunc(checks, func(c scenarios.Check) bool { return c.Name == res.Check })]
		switch {
		case res.Chances == nil && res.Verdict == checker.OK:
			t.Errorf("%s does not count its chances", res.Check)
		case res.Chances != nil && *res.Chances > 0 && !check.Liveness:
			tested = append(tested, res.Check)
		}
	}
	return tested, report
}

// TestEvidenceFallsToZero takes away the writes of each system, and then its faults.
func TestEvidenceFallsToZero(t *testing.T) {
	crash, err := faults.Parse("at 3s for 200ms: crash all")
	if err != nil {
		t.Fatal(err)
	}
	for _, system := range All {
		if len(system.ScenarioNames()) == 0 { // it needs a program
			continue
		}
		t.Run(system.Name, func(t *testing.T) {
			s, err := system.Scenario("calm")
			if err != nil {
				t.Fatal(err)
			}
			s.Faults, s.Objectives, s.Checks = faults.Schedule{crash}, nil, slices.DeleteFunc(s.Checks, isObjectives)
			s.Run, s.Settle = 4*time.Second, 4*time.Second
			all, report := testedChecks(t, s)
			if len(all) == 0 || len(report.Hits) == 0 {
				t.Errorf("with writes and faults, the checks %q are tested, and faults hit %v", all, report.Hits)
			}

			full, mute := s.System, *s.System
			mute.Connect = func(c *scenarios.Cluster, p *sim.Proc) workload.Session { return readOnly{full.Connect(c, p)} }
			s.System = &mute
			own := strings.Fields(ownWork[system.Name])
			withoutWrites, _ := testedChecks(t, s)
			for _, name := range withoutWrites {
				if !slices.Contains(own, name) && !slices.Contains(afterCrash, name) {
					t.Errorf("%s is tested without writes", name)
				}
			}

			s.Faults = nil
			left, report := testedChecks(t, s)
			if !slices.Equal(left, own) || len(report.Hits) > 0 {
				t.Errorf("without writes and faults, %q are tested, expected %q; faults hit %v", left, own, report.Hits)
			}
			if len(left) == 0 && report.Outcome() == sim.OK {
				t.Error("the run is ok without any evidence")
			}
		})
	}
}

// afterCrash are the checks to which a crash alone gives a chance.
var afterCrash = []string{"persistence", "leader-completeness", "fenced"}

func isObjectives(check string) bool { return check == "objectives" }
