package program

import (
	"slices"
	"testing"

	"github.com/orrery-sim/orrery/scenarios"
)

// A dense storm draws from the lists of a file, and a saved run keeps the drawn values.
func TestDenseStormDrawsFromLists(t *testing.T) {
	if testing.Short() {
		t.Skip("building a program takes too long")
	}
	s, err := parse(`scenario: kv
program: ../../docs/kv
replicas: [1, 2]
args: [-peers, "{all:8080}"]
env: {SYNC: ["no", "yes"]}
http: {read: "GET :8080/kv/{key}", write: "PUT :8080/kv/{key} {value}"}
workload: {clients: 1, every: 50ms}
storm: {dense: true, budget: {down: all}, for: 10ms-100ms}
run: 1s
settle: 200ms`)
	if err != nil {
		t.Fatal(err)
	}
	start := func(s *scenarios.Scenario, seed uint64) *scenarios.Run {
		r, err := scenarios.NewRun(s, scenarios.Options{Seed: seed})
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(r.Close)
		return r
	}
	for seed := range uint64(30) {
		r := start(s, seed)
		if r.Scenario.Nodes != 2 || r.Cluster.String("SYNC") != "yes" {
			continue
		}
		want := r.Execute(nil)
		saved, err := parse(string(r.Saved().YAML()))
		if err != nil {
			t.Fatal(err)
		}
		if got := start(saved, seed).Execute(nil); got.Hash != want.Hash || !slices.Equal(got.Knobs, want.Knobs) {
			t.Errorf("the saved run differs:\n%s", saved.YAML())
		}
		return
	}
	t.Error("no seed draws the second value of both lists")
}
