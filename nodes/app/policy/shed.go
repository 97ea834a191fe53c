package policy

import (
	"time"

	"github.com/orrery-sim/orrery/sim"
)

// A Gate limits the requests that a replica works on at the same time. Others wait in a queue. If the
// queue is full, the least important request is rejected: the new one or one that already waits.
type Gate struct {
	Concurrency int // requests in progress; 0: no limit
	Queue       int // requests that may wait; -1: no limit

	Running int
	waiting []*ticket // the next one first
}

// A ticket is a request that waits at a gate.
type ticket struct {
	priority int
	decide   func(admitted bool)
}

// Waiting returns the number of requests that wait.
func (g *Gate) Waiting() int { return len(g.waiting) }

// Enter calls decide exactly once: at once, or later when the request leaves the queue. An admitted
// request must call Leave when it is done. A higher priority is more important. Requests with equal
// priorities run in the order of their arrival.
func (g *Gate) Enter(priority int, decide func(admitted bool)) {
	if g.Concurrency == 0 || g.Running < g.Concurrency {
		g.Running++
		decide(true)
		return
	}
	i := len(g.waiting)
	for i > 0 && g.waiting[i-1].priority < priority {
		i--
	}
	g.waiting = append(g.waiting, nil)
	copy(g.waiting[i+1:], g.waiting[i:])
	g.waiting[i] = &ticket{priority, decide}
	if last := len(g.waiting) - 1; g.Queue >= 0 && last >= g.Queue {
		shed := g.waiting[last]
		g.waiting = g.waiting[:last]
		shed.decide(false)
	}
}

// Leave admits the next request that waits.
func (g *Gate) Leave() {
	if len(g.waiting) == 0 {
		g.Running--
		return
	}
	next := g.waiting[0]
	g.waiting = g.waiting[1:]
	next.decide(true)
}

// Wait blocks until the request may run. It returns false if the request is rejected.
func (g *Gate) Wait(p *sim.Proc, priority int) bool {
	var decided sim.Cond
	waits, admitted := true, false
	g.Enter(priority, func(ok bool) {
		waits, admitted = false, ok
		decided.Signal()
	})
	for waits {
		decided.Wait(p)
	}
	return admitted
}

// A Throttle makes a caller reject a part of its own requests while the service rejects many, because
// rejecting costs the service CPU time too (Google, "Site Reliability Engineering", chapter 21).
type Throttle struct {
	k      float64       // the caller sends up to this many times what the service accepts; Google: 2
	window time.Duration // Google: 2 minutes
	recent recent        // requests, and those that were accepted
}

// NewThrottle returns a throttle with Google's window.
func NewThrottle(k float64) *Throttle { return &Throttle{k: k, window: 2 * time.Minute} }

// Allow reports whether a request may be sent.
func (t *Throttle) Allow(now time.Duration, rand *sim.Rand) bool {
	p := t.rejects(now)
	t.recent.add(now, t.window, 1, 0)
	return p == 0 || rand.Float64() >= p
}

// rejects returns the probability that the next request is rejected here.
func (t *Throttle) rejects(now time.Duration) float64 {
	requests, accepts := t.recent.sum(now, t.window)
	return max(0, (float64(requests)-float64(t.k*float64(accepts)))/float64(requests+1))
}

// Accepted records that the service has accepted a request, even if the request failed later.
func (t *Throttle) Accepted(now time.Duration) { t.recent.add(now, t.window, 0, 1) }
