package shrink

import (
	"maps"
	"slices"
	"time"

	"github.com/orrery-sim/orrery/faults"
	"github.com/orrery-sim/orrery/internal/search/stalls"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/sim"
)

// suspectsOf returns the stalls of a run that can have caused the failure of a check, the likeliest first.
func suspectsOf(r *scenarios.Report, check string) []sim.Stalled {
	var failure scenarios.Result
	if i := slices.IndexFunc(r.Checks, func(c scenarios.Result) bool { return c.Check == check }); i >= 0 {
		failure = r.Checks[i]
	}
	suspects, _ := stalls.Suspects(r.Stalled(), stalls.WithAddition(r.History().Ops, failure.Operations), failedAt(r, check))
	return suspects
}

// aimStalls replaces the random stalls of a program by none, or else by faults that stall the lines which the failure needs.
// A fault stalls every goroutine at its line, so it keeps the failure when other steps move the events.
func (s *search) aimStalls() {
	const alone = 8 // lines that are tried one by one
	random, suspects := s.best.scenario, s.best.suspects
	if len(suspects) == 0 || random.Knobs[stalls.Knob] == "" || random.Knobs[stalls.Knob] == stalls.Off {
		return
	}
	aimAt := func(lines []sim.Stalled) *scenarios.Scenario {
		c := *random
		c.Knobs = maps.Clone(c.Knobs)
		c.Knobs[stalls.Knob] = stalls.Off
		var aimed faults.Schedule
		for _, x := range lines {
			aimed = append(aimed, stalls.Fault(x.Node, x.Line, x.For))
		}
		c.Faults = slices.Concat(aimed, c.Faults)
		return &c
	}
	if s.trySeeds(aimAt(nil)) {
		return
	}
	for i := range min(len(suspects), alone) {
		if s.try(aimAt(suspects[i : i+1])) {
			return
		}
	}
	// Without the other stalls, the events have moved. A longer stall still covers the one that must overtake it.
	for _, x := range suspects[:min(len(suspects), alone)] {
		if x.For *= 4; s.try(aimAt([]sim.Stalled{x})) {
			return
		}
	}
	// The failure needs several lines, or one that is no suspect. The step drop removes the others.
	for _, group := range slices.Concat(split(suspects, 1), split(suspects, 2), split(suspects, 8)) {
		if s.try(aimAt(group)) {
			return
		}
	}
	s.trySeeds(aimAt(suspects[:1]))
}

// narrowStalls lets each aimed stall begin as late and end as early as the failure allows.
func (s *search) narrowStalls() {
	for i, f := range s.best.scenario.Faults {
		if !stalls.IsAimed(f) {
			continue
		}
		end := s.best.scenario.Run
		if f.For > 0 {
			end = min(end, f.At+f.For)
		}
		least(end-f.At, func(d time.Duration) bool {
			return s.edit(func(c *scenarios.Scenario) { c.Faults[i].At, c.Faults[i].For = end-d, d })
		})
		least(s.best.scenario.Faults[i].For, func(d time.Duration) bool {
			return s.edit(func(c *scenarios.Scenario) { c.Faults[i].For = d })
		})
	}
}
