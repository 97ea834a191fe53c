package story

import (
	"context"
	"maps"
	"slices"
	"time"

	"github.com/orrery-sim/orrery/checker"
	"github.com/orrery-sim/orrery/faults"
	"github.com/orrery-sim/orrery/internal/search/stalls"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/sim"
	"github.com/orrery-sim/orrery/sim/record"
)

// suspects returns the stalls that can have caused a failure, and how many of them are near it.
func suspects(tape *record.Run, report *scenarios.Report) (list []sim.Stalled, near int) {
	failed, c := report.At, broken(report)
	if c == nil || isAboutService(c) {
		return nil, 0
	}
	if c.Event != 0 && tape.Has(c.Event) {
		failed = tape.Time(c.Event)
	}
	return stalls.Suspects(report.Stalled(), stalls.WithAddition(report.History().Ops, c.Operations), failed)
}

// guiltyStall returns a random stall that explains the failure, or nil. Most runs have hundreds, so a story names one only
// after two experiments: the run passes without stalls, and fails again with stalls at that line alone.
func guiltyStall(ctx context.Context, tape *record.Run, run *scenarios.Run, report *scenarios.Report) *sim.Stalled {
	const tries = 3
	list, near := suspects(tape, report)
	if near == 0 || run.Cluster.Values[stalls.Knob] == "" || run.Cluster.Duration(stalls.Knob) == 0 {
		return nil
	}
	check := broken(report).Check
	s := run.Saved()
	s.Knobs = maps.Clone(s.Knobs)
	s.Knobs[stalls.Knob] = stalls.Off
	schedule := s.Faults
	fails := func(aimed ...faults.Fault) bool {
		s.Faults = slices.Concat(aimed, schedule)
		again, err := scenarios.NewRun(s, scenarios.Options{Seed: run.Options.Seed, Until: run.Options.Until, Context: ctx})
		if err != nil {
			return false
		}
		defer again.Close()
		return again.Execute(func() bool { return ctx.Err() != nil }).Failed(check)
	}
	if fails() {
		return nil
	}
	for _, x := range list[:min(near, tries)] {
		if fails(stalls.Fault(x.Node, x.Line, x.For)) {
			return &x
		}
	}
	return nil
}

// stalls tells the guilty stall, which can be nil, and the likeliest one of each line that a fault names.
func (t *telling) stalls(c *scenarios.Result, guilty *sim.Stalled) {
	list, _ := suspects(t.run, t.report)
	for _, x := range list {
		names := func(f *fault) bool { return f.Name == "stall line" && f.lasts(x.Event) && stalls.IsAt(x.Line, f.Word) }
		if guilty != nil && *guilty == x || slices.ContainsFunc(t.faults, names) {
			t.say(98, x.Event, nil, "A goroutine of %s stalls for %s at %s%s.", x.Node, record.Duration(x.For), x.Line, t.overtaken(c, x))
		}
	}
	t.faults = slices.DeleteFunc(t.faults, func(f *fault) bool { return len(list) > 0 && f.Name == "stall line" })
}

// overtaken returns an addition to the sentence about a stall: the client whose operation on the failing key ended meanwhile.
func (t *telling) overtaken(c *scenarios.Result, x sim.Stalled) string {
	if len(c.Operations) == 0 {
		return ""
	}
	for _, op := range t.report.History().Ops {
		end := time.Duration(op.Return)
		if op.Key == c.Operations[0].Key && op.Outcome == checker.OutcomeOK && op.Op != "read" && op.CallEvent > x.Event && end < x.At+x.For {
			return ", while " + op.Client + " " + does(&op)
		}
	}
	return ""
}
