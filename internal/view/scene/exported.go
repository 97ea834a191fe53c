//go:build !js

package scene

import (
	"github.com/orrery-sim/orrery/internal/view/spans"
	"github.com/orrery-sim/orrery/scenarios"
)

// watchExports returns the joiner of the spans that the programs of a run export with OpenTelemetry.
func watchExports(run *scenarios.Run) joiner {
	return spans.NewIndex(run.World, run.Cluster.State()).Join
}
