package policy

import (
	"math"
	"slices"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/orrery-sim/orrery/sim"
)

// The gate agrees with a model that sorts everything: the most important requests run first, those that
// came first among equals, and no rejected request was more important than one that waits.
func TestGate(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		g := &Gate{Concurrency: rapid.IntRange(1, 3).Draw(t, "concurrency"), Queue: rapid.IntRange(0, 4).Draw(t, "queue")}
		type request struct{ priority, number int }
		var waiting, admitted, shed []request
		running, number := 0, 0
		for range rapid.IntRange(1, 60).Draw(t, "length") {
			admitted, shed = nil, nil
			if rapid.Bool().Draw(t, "enter") {
				number++
				r := request{rapid.IntRange(0, 2).Draw(t, "priority"), number}
				full := running == g.Concurrency
				g.Enter(r.priority, func(ok bool) {
					if waiting = slices.DeleteFunc(waiting, func(w request) bool { return w == r }); ok {
						admitted, running = append(admitted, r), running+1
					} else {
						shed = append(shed, r)
					}
				})
				if len(admitted) == 0 && !slices.Contains(shed, r) {
					waiting = append(waiting, r)
				}
				if full == (len(admitted) > 0) || len(shed) > 0 && (!full || len(waiting) != g.Queue) {
					t.Fatalf("admitted %v, rejected %v with %d running and %d waiting", admitted, shed, running, len(waiting))
				}
			} else if running > 0 {
				running--
				g.Leave()
			}
			for _, w := range waiting {
				for _, s := range shed {
					if s.priority > w.priority || s.priority == w.priority && s.number < w.number {
						t.Fatalf("rejected %v while %v waits", s, w)
					}
				}
				for _, a := range admitted {
					if a.priority < w.priority || a.priority == w.priority && a.number > w.number {
						t.Fatalf("admitted %v while %v waits", a, w)
					}
				}
			}
			if running > g.Concurrency || len(waiting) > g.Queue || running < g.Concurrency && len(waiting) > 0 {
				t.Fatalf("%d running, %d waiting, limits %d and %d", running, len(waiting), g.Concurrency, g.Queue)
			}
		}
	})
}

// Requests wait for a place, the important ones for less time.
func TestGateWaits(t *testing.T) {
	w := sim.New(sim.Config{Checking: true})
	defer w.Close()
	w.Client("c", func(p *sim.Proc) {
		g, order := &Gate{Concurrency: 1, Queue: 2}, ""
		for _, r := range []struct {
			name     string
			priority int
		}{{"a", 0}, {"b", 0}, {"c", 0}, {"d", 1}} {
			p.Go(r.name, func(p *sim.Proc) {
				if !g.Wait(p, r.priority) {
					order += "-" + r.name
					return
				}
				p.Sleep(time.Millisecond)
				order += "+" + r.name
				g.Leave()
			})
			p.Sleep(time.Microsecond)
		}
		p.Sleep(time.Second)
		if order != "-c+a+d+b" {
			t.Errorf("order %s, expected -c+a+d+b", order)
		}
	})
	w.Run(time.Minute)
}

// If a service accepts a fixed number of requests per second, a caller with K=2 sends at most twice as
// many, however many it has.
func TestThrottle(t *testing.T) {
	rand := sim.New(sim.Config{}).Rand("test", "throttle")
	for _, c := range []struct{ requests, capacity, sent int }{{100, 200, 100}, {150, 100, 150}, {400, 100, 200}, {2000, 100, 200}} {
		throttle, sent := NewThrottle(2), 0
		const seconds, settled = 600, 300
		for s := range seconds {
			room := c.capacity
			for i := range c.requests {
				now := time.Duration(s)*time.Second + time.Duration(i)*time.Second/time.Duration(c.requests)
				if !throttle.Allow(now, rand) {
					continue
				}
				if s >= settled {
					sent++
				}
				if room > 0 {
					throttle.Accepted(now)
					room--
				}
			}
		}
		if got, want := float64(sent)/(seconds-settled), float64(c.sent); math.Abs(got-want) > 0.05*want {
			t.Errorf("%d requests/s for a capacity of %d/s: sends %.0f/s, expected %.0f/s", c.requests, c.capacity, got, want)
		}
	}
}

// The formula of the book: max(0, (requests - K x accepts) / (requests + 1)).
func TestThrottleFormula(t *testing.T) {
	for _, c := range []struct {
		requests, accepts int
		want              float64
	}{{0, 0, 0}, {99, 0, 0.99}, {99, 50, 0}, {99, 10, 0.79}} {
		throttle := NewThrottle(2)
		throttle.recent.add(0, throttle.window, c.requests, c.accepts)
		if got := throttle.rejects(0); math.Abs(got-c.want) > 1e-12 {
			t.Errorf("%d requests, %d accepted: rejects %v, expected %v", c.requests, c.accepts, got, c.want)
		}
	}
}
