package scenarios

import (
	"errors"
	"fmt"
	"slices"

	"github.com/orrery-sim/orrery/sim"
)

// checkWorlds returns the declared values and promises that are wrong by themselves.
func (s *System) checkWorlds() []problem {
	var found []problem
	fail := func(err error) {
		found = append(found, problem{"storm.dense", fmt.Errorf("the worlds that %s declares: %w", s.Name, err)})
	}
	for i := range s.Knobs {
		for _, value := range s.Knobs[i].Draw {
			if err := s.Knobs[i].Check(value); err != nil {
				fail(err)
			}
		}
	}
	for _, n := range s.Worlds.Nodes {
		if least := max(s.MinNodes, 1); n < least {
			fail(fmt.Errorf("%d nodes, expected at least %d", n, least))
		}
	}
	for _, kind := range s.Worlds.Workloads {
		if s.kind(kind) == nil {
			fail(unknown("workload", kind, s.kindNames()))
		}
	}
	for _, d := range s.Worlds.Latencies {
		if d <= 0 {
			fail(fmt.Errorf("latency %v, expected a positive duration", d))
		}
	}
	for _, p := range s.Worlds.Promises {
		if !s.HasCheck(p.Check) {
			fail(unknown("check", p.Check, s.CheckNames()))
		} else if p.Holds == nil || p.If == "" {
			fail(fmt.Errorf("the promise for %s needs both If and Holds", p.Check))
		}
	}
	return found
}

// checkDense reports a dense storm without any world in which its checks must pass. The rest of the scenario must be valid.
func (s *Scenario) checkDense() []problem {
	if !s.isDense() {
		return nil
	}
	if wrong := s.System.checkWorlds(); wrong != nil {
		return wrong
	}
	r := worldRand(1)
	best := s.bestWorld(s.drawWorld(r), s.Knobs, r).withKnobs(s.Knobs)
	if wrong := best.check(); wrong != nil {
		return []problem{{"storm.dense", fmt.Errorf("none of the worlds that %s declares is valid: %w", s.System.Name, wrong[0].err)}}
	}
	if broken := best.brokenPromises(); broken != nil && s.Expect == sim.OK {
		return []problem{{"storm.dense", errors.New("the settings contradict each other, so no world keeps all promises: " +
			promiseTexts(broken) + "\nhint: change the settings, or list only the other checks in \"checks\"")}}
	}
	return nil
}

// fixWorld decides which aspects of a file's world stay as written: those that "vary" leaves out, or without that
// field those that the file sets. Keys and think time are only the bounds of their draws.
func (r *reader) fixWorld(s *Scenario) {
	if !s.isDense() || r.places["storm.vary"] != nil {
		return
	}
	isSet := map[string]bool{
		"nodes": r.places["nodes"] != nil || len(s.Faults)+len(s.Labels) > 0, // these can name servers
		"kind":  r.places["workload.kind"] != nil,
		"reads": r.places["workload.reads"] != nil,
	}
	s.fixed = aspectsWhere(func(aspect string) bool { return isSet[aspect] })
}

func aspectsWhere(keep func(aspect string) bool) []string {
	return slices.DeleteFunc(slices.Clone(aspects), func(aspect string) bool { return !keep(aspect) })
}
