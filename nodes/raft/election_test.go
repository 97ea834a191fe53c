package raft

import (
	"flag"
	"fmt"
	"reflect"
	"strconv"
	"testing"
	"time"
	"unsafe"

	etcd "go.etcd.io/raft/v3"

	"github.com/orrery-sim/orrery/internal/dev/effort"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/sim"
	"github.com/orrery-sim/orrery/sim/simtest"
)

func init() { flag.Set("sim.seeds", strconv.Itoa(effort.Of(20, 100))) }

// ticks returns the library's count, which has no accessor.
func ticks(n *etcd.RawNode) *int {
	raft := reflect.ValueOf(n).Elem().FieldByName("raft").Elem()
	return (*int)(unsafe.Pointer(raft.FieldByName("electionElapsed").UnsafeAddr()))
}

// The clock restarts in exactly the events in which the library's count does, despite crashes,
// partitions and deposed leaders. The test sets the count to 1 after each event, to see when the
// library sets it to 0.
func TestClockRestartsWithLibrary(t *testing.T) {
	for _, preVote := range []string{"true", "false"} {
		t.Run("pre-vote="+preVote, func(t *testing.T) { clockRestarts(t, preVote) })
	}
}

func clockRestarts(t *testing.T, preVote string) {
	simtest.Run(t, func(t *simtest.T) {
		w := t.New(sim.Config{Link: scenarios.DefaultLink})
		c := placed(w, 5, scenarios.Values{"pre-vote": preVote})
		before := map[*server]time.Duration{}
		w.Invariant("clock", func() error {
			for _, s := range c.running(w) {
				if s.role != etcd.StateLeader {
					if err := sameRestart(s, before[s], w.Now()); err != nil {
						return err
					}
					before[s] = s.clock.since
				}
			}
			return nil
		})
		rand := w.Rand("test", "faults")
		for range 12 {
			t.Advance(rand.Duration(0, 3*time.Second))
			pick := sim.Pick(rand, servers(5))
			switch rand.IntN(4) {
			case 0:
				w.Lookup(pick).Restart()
			case 1:
				w.Isolate(pick)
			case 2:
				w.Cut(pick, sim.Pick(rand, servers(5)))
			default:
				t.Heal()
			}
		}
	})
}

// running returns the servers that have started.
func (c *cluster) running(w *sim.World) (up []*server) {
	for _, name := range c.names[1:] {
		if w.Lookup(name).Up() && w.Lookup(name).Field("role") != "" {
			up = append(up, c.Oracle.Server(name).(*server))
		}
	}
	return up
}

// sameRestart checks that an event restarted both the clock and the library's count, or neither.
func sameRestart(s *server, since, now time.Duration) error {
	n := ticks(s.raft)
	if *n == 0 {
		*n = 1
		if s.clock.since != now {
			return fmt.Errorf("%s: the library's count restarted and the clock did not", s.name)
		}
		return nil
	}
	// A follower answers most heartbeats without the library, whose count is 0 then. A campaign for
	// pre-votes does not reset the count, but nothing reads it.
	exempt := s.role == etcd.StateFollower && s.lead != etcd.None || s.role == etcd.StatePreCandidate
	if s.clock.since != since && !exempt && s.clock.since != s.clock.booted {
		return fmt.Errorf("%s: the clock restarted and the library's count did not", s.name)
	}
	return nil
}

// Timeouts cover the range between the two knobs and depend only on the seed.
func TestTimeoutsAreDrawnFromTheSeed(t *testing.T) {
	draw := func(seed uint64) (timeouts []time.Duration) {
		w := sim.New(sim.Config{Seed: seed, Link: scenarios.DefaultLink})
		defer w.Close()
		c := placed(w, 3, scenarios.Values{"election-min": "150ms", "election-max": "155ms", "heartbeat": "75ms"})
		for range 20 {
			w.Run(time.Second)
			for _, s := range c.running(w) {
				timeouts = append(timeouts, s.clock.timeout)
			}
			w.Lookup("n1").Restart()
			w.Lookup("n2").Restart()
		}
		return timeouts
	}
	first := draw(1)
	if again := draw(1); !reflect.DeepEqual(first, again) {
		t.Errorf("seed 1 drew %v and then %v", first, again)
	}
	if other := draw(2); reflect.DeepEqual(first, other) {
		t.Errorf("seeds 1 and 2 both drew %v", first)
	}
	low, high := first[0], first[0]
	for _, d := range first {
		low, high = min(low, d), max(high, d)
	}
	if low < 150*time.Millisecond || high > 155*time.Millisecond {
		t.Errorf("timeouts are %v to %v, expected 150ms to 155ms", low, high)
	}
	if high-low < 3*time.Millisecond {
		t.Errorf("timeouts are %v to %v only", low, high)
	}
}
