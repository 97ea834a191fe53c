package queue

import (
	"testing"

	"github.com/orrery-sim/orrery/nodes/systest"
	"github.com/orrery-sim/orrery/scenarios"
)

func TestSystem(t *testing.T) { systest.Check(t, System) }

// TestDeadLetters checks that exactly the poisoned events are dead letters, once each, and that they have no effect.
func TestDeadLetters(t *testing.T) {
	sc, err := System.Scenario("poison")
	if err != nil {
		t.Fatal(err)
	}
	r, err := scenarios.NewRun(sc, scenarios.Options{Seed: 1, Knobs: scenarios.Values{"dead-letters": "true"}})
	if err != nil {
		t.Fatal(err)
	}
	defer r.Close()
	r.Execute(nil)
	c := of(r.Cluster)
	dead := c.deadLetters()
	for e := range c.sent {
		if dead[e]+c.database.effects[e] != 1 || c.poisoned(e) != (dead[e] == 1) {
			t.Errorf("%v: %d dead letters, %d effects, poisoned: %v", e, dead[e], c.database.effects[e], c.poisoned(e))
		}
	}
	if n := len(dead); n == 0 || c.counts.DeadLetters != n || c.counts.Unprocessed != n {
		t.Errorf("%d dead letters, but the measures are %+v", n, c.counts)
	}
}
