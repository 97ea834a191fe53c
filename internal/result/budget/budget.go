// Package budget ends a sweep after some real time.
package budget

import (
	"context"
	"fmt"
	"sync"
	"time"

	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/sim"
)

// A seed that still runs at the end is dropped. That must not hide a seed that would never end. So it fails as
// unknown if it has taken leastSuspect, and slower times as long as any finished seed.
const (
	leastSuspect = 5 * time.Second
	slower       = 10
)

// Limit returns a sweep that ends after some time from now. The sweep must not have the function Each.
func Limit(s scenarios.Sweep, within time.Duration) scenarios.Sweep {
	if within <= 0 || s.Each != nil {
		panic("budget: Limit needs a positive time, and a sweep without Each")
	}
	b := &budget{sweep: s, end: time.Now().Add(within)}
	s.Worker = func() (scenarios.Worker, error) {
		w, err := Start(b.sweep)
		return limited{w, b}, err
	}
	return s
}

// Start starts a worker of a sweep. Without s.Worker, it runs seeds in this process.
func Start(s scenarios.Sweep) (scenarios.Worker, error) {
	if s.Worker == nil {
		return inProcess{s}, nil
	}
	return s.Worker()
}

type inProcess struct{ scenarios.Sweep }

func (w inProcess) Run(ctx context.Context, seed uint64) (scenarios.Seed, bool) {
	w.Options.Context = ctx
	return w.One(seed, func() bool { return ctx.Err() != nil }, nil)
}

func (w inProcess) Close() {}

type budget struct {
	sweep scenarios.Sweep
	end   time.Time

	lock    sync.Mutex
	slowest time.Duration // of the finished seeds
}

type limited struct {
	scenarios.Worker
	*budget
}

func (w limited) Run(ctx context.Context, seed uint64) (scenarios.Seed, bool) {
	ctx, cancel := context.WithDeadline(ctx, w.end)
	defer cancel()
	if ctx.Err() != nil {
		return scenarios.Seed{}, false
	}
	began := time.Now()
	r, ok := w.Worker.Run(ctx, seed)
	took := time.Since(began)
	w.lock.Lock()
	defer w.lock.Unlock()
	if ok {
		w.slowest = max(w.slowest, took)
		return r, true
	}
	if time.Now().Before(w.end) || w.slowest == 0 || took < max(leastSuspect, slower*w.slowest) {
		return r, false
	}
	return scenarios.Seed{
		Seed: seed, Outcome: sim.Unknown.String(), Failed: true, Command: w.sweep.Command(seed),
		Reason: fmt.Sprintf("it had run for %.1fs when the time was over, and no other seed took more than %.1fs",
			took.Seconds(), w.slowest.Seconds()),
	}, true
}
