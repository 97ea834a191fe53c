package simtest_test

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/orrery-sim/orrery/internal/dev/golden"
	"github.com/orrery-sim/orrery/sim"
	"github.com/orrery-sim/orrery/sim/simtest"
)

// Disk is the part of a file that the counter uses. An *os.File implements it.
type Disk interface {
	Write(b []byte) (int, error)
	Sync() error
}

// Counter is ordinary Go code.
type Counter struct{ total int }

// Add appends a + to the file and returns the new total.
func (c *Counter) Add(disk Disk) (int, error) {
	if _, err := disk.Write([]byte("+")); err != nil {
		return 0, err
	}
	if err := disk.Sync(); err != nil {
		return 0, err
	}
	c.total++
	return c.total, nil
}

// disk is a file on a simulated disk, as one process uses it.
type disk struct {
	file *sim.File
	p    *sim.Proc
}

func (d disk) Write(b []byte) (int, error) { return len(b), d.file.Append(d.p, b) }
func (d disk) Sync() error                 { return d.file.Sync(d.p) }

// counterNode runs at boot and after every restart. Only what is on the disk survives.
func counterNode(p *sim.Proc) {
	f, err := p.Open("marks")
	if err != nil {
		return
	}
	marks, err := f.ReadAll(p)
	if err != nil {
		return
	}
	c := Counter{total: len(marks)}
	p.Serve(func(p *sim.Proc, _ sim.Message) (any, error) { return c.Add(disk{f, p}) })
}

func TestCounter(t *testing.T) {
	simtest.Run(t, func(t *simtest.T) {
		w := t.New(sim.Config{})
		w.Node("counter", counterNode)
		log := t.Record("counter")
		for _, name := range []string{"alice", "bob"} {
			w.Client(name, func(p *sim.Proc) {
				for range 50 {
					log.Do(p, "add-and-get", "total", 1, func() (any, error) {
						return sim.Call[any](p, "counter", 1, time.Second)
					})
					p.Sleep(50 * time.Millisecond)
				}
			})
		}
		t.Storm(5*time.Second, "power-loss all, loss 20%, delay 100ms")
		t.Settle(time.Minute)
	})
}

// The same world without go test, for one seed.
func Example() {
	w := sim.New(sim.Config{Seed: 1})
	defer w.Close()
	counter := w.Node("counter", counterNode)
	w.Client("alice", func(p *sim.Proc) {
		fmt.Println(sim.Call[int](p, "counter", 1, time.Second))
		counter.Kill()
		counter.Restart()
		p.Sleep(100 * time.Millisecond)
		fmt.Println(sim.Call[int](p, "counter", 1, time.Second))
	})
	fmt.Println(w.Run(time.Minute))
	// Output:
	// 1 <nil>
	// 2 <nil>
	// ok
}

// TestChapter compares the code and the failure in the chapter with this file.
func TestChapter(t *testing.T) {
	if testing.Short() {
		t.Skip("it compiles a test")
	}
	const chapter = "../../docs/guides/simulate-code.md"
	text, err := os.ReadFile(chapter)
	if err != nil {
		t.Fatal(err)
	}
	source, err := os.ReadFile("example_test.go")
	if err != nil {
		t.Fatal(err)
	}
	failure := withoutSync(t, string(source))
	blocks := golden.Blocks(string(text))
	for _, block := range blocks["go"] {
		if !strings.Contains(string(source), block) {
			t.Errorf("example_test.go does not have this code of %s:\n%s", chapter, block)
		}
	}
	for _, block := range blocks["text"] {
		if !strings.Contains(failure, block) {
			t.Errorf("%s shows another failure than\n%s", chapter, failure)
		}
	}
	if len(blocks["go"]) != 3 || len(blocks["text"]) != 1 {
		t.Errorf("%s has %d blocks of Go and %d of text, expected 3 and 1", chapter, len(blocks["go"]), len(blocks["text"]))
	}
}

// withoutSync removes the sync from the counter, as the chapter says, and returns what its
// test prints.
func withoutSync(t *testing.T, source string) string {
	t.Helper()
	const sync = "	if err := disk.Sync(); err != nil {\n		return 0, err\n	}\n"
	dir := t.TempDir()
	path, err := filepath.Abs("example_test.go")
	if err != nil {
		t.Fatal(err)
	}
	changed, overlay := filepath.Join(dir, "example_test.go"), filepath.Join(dir, "overlay.json")
	err = errors.Join(
		os.WriteFile(changed, []byte(strings.Replace(source, sync, "", 1)), 0o600),
		os.WriteFile(overlay, fmt.Appendf(nil, `{"Replace": {%q: %q}}`, path, changed), 0o600))
	if err != nil {
		t.Fatal(err)
	}
	out, err := exec.Command("go", "test", "-overlay="+overlay, "-run=^TestCounter$", "-sim.seeds=1", ".").CombinedOutput()
	if err == nil {
		t.Fatalf("a counter that does not sync passes its test:\n%s", out)
	}
	_, failure, _ := strings.Cut(string(out), "example_test.go:")
	_, failure, _ = strings.Cut(failure, ": ")
	return strings.NewReplacer("\n        ", "\n    ", "github.com/orrery-sim/orrery/sim/simtest", "example.com/counter").Replace(failure)
}
