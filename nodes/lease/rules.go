package lease

import (
	"fmt"

	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/sim"
)

// begins is called before a server begins a term.
func (c *cluster) begins(p *sim.Proc, token uint64) {
	if token >= c.newest {
		c.newest, c.leader = token, scenarios.Now(p, fmt.Sprintf("becomes leader with token %d", token))
	}
}

// acts is called before a server serves a client as the leader of a term.
func (c *cluster) acts(p *sim.Proc, token uint64) {
	p.Chance("one-leader")
	if name := p.Node().Name(); token <= c.newest && name != c.leader.Who {
		p.Fail("one-leader", "%s still leads with token %d, but %s has led with token %d since %v", name, token, c.leader.Who, c.newest, c.leader)
	}
}

// accepts is called before the store changes a number.
func (c *cluster) accepts(p *sim.Proc, m Write, lease Lease) {
	if m.Token < lease.Token {
		c.Breach(p, "the store accepts a write with token %d, but %s already has token %d", m.Token, lease.Holder, lease.Token)
	}
}

// grants is called before the store replaces the lease.
func (c *cluster) grants(p *sim.Proc, next, old Lease) {
	if next.Version != old.Version+1 && next.Holder != old.Holder {
		c.Breach(p, "the store gives the lease to %s, although %s has taken it since %s looked", next.Holder, old.Holder, next.Holder)
	}
}
