package simtest_test

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/orrery-sim/orrery/checker"
	"github.com/orrery-sim/orrery/faults"
	"github.com/orrery-sim/orrery/sim"
	"github.com/orrery-sim/orrery/sim/simtest"
)

// child is set if a test runs as a child process, so that another test can check its failure.
const child = "SIMTEST_CHILD"

// runs is global state, which a simulation must not use.
var runs sync.Map

// register is a server with one register per key. lossy servers forget them in a crash.
func register(lossy bool) func(p *sim.Proc) {
	disk := map[string]any{} // outlives crashes
	return func(p *sim.Proc) {
		if lossy {
			clear(disk)
		}
		p.Serve(func(p *sim.Proc, m sim.Message) (any, error) {
			if kv, isWrite := m.Body.([2]any); isWrite {
				disk[kv[0].(string)] = kv[1]
				return nil, nil
			}
			return disk[m.Body.(string)], nil
		})
	}
}

// registers runs three servers under a storm, with one client per server.
func registers(lossy bool) func(t *simtest.T) {
	return func(t *simtest.T) {
		w := t.New(sim.Config{})
		log := t.Record("register")
		for i, name := range []string{"a", "b", "c"} {
			w.Node(name, register(lossy))
			w.Client("client-"+name, func(p *sim.Proc) {
				call := func(body any) func() (any, error) {
					return func() (any, error) { return sim.Call[any](p, name, body, 500*time.Millisecond) }
				}
				for n := range 60 {
					value := 1000*i + n
					log.Do(p, "write", name, value, call([2]any{name, value}))
					p.Sleep(50 * time.Millisecond)
					log.Do(p, "read", name, nil, call(name))
				}
			})
		}
		t.Storm(5*time.Second, "down minority, loss 10%, delay 20ms")
		t.Settle(30 * time.Second)
	}
}

// TestChild holds tests that fail, each in its own way.
func TestChild(t *testing.T) {
	if os.Getenv(child) == "" {
		t.Skip("TestFailures runs it")
	}
	world := func(t *simtest.T, client func(p *sim.Proc)) *sim.World {
		w := t.New(sim.Config{})
		w.Client("alice", client)
		t.Advance(time.Second)
		return w
	}
	for name, body := range map[string]func(t *simtest.T){
		"fails(on some)": func(t *simtest.T) {
			world(t, func(p *sim.Proc) {
				p.Log("seed %d", t.Seed())
				if t.Seed()%3 == 2 {
					p.Fail("third", "a seed of the third kind")
				}
			})
		},
		"panics":         func(t *simtest.T) { world(t, func(p *sim.Proc) { panic("oh no") }) },
		"body panics":    func(t *simtest.T) { panic("dear me") },
		"reports a line": func(t *simtest.T) { t.Errorf("%d is wrong", 17) },
		"differs": func(t *simtest.T) {
			_, again := runs.LoadOrStore(fmt.Sprint("differs", t.Seed()), true)
			world(t, func(p *sim.Proc) {
				p.Sleep(time.Millisecond)
				if again {
					p.Sleep(2 * time.Millisecond)
				}
				p.Sleep(time.Millisecond)
			})
		},
		"map order": func(t *simtest.T) {
			world(t, func(p *sim.Proc) {
				table := map[int]bool{}
				for i := range 100 {
					table[i] = true
				}
				for i := range table {
					p.Send("alice", i)
				}
			})
		},
		"made up": func(t *simtest.T) {
			_, again := runs.LoadOrStore(fmt.Sprint("made up", t.Seed()), true)
			log := t.Record("register")
			world(t, func(p *sim.Proc) {
				log.Do(p, "write", "k", 0, func() (any, error) { return nil, nil })
				log.Do(p, "write", "k", 1, func() (any, error) {
					if again {
						return nil, sim.ErrTimeout
					}
					return nil, nil
				})
			})
		},
		"shorter": func(t *simtest.T) {
			_, again := runs.LoadOrStore(fmt.Sprint("shorter", t.Seed()), true)
			w := t.New(sim.Config{})
			w.Client("alice", func(p *sim.Proc) { p.Sleep(time.Second); p.Sleep(time.Second) })
			if t.Advance(500 * time.Millisecond); !again {
				t.Advance(10 * time.Second)
			}
		},
		"hangs": func(t *simtest.T) {
			t.New(sim.Config{}).Client("alice", func(p *sim.Proc) { p.Sleep(time.Hour) })
			t.Settle(time.Second)
		},
		"until": func(t *simtest.T) {
			w := t.New(sim.Config{})
			w.Client("alice", func(p *sim.Proc) { p.Sleep(time.Hour) })
			t.Until(func() bool { return w.Now() > time.Minute }, time.Second)
		},
		"mutates": func(t *simtest.T) {
			world(t, func(p *sim.Proc) {
				body := []byte("x")
				p.Send("alice", body)
				body[0] = 'y'
				p.Sleep(time.Millisecond)
			})
		},
		"serves nobody": func(t *simtest.T) {
			w := t.New(sim.Config{})
			w.Node("server", func(p *sim.Proc) {})
			w.Client("alice", func(p *sim.Proc) {
				for range 3 {
					sim.Call[any](p, "server", "hello", time.Millisecond)
				}
			})
			t.Settle(time.Second)
		},
		"loses writes": registers(true),
		"counts":       counts,
	} {
		t.Run(name, func(t *testing.T) { simtest.Run(t, body) })
	}
	for name, body := range caught {
		t.Run(name, func(t *testing.T) { simtest.Run(t, body) })
	}
}

