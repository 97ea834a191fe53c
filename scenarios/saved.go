package scenarios

import (
	"fmt"
	"maps"

	"github.com/orrery-sim/orrery/internal/base/version"
	"github.com/orrery-sim/orrery/sim/record"
)

// Saved returns a scenario that contains the options of the run, including the seed. Running
// it repeats this run. If the run has been judged, the scenario also has its hash, see [Replay].
func (r *Run) Saved() *Scenario {
	s := *r.Scenario
	o := r.Options
	s.Seed, s.Mutant, s.File = new(o.Seed), o.mutant(r.Scenario), ""
	s.Version, s.identity = record.Version(), r.identity
	s.Knobs = o.settings(r.Scenario)
	own := mutantKnobs(s.System, s.Mutant)
	maps.DeleteFunc(s.Knobs, func(name, value string) bool { return own[name] == value })
	for _, name := range s.System.Defaults.Saved {
		s.Knobs[name] = r.Cluster.Values[name]
	}
	s.fixed, s.drawn, s.moved, s.replacement = nil, nil, 0, nil
	s.Faults, s.Storm = r.Schedule(), nil // the schedule includes the faults of the storm
	if r.nameMessages(s.Faults) {
		s.identity.hash = ""
	}
	return &s
}

// versionNote warns if another version of Orrery saved the run.
func (s *Scenario) versionNote() []string {
	saved, now := version.Numbered(s.Version), record.Version()
	if saved == "" || saved == now || saved == version.Unnamed && now == version.Development {
		return nil
	}
	return []string{fmt.Sprintf("Orrery %s saved this run, and %s can run the same seed differently", saved, now)}
}
