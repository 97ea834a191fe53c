package simtest

import (
	"fmt"
	"path/filepath"
	"regexp"
	"runtime"
	"runtime/debug"
	"strings"
	"testing"
	"time"

	"github.com/orrery-sim/orrery/checker"
	"github.com/orrery-sim/orrery/faults"
	"github.com/orrery-sim/orrery/internal/base/escape"
	"github.com/orrery-sim/orrery/internal/search/points"
	"github.com/orrery-sim/orrery/sim"
	"github.com/orrery-sim/orrery/sim/record"
)

// T is the test of one seed. It has the methods of [testing.T], except that a failure
// ends this seed only.
type T struct {
	testing.TB // of the test that called Run; T overrides the methods that report
	test       *test
	seed       uint64
	worlds     []*world
	earlier    []*world       // of the first run, in the second run of a seed
	outside    func(f func()) // see sim.Config
	logs       []*Log
	ops        []checker.Operation // of all logs, in the order of their calls
	storms     faults.Schedule     // of all storms
	pending    faults.Schedule     // not installed yet
	drive      *Attempt            // nil unless a tool drives the test
	hit        faults.Hit          // by the storms, once the seed is judged
	outage     bool                // clients need not be served
	drawn      []string            // by Vary
	crashing   string              // the node of CrashPoints, or ""
	points     []points.Point      // of that node

	assertions map[string]int // how often each was reached
	chances    map[string]int // of each check to fail
	untested   string         // why no check had one
	missed     []string       // moments that never came

	failed, skipped bool
	differs         bool                // from the first run of the seed
	wrong           []checker.Operation // the operation with a wrong answer, if any, and those that contradict it
	lines           []string            // reported
	cleanups        []func()
	helpers         map[string]bool
}

// run runs the body with a seed, in a new goroutine, because FailNow ends the goroutine.
func (test *test) run(seed uint64, earlier []*world, calls chan<- func()) *T {
	t := test.one(seed)
	t.earlier = earlier
	if calls != nil {
		t.outside = outside(calls)
	}
	done := make(chan bool)
	go func() {
		defer close(done)
		t.execute()
	}()
	<-done
	return t
}

// one returns the test of a seed that has not run yet.
func (test *test) one(seed uint64) *T {
	return &T{TB: test.t, test: test, seed: seed, helpers: map[string]bool{}, storms: test.faults, pending: test.faults}
}

// execute runs the body, judges it, and frees its worlds.
func (t *T) execute() {
	defer t.close()
	defer func() {
		if wrong := recover(); wrong != nil {
			t.report(fmt.Sprintf("panic: %v\n%s", wrong, debug.Stack()))
			t.failed = true
		}
	}()
	t.test.body(t)
	if !t.failed && !t.skipped {
		t.judge()
	}
}

// judge checks the answers that clients got, after the body has returned. It clears the latest
// events, because they do not explain such a failure.
func (t *T) judge() {
	fail := func(text string) {
		t.failed = true
		t.lines = append(t.lines, strings.TrimSpace(text))
		for _, w := range t.worlds {
			w.last = nil
		}
	}
	for _, l := range t.logs {
		if text, wrong := l.judge(); text != "" {
			fail(text)
			t.wrong = wrong
		}
	}
	for _, w := range t.worlds {
		if text := w.outage(); text != "" && !t.outage && !t.failed {
			fail(text)
		}
	}
	for _, l := range t.logs {
		if text := l.unreadable(); text != "" && !t.failed {
			fail(text)
		}
	}
	t.weigh()
	t.compare()
}

func (t *T) close() {
	if t.drive == nil { // a tool may still read the worlds
		t.closeWorlds()
	}
	for i := len(t.cleanups) - 1; i >= 0; i-- {
		t.cleanups[i]()
	}
}

func (t *T) closeWorlds() {
	for _, w := range t.worlds {
		if !t.failed {
			w.last = nil
		}
		_, ended := w.Ended()
		w.Close()
		if out, _ := w.Ended(); !ended && out.Status == sim.Stuck { // a deferred function
			t.failed = true
			t.lines = append(t.lines, out.String()+indented(out.Stack))
		}
	}
}

// Seed returns the seed of this run.
func (t *T) Seed() uint64 { return t.seed }

// New creates a world with the run's seed. The test closes it. If there are several
// worlds, Advance, Until, Storm, Heal and Settle act on the latest.
func (t *T) New(config sim.Config) *sim.World {
	config.Seed, config.Checking, config.Outside = t.seed, true, t.outside
	w := &world{World: sim.New(config), t: t}
	if n := len(t.worlds); t.earlier == nil && t.seed%twiceEvery == 1 {
		w.trail = record.NewTrail(w.World, nil)
	} else if n < len(t.earlier) {
		w.trail = record.NewTrail(w.World, t.earlier[n].trail)
	}
	w.Observe(w)
	t.worlds = append(t.worlds, w)
	return w.World
}

// World returns the latest world that New created.
func (t *T) World() *sim.World { return t.world().World }

func (t *T) world() *world {
	if len(t.worlds) == 0 {
		panic("simtest: there is no world yet: call New first")
	}
	return t.worlds[len(t.worlds)-1]
}

// Advance lets virtual time pass. If the run ends within that time, the test fails.
func (t *T) Advance(d time.Duration) {
	t.Helper()
	t.drive.begin(t)
	w := t.World()
	t.schedule(w.Now() + d)
	for end := w.Now() + d; ; {
		step := end - w.Now()
		if t.drive != nil {
			step = min(step, time.Second) // between two steps, the tool may stop the run
		}
		t.must(w.Run(step))
		if w.Now() >= end {
			return
		}
		t.drive.check(t)
	}
}

