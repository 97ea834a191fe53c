package bank

import (
	"fmt"
	"time"

	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/sim"
)

// copy sends the changes of the primary to the standby. A primary that starts asks first whether the standby has taken
// over, and serves only if not.
func (s *site) copy(p *sim.Proc) {
	const pause = 30 * time.Millisecond
	for s.serving != s.other {
		for s.serving == s.name && s.copied == s.synced {
			s.changed.Wait(p)
		}
		n, err := sim.Call[int](p, s.other, Copy{s.copied, s.changes[s.copied:s.synced]}, s.Timeout)
		switch {
		case err != nil:
			p.Sleep(pause)
			continue
		case n < 0:
			s.serving = s.other
		default:
			s.serving, s.copied = s.name, n
		}
		s.changed.Broadcast()
	}
}

// receive stores changes on the standby.
func (s *site) receive(p *sim.Proc, m Copy) (int, error) {
	if s.serving == s.bank {
		for i, t := range m.Changes {
			if m.Before+i == len(s.changes) {
				s.keep(p, t)
				s.journal.Append(t)
			}
		}
	}
	n := len(s.changes)
	s.journal.Sync(p)
	switch s.serving {
	case s.bank:
		return n, nil
	case s.name:
		return -1, nil
	}
	return 0, sim.ErrUnavailable // it is taking over
}

// promoteSite is the operator's command. It waits until the site has read its journals.
func promoteSite(c *scenarios.Cluster, p *sim.Proc) {
	for ; ; p.Sleep(time.Millisecond) {
		if s := of(c).sites[p.Node().Name()]; s != nil && s.recovered == p.Node().Incarnation() {
			s.promote(p)
			return
		}
	}
}

// promote lets the standby take over. On the primary, it does nothing.
func (s *site) promote(p *sim.Proc) {
	if s.name == s.bank || s.serving != s.bank {
		return
	}
	s.serving = ""
	s.promotion.Append(true)
	s.promotion.Sync(p)
	s.serving = s.name
	s.around.Milestone(p, fmt.Sprintf("takes over from %s, without its last %d changes", s.bank, len(s.sites[s.bank].changes)-len(s.changes)))
}
