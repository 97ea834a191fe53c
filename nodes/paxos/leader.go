package paxos

import (
	"errors"
	"fmt"
	"time"

	"github.com/orrery-sim/orrery/checker"
	"github.com/orrery-sim/orrery/nodes/kit"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/scenarios/workload"
	"github.com/orrery-sim/orrery/sim"
)

// errRefused is the answer of an acceptor that has promised a newer ballot.
var errRefused = errors.New("paxos: a newer ballot has begun")

// scout is phase 1 for all slots at once. If it succeeds, the server leads: it proposes again what an older
// leader may have had chosen, and fills the holes between with no-ops.
func (s *server) scout(p *sim.Proc) {
	n := uint64(len(s.names))
	ballot := (s.Epoch/n+1)*n + s.number
	s.heard, s.rival = p.Elapsed(), true
	s.learnBallot(p, ballot)
	covers, stored := s.Objects[members].Index, false
	promises, ok := kit.Quorum(p, s.acceptors(s.Applied+1, s.Applied+s.Window), func(p *sim.Proc, to string) (Promise, error) {
		answer, err := kit.Call[Promise](p, to, Prepare{ballot}, s.Retry, s.handle)
		if err == nil && answer.Ballot != ballot {
			s.learnBallot(p, answer.Ballot)
			err = errRefused
		}
		stored = stored || to == s.name && err == nil
		return answer, err
	})
	if ok && !stored && !s.ReusesBallot {
		s.Sync(p) // otherwise it could lead in this ballot again after a crash, and propose other values
	} else if ok && !stored {
		s.Breach(p, "%s uses ballot %d without waiting until that is on its own disk, so it can use it again after a crash", s.name, ballot)
	}
	if !ok || s.Epoch != ballot {
		return
	}
	accepted, known := map[uint64]Vote{}, uint64(0)
	for _, promise := range promises {
		known = max(known, promise.Chosen)
		for _, v := range promise.Accepted {
			if v.Ballot >= accepted[v.Index].Ballot {
				accepted[v.Index] = v
			}
		}
	}
	s.behind = max(s.behind, known)
	for deadline := p.Elapsed() + s.Retry; s.Length < known && p.Elapsed() < deadline; {
		s.Changed.WaitTimeout(p, deadline-p.Elapsed())
	}
	if s.Length < known || s.Epoch != ballot || s.Objects[members].Index != covers {
		return
	}
	s.next, s.covers = s.Applied+1, covers
	s.Lead(p)
	s.Milestonef(p, "becomes leader of %v", scenarios.Era{Name: "ballot", Number: ballot})
	last := s.Applied
	for slot := range accepted { // order-free: a maximum
		last = max(last, slot)
	}
	proposals := map[uint64]kit.Entry{}
	for ; s.next <= last; s.next++ {
		e := accepted[s.next].Entry
		if e.Index == 0 || s.IgnoresVotes {
			if s.LeavesHoles {
				continue
			}
			e = kit.Entry{Position: kit.Position{Epoch: ballot, Index: s.next}, Time: p.Now().UnixNano()}
			s.counts.NoOps++
		}
		proposals[s.next] = e
		p.Go(fmt.Sprintf("commander %d", s.next), func(p *sim.Proc) { s.command(p, Vote{ballot, e}) })
	}
	s.leads(p, last, accepted, proposals)
}

// mayPropose reports whether the leader knows the acceptors of a slot, and phase 1 has included them.
func (s *server) mayPropose(slot uint64) bool {
	changed := s.Objects[members].Index
	return slot <= s.Applied+s.Window && (s.covers == changed || s.SkipsPhase1 || slot < changed+s.Window)
}

