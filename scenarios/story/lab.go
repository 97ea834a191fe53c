package story

import (
	"context"
	"slices"
	"time"

	"github.com/orrery-sim/orrery/faults"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/sim/record"
)

// lab repeats a failed run with fewer faults, up to the failure, to find the faults that matter.
type lab struct {
	ctx      context.Context
	scenario scenarios.Scenario // without its faults and storm
	options  scenarios.Options
	check    string
	left     uint64 // number of events that it may still run
}

// newLab prepares repetitions of a run in which a check failed at some time. All of them together have at
// most twice as many events as the run.
func newLab(ctx context.Context, run *scenarios.Run, report *scenarios.Report, check string, failed time.Duration) *lab {
	l := &lab{ctx: ctx, scenario: *run.Scenario, options: run.Options, check: check, left: 2 * report.Events}
	s, o := &l.scenario, &l.options
	s.Storm, s.Check = nil, ""
	if s.System.HasCheck(check) {
		s.Checks = []string{check}
	}
	if check != "objectives" {
		s.Objectives = nil
	}
	o.Faults, o.Places, o.Observe = nil, nil, nil
	if failed < s.Run+s.Settle {
		o.Until = failed + time.Nanosecond
	}
	return l
}

// fails reports whether the check also fails by that time with only these faults.
func (l *lab) fails(list []*fault) bool {
	l.scenario.Faults = nil
	for _, f := range list {
		one := faults.Fault{When: faults.When{At: f.At}, Step: f.Action}
		if f.ended > f.At {
			one.For = f.ended - f.At
		}
		if f.At < l.scenario.Run && (l.options.Until == 0 || f.At < l.options.Until) {
			l.scenario.Faults = append(l.scenario.Faults, one)
		}
	}
	run, err := scenarios.NewRun(&l.scenario, l.options)
	if err != nil {
		return false
	}
	defer run.Close()
	report := run.Execute(func() bool { return l.ctx.Err() != nil || run.World.Events() > l.left })
	l.left -= min(run.World.Events(), l.left)
	return l.left > 0 && l.ctx.Err() == nil && report.Failed(l.check)
}

// needless returns the faults of a list without which the check still fails. It leaves out all at once, and
// then one after the other, the latest first: the run is the same until then.
func (l *lab) needless(all, list []*fault) (skip []*fault) {
	if l.fails(nil) {
		return list
	}
	for _, f := range slices.Backward(list) {
		rest := slices.DeleteFunc(slices.Clone(all), func(g *fault) bool { return g == f })
		if l.left > 0 && l.fails(rest) {
			all, skip = rest, append(skip, f)
		}
	}
	return skip
}

// irrelevant returns the beginnings of random faults that a story should not tell: those without which the
// run fails too, and those that it has not told anyway. It returns nil if the run needs all faults of the
// story. The faults of other scenarios have been chosen for what they show.
func irrelevant(ctx context.Context, tape *record.Run, run *scenarios.Run, report *scenarios.Report, told *scenarios.Story) map[uint64]bool {
	c, random := broken(report), run.Scenario.Storm != nil || run.Scenario.Driven() != nil || slices.ContainsFunc(run.Schedule(), faults.Fault.Picks)
	all := faultsOf(report, nil)
	var list []*fault // that the story tells
	for _, f := range all {
		if slices.ContainsFunc(told.Sentences, func(s scenarios.Sentence) bool { return s.Event == f.Event }) {
			list = append(list, f)
		}
	}
	if c == nil || !random || len(list) == 0 {
		return nil
	}
	failed := report.At
	if c.Event != 0 {
		failed = tape.Time(c.Event)
	}
	skip := newLab(ctx, run, report, c.Check, failed).needless(all, list)
	if len(skip) == 0 {
		return nil
	}
	without := map[uint64]bool{}
	for _, f := range all {
		without[f.Event] = slices.Contains(skip, f) || !slices.Contains(list, f)
	}
	return without
}
