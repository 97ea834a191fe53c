package shrink

import (
	"cmp"
	"slices"

	"github.com/orrery-sim/orrery/faults"
	"github.com/orrery-sim/orrery/scenarios"
)

// A correct system also fails if it gets no time to recover, or settings for which it promises nothing. Such a
// candidate would still fail after the fix.

// needsSettle reports whether the failing check judges the state after the recovery.
func (s *search) needsSettle() bool {
	checks := slices.Concat(scenarios.Common, s.c.Scenario.System.Checks)
	return s.target == Stuck || s.target == "progress" ||
		slices.ContainsFunc(checks, func(c scenarios.Check) bool { return c.Name == s.target && c.AtEnd })
}

// isPromised reports whether the system promises the failing check with the settings of a run.
func (s *search) isPromised(run *scenarios.Run) bool {
	c := *run.Scenario
	c.Storm = cmp.Or(s.c.Scenario.Storm, new(faults.DefaultStorm)) // promises read its budget
	return !slices.ContainsFunc(c.System.Worlds.Promises, func(p scenarios.Promise) bool {
		return p.Check == s.target && !p.Holds(&c, run.Cluster.Values)
	})
}
