// Package lock breaks every rule of the analyzer in simulated code, and again outside of it.
package lock

import (
	"context"
	crypto "crypto/rand"
	"maps"
	"math/rand"
	random "math/rand/v2"
	"slices"
	"sync"
	"time"

	"github.com/orrery-sim/orrery/sim"
)

type server struct {
	mu     sync.Mutex
	events chan int
	owners map[string]int
}

var (
	started int
	config  struct{ limits map[string]int }
)

func boot(p *sim.Proc, s *server) {
	go s.expire() // BAD go statement
	s.clock()
	s.random()
	_ = slices.SortedFunc(maps.Keys(s.owners), compare)
}

func (s *server) expire() {
	s.mu.Lock()         // BAD s.mu.Lock in simulated code
	defer s.mu.Unlock() // BAD s.mu.Unlock
	s.events <- 1       // BAD send on a channel
	<-s.events          // BAD receive from a channel
	select {}           // BAD select statement
}

func (s *server) clock() {
	deadline := time.Now().Add(time.Second) // BAD time.Now in simulated code
	_ = deadline.Add(time.Millisecond)
	context.WithTimeout(context.Background(), time.Second) // BAD context.WithTimeout
	for range s.events {                                   // BAD range over a channel
	}
	_ = make(chan int) // BAD channel type
}

func (s *server) random() {
	seeded := rand.New(rand.NewSource(1))
	_ = seeded.Intn(3)
	_ = rand.Intn(3)   // BAD rand.Intn
	_ = random.IntN(3) // BAD random.IntN
	crypto.Read(nil)   // BAD crypto.Read
	_ = crypto.Reader  // BAD crypto.Reader
	for range s.owners {
	}
	for owner := range s.owners { // BAD range over a map
		_ = owner
	}
	for owner := range s.owners { // order-free: nothing uses it
		_ = owner
	}
	for owner := range maps.Keys(s.owners) { // BAD maps.Keys
		_ = owner
	}
}

func compare(a, b string) int {
	started++                    // BAD write to the package variable started
	config.limits["a"], _ = 1, 2 // BAD write to the package variable config
	local := started
	local++
	return 0
}

// drive is not simulated, except for the function literal.
func drive(s *server) func(*sim.Proc) {
	go time.Sleep(time.Second)
	s.mu.Lock()
	started = rand.Intn(3)
	for owner := range s.owners {
		_ = owner
	}
	return func(p *sim.Proc) {
		func() { time.Sleep(1) }() // BAD time.Sleep
	}
}