// again runs the test binary with one test of TestChild.
func again(t *testing.T, test string, flags ...string) (out string, passed bool) {
	t.Helper()
	cmd := exec.Command(os.Args[0], append([]string{"-test.run", "^TestChild$/^" + regexp.QuoteMeta(test) + "$", "-test.v"}, flags...)...)
	cmd.Env = append(os.Environ(), child+"=1")
	text, err := cmd.CombinedOutput()
	if exit := new(exec.ExitError); err != nil && !errors.As(err, &exit) {
		t.Fatal(err)
	}
	return string(text), err == nil
}

// TestWithin runs at least one seed, and is not limited to the usual number.
func TestWithin(t *testing.T) {
	if out, passed := again(t, "fails(on_some)", "-sim.within=1ns"); !passed || !strings.Contains(out, ": 1 seeds run") {
		t.Errorf("without time:\n%s", out)
	}
	if out, passed := again(t, "fails(on_some)", "-sim.within=1h", "-sim.shard=200/1000"); passed || !strings.Contains(out, "seed 200 failed") {
		t.Errorf("with time:\n%s", out)
	}
}

// TestFailures checks that each failing test prints the reason, the last events, and the
// command that reproduces it.
func TestFailures(t *testing.T) {
	for _, c := range []struct {
		test, seeds string
		want        []string
	}{
		{"fails(on_some)", "4", []string{"seed 2 failed:", "violated: third: a seed of the third kind (process", "the last events:", ": seed 2  (by",
			`reproduce: go test github.com/orrery-sim/orrery/sim/simtest -run '^TestChild$/^fails\(on_some\)$' -sim.seed=2`, "4 of 4 seeds run", "1 failed"}},
		{"panics", "4", []string{"crashed: ", "oh no", "simtest_test.go"}},
		{"body_panics", "4", []string{"panic: dear me", "simtest_test.go"}},
		{"reports_a_line", "100", []string{"simtest_test.go:90: 17 is wrong", "stopped after 3 failures; -sim.sweep runs all seeds"}},
		{"differs", "4", []string{"seed 1 failed:", "a second run of the same seed differs, first here:", "returns from Sleep", "hint: "}},
		{"map order", "4", []string{"a second run of the same seed differs, first here:", "alice sends ", "code:       simtest_test.go:", "hint: the same events happen in another order"}},
		{"made up", "4", []string{"finishes write k 1: ok", "finishes write k 1: timed out", "difference: outcome is ok, then unknown"}},
		{"sleeps", "4", []string{"seed 1 failed:", "it sleeps in real time in bubble_test.go:", "1 failed"}},
		{"waits_for_a_context", "4", []string{"seed 1 failed:", "it waits in real time in bubble_test.go:", "1 failed"}},
		{"shorter", "4", []string{"second run: (the run has ended)", "hint: "}},
		{"hangs", "4", []string{"stuck: "}},
		{"until", "4", []string{"stuck: "}},
		{"mutates", "4", []string{"crashed: ", "chang"}},
		{"serves_nobody", "4", []string{"clients made 3 calls, and none succeeded", "AllowOutage"}},
		{"loses_writes", "30", []string{"violated", "faults:", "read of "}},
	} {
		t.Run(c.test, func(t *testing.T) {
			t.Parallel()
			out, passed := again(t, c.test, "-sim.seeds="+c.seeds)
			if passed {
				t.Fatalf("it passes:\n%s", out)
			}
			for _, want := range c.want {
				if !strings.Contains(out, want) {
					t.Errorf("no %q in\n%.3000s", want, out)
				}
			}
		})
	}
}

