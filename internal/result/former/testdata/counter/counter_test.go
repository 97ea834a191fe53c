package counter

import (
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/orrery-sim/orrery/sim"
	"github.com/orrery-sim/orrery/sim/simtest"
)

// Counter is a user's code. It knows nothing of simulations: it can keep what it is
// given, and answer.
type Counter struct {
	total int
	Save  func(total int) error
}

// Add is what users of the counter call.
func (c *Counter) Add(n int) (int, error) {
	if err := c.Save(c.total + n); err != nil {
		return 0, err
	}
	c.total += n
	return c.total, nil
}

// counterNode runs the counter on a simulated machine, with its disk.
func counterNode(p *sim.Proc) {
	f, err := p.Open("total")
	if err != nil {
		return
	}
	kept, err := f.ReadAll(p)
	if err != nil {
		return
	}
	c := Counter{total: strings.Count(string(kept), "+")}
	c.Save = func(int) error { return errors.Join(f.Append(p, []byte("+")), f.Sync(p)) }
	p.Serve(func(_ *sim.Proc, m sim.Message) (any, error) { return c.Add(m.Body.(int)) })
}

func TestCounter(t *testing.T) {
	simtest.Run(t, func(t *simtest.T) {
		w := t.New(sim.Config{})
		counter := w.Node("counter", counterNode)
		last := 0
		w.Client("alice", func(p *sim.Proc) {
			for range 20 {
				total, err := sim.Call[int](p, "counter", 1, 100*time.Millisecond)
				if err == nil && total <= last {
					p.Fail("kept", "counted %d, and before %d", total, last)
				}
				last = max(last, total)
			}
		})
		t.Advance(time.Duration(t.Seed()%20) * time.Millisecond)
		counter.Restart()          // what was not synced is lost
		t.Settle(10 * time.Second) // heal, then the client must come to an end
	})
}
