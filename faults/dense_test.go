package faults_test

import (
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/orrery-sim/orrery/faults"
	"github.com/orrery-sim/orrery/sim"
)

const denseLength = 3 * time.Second

// inDenseStorm returns a toy of five servers whose storm has not begun yet.
func inDenseStorm(t *testing.T, seed uint64, budget string, families ...string) *toy {
	t.Helper()
	storm := faults.DefaultStorm
	storm.Dense, storm.Families = true, families
	var err error
	if storm.Budget, err = faults.ParseBudget(budget); err != nil {
		t.Fatal(err)
	}
	c := newToy(t, seed, 5)
	c.plan = faults.NewPlan(c)
	c.plan.AddStorm(&storm, denseLength)
	return c
}

func TestDrawnFaultsRepeatADenseStorm(t *testing.T) {
	const seeds = 30
	drawn, atMoments, skipped := 0, 0, 0
	for seed := range uint64(seeds) {
		c := inDenseStorm(t, seed, "down all, power-loss all, loss 20%, delay 50ms, slow 10x, clock-jump 1s, disk all")
		c.w.Run(denseLength)
		if active := c.plan.Active(); len(active) > 0 {
			t.Errorf("seed %d: %s outlasts the storm", seed, active[0].Fault)
		}
		again := newToy(t, seed, 5)
		if _, err := c.plan.Drawn().Install(again); err != nil { // which also prints and parses each fault
			t.Fatal(err)
		}
		if again.w.Run(denseLength); again.w.Hash() != c.w.Hash() {
			t.Errorf("seed %d goes differently with its drawn faults:\n%s", seed, c.plan.Drawn())
		}
		drawn += len(c.plan.Drawn())
		atMoments += strings.Count(c.plan.Drawn().String(), "s after n")
		for _, e := range c.plan.Log() {
			if e.Skipped != "" {
				skipped++
			}
		}
	}
	if drawn < 2*seeds*int(denseLength.Seconds()) || atMoments == 0 || skipped*20 >= drawn {
		t.Errorf("%d faults, %d at moments, %d skipped; want 2 a second, some, and under 5%%", drawn, atMoments, skipped)
	}
}

func TestDenseStormKeepsBudgetAndFamilies(t *testing.T) {
	most := 0
	for seed := range uint64(20) {
		c := inDenseStorm(t, seed, "down minority, slow 10x", "crash")
		c.w.Invariant("budget", func() error {
			down := slices.DeleteFunc(slices.Clone(c.servers), func(name string) bool { return c.w.Lookup(name).Up() })
			most = max(most, len(down))
			return nil
		})
		c.w.Run(denseLength)
		for _, f := range c.plan.Drawn() {
			if !slices.Contains([]string{"crash", "kill", "terminate", "restart"}, f.Step.(faults.Action).Name) {
				t.Errorf("seed %d: %s is not of the family crash", seed, f)
			}
		}
	}
	if most != 2 {
		t.Errorf("at most %d of 5 servers were down, want 2", most)
	}
}

func TestDenseStormStrikesBetweenTwoWrites(t *testing.T) {
	storm := faults.DefaultStorm
	storm.Dense, storm.Budget.Down = true, faults.AllServers
	later := 0
	for seed := range uint64(20) {
		c := &toy{}
		c.fill(t, seed, 1, func(p *sim.Proc) {
			for f, err := p.Open("wal"); err == nil; p.Sleep(beat) {
				err = errors.Join(f.Append(p, []byte("head")), f.Append(p, []byte("body")))
			}
		})
		plan := faults.NewPlan(c)
		plan.AddStorm(&storm, denseLength)
		c.w.Run(denseLength)
		for _, f := range plan.Drawn() {
			if !slices.ContainsFunc(plan.Log(), func(e faults.LogEntry) bool { return e.Fault == f.String() && e.At == f.At }) {
				t.Errorf("seed %d: %s did not begin at its time", seed, f)
			}
		}
		later += strings.Count(plan.Drawn().String(), "writes wal 2 times")
	}
	if later == 0 {
		t.Error("no fault followed the second write of an instant")
	}
}

// withDatabase is a toy whose node n5 is no server, but has a role.
type withDatabase struct{ *toy }

func (c withDatabase) Servers() []string    { return c.servers[:4] }
func (c withDatabase) Role(string) []string { return c.servers[4:] }

func TestDenseStormHitsNodesOfRoles(t *testing.T) {
	for _, down := range []faults.Share{faults.AllServers, 1} {
		storm := faults.DefaultStorm
		storm.Dense, storm.Roles, storm.Families, storm.Budget.Down = true, []string{"leader"}, []string{"crash"}, down
		aimed := false
		for seed := range uint64(20) {
			c := withDatabase{newToy(t, seed, 5)}
			c.plan = faults.NewPlan(c)
			c.plan.AddStorm(&storm, denseLength)
			c.w.Run(denseLength)
			aimed = aimed || strings.Contains(c.plan.Drawn().String(), "after n5")
		}
		if want := down == faults.AllServers; aimed != want {
			t.Errorf("down %v: a fault at a moment of n5 is %v, want %v", down, aimed, want)
		}
	}
}

func TestDenseStormFailsTwoDirectionsInTurn(t *testing.T) {
	for seed := range uint64(40) {
		c := inDenseStorm(t, seed, "down 1")
		c.w.Run(denseLength)
		for _, deaf := range c.plan.Drawn() {
			links, node, _ := strings.Cut(deaf.Step.String(), " -> ")
			mutes := func(f faults.Fault) bool {
				outlasts := f.At + f.For - deaf.At - deaf.For
				return strings.HasPrefix(f.Step.String(), "cut "+node+" ->") && f.At > deaf.At &&
					outlasts > 49*time.Millisecond && outlasts <= 50*time.Millisecond
			}
			if strings.HasPrefix(links, "hold") && slices.ContainsFunc(c.plan.Drawn(), mutes) {
				return
			}
		}
	}
	t.Error("no node got old messages while its own were still lost")
}
