package simtest

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/orrery-sim/orrery/faults"
	"github.com/orrery-sim/orrery/internal/search/points"
	"github.com/orrery-sim/orrery/sim"
)

// DenseStorm is [T.Storm] with several interrupting faults a second, of up to a quarter of d or 4 s each. Many of them
// follow a message, a disk operation or a [sim.Proc.Moment]. It finds rare bugs much sooner.
func (t *T) DenseStorm(d time.Duration, budget string) {
	t.Helper()
	w, storm := t.world(), t.storm(d, budget)
	storm.Dense, storm.MaxDuration = true, max(min(d/4, storm.MaxDuration), storm.MinDuration)
	if t.test.faults == nil && d > 0 {
		plan := w.faultPlan()
		before := len(plan.Drawn())
		plan.AddStorm(storm, w.Now()+d)
		defer func() { t.storms = append(t.storms, plan.Drawn()[before:]...) }() // also if the run fails
	}
	t.Advance(d)
	w.healed, w.asked, w.served = w.Now(), 0, 0
}

// Vary returns one of the values, drawn from the seed and the name. A failure prints it. Use it for the size of the
// cluster, latencies and settings, since many bugs hide behind a fixed value:
//
//	servers := simtest.Vary(t, "servers", 3, 3, 5)
func Vary[V any](t *T, name string, values ...V) V {
	t.Helper()
	if len(values) == 0 {
		t.Fatalf("Vary: %s has no values", name)
	}
	w := sim.New(sim.Config{Seed: t.seed})
	defer w.Close()
	value := sim.Pick(w.Rand("vary", name), values)
	if text := fmt.Sprintf("%s=%v", name, value); !slices.Contains(t.drawn, text) {
		t.drawn = append(t.drawn, text)
	}
	return value
}

// Fault adds a fault in the words of package faults. Times count from the start of the world. Without "at", the
// fault begins, or waits for its moment, from now on. The test fails if the moment never comes in most seeds.
//
//	t.Fault("after a sends Vote for 10ms: crash a")
func (t *T) Fault(line string) {
	t.Helper()
	f, err := faults.Parse(line)
	if err != nil {
		t.Fatalf("%s: %v", line, err)
	}
	if f.At == 0 {
		f.At = t.World().Now()
	}
	t.pending = append(slices.Clone(t.pending), f)
}

// CrashPoints repeats this seed, if it passes, once for each operation that changes the disk of a node. Each time, the
// node loses power right after that operation, or just before a sync ends, and boots 10 ms later. Call it before
// time passes, and keep the body short. The seed decides which unsynced data survives.
func (t *T) CrashPoints(node string) {
	t.Helper()
	if w := t.World(); w.Lookup(node) == nil || !faults.IsName(node) || w.Now() > 0 || len(t.worlds) > 1 {
		t.Fatalf("CrashPoints: expected a node %q in the only world, before time passes", node)
	}
	if t.crashing = node; t.test.faults == nil {
		points.Watch(t.World(), node, func(p points.Point) { t.points = append(t.points, p) })
	}
}

// tryCrashPoints returns the first repetition of a seed that fails, or else the seed itself.
func (test *test) tryCrashPoints(t *T) *T {
	if t.crashing == "" || t.failed || t.skipped || test.faults != nil {
		return t
	}
	if len(t.points) == 0 {
		t.failed, t.lines = true, append(t.lines, "CrashPoints: "+t.crashing+" never changes its disk")
	}
	for _, p := range t.points {
		with := *test
		with.faults = append(slices.Clone(t.storms), p.Fault)
		if again := with.run(t.seed, nil, nil); again.failed {
			again.lines = append(again.lines, "the power fails "+p.Text)
			return again
		}
	}
	return t
}

// writeSearch writes the drawn values and the last faults of a seed that failed.
func (t *T) writeSearch(b *strings.Builder) {
	const most = 15
	if len(t.drawn) > 0 {
		fmt.Fprintf(b, "drawn: %s\n", strings.Join(t.drawn, " "))
	}
	if len(t.storms) == 0 {
		return
	}
	b.WriteString("faults:\n")
	earlier := max(len(t.storms)-most, 0)
	if earlier > 0 {
		fmt.Fprintf(b, "... the last %d of %d; -sim.shrink finds those that matter\n", most, len(t.storms))
	}
	b.WriteString(t.storms[earlier:].String())
}
