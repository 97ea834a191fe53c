package scenarios_test

import (
	"encoding/json"
	"reflect"
	"strings"
	"testing"

	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/sim"
)

// withProbe returns a correct store with one more node, whose code the setup returns.
func withProbe(t *testing.T, changes string, setup func(c *scenarios.Cluster) func(p *sim.Proc)) *scenarios.Scenario {
	t.Helper()
	system := forgetful(nil)
	place := system.Place
	system.Place = func(c *scenarios.Cluster) {
		place(c)
		c.World().Node("probe", setup(c))
	}
	return crashOf(t, system, durable+"\n"+changes)
}

func asserting(c *scenarios.Cluster) func(p *sim.Proc) {
	w := c.World()
	low, even := w.Always("seed: below 5"), w.Sometimes("the seed is even")
	w.Always("dead code")
	return func(p *sim.Proc) {
		even.Check(w.Seed()%2 == 0)
		w.Sometimes("the seed is 0").Check(w.Seed() == 0)
		if w.Seed() > 2 {
			c.Breach(p, "probe skips step %d", w.Seed())
			c.Breach(p, "probe skips step 99")
		}
		low.Check(w.Seed() < 5, "it is", w.Seed())
	}
}

func TestSweepSaysWhatItReached(t *testing.T) {
	sweep := scenarios.Sweep{Scenario: withProbe(t, "", asserting), From: 1, To: 5, Workers: 1}
	resumed := sweep
	sweep.Found = func(r scenarios.Seed) { // as from a journal or another process, in reverse
		text, err := json.Marshal(r)
		resumed.Done = append([]scenarios.Seed{{}}, resumed.Done...)
		if err != nil || json.Unmarshal(text, &resumed.Done[0]) != nil {
			t.Errorf("seed %d does not survive JSON: %v", r.Seed, err)
		}
	}
	assertions := map[string]int{
		"always seed below 5": 5, "always dead code": 0, "sometimes the seed is even": 2, "sometimes the seed is 0": 0,
	}
	breached := []scenarios.BreachedRule{{Text: "probe skips step 3", Seed: 3, Runs: 2, Command: sweep.Command(3)}}
	for _, s := range []*scenarios.Sweep{&sweep, &resumed} {
		sum := summaryOf(t, *s)
		if sum.Failed != 1 || !reflect.DeepEqual(sum.Assertions, assertions) || !reflect.DeepEqual(sum.Breached, breached) {
			t.Errorf("%d failed, assertions %v, breached %+v", sum.Failed, sum.Assertions, sum.Breached)
		}
	}
}

func TestFailedAssertionIsAViolatedCheck(t *testing.T) {
	r := reportOf(t, withProbe(t, "", asserting), scenarios.Options{Seed: 7})
	if !r.Failed("always seed below 5") || r.Reason != "always seed below 5: it is 7" {
		t.Errorf("%s: %s", r.Status, r.Reason)
	}
}

func TestAssertionsMoveNoHash(t *testing.T) {
	plain := withProbe(t, "", func(*scenarios.Cluster) func(*sim.Proc) { return func(*sim.Proc) {} })
	o := scenarios.Options{Seed: 2}
	if with, without := reportOf(t, withProbe(t, "", asserting), o), reportOf(t, plain, o); with.Hash != without.Hash {
		t.Errorf("the hash is %s, and %s without assertions", with.Hash, without.Hash)
	}
}

func TestUnreachedAssertionProvesNoFix(t *testing.T) {
	s := withProbe(t, "checks: [linearizable, always dead code]\ncheck: always dead code", asserting)
	r, _ := scenarios.Sweep{Scenario: s, Proof: true}.Once(1, nil)
	if r.Outcome != scenarios.NotTested || !strings.Contains(r.Reason, "always dead code") {
		t.Errorf("%s: %s", r.Outcome, r.Reason)
	}
}
