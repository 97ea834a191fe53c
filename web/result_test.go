package web

import (
	"strings"
	"testing"

	"github.com/orrery-sim/orrery/checker"
	"github.com/orrery-sim/orrery/scenarios"
)

func TestResultNamesUntestedChecks(t *testing.T) {
	checks := []scenarios.Result{
		{Check: "kept", Verdict: checker.OK, Evidence: "3 writes"},
		{Check: "fenced", Verdict: checker.NotTested, Evidence: "no failover"},
	}
	for n, want := range []string{
		"this run has no checks.",
		"all checks passed. Passed:\n• kept (3 writes)",
		"1 check passed, 1 not tested. Not tested:\n• fenced (no failover)\n\nPassed:",
	} {
		if s := result(&scenarios.Report{Checks: checks[:n]}); !strings.Contains(s.Text+" "+s.Why, want) {
			t.Errorf("%q, %q, expected %q", s.Text, s.Why, want)
		}
	}
}
