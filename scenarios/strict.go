package scenarios

import (
	"errors"
	"fmt"
	"slices"

	"github.com/orrery-sim/orrery/faults"
	"github.com/orrery-sim/orrery/sim"
	"github.com/orrery-sim/orrery/sim/record"
)

// idleInStorm is how many actions of a storm there must be for each one without effect. Sometimes a
// fault begins just when another one has stopped the system.
const idleInStorm = 50

// idleInDense is the same for a dense storm, in which many faults are shorter than the gap between two messages.
const idleInDense = 2

// isStorm reports whether the faults are random: drawn by a storm, or picked from alternatives.
func (s *Scenario) isStorm() bool {
	return s.Storm != nil || slices.ContainsFunc(s.Faults, faults.Fault.Picks)
}

// Strict returns an error if the scenario file has warnings, if a [Claim] is untested, or if a fault had no effect.
// A storm may have one such action in 50, a dense one half, and each may skip half of its actions.
func (r *Report) Strict() error {
	if len(r.Warnings) > 0 {
		return strictWarnings(r.Warnings)
	}
	if list := untested(r.Claims); len(list) > 0 && !isFailure(r.status) { // a failure ends the run early
		return fmt.Errorf("--strict: the run did not test %s", nameClaims(list))
	}
	if len(r.Skipped) > 0 {
		if err := strictSkipped(r.storm, len(r.Skipped), r.Actions, r.Skipped[0]); err != nil {
			return err
		}
	}
	if len(r.Idle) == 0 || r.dense && len(r.Idle)*idleInDense <= r.Actions {
		return nil
	}
	return strict(r.storm, len(r.Idle), r.Actions, r.Idle[0])
}

// Strict is [Report.Strict] for all seeds together. In a proof, it also fails if reads suggest lost values, see [Refusals].
func (s *Summary) Strict() error {
	if len(s.Warnings) > 0 {
		return strictWarnings(s.Warnings)
	}
	if err := s.checkRefusals(); err != nil {
		return err
	}
	if list := untested(s.Claims); len(list) > 0 && s.Expected == sim.OK.String() {
		return fmt.Errorf("--strict: no seed tested %s", nameClaims(list))
	}
	if err := strictSkipped(s.storm, s.Skipped, s.Actions, s.OneSkipped); err != nil {
		return err
	}
	if s.dense && s.Idle*idleInDense <= s.Actions {
		return nil
	}
	return strict(s.storm, s.Idle, s.Actions, s.OneIdle)
}

func strictWarnings(warnings []string) error { return errors.New("--strict: " + warnings[0]) }

func strict(storm bool, idle, actions int, example string) error {
	if idle == 0 || storm && idle*idleInStorm <= actions {
		return nil
	}
	return fmt.Errorf("--strict: %d of %s had no effect, such as %s", idle, record.Count(actions, "fault"), example)
}

// strictSkipped allows a storm to skip actions, since one of its faults often takes away the target of the next.
func strictSkipped(storm bool, skipped, began int, example string) error {
	if storm && skipped <= began {
		return nil
	}
	return strict(false, skipped, skipped+began, example)
}
