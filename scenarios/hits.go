package scenarios

import (
	"fmt"

	"github.com/orrery-sim/orrery/faults"
)

// addHits adds the evidence of the faults.
func (r *Report) addHits(hits []faults.Hit) {
	r.Hits = hits
	all := r.allHits()
	r.Actions, r.Idle, r.Skipped = all.Actions, all.Idle, all.Skipped
}

func (r *Report) allHits() (all faults.Hit) {
	for _, h := range r.Hits {
		all.Add(h)
	}
	return all
}

// hitNothing reports whether the run had faults, and none of them had an effect.
func (r *Report) hitNothing() bool {
	all := r.allHits()
	return len(r.Hits) > 0 && len(all.Idle) == all.Actions
}

func (r *Report) hitsText() string {
	if r.hitNothing() {
		return NotTested + ": " + r.allHits().String()
	}
	return r.allHits().String()
}

// addSkipped counts the skipped actions of a seed.
func (s *Summary) addSkipped(r Seed) {
	s.Skipped += len(r.Skipped)
	if len(r.Skipped) > 0 && (s.OneSkipped == "" || r.Seed < s.skippedSeed) {
		s.OneSkipped, s.skippedSeed = fmt.Sprintf("seed %d, %s", r.Seed, r.Skipped[0]), r.Seed
	}
}
