package app

import (
	"bytes"
	"path/filepath"
	"strings"
	"testing"

	"github.com/orrery-sim/orrery/nodes/app/from"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/sim"
)

// Each file runs as it is, and its application heals after the faults of the draft.
func TestImports(t *testing.T) {
	golden, err := filepath.Glob("../../internal/importer/testdata/*.golden")
	if err != nil || golden == nil {
		t.Fatal(golden, err)
	}
	for _, file := range golden {
		file = strings.TrimSuffix(file, ".golden")
		s, err := scenarios.Catalog{System}.Load(file)
		if err != nil {
			t.Errorf("%s: %v", file, err)
			continue
		}
		r, err := scenarios.NewRun(s, scenarios.Options{Seed: 1})
		if err != nil {
			t.Errorf("%s: %v", file, err)
			continue
		}
		if report := r.Execute(nil); report.Outcome() != sim.OK || len(report.Breaches()) > 0 {
			t.Errorf("%s: %v, rules broken: %v", file, report.Outcome(), report.Breaches())
		}
		r.Close()
	}
}

// The shares of a canary release are its weights, besides the copies of some requests.
func TestCanary(t *testing.T) {
	text, err := from.Files("../../internal/importer/testdata/canary.yaml")
	if err != nil {
		t.Fatal(err)
	}
	_, text, _ = bytes.Cut(text, []byte("\nusers:"))
	text, _, _ = bytes.Cut(text, []byte("\nfaults:"))
	r, _ := execute(t, "users:"+strings.ReplaceAll(string(text), "10/s ", "250/s "), nil)
	calls := map[string]float64{}
	for _, s := range r.services {
		calls[s.name] = float64(s.stats.Calls)
	}
	near(t, "share of the stable version", calls["checkout-v1"]/calls["web"], 0.9, 0.02)
	near(t, "share of the canary, with copies", calls["checkout-v2"]/calls["web"], 0.1+0.05, 0.1)
}
