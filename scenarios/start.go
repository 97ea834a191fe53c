package scenarios

import (
	"fmt"
	"slices"
	"time"

	"github.com/orrery-sim/orrery/faults"
)

// Real servers need seconds to start, and their clients need more to create their data. So faults and Run count from the
// start of a scenario. That is the time in the field start, or the first whole second at which [System.Ready] holds.
// A run moves them once, before it begins. From then on, all times count from 0, as they do in reports and saved files.

// longestStart is more than any system lets its clients wait.
const longestStart = 15 * time.Minute

// fromStart returns the scenario with its faults and its end moved by the start. If it has run the system to find the
// start, it also returns that run, which the caller must close.
func (s *Scenario) fromStart(o Options, values Values) (*Scenario, *Run) {
	var calm *Run
	var start time.Duration
	switch {
	case s.start != nil:
		start = *s.start
	case s.System.Ready != nil:
		endless := *s // so that nothing ends before the start
		endless.Run += longestStart
		calm, _ = place(&endless, o, values)
		done := func() bool { return s.System.Ready(calm.Cluster) || o.Context != nil && o.Context.Err() != nil }
		start = calm.World.RunUntil(done, longestStart).At.Truncate(time.Second) + time.Second
	}
	if start == 0 {
		return s, calm
	}
	moved := *s
	moved.start, moved.moved = new(time.Duration), start
	moved.Run += start
	moved.Faults = later(s.Faults, start)
	return &moved, calm
}

// later returns a copy of some faults that begin and end later.
func later(schedule faults.Schedule, by time.Duration) faults.Schedule {
	schedule = slices.Clone(schedule)
	for i := range schedule {
		f := &schedule[i]
		if f.At += by; f.Until.Time != 0 {
			f.Until.Time += by
		}
	}
	return schedule
}

// startDenseStorm lets the storm begin after the first event from the start on. It adds no event, which a saved run would lack.
func (r *Run) startDenseStorm() {
	s, storm := r.Scenario, r.stormInWorld()
	if s.moved == 0 {
		r.Faults.AddStorm(storm, s.Run)
		return
	}
	started := false
	r.World.Invariant("storm", func() error {
		if now := r.World.Now(); !started && now >= s.moved && now < s.Run {
			started = true
			r.Faults.AddStorm(storm, s.Run)
		}
		return nil
	})
}

// stormInWorld returns the storm. A dense one gets the commands that the system allows in the world of this run.
func (r *Run) stormInWorld() *faults.Storm {
	s := r.Scenario
	if !s.isDense() || s.System.Worlds.Commands == nil {
		return s.Storm
	}
	storm := *s.Storm
	storm.Commands = slices.Concat(storm.Commands, s.System.Worlds.Commands(s, r.Cluster.Values))
	return &storm
}

func (s *Scenario) startNote() []string {
	if s.moved == 0 {
		return nil
	}
	return []string{fmt.Sprintf("the start took until %s, so the faults and the end of the run came that much later", durationText(s.moved))}
}
