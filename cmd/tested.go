//go:build !js

package cmd

import (
	"fmt"
	"io"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/orrery-sim/orrery/internal/base/escape"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/sim"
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

// writeClaims lists the claims that no seed has tested. Assertions that none has reached have a list of their own.
func writeClaims(out io.Writer, s *scenarios.Summary) {
	const most = 10
	list := slices.DeleteFunc(slices.Clone(s.Claims), func(c scenarios.Claim) bool {
		reached, isAssertion := s.Assertions[c.Name]
		return c.Chances > 0 || isAssertion && reached == 0
	})
	if len(list) == 0 || s.Failed > 0 || s.Expected != sim.OK.String() { // a failure ends a run early
		return
	}
	var b strings.Builder
	b.WriteString("\nclaims that no seed tested\n")
	for _, c := range list[:min(len(list), most)] {
		fmt.Fprintf(&b, "  %s\n    seed %d: %s\n", c.Name, c.Seed, c.Reason)
	}
	if len(list) > most {
		fmt.Fprintf(&b, "  ... and %d more (--json shows all)\n", len(list)-most)
	}
	_, _ = io.WriteString(out, escape.Text(b.String())) // the exit code tells the result too
}
