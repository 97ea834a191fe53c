package txn

import (
	"maps"
	"slices"
	"time"

	"github.com/orrery-sim/orrery/nodes/kit"
	"github.com/orrery-sim/orrery/nodes/raft"
	"github.com/orrery-sim/orrery/sim"
)

// server has replicas of some ranges, and is the gateway of some clients.
type server struct {
	*cluster
	name     string
	id       uint64
	clock    clock
	rand     *sim.Rand
	logs     *raft.Groups
	replicas map[string]*replica // by the first key of the range
	routes   map[string]Route    // likewise
	started  int                 // number of transactions
	waits    map[string]Txn      // by transaction: for which other one it waits
}

func (c *cluster) boot(id uint64) func(p *sim.Proc) {
	return func(p *sim.Proc) {
		s := &server{
			cluster: c, name: c.ids[id], id: id, clock: clock{maxOffset: Time(c.MaxOffset)}, rand: p.Rand("server"),
			replicas: map[string]*replica{}, routes: map[string]Route{}, waits: map[string]Txn{},
		}
		s.logs = raft.OpenGroups(p, c.ids, id, c.Patience, s.join)
		if id <= uint64(c.Replicas) {
			var first raft.Members
			for id := range c.Replicas {
				first.Voters = append(first.Voters, uint64(id+1))
			}
			s.logs.Begin(p, "", first, kit.Encode(keyRange{}))
		}
		c.servers[s.name] = s
		p.Show(s.fields)
		p.Handle(s.receive)
		for {
			p.Sleep(s.Heartbeat)
			s.logs.Tick(p)
			for _, name := range slices.Sorted(maps.Keys(s.replicas)) {
				s.replicas[name].tend(p)
			}
		}
	}
}

// join adds an empty replica.
func (s *server) join(g *raft.Group) raft.Machine {
	r := &replica{Group: g, server: s, keyRange: &keyRange{}, latches: map[string]*sim.Mutex{}, proposed: map[uint64]bool{}}
	s.replicas[g.Name] = r
	return r
}

func (s *server) fields() []sim.Field {
	role, leases := "replica", 0
	for name, r := range s.replicas { // order-free: a count
		if r.leased {
			leases++
		}
		if r.leased && name == "" {
			role = "leaseholder"
		}
	}
	return kit.Fields("role", role, "leases", leases, "replicas", len(s.replicas), "transactions", s.started)
}

func (s *server) receive(p *sim.Proc, m sim.Message) {
	switch body := m.Body.(type) {
	case raft.GroupMessage:
		s.logs.Receive(p, body)
		p.Reply(m, nil, nil) // a snapshot is a call
	case Route:
		if body.Lease >= s.routes[body.Range].Lease {
			s.routes[body.Range] = body
		}
	case Request:
		if !s.clock.update(p, body.Now) {
			p.Reply(m, nil, sim.ErrRefused)
			return
		}
		p.Go("request", func(p *sim.Proc) {
			p.Work(s.Work)
			reply := func(a Answer) {
				a.Now = s.clock.now(p)
				p.Reply(m, a, nil)
			}
			if r := s.replicas[floor(s.replicas, body.Key)]; r != nil {
				r.answer(p, body, reply)
			} else {
				reply(Answer{Moved: true})
			}
		})
	case Run:
		p.Go("transaction", func(p *sim.Proc) { p.Reply(m, s.run(p, body), nil) })
	case Waits:
		p.Reply(m, s.waits[body.ID], nil)
	default:
		p.Reply(m, nil, sim.ErrRefused)
	}
}

// floor returns the greatest range that begins at or before a key.
func floor[T any](ranges map[string]T, key string) (name string) {
	for start := range ranges { // order-free: a maximum
		if start <= key && start > name {
			name = start
		}
	}
	return name
}

// Time is a timestamp of a hybrid logical clock (Kulkarni et al., "Logical Physical Clocks", OPODIS 2014): the
// nanoseconds since [sim.Epoch] on the wall clock. Events that would get the same time count on from there.
type Time int64

// String returns the time since the start of the run.
func (t Time) String() string { return time.Duration(t).String() }

// clock is the hybrid logical clock of a server. It never goes back, and is ahead of every message received.
type clock struct {
	last      Time
	maxOffset Time
}

func (c *clock) now(p *sim.Proc) Time {
	c.last = max(c.last+1, Time(p.Now().Sub(sim.Epoch)))
	return c.last
}

// update moves the clock ahead to the time of a message. It returns false if that is further ahead than any
// correct clock can be.
func (c *clock) update(p *sim.Proc, t Time) bool {
	if t > Time(p.Now().Sub(sim.Epoch))+c.maxOffset {
		return false
	}
	c.last = max(c.last, t)
	return true
}
