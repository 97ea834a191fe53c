package screen

import (
	"testing"

	"github.com/orrery-sim/orrery/checker"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/tui/tape"
)

func TestVerdictShowsUntestedChecks(t *testing.T) {
	checks := []scenarios.Result{{Verdict: checker.OK}, {Verdict: checker.NotTested}}
	for want, report := range map[string]*scenarios.Report{
		"no checks":          {Status: "ok"},
		"✓ ok":               {Status: "ok", Checks: checks[:1]},
		"✓ ok, 1 not tested": {Status: "ok", Checks: checks},
		"? not tested":       {Status: "unknown", NotTested: true, Checks: checks[1:]},
	} {
		if got, _ := Verdict(tape.Progress{Ended: true, Report: report}); got != want {
			t.Errorf("%q, expected %q", got, want)
		}
	}
}
