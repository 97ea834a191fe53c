package saga

import (
	"fmt"
	"maps"
	"slices"

	"github.com/orrery-sim/orrery/nodes/kit"
	"github.com/orrery-sim/orrery/sim"
)

// orders is an order service. It coordinates its sagas, or begins them with an event.
type orders struct {
	*cluster
	name    string
	sagas   map[string]*saga // by the ID of the order
	journal *kit.Journal[saga]
	decided sim.Cond
}

// saga is what the order service knows of an order, in its memory and as an entry of its journal.
type saga struct {
	Order
	Begun     int // number of steps that may have happened
	Cancelled bool
	Ended     bool
}

func (c *cluster) boot(name string) func(p *sim.Proc) {
	return func(p *sim.Proc) {
		s := &orders{cluster: c, name: name, sagas: map[string]*saga{}}
		s.journal = kit.OpenJournal(p, "sagas", func(g saga) { s.sagas[g.ID] = &g })
		open := slices.DeleteFunc(slices.Sorted(maps.Keys(s.sagas)), func(id string) bool { return s.sagas[id].Ended })
		p.Show(func() []sim.Field { return kit.Fields("sagas", len(s.sagas)) })
		p.Serve(s.handle)
		if len(open) > 0 && c.ForgetsSagas {
			c.around.Breach(p, "%s restarts and does not continue the open orders in its journal, such as order %s", name, open[0])
		}
		if len(open) == 0 || c.ForgetsSagas {
			return
		}
		c.around.Milestone(p, fmt.Sprint("finds open orders in its journal: ", len(open)))
		for _, id := range open {
			p.Go("saga", func(p *sim.Proc) { s.resume(p, s.sagas[id]) })
		}
	}
}

func (s *orders) handle(p *sim.Proc, request sim.Message) (any, error) {
	switch m := request.Body.(type) {
	case Buy:
		g := s.sagas[m.ID]
		if g == nil {
			g = &saga{Order: m.Order}
			s.sagas[m.ID] = g
			p.Go("saga", func(p *sim.Proc) { s.run(p, g) })
		}
		for !g.Ended && !g.Cancelled {
			s.decided.Wait(p)
		}
		s.journal.Sync(p)
		return !g.Cancelled, nil
	case Event: // the last of its saga
		if g := s.sagas[m.ID]; g != nil {
			g.Cancelled = m.State != Done
			s.end(p, g)
			return true, nil
		}
	}
	return nil, sim.ErrRefused
}

// run brings an order to its end.
func (s *orders) run(p *sim.Proc, g *saga) {
	if s.Coordination == choreography {
		s.write(p, g)
		kit.Insist[bool](p, s.steps[0].server, Event{g.Order, Done}, s.Timeout, kit.Forever)
		return // the services do the rest
	}
	for g.Begun < len(s.steps) && !g.Cancelled {
		next := s.steps[g.Begun]
		g.Begun++
		if !s.NotesLate {
			s.write(p, g) // before the step: after a crash, it may have happened
		}
		done, err := kit.Insist[bool](p, next.server, Do{g.Order}, s.Timeout, s.Patience)
		g.Cancelled = err != nil || !done
		if s.NotesLate {
			s.write(p, g)
		}
	}
	if g.Cancelled {
		s.write(p, g)
		s.decided.Broadcast() // the customer need not wait for the compensations
		for _, step := range slices.Backward(s.steps[:g.Begun]) {
			kit.Insist[bool](p, step.server, Undo{g.Order}, s.Timeout, kit.Forever)
		}
	}
	s.end(p, g)
}

// resume continues a saga after a restart.
func (s *orders) resume(p *sim.Proc, g *saga) {
	if s.Recovery == "backward" {
		g.Cancelled = true
	} else if !g.Cancelled && g.Begun > 0 {
		g.Begun-- // nobody knows whether the last step has happened: repeat it
	}
	s.run(p, g)
}

func (s *orders) end(p *sim.Proc, g *saga) {
	if !g.Ended {
		g.Ended = true
		s.conclude(p, g)
		s.write(p, g)
		s.decided.Broadcast()
	}
	s.journal.Sync(p)
}

func (s *orders) write(p *sim.Proc, g *saga) {
	s.journal.Append(*g)
	s.journal.Sync(p)
	s.noted(p, g)
}
