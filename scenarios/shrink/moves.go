package shrink

import (
	"fmt"
	"math/bits"
	"slices"
	"time"

	"github.com/orrery-sim/orrery/faults"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/sim"
)

// candidate returns the best run with a random change. No change adds a fault.
func (t *thinner) candidate() *scenarios.Scenario {
	return t.changed(func(c *scenarios.Scenario) {
		c.Faults, c.Settle = t.best.withoutEvents(), t.shortSettle(c.Settle)
		if len(c.Faults) == 0 {
			return
		}
		moves := []func(*scenarios.Scenario){ // a move that is listed twice is twice as likely
			t.dropSome, t.dropSome, t.dropSome, t.dropAlike, t.skipBeginning, t.skipBeginning, t.skipSome, t.merge, t.stretch,
		}
		if c.Driven() == nil {
			moves = append(moves, t.dropServers, t.skipEnd, t.writeMore)
		}
		sim.Pick(t.rand, moves)(c)
		switch tried := t.seen[string(c.YAML())]; {
		case t.c.Seeds >= 0 && (tried && t.rand.Bool(0.6) || t.rand.Bool(0.2)):
			c.Seed = new(t.freshSeed())
		case tried && len(c.Faults) > 0:
			t.stretch(c) // another future of the same past
		}
	})
}

// excerpt returns a run with only the last n faults of the best run. Before them, it keeps the latest fault of each
// target, because a restart sets the phase of a server's timers.
func (t *thinner) excerpt(n int) *scenarios.Scenario {
	return t.changed(func(c *scenarios.Scenario) {
		c.Faults, c.Settle = t.best.withoutEvents(), t.shortSettle(c.Settle)
		if len(c.Faults) == 0 {
			return
		}
		first := max(len(c.Faults)-n, 0)
		at, hit := c.Faults[first].At, map[string]bool{}
		for i := first - 1; i >= 0; i-- {
			f := c.Faults[i]
			a, _ := f.Step.(faults.Action)
			if f.At+f.For <= at && (hit[a.Target.String()] || len(a.Target.Groups) != 1) {
				c.Faults = slices.Delete(c.Faults, i, i+1)
			}
			hit[a.Target.String()] = true
		}
	})
}

// withoutCalm shortens a period without new faults that takes half of the run. It returns nil if there is none.
func (t *thinner) withoutCalm() *scenarios.Scenario {
	const grid, long = 100 * time.Millisecond, 3 * time.Second
	c := t.changed(func(c *scenarios.Scenario) { c.Faults = t.best.withoutEvents() })
	from := time.Duration(0)
	for _, f := range c.Faults {
		if gap := f.At - from; gap > max(long, c.Run/2) && c.Driven() == nil {
			skipped := (gap - t.rand.Duration(grid, long)).Truncate(grid) // most timers keep their phase
			resize(c, from, f.At, gap-skipped)
			if t.c.Seeds >= 0 {
				c.Seed = new(t.freshSeed())
			}
			return c
		}
		from = f.At
	}
	return nil
}

// upTo draws a number from 1 to n. Each order of magnitude is about equally likely.
func (t *thinner) upTo(n int) int { return 1 + t.rand.IntN(n>>t.rand.IntN(bits.Len(uint(n)))) }

// dropSome removes consecutive faults.
func (t *thinner) dropSome(c *scenarios.Scenario) {
	n := t.upTo((len(c.Faults) + 1) / 2)
	places := len(c.Faults) - n + 1
	i := max(t.rand.IntN(places), t.rand.IntN(places)) // a late change disturbs less
	c.Faults = slices.Delete(c.Faults, i, i+n)
}

// dropAlike removes all faults with one action, or with one target.
func (t *thinner) dropAlike(c *scenarios.Scenario) {
	byTarget := t.rand.Bool(0.3)
	kind := func(f faults.Fault) string {
		a, _ := f.Step.(faults.Action) // combined faults are one kind
		if byTarget {
			return a.Target.String()
		}
		return a.Name
	}
	dropped := kind(sim.Pick(t.rand, c.Faults))
	c.Faults = slices.DeleteFunc(c.Faults, func(f faults.Fault) bool { return kind(f) == dropped })
}

// smallCluster is the smallest one that survives the loss of a server.
const smallCluster = 3

