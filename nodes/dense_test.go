package nodes

import (
	"testing"

	"github.com/orrery-sim/orrery/internal/dev/effort"
	"github.com/orrery-sim/orrery/scenarios"
)

// TestSavedStormsRepeat writes runs of each system's storm as files, and runs these.
func TestSavedStormsRepeat(t *testing.T) {
	run := func(s *scenarios.Scenario, seed uint64) (hash string, file []byte) {
		r, err := scenarios.NewRun(s, scenarios.Options{Seed: seed})
		if err != nil {
			t.Fatal(err)
		}
		defer r.Close()
		return r.Execute(nil).Hash, r.Saved().YAML()
	}
	for _, system := range All[:effort.Of(3, len(All))] {
		storm, err := system.Scenario("storm")
		if err != nil {
			t.Fatal(err)
		}
		find := func(string) (*scenarios.System, []string) { return system, []string{system.Name} }
		for seed := range uint64(effort.Of(1, 5)) {
			want, file := run(storm, seed)
			saved, err := scenarios.Parse("saved.yaml", file, find)
			if err != nil {
				t.Fatal(err)
			}
			if got, _ := run(saved, seed); got != want {
				t.Errorf("%s, seed %d: the saved run has the hash %s, want %s", storm.FullName(), seed, got, want)
			}
		}
	}
}
