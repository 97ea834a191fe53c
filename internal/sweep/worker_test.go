package sweep
import (
	"context"
	"os"
	"path/filepath"
	"reflect"
	"runtime"
	"strings"
	"testing"
	"time"

	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/sim"
)

// wild returns a sweep in which seed 2 exits and seed 4 hangs.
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
	s.Worker = func() (scenarios.Worker, error) {
		w := &worker{sweep: s, args: []string{"-test.run=^TestSecondProcess$"}, patience: time.Minute}
		return w, w.start()
	}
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
	s.Worker = func() (scenarios.Worker, error) {
		w := &worker{sweep: s, args: []string{"-test.run=^TestWorkers$"}, patience: 8 * time.Second}
		return w, w.start()
	}
	var journaled []scenarios.Seed
	path := filepath.Join(t.TempDir(), "sweep.jsonl")
	j, _, err := openJournalAt(path, false)
	if err != nil {
		t.Fatal(err)
	}
	s.Found = func(r scenarios.Seed) { journaled = append(journaled, r); j.Add(r) }
	sum, err := s.Run(context.Background())
	if err != nil {
		t.Fatal(err)
	}
	if sum.Done != 6 || sum.Outcomes["ok"] != 4 || len(sum.Failures) != 2 {
		t.Fatalf("%+v", sum)
	}
	if f := sum.Failures[0]; f.Seed != 2 || f.Outcome != sim.Crashed.String() || !strings.Contains(f.Reason, "exit status 3") || f.Command != "orrery run echo/calm --seed 2" {
		t.Errorf("%+v", f)
	}
	if f := sum.Failures[1]; f.Seed != 4 || f.Outcome != sim.Stuck.String() || f.Reason != "no progress for 8s" {
		t.Errorf("%+v", f)
	}

	// A sweep that continues runs only what is missing. A line that was cut off counts as missing.
	if err := j.Close(false); err != nil {
		t.Fatal(err)
	}
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(path, text[:len(text)-9], 0o644); err != nil {
		t.Fatal(err)
	}
	j, done, err := openJournalAt(path, true)
	if err != nil || !reflect.DeepEqual(done, journaled[:5]) {
		t.Fatalf("%+v, %v", done, err)
	}
	ran := 0
	s.Done, s.Found, s.Worker = done, func(scenarios.Seed) { ran++ }, nil
	s.Scenario, _ = systems.Load("echo/calm") // the last seed may be the one that hangs
	if again, err := s.Run(context.Background()); err != nil || ran != 1 || again.Done != 6 {
		t.Errorf("%d seeds ran again, %v: %+v", ran, err, again)
	}
	if err := j.Close(true); err != nil {
		t.Error(err)
	}
	if _, err := os.Stat(path); !os.IsNotExist(err) {
		t.Errorf("the journal of a finished sweep is left: %v", err)
	}
}
