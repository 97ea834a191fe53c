//go:build !js

package cmd

import (
	"fmt"
	"io"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/orrery-sim/orrery/scenarios"
)

// neverTested returns the checks that no seed has tested.
func neverTested(s *scenarios.Summary) []string {
	names := slices.Sorted(maps.Keys(s.UntestedChecks))
	return slices.DeleteFunc(names, func(name string) bool { return s.UntestedChecks[name] < s.Tested })
}

// writeNotTested lists the checks and the seeds that had no chance to fail.
func writeNotTested(out io.Writer, s *scenarios.Summary) {
	var b strings.Builder
	if names := neverTested(s); len(names) > 0 && s.Failed == 0 {
		fmt.Fprintf(&b, "  note: no seed tested %s\n", strings.Join(names, ", "))
	}
	if len(s.NotTested) > 0 {
		first := s.NotTested[0]
		fmt.Fprintf(&b, "\nnot tested\n  seed %d: %s\n    %s\n", first.Seed, first.Reason, first.Command)
	}
	if len(s.NotTested) > 1 {
		var seeds []string
		for _, r := range s.NotTested[1:] {
			seeds = append(seeds, strconv.FormatUint(r.Seed, 10))
		}
		if more := s.Outcomes[scenarios.NotTested] - len(s.NotTested); more > 0 {
			seeds = append(seeds, fmt.Sprintf("and %d more", more))
		}
		fmt.Fprintf(&b, "  other seeds: %s\n", strings.Join(seeds, " "))
	}
	_, _ = io.WriteString(out, b.String()) // the exit code tells the result too
}
