//go:build !js

package cmd

import (
	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/orrery-sim/orrery/internal/result/former"
	"github.com/orrery-sim/orrery/scenarios"
)

// This file keeps flags and JSON keys of earlier releases: see docs/project/upgrading.md.

// addFormerFlags adds flags that still work, but that the help does not show.
func addFormerFlags(c *cobra.Command) {
	switch f := c.Flags(); c.Name() {
	case "run":
		f.AddFlag(&pflag.Flag{Name: "report", Value: f.Lookup("player").Value, Usage: "`FILE` the same as --player", Hidden: true})
	case "tui":
		f.Bool("no-hints", false, "does nothing: the player has no hints to dismiss")
		f.Lookup("no-hints").Hidden = true
	}
}

// addFormerKeys completes a report that is printed as JSON.
func addFormerKeys(r *scenarios.Report, s *scenarios.Scenario, o scenarios.Options) error {
	r.Measures = former.Measures(r)
	o.Observe = nil           // --verbose has printed the events already
	return r.ShowAround(s, o) //nolint:staticcheck // it sets the key around
}
