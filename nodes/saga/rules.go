package saga

import (
	"cmp"
	"maps"
	"slices"

	"github.com/orrery-sim/orrery/checker"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/sim"
)

// noted is called when an order service has written what it knows of a saga to its disk.
func (s *orders) noted(p *sim.Proc, g *saga) {
	if _, known := s.begun[g.ID]; !known {
		s.begun[g.ID] = scenarios.Now(p, "").Saying("has begun order %s", g.ID)
	}
	s.notes[g.ID] = max(s.notes[g.ID], g.Begun)
}

// observe is called when a service has done something for an order.
func (s *service) observe(p *sim.Proc, before State, e entry) {
	if e.State != Refused {
		p.Chance("once")
	}
	switch end := s.ends[e.ID]; {
	case before == e.State && e.State != Refused:
		p.Fail("once", "for %s, %s has %s order %s a second time; the first time was at %v", s.home(e.Order), s.server, s.words[e.State], e.ID, s.last[e.ID])
	case end.cancelled && e.State == Done:
		p.Fail("atomic", "%s has %s order %s, which %s had cancelled at %v", s.server, s.words[e.State], e.ID, end.at.Who, end.at)
	}
	s.last[e.ID] = scenarios.Now(p, "has "+s.words[e.State]+" order "+e.ID)
	if step := slices.Index(s.steps, s.step); e.State == Done && s.Coordination != choreography && step >= s.notes[e.ID] {
		s.around.Breach(p, "%s had asked %s to serve order %s without a note in its journal", s.home(e.Order), s.server, e.ID)
	}
	switch {
	case s.step == s.payment && e.State == Undone:
		s.counts.Refunds++
	case s.step != s.stock:
	case e.State == Done:
		s.first[e.ID] = len(s.views[e.Product])
	case e.State == Refused:
		s.show(e.Product, &s.counts.TurnedAway)
	case e.State == Undone:
		for i, count := range s.views[e.Product][s.first[e.ID]:] {
			if count != nil {
				*count++
				s.views[e.Product][s.first[e.ID]+i] = nil
			}
		}
	}
}

// show is called when the stock of a product is shown to somebody. It counts if an order that is open then is
// cancelled.
func (s *service) show(product string, count *int) {
	s.views[product] = append(s.views[product], count)
}

// conclude is called when a saga has ended. All services must agree.
func (c *cluster) conclude(p *sim.Proc, g *saga) {
	verb := "confirmed"
	if g.Cancelled {
		verb = "cancelled"
	}
	if _, again := c.ends[g.ID]; !again {
		c.counts.Cancelled.Of++
		if g.Cancelled {
			c.counts.Cancelled.Part++
		}
	}
	p.Chance("atomic")
	for _, s := range c.steps {
		if state := s.known[g.ID].State; (state == Done) == g.Cancelled {
			p.Fail("atomic", "%s has %s order %s, but %s has %s it (%v)", p.Node().Name(), verb, g.ID, s.server, s.words[state], cmp.Or(s.last[g.ID], c.begun[g.ID]))
		}
	}
	c.ends[g.ID] = end{g.Cancelled, scenarios.Now(p, "has "+verb+" order "+g.ID)}
	c.counts.Longest = max(c.counts.Longest, p.World().Now()-c.begun[g.ID].At)
}

// judgeEnds looks for sagas that began long before the end of the run and are still open.
func judgeEnds(r *scenarios.Run) scenarios.Result {
	c := of(r.Cluster)
	due := slices.DeleteFunc(slices.Sorted(maps.Keys(c.begun)), func(id string) bool {
		return c.begun[id].At > r.Scenario.Run+r.Scenario.Settle/2
	})
	open := slices.DeleteFunc(slices.Clone(due), func(id string) bool {
		_, ended := c.ends[id]
		return ended
	})
	if len(open) > 0 {
		first := c.begun[open[0]]
		return scenarios.Violated("%d orders have not ended, such as one that %s has begun at %v", len(open), first.Who, first)
	}
	return scenarios.Result{Verdict: checker.OK}.Counted(len(due), "saga")
}
