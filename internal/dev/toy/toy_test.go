package toy

import (
	"fmt"
	"strings"
	"testing"

	"github.com/orrery-sim/orrery/internal/dev/golden"
	"github.com/orrery-sim/orrery/scenarios"
)

// TestHashes compares the hash of each scenario with the golden one. Only a change of the simulator
// may update them.
func TestHashes(t *testing.T) {
	var hashes strings.Builder
	for _, system := range Systems {
		for _, name := range system.ScenarioNames() {
			s, err := system.Scenario(name)
			if err != nil {
				t.Fatal(err)
			}
			run, err := scenarios.NewRun(s, scenarios.Options{Seed: 1})
			if err != nil {
				t.Fatal(err)
			}
			r := run.Execute(nil)
			run.Close()
			if !r.AsExpected() {
				t.Errorf("%s is %s, expected %s: %s", s.FullName(), r.Status, r.Expected, r.Reason)
			}
			fmt.Fprintf(&hashes, "%s: %d events, %s\n", s.FullName(), r.Events, r.Hash)
		}
	}
	golden.Check(t, hashes.String(), "testdata/hashes.txt")
}
