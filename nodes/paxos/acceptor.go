package paxos

import (
	"maps"
	"slices"

	"github.com/orrery-sim/orrery/nodes/kit"
	"github.com/orrery-sim/orrery/sim"
)

// acceptor remembers the votes of a server. The newest promised ballot is the epoch of its replica.
type acceptor struct {
	votes   map[uint64]Vote // by slot, for the slots that are not durable in the log of chosen values
	journal *kit.Journal[Vote]
}

// recover reads the votes from the disk.
func (s *server) recover(p *sim.Proc) {
	s.votes = map[uint64]Vote{}
	s.journal = kit.OpenJournal(p, "votes", func(v Vote) { s.votes[v.Index] = v })
	for _, slot := range slices.Sorted(maps.Keys(s.votes)) {
		if !s.VoteIsNoPromise {
			s.learnBallot(p, s.votes[slot].Ballot) // a vote is also a promise
		}
	}
}

// learnBallot promises to accept nothing in ballots before this one. A leader of such a ballot steps down.
func (s *server) learnBallot(p *sim.Proc, ballot uint64) {
	if ballot > s.Epoch {
		s.heard = p.Elapsed()
		s.Replica.Accept(p, ballot, s.owner(ballot))
	}
}

// prepare answers phase 1. The promise must be durable: an acceptor that forgets it can accept a value of an
// older ballot after the new leader has asked for all votes.
func (s *server) prepare(p *sim.Proc, m Prepare) Promise {
	promised := s.Epoch
	s.learnBallot(p, m.Ballot)
	if !s.ForgetsPromise {
		s.Sync(p)
	}
	if m.Ballot == s.Epoch {
		s.Oracle.Promise(p, s.Replica, 0)
	}
	answer := Promise{Ballot: s.Epoch, Chosen: s.Durable}
	for _, slot := range slices.Sorted(maps.Keys(s.votes)) {
		v := s.votes[slot]
		if s.RedatesVotes {
			s.reports(p, v, promised)
			v.Ballot = promised
		}
		answer.Accepted = append(answer.Accepted, v)
	}
	return answer
}

// accept answers phase 2.
func (s *server) accept(p *sim.Proc, m Accept) Accepted {
	if m.Ballot < s.Epoch && !s.AcceptsOldBallots {
		return Accepted{s.Epoch}
	}
	if ballot := s.accepts(p, m.Vote); !s.VoteIsNoPromise {
		s.learnBallot(p, ballot)
	}
	s.voted(p, m.Vote)
	if m.Index > s.Durable {
		s.votes[m.Index] = m.Vote
		s.journal.Append(m.Vote)
		s.journal.Sync(p)
	}
	s.follow(p, m.Ballot, m.Chosen)
	return Accepted{m.Ballot}
}

// follow learns from the leader of a ballot which slots are chosen. If the server has voted for the leader's
// own proposal in a slot, it knows the value. Otherwise catchUp asks the leader.
func (s *server) follow(p *sim.Proc, ballot, chosen uint64) {
	if ballot != s.Epoch {
		return
	}
	s.heard, s.behind = p.Elapsed(), max(s.behind, chosen)
	isKnown := func(v Vote) bool { return v.Index != 0 && v.Index <= chosen && (v.Ballot == ballot || s.LearnsOldVote) }
	for v := s.votes[s.Length+1]; isKnown(v); v = s.votes[s.Length+1] {
		s.learns(p, v, ballot)
		s.decide(p, v.Entry)
	}
	if s.behind > s.Length {
		s.Changed.Broadcast()
	}
}

// forget drops the votes for slots whose chosen values are durable, every now and then.
func (s *server) forget(p *sim.Proc) {
	if uint64(len(s.votes)) < 2*s.LogKeep {
		return
	}
	s.Sync(p)
	maps.DeleteFunc(s.votes, func(slot uint64, _ Vote) bool { return slot <= s.Durable })
	s.journal.Compact(p, func() (left []Vote) {
		for _, slot := range slices.Sorted(maps.Keys(s.votes)) {
			left = append(left, s.votes[slot])
		}
		return left
	})
}
