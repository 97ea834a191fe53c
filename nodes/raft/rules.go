package raft

import (
	"time"

	etcd "go.etcd.io/raft/v3"
	pb "go.etcd.io/raft/v3/raftpb"
	"go.etcd.io/raft/v3/tracker"

	"github.com/orrery-sim/orrery/nodes/kit"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/sim"
)

// leases remembers what the lease of a leader depends on, as seen from outside.
type leases struct {
	confirmed map[string]confirmation     // by server: the last leader that it has confirmed
	givenUp   map[uint64]bool             // terms whose leader has tried to hand over
	asked     map[Heartbeat]time.Duration // when each round began
}

type confirmation struct {
	term uint64
	at   scenarios.Earlier
}

// asks is called when a leader begins a round of heartbeats.
func (s *server) asks(p *sim.Proc) {
	if s.Reads == "lease" {
		s.leases.asked[*s.heartbeat] = p.World().Now()
	}
}

// confirms is called when the server confirms to a leader that it leads. A late heartbeat gives no lease.
func (s *server) confirms(p *sim.Proc, h *Heartbeat) {
	if p.World().Now() >= s.leases.asked[*h]+s.Lease {
		return
	}
	s.leases.confirmed[s.name] = confirmation{h.Term, scenarios.Now(p, "confirms that "+s.names[h.Leader]+" leads")}
}

// votes records a breach if the server votes while a leader that it has confirmed may still have a lease.
func (s *server) votes(p *sim.Proc, r *pb.Message) {
	last := s.leases.confirmed[s.name]
	if ends := last.at.At + s.Lease; last.term != 0 && s.Reads == "lease" && p.World().Now() < ends && !s.leases.givenUp[last.term] {
		s.Breach(p, "%s votes for %s, although the leader that it confirmed at %v has a lease until %.2fs", s.name, s.names[r.GetTo()], last.at, ends.Seconds())
	}
}

// forgets records a breach if the library still waits for a snapshot that is no longer on its way. Until then it sends
// that server nothing else.
func (s *server) forgets(p *sim.Proc, to uint64) {
	s.raft.WithProgress(func(id uint64, _ etcd.ProgressType, pr tracker.Progress) {
		if id == to && pr.State == tracker.StateSnapshot && s.snapshots[to] == 0 {
			s.Breach(p, "%s sends %s no entries: it still waits for a snapshot up to entry %d, whose transfer is over",
				s.name, s.names[to], pr.PendingSnapshot)
		}
	})
}

// disowns is called when the server gives up a command that it has proposed. The next leader may still carry it out.
func (s *server) disowns(p *sim.Proc, r request, status kit.Status) {
	if status == kit.Redirect {
		s.Breach(p, "%s tells %s to try elsewhere, as if it had done nothing, although it has proposed %v. The next leader can still carry that out",
			s.name, r.From, r.Op)
	}
}
