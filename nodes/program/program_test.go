package program

import (
	"flag"
	"fmt"
	"os"
	"os/exec"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/orrery-sim/orrery/internal/dev/effort"
	_ "github.com/orrery-sim/orrery/nodes/systest" // for its flag -systest.seeds
	"github.com/orrery-sim/orrery/sim"
)

// TestMain runs few seeds by default, because programs are slower than code for the simulation.
func TestMain(m *testing.M) {
	flag.Set("sim.seeds", strconv.Itoa(effort.Of(2, 10)))
	buildOnce()
	os.Exit(m.Run())
}

// probe is built once: that takes a minute with an empty cache.
var probe = sync.OnceValues(func() (*Program, error) { return Build("testdata/probe", ".") })

func load(t *testing.T) *Program {
	if testing.Short() {
		t.Skip("building a program takes too long")
	}
	prog, err := probe()
	if err != nil {
		t.Fatal(err)
	}
	return prog
}

// transcript returns all lines that programs print, and the end and the hash of the run.
func transcript(seed uint64, length time.Duration, setup func(w *sim.World)) string {
	w := sim.New(sim.Config{Seed: seed})
	defer w.Close()
	var out strings.Builder
	w.Observe(sim.ObserverFunc(func(e *sim.Event) {
		if e.Kind == sim.KindNote {
			fmt.Fprintf(&out, "%s: %s\n", e.Node, e.Text)
		}
	}))
	setup(w)
	end := w.Run(length)
	fmt.Fprintf(&out, "%v\nhash %x\n", end, w.Hash())
	return out.String()
}

// runAlone returns what one program prints.
func runAlone(t *testing.T, o Options) string {
	prog := load(t)
	return transcript(1, time.Minute, func(w *sim.World) { w.Node("a", prog.Boot(o)) })
}

func mustContain(t *testing.T, text string, parts ...string) {
	t.Helper()
	for _, part := range parts {
		if !strings.Contains(text, part) {
			t.Errorf("%q is missing in:\n%s", part, text)
		}
	}
}

func TestFiles(t *testing.T) {
	mustContain(t, runAlone(t, Options{Args: []string{"files"}}), `
a: ticks during the sync: 3
a: end: "two\n" <nil>
a: /data 4096 true <nil>
a: /data/new 4096 true <nil>
a: /data/new/a 4 false <nil>
a: /data/new/b 0 false <nil>
a: memory: "aXcd", file: "aXcd"
a: synced: true
a: not empty: remove /data/new: directory not empty
a: removed: true
a: exit status 0
ok
`[1:])
}

// A full disk takes the part of a write that fits into its blocks. Memory that maps missing blocks faults.
func TestFullDisk(t *testing.T) {
	prog := load(t)
	mustContain(t, transcript(1, time.Minute, func(w *sim.World) {
		n := w.Node("a", prog.Boot(Options{Args: []string{"full"}}))
		n.SetDisk(sim.DiskConfig{Ext4: true})
		w.At(time.Second/2, "full", func() { n.Disk().Degrade(sim.DiskFault{Full: true}) })
	}), `
a: written: 96 write a: no space left on device
a: written: 0 true
a: synced
a: fatal error: fault
a: [signal SIGBUS: bus error]
a: exit status 2
`[1:])
}

// A program must not reach the machine that runs the simulation.
func TestHost(t *testing.T) {
	t.Setenv("SECRET", "of the host")
	source, err := os.Getwd()
	if err != nil {
		t.Fatal(err)
	}
	mustContain(t, runAlone(t, Options{Args: []string{"host", source}, Env: []string{"GIVEN=1"}}), `
a: file: open /etc/os-release: no such file or directory
a: source: stat `[1:]+source+`: no such file or directory
a: address: dial tcp 192.0.2.1:80: connect: no route to host
a: name: lookup example.com: no such host
a: command: true
a: variables: [HOSTNAME=a HOME=/ PWD=/ GIVEN=1]
a: root: [] <nil>
a: exit status 0
`)
}

func TestEnds(t *testing.T) {
	for _, c := range []struct{ args, want string }{
		{"", "a: exit status 0\nok"},
		{"panic", "violated: program: a ended with exit status 2: about to fail | panic: no configuration | goroutine 1 [running]: | main.main()"},
		{"fill", "violated: program: a ended with exit status 2: runtime: out of memory: cannot allocate"},
		{"spin", "violated: program: a has computed for 5s without waiting: spinning"},
	} {
		if c.args == "spin" && !effort.All() {
			continue // 5 s of computing
		}
		mustContain(t, runAlone(t, Options{Args: strings.Fields(c.args)}), c.want)
	}
}

// spinning is a program in WebAssembly that no Go compiler has written. It has a loop without an end, and no
// global variables.
const spinning = "\x00asm\x01\x00\x00\x00" +
	"\x01\x0c\x02\x60\x00\x00\x60\x04\x7f\x7f\x7f\x7f\x01\x7f" + // the types of _start and fd_write
	"\x02\x23\x01\x16wasi_snapshot_preview1\x08fd_write\x00\x01" +
	"\x03\x02\x01\x00" + "\x05\x03\x01\x00\x01" +
	"\x07\x13\x02\x06memory\x02\x00\x06_start\x00\x01" +
	"\x0a\x09\x01\x07\x00\x03\x40\x0c\x00\x0b\x0b"

