package region

import (
	"slices"
	"time"

	"github.com/orrery-sim/orrery/checker"
	"github.com/orrery-sim/orrery/nodes/kit"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/scenarios/workload"
	"github.com/orrery-sim/orrery/sim"
	"github.com/orrery-sim/orrery/sim/record"
)

// dns is the memory of the node with this name.
type dns struct {
	*cluster
	sells   string // the region to which it sends customers
	epoch   int
	closing bool // no region may sell, until the next one has been promoted
	heard   map[string]time.Duration
	orders  map[string]int // that each region has
}

// manage is the program of dns. It decides which region sells.
func (c *cluster) manage(p *sim.Proc) {
	const pause = 500 * time.Millisecond
	d := &dns{cluster: c, sells: c.names[0], epoch: 1, heard: map[string]time.Duration{}, orders: map[string]int{}}
	journal := kit.OpenJournal(p, "epochs", func(e Epoch) { d.sells, d.epoch = e.Writer, e.Number })
	for _, name := range c.names {
		d.heard[name] = p.Elapsed()
	}
	p.Show(func() []sim.Field { return kit.Fields("sends customers to", d.sells) })
	p.Serve(d.serve)
	d.closing = d.epoch > 1 // perhaps the region does not know yet
	for ; ; p.Sleep(pause) {
		lost := p.Elapsed()-d.heard[d.sells] > c.Silence
		planned := c.failback != "" && c.failback != d.sells && !lost
		switch {
		case c.Prepared == active:
			continue
		case lost || planned:
			d.closing = true
			p.Sleep(c.Lease + c.Lease/10) // clocks drift
			for end := p.Elapsed() + c.Silence; planned && d.orders[c.names[0]] != d.orders[c.names[1]] && p.Elapsed() < end; {
				p.Sleep(pause)
			}
			d.sells, d.epoch = c.others(d.sells), d.epoch+1
			journal.Append(Epoch{Number: d.epoch, Writer: d.sells})
			journal.Sync(p)
			d.heard[d.sells] = p.Elapsed()
		}
		if c.failback = ""; d.closing {
			_, err := sim.Call[bool](p, d.sells, Promote{d.epoch}, c.Timeout)
			d.closing = err != nil
		}
	}
}

func (d *dns) serve(p *sim.Proc, request sim.Message) (any, error) {
	switch m := request.Body.(type) {
	case Renew:
		d.heard[m.Region], d.orders[m.Region] = p.Elapsed(), m.Orders
		return m.Region == d.sells && !d.closing, nil
	case Resolve:
		if d.Prepared != active {
			return []string{d.sells}, nil
		}
		return slices.DeleteFunc(slices.Clone(d.names), func(name string) bool { return p.Elapsed()-d.heard[name] > d.Silence }), nil
	}
	return nil, sim.ErrRefused
}

// session is a customer.
type session struct {
	*cluster
	random *sim.Rand
	known  []string // the latest answer of dns
	until  time.Duration
	region string
}

// Server implements [workload.Attributed].
func (s *session) Server() string { return s.region }

// Do implements [workload.Session].
func (s *session) Do(p *sim.Proc, op workload.Op, timeout time.Duration) (checker.Value, checker.Outcome) {
	outcome := checker.OutcomeFailed
	for deadline := p.Elapsed() + timeout; p.Elapsed() < deadline; p.Sleep(min(100*time.Millisecond, max(0, deadline-p.Elapsed()))) {
		if p.Elapsed() >= s.until {
			if names, err := sim.Call[[]string](p, s.directory, Resolve{}, s.Timeout); err == nil && len(names) > 0 {
				s.known, s.until = names, p.Elapsed()+s.TTL
			}
		}
		if s.known == nil || p.Elapsed() >= deadline {
			continue
		}
		s.region = sim.Pick(s.random, s.known)
		got, err := sim.Call[bool](p, s.region, Buy{Order{op.Input.String(), op.Key}}, min(s.Timeout, deadline-p.Elapsed()))
		if err == nil {
			if got {
				s.sold = append(s.sold, Order{op.Input.String(), op.Key})
				s.receipts = append(s.receipts, scenarios.Now(p, s.region))
			}
			return checker.Bool(got), checker.OutcomeOK
		}
		if !sim.NothingDone(err) {
			outcome = record.OutcomeOf(err)
		}
	}
	return checker.Nil, outcome
}
