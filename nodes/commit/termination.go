package commit

import (
	"errors"
	"slices"

	"github.com/orrery-sim/orrery/nodes/kit"
	"github.com/orrery-sim/orrery/sim"
)

var errReplaced = errors.New("a backup coordinator has taken over")

// beginTermination starts a round of the termination protocol, unless one is running.
func (s *server) beginTermination(p *sim.Proc, id ID, t *part) {
	if t.terminating {
		return
	}
	t.terminating = true
	p.Go("terminate", func(p *sim.Proc) {
		if phase := s.terminate(p, id, t); phase >= Aborted && s.ended[id] == 0 {
			s.write(p, entry{ID: id, Phase: phase}) // first, so that no crash takes back a decision that others have seen
			s.end(p, id, phase)
			s.all(p, kit.Without(t.members, []string{s.name}), Decide{id, phase == Committed}, 1)
		}
		t.terminating = false
	})
}

// terminate returns the decision of three-phase commit without the coordinator, or another phase if the server must wait.
// The first operational participant is the backup coordinator (Skeen, "Nonblocking Commit Protocols", SIGMOD 1981).
func (s *server) terminate(p *sim.Proc, id ID, t *part) Phase {
	sites := append(kit.Without(t.members, []string{id.Coordinator}), id.Coordinator)
	answers := gather[standing](p, s, sites, poll{id})
	for _, site := range sites {
		if a, up := answers[site]; up && (a.Phase >= Aborted || a.Phase == Executing) {
			return a.Phase
		}
	}
	operational := slices.DeleteFunc(slices.Clone(t.members), func(name string) bool { return !answers[name].Operational })
	switch {
	case len(operational) == 0 && len(answers) == len(sites):
		return Aborted // all have failed and are back, and no disk has a decision
	case len(operational) == 0 || operational[0] != s.name:
		return t.phase // a server that is down may have decided, or the backup will
	}
	// All take the backup's phase before it decides. If it fails too, the next backup therefore decides the same.
	m := move{id, slices.Index(t.members, s.name) + 1, t.phase}
	switch {
	case !s.align(p, operational, m):
		return t.phase
	case m.Phase == PreCommitted:
		s.decidesWithout(p, "commit", sites, answers)
		return Committed
	}
	s.decidesWithout(p, "abort", sites, answers)
	return Aborted
}

// align sends a PreCommit or a move, and reports whether no participant has refused it. Silent ones count as dead.
func (s *server) align(p *sim.Proc, members []string, request any) bool {
	for _, obeyed := range gather[bool](p, s, members, request) { // order-free: all must hold
		if !obeyed {
			return false
		}
	}
	return true
}

// gather asks servers at the same time, and waits for all of them. Those without an answer count as dead.
func gather[T any](p *sim.Proc, s *server, servers []string, request any) map[string]T {
	g, answers := sim.NewGroup[bool](p), map[string]T{}
	for _, to := range servers {
		g.Go("ask "+to, func(p *sim.Proc) (bool, error) {
			for deadline := p.Elapsed() + s.Timeout; p.Elapsed() < deadline; {
				a, err := kit.Call[T](p, to, request, s.Timeout, s.handle)
				if err == nil {
					answers[to] = a
				}
				if !errors.Is(err, sim.ErrReset) { // that can be an idle connection from before an old crash
					break
				}
			}
			return true, nil
		})
	}
	_, _ = g.All() // none fails
	return answers
}

// obey takes the phase of a coordinator, unless a later one has taken over: a message can outlive its sender.
func (s *server) obey(p *sim.Proc, m move) bool {
	t := s.parts[m.ID]
	if t == nil {
		return (s.ended[m.ID] == Committed) == (m.Phase == PreCommitted)
	}
	if m.Rank < t.obeys {
		return false
	}
	t.phase, t.obeys, t.heard = m.Phase, m.Rank, p.Elapsed()
	s.write(p, entry{ID: m.ID, Phase: m.Phase})
	return true
}

func (s *server) standing(p *sim.Proc, id ID) standing {
	phase := s.phase(p, id)
	t := s.parts[id]
	return standing{phase, t != nil && !t.recovered}
}
