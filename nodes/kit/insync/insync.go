// Package insync replicates logs on the servers of a cluster, as Elasticsearch and Kafka do. Each log is a shard
// with several copies. One of them is the primary, which takes all writes.
//
// Writes. A write is acknowledged when all copies that are in sync have it, so each of them can replace the
// primary. If one does not answer, the primary asks the master to remove it, and waits for that. See PacificA (Lin et
// al., "PacificA: Replication in Log-Based Distributed Storage Systems", MSR-TR-2008-25).
//
// Terms. Each new primary has a higher term. Copies reject writes of older terms. They remove writes that the new
// primary does not have.
//
// The master keeps the list of the servers and copies. A majority must accept each new version of it. This is the
// algorithm of Elasticsearch since version 7 (ZenWithTerms in the repository elastic/elasticsearch-formal-models).
package insync

import (
	"errors"
	"time"

	"github.com/orrery-sim/orrery/nodes/kit"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/sim"
)

// ErrDeposed means that the primary was replaced while it stored a write, which can survive.
var ErrDeposed = errors.New("the primary was replaced")

// Config is the same for all servers.
type Config[E comparable] struct {
	*scenarios.Cluster
	Shards int
	Copies int    // of each shard, with the primary
	Master string // what the system calls its master

	Beat    time.Duration // interval between the heartbeats of the master
	Silence time.Duration // after which a server or the master counts as dead
	Timeout time.Duration // of a request to another server

	// Unclean lets a server become a primary that does not have all writes, if no other is left.
	Unclean bool
	// Unsynced acknowledges writes that are not on the disk yet. A power loss can then lose them.
	Unsynced bool

	// Mutants.
	ObeysOldPrimaries bool // a copy accepts writes of a primary that was replaced
	FollowsTwoMasters bool // a server that sees both sides of a partition obeys a master on each side
	ForgetsTail       bool // after a restart, a copy drops writes that other copies may lack
	IgnoresRivals     bool // a server does not learn the terms of the candidates that it rejects
	ForgetsOwnVote    bool // a candidate does not remember its vote for itself

	AcknowledgesUnreported bool // a primary does not wait until the master has removed a copy that failed

	// Seen from outside:
	servers map[string]*Server[E]
	removed map[E]scenarios.Earlier // who has removed an entry last
	inForce State                   // the newest, also if all servers that knew it have restarted
}

// Server is a server's part of the cluster. Its fields can be read at any time.
type Server[E comparable] struct {
	State              // the newest that is known to be in force
	Copies  []*Copy[E] // by shard; those that the server does not have are empty or old
	Changed sim.Cond   // is broadcast after every change

	config  *Config[E]
	name    string
	id      uint64 // changes with every start
	journal *kit.Journal[change[E]]

	term     uint64        // the newest in which it voted
	seen     uint64        // the newest term that a candidate knew
	accepted State         // the newest that a master sent
	heard    time.Duration // when it heard of the master
	master   string
	leads    *master // or nil
}

// change is an entry of the journal.
type change[E comparable] struct {
	Term      uint64
	State     *State
	Replicate *Replicate[E]
}

// Newest returns the server that knows the newest state of the cluster, or nil if none has started yet.
func (c *Config[E]) Newest() (best *Server[E]) {
	for _, name := range c.Servers() {
		if s := c.servers[name]; s != nil && (best == nil || s.After(best.Stamp)) {
			best = s
		}
	}
	return best
}

// Log returns the entries that the primary of a shard has.
func (c *Config[E]) Log(shard int) []Entry[E] {
	if len(c.inForce.Shards) == 0 {
		return nil
	}
	if primary := c.servers[c.inForce.Shards[shard].InSync[0]]; primary != nil {
		return primary.Copies[shard].Entries
	}
	return nil
}

// Open recovers the server's copies from its disk, and joins the cluster. The server must pass on requests that it
// does not know to Handle.
func Open[E comparable](p *sim.Proc, c *Config[E]) *Server[E] {
	if c.servers == nil {
		c.servers, c.removed = map[string]*Server[E]{}, map[E]scenarios.Earlier{}
	}
	s := &Server[E]{config: c, name: p.Node().Name(), id: p.Rand("identity").Uint64() | 1, heard: -c.Silence}
	for i := range c.Shards {
		s.Copies = append(s.Copies, &Copy[E]{})
		s.accepted.Shards = append(s.accepted.Shards, Shard{InSync: []string{c.Servers()[i%len(c.Servers())]}})
	}
	s.journal = kit.OpenJournal(p, "shards", func(c change[E]) { s.replay(c) })
	if c.ForgetsTail {
		for _, r := range s.Copies {
			s.drop(p, r.cut(r.Safe))
		}
	}
	p.Go("elections", s.elect)
	c.servers[s.name] = s
	return s
}

// drop notes that entries are removed from the end of a log when the server starts. Only a new primary may do that.
func (s *Server[E]) drop(p *sim.Proc, removed []E) {
	s.config.remember(p, removed)
	for _, data := range removed {
		s.config.Breach(p, "%s has %v on its disk, but drops it when it starts. Only a new primary may decide that", s.name, data)
	}
}

// replay returns the entries that the change removes.
func (s *Server[E]) replay(c change[E]) (removed []E) {
	s.term = max(s.term, c.Term)
	if c.State != nil {
		s.accepted = *c.State
	}
	if c.Replicate != nil {
		removed = s.Copies[c.Replicate.Shard].take(*c.Replicate)
	}
	return removed
}

func (s *Server[E]) write(p *sim.Proc, c change[E]) {
	s.config.remember(p, s.replay(c))
	s.Changed.Broadcast()
	s.journal.Append(c)
	if !s.config.Unsynced || c.Replicate == nil {
		s.journal.Sync(p)
	}
}

// Handle answers a request of another server. The error is sim.ErrRefused if the request is of another kind.
func (s *Server[E]) Handle(p *sim.Proc, body any) (any, error) {
	switch m := body.(type) {
	case Replicate[E]:
		return s.replicate(p, m)
	case Vote:
		return s.vote(p, m)
	case Publish:
		return s.follow(p, m)
	case Report:
		return s.report(p, m)
	}
	return nil, sim.ErrRefused
}

// Leads reports whether the server is the master.
func (s *Server[E]) Leads() bool { return s.leads != nil }
