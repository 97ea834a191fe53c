package scenarios

import (
	"slices"
	"strings"
	"testing"
)

func TestHitsOfFaults(t *testing.T) {
	s := scenario(t, "faults: ['at 1s for 1s: request delay 1ms * n1', 'at 1s for 1s: request abort nothing n1']")
	r := execute(t, s, Options{Seed: 1})
	if len(r.Hits) != 2 || len(r.Hits[0].Met) != 1 || len(r.Hits[1].Met) != 0 {
		t.Fatalf("the calls must count for the first fault alone: %v", r.Hits)
	}
	if err := r.Strict(); err == nil || !strings.Contains(err.Error(), `no request was called "nothing", only `) {
		t.Error(err)
	}
}

func TestSkippedFaultsAreNotTested(t *testing.T) {
	s := scenario(t, "faults: ['at 1s: disk bit-rot 1 n1']")
	r := execute(t, s, Options{Seed: 1})
	if got := r.hitsText(); got != "not tested: 0 actions; 1 skipped" || !slices.Contains(r.Untested, noHit) {
		t.Errorf("%s, untested %q", got, r.Untested)
	}
	for _, err := range []error{r.Strict(), sweep(t, Sweep{Scenario: s, From: 1, To: 2, Workers: 1}).Strict()} {
		if err == nil || !strings.Contains(err.Error(), "was skipped: no file has synced data") {
			t.Error(err)
		}
	}
	if strictSkipped(true, 5, 5, "") != nil || strictSkipped(true, 6, 5, "") == nil {
		t.Error("a storm may skip half of its actions, and no more")
	}
}
