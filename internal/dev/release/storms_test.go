package release

import (
	"bytes"
	"encoding/json"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/orrery-sim/orrery/faults"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/tui/play"
)

// TestFormerCommandLines expects the hashes that 0.2 prints.
func TestFormerCommandLines(t *testing.T) {
	orrery(t, "run", "raft/storm", "--fault", "at 19s: crash n6", "--json").expect(0, "34d84c5a1135d184", "raft/storm-0.2 runs instead")
	orrery(t, "run", "echo/storm-35ea562", "--mutant", "unsynced", "--json").expect(1, "a170d62fc4c00a38", `"echo/storm-0.2"`)
	orrery(t, "run", "raft/storm", "--fault", "at 1s: crash n7").expect(64, `unknown node or role "n7"`)
}

// TestFormerStorms gives each storm that has become dense a fault on all its former nodes, just before its former end.
func TestFormerStorms(t *testing.T) {
	fellBack := 0
	for line := range strings.Lines(read(t, "testdata/surface/0.2.txt")) {
		name, isScenario := strings.CutPrefix(strings.TrimSpace(line), "scenario ")
		if !isScenario {
			continue
		}
		s := load(t, name)
		if s.Storm == nil || !s.Storm.Dense {
			continue
		}
		former := load(t, name+"-0.2")
		var o scenarios.Options
		for _, node := range prepare(t, former, o).World.Nodes() {
			o.Faults = append(o.Faults, fault(t, "at "+(former.Run-time.Millisecond).String()+": isolate "+node.Name()))
		}
		if run := prepare(t, s, o); run.Scenario.Replacement() != nil {
			fellBack++
			if !bytes.Equal(run.Scenario.YAML(), former.YAML()) {
				t.Errorf("%s runs as\n%s\nexpected\n%s", name, run.Scenario.YAML(), former.YAML())
			}
		}
	}
	if fellBack == 0 {
		t.Error("no storm needed its former file")
	}
}

// TestStoredStorms expects the faults that 0.2 drew for seed 1. A new role or family of faults must not change them.
func TestStoredStorms(t *testing.T) {
	var drawn map[string][]string
	must(t, json.Unmarshal([]byte(read(t, stored+"0.2/storms.json")), &drawn))
	for name, want := range drawn {
		s := load(t, name+"-0.2")
		var got []string
		for _, f := range prepare(t, s, scenarios.Options{Seed: 1}).Schedule()[len(s.Faults):] {
			got = append(got, f.String())
		}
		if !slices.Equal(got, want) {
			t.Errorf("%s draws %q, expected %q", name, got, want)
		}
	}
}

func TestFormerStormKeepsChanges(t *testing.T) {
	s := load(t, "raft/storm")
	s.Knobs["fsync"], s.Mutant, s.Storm = "7ms", "votes-before-sync", nil
	s.Faults = append(s.Faults, fault(t, "at 19s: crash n6"))
	got := prepare(t, s, scenarios.Options{}).Scenario
	if got.Knobs["fsync"] != "7ms" || got.Knobs["spares"] != "1" || got.Mutant != s.Mutant ||
		got.Storm != nil || len(got.Faults) != 1 {
		t.Errorf("it runs as\n%s", got.YAML())
	}
}

func TestPlayerKeepsItsStorm(t *testing.T) {
	script := play.Script{Scenario: load(t, "raft/storm"), Seed: 1}
	if _, err := script.Do(time.Second, "crash n6"); err == nil {
		t.Error("a fault by hand has replaced the cluster")
	}
	script.Acts = faults.Schedule{fault(t, "at 19s: crash n6")}
	_, err := script.Do(time.Second, "crash n6")
	must(t, err)
}

func TestComparedStormVariesOneKnob(t *testing.T) {
	out := orrery(t, "compare", "raft/storm", "--knob", "reconfigure=0s,1s", "--seeds", "1", "--until", "2s", "--json").
		expect(0, "dense storm")
	if strings.Count(out, `"name":`) != 1 {
		t.Errorf("drawn knobs name the columns:\n%s", out)
	}
}

func load(t *testing.T, name string) *scenarios.Scenario {
	t.Helper()
	s, err := systems.Load(name)
	must(t, err)
	return s
}

func fault(t *testing.T, text string) faults.Fault {
	t.Helper()
	f, err := faults.Parse(text)
	must(t, err)
	return f
}

func prepare(t *testing.T, s *scenarios.Scenario, o scenarios.Options) *scenarios.Run {
	t.Helper()
	run, err := scenarios.NewRun(s, o)
	if err != nil {
		t.Fatalf("%s: %v", s.FullName(), err)
	}
	t.Cleanup(run.Close)
	return run
}
