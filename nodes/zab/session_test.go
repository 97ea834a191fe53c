package zab

import (
	"testing"
	"time"

	"github.com/orrery-sim/orrery/checker"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/scenarios/workload"
	"github.com/orrery-sim/orrery/sim"
)

// TestExpiredSession pauses the holder of a lock. Neither its later beats nor a new leader may revive its session.
func TestExpiredSession(t *testing.T) {
	w := sim.New(sim.Config{Seed: 1})
	defer w.Close()
	sc := scenarios.NewCluster(w, System, []string{"n1", "n2", "n3"}, nil)
	place(sc)
	client := w.Client("c", func(p *sim.Proc) {
		s := of(sc).connect(p)
		acquire := func(key string, want checker.Outcome) {
			if _, got := s.Do(p, workload.Op{Name: "acquire", Key: key}, 2*time.Second); got != want {
				t.Errorf("at %v, acquire %s is %v, expected %v", w.Now(), key, got, want)
			}
		}
		acquire("a", checker.OutcomeOK)
		p.Sleep(9 * time.Second)
		acquire("b", checker.OutcomeFailed)
		acquire("a", checker.OutcomeOK) // in a new session, and the old one has left no key
		acquire("b", checker.OutcomeOK)
	})
	w.At(time.Second, "pause", client.Pause)
	w.At(5*time.Second, "resume", client.Resume)
	w.At(6*time.Second, "restart", func() { w.Lookup(sc.Role("leader")[0]).Restart() })
	if out := w.Run(20 * time.Second); !out.OK() {
		t.Fatal(out)
	}
}
