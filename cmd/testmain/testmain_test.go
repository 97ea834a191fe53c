package testmain_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/orrery-sim/orrery/cmd/testmain"
	"github.com/orrery-sim/orrery/internal/dev/toy"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/sim"
	"github.com/orrery-sim/orrery/sim/simtest"
)

const child = "TESTMAIN_CHILD"

func TestMain(m *testing.M) { testmain.Run(m) }

// TestForgetful fails on many seeds: its server keeps a value in memory only.
func TestForgetful(t *testing.T) {
	if os.Getenv(child) == "" {
		t.Skip("TestShrink runs it")
	}
	simtest.Run(t, func(t *simtest.T) {
		w := t.New(sim.Config{})
		w.Node("store", func(p *sim.Proc) {
			var value any
			p.Serve(func(p *sim.Proc, m sim.Message) (any, error) {
				if m.Body != "read" {
					value = m.Body
				}
				return value, nil
			})
		})
		log := t.Record("register")
		w.Client("alice", func(p *sim.Proc) {
			for n := range 50 {
				log.Do(p, "write", "x", n, func() (any, error) { return sim.Call[any](p, "store", n, time.Second) })
				p.Sleep(50 * time.Millisecond)
				log.Do(p, "read", "x", nil, func() (any, error) { return sim.Call[any](p, "store", "read", time.Second) })
			}
		})
		t.Storm(5*time.Second, "down all, delay 20ms")
		t.Settle(time.Minute)
	})
}

// TestShrink reduces a storm to the one kill that matters, and repeats the failure with
// the command it printed.
func TestShrink(t *testing.T) {
	run := func(args ...string) string {
		t.Helper()
		c := exec.Command(os.Args[0], append([]string{"-test.run=^TestForgetful$"}, args...)...)
		c.Env = append(os.Environ(), child+"=1")
		out, err := c.CombinedOutput()
		if err == nil {
			t.Fatalf("%v passes:\n%s", args, out)
		}
		return string(out)
	}
	out := run("-sim.shrink")
	_, flags, found := strings.Cut(out, "reproduce: go test github.com/orrery-sim/orrery/cmd/testmain -run '^TestForgetful$' ")
	if !found || !strings.Contains(out, "reduced to 1 in ") || strings.Count(flags, "kill store") != 1 {
		t.Fatalf("%s", out)
	}
	flags, _, _ = strings.Cut(flags, "\n")
	seed, faults, _ := strings.Cut(flags, " ")
	again := run(seed, strings.ReplaceAll(faults, "'", ""))
	story := []string{"alice writes x=", "The program on store is killed.", "store restarts.", "alice reads x from store and gets nothing: a stale read.", "read of x by alice"}
	for _, text := range story {
		_, rest, found := strings.Cut(again, text)
		if !found {
			t.Errorf("%s: no %q after the text before it in\n%s", flags, text, again)
		}
		again = rest
	}
}

// TestHasty fails, because its servers answer without a majority.
func TestHasty(t *testing.T) {
	if os.Getenv(child) == "" {
		t.Skip("TestSweep runs it")
	}
	s, err := toy.Systems.Load("registers/isolated-leader")
	if err != nil {
		t.Fatal(err)
	}
	testmain.Sweep(t, scenarios.Sweep{Scenario: s, Options: scenarios.Options{Mutant: "hasty"}, From: 1, To: 20, Workers: 1})
}

func TestSweep(t *testing.T) {
	binary, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	c := exec.Command(binary, "-test.run=^TestHasty$", "-sim.seeds=5-20", "-sim.shrink")
	c.Dir, c.Env = t.TempDir(), append(os.Environ(), child+"=1")
	out, err := c.CombinedOutput()
	want := regexp.MustCompile(`(?s)seed 5, violated: .* is cut off .*go test -run '\^TestHasty\$' -sim.seed=5\n.*wrote (\S+): reduced`)
	m := want.FindSubmatch(out)
	if err == nil || m == nil {
		t.Fatalf("%v\n%s", err, out)
	}
	saved, err := toy.Systems.Load(filepath.Join(c.Dir, string(m[1])))
	if err != nil {
		t.Fatal(err)
	}
	testmain.Sweep(t, scenarios.Sweep{Scenario: saved, From: saved.DefaultSeed(), To: saved.DefaultSeed()}) // it expects the failure
}
