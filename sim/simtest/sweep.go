package simtest

import (
	"cmp"
	"fmt"
	"os"
	"os/signal"
	"runtime"
	"slices"
	"sync"
	"time"

	"github.com/orrery-sim/orrery/sim/record"
)

const (
	twiceEvery  = 20 // one seed in this many runs twice
	mostFailing = 3  // failures after which no more seeds start, without -sim.sweep
	mostShown   = 10 // failures printed in full
)

// sweep runs the seeds on all cores and reports the failures, lowest seeds first.
func (test *test) sweep() {
	test.t.Helper()
	s := &sweep{test: test, next: test.seeds.first, began: time.Now()}
	if deadline, ok := test.t.Deadline(); ok {
		s.deadline = deadline.Add(-min(10*time.Second, time.Until(deadline)/10)) // to print before go test kills the process
	}
	interrupted := make(chan os.Signal, 1)
	if *sweeping {
		signal.Notify(interrupted, os.Interrupt)
		defer signal.Stop(interrupted)
		defer s.progress(interrupted)()
	}
	var workers sync.WaitGroup
	for range min(uint64(runtime.GOMAXPROCS(0)), test.seeds.count()) {
		workers.Go(s.work)
	}
	workers.Wait()
	s.report()
}

// sweep is the state of a sweep. The mutex guards all of it.
type sweep struct {
	test     *test
	began    time.Time
	deadline time.Time // zero if go test has no timeout

	mu      sync.Mutex
	next    uint64 // seed
	done    uint64 // number of seeds
	stopped string // why seeds were left out; empty if none were
	late    bool   // the reason is the timeout of go test
	failed  []*T
	tested  evidence
}

// take returns the next seed to run.
func (s *sweep) take() (seed uint64, ok bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	switch {
	case s.stopped != "" || s.next > s.test.seeds.last || s.next < s.test.seeds.first:
		return 0, false
	case len(s.failed) >= mostFailing && !*sweeping:
		s.stopped = fmt.Sprintf("stopped after %d failures; -sim.sweep runs all seeds", len(s.failed))
		return 0, false
	case *within > 0 && s.next > s.test.seeds.first && time.Since(s.began) >= *within:
		return 0, false
	case !s.deadline.IsZero() && time.Now().After(s.deadline):
		s.late = true
		s.stopped = fmt.Sprintf("stopped before seed %d, shortly before the timeout of go test; go on with -sim.seeds=%d-%d, or raise -timeout",
			s.next, s.next, s.test.seeds.last)
		return 0, false
	}
	seed = s.next
	s.next += s.test.seeds.step
	return seed, true
}

// work runs seeds until none are left.
func (s *sweep) work() {
	for {
		seed, ok := s.take()
		if !ok {
			return
		}
		t := s.test.run(seed, nil, nil)
		if seed%twiceEvery == 1 && !t.Failed() {
			restore := record.Disturb()
			if again := s.test.second(seed, t.worlds); again.Failed() {
				t = again
			}
			restore()
		}
		t = s.test.tryCrashPoints(t)
		s.mu.Lock()
		s.done++
		s.tested.add(t)
		if t.Failed() {
			s.failed = append(s.failed, t)
			if *sweeping && len(s.failed) <= mostShown {
				fmt.Fprintf(os.Stderr, "%s\n", t.failure(""))
			}
		}
		s.mu.Unlock()
	}
}

// progress prints a line every few seconds, until the function it returns is called.
func (s *sweep) progress(interrupted <-chan os.Signal) (stop func()) {
	const every = 5 * time.Second
	done := make(chan bool)
	go func() {
		tick := time.NewTicker(every)
		defer tick.Stop()
		for {
			select {
			case <-done:
				return
			case <-interrupted:
				s.mu.Lock()
				s.stopped = fmt.Sprintf("interrupted; go on with -sim.seeds=%d-%d", s.next, s.test.seeds.last)
				s.mu.Unlock()
			case <-tick.C:
				fmt.Fprintf(os.Stderr, "%s: %s\n", s.test.t.Name(), s.summary())
			}
		}
	}()
	return func() { close(done) }
}

// summary says how many seeds were run, how fast, and how many failed.
func (s *sweep) summary() string {
	s.mu.Lock()
	defer s.mu.Unlock()
	rate := float64(s.done) / time.Since(s.began).Seconds()
	seeds := fmt.Sprintf("%d of %d", s.done, s.test.seeds.count())
	if s.test.seeds.last == endless {
		seeds = fmt.Sprint(s.done)
	}
	return fmt.Sprintf("%s seeds run, %.0f per second, %d failed", seeds, rate, len(s.failed))
}

// report reports the failures and whatever kept seeds from running.
func (s *sweep) report() {
	t := s.test.t
	t.Helper()
	switch text, fails := s.tested.verdict(s.done); {
	case fails:
		t.Error(text)
	case text != "" && len(s.failed) == 0:
		t.Log(text)
	}
	slices.SortFunc(s.failed, func(a, b *T) int { return cmp.Compare(a.seed, b.seed) })
	for i, failed := range s.failed {
		switch {
		case *sweeping && i < mostShown:
			t.Errorf("seed %d failed, see above", failed.seed)
		case i == 0:
			t.Error(failed.failure(s.test.story(failed)))
		case i < mostShown:
			t.Error(failed.failure(""))
		default:
			t.Errorf("reproduce: %s -sim.seed=%d", s.test.command, failed.seed)
		}
	}
	switch text := s.summary(); {
	case s.stopped != "" && (s.late || len(s.failed) > 0):
		t.Errorf("%s\n%s", text, s.stopped)
	case s.stopped != "":
		t.Skipf("%s\n%s", text, s.stopped)
	case len(s.failed) > 0 && s.done > 1:
		t.Error(text)
	case *sweeping || *within > 0:
		fmt.Fprintf(os.Stderr, "%s: %s\n", t.Name(), text)
	}
}
