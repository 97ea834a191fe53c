//go:build !js

package cmd

import (
	"errors"
	"fmt"
	"sync"

	"github.com/spf13/cobra"

	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/sim"
)

// replayed returns the options of the run that decides about a saved failure, see [scenarios.Replay].
func replayed(c *cobra.Command, s *scenarios.Scenario, o scenarios.Options) (scenarios.Options, error) {
	if c.Flags().Changed("seed") || !s.IsSavedFailure() {
		return o, nil
	}
	bar := newProgress(c.ErrOrStderr(), 0)
	var lock sync.Mutex
	watched := o
	watched.Observe = func(r *scenarios.Run) {
		lock.Lock()
		defer lock.Unlock()
		bar.status(func() string { return fmt.Sprintf("looking for the saved failure: seed %d", r.Options.Seed) })
	}
	report, err := scenarios.Replay(c.Context(), s, watched)
	bar.end()
	if c.Context().Err() != nil {
		return o, ended(c, sim.Unknown.ExitCode(), errors.New("interrupted while looking for the saved failure"))
	}
	if err != nil {
		return o, err
	}
	o.Seed = report.Seed
	if report.Replayed != "" { // the run makes its other notes itself
		o.Notes = append(o.Notes, report.Replayed)
	}
	return o, nil
}