// command is phase 2 for one slot. It ends when the value is chosen, or the ballot is over.
func (s *server) command(p *sim.Proc, v Vote) {
	for s.Leads && s.Epoch == v.Ballot && s.Length < v.Index {
		if !s.mayPropose(v.Index) {
			s.Changed.Wait(p)
			continue
		}
		s.asks(p, v)
		_, ok := kit.Quorum(p, s.acceptors(v.Index, v.Index), func(p *sim.Proc, to string) (Accepted, error) {
			answer, err := kit.Call[Accepted](p, to, Accept{v, s.Applied}, s.Retry, s.handle)
			if err == nil && answer.Ballot != v.Ballot {
				s.learnBallot(p, answer.Ballot)
				err = errRefused
			}
			return answer, err
		})
		if ok {
			s.decide(p, v.Entry)
			return
		}
	}
}

// request proposes a client's command for the next slot, and answers when it and all before it are chosen.
func (s *server) request(p *sim.Proc, m Request) kit.Answer {
	for s.Leads && (!s.mayPropose(s.next) || m.Key == members && s.next <= s.Objects[members].Index+s.Window) {
		s.Changed.Wait(p)
	}
	if !s.Leads {
		return s.redirect(kit.Redirect)
	}
	at := kit.Position{Epoch: s.Epoch, Index: s.next}
	s.next++
	s.command(p, Vote{at.Epoch, kit.Entry{Position: at, Time: p.Now().UnixNano(), Command: m.Command}})
	for s.Applied < at.Index && s.Leads && s.Epoch == at.Epoch {
		s.Changed.Wait(p)
	}
	if !s.Has(at) || s.Applied < at.Index {
		return s.redirect(kit.Unsure)
	}
	answer := kit.Answer{Status: kit.Done, At: at, Epoch: s.Epoch, Leader: s.Leader, Value: s.Read(m.Key)}
	if m.Name != "read" {
		answer.Value = s.Sessions[m.Client].Output
	}
	return answer
}

func (s *server) redirect(status kit.Status) kit.Answer {
	return kit.Answer{Status: status, Epoch: s.Epoch, Leader: s.Leader}
}

// command is what an operator's tool does on a server: it changes the acceptors, but not for longer than 10 s.
func command(change func(current []string, name string) []string) func(sc *scenarios.Cluster, p *sim.Proc) {
	return func(sc *scenarios.Cluster, p *sim.Proc) {
		c := of(sc)
		s := c.connect(p)
		for deadline := p.Elapsed() + 10*time.Second; p.Elapsed() < deadline; {
			now, outcome := s.Do(p, workload.Op{Name: "read", Key: members}, c.Retry)
			if outcome != checker.OutcomeOK {
				continue
			}
			_, current := c.configuration(now)
			next := change(current, p.Node().Name())
			if len(next) == len(current) || len(next) == 0 {
				return
			}
			c.replace(p, s, now, next)
		}
	}
}

// administer is the operator's process: it replaces a random acceptor now and then, also the leader's.
func (c *cluster) administer(p *sim.Proc) {
	r, s := p.Rand("operator"), c.connect(p)
	for {
		p.Sleep(c.Reconfigure)
		if c.ReconfigureUntil > 0 && p.World().Now() > c.ReconfigureUntil {
			return
		}
		now, outcome := s.Do(p, workload.Op{Name: "read", Key: members}, c.Reconfigure)
		if outcome != checker.OutcomeOK {
			continue
		}
		_, current := c.configuration(now)
		outgoing, incoming := sim.Pick(r, current), sim.Pick(r, kit.Without(c.names, current))
		next := append(kit.Without(current, []string{outgoing}), incoming)
		c.replace(p, s, now, next)
	}
}

// replace changes the acceptors, unless somebody else has.
func (c *cluster) replace(p *sim.Proc, s workload.Session, now checker.Value, next []string) {
	_, current := c.configuration(now)
	op := workload.Op{Name: "cas", Key: members, Input: checker.List(now, change(current, next))}
	if _, outcome := s.Do(p, op, max(c.Reconfigure, c.Retry)); outcome == checker.OutcomeOK {
		c.counts.Changes++
	}
}