// TestFlags checks the flags that choose seeds and faults.
func TestFlags(t *testing.T) {
	const test = "fails(on_some)"
	out, passed := again(t, test, "-sim.seed=5", "-sim.trace")
	if passed || strings.Count(out, "reproduce: ") != 1 || !strings.Contains(out, "seed 5 failed") {
		t.Errorf("seed 5:\n%s", out)
	}
	if strings.Count(out, ": seed 5  (by") != 2 { // among the last events, and in the trace
		t.Errorf("no trace:\n%s", out)
	}
	if out, passed := again(t, test, "-sim.seed=4"); !passed {
		t.Errorf("seed 4 fails:\n%s", out)
	}
	out, _ = again(t, test, "-sim.seeds=1-30", "-sim.sweep")
	if !strings.Contains(out, "30 of 30 seeds run") || !strings.Contains(out, " 10 failed") {
		t.Errorf("a sweep of 30 seeds:\n%s", out)
	}
	if out, passed := again(t, test, "-sim.seeds=1-30", "-sim.shard=1/3"); !passed { // 1, 4, 7, ...
		t.Errorf("the first of three shards:\n%s", out)
	}
	if out, passed := again(t, "loses_writes", "-sim.seeds=30", "-sim.faults=at 1s: cut a -> b"); !passed {
		t.Errorf("without crashes, nothing is lost, but:\n%s", out)
	}
	for flag, want := range map[string]string{
		"-sim.seeds=0":            "expected a number of seeds",
		"-sim.shard=3/2":          "expected a part such as 2/8",
		"-sim.faults=at 1s: crsh": `"crsh"`,
		"-sim.play":               "hint: func TestMain",
	} {
		if out, passed := again(t, test, flag); passed || !strings.Contains(out, want) {
			t.Errorf("%s: no %q in\n%s", flag, want, out)
		}
	}
}

// counts sends the numbers from 1 on, one each second, and lets time pass in two steps.
func counts(t *simtest.T) {
	w := t.New(sim.Config{})
	w.Node("a", func(p *sim.Proc) {
		for n := 1; ; n++ {
			p.Send("b", n)
			p.Sleep(time.Second)
		}
	})
	w.Node("b", func(p *sim.Proc) { p.Handle(func(*sim.Proc, sim.Message) {}) })
	w.Observe(sim.ObserverFunc(func(e *sim.Event) {
		if e.Kind == sim.KindDrop {
			fmt.Println("lost", e.Body)
		}
	}))
	t.Advance(1500 * time.Millisecond)
	t.Advance(5 * time.Second)
}

// TestMoveCountsFromTheBeginning gives a move that is installed only after two messages have passed.
func TestMoveCountsFromTheBeginning(t *testing.T) {
	out, _ := again(t, "counts", "-sim.seed=1", "-sim.faults=at 2500ms: drop message 4th int from a to b")
	if !strings.Contains(out, "lost 4") {
		t.Errorf("the fourth message is not lost:\n%s", out)
	}
}

