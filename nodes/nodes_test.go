package nodes

import (
	"reflect"
	"sync"
	"testing"
	"time"

	"github.com/orrery-sim/orrery/internal/dev/effort"
	_ "github.com/orrery-sim/orrery/nodes/systest" // for its flag -systest.seeds
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/sim"
)

// TestYAML writes every scenario as YAML and reads it back.
func TestYAML(t *testing.T) {
	find := func(name string) (*scenarios.System, []string) {
		s, _ := All.System(name)
		return s, All.Names()
	}
	for _, system := range All {
		for _, name := range system.ScenarioNames() {
			s, err := system.Scenario(name)
			if err != nil {
				t.Error(err)
				continue
			}
			got, err := scenarios.Parse("x.yaml", s.YAML(), find)
			if err != nil {
				t.Errorf("%s: %v\n%s", s.FullName(), err, s.YAML())
				continue
			}
			if s.Described != nil { // each reading makes a system of its own, so only the texts can be equal
				if string(got.YAML()) != string(s.YAML()) {
					t.Errorf("wrote\n%s\nand then\n%s", s.YAML(), got.YAML())
				}
				continue
			}
			got.File, got.Places, got.Lesson, got.Published = "", nil, s.Lesson, s.Published // they are not written
			if !reflect.DeepEqual(got, s) {
				t.Errorf("wrote\n%s\nread %+v\nnot  %+v", s.YAML(), got, s)
			}
		}
	}
}

// TestPublished checks that every published outage has a cure. The museum itself tells which numbers are predicted.
func TestPublished(t *testing.T) {
	list, err := All.Scenarios()
	if err != nil {
		t.Fatal(err)
	}
	cured := map[string]bool{} // by source
	for _, s := range list {
		p := s.Published
		if p == nil {
			continue
		}
		cured[p.Source] = cured[p.Source] || p.Cure != ""
		if _, err := All.Load(p.Cure); p.Cure != "" && err != nil {
			t.Errorf("%s: %v", s.FullName(), err)
		}
	}
	for source, ok := range cured {
		if !ok {
			t.Errorf("%s has no cure", source)
		}
	}
	if len(cured) == 0 {
		t.Error("no scenario has published numbers")
	}
}

// TestWorldsShareNothing runs the storm of each system twice at the same time. With the race detector, it
// finds variables that outlive a run. The tests of the systems need no race detector, because house rules
// forbid goroutines and locks in their code.
func TestWorldsShareNothing(t *testing.T) {
	if !testing.Short() && !effort.All() {
		t.Skip("only with the race detector, which the gate runs with -short, or with ORRERY_TESTS=all")
	}
	for _, system := range All {
		t.Run(system.Name, func(t *testing.T) {
			s, err := system.Scenario("storm")
			if err != nil {
				t.Fatal(err)
			}
			var hashes [2]string
			var both sync.WaitGroup
			for i := range hashes {
				both.Go(func() {
					r, err := scenarios.NewRun(s, scenarios.Options{Seed: 1, For: 10 * time.Second})
					if err != nil {
						t.Error(err)
						return
					}
					defer r.Close()
					hashes[i] = r.Execute(nil).Hash
				})
			}
			both.Wait()
			if hashes[0] != hashes[1] {
				t.Errorf("the hashes are %s and %s", hashes[0], hashes[1])
			}
		})
	}
}

// TestEarlyEnd stops the storm of each system before its servers have started, and while they do.
func TestEarlyEnd(t *testing.T) {
	for _, system := range All {
		s, err := system.Scenario("storm")
		if err != nil {
			t.Fatal(err)
		}
		for _, until := range []time.Duration{1, time.Millisecond, 50 * time.Millisecond} {
			r, err := scenarios.NewRun(s, scenarios.Options{Seed: 1, Until: until})
			if err != nil {
				t.Fatal(err)
			}
			if report := r.Execute(nil); report.Outcome() == sim.Crashed {
				t.Errorf("%s until %v: %s", s.FullName(), until, report.Reason)
			}
			r.Close()
		}
	}
}
