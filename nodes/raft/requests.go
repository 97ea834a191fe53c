package raft

import (
	"slices"
	"time"

	etcd "go.etcd.io/raft/v3"
	pb "go.etcd.io/raft/v3/raftpb"

	"github.com/orrery-sim/orrery/nodes/kit"
	"github.com/orrery-sim/orrery/sim"
)

// requests are the client requests that a server has not answered yet.
type requests struct {
	commands []request // they wait until their entry is applied
	reads    []read
	began    uint64 // first entry of the leader's term

	// Reads that wait together share one round of heartbeats, which are numbered by term and round.
	round     uint64
	confirmed uint64 // the last round that a majority has answered
	asked     time.Duration
	heartbeat *Heartbeat
	acks      []uint64
	lease     time.Duration // until then, on the server's clock, no other leader can be elected
	leaseless bool          // it has tried to hand over
}

type request struct {
	sim.Message
	kit.Command
}

// read is a read that does not use the log (Ongaro, section 6.4). The server may answer it under
// two conditions. After the read arrived, a majority must have confirmed that the server is the
// leader. And the server must have applied all entries that were committed when the read arrived.
type read struct {
	request
	round uint64
	index uint64
}

// serve answers a request, or makes it wait.
func (s *server) serve(p *sim.Proc, m sim.Message, c kit.Command) {
	leads := s.role == etcd.StateLeader
	switch {
	case c.Name == "read" && (s.Reads == "local" || leads && s.ReadsWithoutQuorum):
		p.Reply(m, kit.Answer{Status: kit.Done, Value: s.state.Read(c.Key)}, nil)
	case !leads && (s.Followers == "redirect" || s.lead == etcd.None || c.Name == "read index"):
		s.refuse(p, m, kit.Redirect)
	case c.Name == "read" && s.Reads != "log" && leads, c.Name == "read index":
		s.read(p, m, c)
	case c.Name == "read" && s.Reads != "log":
		s.readAsFollower(p, m, c)
	default:
		s.propose(p, m, c)
	}
}

// refuse answers a request that this server will not carry out.
func (s *server) refuse(p *sim.Proc, m sim.Message, status kit.Status) {
	a := kit.Answer{Status: status, Epoch: s.hard.Term}
	if s.lead != s.id {
		a.Leader = s.names[s.lead]
	}
	p.Reply(m, a, nil)
}

// dismiss refuses all pending requests, because the leader has changed. The next leader
// may have the commands in its log.
func (s *server) dismiss(p *sim.Proc) {
	status := kit.Unsure
	if s.LostIsFailed {
		status = kit.Redirect
	}
	for _, r := range s.commands {
		s.disowns(p, r, status)
		s.refuse(p, r.Message, status)
	}
	for _, r := range s.reads {
		s.refuse(p, r.Message, kit.Redirect)
	}
	s.requests = requests{began: s.log.Length}
}

// propose appends a command to the leader's log. A follower sends it to the leader.
func (s *server) propose(p *sim.Proc, m sim.Message, c kit.Command) {
	if s.AppliesRetries {
		c.Seq = uint64(p.Elapsed())
	}
	if err := s.raft.Propose(kit.Encode(c)); err != nil {
		s.refuse(p, m, kit.Redirect)
		return
	}
	s.commands = append(s.commands, request{m, c})
	s.flush(p)
	if s.AnswersBeforeCommit && s.role == etcd.StateLeader && c.Name != "open" {
		s.answer(p, c, kit.Answer{Status: kit.Done, At: s.log.Last()})
	}
}

// answer answers the request whose command was applied, if it waits on this server.
func (s *server) answer(p *sim.Proc, c kit.Command, a kit.Answer) {
	i := slices.IndexFunc(s.commands, func(r request) bool { return r.Client == c.Client && r.Seq == c.Seq })
	if i >= 0 {
		a.Epoch, a.Leader = s.hard.Term, s.names[s.lead]
		p.Reply(s.commands[i].Message, a, nil)
		s.commands = slices.Delete(s.commands, i, i+1)
	}
}

