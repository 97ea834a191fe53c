package region

import (
	"fmt"
	"time"

	"github.com/orrery-sim/orrery/checker"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/sim"
)

// acknowledges is called when a region is about to acknowledge an order.
func (s *server) acknowledges(p *sim.Proc) {
	late := p.Elapsed() - s.leased
	switch {
	case s.Prepared == active || late < 0:
	case s.leased == 0:
		s.around.Breach(p, "%s sells, although it has no lease since it started", s.name)
	default:
		s.around.Breach(p, "%s sells, although its lease ended %v ago", s.name, late.Round(10*time.Millisecond))
	}
}

// copies is called when a region is about to add orders of the other one to its copy of a log.
func (s *server) copies(p *sim.Proc, l *log, m Copy) {
	if extra := len(l.orders) - common(l, m.Epochs); extra > 0 {
		s.around.Breach(p, "%s should copy the orders of %s, but keeps %d others in their place", s.name, s.other, extra)
	}
}

// confirm notes orders that both regions have stored.
func (c *cluster) confirm(orders []Order) {
	for i := len(orders) - 1; i >= 0 && !c.inBoth[orders[i]]; i-- {
		c.inBoth[orders[i]] = true
	}
}

// acknowledge notes that a region has sold something.
func (c *cluster) acknowledge(p *sim.Proc, e Epoch) {
	now := p.World().Now()
	c.gap, c.last = max(c.gap, now-c.last), now
	switch {
	case c.Prepared == active:
	case e.Number > c.epoch.Number:
		if e.Writer != c.names[0] || c.epoch.Writer == c.names[1] {
			p.Chance("one-region")
		}
		c.epoch, c.since = e, scenarios.Now(p, "sells for the first time since it took over")
	case e.Number < c.epoch.Number && c.both.Verdict == checker.OK:
		c.both = scenarios.Violated("%s still sells, although %s has sold since %v", p.Node().Name(), c.epoch.Writer, c.since)
		c.both.Event = p.World().Events()
	}
}

// loses makes the lost orders the point of the run. First is the index of the earliest among those that were sold.
func (c *cluster) loses(first, lost int) {
	o, receipt := c.sold[first], c.receipts[first]
	which := "the only confirmed order that is"
	if lost > 1 {
		which = fmt.Sprintf("the first of %d confirmed orders that are", lost)
	}
	receipt.Text = fmt.Sprintf("places order %s, and %s confirms it: %s lost by the end", o.ID, receipt.Text, which)
	c.around.Point(scenarios.Subject{Name: o.Product, Value: o.ID}, receipt)
}

// sellers returns the regions with customers.
func (c *cluster) sellers() (list []*server) {
	for _, name := range c.names {
		if s := c.servers[name]; s != nil && (c.Prepared == active || newest(s.logs[0].epochs).Number >= c.epoch.Number && newest(s.logs[0].epochs).Writer == name) {
			list = append(list, s)
		}
	}
	return list
}

// known returns the orders that the regions with customers have.
func (c *cluster) known() map[Order]bool {
	known := map[Order]bool{}
	for _, s := range c.sellers() {
		for _, l := range s.logs {
			for _, o := range l.orders {
				known[o] = true
			}
		}
	}
	return known
}

func judgeKept(r *scenarios.Run) scenarios.Result {
	c := of(r.Cluster)
	known, safe := c.known(), 0
	for _, o := range c.sold {
		if !c.inBoth[o] && !c.Sync {
			continue
		}
		safe++
		if !known[o] {
			if at, ok := c.dropped[o]; ok {
				return scenarios.Violated("order %s of %s was acknowledged and stored in both regions, but %s dropped it at %v", o.ID, o.Product, at.Who, at)
			}
			for _, s := range c.sellers() {
				return scenarios.Violated("order %s of %s was acknowledged and stored in both regions, but %s, which sells now, does not have it", o.ID, o.Product, s.name)
			}
			return scenarios.Violated("order %s of %s was acknowledged and stored in both regions, but no region sells any more", o.ID, o.Product)
		}
	}
	return scenarios.Result{Verdict: checker.OK}.Counted(safe, "order in both regions")
}
