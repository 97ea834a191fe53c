package sweep

import (
	"context"
	"os"
	"runtime"
	"strings"
	"testing"
	"time"

	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/sim"
)

// wild returns a sweep in which seed 2 exits, seed 4 hangs and seed 5 panics outside of the simulation.
func wild(t *testing.T) scenarios.Sweep {
	t.Helper()
	s, err := systems.Load("echo/calm")
	if err != nil {
		t.Fatal(err)
	}
	system, scenario := *s.System, *s
	place := system.Place
	system.Place = func(c *scenarios.Cluster) {
		place(c)
		switch c.World().Seed() {
		case 2:
			c.World().At(time.Second, "exit", func() { os.Exit(3) })
		case 5:
			panic("boom")
		case 4:
			time.Sleep(time.Hour) // before the run, so the kernel cannot notice
		}
	}
	scenario.System = &system
	return scenarios.Sweep{Scenario: &scenario, From: 1, To: 6, Workers: 2}
}

// TestSecondProcess finds a system that depends on the number of cores, by a run in another process.
func TestSecondProcess(t *testing.T) {
	scenario, err := systems.Load("echo/calm")
	if err != nil {
		t.Fatal(err)
	}
	system, changed := *scenario.System, *scenario
	place := system.Place
	system.Place = func(c *scenarios.Cluster) {
		place(c)
		c.World().Node("cores", func(p *sim.Proc) { p.Send("n1", runtime.GOMAXPROCS(0)) })
	}
	changed.System = &system
	s := scenarios.Sweep{Scenario: &changed, From: 19, To: 21, Workers: 1}
	if os.Getenv(workerVariable) != "" {
		if err := Serve(s, os.Stdin); err != nil {
			t.Fatal(err)
		}
		os.Exit(0)
	}
	s.Worker = launchTest(t, s, time.Minute).newWorker
	sum, err := s.Run(context.Background())
	if err != nil {
		t.Fatal(err)
	}
	if sum.Done != 3 || sum.Outcomes["ok"] != 2 || len(sum.Failures) != 1 || sum.Failures[0].Seed != 20 ||
		!strings.HasPrefix(sum.Failures[0].Reason, "two processes ran this seed differently") {
		t.Errorf("%+v", sum)
	}
}

// TestWorkers checks that a sweep survives seeds whose code exits or never ends.
func TestWorkers(t *testing.T) {
	if os.Getenv(workerVariable) != "" {
		if err := Serve(wild(t), os.Stdin); err != nil {
			t.Fatal(err)
		}
		os.Exit(0)
	}
	t.Parallel()
	s := wild(t)
	s.Worker = launchTest(t, s, 8*time.Second).newWorker
	sum, err := s.Run(context.Background())
	if err != nil {
		t.Fatal(err)
	}
	if sum.Done != 6 || sum.Outcomes["ok"] != 3 || len(sum.Failures) != 3 {
		t.Fatalf("%+v", sum)
	}
	if f := sum.Failures[0]; f.Seed != 2 || f.Outcome != sim.Crashed.String() || !strings.Contains(f.Reason, "exit status 3") || f.Command != "orrery run echo/calm --seed 2" {
		t.Errorf("%+v", f)
	}
	if f := sum.Failures[1]; f.Seed != 4 || f.Outcome != sim.Stuck.String() || f.Reason != "no progress for 8s" {
		t.Errorf("%+v", f)
	}
	if f := sum.Failures[2]; f.Outcome != sim.Crashed.String() || !strings.HasPrefix(f.Reason, "a bug in Orrery itself: panic: boom") {
		t.Errorf("%+v", f)
	}
}

// launchTest starts the running test as a worker.
func launchTest(t *testing.T, s scenarios.Sweep, patience time.Duration) launch {
	return launch{s, identified(t, s), func(err error) { t.Error(err) }, []string{"-test.run=^" + t.Name() + "$"}, patience}
}

// TestChangedDuringSweep counts no seed of a worker that has built another program.
func TestChangedDuringSweep(t *testing.T) {
	if IsWorker() {
		t.Fatal(Serve(short(t, "changed", 3), os.Stdin))
	}
	s := short(t, "old", 3)
	var why error
	l := launchTest(t, s, time.Minute)
	l.abort = func(err error) { why = err }
	s.Worker = l.newWorker
	if sum, err := s.Run(t.Context()); err != nil || sum.Done != 0 || why == nil || !strings.Contains(why.Error(), "another program") {
		t.Errorf("%v, %v: %+v", err, why, sum)
	}
}
