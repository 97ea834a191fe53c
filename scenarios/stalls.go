package scenarios

import (
	"maps"
	"slices"
	"time"

	"github.com/orrery-sim/orrery/internal/search/stalls"
	"github.com/orrery-sim/orrery/sim"
)

// hasStalls reports whether the system runs programs, whose goroutines can stall.
func (s *System) hasStalls() bool {
	return slices.ContainsFunc(s.Knobs, func(k Knob) bool { return k.Name == stalls.Knob && k.Help == stalls.Help })
}

// startStalls lets the servers stall until the faults end, so that the check progress judges the recovery without stalls.
func (r *Run) startStalls() {
	if !r.Scenario.System.hasStalls() || r.Cluster.Duration(stalls.Knob) == 0 {
		return
	}
	for _, n := range r.World.Nodes() {
		if !n.Client() {
			n.Stall(sim.Stall{Duration: r.Cluster.Duration(stalls.Knob), Until: r.Scenario.Run})
		}
	}
}

// defaultStalls switches stalls off in two kinds of files, unless they set the knob. Stalls would break objectives of
// latency. And a file with a seed and without a storm stands for one run, which a release without stalls may have saved.
func (s *Scenario) defaultStalls() {
	isOneRun := s.Seed != nil && s.Storm == nil
	if s.System != nil && s.System.hasStalls() && s.Knobs[stalls.Knob] == "" && (isOneRun || len(s.Objectives) > 0) {
		s.Knobs = s.Knobs.with(stalls.Knob, stalls.Off)
	}
}

// withWiderStalls returns the options with which to search a saved failure that needs a stall. An edit of the program
// can move the line that a fault names, so the search stalls all lines of its file. That slows the program down, and a
// shrunk run has no time to spare, so the runs get longer.
func (s *Scenario) withWiderStalls(o Options) Options {
	for _, f := range s.Faults {
		if stalls.IsAimed(f) {
			o.Faults, o.For = append(slices.Clip(o.Faults), stalls.InWholeFile(f)), s.Run+500*time.Millisecond
		}
	}
	return o
}

// with returns a copy with one more value.
func (v Values) with(name, value string) Values {
	all := Values{}
	maps.Copy(all, v)
	all[name] = value
	return all
}

// Stalled returns the stalls of goroutines in the run, see [sim.World.Stalled].
func (r *Report) Stalled() []sim.Stalled { return r.stalled }
