package story

import (
	"cmp"
	"context"

	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/sim"
)

// mostCauses is the number of groups of failures for which [Causes] tells a story.
const mostCauses = 10

// Causes names the causes of the failures that a sweep has found, and merges groups with the same cause. It tells
// the story of the lowest seed of each group, so it repeats some runs.
func Causes(ctx context.Context, s scenarios.Sweep, sum *scenarios.Summary) {
	s.Scenario = s.Scenario.ForSweep(s.Options)
	var merged []scenarios.Cause
	places := map[string]int{} // in merged, by the kind of a cause
	for i, c := range sum.Causes {
		var found cause
		if i < mostCauses && c.First.Outcome == sim.Violated.String() {
			found = causeOf(ctx, s, c.First.Seed)
			c.Text = found.text
		}
		kind := scenarios.Alike(found.kind)
		if place, known := places[kind]; known && kind != "" {
			merged[place].Merge(c)
			continue
		}
		places[kind] = len(merged)
		merged = append(merged, c)
	}
	scenarios.SortCauses(merged)
	sum.Causes = merged
}

// cause is what a sentence of a story names as the cause of a failure. It is zero for most sentences.
type cause struct {
	text   string // a sentence that needs no story around it
	kind   string // the part of it that failures with this cause share, except for names and numbers
	breach bool   // a server broke a rule
	timed  bool   // that rule mentions a time
}

// causeOf repeats a run that failed, and returns the cause that its story names.
func causeOf(ctx context.Context, s scenarios.Sweep, seed uint64) cause {
	o := s.Options
	o.Seed = seed
	report, err := scenarios.Execute(ctx, s.Scenario, o)
	if err != nil {
		return cause{}
	}
	told, err := tell(ctx, s.Scenario, o, report)
	if err != nil {
		return cause{}
	}
	return told.cause
}

// cause returns the broken rule that the story tells, or else its first other cause. Call [draft.best] first.
func (d *draft) cause() (first cause) {
	for _, w := range d.told[:min(len(d.told), most)] {
		if w.cause.breach {
			return w.cause
		}
		first = cmp.Or(first, w.cause)
	}
	return first
}

// confirmation tells that a server has confirmed an operation. If it did so too early, see [telling.early], that is a cause.
func (d *draft) confirmation(weight int, event uint64, operation, server, early string) {
	w := d.add(weight, event, nil, operation+", and "+server+" confirms it"+early+".")
	if early != "" {
		w.cause = cause{text: w.Text, kind: early}
	}
}
