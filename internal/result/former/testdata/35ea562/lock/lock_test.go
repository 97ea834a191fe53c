package lock

import (
	"fmt"
	"testing"
	"time"

	"github.com/orrery-sim/orrery/cmd/testmain"
	"github.com/orrery-sim/orrery/nodes/systest"
	"github.com/orrery-sim/orrery/sim"
	"github.com/orrery-sim/orrery/sim/simtest"
)

func TestMain(m *testing.M) { testmain.Run(m) }

// TestSystem runs all scenarios and mutants, and the tests that every system must pass.
func TestSystem(t *testing.T) { systest.Check(t, System) }

func boot(p *sim.Proc) { new(server).run(p) }

// Example shows how clients call the server.
func Example() {
	w := sim.New(sim.Config{Seed: 1})
	defer w.Close()
	server := w.Node("server", boot)
	w.Client("alice", func(p *sim.Proc) {
		fmt.Println(sim.Call[Heard](p, "server", Say{"hello"}, time.Second))
		fmt.Println(sim.Call[Heard](p, "server", Say{"hello"}, time.Second))
		server.Kill()
		server.Restart()
		p.Sleep(10 * time.Millisecond)
		fmt.Println(sim.Call[Heard](p, "server", Ask{"hello"}, time.Second))
	})
	fmt.Println(w.Run(time.Minute))
	// Output:
	// {hello 1} <nil>
	// {hello 2} <nil>
	// {hello 2} <nil>
	// ok
}

// TestStorm counts a word while the server crashes and the network fails at random.
func TestStorm(t *testing.T) {
	simtest.Run(t, func(t *simtest.T) {
		w := t.New(sim.Config{})
		w.Node("server", boot)
		log := t.Record("counter")
		for _, name := range []string{"alice", "bob"} {
			w.Client(name, func(p *sim.Proc) {
				for range 50 {
					log.Do(p, "add-and-get", "hello", 1, func() (any, error) {
						heard, err := sim.Call[Heard](p, "server", Say{"hello"}, time.Second)
						return heard.Count, err
					})
					p.Sleep(50 * time.Millisecond)
				}
			})
		}
		t.Storm(5*time.Second, "down all, power-loss all, loss 20%, delay 100ms")
		t.Settle(time.Minute)
	})
}
