package files

import (
	"fmt"

	"github.com/orrery-sim/orrery/checker"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/sim"
)

// good is the checksum of a chunk when a disk first stored it.
type good struct {
	sum uint32
	at  scenarios.Earlier
}

// begins is called when a disk begins to lead a group in an interval.
func (s *server) begins(i Interval) { s.led[i] = s.disks[s.id] }

// goesOn is called now and then while a primary leads its group.
func (g *primary) goesOn(p *sim.Proc) {
	if newest := g.parts[g.Group].newest; newest != g.Since {
		g.breach(p, "%s goes on as the primary of group %d in epoch %d, although it knows the one of epoch %d", g.disks[g.id], g.Group, g.Since, newest)
	}
}

// acknowledges is called when a primary has an answer of its members. All must have carried out its order.
func (g *primary) acknowledges(p *sim.Proc, done int, err error) {
	if up := g.up(); err == nil && done < up {
		g.breach(p, "%s acknowledges a write after %d of the %d disks of group %d has stored it", g.disks[g.id], done, up, g.Group)
	}
}

// stores is called before a disk stores a chunk. Its primary must not be replaced, and the data must not be damaged.
func (s *server) stores(p *sim.Proc, m Store) {
	if newest := s.parts[m.Group].newest; m.Since < newest {
		s.breach(p, "%s accepts a write of %s as the primary of group %d in epoch %d, although it knows the one of epoch %d",
			s.disks[s.id], s.led[m.Interval], m.Group, m.Since, newest)
	}
	key, sum := fmt.Sprint(m.Object, " ", m.Index), checksum(m.Bytes)
	first, known := s.sums[key]
	if known {
		p.Chance("intact")
	}
	switch {
	case !known:
		s.sums[key] = good{sum, scenarios.Now(p, "stores a good copy")}
	case sum != first.sum && s.damage.Verdict == checker.OK:
		s.damage = scenarios.Violated("%s replaces its copy of an object by damaged data from the primary %s, although %s had stored a good copy at %v",
			s.disks[s.id], s.led[m.Interval], first.at.Who, first.at)
		s.damage.Event = p.World().Events()
	}
}
