package zab

import (
	"testing"

	"github.com/orrery-sim/orrery/nodes/systest"
	"github.com/orrery-sim/orrery/scenarios"
)

func TestSystem(t *testing.T) { systest.Check(t, System) }

// TestWakeUps checks that a release wakes one of the waiting clients, and all of them if they watch the holder.
func TestWakeUps(t *testing.T) {
	for name, least := range map[string]float64{"locks": 0.5, "herd": 9} {
		sc, err := System.Scenario(name)
		if err != nil {
			t.Fatal(err)
		}
		r, err := scenarios.NewRun(sc, scenarios.Options{Seed: 1})
		if err != nil {
			t.Fatal(err)
		}
		r.Execute(nil)
		n := of(r.Cluster).counts
		r.Close()
		if each := float64(n.WakeUps) / float64(n.Releases); each < least || name == "locks" && each > 1 {
			t.Errorf("%s: %d releases woke %d clients", name, n.Releases, n.WakeUps)
		}
	}
}

// TestStormTakesLocks checks that the seed does not draw another workload than the file names.
func TestStormTakesLocks(t *testing.T) {
	sc, err := System.Scenario("storm-locks")
	if err != nil {
		t.Fatal(err)
	}
	r, err := scenarios.NewRun(sc, scenarios.Options{Seed: 1})
	if err != nil {
		t.Fatal(err)
	}
	defer r.Close()
	if r.Execute(nil); of(r.Cluster).counts.Releases == 0 {
		t.Error("no client has released a lock")
	}
}