// Until lets virtual time pass until the condition holds. If it does not hold within d,
// the test fails.
func (t *T) Until(condition func() bool, d time.Duration) {
	t.Helper()
	t.drive.begin(t)
	t.schedule(t.World().Now() + d)
	t.must(t.World().RunUntil(condition, d))
}

// Heal undoes every fault in force, see [sim.World.Heal].
func (t *T) Heal() {
	w := t.world()
	w.Heal()
	w.healed, w.asked, w.served = w.Now(), 0, 0
}

// Settle undoes every fault and lets time pass until all clients have ended. If one has
// not ended within d, the test fails.
func (t *T) Settle(d time.Duration) {
	t.Helper()
	t.drive.begin(t)
	t.Heal()
	w := t.World()
	t.schedule(w.Now() + d)
	t.must(w.RunUntil(func() bool { return w.ClientsLeft() == 0 }, d))
}

// AllowOutage turns off the check that clients are served: the test shows an outage.
func (t *T) AllowOutage() { t.outage = true }

func (t *T) must(out sim.Outcome) {
	t.Helper()
	if out.OK() {
		return
	}
	if t.drive != nil {
		t.drive.out = out
	}
	t.Fatalf("%v%s", out, indented(out.Stack))
}

func indented(stack string) string {
	if stack == "" {
		return ""
	}
	return "\n\t" + strings.ReplaceAll(strings.TrimSpace(stack), "\n", "\n\t")
}

// failure returns the text that is printed for a seed that failed.
func (t *T) failure(story string) string {
	var b strings.Builder
	fmt.Fprintf(&b, "seed %d failed:\n%s", t.seed, story)
	for _, line := range t.lines {
		fmt.Fprintln(&b, line)
	}
	for _, w := range t.worlds {
		if len(w.last) == 0 || t.differs {
			continue
		}
		b.WriteString("the last events:\n")
		for i := range w.last {
			fmt.Fprintln(&b, record.Line(&w.last[i]))
		}
	}
	t.writeSearch(&b)
	fmt.Fprintf(&b, "reproduce: %s", record.Stamped(t.command()))
	return escape.Text(b.String())
}

// command repeats this seed.
func (t *T) command() string {
	c := fmt.Sprintf("%s -sim.seed=%d", t.test.command, t.seed)
	if t.test.faults != nil {
		c += " -sim.faults=" + quote(strings.ReplaceAll(t.test.faults.String(), "\n", "; "))
	}
	return c
}

// The methods of testing.TB that report.

// report records a line with the place in the test that reported it.
func (t *T) report(text string) { t.lines = append(t.lines, t.place()+text) }

// place is file:line of the innermost caller that is neither in this package, nor in the kernel, nor a
// helper.
func (t *T) place() string {
	pcs := make([]uintptr, 64)
	frames := runtime.CallersFrames(pcs[:runtime.Callers(3, pcs)])
	for {
		f, more := frames.Next()
		if !kernelFunction.MatchString(f.Function) && !t.helpers[f.Function] {
			return fmt.Sprintf("%s:%d: ", filepath.Base(f.File), f.Line)
		}
		if !more {
			return ""
		}
	}
}

var kernelFunction = regexp.MustCompile(`^$|/simtest\.|/orrery/sim\.|^runtime\.|^iter\.`)

// Helper marks the calling function as a helper, see [testing.T.Helper].
func (t *T) Helper() {
	if pc, _, _, ok := runtime.Caller(1); ok {
		t.helpers[runtime.FuncForPC(pc).Name()] = true
	}
}

// Log records text that is printed if the seed fails.
func (t *T) Log(args ...any) { t.report(strings.TrimSuffix(fmt.Sprintln(args...), "\n")) }

// Logf is Log with a format.
func (t *T) Logf(format string, args ...any) { t.report(fmt.Sprintf(format, args...)) }

// Error is Log and Fail.
func (t *T) Error(args ...any) { t.Log(args...); t.failed = true }

// Errorf is Logf and Fail.
func (t *T) Errorf(format string, args ...any) { t.Logf(format, args...); t.failed = true }

// Fatal is Log and FailNow.
func (t *T) Fatal(args ...any) { t.Log(args...); t.FailNow() }

// Fatalf is Logf and FailNow.
func (t *T) Fatalf(format string, args ...any) { t.Logf(format, args...); t.FailNow() }

// Fail marks the seed as failed and goes on.
func (t *T) Fail() { t.failed = true }

// FailNow marks the seed as failed and ends it.
func (t *T) FailNow() { t.failed = true; runtime.Goexit() }

// Failed reports whether the seed has failed.
func (t *T) Failed() bool { return t.failed }

// Skip ends this seed without a verdict.
func (t *T) Skip(args ...any) { t.Log(args...); t.SkipNow() }

// Skipf is Skip with a format.
func (t *T) Skipf(format string, args ...any) { t.Logf(format, args...); t.SkipNow() }

// SkipNow is Skip without text.
func (t *T) SkipNow() { t.skipped = true; runtime.Goexit() }

// Skipped reports whether the seed was skipped.
func (t *T) Skipped() bool { return t.skipped }

// Cleanup calls f when the seed has ended, the last function first.
func (t *T) Cleanup(f func()) { t.cleanups = append(t.cleanups, f) }
