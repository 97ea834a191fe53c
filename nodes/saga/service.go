package saga

import (
	"maps"
	"slices"

	"github.com/orrery-sim/orrery/nodes/kit"
	"github.com/orrery-sim/orrery/sim"
)

// service does one step of every order: stock, payment or shipping.
type service struct {
	*cluster
	*step
	orders  map[string]entry // by ID, which is the idempotency key
	taken   map[string]int   // pieces by product
	journal *kit.Journal[entry]
}

// entry is an entry of the journal: what the service has done for an order.
type entry struct {
	Order
	State State
	Told  bool // in a choreography: the next service knows
}

func (c *cluster) serve(step *step) func(p *sim.Proc) {
	return func(p *sim.Proc) {
		s := &service{cluster: c, step: step, orders: map[string]entry{}, taken: map[string]int{}}
		s.journal = kit.OpenJournal(p, "orders", s.apply)
		s.known = s.orders
		p.Show(func() []sim.Field { return kit.Fields("orders", len(s.orders)) })
		p.Serve(s.handle)
		if c.Coordination == choreography {
			for _, id := range slices.Sorted(maps.Keys(s.orders)) {
				p.Go("tell", func(p *sim.Proc) { s.tell(p, s.orders[id]) })
			}
		}
	}
}

func (s *service) handle(p *sim.Proc, request sim.Message) (any, error) {
	switch m := request.Body.(type) {
	case Do:
		s.do(p, m.Order)
		return s.orders[m.ID].State == Done, nil
	case Undo:
		s.undo(p, m.Order)
		return true, nil
	case Event:
		before := s.orders[m.ID].State
		if m.State == Done {
			s.do(p, m.Order)
		} else {
			s.undo(p, m.Order)
		}
		if now := s.orders[m.ID]; now.State != before {
			p.Go("tell", func(p *sim.Proc) { s.tell(p, now) })
		}
		return true, nil
	case Look:
		s.counts.DirtyReads.Of++
		s.show(m.Product, &s.counts.DirtyReads.Part)
		return s.Pieces - s.taken[m.Product], nil
	}
	return nil, sim.ErrRefused
}

// do carries out the step of an order, unless the service has already decided on it.
func (s *service) do(p *sim.Proc, o Order) {
	if s.orders[o.ID].State == Unknown {
		p.Sleep(s.Takes.Sample(p.Rand("step"))) // the order can be cancelled meanwhile
	}
	if s.orders[o.ID].State == Unknown || s.DoesAgain {
		now := Done
		if s.refuses(o) {
			now = Refused
		}
		s.set(p, o, now)
	}
	s.journal.Sync(p)
}

// undo compensates the step of an order, once. If the step has not arrived yet, the service will refuse it.
func (s *service) undo(p *sim.Proc, o Order) {
	switch before := s.orders[o.ID].State; {
	case before == Done, before == Undone && s.UndoesAgain:
		s.set(p, o, Undone)
	case before == Unknown && !s.ForgetsCancelled:
		s.set(p, o, Refused)
	case before == Unknown:
		s.around.Breach(p, "%s ignores the compensation of order %s, because the step itself has not arrived yet", s.server, o.ID)
	}
	s.journal.Sync(p)
}

func (s *service) set(p *sim.Proc, o Order, now State) {
	e := entry{Order: o, State: now}
	s.observe(p, s.orders[o.ID].State, e)
	s.journal.Append(e)
	s.apply(e)
}

func (s *service) apply(e entry) {
	s.orders[e.ID] = e
	switch {
	case e.Told: // nothing else has changed
	case e.State == Done:
		s.taken[e.Product]++
	case e.State == Undone:
		s.taken[e.Product]--
	}
}

// refuses reports whether the service cannot do its step.
func (s *service) refuses(o Order) bool {
	if s.step == s.stock {
		return s.taken[o.Product] >= s.Pieces
	}
	return s.fails > 0 && kit.Hash(s.server+o.ID)%s.fails == 0
}

// tell passes an event on: to the next service, or back if this one has refused or undone its step.
func (s *service) tell(p *sim.Proc, e entry) {
	if e.Told {
		return
	}
	to := slices.Index(s.steps, s.step) + 1
	if e.State != Done {
		to -= 2
	}
	name := s.home(e.Order)
	if to >= 0 && to < len(s.steps) {
		name = s.steps[to].server
	}
	kit.Insist[bool](p, name, Event{e.Order, e.State}, s.Timeout, kit.Forever)
	if s.orders[e.ID] == e {
		e.Told = true
		s.journal.Append(e)
		s.apply(e)
	}
}
