package cache

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/orrery-sim/orrery/checker"
	"github.com/orrery-sim/orrery/nodes/kit"
	"github.com/orrery-sim/orrery/scenarios/workload"
	"github.com/orrery-sim/orrery/sim"
	"github.com/orrery-sim/orrery/sim/record"
)

// Client is the library with which one machine, such as an application server, uses the
// cache. All processes of the machine share it.
type Client struct {
	*Tier
	boot     int // of the machine
	fills    fills
	owners   kit.Placement            // on the nodes in rotation
	rotation []string                 // the cache nodes that are not ejected
	failures map[string]int           // consecutive timeouts of each node
	ejected  map[string]time.Duration // until when a node is not used
	rand     *sim.Rand
	server   string // that answered the last operation
}

// Server implements [workload.Attributed].
func (c *Client) Server() string { return c.server }

// Client returns the library of the machine on which p runs.
func (t *Tier) Client(p *sim.Proc) *Client {
	machine, boot := p.Node().Name(), p.Node().Incarnation()
	if c := t.clients[machine]; c != nil && c.boot == boot {
		return c
	}
	c := &Client{
		Tier: t, boot: boot, fills: fills{t, map[string][]*fill{}}, owners: t.place(t.Servers()), rotation: t.Servers(),
		failures: map[string]int{}, ejected: map[string]time.Duration{}, rand: p.Rand("cache client"),
	}
	t.clients[machine] = c
	return c
}

// Do implements workload.Session. A read without an answer has failed, since it has no effect.
func (c *Client) Do(p *sim.Proc, op workload.Op, timeout time.Duration) (checker.Value, checker.Outcome) {
	if op.Name == "read" {
		row, err := c.Read(p, op.Key, timeout)
		if err != nil {
			p.SetErr(err)
			return checker.Nil, checker.OutcomeFailed
		}
		return row.Value, checker.OutcomeOK
	}
	err := c.Write(p, op.Key, op.Input, timeout)
	p.SetErr(err)
	return checker.Nil, record.OutcomeOf(err)
}

// Read returns a row from the cache or the database. After an error, nothing is known about
// the row.
func (c *Client) Read(p *sim.Proc, key string, timeout time.Duration) (Row, error) {
	server := databaseName
	defer func() { c.server = server }()
	var request any = Get{key}
	patience := c.CacheTimeout
	if c.Strategy != "aside" {
		request, patience = Load{key}, c.CacheTimeout+c.StoreTimeout
	}
	c.Count.HitRate.Of++
	deadline := p.Elapsed() + timeout
	for p.Elapsed() < deadline {
		node := c.owner(p, key)
		if node == "" {
			return c.readDirectly(p, key, deadline)
		}
		found, err := ask[Found](p, c, node, request, patience, deadline)
		switch {
		case err == errStore || err != nil && c.Strategy == "write-behind": // the database may lack the last writes
			return Row{}, err
		case err != nil && c.Strategy == "write-through": // the database may have writes that the cache lacks
			continue
		case err != nil:
			return c.readDirectly(p, key, deadline)
		case found.Status == Hit:
			c.Count.HitRate.Part++
			server = node
			return found.Row, nil
		case found.Status == Miss && c.Strategy == "aside":
			return c.fill(p, node, key, found.Lease, deadline)
		case found.Status == Miss:
			return found.Row, nil
		}
		c.Count.LeaseWaits++
		p.Sleep(c.rand.Duration(c.LeaseWait/2, c.LeaseWait))
	}
	return Row{}, sim.ErrTimeout
}

// readDirectly reads the database, because no cache node answers for the key.
func (c *Client) readDirectly(p *sim.Proc, key string, deadline time.Duration) (Row, error) {
	if p.Elapsed() >= deadline {
		return Row{}, sim.ErrTimeout
	}
	c.Count.Direct++
	return c.store.Read(p, key, min(deadline-p.Elapsed(), c.StoreTimeout))
}

