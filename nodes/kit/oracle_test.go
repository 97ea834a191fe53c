package kit

import (
	"testing"
	"time"

	"github.com/orrery-sim/orrery/scenarios/workload"
	"github.com/orrery-sim/orrery/sim"
)

// TestOracleForgets checks that the oracle's memory does not grow with the logs, and that it still
// notices a leader that has lost them.
func TestOracleForgets(t *testing.T) {
	w := sim.New(sim.Config{})
	defer w.Close()
	const writes, keep = 20_000, 10
	o := NewOracle()
	for _, name := range []string{"n1", "n2"} {
		w.Node(name, func(p *sim.Proc) {
			r := OpenReplica(p, o, keep)
			r.Accept(p, 1, "n1")
			for i := range uint64(writes) {
				at := Position{1, i + 1}
				r.Append(p, Entry{Position: at, Command: Command{"c", i + 1, workload.Op{Name: "write", Key: "x"}}})
				r.Sync(p)
				r.Apply(p, r.Length)
				if name == "n1" {
					o.Acknowledge(p, at)
				}
			}
			if name == "n1" {
				r.Lead(p)
				if lost := o.Lost(); len(lost) != 0 {
					p.Fail("lost", "%v", lost)
				}
				r.Truncate(p, 0)
				if len(o.Lost()) == 0 {
					p.Fail("lost", "the leader has an empty log, but no acknowledged write is lost")
				}
			}
		})
	}
	if out := w.Run(time.Hour); !out.OK() {
		t.Fatal(out)
	}
	if n := max(len(o.entries), len(o.states), len(o.acked)); n > writes/2 {
		t.Errorf("the oracle remembers %d entries, %d states and %d of %d acknowledged writes",
			len(o.entries), len(o.states), len(o.acked), writes)
	}
}

// TestLateCommit commits an entry of epoch 1 in a later epoch. Only leaders from then on must have it, whether they are
// elected before or after the commit.
func TestLateCommit(t *testing.T) {
	for _, c := range []struct {
		commits, leads uint64
		ok             bool
	}{{3, 2, true}, {1, 2, false}, {3, 3, false}, {3, 4, false}} {
		for _, elected := range []time.Duration{0, 2 * time.Second} {
			w, o := sim.New(sim.Config{}), NewOracle()
			o.Enforce(LeaderCompleteness.As("complete", ""))
			w.Node("n1", func(p *sim.Proc) {
				r := OpenReplica(p, o, 10)
				r.Append(p, Entry{Position: Position{1, 1}})
				r.Accept(p, c.commits, "")
				p.Sleep(time.Second)
				r.Apply(p, 1)
			})
			w.Node("n2", func(p *sim.Proc) {
				r := OpenReplica(p, o, 10)
				p.Sleep(elected)
				r.Accept(p, c.leads, "n2")
				r.Lead(p)
			})
			if out := w.Run(time.Minute); out.OK() != c.ok {
				t.Errorf("%+v, elected at %v: %v", c, elected, out)
			}
			w.Close()
		}
	}
}
