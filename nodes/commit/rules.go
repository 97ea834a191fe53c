package commit

import (
	"maps"
	"slices"

	"github.com/orrery-sim/orrery/sim"
)

// ends is called when a server learns or decides how a transaction ends. With two phases, a participant that has voted yes may not
// be the first to abort.
func (s *server) ends(p *sim.Proc, id ID, phase Phase) {
	if phase != Aborted || s.aborted[id] {
		return
	}
	if t := s.parts[id]; t != nil && t.phase == Prepared && s.Phases == 2 && id.Coordinator != s.name {
		s.Breach(p, "%s aborts a transaction that it has voted for, although its coordinator %s has not decided to abort it", s.name, id.Coordinator)
	}
	if told, found := s.announced[id]; found {
		s.Breach(p, "%s aborts the transaction of %v, since %s has no decision on its disk", s.name, told, told.Who)
	}
	s.aborted[id] = true
}

// restarts is called when a server has read its journal. It must know its votes, and hold the locks of these transactions.
func (s *server) restarts(p *sim.Proc) {
	forgotten := map[string]string{} // by key
	for _, t := range s.parts {      // order-free: the keys are sorted below
		for _, w := range t.writes {
			if t.phase == Executing {
				forgotten[w.Key] = "has forgotten its vote for a transaction that writes " + w.Key
			} else if len(s.locks) == 0 && s.ForgetsLocks {
				forgotten[w.Key] = "does not lock " + w.Key + " again, although it has voted for a transaction that writes it"
			}
		}
	}
	for _, key := range slices.Sorted(maps.Keys(forgotten)) {
		s.Breach(p, "%s restarts and %s", s.name, forgotten[key])
	}
}

// presumes is called when a server is about to answer that a transaction is aborted, because it knows no decision.
func (s *server) presumes(p *sim.Proc, id ID) {
	if s.running[id] {
		s.Breach(p, "%s answers that its transaction is aborted, although it still collects the votes", s.name)
	}
}

// decidesWithout is called when a backup coordinator decides. Three-phase commit is only safe if the silent servers are down.
func (s *server) decidesWithout(p *sim.Proc, decision string, sites []string, answers map[string]standing) {
	for _, site := range s.Up(sites) {
		if _, answered := answers[site]; !answered {
			s.Breach(p, "%s takes the silent %s for dead and decides to %s without it, although it is running", s.name, site, decision)
			return
		}
	}
}
