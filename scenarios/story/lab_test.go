package story

import (
	"context"
	"testing"

	"github.com/orrery-sim/orrery/faults"
	"github.com/orrery-sim/orrery/nodes"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/sim/record"
)

// TestNeedless finds harmless faults among those that a failure needs.
func TestNeedless(t *testing.T) {
	for _, c := range []struct {
		name, mutant string
		seed         uint64
		needed       int
	}{
		{"raft/minority-leader", "reads-without-quorum", 2, 1},
		{"testdata/raft-sparse.yaml", "answers-before-commit", 1, 0},
	} {
		s, err := nodes.All.Load(c.name)
		if err != nil {
			t.Fatal(err)
		}
		tape := record.New(record.Options{})
		harmless := faults.Schedule{faults.MustParse("at 900ms for 50ms: delay 1ms c1 -> n1")}
		run, err := scenarios.NewRun(s, scenarios.Options{
			Seed: c.seed, Mutant: c.mutant, Faults: harmless, Observe: func(r *scenarios.Run) { tape.Watch(r.World) },
		})
		if err != nil {
			t.Fatal(err)
		}
		report := run.Execute(nil)
		run.Close()
		res := broken(report)
		l := newLab(context.Background(), run, report, res.Check, tape.Time(res.Event))
		all := faultsOf(report, nil)[:2]
		if needed := len(all) - len(l.needless(all, all)); needed != c.needed {
			t.Errorf("%s: %s at event %d needs %d faults, expected %d; %d events were left", c.name, res.Check, res.Event, needed, c.needed, l.left)
		}
	}
}
