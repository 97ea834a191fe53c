package scenarios

import (
	"context"
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/orrery-sim/orrery/sim"
)

// failingAt returns toy with a bug that one seed shows.
func failingAt(seed uint64) Catalog {
	s := *toy
	s.Code = "a1" // limits the search to 300 seeds
	s.Place = func(c *Cluster) {
		toy.Place(c)
		c.World().Node("bug", func(p *sim.Proc) {
			if p.Sleep(time.Duration(seed)); c.World().Seed() == seed {
				p.Fail("positive", "the bug")
			}
		})
	}
	return Catalog{&s}
}

const briefly = "scenario: x\nsystem: toy\nchecks: [positive, linearizable]\n" +
	"workload: {clients: 1, keys: 1, every: 2ms}\nrun: 100ms\nsettle: 0s\n"

func TestReplay(t *testing.T) {
	load := func(text string, bug uint64) *Scenario {
		s, err := Parse("x.yaml", []byte(text), failingAt(bug).find)
		if err != nil {
			t.Fatal(err)
		}
		return s
	}
	save := func(seed uint64) string {
		run, err := NewRun(load(briefly, 7), Options{Seed: seed})
		if err != nil {
			t.Fatal(err)
		}
		defer run.Close()
		run.Execute(nil)
		return string(run.Saved().YAML())
	}
	failure, session := save(7), save(8)
	caught := strings.Replace(failure, "expect: ok", "expect: violated", 1)
	const fixed = 1000
	for _, c := range []struct {
		name, file string
		bug, seed  uint64
		passes     bool
		note       string
	}{
		{"unchanged", failure, 7, 7, false, ""},
		{"moved", failure, 300, 300, false, "seed 7 now ends ok. Seed 300 fails instead"},
		{"fixed", failure, fixed, 7, true, "Seeds 1 to 300 do not show the failure"},
		{"without a hash", briefly + "seed: 7\ncheck: positive", 12, 12, false, "Seed 12 fails"},
		{"only a seed", briefly + "seed: 7", 12, 7, true, ""},
		{"mutant moved", caught, 12, 12, true, "Seed 12 fails"},
		{"mutant escapes", caught, fixed, 7, false, "do not show"},
		{"same session", session, 7, 8, true, ""},
		{"only the hash moved", session, 12, 8, true, "this is not the saved run"},
		{"other program", strings.Replace(session, "program: a1", "program: b2", 1), 12, 8, true, "the program or its compiler"},
	} {
		r, err := Replay(t.Context(), load(c.file, c.bug), Options{})
		if err != nil {
			t.Fatal(err)
		}
		notes := strings.Join(r.Notes, "\n")
		if r.Seed != c.seed || r.AsExpected() != c.passes || !strings.Contains(notes, c.note) || c.note == "" && notes != "" {
			t.Errorf("%s: seed %d, %s: %s", c.name, r.Seed, r.Status, notes)
		}
	}

	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	_, err := Replay(ctx, load(failure, fixed), Options{Observe: func(r *Run) {
		if r.Options.Seed == 15 {
			cancel()
		}
	}})
	if !errors.Is(err, context.Canceled) {
		t.Errorf("an interrupted search: %v", err)
	}
}

func TestFormatNumber(t *testing.T) {
	if text := string(scenario(t).YAML()); !strings.Contains(text, "\nformat: 1\n") {
		t.Errorf("no number in\n%s", text)
	}
	for number, want := range map[string]string{
		"7":   "x.yaml:3:9: the scenario has format 7, and this Orrery reads up to format 1\nhint: use a newer Orrery",
		"new": `x.yaml:3:9: format is "new", expected a number such as 1`,
	} {
		_, err := Parse("x.yaml", []byte("gravity: 7\nsystem: later\nformat: "+number), toys.find)
		if err == nil || err.Error() != want {
			t.Errorf("format %s: %v", number, err)
		}
	}
}