// fill reads the database after a miss and fills the cache, or returns the lease.
func (c *Client) fill(p *sim.Proc, node, key string, lease uint64, deadline time.Duration) (Row, error) {
	var renewal sim.Timer
	if lease != 0 {
		renewal = p.After(c.CacheTimeout, func(p *sim.Proc) { p.Send(node, Renew{key, lease}) })
	}
	timeout := max(min(deadline-p.Elapsed(), c.StoreTimeout), 1)
	row, err := c.fills.read(p, key, lease, timeout, func(p *sim.Proc, r *fill) {
		ok := r.mayBeCached()
		if renewal.Stop(); ok || lease != 0 {
			ask[Done](p, c, node, Set{key, r.row, !ok, lease}, c.CacheTimeout, kit.Forever) // if it fails, the key is read again
		}
	})
	if err != nil && c.OnError == "delete" {
		c.invalidate(p, key, kit.Forever)
	}
	return row, err
}

// Write writes a row. If the error is sim.ErrRefused, it was not written. After any other
// error, it may have been written, or may still be.
func (c *Client) Write(p *sim.Proc, key string, value checker.Value, timeout time.Duration) error {
	deadline := p.Elapsed() + timeout
	if c.Strategy == "write-through" || c.Strategy == "write-behind" {
		if node := c.owner(p, key); node != "" {
			_, err := ask[Done](p, c, node, Put{key, value}, c.CacheTimeout+c.StoreTimeout, deadline)
			c.server = node
			return err
		}
	}
	if c.DeletesBeforeWrite {
		c.invalidate(p, key, deadline)
	}
	err := c.store.Write(p, Update{Key: key, Value: value}, min(deadline-p.Elapsed(), c.StoreTimeout))
	c.fills.written(key)
	if !c.DeletesBeforeWrite {
		c.invalidate(p, key, deadline) // after an error too: the row may have been written
	}
	c.server = databaseName
	return err
}

// invalidate deletes a key from the cache. If its node does not answer, the client ejects it and asks
// the next one. If that fails too, the cache has an old value until it expires.
func (c *Client) invalidate(p *sim.Proc, key string, deadline time.Duration) {
	for range c.EjectAfter + 1 {
		node := c.owner(p, key)
		if node == "" || p.Elapsed() >= deadline {
			return
		}
		if _, err := ask[Done](p, c, node, Delete{key}, c.CacheTimeout, deadline); err == nil {
			return
		}
	}
}

// ask sends a request to a cache node. A node that fails several times in a row is ejected for
// a while, as by twemproxy (auto_eject_hosts). A call that is cut short by the deadline does not count.
func ask[T any](p *sim.Proc, c *Client, node string, request any, timeout, deadline time.Duration) (T, error) {
	answer, err := sim.Call[T](p, node, request, min(timeout, deadline-p.Elapsed()))
	switch {
	case err == nil || err == errStore:
		delete(c.failures, node)
	case p.Elapsed() < deadline:
		if c.failures[node]++; c.failures[node] >= c.EjectAfter && c.ejected[node] == 0 {
			c.eject(p, node)
		}
	}
	return answer, err
}

func (c *Client) eject(p *sim.Proc, node string) {
	delete(c.failures, node)
	c.ejected[node] = p.Elapsed() + c.EjectFor
	before := c.rotation
	c.rotate()
	if c.before == nil {
		c.before, c.after = before, c.rotation
	}
	c.Milestone(p, "ejects "+node+", still in rotation: "+cmp.Or(strings.Join(c.rotation, " "), "none"))
}

// owner returns the cache node that has the key, or "" if none is in rotation.
func (c *Client) owner(p *sim.Proc, key string) string {
	if len(c.ejected) > 0 {
		for _, node := range c.Servers() {
			if until, out := c.ejected[node]; out && p.Elapsed() >= until {
				delete(c.ejected, node)
				c.rotate()
				c.Milestone(p, "returns "+node+" to rotation")
			}
		}
	}
	return c.looks(p, key, append(c.owners(key, 1), "")[0])
}

// rotate distributes the keys over the nodes that are not ejected.
func (c *Client) rotate() {
	c.rotation = slices.DeleteFunc(slices.Clone(c.Servers()), func(node string) bool { return c.ejected[node] != 0 })
	if !c.RingNotUpdated {
		c.owners = c.place(c.rotation)
	}
}
