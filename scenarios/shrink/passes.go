package shrink

import (
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/orrery-sim/orrery/faults"
	"github.com/orrery-sim/orrery/internal/search/stalls"
	"github.com/orrery-sim/orrery/scenarios"
)

// shrink thins a long schedule first, and a short one only if the other steps leave too much.
func (s *search) shrink() {
	s.try(s.only(s.best.scenario))
	if s.best.namesEvents() {
		s.edit(func(c *scenarios.Scenario) { c.Faults = slices.Clone(s.best.saved.Faults) }) // with messages in place of numbers
		s.edit(func(c *scenarios.Scenario) { c.Faults = s.best.withoutEvents() })
	}
	s.earliestSeed()
	s.aimStalls()
	long := s.storm != nil || s.best.size.Faults > manyFaults
	if !long {
		s.reduce()
	}
	if long || !s.best.isReadable() {
		s.thin()
		s.reduce()
	}
	s.aimStalls()
	s.narrowStalls()
	s.roundTimes()
}

// reduce repeats all steps until none helps.
func (s *search) reduce() {
	for first := true; !s.exhausted(); first = false {
		before := s.best.scenario
		again := s.try
		if first {
			again = s.trySeeds
		}
		ownLoad := s.best.scenario.Driven() != nil // a test chooses its servers, clients and length itself
		if !ownLoad {
			s.servers(again)
			s.clients(again)
			s.end()
		}
		s.drop()
		s.unroll()
		s.drop()
		s.simplify()
		if !ownLoad {
			s.dropInLongerRuns(again)
		}
		s.startEarlier()
		s.shortenFaults()
		s.narrowTargets()
		s.weakenFaults()
		if !ownLoad {
			s.slowClients(again)
			s.resetKnobs()
			s.end()
		}
		if s.best.scenario == before {
			break
		}
	}
}

// earliestSeed chooses the seed that fails first, so that later runs are short.
func (s *search) earliestSeed() {
	for seed := uint64(1); seed <= uint64(max(s.c.Seeds, 0)); seed++ {
		before := s.best
		if s.edit(func(c *scenarios.Scenario) { c.Seed = new(seed) }) && s.best.failedAt >= before.failedAt {
			s.best = before
		}
	}
}

// servers tries fewer servers, from the minimum up. Faults then target other servers.
func (s *search) servers(try func(*scenarios.Scenario) bool) {
	c := s.best.scenario
	for n := max(c.System.MinNodes, c.System.Least, 1); n < c.Nodes && !try(s.changed(func(c *scenarios.Scenario) {
		c.Nodes = n
		renumber(c.Faults, "n", n)
	})); n++ {
	}
}

// clients tries fewer clients and keys.
func (s *search) clients(try func(*scenarios.Scenario) bool) {
	for n := 1; n < s.best.scenario.Workload.Clients && !try(s.changed(func(c *scenarios.Scenario) {
		c.Workload.Clients = n
		renumber(c.Faults, "c", n)
	})); n++ {
	}
	for n := 1; n < s.best.scenario.Workload.Keys && !s.edit(func(c *scenarios.Scenario) { c.Workload.Keys = n }); n++ {
	}
}

// renumber replaces names such as n5 that no longer exist.
func renumber(schedule faults.Schedule, prefix string, n int) {
	for i := range schedule {
		schedule[i].Step = mapActs(schedule[i].Step, func(a faults.Action) faults.Action {
			return mapTerms(a, func(t faults.Term) (faults.Term, bool) {
				number, ok := strings.CutPrefix(t.Name, prefix)
				if k, err := strconv.Atoi(number); ok && err == nil && k > n {
					t.Name = fmt.Sprint(prefix, (k-1)%n+1)
				}
				return t, true
			})
		})
	}
}

// cutAt ends a scenario at a time, and drops later faults.
func cutAt(c *scenarios.Scenario, run, settle time.Duration) {
	c.Run, c.Settle = run, settle
	c.Faults = slices.DeleteFunc(c.Faults, func(f faults.Fault) bool { return f.At >= run })
}

