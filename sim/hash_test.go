package sim

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/orrery-sim/orrery/internal/dev/effort"
	files "github.com/orrery-sim/orrery/internal/dev/golden"
)

// goldenHeader is the first part of testdata/golden_hashes.txt.
const goldenHeader = `# Hashes of small worlds that together use all features of the kernel.
# They must be equal on every machine and architecture.
#
# A hash changes only if the events of the run change. Optimizations, refactorings
# and new observers must not change it. A commit that changes events lists the
# changed worlds and the reason. Never update a hash that differs between two
# machines or two runs: that is a bug.
#
#     go test ./sim -run TestGoldenHashes -update
#
# world, events, hash, outcome
`

// Cover a new feature in a world of its own. Use an existing world only if its hash changes anyway.
var goldenWorlds = []struct {
	name   string
	config Config
	run    time.Duration
	build  func(w *World)
}{
	{"datagrams", Config{Seed: 1, Link: Link{Latency: Uniform(ms, 5*ms)}}, 2 * time.Second, buildDatagrams},
	{"calls", Config{Seed: 2}, 10 * time.Second, buildCalls},
	{"streams", Config{Seed: 7, Link: Link{Latency: Uniform(ms, 9*ms), Bandwidth: 100_000, Loss: 0.02}}, 20 * time.Second, buildStreams},
	{"disks", Config{Seed: 8, Disk: DiskConfig{Torn: 0.1}}, 5 * time.Second, buildDisks},
	{"processes", Config{Seed: 3, Cores: 2}, 5 * time.Second, buildProcesses},
	{"clocks", Config{Seed: 4}, 20 * time.Second, buildClocks},
	{"faults", Config{Seed: 5, Link: Link{Latency: Exponential(2 * ms), Loss: 0.01}}, 5 * time.Second, buildFaults},
	{"impaired", Config{Seed: 9}, 2 * time.Second, buildImpaired},
	{"by-hand", Config{Seed: 10, Link: Link{Latency: Uniform(ms, 50*ms)}}, 3 * time.Second, buildByHand},
	{"killed", Config{Seed: 11, Link: Link{Latency: Uniform(ms, 5*ms), Loss: 0.05}}, 5 * time.Second, buildKilled},
	{"violation", Config{Seed: 6}, time.Minute, buildViolation},
}

// A run depends only on scenario and seed, on every machine and in every version.
func TestGoldenHashes(t *testing.T) {
	text := goldenHeader
	for _, g := range goldenWorlds {
		w := newWorld(t, g.config)
		g.build(w)
		out := w.Run(g.run)
		text += fmt.Sprintf("%-10s %6d %016x %v\n", g.name, w.Events(), w.Hash(), out)
	}
	files.Check(t, text, "testdata/golden_hashes.txt")
}

// Together, the worlds contain every kind of event.
func TestGoldenWorldsCoverAllEvents(t *testing.T) {
	var seen [kindCount]bool
	for _, g := range goldenWorlds {
		w := newWorld(t, g.config)
		w.Observe(ObserverFunc(func(e *Event) { seen[e.Kind] = true }))
		g.build(w)
		w.Run(g.run)
	}
	for k := KindNone + 1; k < kindCount; k++ {
		if !seen[k] {
			t.Errorf("no event of kind %v", k)
		}
	}
}

// TestGoldenHashesOnARM64 runs the same test on arm64, which fuses multiplications and additions.
func TestGoldenHashesOnARM64(t *testing.T) {
	if !effort.All() || testing.Short() || runtime.GOARCH == "arm64" {
		t.Skip("only with ORRERY_TESTS=all, and not where the test runs on arm64 anyway")
	}
	qemu, err := exec.LookPath("qemu-aarch64")
	if err != nil {
		effort.Missing(t, "qemu-aarch64 is not installed: the hashes are not compared with those on arm64")
	}
	binary := filepath.Join(t.TempDir(), "sim.test")
	build := exec.Command("go", "test", "-c", "-o", binary, ".")
	build.Env = append(os.Environ(), "GOARCH=arm64", "GOOS=linux", "CGO_ENABLED=0")
	if out, err := build.CombinedOutput(); err != nil {
		t.Fatalf("%v: %v\n%s", build, err, out)
	}
	run := exec.Command(qemu, binary, "-test.run=^TestGoldenHashes$", "-test.v")
	if out, err := run.CombinedOutput(); err != nil || !strings.Contains(string(out), "PASS: TestGoldenHashes") {
		t.Errorf("on arm64: %v\n%s", err, out)
	}
}

