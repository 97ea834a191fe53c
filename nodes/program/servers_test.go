package program

import (
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"go.yaml.in/yaml/v3"

	"github.com/orrery-sim/orrery/faults"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/scenarios/story"
)

var serverSeeds = flag.Uint64("servers", 0, "TestServers builds etcd and NATS, and runs this number of seeds of each scenario")

// A file that names the time of a fault would only replay a bug that its author knows.
func TestPublishedBugsNameNoTimes(t *testing.T) {
	files, err := filepath.Glob("../../docs/servers/*-[0-9]*.yaml")
	if err != nil || len(files) != 4 {
		t.Fatalf("expected four files, found %v: %v", files, err)
	}
	for _, name := range files {
		text, err := os.ReadFile(name)
		if err != nil {
			t.Fatal(err)
		}
		var file struct {
			Storm  map[string]any
			Start  string
			Faults []string
		}
		if err := yaml.Unmarshal(text, &file); err != nil || file.Storm == nil || file.Start != "" {
			t.Errorf("%s: expected a storm and no start, found %+v: %v", name, file, err)
		}
		for _, line := range file.Faults {
			if f := faults.MustParse(line); !strings.HasPrefix(line, "after ") || f.At+f.For+f.Every+f.Until.Time != 0 {
				t.Errorf("%s: %q names a time", name, line)
			}
		}
	}
}

// Each published bug shows within the seeds and has a story, and its control passes all seeds.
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
		o := scenarios.Options{Seed: seed + 1}
		r, err := scenarios.NewRun(s, o)
		if err != nil {
			t.Fatal(err)
		}
		report := r.Execute(nil)
		if r.Close(); report.Failed("linearizable") {
			told, err := story.Tell(t.Context(), s, o, report)
			if err != nil {
				t.Fatal(err)
			}
			mustContain(t, fmt.Sprint(told.Sentences), "the set lacks", " power")
			t.Log(report.Reason, "\n", report.Command)
			return true
		}
	}
	return false
}
