package commit

import (
	"slices"

	"github.com/orrery-sim/orrery/checker"
	"github.com/orrery-sim/orrery/nodes/kit"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/scenarios/workload"
	"github.com/orrery-sim/orrery/sim"
)

// coordinate executes the steps of a transaction where their keys are, and then asks all participants to commit.
func (s *server) coordinate(p *sim.Proc, steps []workload.Step) (any, error) {
	id := ID{s.name, s.numbers.Uint64()}
	s.running[id] = true
	commit, members, executed := true, []string(nil), map[string]int{}
	for i, step := range steps {
		to := s.owner(step.Key)
		if !slices.Contains(members, to) {
			members = append(members, to)
		}
		value, err := kit.Call[checker.Value](p, to, Execute{id, executed[to], step}, s.Timeout, s.handle)
		if err != nil {
			commit = false
			break
		}
		steps[i].Value = value
		executed[to]++
	}
	s.counts.Transactions++
	if commit = commit && s.all(p, members, Prepare{id, members}, 2); commit {
		if s.Phases == 3 {
			s.messages += 2 * len(kit.Without(members, []string{s.name}))
			if !s.align(p, members, PreCommit{id}) {
				delete(s.running, id)
				return nil, errReplaced
			}
		}
		s.decide(p, id, members)
	} else {
		s.end(p, id, Aborted)
		delete(s.running, id)
	}
	p.Go("decide", func(p *sim.Proc) { s.all(p, members, Decide{id, commit}, 1) })
	if !commit {
		return nil, sim.ErrUnavailable // nothing has happened
	}
	return workload.Transaction(steps), nil
}

// decide writes the decision to commit to the disk. Without an entry, a transaction counts as aborted.
func (s *server) decide(p *sim.Proc, id ID, members []string) {
	if s.TellsEarly {
		s.announced[id] = scenarios.Now(p, "tells the participants to commit a transaction before that decision is on its disk")
		s.all(p, members, Decide{id, true}, 1)
	}
	s.write(p, entry{ID: id, Phase: Committed})
	s.end(p, id, Committed)
	delete(s.running, id)
}

// all sends a request to all participants at the same time, and reports whether all have answered yes. Messages are
// those that the protocol needs for each of them, without acknowledgements.
func (s *server) all(p *sim.Proc, members []string, request any, messages int) bool {
	g := sim.NewGroup[bool](p)
	for _, to := range members {
		if to != s.name {
			s.messages += messages
		}
		g.Go("ask "+to, func(p *sim.Proc) (bool, error) {
			yes, err := kit.Call[bool](p, to, request, s.Timeout, s.handle)
			if err == nil && !yes {
				err = sim.ErrRefused
			}
			return yes, err
		})
	}
	_, err := g.All()
	return err == nil
}

// recover ends transactions whose coordinator is silent.
func (s *server) recover(p *sim.Proc) {
	for {
		p.Sleep(s.Patience / 2)
		for _, id := range s.open() {
			if t := s.parts[id]; t != nil && p.Elapsed()-t.heard > s.Patience {
				if s.Phases == 3 && t.phase != Executing && !s.SkipsTermination && !s.AbortsAlone {
					s.beginTermination(p, id, t)
				} else if phase := s.find(p, id, t); phase >= Aborted && s.ended[id] == 0 {
					if s.Phases == 3 && s.SkipsTermination && t.phase != Executing {
						s.Breach(p, "%s ends a transaction alone, from the answers that it gets, without the termination protocol", s.name)
					}
					s.end(p, id, phase)
					s.write(p, entry{ID: id, Phase: phase})
				}
			}
		}
	}
}

// find finds out how a transaction ends, or returns another phase if that is not known.
func (s *server) find(p *sim.Proc, id ID, t *part) Phase {
	if t.phase == Executing {
		return Aborted
	}
	phase, err := kit.Call[Phase](p, id.Coordinator, Ask{id}, s.Timeout, s.handle)
	switch {
	case err == nil && (phase >= Aborted || phase == Executing):
		return phase
	case s.AbortsAlone:
		return Aborted
	case s.Phases == 2 && !s.Cooperative:
		return t.phase
	}
	newest := t.phase
	for _, member := range t.members {
		if phase, err := kit.Call[Phase](p, member, Ask{id}, s.Timeout, s.handle); err == nil && member != id.Coordinator {
			newest = max(newest, phase)
		}
	}
	if s.Phases == 2 || newest >= Aborted {
		return newest
	}
	if newest == PreCommitted { // only the mutant skips-termination gets here
		return Committed
	}
	return Aborted
}
