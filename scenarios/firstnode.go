package scenarios

import (
	"fmt"
	"slices"

	"github.com/orrery-sim/orrery/faults"
	"github.com/orrery-sim/orrery/internal/base/firstnode"
	"github.com/orrery-sim/orrery/scenarios/workload"
)

// This file keeps files and command lines working that count the servers of a program for Maelstrom from n1.

func (s *System) hasFirstNode() bool {
	return slices.ContainsFunc(s.Knobs, func(k Knob) bool { return k.Name == firstnode.Knob && k.Help == firstnode.Help })
}

// defaultFirstNode lets the servers begin at n1 if a file names servers, and none of them is n0. It does the same for a saved
// run, which lacks the knob only if its release had no n0.
func (s *Scenario) defaultFirstNode() {
	if s.System == nil || !s.System.hasFirstNode() || s.Knobs[firstnode.Knob] != "" {
		return
	}
	named := namedServers(s.Faults, s.Labels)
	if !slices.Contains(named, firstnode.Zero) && (len(named) > 0 || s.Version != "") {
		s.Knobs = s.Knobs.with(firstnode.Knob, firstnode.One)
	}
}

// countFromOne sets the knob if the options name the server that only a count from n1 has. Other names must not change the
// run, because the player adds its faults as options.
func (o *Options) countFromOne(s *Scenario, knobs Values) {
	if s.System.hasFirstNode() && knobs[firstnode.Knob] == "" && slices.Contains(namedServers(o.Faults, o.Labels), fmt.Sprint("n", s.Nodes)) {
		knobs[firstnode.Knob] = firstnode.One
	}
}

func namedServers(schedule faults.Schedule, labels []Label) []string {
	text := schedule.String()
	for _, l := range labels {
		text += " " + l.Node
	}
	return firstnode.Named(text)
}

// kind returns the kind of the run's workload. If its keys are the servers, they get the names of this run.
func (r *Run) kind() *workload.Kind {
	kind := r.Scenario.System.kind(r.Scenario.Workload.Kind)
	if kind == nil || kind.Keys == nil || !r.Scenario.System.hasFirstNode() {
		return kind
	}
	renamed := *kind
	renamed.Keys = r.Cluster.servers
	return &renamed
}
