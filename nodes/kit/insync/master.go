package insync

import (
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"time"

	"github.com/orrery-sim/orrery/nodes/kit"
	"github.com/orrery-sim/orrery/sim"
)

// newerTerm tells a master that a server has voted in a newer term.
type newerTerm uint64

func (t newerTerm) Error() string { return fmt.Sprintf("there is a newer term, %d", uint64(t)) }

// report is a Report that waits for the master.
type report struct {
	Report
	done bool
}

// master is what a master knows of the other servers.
type master struct {
	heard   map[string]time.Duration // when a server last answered
	ids     map[string]uint64        // which identity it had
	reports []*report
	wake    sim.Cond // when there are some
}

// elect tries to become the master whenever none is heard of.
func (s *Server[E]) elect(p *sim.Proc) {
	random := p.Rand("elections")
	for p.Sleep(random.Duration(0, s.config.Silence/2)); ; p.Sleep(random.Duration(s.config.Silence/4, s.config.Silence)) {
		if p.Elapsed()-s.heard < s.config.Silence {
			continue
		}
		if v := (Vote{s.name, max(s.term, s.seen) + 1, s.accepted.Stamp, true}); s.ask(p, v) {
			if v.Try = false; s.ask(p, v) {
				s.lead(p, v.Term)
			}
		}
	}
}

func (s *Server[E]) ask(p *sim.Proc, v Vote) bool {
	_, ok := kit.Quorum(p, [][]string{s.config.Servers()}, func(p *sim.Proc, to string) (bool, error) {
		return kit.Call[bool](p, to, v, s.config.Timeout, s.Handle)
	})
	return ok
}

// vote answers a candidate. A server that hears a master rejects other candidates before they disturb it.
func (s *Server[E]) vote(p *sim.Proc, v Vote) (any, error) {
	if !s.config.IgnoresRivals {
		s.seen = max(s.seen, v.Term-1) // its own candidacy may need this rival's vote
	}
	follows := p.Elapsed()-s.heard < s.config.Silence && s.master != v.From
	if v.Term <= s.term || !s.config.FollowsTwoMasters && (s.accepted.After(v.Newer) || v.Try && follows) {
		if v.Term-1 > max(s.seen, s.term) && !follows {
			s.config.Breach(p, "%s rejects %s and does not learn its term %d. So its own terms stay too old to win that server's vote",
				s.name, v.From, v.Term-1)
		}
		return nil, sim.ErrUnavailable
	}
	if forgets := s.config.ForgetsOwnVote && v.From == s.name; !v.Try && !forgets {
		s.term = v.Term
		s.write(p, change[E]{Term: s.term})
	} else if !v.Try {
		s.config.Breach(p, "%s votes for itself in term %d and does not note that, so it can also vote for a rival", s.name, v.Term)
	}
	return true, nil
}

// lead publishes the state of the cluster until no majority answers.
func (s *Server[E]) lead(p *sim.Proc, term uint64) {
	m := &master{heard: map[string]time.Duration{}, ids: map[string]uint64{}}
	for _, name := range s.config.Servers() {
		m.heard[name], m.ids[name] = p.Elapsed(), s.accepted.Members[name] // until their first answer is due
	}
	if s.config.ForgetsOwnVote {
		s.term = max(s.term, term)
	}
	s.leads = m
	s.config.Milestone(p, "becomes "+s.config.Master)
	for s.term == term || s.config.FollowsTwoMasters {
		next, reports := s.plan(p, m)
		changed := next.Version > s.accepted.Version || s.accepted.Term < term
		next.Term = term
		publication := Publish{s.name, next, !changed}
		_, ok := kit.Quorum(p, [][]string{s.config.Servers()}, func(p *sim.Proc, to string) (uint64, error) {
			id, err := kit.Call[uint64](p, to, publication, s.config.Timeout, s.Handle)
			var newer newerTerm
			if err == nil {
				m.heard[to], m.ids[to] = p.Elapsed(), id
			} else if errors.As(err, &newer) {
				s.term = max(s.term, uint64(newer)) // so this server stands for election again
			}
			return id, err
		})
		if !ok {
			break
		}
		s.apply(p, next)
		for _, r := range reports {
			r.done = true
		}
		if s.Changed.Broadcast(); !changed {
			m.wake.WaitTimeout(p, s.config.Beat)
		}
	}
	s.leads, s.heard = nil, p.Elapsed()-s.config.Silence
	s.Changed.Broadcast()
}

