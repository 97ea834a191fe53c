package faults_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/orrery-sim/orrery/faults"
	"github.com/orrery-sim/orrery/sim"
)

// operated is a toy whose first server leads, and whose command makes the leader send one unusual message.
type operated struct{ *toy }

type handOver struct{}

func (c operated) Role(string) []string { return c.servers[:1] }
func (c operated) Commands() []string   { return []string{"hand-over", "destroy"} }

func (c operated) Command(_, server string) {
	c.w.Lookup(c.servers[0]).Go("hand over", func(p *sim.Proc) {
		p.Sleep(time.Millisecond)
		p.Send(server, handOver{})
	})
}

// failoverStorms returns the faults of 60 seeds. Each saved run must repeat its storm.
func failoverStorms(t *testing.T, roles ...string) (storms []faults.Schedule) {
	t.Helper()
	storm := faults.DefaultStorm
	storm.Dense, storm.Roles, storm.Commands, storm.MaxDuration = true, roles, []string{"hand-over"}, 400*time.Millisecond
	storm.Budget = faults.Budget{Down: faults.AllServers, Jump: time.Second}
	for seed := range uint64(60) {
		c, again := operated{newToy(t, seed, 3)}, operated{newToy(t, seed, 3)}
		plan := faults.NewPlan(c)
		plan.AddStorm(&storm, denseLength)
		c.w.Run(denseLength)
		if _, err := plan.Drawn().Install(again); err != nil {
			t.Fatal(err)
		}
		if again.w.Run(denseLength); again.w.Hash() != c.w.Hash() {
			t.Errorf("seed %d goes differently with its drawn faults:\n%s", seed, plan.Drawn())
		}
		storms = append(storms, plan.Drawn())
	}
	return storms
}

// follows counts the storms in which a fault begins within some time after another. Both are given by the start of their text.
func follows(storms []faults.Schedule, first, second string, within time.Duration) (n int) {
	for _, storm := range storms {
		isPair := func(a faults.Fault) bool {
			return strings.HasPrefix(a.Step.String(), first) && slices.ContainsFunc(storm, func(b faults.Fault) bool {
				return strings.HasPrefix(b.Step.String(), second) && a.At < b.At && b.At < a.At+within
			})
		}
		if slices.ContainsFunc(storm, isPair) {
			n++
		}
	}
	return n
}

func TestStormWithRolesHasFailovers(t *testing.T) {
	with, without := failoverStorms(t, "leader"), failoverStorms(t)
	for _, c := range []struct {
		first, second string
		within        time.Duration
	}{
		{"do hand-over", "hold n2 n3 -> n1", 2 * time.Millisecond},
		{"isolate n1", "clock jump -1s n1", 20 * time.Millisecond},
	} {
		if got, usual := follows(with, c.first, c.second, c.within), follows(without, c.first, c.second, c.within); got <= 3*usual+1 {
			t.Errorf("%q follows %q in %d storms with roles, and in %d without", c.second, c.first, got, usual)
		}
	}
	for _, storm := range slices.Concat(with, without) {
		if strings.Contains(storm.String(), "destroy") {
			t.Fatalf("the storm gives a command that it was not allowed:\n%s", storm)
		}
	}
}

func TestStormRefusesAnUnknownCommand(t *testing.T) {
	storm := faults.DefaultStorm
	storm.Dense, storm.Commands, storm.Budget.Down = true, []string{"hand-ovr"}, 1
	errs := storm.Check(operated{newToy(t, 1, 3)}, denseLength)
	if len(errs) != 1 || !strings.Contains(errs[0].Error(), `did you mean "hand-over"`) {
		t.Errorf("got %v", errs)
	}
}
