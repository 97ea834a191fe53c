//go:build !js

package cmd

import (
	"strings"
	"testing"
	"time"

	"github.com/orrery-sim/orrery/scenarios"
)

func TestSummarySaysWhatWasReached(t *testing.T) {
	sum := &scenarios.Summary{
		Assertions: map[string]int{"always sorted": 7, "sometimes it splits": 0},
		Breached:   []scenarios.BreachedRule{{Text: "n1 votes twice", Runs: 2, Command: "orrery run x"}},
	}
	var out strings.Builder
	writeSummary(&out, sum, time.Second)
	want := "\n1 of 2 assertions reached\n  never reached: sometimes it splits\n" +
		"\nrules breached in runs that did not fail\n  2 seeds: n1 votes twice\n    orrery run x\n"
	if !strings.HasSuffix(out.String(), want) {
		t.Errorf("the summary is\n%s", &out)
	}
	if err := strictSweep(sum); err == nil || !strings.Contains(err.Error(), "it splits") {
		t.Errorf("--strict: %v", err)
	}
}
