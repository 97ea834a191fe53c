package paxos

import (
	"strings"

	"github.com/orrery-sim/orrery/nodes/kit"
	"github.com/orrery-sim/orrery/sim"
)

// accepts is called when an acceptor is about to accept a value. It returns the ballot.
func (s *server) accepts(p *sim.Proc, v Vote) uint64 {
	if v.Ballot < s.Epoch {
		s.Breach(p, "%s accepts entry %d of ballot %d from %s, although it has promised ballot %d", s.name, v.Index, v.Ballot, s.owner(v.Ballot), s.Epoch)
	}
	return v.Ballot
}

// voted is called when an acceptor has accepted a value. That is also a promise.
func (s *server) voted(p *sim.Proc, v Vote) {
	if s.Epoch < v.Ballot {
		s.Breach(p, "%s accepts entry %d of ballot %d, but its promise stays at ballot %d", s.name, v.Index, v.Ballot, s.Epoch)
	}
}

// learns is called when a server takes its own vote for the value that the leader of a ballot calls chosen.
func (s *server) learns(p *sim.Proc, v Vote, ballot uint64) {
	if v.Ballot != ballot {
		s.Breach(p, "%s hears in ballot %d that slot %d is chosen, and takes its own vote of ballot %d for the value",
			s.name, ballot, v.Index, v.Ballot)
	}
}

// leads is called when a server begins to lead, with the votes of phase 1 and its own first proposals. It must propose again
// what others have voted for, and leave no slot between out.
func (s *server) leads(p *sim.Proc, last uint64, accepted map[uint64]Vote, proposals map[uint64]kit.Entry) {
	for slot := s.Applied + 1; slot <= last; slot++ {
		e, proposed := proposals[slot]
		switch v, voted := accepted[slot]; {
		case !proposed:
			s.Breach(p, "%s leads in ballot %d, but proposes nothing for slot %d. No server can apply a later slot before that one", s.name, s.Epoch, slot)
			return
		case voted && e != v.Entry:
			s.Breach(p, "%s proposes a value of its own for slot %d in ballot %d, although it has learned of votes there for %v, of ballot %d", s.name, slot, s.Epoch, v.Op, v.Ballot)
		}
	}
}

// asks is called when a leader proposes a value to the acceptors of a slot. They must have taken part in phase 1.
func (s *server) asks(p *sim.Proc, v Vote) {
	if changed := s.Objects[members].Index; s.covers != changed && v.Index >= changed+s.Window {
		groups := s.acceptors(v.Index, v.Index)
		s.Breach(p, "%s proposes slot %d in ballot %d to its new acceptors %s, but has not asked them for earlier votes (phase 1) since the members changed",
			s.name, v.Index, v.Ballot, strings.Join(groups[len(groups)-1], " "))
	}
}

// reports is called when an acceptor reports a vote with some ballot. That must be the ballot of the vote.
func (s *server) reports(p *sim.Proc, v Vote, ballot uint64) {
	if ballot != v.Ballot {
		s.Breach(p, "%s reports its vote for slot %d with ballot %d, although it has cast it in ballot %d", s.name, v.Index, ballot, v.Ballot)
	}
}
