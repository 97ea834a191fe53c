package web

import (
	"strings"
	"testing"

	"github.com/orrery-sim/orrery/scenarios"
)

func TestResultTellsHarm(t *testing.T) {
	report := &scenarios.Report{Phases: []scenarios.Phase{{Operations: 1474, OK: 508, Failed: 966}}}
	if why := result(report).Why; !strings.Contains(why, "966 of 1,474") || !strings.Contains(why, report.Harm()[0]) {
		t.Errorf("the page says %q, the report %q", why, report.Harm())
	}
}
