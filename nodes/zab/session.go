package zab

import (
	"fmt"
	"slices"
	"strings"

	"github.com/orrery-sim/orrery/checker"
	"github.com/orrery-sim/orrery/nodes/kit"
	"github.com/orrery-sim/orrery/sim"
)

// Prefixes of keys.
const (
	ephemeral = "locks/"  // these keys end with their session; their value is its name
	closed    = "closed/" // one key for each session that has ended
)

// sequential returns the name of the key that an entry of the log creates in a queue.
func sequential(queue string, index uint64) string { return fmt.Sprintf("%s%010d", queue, index) }

// closing returns the command that ends a session for ever. It is one entry of the log, so all keys of the session
// vanish at once, and every later leader knows.
func closing(session string) kit.Command {
	c := writing(closed+session, checker.Bool(true))
	c.Client, c.Seq = c.Key, 1 // it takes effect once, whoever sends it
	return c
}

func (s *server) ended(session string) bool { return !s.Read(closed + session).IsNil() }

// exists reports whether a key has a value. An ephemeral key also needs its session.
func (s *server) exists(key string) bool {
	value := s.Read(key)
	if owner, ok := value.Text(); ok && strings.HasPrefix(key, ephemeral) {
		return !s.ended(owner)
	}
	return !value.IsNil()
}

// children returns the keys with a prefix, in their order.
func (s *server) children(prefix string) (keys []string) {
	for key, o := range s.Objects { // order-free: sorted below
		if !o.Value.IsNil() && strings.HasPrefix(key, prefix) && s.exists(key) {
			keys = append(keys, key)
		}
	}
	slices.Sort(keys)
	return keys
}

// expire ends the sessions that have ephemeral keys and have been silent for too long. After an election, every session
// has the whole time again.
func (s *server) expire(p *sim.Proc) {
	t := s.term
	for _, key := range s.children(ephemeral) {
		owner, _ := s.Read(key).Text()
		if _, known := t.heard[owner]; !known {
			t.heard[owner] = p.Elapsed()
		}
		if p.Elapsed()-t.heard[owner] > s.Session && !t.expiring[owner] {
			t.expiring[owner] = true
			s.counts.Expired++
			s.append(p, closing(owner))
		}
	}
}
