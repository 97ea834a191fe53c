package program

import (
	"slices"
	"testing"

	"github.com/orrery-sim/orrery/faults"
	"github.com/orrery-sim/orrery/scenarios"
)

func TestNamesOfMaelstrom(t *testing.T) {
	for _, c := range []struct{ file, fault, first string }{
		{"", "", "n0"},
		{"faults: [at 0s: restart n0]", "", "n0"},
		{"", "at 0s: restart n1", "n0"},
		{"faults: [at 0s: restart n1]\nknobs: {first-node: n0}", "", "n0"},
		// These worked with the release 35ea562.
		{"faults: [at 0s: restart n1]", "", "n1"},
		{"labels: {n2: {zone: a}}", "", "n1"},
		{"seed: 1\norrery: devel", "", "n1"},
		{"", "at 0s: restart n2", "n1"},
	} {
		text := "scenario: x\nprogram: testdata/c/echo.wasm\nreplicas: 2\nmaelstrom: echo\nrun: 1s\nsettle: 1s\n" + c.file
		var o scenarios.Options
		if c.fault != "" {
			o.Faults = faults.Schedule{faults.MustParse(c.fault)}
		}
		p := play(t, text, o)
		if servers := p.run.Cluster.Servers(); servers[0] != c.first || p.Status != "ok" {
			t.Errorf("%q, %q: the servers %v end as %s: %s", c.file, c.fault, servers, p.Status, p.Reason)
		}
		saved := play(t, string(p.run.Saved().YAML()), scenarios.Options{})
		if !slices.Equal(saved.run.Cluster.Servers(), p.run.Cluster.Servers()) || saved.Hash != p.Hash {
			t.Errorf("%q, %q: the saved run differs", c.file, c.fault)
		}
	}
}
