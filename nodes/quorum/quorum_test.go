package quorum

import (
	"fmt"
	"math"
	"strings"
	"testing"
	"time"

	"github.com/orrery-sim/orrery/checker"
	"github.com/orrery-sim/orrery/nodes/kit"
	"github.com/orrery-sim/orrery/nodes/systest"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/scenarios/workload"
	"github.com/orrery-sim/orrery/sim"
)

func TestSystem(t *testing.T) { systest.Check(t, System) }

// TestPartialWrite writes while two of three replicas refuse connections. The third one keeps the value, and later
// reads return it. The client must therefore not conclude that the write had no effect.
func TestPartialWrite(t *testing.T) {
	w := sim.New(sim.Config{Seed: 1})
	cl := assemble(scenarios.NewCluster(w, System, []string{"n1", "n2", "n3"}, nil), kit.Settings[settings](nil))
	w.Client("c", func(p *sim.Proc) {
		client := cl.connect(p)
		for _, name := range cl.names {
			if name != client.Server() {
				w.Lookup(name).Kill()
			}
		}
		_, outcome := client.Do(p, workload.Op{Name: "write", Key: "k", Input: checker.Int(1)}, time.Second)
		if outcome != checker.OutcomeUnknown {
			t.Errorf("the write ended as %v, expected %v", outcome, checker.OutcomeUnknown)
		}
	})
	if out := w.Run(10 * time.Second); out.Status != sim.OK {
		t.Fatal(out)
	}
	w.Close()
}

// TestStaleness compares the share of reads that return the last write with the published one, as a function of
// the time since that write was acknowledged (Bailis et al., "Probabilistically Bounded Staleness for Practical
// Partial Quorums", VLDB 2012, section 5.3).
func TestStaleness(t *testing.T) {
	const trials = 4000
	for _, c := range []struct {
		delays      string
		after       time.Duration
		want, error float64
	}{
		{"lnkd-disk", 0, 0.439, 0.03},
		{"lnkd-disk", 45500 * time.Microsecond, 0.999, 0.001},
		{"lnkd-ssd", 0, 0.974, 0.01},
		{"lnkd-ssd", 1850 * time.Microsecond, 0.999, 0.0015},
	} {
		fresh := 0
		w := sim.New(sim.Config{Seed: 1, Link: sim.Link{Latency: sim.Constant(time.Nanosecond)}})
		s := kit.Settings[settings](scenarios.Values{"r": "1", "w": "1", "read-repair": "false", "repair": "0s", "work": "0s", "fsync": "1us", "delays": c.delays})
		cl := assemble(scenarios.NewCluster(w, System, []string{"n1", "n2", "n3"}, nil), s)
		w.Client("c", func(p *sim.Proc) {
			client := cl.connect(p)
			for i := range trials {
				value := checker.Int(int64(i))
				client.Do(p, workload.Op{Name: "write", Key: "k", Input: value}, time.Second)
				p.Sleep(c.after)
				if got, _ := client.Do(p, workload.Op{Name: "read", Key: "k"}, time.Second); got == value {
					fresh++
				}
				p.Sleep(200 * time.Millisecond)
			}
		})
		if out := w.Run(time.Hour); out.Status != sim.OK {
			t.Fatal(out)
		}
		w.Close()
		share := float64(fresh) / trials
		text := fmt.Sprintf("%s, %v after the write: %.1f%% of the reads return it, published: %.1f%%", c.delays, c.after, 100*share, 100*c.want)
		if t.Log(text); math.Abs(share-c.want) > c.error {
			t.Error(text)
		}
	}
}

func TestUnionNeedsSets(t *testing.T) {
	sc, err := System.Scenario("calm")
	if err != nil {
		t.Fatal(err)
	}
	_, err = scenarios.NewRun(sc, scenarios.Options{Knobs: scenarios.Values{"merge": "union"}})
	if err == nil || !strings.Contains(err.Error(), "union needs the workload set") {
		t.Errorf("the error is %v", err)
	}
}

// TestReadsOfSets checks that reads of sets are stale with small quorums, and only then.
func TestReadsOfSets(t *testing.T) {
	for size, want := range map[string]string{"1": "violated", "2": "ok"} {
		sc, err := System.Scenario("carts-stale")
		if err != nil {
			t.Fatal(err)
		}
		sc.Checks = []string{"reads-last-write"}
		r, err := scenarios.NewRun(sc, scenarios.Options{Seed: 1, Knobs: scenarios.Values{"r": size, "w": size}})
		if err != nil {
			t.Fatal(err)
		}
		if report := r.Execute(nil); report.Status != want {
			t.Errorf("r = w = %s: %s, expected %s: %s", size, report.Status, want, report.Reason)
		}
		r.Close()
	}
}