func TestOtherLanguage(t *testing.T) {
	prog, err := Load([]byte(spinning))
	if err != nil {
		t.Fatal(err)
	}
	w := sim.New(sim.Config{})
	defer w.Close()
	w.Node("a", prog.Boot(Options{}))
	if end := w.Run(50 * time.Millisecond); !end.OK() || w.Events() < 50 {
		t.Errorf("the loop ends with %v after %d events, expected work in each millisecond", end, w.Events())
	}
}

// A trap is how other languages end after a panic. What they have printed before counts.
func TestTrap(t *testing.T) {
	loop := strings.Index(spinning, "\x0a\x09") // the section with the code
	prog, err := Load([]byte(spinning[:loop] + "\x0a\x05\x01\x03\x00\x00\x0b"))
	if err != nil {
		t.Fatal(err)
	}
	text := transcript(1, time.Second, func(w *sim.World) { w.Node("a", prog.Boot(Options{})) })
	mustContain(t, text, "a ended with exit status 2: wasm error: unreachable (process")
}

// A file that is no program is refused with what to do.
func TestLoad(t *testing.T) {
	for _, c := range []struct{ wasm, want string }{
		{"", "not a WebAssembly program for WASI preview 1\nhint: "},
		{"\x00asm\x0d\x00\x01\x00", "component, for WASI preview 2\nhint: compile it for wasm32-wasip1 "},
		{spinning[:80], "not a WebAssembly program for WASI preview 1"},
		{strings.Replace(spinning, "_start", "_begin", 1), "library: expected a program"},
	} {
		if _, err := Load([]byte(c.wasm)); err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%q: the error is %v, want %s", c.wasm, err, c.want)
		}
	}
}

func TestRestart(t *testing.T) {
	prog := load(t)
	boots := func(o Options, disturb func(n *sim.Node)) int {
		w := sim.New(sim.Config{})
		defer w.Close()
		n := w.Node("a", prog.Boot(o))
		if disturb != nil {
			w.At(1500*time.Millisecond, "disturb", func() { disturb(n) })
		}
		w.Run(3500 * time.Millisecond)
		return n.Incarnation()
	}
	fails := []string{"panic"}
	for _, c := range []struct {
		name string
		got  int
		want int
	}{
		{"always", boots(Options{Restart: Always, RestartAfter: time.Second}, nil), 4},
		{"on failure, without one", boots(Options{Restart: OnFailure, RestartAfter: time.Second}, nil), 1},
		{"on failure", boots(Options{Restart: OnFailure, RestartAfter: time.Second, Args: fails}, nil), 4},
		{"power loss while it waits", boots(Options{Restart: Always, RestartAfter: time.Second}, (*sim.Node).Crash), 2},
	} {
		if c.got != c.want {
			t.Errorf("%s: %d boots, want %d", c.name, c.got, c.want)
		}
	}
}

// conversation runs three HTTP servers, one of which is stopped gracefully, and a client.
func conversation(prog *Program, seed uint64) string {
	return transcript(seed, 10*time.Second, func(w *sim.World) {
		for _, name := range []string{"a", "b", "c"} {
			w.Node(name, prog.Boot(Options{Args: []string{"serve"}}))
		}
		w.At(3*time.Second, "terminate b", func() { w.Lookup("b").Terminate(30 * time.Second) })
		w.Client("client", func(p *sim.Proc) {
			var h HTTP
			p.Sleep(time.Second)
			ask := func(path string) {
				status, answer, err := h.Do(p, "GET", "http://a:8080"+path, "you", time.Second)
				p.Print(fmt.Sprintf("%d %s %v", status, strings.TrimSpace(answer), err))
			}
			ask("/hello")
			ask("/ask/b")
			part := w.Isolate("c")
			ask("/ask/c")
			part.Heal()
			p.Sleep(3 * time.Second)
			ask("/ask/b")
		})
	})
}

func TestHTTP(t *testing.T) {
	text := conversation(load(t), 1)
	mustContain(t, text, "client: 200 a says GET to you <nil>\n", "client: 200 b says POST to a <nil>\n",
		"client: 502 Post \"http://c:8080/hello\": context deadline exceeded <nil>\n",
		"got terminated", "b: exit status 0\n", "connect: connection refused <nil>\n", "\nok\n")
	if t.Failed() {
		return
	}
	again, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	if os.Getenv("PRINT") != "" {
		fmt.Print(text)
		return
	}
	for _, cores := range []string{"1", "4"} {
		c := exec.Command(again, "-test.run=^TestHTTP$")
		c.Env = append(os.Environ(), "PRINT=1", "GOMAXPROCS="+cores)
		out, err := c.Output()
		if err != nil || !strings.HasPrefix(string(out), text) {
			t.Errorf("with GOMAXPROCS=%s, the same seed printed (%v)\n%s\nand before\n%s", cores, err, out, text)
		}
	}
	if conversation(load(t), 2) == text {
		t.Error("another seed gives the same run")
	}
}

func TestDatagrams(t *testing.T) {
	prog := load(t)
	mustContain(t, transcript(1, time.Second, func(w *sim.World) {
		w.Node("a", prog.Boot(Options{Args: []string{"udp", "reply"}}))
		w.Node("b", prog.Boot(Options{Args: []string{"ask-udp", "a"}}))
	}), "a: \"hello from b\"\n", "b: a answers \"hello from b\"\n", "b: exit status 0\n")
}
