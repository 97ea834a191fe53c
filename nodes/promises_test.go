package nodes

import (
	"testing"

	"github.com/orrery-sim/orrery/internal/dev/effort"
	"github.com/orrery-sim/orrery/scenarios"
)

// TestPromises runs scenarios in which a system broke its promise without any mutant. Where a mutant keeps the bug, it
// must still fail one of the seeds. The sample is the first seed, without the mutant.
func TestPromises(t *testing.T) {
	for _, c := range []struct {
		file, mutant string
		from, to     int
	}{
		{"commit-3pc-crashes", "skips-termination", 1, 15},
		{"queue-retry-window", "searches-recent-events", 1, 2},
		{"quorum-sloppy-alone", "shares-substitute", 1, 1},
		{"quorum-unsynced-ack", "acknowledges-from-memory", 1, 40},
		{"shard-reads-unsynced", "reads-unsynced", 1, 20},
		{"txn-lost-append", "", 1, 6},
		{"zab-late-commit", "", 3, 3},
		{"zab-lock-orphan", "leaves-orphans", 1, 12},
		{"zab-lock-storm", "leaves-orphans", 1, 10},
		{"zab-same-epoch", "refuses-winner", 2, 2},
		{"zab-slow-follower", "", 1, 1},
	} {
		t.Run(c.file, func(t *testing.T) {
			sc, err := All.Load("testdata/promises/" + c.file + ".yaml")
			if err != nil {
				t.Fatal(err)
			}
			run := func(seed int, mutant string) *scenarios.Report {
				r, err := scenarios.NewRun(sc, scenarios.Options{Seed: uint64(seed), Mutant: mutant})
				if err != nil {
					t.Fatal(err)
				}
				defer r.Close()
				return r.Execute(nil)
			}
			hunts := c.mutant != "" && effort.All()
			for seed := c.from; seed <= effort.Of(c.from, c.to); seed++ {
				if report := run(seed, ""); !report.AsExpected() {
					t.Errorf("seed %d is %s: %s", seed, report.Status, report.Reason)
				}
				hunts = hunts && run(seed, c.mutant).AsExpected()
			}
			if hunts {
				t.Errorf("no seed catches %s", c.mutant)
			}
		})
	}
}
