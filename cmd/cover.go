//go:build !js

package cmd

import (
	"errors"
	"fmt"
	"io"
	"slices"
	"time"

	"github.com/spf13/cobra"

	engine "github.com/orrery-sim/orrery/cmd/internal/sweep"
	"github.com/orrery-sim/orrery/internal/base/inventory"
	"github.com/orrery-sim/orrery/scenarios"
)

// withCounters lets the programs of a scenario count their statements.
func withCounters(s *scenarios.Scenario, o *scenarios.Options) error {
	if !slices.ContainsFunc(s.System.Knobs, func(k scenarios.Knob) bool { return k.Name == inventory.CoverKnob && k.Hidden }) {
		return fmt.Errorf("--cover: %s builds no Go program from a folder\nhint: for code that is written for the simulator, use go test -cover",
			s.FullName())
	}
	if o.Knobs == nil {
		o.Knobs = scenarios.Values{}
	}
	o.Knobs[inventory.CoverKnob] = "yes"
	return nil
}

// coveredSweep is [program.sweep], and also writes a cover profile unless its path is "".
func (p program) coveredSweep(c *cobra.Command, s scenarios.Sweep, config engine.Config, path string) (
	*scenarios.Summary, time.Duration, error,
) {
	if path == "" {
		return p.sweep(c, s, config)
	}
	file, err := createFile(path) // first, so that a wrong path costs no sweep
	if err != nil {
		return nil, 0, err
	}
	sum, took, err := p.sweep(c, s, config)
	if err == nil {
		err = sum.WriteCoverProfile(file)
	}
	return sum, took, errors.Join(err, file.close(err))
}

func writeStatements(out io.Writer, s *scenarios.Statements) {
	if s != nil { // an error shows in the rest of the summary
		_, _ = fmt.Fprintf(out, "  %d of %d statements reached (%.1f%%)\n", s.Reached, s.All, 100*float64(s.Reached)/float64(max(s.All, 1)))
	}
}
