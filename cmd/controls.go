//go:build !js

package cmd

import (
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"github.com/orrery-sim/orrery/internal/base/words"
	"github.com/orrery-sim/orrery/internal/result/control"
	"github.com/orrery-sim/orrery/scenarios"
)

// runControls plants the known faults of a system, and shows its progress.
func runControls(c *cobra.Command, sweep scenarios.Sweep, proved *scenarios.Summary) []control.Result {
	bar := newProgress(c.ErrOrStderr(), uint64(control.Budget(sweep)))
	defer bar.end()
	return control.Run(c.Context(), sweep, proved, func(runs int) { bar.update(uint64(runs), ", with planted faults") })
}

func writeControls(b *strings.Builder, results []control.Result) {
	if len(results) == 0 {
		return
	}
	var rows [][]string
	runs := 0
	for _, r := range results {
		rows = append(rows, []string{string(r.Outcome), r.Statement})
		runs += r.Runs
	}
	fmt.Fprintf(b, "\nThe proof planted known faults in %s. This tests its checks, not your programs:\n", words.Count(runs, "more run"))
	writeRows(b, rows)
}