// readAsFollower asks the leader which entries the state must have, then answers itself.
func (s *server) readAsFollower(p *sim.Proc, m sim.Message, c kit.Command) {
	leader := s.names[s.lead]
	p.Go("read index", func(p *sim.Proc) {
		a, err := sim.Call[kit.Answer](p, leader, ReadIndex{}, s.Retry)
		if err != nil || a.Status != kit.Done {
			s.refuse(p, m, kit.Redirect)
			return
		}
		s.reads = append(s.reads, read{request{m, c}, 0, a.At.Index})
		s.answerReads(p)
	})
}

// read makes a read wait until it is safe.
func (s *server) read(p *sim.Proc, m sim.Message, c kit.Command) {
	r := read{request{m, c}, s.round + 1, max(s.hard.Commit, s.began)}
	if s.ReadsOldCommit {
		r.index = s.hard.Commit
	}
	if s.JoinsPendingRound && s.round > s.confirmed {
		r.round = s.round
	}
	left := s.lease - s.leaseClock(p)
	if left > 0 || s.LeaseUntilDeposed && s.lease != 0 {
		r.round = 0
	}
	s.reads = append(s.reads, r)
	if s.round == s.confirmed && left < s.Lease/2 {
		s.ask(p)
	}
	s.answerReads(p)
}

// leaseClock reads the monotonic clock, which never jumps.
func (s *server) leaseClock(p *sim.Proc) time.Duration {
	if s.LeaseOnWallClock {
		return time.Duration(p.Now().UnixNano())
	}
	return p.Elapsed()
}

// answerReads answers the reads that are now safe.
func (s *server) answerReads(p *sim.Proc) {
	s.reads = slices.DeleteFunc(s.reads, func(r read) bool {
		a := kit.Answer{Status: kit.Done, At: s.log.At(r.index), Epoch: s.hard.Term, Leader: s.names[s.lead]}
		switch {
		case r.round > s.confirmed:
			return false
		case r.Name == "read index": // the answer is the position
		case r.index > s.state.Applied && !s.ReadsBeforeApplied:
			return false
		default:
			a.Value = s.state.Read(r.Key)
		}
		p.Reply(r.Message, a, nil)
		return true
	})
}

// ask begins a round of heartbeats.
func (s *server) ask(p *sim.Proc) {
	s.round++
	s.asked, s.acks = s.leaseClock(p), append(s.acks[:0], s.id)
	s.heartbeat = &Heartbeat{s.id, s.hard.Term, s.round}
	s.asks(p)
	s.askAgain(p)
	s.count(p)
}

// askAgain repeats the heartbeats of an unfinished round, which can be lost.
func (s *server) askAgain(p *sim.Proc) {
	if s.round == s.confirmed {
		return
	}
	for _, name := range s.voters {
		if name != s.name {
			p.Send(name, s.heartbeat)
		}
	}
}

// confirm answers a heartbeat by sending it back, unless the server knows a newer term. The library
// must see it only if the leader is new, or if the server was free to vote.
func (s *server) confirm(p *sim.Proc, from string, h *Heartbeat) {
	if h.Leader == s.id { // it is back
		if s.round > s.confirmed && (*h == *s.heartbeat || s.CountsOldHeartbeats && h.Term == s.heartbeat.Term) {
			s.acks = append(s.acks, uint64(slices.Index(s.names, from)))
			s.count(p)
		}
		return
	}
	if h.Leader != s.lead || s.clock.expired {
		s.step(p, &Message{Type: pb.MsgHeartbeat, From: h.Leader, Term: h.Term})
	}
	if h.Term == s.hard.Term {
		s.confirms(p, h)
		s.restartClock(p)
		p.Send(s.names[h.Leader], h)
	}
}

// count ends the round if a majority has answered. The members of this majority elect no other
// leader until their election timeout, so the leader has a lease until then (section 6.4.1).
func (s *server) count(p *sim.Proc) {
	if 2*len(s.acks) <= len(s.members.Voters) || !s.members.majority(s.acks) {
		return
	}
	s.confirmed = s.round
	if s.Reads == "lease" && !s.leaseless {
		s.lease = s.asked + s.Lease
	}
	s.answerReads(p)
	if slices.ContainsFunc(s.reads, func(r read) bool { return r.round > s.confirmed }) {
		s.ask(p)
	}
}
