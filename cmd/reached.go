//go:build !js

package cmd

import (
	"fmt"
	"io"
	"strings"

	"github.com/orrery-sim/orrery/internal/base/assertion"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/sim/record"
)

// writeReached prints the assertions that no seed reached, and the rules that were breached without a failure.
func writeReached(out io.Writer, s *scenarios.Summary) {
	var b strings.Builder
	unreached := assertion.Unreached(s.Assertions)
	if n := len(s.Assertions); n > 0 {
		fmt.Fprintf(&b, "\n%d of %s reached\n", n-len(unreached), record.Count(n, "assertion"))
	}
	for _, name := range unreached {
		fmt.Fprintf(&b, "  never reached: %s\n", name)
	}
	if len(s.Breached) > 0 {
		b.WriteString("\nrules breached in runs that did not fail\n")
	}
	for i, rule := range s.Breached {
		if i == mostCauses {
			fmt.Fprintf(&b, "  and %s\n", record.Count(len(s.Breached)-i, "more rule"))
			break
		}
		fmt.Fprintf(&b, "  %s: %s\n    %s\n", record.Count(rule.Runs, "seed"), rule.Text, rule.Command)
	}
	_, _ = io.WriteString(out, b.String()) // like the rest of the summary
}

// strictSweep returns why a sweep fails with --strict, or nil.
func strictSweep(s *scenarios.Summary) error {
	if names := assertion.Unreached(s.Assertions); len(names) > 0 {
		return fmt.Errorf("--strict: no seed reached the assertion: %s", names[0])
	}
	return s.Strict()
}
