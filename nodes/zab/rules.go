package zab

import (
	"fmt"
	"slices"

	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/sim"
)

// synchronized is called when a follower has got the log of its leader.
func (s *server) synchronized(p *sim.Proc, leader string, m Synchronize) {
	if m.Copy == nil && s.Length > m.After {
		s.Breach(p, "%s follows %s and keeps its own entries after entry %d, although %s does not have them", s.name, leader, m.After, leader)
	}
}

// prefers is called when a server has chosen the best of some candidates. None may have a newer log.
func (s *server) prefers(p *sim.Proc, best Notice, all []Notice) {
	if i := slices.IndexFunc(all, func(n Notice) bool { return n.Last.After(best.Last) }); i >= 0 {
		s.Breach(p, "%s chooses %s for the length of its log, which ends in epoch %d, although that of %s ends in epoch %d",
			s.name, best.From, best.Last.Epoch, all[i].From, all[i].Last.Epoch)
	}
}

// refuses is called when a server does not accept the epoch of the server that it has chosen.
func (s *server) refuses(p *sim.Proc, chosen Notice, epoch uint64) {
	if chosen.Leads && chosen.Epoch == epoch && epoch == s.Epoch {
		s.Breach(p, "%s refuses to follow %s, which has won epoch %d, because it has voted for another server", s.name, chosen.From, epoch)
	}
}

// inherits is called before a new leader commits its whole log at once.
func (s *server) inherits(p *sim.Proc) {
	if s.Length > s.Applied {
		s.Breach(p, "%s commits its log up to entry %d as soon as it leads, without waiting until a majority has it", s.name, s.Length)
	}
}

// commits is called before a leader commits the entries up to last. They must include one of its own epoch.
func (s *server) commits(p *sim.Proc, t *term, last uint64) {
	if last < t.began {
		s.Breach(p, "%s commits entry %d of an older epoch by counting its copies, before a majority has confirmed an entry of its own epoch",
			s.name, last)
	}
}

// serves is called when a leader looks for what to send to a follower that has the entries up to sent.
func (s *server) serves(p *sim.Proc, sent uint64) {
	if s.StrandsFollowers && sent+1 < s.First() {
		s.Breach(p, "%s sends a follower no copy of its state, although its log no longer has entry %d, which that one needs", s.name, sent+1)
	}
}

// writer is the holder that last changed what a lock protects, as seen from outside.
type writer struct {
	client string
	token  uint64
	at     scenarios.Earlier
}

func (c *cluster) watchLocks() {
	c.writers, c.holders = map[string]writer{}, map[Use]scenarios.Earlier{}
}

// holds is called when a client has got a lock.
func (c *cluster) holds(p *sim.Proc, lock Use) {
	if c.holders != nil {
		c.holders[lock] = scenarios.Now(p, fmt.Sprintf("gets the lock %s with token %d", lock.Lock, lock.Token))
	}
}

// changes is called for every change of the resource, with or without fencing.
func (c *cluster) changes(p *sim.Proc, client string, m Use) {
	if c.writers == nil {
		return
	}
	if last, known := c.writers[m.Lock]; known && (last.client != client || last.token != m.Token) {
		p.Chance("one-writer")
		if m.Token <= last.token {
			if got, known := c.holders[m]; known && !c.Fencing {
				text := "checks no tokens, so it accepts a change by " + client + ", whose session has lost the lock meanwhile"
				c.Remark(scenarios.Subject{}, scenarios.Now(p, text), got)
			}
			last.at = last.at.Saying("accepts a change by %s with token %d", last.client, last.token)
			last.at.Pledge = scenarios.Promised
			p.Fail("one-writer", "%s changes what %s protects with token %d, after %s did with token %d at %v",
				client, m.Lock, m.Token, last.client, last.token, last.at)
		}
	}
	c.writers[m.Lock] = writer{client, m.Token, scenarios.Now(p, "")}
}
