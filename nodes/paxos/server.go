package paxos

import (
	"slices"
	"strings"
	"time"

	"github.com/orrery-sim/orrery/checker"
	"github.com/orrery-sim/orrery/nodes/kit"
	"github.com/orrery-sim/orrery/sim"
)

// members is the key of the state machine that holds the acceptors.
const members = "members"

// server plays all roles: replica, acceptor and leader. Its replica is the log of chosen values.
type server struct {
	*cluster
	*kit.Replica
	acceptor
	name   string
	number uint64        // its ballots are this number, plus a multiple of the number of servers
	heard  time.Duration // when it last heard from a leader
	behind uint64        // the values up to this slot are chosen

	// As the leader, or as a candidate:
	next   uint64               // the next free slot
	covers uint64               // the change of members that phase 1 took into account
	rival  bool                 // it has tried to lead since it started
	chosen map[uint64]kit.Entry // after the first slot that is not chosen yet
}

func (c *cluster) boot(i int) func(p *sim.Proc) {
	return func(p *sim.Proc) {
		s := &server{cluster: c, name: c.names[i], number: uint64(i), chosen: map[uint64]kit.Entry{}, heard: p.Elapsed()}
		s.Replica = kit.OpenReplica(p, c.Oracle, c.LogKeep)
		s.Apply(p, s.Length) // the log has only chosen values
		s.recover(p)
		p.Show(s.fields)
		p.Serve(s.serve)
		p.Go("learner", s.catchUp)
		s.watch(p)
	}
}

func (s *server) fields() []sim.Field {
	role := "follower"
	if s.Leads {
		role = "leader"
	}
	return kit.Fields("role", role, "ballot", s.Epoch, "chosen", s.Length, "votes", len(s.votes))
}

func (s *server) serve(p *sim.Proc, m sim.Message) (any, error) {
	p.Work(s.Work)
	return s.handle(p, m.Body)
}

func (s *server) handle(p *sim.Proc, body any) (any, error) {
	switch m := body.(type) {
	case Request:
		return s.request(p, m), nil
	case Prepare:
		return s.prepare(p, m), nil
	case Accept:
		return s.accept(p, m), nil
	case Heartbeat:
		s.learnBallot(p, m.Ballot)
		s.follow(p, m.Ballot, m.Chosen)
		return Heartbeat{s.Epoch, s.Length}, nil
	case Learn:
		if base := s.Snapshot(); m.After < base.Length {
			return Chosen{Copy: base}, nil
		}
		const most = 100
		return Chosen{Entries: s.Range(m.After, s.Applied, most)}, nil
	}
	return nil, sim.ErrRefused
}

// watch sends heartbeats while the server leads. Otherwise it waits for those of the leader, and starts a
// ballot of its own after a random time of silence, so that two candidates rarely overtake each other.
func (s *server) watch(p *sim.Proc) {
	r := p.Rand("patience")
	patience := r.Duration(s.Patience, 2*s.Patience)
	for {
		switch silent := p.Elapsed() - s.heard; {
		case s.Leads && s.covers != s.Objects[members].Index && !s.SkipsPhase1:
			s.scout(p)
		case s.Leads:
			for _, name := range s.names {
				if name != s.name {
					p.Go("heartbeat "+name, func(p *sim.Proc) {
						if answer, err := kit.Call[Heartbeat](p, name, Heartbeat{s.Epoch, s.Applied}, s.Retry, s.handle); err == nil {
							s.learnBallot(p, answer.Ballot)
						}
					})
				}
			}
			p.Sleep(s.Heartbeat)
		case (silent >= patience || s.Duel && s.rival) && s.isAcceptor():
			patience = r.Duration(s.Patience, 2*s.Patience)
			s.scout(p)
		case silent >= 2*s.Patience && !s.SpareWaits: // it may be an acceptor by now, with no leader left to tell it
			s.learnFrom(p, sim.Pick(r, kit.Without(s.names, []string{s.name})))
			p.Sleep(s.Heartbeat)
		default:
			if silent >= 2*s.Patience {
				s.Breach(p, "%s, a spare, hears of no leader and only waits, instead of asking whether it has become an acceptor", s.name)
			}
			p.Sleep(max(s.Heartbeat, patience-silent))
		}
		s.forget(p)
	}
}

// catchUp asks the leader for chosen values that this server has no votes for, or any server if the leader does not help.
func (s *server) catchUp(p *sim.Proc) {
	r, failed := p.Rand("learner"), false
	for {
		if s.behind <= s.Length {
			s.Changed.Wait(p)
			continue
		}
		from := s.Leader
		if from == s.name || from == "" || failed {
			from = sim.Pick(r, s.names)
		}
		if failed = !s.learnFrom(p, from); failed {
			p.Sleep(s.Heartbeat)
		}
	}
}

// learnFrom asks a server for the next chosen values, and reports whether it had any.
func (s *server) learnFrom(p *sim.Proc, from string) bool {
	answer, err := kit.Call[Chosen](p, from, Learn{s.Length}, s.Retry, s.handle)
	if err != nil {
		return false
	}
	if answer.Copy != nil && answer.Copy.Length > s.Length {
		s.Install(p, answer.Copy)
	}
	for _, e := range answer.Entries {
		s.decide(p, e)
	}
	return answer.Copy != nil || len(answer.Entries) > 0
}

// decide learns the chosen value of a slot, and applies all values up to the first unknown slot.
func (s *server) decide(p *sim.Proc, e kit.Entry) {
	s.chosen[e.Index] = e
	for e, ok := s.chosen[s.Length+1]; ok; e, ok = s.chosen[s.Length+1] {
		s.Append(p, e)
		s.Apply(p, e.Index)
		delete(s.chosen, e.Index)
	}
}

// owner is the server that leads in a ballot.
func (c *cluster) owner(ballot uint64) string { return c.names[ballot%uint64(len(c.names))] }

// acceptors returns the groups that vote on some slots: one, or two if the members change between them. A
// change takes effect Window slots after its own, and no leader proposes a value further ahead than that.
// So all servers know the acceptors of a slot before they use it.
func (s *server) acceptors(from, to uint64) (groups [][]string) {
	o := s.Objects[members]
	before, after := s.configuration(o.Value)
	if from < o.Index+s.Window {
		groups = append(groups, before)
	}
	if to >= o.Index+s.Window {
		groups = append(groups, after)
	}
	return groups
}

func (s *server) isAcceptor() bool {
	return slices.ContainsFunc(s.acceptors(s.Applied+1, s.Applied+s.Window), func(group []string) bool { return slices.Contains(group, s.name) })
}

// configuration returns the acceptors before and after the last change of members.
func (c *cluster) configuration(v checker.Value) (before, after []string) {
	pair, ok := v.Elems()
	if !ok {
		return c.names[:len(c.names)-c.Spares], c.names[:len(c.names)-c.Spares]
	}
	a, _ := pair[0].Text()
	b, _ := pair[1].Text()
	return strings.Fields(a), strings.Fields(b)
}

func change(before, after []string) checker.Value {
	return checker.List(checker.String(strings.Join(before, " ")), checker.String(strings.Join(after, " ")))
}
