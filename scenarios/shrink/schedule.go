package shrink

import (
	"slices"
	"time"

	"github.com/orrery-sim/orrery/faults"
	"github.com/orrery-sim/orrery/scenarios"
)

// unroll replaces faults by the actions that they led to, with their nodes and times. If the
// run then does not fail, it tries this for each fault alone.
func (s *search) unroll() {
	c, log := s.best.scenario, s.best.log
	if !slices.ContainsFunc(c.Faults, func(f faults.Fault) bool { return !isPlain(f) }) {
		return
	}
	if s.edit(func(c *scenarios.Scenario) { c.Faults = actionsIn(log, c.Run, "") }) {
		return
	}
	for _, f := range c.Faults {
		if isPlain(f) {
			continue
		}
		s.edit(func(c *scenarios.Scenario) {
			i := slices.IndexFunc(c.Faults, func(g faults.Fault) bool { return g.String() == f.String() })
			if i >= 0 {
				c.Faults = slices.Replace(c.Faults, i, i+1, actionsIn(s.best.log, c.Run, f.String())...)
			}
		})
	}
}

// actionsIn returns the actions in a log as a schedule, for all faults or for one.
func actionsIn(log []faults.LogEntry, run time.Duration, line string) faults.Schedule {
	var schedule faults.Schedule
	ended := make([]bool, len(log))
	for i, d := range log {
		if d.Undo || d.Skipped != "" || line != "" && d.Fault != line {
			continue
		}
		f := faults.Fault{When: faults.When{At: d.At}, Step: d.Action}
		for j := i + 1; j < len(log); j++ {
			if e := log[j]; e.Undo && !ended[j] && e.Fault == d.Fault && e.Text == d.Text {
				ended[j] = true
				if e.At < run {
					f.For = e.At - d.At
				}
				break
			}
		}
		schedule = append(schedule, f)
	}
	return schedule
}

// isPlain reports whether a fault is a single action with fixed nodes.
func isPlain(f faults.Fault) bool {
	a, single := f.Step.(faults.Action)
	if !single || f.When != (faults.When{At: f.At, For: f.For}) {
		return false
	}
	for _, g := range a.Target.Groups {
		for _, t := range g {
			if t.Random > 0 || !isName(t.Name) {
				return false
			}
		}
	}
	return true
}

// isName reports whether a term always means the same nodes, such as n3, c1 or all.
func isName(name string) bool {
	if name == "all" || name == "clients" || name == "everyone" {
		return true
	}
	digits := 0
	for i := len(name) - 1; i >= 0 && name[i] >= '0' && name[i] <= '9'; i-- {
		digits++
	}
	return digits > 0 && digits < len(name)
}

// simplify replaces combined faults by their parts.
func (s *search) simplify() {
	for i := 0; i < len(s.best.scenario.Faults); i++ {
		for s.simpler(i) {
		}
	}
}

// simpler replaces a fault by the first of its parts that is enough.
func (s *search) simpler(i int) bool {
	c := s.best.scenario
	began := c.Faults[i].At
	for _, d := range s.best.log {
		if d.Fault == c.Faults[i].String() && !d.Undo && d.Skipped == "" {
			began = d.At
			break
		}
	}
	for _, f := range parts(c.Faults[i], began, c.Run) {
		if s.edit(func(c *scenarios.Scenario) { c.Faults[i] = f }) {
			return true
		}
	}
	return false
}

// parts returns simpler faults: single repetitions, and single steps. The fault began at the
// time began.
func parts(f faults.Fault, began, run time.Duration) []faults.Fault {
	var list []faults.Fault
	add := func(change func(f *faults.Fault)) {
		g := f
		change(&g)
		list = append(list, g)
	}
	if f.After != (faults.Condition{}) {
		add(func(g *faults.Fault) { g.At, g.After = began, faults.Condition{} })
	}
	if f.Every > 0 {
		const most = 20
		for k := range most {
			at := f.At + time.Duration(k)*f.Every
			if at >= run || f.Until.Time > 0 && at >= f.Until.Time || f.Times > 0 && k >= f.Times {
				break
			}
			add(func(g *faults.Fault) { g.At, g.Every, g.Times, g.Until.Time = at, 0, 0, 0 })
		}
	}
	if f.Until != (faults.Trigger{}) {
		add(func(g *faults.Fault) { g.Until = faults.Trigger{} })
	}
	for _, w := range partsOf(f.Step) {
		add(func(g *faults.Fault) { g.Step = w })
		add(func(g *faults.Fault) { g.Step, g.For = w, 0 })
	}
	if t, ok := f.Step.(faults.Timed); ok && f.For == 0 && t.After == (faults.Trigger{}) {
		add(func(g *faults.Fault) { g.Step, g.For = t.Step, t.For })
	}
	return list
}

// partsOf returns the parts of a step, the smallest first.
func partsOf(w faults.Step) []faults.Step {
	switch w := w.(type) {
	case faults.Timed:
		list := []faults.Step{w.Step}
		if w.After != (faults.Trigger{}) {
			list = append(list, faults.Timed{Step: w.Step, For: w.For, Until: w.Until})
		}
		for _, p := range partsOf(w.Step) {
			list = append(list, faults.Timed{After: w.After, Step: p, For: w.For, Until: w.Until})
		}
		return list
	case faults.Parallel:
		return partsOfList(w, func(l []faults.Step) faults.Step { return faults.Parallel(l) })
	case faults.Sequence:
		return partsOfList(w, func(l []faults.Step) faults.Step { return faults.Sequence(l) })
	case faults.OneOf:
		return partsOfList(w, func(l []faults.Step) faults.Step { return faults.OneOf(l) })
	}
	return nil
}

func partsOfList(list []faults.Step, make func([]faults.Step) faults.Step) []faults.Step {
	found := slices.Clone(list)
	for i := range list {
		if len(list) > 2 {
			found = append(found, make(slices.Delete(slices.Clone(list), i, i+1)))
		}
	}
	for i, w := range list {
		for _, p := range partsOf(w) {
			with := slices.Clone(list)
			with[i] = p
			found = append(found, make(with))
		}
	}
	return found
}

// mapActs replaces every action in a step.
func mapActs(w faults.Step, f func(faults.Action) faults.Action) faults.Step {
	each := func(list []faults.Step) []faults.Step {
		out := make([]faults.Step, len(list))
		for i := range list {
			out[i] = mapActs(list[i], f)
		}
		return out
	}
	switch w := w.(type) {
	case faults.Action:
		return f(w)
	case faults.Timed:
		w.Step = mapActs(w.Step, f)
		return w
	case faults.Parallel:
		return faults.Parallel(each(w))
	case faults.Sequence:
		return faults.Sequence(each(w))
	case faults.OneOf:
		return faults.OneOf(each(w))
	}
	return w
}

// mapTerms replaces the terms of an action. It drops those for which f returns false, and
// duplicates.
func mapTerms(a faults.Action, f func(faults.Term) (faults.Term, bool)) faults.Action {
	groups := make([]faults.Selection, len(a.Target.Groups))
	for i, g := range a.Target.Groups {
		for _, t := range g {
			if t, ok := f(t); ok && !slices.Contains(groups[i], t) {
				groups[i] = append(groups[i], t)
			}
		}
	}
	a.Target.Groups = groups
	return a
}