// TestSeeds checks that the body runs once for each seed, and sometimes twice.
func TestSeeds(t *testing.T) {
	var lock sync.Mutex
	count := map[uint64]int{}
	simtest.Run(t, func(t *simtest.T) {
		lock.Lock()
		count[t.Seed()]++
		lock.Unlock()
		if w := t.New(sim.Config{Seed: 99}); w.Seed() != t.Seed() || t.World() != w {
			t.Errorf("the world has seed %d", w.Seed())
		}
		t.Settle(time.Second)
	})
	if count[1] != 2 || count[2] != 1 || count[10] != 1 {
		t.Errorf("runs by seed: %v", count)
	}
}

// TestLeftovers passes although the body leaves a world open and a goroutine waiting.
func TestLeftovers(t *testing.T) {
	never := make(chan int)
	t.Cleanup(func() { close(never) })
	simtest.Run(t, func(t *simtest.T) {
		w := sim.New(sim.Config{Seed: t.Seed()})
		w.Node("a", func(p *sim.Proc) { p.Recv() })
		w.Run(time.Second)
		here := make(chan int)
		go func() { <-here }()
		go func() { <-never }()
	})
}

// TestStorm checks that servers which keep their disk pass under a storm.
func TestStorm(t *testing.T) { simtest.Run(t, registers(false)) }

// TestAttempt runs a failing test from a tool. The same faults must give the same run, and without
// faults the test must pass.
func TestAttempt(t *testing.T) {
	simtest.Use(simtest.Tools{Shrink: func(c *simtest.Case) error {
		hash := func(storms faults.Schedule) (uint64, sim.Status, []checker.Operation) {
			a, err := c.Start(c.Seed, storms)
			if err != nil {
				t.Fatal(err)
			}
			defer a.Close()
			out := a.Finish(nil)
			return a.World.Hash(), out.Status, a.Ops()
		}
		first, status, ops := hash(c.Faults)
		if again, _, _ := hash(c.Faults); again != first || status != sim.Violated || len(ops) != 360 {
			t.Errorf("hashes %x and %x, status %v, %d operations", first, again, status, len(ops))
		}
		if _, status, _ := hash(nil); status != sim.OK {
			t.Errorf("without faults: %v", status)
		}
		a, err := c.Start(c.Seed, c.Faults)
		if err != nil {
			t.Fatal(err)
		}
		a.Close() // a tool may close it at once
		return nil
	}})
	if os.Getenv(child) != "" {
		simtest.Run(t, registers(true))
		return
	}
	cmd := exec.Command(os.Args[0], "-test.run=^TestAttempt$", "-sim.shrink", "-sim.seeds=20")
	cmd.Env = append(os.Environ(), child+"=1")
	out, err := cmd.CombinedOutput()
	if err == nil || !strings.Contains(string(out), "fails") || strings.Contains(string(out), "hashes") || strings.Contains(string(out), "without faults") {
		t.Errorf("%s", out)
	}
}

func TestNoWorld(t *testing.T) {
	defer func() {
		if r := recover(); !strings.HasPrefix(fmt.Sprint(r), "simtest: ") {
			t.Errorf("panics with %v", r)
		}
	}()
	new(simtest.T).World()
}

// TestStory runs a story with every command, and with wrong ones.
func TestStory(t *testing.T) {
	simtest.Story(t, filepath.Join("testdata", "stories"), func(w *sim.World) {
		for _, name := range []string{"a", "b", "c"} {
			w.Node(name, func(p *sim.Proc) {
				beats := 0
				p.Show(func() []sim.Field { return []sim.Field{{Name: "beats", Value: fmt.Sprint(beats)}} })
				p.Log("boots")
				p.Serve(func(p *sim.Proc, m sim.Message) (any, error) { beats++; return nil, nil })
			})
		}
		w.Client("alice", func(p *sim.Proc) {
			for range 8 {
				for _, to := range []string{"a", "b", "c"} {
					if _, err := sim.Call[any](p, to, "beat", 100*time.Millisecond); err != nil {
						p.Log("%s: %v", to, err)
					}
				}
				p.Sleep(time.Second)
			}
		})
	}, map[string]simtest.Command{
		"time": func(w *sim.World, words []string) (string, error) {
			if len(words) > 0 {
				return "", errors.New("time takes no words")
			}
			return w.Now().String(), nil
		},
	})
}