// dropServers keeps a few random servers with their faults.
func (t *thinner) dropServers(c *scenarios.Scenario) {
	if c.Nodes <= smallCluster || c.System.Names != nil {
		t.dropSome(c)
		return
	}
	order := t.rand.Perm(c.Nodes)
	c.Nodes = max(smallCluster, c.System.MinNodes)
	slices.Sort(order[:c.Nodes]) // numbers often break ties in elections
	numbers := map[string]int{}  // the new ones
	for i, n := range order {
		numbers[fmt.Sprint("n", n+1)] = i + 1
	}
	rename := func(term faults.Term) (faults.Term, bool) {
		n, isServer := numbers[term.Name]
		if isServer {
			term.Name = fmt.Sprint("n", n)
		}
		return term, n <= c.Nodes
	}
	var kept faults.Schedule
	for _, f := range c.Faults {
		aimless := false
		f.Step = mapActs(f.Step, func(a faults.Action) faults.Action {
			a = mapTerms(a, rename)
			aimless = aimless || slices.ContainsFunc(a.Target.Groups, func(g faults.Selection) bool { return len(g) == 0 })
			return a
		})
		if !aimless {
			kept = append(kept, f)
		}
	}
	c.Faults = kept
}

// skipBeginning keeps the last faults, and begins them soon after the start.
func (t *thinner) skipBeginning(c *scenarios.Scenario) {
	t.beginAt(c, c.Faults[len(c.Faults)-t.upTo(len(c.Faults))].At)
}

func (t *thinner) beginAt(c *scenarios.Scenario, to time.Duration) {
	const longestWarmUp = 3 * time.Second
	from := t.rand.Duration(0, min(to, longestWarmUp))
	if c.Driven() != nil { // the test may not expect earlier faults
		from = max(from, c.Faults[0].At)
	}
	c.Faults = slices.DeleteFunc(c.Faults, func(f faults.Fault) bool { return f.At < to && f.At+f.For <= to })
	resize(c, from, to, 0)
}

// skipSome removes consecutive faults with their time.
func (t *thinner) skipSome(c *scenarios.Scenario) {
	i := t.rand.IntN(len(c.Faults))
	j := min(i+t.upTo(len(c.Faults)), len(c.Faults)-1)
	resize(c, c.Faults[i].At, c.Faults[j].At, 0)
}

// skipEnd ends the faults earlier, for checks that do not say when they failed.
func (t *thinner) skipEnd(c *scenarios.Scenario) {
	if t.best.failedAt < c.Run {
		t.dropSome(c)
		return
	}
	cutAt(c, c.Faults[len(c.Faults)-t.upTo(len(c.Faults))].At.Truncate(time.Millisecond), c.Settle)
}

// writeMore lowers the share of reads, so that a fault meets a write in flight more often.
func (t *thinner) writeMore(c *scenarios.Scenario) {
	const even = 0.5
	if c.Workload.Reads <= even {
		t.dropSome(c)
		return
	}
	c.Workload.Reads = even
}

// merge replaces two consecutive faults with the same target by a long one.
func (t *thinner) merge(c *scenarios.Scenario) {
	for _, i := range t.rand.Perm(len(c.Faults) - 1) {
		f, next := &c.Faults[i], c.Faults[i+1]
		if isPlain(*f) && isPlain(next) && f.For > 0 && next.For > 0 &&
			f.Step.(faults.Action).Target.String() == next.Step.(faults.Action).Target.String() {
			f.For = max(f.For, next.At+next.For-f.At)
			f.Step = sim.Pick(t.rand, []faults.Step{f.Step, next.Step})
			c.Faults = slices.Delete(c.Faults, i+1, i+2)
			return
		}
	}
	t.dropSome(c)
}

// stretch makes the time between two consecutive beginnings or ends of faults longer or shorter.
func (t *thinner) stretch(c *scenarios.Scenario) {
	times := []time.Duration{c.Run}
	for _, f := range c.Faults {
		times = append(times, f.At, min(f.At+f.For, c.Run))
	}
	slices.Sort(times)
	i := t.rand.IntN(len(times) - 1)
	gap := times[i+1] - times[i]
	room := max(t.length-c.Run, 0)
	resize(c, times[i], times[i+1], t.rand.Duration(gap/4, gap+min(gap, room)).Truncate(time.Microsecond))
}

// resize gives a period another length, and moves all later times. Faults that lose all their time are removed.
// It creates no overlap of faults, which could exceed the budget of a storm.
func resize(c *scenarios.Scenario, from, to, length time.Duration) {
	move := func(at time.Duration) time.Duration {
		if at >= to {
			return at - to + from + length
		}
		return min(at, from+length)
	}
	var kept faults.Schedule
	for _, f := range c.Faults {
		if f.At >= from+length && f.At < to && f.At+f.For <= to {
			continue
		}
		f.At, f.For = move(f.At), move(f.At+f.For)-move(f.At)
		if f.Until.Time > 0 {
			f.Until.Time = move(f.Until.Time)
		}
		kept = append(kept, f)
	}
	if c.Faults = kept; c.Driven() == nil {
		c.Run = (move(c.Run) + time.Millisecond - 1).Truncate(time.Millisecond)
	}
}