// plan returns the next state of the cluster, and the reports that it takes into account.
func (s *Server[E]) plan(p *sim.Proc, m *master) (State, []*report) {
	st, reports := s.accepted, m.reports
	st.Shards = slices.Clone(st.Shards)
	m.reports = nil
	members := map[string]uint64{}
	for _, name := range s.config.Servers() {
		if p.Elapsed()-m.heard[name] < s.config.Silence {
			members[name] = m.ids[name]
		}
	}
	answers := func(name string) bool { return members[name] != 0 }
	stayed := func(name string) bool { return answers(name) && members[name] == s.accepted.Members[name] }
	for i, old := range st.Shards {
		next := Shard{old.Version, old.Term, kept(old.InSync, stayed), kept(old.Joining, stayed)}
		if len(next.InSync) == 0 { // a copy that was in sync has everything, also after a restart
			next.InSync = kept(old.InSync, answers)
		}
		if len(next.InSync) == 0 && s.config.Unclean {
			next.InSync = kept(s.config.Servers(), answers)
			next.InSync = next.InSync[:min(1, len(next.InSync))]
		}
		switch {
		case len(next.InSync) == 0:
			continue // nobody else has all its documents: wait
		case next.InSync[0] != old.InSync[0] || !stayed(next.InSync[0]):
			next.Term++
		default:
			for _, r := range reports {
				if r.Shard == i && r.Version == old.Version {
					next.InSync, next.Joining = kit.Without(next.InSync, []string{r.Copy}), kit.Without(next.Joining, []string{r.Copy})
					if r.InSync && stayed(r.Copy) {
						next.InSync = append(next.InSync, r.Copy)
					}
				}
			}
		}
		next.Joining = kit.Without(next.Joining, next.InSync)
		for k := range s.config.Servers() {
			name := s.config.Servers()[(i+k)%len(s.config.Servers())]
			if stayed(name) && !next.has(name) && len(next.InSync)+len(next.Joining) < s.config.Copies {
				next.Joining = append(next.Joining, name)
			}
		}
		if !slices.Contains(old.InSync, next.InSync[0]) {
			s.config.Breach(p, "%s makes %s the primary of shard %d, although only %s had every acknowledged entry", s.name, next.InSync[0], i, strings.Join(old.InSync, " and "))
		}
		if !reflect.DeepEqual(next, old) {
			next.Version++
			st.Shards[i] = next
		}
	}
	if st.Members = members; !reflect.DeepEqual(st, s.accepted) {
		st.Version++
	}
	return st, reports
}

func kept(names []string, keep func(name string) bool) []string {
	return slices.DeleteFunc(slices.Clone(names), func(name string) bool { return !keep(name) })
}

func (s *Server[E]) report(p *sim.Proc, m Report) (any, error) {
	lead := s.leads
	if lead == nil {
		return nil, sim.ErrUnavailable
	}
	r := &report{Report: m}
	lead.reports = append(lead.reports, r)
	lead.wake.Signal()
	for !r.done {
		if s.leads != lead {
			return nil, sim.ErrUnavailable
		}
		s.Changed.Wait(p)
	}
	return s.State, nil
}

// follow accepts the state of a master, unless it knows a newer master.
func (s *Server[E]) follow(p *sim.Proc, m Publish) (any, error) {
	if m.Term < s.term && !s.config.FollowsTwoMasters {
		return nil, newerTerm(s.term)
	}
	if m.Term < s.term {
		s.config.Breach(p, "%s obeys the master %s of term %d, although it has voted in term %d", s.name, m.From, m.Term, s.term)
	}
	s.term, s.master, s.heard = max(s.term, m.Term), m.From, p.Elapsed()
	if m.After(s.accepted.Stamp) || s.config.FollowsTwoMasters && m.Stamp != s.accepted.Stamp {
		s.write(p, change[E]{Term: m.Term, State: &m.State})
	}
	if m.Committed {
		s.apply(p, m.State)
	}
	return s.id, nil
}

// apply puts a state of the cluster in force. The primary of a shard starts to feed the other copies.
func (s *Server[E]) apply(p *sim.Proc, st State) {
	if !st.After(s.State.Stamp) && !s.config.FollowsTwoMasters || st.Stamp == s.State.Stamp {
		return
	}
	s.State = st
	if st.After(s.config.inForce.Stamp) {
		s.config.inForce = st
	}
	for i, sh := range st.Shards {
		if sh.InSync[0] == s.name && st.Members[s.name] == s.id {
			s.promote(p, i, sh)
		}
	}
	s.Changed.Broadcast()
}
