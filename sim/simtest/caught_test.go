package simtest_test

import (
	"os"
	"strings"
	"testing"
	"time"

	"github.com/orrery-sim/orrery/sim"
	"github.com/orrery-sim/orrery/sim/simtest"
)

// These are the programs of docs/concepts/what-the-simulator-catches.md. Each breaks a rule.

func mapOrder(t *simtest.T) {
	w := t.New(sim.Config{})
	peers := map[string]bool{"a": true, "b": true, "c": true, "d": true}
	for _, name := range []string{"a", "b", "c", "d"} {
		w.Node(name, func(p *sim.Proc) {})
	}
	w.Node("leader", func(p *sim.Proc) {
		for range 100 {
			for name := range peers {
				p.Send(name, "heartbeat")
			}
			p.Sleep(10 * time.Millisecond)
		}
	})
	t.Advance(time.Second)
}

func goroutine(t *simtest.T) {
	w := t.New(sim.Config{})
	w.Node("log", func(p *sim.Proc) {})
	w.Node("server", func(p *sim.Proc) {
		done := make(chan bool)
		go func() {
			defer close(done)
			p.Send("log", "started")
		}()
		<-done
	})
	t.Advance(time.Second)
}

func wallClock(t *simtest.T) {
	w := t.New(sim.Config{})
	w.Node("log", func(p *sim.Proc) {})
	w.Node("server", func(p *sim.Proc) {
		p.Send("log", time.Now().String())
	})
	t.Advance(time.Second)
}

func storedProc(t *simtest.T) {
	w := t.New(sim.Config{})
	w.Node("server", func(p *sim.Proc) {
		p.Serve(func(_ *sim.Proc, request sim.Message) (any, error) {
			p.Sleep(time.Millisecond)
			return request.Body, nil
		})
	})
	w.Client("alice", func(p *sim.Proc) { sim.Call[any](p, "server", "hello", time.Second) })
	t.Advance(time.Second)
}

var requests int // outlives the run

func packageVariable(t *simtest.T) {
	w := t.New(sim.Config{})
	w.Node("log", func(p *sim.Proc) {})
	w.Node("server", func(p *sim.Proc) {
		requests++
		p.Send("log", requests)
	})
	t.Advance(time.Second)
}

func forgottenChannel(t *simtest.T) {
	w := t.New(sim.Config{})
	replies := make(chan string)
	w.Node("server", func(p *sim.Proc) {
		p.Log("the reply is %s", <-replies)
	})
	t.Advance(time.Second)
}

var caught = map[string]func(t *simtest.T){
	"mapOrder": mapOrder, "wallClock": wallClock, "packageVariable": packageVariable, "goroutine": goroutine,
	"forgottenChannel": forgottenChannel, "storedProc": storedProc, "sleeps": sleeps, "waits for a context": waitForContext,
}

// The chapter shows these programs and what they print.
func TestChapterOnWhatIsCaught(t *testing.T) {
	chapter, err := os.ReadFile("../../docs/concepts/what-the-simulator-catches.md")
	if err != nil {
		t.Fatal(err)
	}
	source, err := os.ReadFile("caught_test.go")
	if err != nil {
		t.Fatal(err)
	}
	blocks := strings.Split(string(chapter), "```text\n")[1:]
	for i, name := range []string{"mapOrder", "wallClock", "packageVariable", "goroutine", "forgottenChannel", "storedProc"} {
		_, program, _ := strings.Cut(string(source), "\nfunc "+name+"(")
		program, _, _ = strings.Cut(program, "\n}\n")
		if !strings.Contains(string(chapter), "```go\nfunc "+name+"("+program+"\n}\n```\n") {
			t.Errorf("the chapter does not contain the program %s as it is here", name)
		}
		out, passed := again(t, name, "-sim.seed=1")
		shown, _, _ := strings.Cut(blocks[i], "```")
		for line := range strings.Lines(shown) {
			for part := range strings.SplitSeq(strings.TrimSpace(line), "…") {
				if passed || !strings.Contains(out, part) {
					t.Errorf("%s does not print %q, but\n%.3000s", name, part, out)
				}
			}
		}
	}
}
