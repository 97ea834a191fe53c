package scenarios

import (
	"fmt"
	"slices"
	"time"

	"github.com/orrery-sim/orrery/faults"
	"github.com/orrery-sim/orrery/sim"
)

// This file keeps names of earlier releases: see docs/project/upgrading.md.

// Failure is a run of a sweep that did not end as expected.
//
// Deprecated: Use [Seed].
type Failure = Seed

// Took is the former name of [TimeMeasure].
//
// Deprecated: Use [TimeMeasure].
func Took(name, help string, d time.Duration) Measure { return TimeMeasure(name, help, d) }

// ShowAround repeats a failed run, and sets Report.Around to the events around the failure. It returns an error
// if the second run differs.
//
// Deprecated: Package story explains a failure.
func (r *Report) ShowAround(s *Scenario, o Options) error {
	const around = 6 // events before and after
	if r.Event == 0 || r.Hash == "" {
		return nil
	}
	run, err := NewRun(s, o)
	if err != nil {
		return err
	}
	defer run.Close()
	r.Around = nil
	run.World.Observe(sim.ObserverFunc(func(e *sim.Event) {
		if e.Number == r.Event {
			r.Around = append(r.Around, "> "+e.String())
		} else if e.Number+around >= r.Event && e.Number <= r.Event+around {
			r.Around = append(r.Around, "  "+e.String())
		}
	}))
	run.Start()
	stopped := false
	run.Pass(func() bool {
		stopped = run.World.Events() > r.Event+around || o.Context != nil && o.Context.Err() != nil
		return stopped
	})
	if !stopped && run.World.Hash() != r.eventHash {
		return fmt.Errorf("seed %d ran differently the second time: the system is not deterministic", r.Seed)
	}
	return nil
}

// replaced returns the system of an earlier release that has this name, or nil.
func (c Catalog) replaced(name string) *System {
	for _, s := range c {
		if i := slices.Index(s.Replaces.Names(), name); i >= 0 {
			return s.Replaces[i]
		}
	}
	return nil
}

// withSteps rewrites the faults that Go code has built with the former field What, so that readers find their Step.
func withSteps(list faults.Schedule) faults.Schedule {
	for i, f := range list {
		if f.Step != nil && f.What == nil { //nolint:staticcheck // this function converts it
			continue
		}
		if parsed, err := faults.Parse(f.String()); err == nil { // the plan reports errors
			list[i] = parsed
		}
	}
	return list
}
