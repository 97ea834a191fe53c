package story

import (
	"context"
	"slices"
	"strings"

	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/sim"
)

// mostCauses is the number of groups of failures for which [Causes] tells a story.
const mostCauses = 10

// Causes names the causes of the failures that a sweep has found, and merges groups with the same cause. It tells
// the story of the lowest seed of each group, so it repeats some runs.
func Causes(ctx context.Context, s scenarios.Sweep, sum *scenarios.Summary) {
	var merged []scenarios.Cause
	for i, c := range sum.Causes {
		if i < mostCauses && c.First.Outcome == sim.Violated.String() {
			c.Text = cause(ctx, s, c.First.Seed)
		}
		same := func(m scenarios.Cause) bool {
			return c.Text != "" && scenarios.Alike(clause(m.Text)) == scenarios.Alike(clause(c.Text))
		}
		if i := slices.IndexFunc(merged, same); i >= 0 {
			merged[i].Merge(c)
		} else {
			merged = append(merged, c)
		}
	}
	scenarios.SortCauses(merged)
	sum.Causes = merged
}

// cause repeats a run that failed and returns the sentence of its story that names the cause, or "".
func cause(ctx context.Context, s scenarios.Sweep, seed uint64) string {
	o := s.Options
	o.Seed = seed
	run, err := scenarios.NewRun(s.Scenario, o)
	if err != nil {
		return ""
	}
	defer run.Close()
	report := run.Execute(func() bool { return ctx.Err() != nil })
	told, err := Tell(ctx, s.Scenario, o, report)
	if err != nil || told == nil {
		return ""
	}
	for _, b := range report.Breaches() { // a rule that a server broke
		for _, x := range told.Sentences {
			if strings.EqualFold(x.Text, b.Text+".") {
				return x.Text
			}
			if strings.EqualFold(x.Text, focused(b.Text, told.Follows)+".") {
				return b.Text + "."
			}
		}
	}
	for _, x := range told.Sentences {
		if clause(x.Text) != x.Text {
			return x.Text
		}
	}
	return ""
}

// clause returns the part of a sentence that names the cause, if the rest is about the operation: that a server
// confirms it too early, see [telling.early].
func clause(sentence string) string {
	if _, part, found := strings.Cut(sentence, " confirms it "); found {
		return part
	}
	return sentence
}
