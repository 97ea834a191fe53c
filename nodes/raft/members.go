package raft

import (
	"slices"
	"strings"
	"time"

	etcd "go.etcd.io/raft/v3"
	pb "go.etcd.io/raft/v3/raftpb"
	"go.etcd.io/raft/v3/tracker"

	"github.com/orrery-sim/orrery/nodes/kit"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/sim"
)

// Change asks the leader to add a member, remove one, or both at once, or to hand over to another. The zero
// Change only asks who the members are. The answer is a [Roster].
type Change struct{ Add, Remove, Leader uint64 }

// Roster answers a [Change].
type Roster struct {
	Leader   uint64 // 0 if the server does not know
	Members  []uint64
	Changing bool // a change is in progress
}

// change proposes the first step of a change. The library proposes the second.
func (s *server) change(p *sim.Proc, m sim.Message, c Change) {
	r := Roster{s.lead, s.members.Voters, len(s.members.Outgoing) > 0}
	if slices.Contains(r.Members, c.Add) {
		c.Add = 0
	}
	// If one of two members leaves, the other can miss the commit. It then needs the vote of a server that has a longer log
	// and never campaigns. So a cluster that has shrunk to two grows again before it replaces a member.
	hasShrunk := len(r.Members) < len(s.names)-1-s.Spares && !s.ReplacesOneOfTwo
	if !slices.Contains(r.Members, c.Remove) || len(r.Members) <= 2 && (c.Add == 0 || hasShrunk) {
		c.Remove = 0
	}
	if s.role == etcd.StateLeader && c.Add+c.Remove != 0 && !r.Changing {
		_ = s.raft.ProposeConfChange(c.encode()) // after an error, the administrator tries again
		r.Changing = true
	}
	if s.role == etcd.StateLeader && c.Leader != 0 && c.Leader != s.id {
		s.handOver(c.Leader)
	}
	p.Reply(m, r, nil)
	s.flush(p)
}

func (c Change) encode() *pb.ConfChangeV2 {
	var steps []*pb.ConfChangeSingle
	if c.Add != 0 {
		steps = append(steps, &pb.ConfChangeSingle{Type: pb.ConfChangeAddNode.Enum(), NodeId: &c.Add})
	}
	if c.Remove != 0 {
		steps = append(steps, &pb.ConfChangeSingle{Type: pb.ConfChangeRemoveNode.Enum(), NodeId: &c.Remove})
	}
	return &pb.ConfChangeV2{Changes: steps}
}

// handOver lets another member start an election at once (Ongaro, section 3.10). The others vote although they
// hear from this leader, so it can no longer rely on a lease.
func (s *server) handOver(to uint64) {
	if !s.TransferKeepsLease {
		s.lease, s.leaseless = 0, true
	}
	s.leases.givenUp[s.hard.Term] = true
	s.raft.TransferLeader(to)
}

// retire runs when the server must stop (SIGTERM). Like etcd, a leader hands over first, to the member with the
// longest log.
func (s *server) retire(p *sim.Proc) {
	to, longest := uint64(etcd.None), uint64(0)
	s.raft.WithProgress(func(id uint64, _ etcd.ProgressType, pr tracker.Progress) {
		if id != s.id && pr.Match >= longest {
			to, longest = id, pr.Match
		}
	})
	if s.role != etcd.StateLeader || to == etcd.None {
		return
	}
	s.handOver(to)
	s.flush(p)
	for deadline := p.Elapsed() + s.ElectionMin; s.role == etcd.StateLeader && p.Elapsed() < deadline; {
		p.Sleep(s.Heartbeat)
	}
}

// commands are those of etcdctl: move-leader, member add and member remove.
var commands = []scenarios.Command{
	{Name: "transfer-leadership", Help: "the server takes over as leader, without waiting for an election timeout", Run: command(
		func(id uint64) Change { return Change{Leader: id} }, func(r Roster, id uint64) bool { return r.Leader == id })},
	{Name: "add-member", Help: "the server becomes a member", Run: command(
		func(id uint64) Change { return Change{Add: id} }, func(r Roster, id uint64) bool { return slices.Contains(r.Members, id) })},
	{Name: "remove-member", Help: "removes the server from the cluster, unless only two members are left", Run: command(
		func(id uint64) Change { return Change{Remove: id} }, func(r Roster, id uint64) bool { return !slices.Contains(r.Members, id) })},
}

// command asks the leader again until the change of a server is done, but not for longer than 10 s.
func command(change func(id uint64) Change, done func(r Roster, id uint64) bool) func(sc *scenarios.Cluster, p *sim.Proc) {
	return func(sc *scenarios.Cluster, p *sim.Proc) {
		c := of(sc)
		id := uint64(slices.Index(c.names, p.Node().Name()))
		leader := id
		for deadline := p.Elapsed() + 10*time.Second; p.Elapsed() < deadline; p.Sleep(c.Heartbeat) {
			r, err := sim.Call[Roster](p, c.names[leader], change(id), c.Retry)
			switch {
			case err == nil && r.Leader == leader && done(r, id):
				return
			case err == nil && r.Leader != etcd.None:
				leader = r.Leader
			default:
				leader = leader%uint64(len(c.names)-1) + 1
			}
		}
		p.Log("the command failed: no leader carried it out")
	}
}

// changeMembers carries out a committed change.
func (s *server) changeMembers(p *sim.Proc, e *pb.Entry) {
	s.setMembers(changeMembers(s.raft, e), e.GetIndex())
	if s.role == etcd.StateLeader && len(s.members.Outgoing) == 0 {
		s.Milestone(p, "adopts the members "+strings.Join(s.voters, " "))
	}
}

// setMembers changes the members. The index is that of the entry with the change, or 0 for a
// snapshot.
func (s *server) setMembers(m Members, index uint64) {
	s.members, s.changed, s.voters, s.roll = m, index, nil, kit.Hash(string(kit.Encode(m)))
	for id, name := range s.names {
		if slices.Contains(m.Voters, uint64(id)) || slices.Contains(m.Outgoing, uint64(id)) {
			s.voters = append(s.voters, name)
		}
	}
}

// majority reports whether some servers are a majority of the voters, and of the outgoing ones.
func (m Members) majority(servers []uint64) bool {
	for _, voters := range [...][]uint64{m.Voters, m.Outgoing} {
		n := 0
		for _, id := range voters {
			if slices.Contains(servers, id) {
				n++
			}
		}
		if len(voters) > 0 && 2*n <= len(voters) {
			return false
		}
	}
	return true
}

// administer is the administrator's process. It replaces random members, including the leader.
func (c *cluster) administer(p *sim.Proc) {
	r := p.Rand("administrator")
	for leader := uint64(1); ; {
		p.Sleep(c.Reconfigure)
		if c.ReconfigureUntil > 0 && p.Elapsed() > c.ReconfigureUntil {
			return
		}
		roster, err := sim.Call[Roster](p, c.names[leader], Change{}, c.Retry)
		if err != nil || roster.Leader == etcd.None {
			leader = uint64(1 + r.IntN(len(c.names)-1))
			continue
		}
		leader = roster.Leader
		var spares []uint64
		for id := uint64(1); id < uint64(len(c.names)); id++ {
			if !slices.Contains(roster.Members, id) {
				spares = append(spares, id)
			}
		}
		if roster.Changing || len(spares) == 0 {
			continue
		}
		change := Change{Add: sim.Pick(r, spares), Remove: sim.Pick(r, roster.Members)}
		if _, err := sim.Call[Roster](p, c.names[leader], change, c.Retry); err != nil {
			p.Log("the membership change got no reply: %v", err)
		}
	}
}
