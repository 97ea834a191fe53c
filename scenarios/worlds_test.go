package scenarios

import (
	"slices"
	"strings"
	"testing"

	"github.com/orrery-sim/orrery/sim"
)

const denseStorm = "storm: {dense: true, budget: {down: all, delay: 50ms}, families: [pause, client], for: 10ms-200ms}\n"

// varied returns the toy with declared worlds.
func varied() *System {
	s := *toy
	s.Knobs = slices.Clone(s.Knobs)
	s.Knobs[0].Draw = []string{"1ms", "2ms"}
	s.Knobs[1].Draw = []string{"1", "2", "9"}
	s.Knobs[4].Draw = []string{"plain", "fancy"}
	s.Worlds = Worlds{Nodes: []int{1, 3}, Promises: []Promise{
		{"linearizable", "limit is below 9", func(_ *Scenario, v Values) bool { return v.Int("limit") < 9 }},
	}}
	return &s
}

func parseVaried(t *testing.T, text string) *Scenario {
	t.Helper()
	s, err := Parse("dense.yaml", []byte(text), Catalog{varied()}.find)
	if err != nil {
		t.Fatal(err)
	}
	return s
}

func TestSeedsDrawAllWorldsWithinThePromises(t *testing.T) {
	for _, c := range []struct{ more, want string }{
		{"", "fancy2 plain1 plain2"},
		{"checks: [progress]", "fancy2 fancy9 plain1 plain2 plain9"},
		{"knobs: {limit: 1}", "plain1"},
	} {
		s, seen := parseVaried(t, calm+denseStorm+c.more), map[string]bool{}
		for seed := range uint64(60) {
			v, err := s.Settings(Options{Seed: seed})
			if err != nil {
				t.Fatal(err)
			}
			seen[v["mode"]+v["limit"]] = true
		}
		if got := strings.Join(sortedKeys(seen), " "); got != c.want {
			t.Errorf("with %q the seeds draw %s, want %s", c.more, got, c.want)
		}
	}
}

func TestKnobFixesOneDrawnValue(t *testing.T) {
	s := parseVaried(t, calm+denseStorm)
	for seed := range uint64(5) {
		free, fixed := execute(t, s, Options{Seed: seed}), execute(t, s, Options{Seed: seed, Knobs: Values{"delay": "3ms"}})
		others := slices.DeleteFunc(free.Drawn, func(d string) bool { return strings.HasPrefix(d, "delay=") })
		if !slices.Equal(fixed.Drawn, others) || fixed.Knobs[0].Value != "3ms" {
			t.Errorf("seed %d draws %v with %v, want %v", seed, fixed.Drawn, fixed.Knobs[0], others)
		}
	}
	outside := execute(t, s, Options{Knobs: Values{"limit": "9"}})
	if !strings.Contains(strings.Join(outside.Notes, "\n"), "linearizable holds only if limit is below 9") {
		t.Errorf("the notes are %q", outside.Notes)
	}
}

func TestSavedDenseRunRepeats(t *testing.T) {
	s := parseVaried(t, calm+denseStorm)
	for seed := range uint64(10) {
		r, err := NewRun(s, Options{Seed: seed})
		if err != nil {
			t.Fatal(err)
		}
		early := r.Saved()
		want := r.Execute(nil).Hash
		r.Close()
		for _, saved := range []*Scenario{early, r.Saved(), s} {
			if got := execute(t, parseVaried(t, string(saved.YAML())), Options{Seed: seed}).Hash; got != want {
				t.Errorf("seed %d has the hash %s, want %s:\n%s", seed, got, want, saved.YAML())
			}
		}
	}
}

func TestContradictionsComeBeforeTheFirstRun(t *testing.T) {
	for _, c := range []struct {
		storm  string
		change func(s *System)
		want   string
	}{
		{denseStorm + "knobs: {limit: 9}", func(*System) {}, "dense.yaml:8:16: the settings contradict each other"},
		{denseStorm, func(s *System) { s.Knobs[1].Draw = []string{"9"} }, "linearizable holds only if limit is below 9"},
		{denseStorm, func(s *System) { s.Knobs[1].Draw = []string{"1", "11"} }, "11 is above the maximum"},
		{denseStorm, func(s *System) { s.Knobs[1].Draw, s.Knobs[4].Draw = []string{"1"}, []string{"fancy"} }, "too few for mode"},
		{denseStorm, func(s *System) { s.Worlds.Promises[0].Check = "positiv" }, `did you mean "positive"`},
		{denseStorm, func(s *System) { s.MinNodes, s.Nodes = 2, 2 }, "1 nodes, expected at least 2"},
		{"storm: {dense: true, vary: [node], budget: {down: all}}", func(*System) {}, `did you mean "nodes"`},
		{"storm: {vary: [nodes], budget: {down: all}}", func(*System) {}, `add "dense: true"`},
	} {
		system := varied()
		c.change(system)
		_, err := Parse("dense.yaml", []byte(calm+c.storm), Catalog{system}.find)
		if err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("got %v, want %s", err, c.want)
		}
	}
}

func TestDrawnClusterFitsTheBudget(t *testing.T) {
	s := parseVaried(t, calm+"storm: {dense: true, budget: {down: 2}}")
	for seed := range uint64(6) {
		if nodes := execute(t, s, Options{Seed: seed, Until: 1}).Nodes; len(nodes) != 3 {
			t.Errorf("seed %d has the servers %v", seed, nodes)
		}
	}
}

func TestReportOfAHundredFaultsIsShort(t *testing.T) {
	s := parseVaried(t, calm+denseStorm)
	rep := execute(t, s, Options{Seed: 1, For: 30 * s.Run})
	var text strings.Builder
	if err := rep.WriteText(&text); err != nil {
		t.Fatal(err)
	}
	if len(rep.Storm) < 100 || strings.Count(text.String(), "\n") > 50 || !strings.Contains(text.String(), "drawn     nodes=") {
		t.Errorf("%d faults:\n%s", len(rep.Storm), &text)
	}
}

func TestRunWhoseMomentNeverCameIsNotOK(t *testing.T) {
	rep := execute(t, scenario(t, `faults: ["after n1 receives pot: crash n1"]`), Options{})
	if rep.Outcome() != sim.Unknown || !strings.Contains(rep.Reason, `never came, did you mean "put"?`) {
		t.Errorf("%s: %s", rep.Status, rep.Reason)
	}
}

func TestFileFixesWhatItSets(t *testing.T) {
	s := parseVaried(t, strings.Replace(calm, "keys: 2", "keys: 2, reads: 0.4", 1)+denseStorm+"nodes: 1\nlink: {latency: 3ms}")
	var names []string
	for _, d := range execute(t, s, Options{Until: 1}).Drawn {
		name, _, _ := strings.Cut(d, "=")
		names = append(names, name)
	}
	if got, want := strings.Join(names, " "), "keys every delay limit mode"; got != want {
		t.Errorf("the seed draws %s, want %s", got, want)
	}
}
