package metrics

import (
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/telemetry"
)

// This file keeps names of earlier releases: see docs/project/upgrading.md.

// Name returns the label run of every series.
//
// Deprecated: Use the field Name of [telemetry.Describe].
func Name(r *scenarios.Run) string { return telemetry.Describe(r).Name }