// Observers, Config.Checking, parallel worlds and the size of the steps do not change a run.
func TestRunDoesNotDependOnObservers(t *testing.T) {
	if testing.Short() {
		t.Skip("the race detector sees nothing new in one goroutine")
	}
	for _, g := range goldenWorlds {
		t.Run(g.name, func(t *testing.T) {
			run := func(config Config, drive func(w *World)) string {
				w := New(config)
				defer w.Close()
				g.build(w)
				drive(w)
				out, _ := w.Ended()
				return fmt.Sprintf("%d events, hash %016x, %v", w.Events(), w.Hash(), out)
			}
			whole := func(w *World) { w.Run(g.run) }
			want := run(g.config, whole)
			var last uint64
			run(g.config, func(w *World) { whole(w); last = w.Events() })
			same := func(how string, got string) {
				t.Helper()
				if got != want {
					t.Errorf("%s: %s, expected %s", how, got, want)
				}
			}
			same("run again", run(g.config, whole))
			same("watched by three", run(g.config, func(w *World) {
				for range 3 {
					w.Observe(ObserverFunc(func(e *Event) { _ = e.String() }))
				}
				w.Run(g.run)
			}))
			same("watched from the middle", run(g.config, func(w *World) {
				w.Run(g.run / 2)
				remove := w.Observe(ObserverFunc(func(e *Event) { _ = e.String() }))
				w.Run(g.run / 4)
				remove()
				w.Run(g.run - g.run/2 - g.run/4)
			}))
			checked := g.config
			checked.Checking = true
			same("with checking", run(checked, whole))
			same("with invariants", run(g.config, func(w *World) {
				w.Invariant("true", func() error { return nil })
				w.Run(g.run)
			}))
			same("in slices of time", run(g.config, func(w *World) {
				for left := g.run; left > 0; left -= 7_777_777 {
					w.Run(min(left, 7_777_777))
				}
			}))
			same("step by step", run(g.config, func(w *World) {
				for w.Events() < last && w.Step() {
				}
			}))
			same("in slices of events", run(g.config, func(w *World) {
				for next := uint64(0); next < last; next += 13 {
					w.RunTo(min(next+13, last))
				}
			}))
			for _, procs := range []int{1, 2, 8} {
				before := runtime.GOMAXPROCS(procs)
				same(fmt.Sprintf("GOMAXPROCS %d", procs), run(g.config, whole))
				runtime.GOMAXPROCS(before)
			}
		})
	}
}

func TestWorldsSideBySide(t *testing.T) {
	hashes := make([]uint64, 8)
	var all sync.WaitGroup
	for i := range hashes {
		all.Go(func() {
			for _, g := range goldenWorlds {
				w := New(g.config)
				g.build(w)
				w.Run(g.run)
				hashes[i] = mix(hashes[i], w.Hash())
				w.Close()
			}
		})
	}
	all.Wait()
	for _, h := range hashes {
		if h != hashes[0] {
			t.Errorf("parallel worlds have different hashes: %x", hashes)
		}
	}
}

// The seed, message bodies, faults and their times change the hash.
func TestChangesOfTheHash(t *testing.T) {
	run := func(seed uint64, body any, more func(w *World)) uint64 {
		w := newWorld(t, Config{Seed: seed})
		w.Node("b", idle)
		w.Node("a", func(p *Proc) { p.Send("b", body) })
		more(w)
		mustRun(t, w, time.Second)
		return w.Hash()
	}
	none := func(w *World) {}
	seen := map[uint64]string{}
	for what, hash := range map[string]uint64{
		"nothing":       run(1, nil, none),
		"seed":          run(2, nil, none),
		"body a":        run(1, "a", none),
		"body b":        run(1, "b", none),
		"bytes":         run(1, []byte("c"), none),
		"int":           run(1, 7, none),
		"false":         run(1, false, none),
		"true":          run(1, true, none),
		"struct":        run(1, struct{ a string }{"a"}, none),
		"field":         run(1, struct{ a string }{"b"}, none),
		"another port":  run(1, nil, func(w *World) { w.Node("c", func(p *Proc) { p.Listen("x") }) }),
		"crash of a":    run(1, nil, func(w *World) { w.At(ms/2, "", w.Lookup("a").Crash) }),
		"crash of b":    run(1, nil, func(w *World) { w.At(ms/2, "", w.Lookup("b").Crash) }),
		"crash later":   run(1, nil, func(w *World) { w.At(ms/3, "", w.Lookup("b").Crash) }),
		"named crash":   run(1, nil, func(w *World) { w.At(ms/2, "x", w.Lookup("b").Crash) }),
		"cut":           run(1, nil, func(w *World) { w.Cut("a", "b") }),
		"skew":          run(1, nil, func(w *World) { w.Lookup("a").Skew(1) }),
		"skew more":     run(1, nil, func(w *World) { w.Lookup("a").Skew(2) }),
		"drift":         run(1, nil, func(w *World) { w.Lookup("a").Drift(1) }),
		"degraded":      run(1, nil, func(w *World) { w.Degrade("a", "b", Link{Loss: 0.1}) }),
		"degraded more": run(1, nil, func(w *World) { w.Degrade("a", "b", Link{Loss: 0.2}) }),
	} {
		if other, twice := seen[hash]; twice {
			t.Errorf("%s and %s have the same hash", what, other)
		}
		seen[hash] = what
	}
}
