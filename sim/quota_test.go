package sim_test

import (
	"testing"
	"time"

	"github.com/orrery-sim/orrery/sim"
)

// The times follow from Linux's sched-bwc.rst: each period of 100 ms grants the quota, and all threads share it.
func TestLimitCPU(t *testing.T) {
	const ms = time.Millisecond
	for _, c := range []struct {
		name               string
		limit              float64
		threads            int
		work, pause        time.Duration // a pause begins at 50 ms
		ends               time.Duration
		periods, throttled int
	}{
		{"within the quota", 0.2, 1, 20 * ms, 0, 20 * ms, 1, 0},
		{"three periods", 0.2, 1, 50 * ms, 0, 210 * ms, 3, 2},
		{"four threads spend one core in 25 ms", 1, 4, 30 * ms, 0, 105 * ms, 2, 1},
		{"a pause that ends while it is throttled", 0.2, 1, 30 * ms, 10 * ms, 110 * ms, 2, 1},
		{"a pause that outlasts the period", 0.2, 1, 30 * ms, 100 * ms, 160 * ms, 2, 1},
		{"a pause before the quota is spent", 0.6, 1, 70 * ms, 10 * ms, 110 * ms, 2, 1},
	} {
		w := sim.New(sim.Config{Seed: 1, Cores: c.threads})
		var ended time.Duration
		n := w.Node("a", func(p *sim.Proc) {
			for range c.threads {
				p.Go("thread", func(p *sim.Proc) {
					p.Work(c.work)
					ended = w.Now()
				})
			}
		})
		n.LimitCPU(c.limit)
		if c.pause > 0 {
			w.At(50*ms, "pause", n.Pause)
			w.At(50*ms+c.pause, "resume", n.Resume)
		}
		w.At(time.Second, "end", func() {})
		w.Run(time.Second)
		periods, throttled := n.Throttling()
		if ended.Round(time.Microsecond) != c.ends || periods != c.periods || throttled != c.throttled {
			t.Errorf("%s: ends at %v, throttled in %d of %d periods; expected %v, %d of %d",
				c.name, ended, throttled, periods, c.ends, c.throttled, c.periods)
		}
		used, available := n.CPUTime()
		if used != c.work*time.Duration(c.threads) || available != time.Duration(c.limit*float64(time.Second)) {
			t.Errorf("%s: used %v of %v", c.name, used, available)
		}
		w.Close()
	}
}

func TestDisable(t *testing.T) {
	w := sim.New(sim.Config{Seed: 1})
	defer w.Close()
	n := w.Node("a", func(*sim.Proc) {})
	first, second := n.Disable(), n.Disable()
	n.Kill()
	first()
	if n.Restart(); n.Up() {
		t.Error("a disabled node has started")
	}
	second()
	if n.Restart(); !n.Up() {
		t.Error("the node does not start again")
	}
}
