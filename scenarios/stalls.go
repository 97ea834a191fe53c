package scenarios

import (
	"slices"
	"time"

	"github.com/orrery-sim/orrery/internal/search/stalls"
	"github.com/orrery-sim/orrery/sim"
)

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

// Stalled returns the stalls of goroutines in the run, see [sim.World.Stalled].
func (r *Report) Stalled() []sim.Stalled { return r.stalled }
