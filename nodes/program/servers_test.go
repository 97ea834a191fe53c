package program

import (
	"flag"
	"testing"

	"github.com/orrery-sim/orrery/scenarios"
)

var serverSeeds = flag.Uint64("servers", 0, "TestServers builds etcd and NATS, and runs this number of seeds of each scenario")

// Each published bug shows within the seeds, and its control passes all of them.
func TestServers(t *testing.T) {
	if *serverSeeds == 0 {
		t.Skip("without -servers")
	}
	for _, c := range []struct {
		file    string
		control scenarios.Values
	}{
		{"etcd/calm", nil},
		{"etcd/upgrade", nil},
		{"etcd-14370", scenarios.Values{"version": "v3.5.5"}},
		{"etcd-13766", scenarios.Values{"version": "v3.5.5"}},
		{"nats-7564", scenarios.Values{"SYNC": "always"}},
		{"nats-7567", scenarios.Values{"SYNC": "always"}},
	} {
		t.Run(c.file, func(t *testing.T) {
			s, err := scenarios.Catalog{System}.Load("../../docs/servers/" + c.file + ".yaml")
			if err != nil {
				t.Fatal(err)
			}
			if c.control != nil && !losesData(t, s) {
				t.Errorf("none of %d seeds shows the bug", *serverSeeds)
			}
			sweep := scenarios.Sweep{Scenario: s, Options: scenarios.Options{Knobs: c.control}, From: 1, To: *serverSeeds}
			sweep.Each = func(r *scenarios.Report) {
				if r.Status != "ok" {
					t.Errorf("the control is %s: %s\n%s", r.Status, r.Reason, r.Command)
				}
			}
			if _, err := sweep.Run(t.Context()); err != nil {
				t.Fatal(err)
			}
		})
	}
}

// losesData runs seeds until one has a wrong answer. Other failures do not count.
func losesData(t *testing.T, s *scenarios.Scenario) bool {
	for seed := range *serverSeeds {
		r, err := scenarios.NewRun(s, scenarios.Options{Seed: seed + 1})
		if err != nil {
			t.Fatal(err)
		}
		report := r.Execute(nil)
		if r.Close(); report.Failed("linearizable") {
			t.Log(report.Reason, "\n", report.Command)
			return true
		}
	}
	return false
}