// end ends the run at the failure, or else as early as possible.
func (s *search) end() {
	const grid = 100 * time.Millisecond
	c := s.best.scenario
	at := s.best.failedAt.Truncate(grid) + grid
	if !s.needsSettle() {
		if at < c.Run+c.Settle && s.edit(func(c *scenarios.Scenario) { cutAt(c, at, 0) }) {
			return
		}
		s.edit(func(c *scenarios.Scenario) { cutAt(c, c.Run, 0) })
	}
	least(c.Run, func(d time.Duration) bool {
		return s.edit(func(c *scenarios.Scenario) { cutAt(c, d, c.Settle) })
	})
	least(s.best.scenario.Settle, func(d time.Duration) bool {
		return !s.needsSettle() && s.edit(func(c *scenarios.Scenario) { c.Settle = d })
	})
}

// least finds a short duration for which ok returns true, by bisection in a few steps.
func least(d time.Duration, ok func(d time.Duration) bool) {
	const steps, shortest = 5, 10 * time.Millisecond
	low := time.Duration(0)
	for range steps {
		middle := twoDigits(low + (d-low)/2)
		if middle <= low || middle >= d || middle < shortest {
			return
		}
		if ok(middle) {
			d = middle
		} else {
			low = middle
		}
	}
}

func twoDigits(d time.Duration) time.Duration {
	unit := time.Duration(1)
	for d/unit >= 100 {
		unit *= 10
	}
	return d.Truncate(unit)
}

// drop removes faults by delta debugging.
func (s *search) drop() {
	if len(s.best.scenario.Faults) == 0 || s.edit(func(c *scenarios.Scenario) { c.Faults = nil }) {
		return
	}
	ddmin(s.best.scenario.Faults, func(left []faults.Fault) bool {
		return s.edit(func(c *scenarios.Scenario) { c.Faults = slices.Clone(left) })
	})
}

// ddmin returns a part of a failing list that still fails, but not without any of its elements
// (Zeller and Hildebrandt, figure 7).
func ddmin[T any](list []T, fails func([]T) bool) []T {
	for n := 2; len(list) >= 2; {
		chunks := split(list, n)
		smaller := -1
		for i, chunk := range chunks {
			if fails(chunk) {
				list, n, smaller = chunk, 2, i
				break
			}
		}
		if smaller < 0 && n > 2 {
			for i := range chunks {
				rest := slices.Concat(slices.Delete(slices.Clone(chunks), i, i+1)...)
				if fails(rest) {
					list, n, smaller = rest, n-1, i
					break
				}
			}
		}
		if smaller < 0 {
			if n == len(list) {
				break
			}
			n = min(2*n, len(list))
		}
	}
	return list
}

// split cuts a list into n parts of nearly the same length.
func split[T any](list []T, n int) [][]T {
	var parts [][]T
	for i := range n {
		if part := list[i*len(list)/n : (i+1)*len(list)/n]; len(part) > 0 {
			parts = append(parts, part)
		}
	}
	return parts
}

// dropInLongerRuns removes faults one by one. It tries longer runs and other seeds, in which the
// remaining faults may be enough.
func (s *search) dropInLongerRuns(try func(*scenarios.Scenario) bool) {
	for i := 0; i < len(s.best.scenario.Faults); {
		c := s.changed(func(c *scenarios.Scenario) {
			c.Faults = slices.Delete(c.Faults, i, i+1)
			c.Run += c.Run / 2
		})
		if !try(c) {
			i++
			continue
		}
		s.end()
	}
}

// slowClients tries longer think times and lower rates.
func (s *search) slowClients(try func(*scenarios.Scenario) bool) {
	const slowest, fastest, longest = 16, 2, 10 * time.Second
	for by := time.Duration(slowest); by >= fastest; by /= 2 {
		if s.best.scenario.Workload.Every*by > longest {
			continue
		}
		if try(s.changed(func(c *scenarios.Scenario) {
			c.Workload.Every *= by
			c.Workload.Rate /= float64(by)
		})) {
			return
		}
	}
}

// resetKnobs resets knobs and links.
func (s *search) resetKnobs() {
	for _, name := range slices.Sorted(maps.Keys(s.best.scenario.Knobs)) {
		if name == stalls.Knob && s.best.scenario.System.Code != "" { // its default is no simpler
			continue
		}
		s.edit(func(c *scenarios.Scenario) {
			c.Knobs = maps.Clone(c.Knobs)
			delete(c.Knobs, name)
		})
	}
	s.edit(func(c *scenarios.Scenario) { c.Link = scenarios.DefaultLink })
}
