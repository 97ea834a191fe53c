package zab

import (
	"fmt"

	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/sim"
)

// synchronized is called when a follower has got the log of its leader.
func (s *server) synchronized(p *sim.Proc, leader string, m Synchronize) {
	if m.Copy == nil && s.Length > m.After {
		s.Breach(p, "%s follows %s and keeps its own entries after entry %d, although %s does not have them", s.name, leader, m.After, leader)
	}
}

// writer is the holder that last changed what a lock protects, as seen from outside.
type writer struct {
	client string
	token  uint64
	at     scenarios.Earlier
}

// changes is called for every change of the resource, with or without fencing.
func (c *cluster) changes(p *sim.Proc, client string, m Use) {
	if c.writers == nil {
		return
	}
	if last, known := c.writers[m.Lock]; known && (last.client != client || last.token != m.Token) {
		p.Chance("one-writer")
		if m.Token <= last.token {
			last.at.Text = fmt.Sprintf("accepts a change by %s with token %d", last.client, last.token)
			p.Fail("one-writer", "%s changes what %s protects with token %d, after %s did with token %d at %v",
				client, m.Lock, m.Token, last.client, last.token, last.at)
		}
	}
	c.writers[m.Lock] = writer{client, m.Token, scenarios.Now(p, "")}
}
