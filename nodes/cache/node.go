package cache

import (
	"errors"
	"slices"
	"strconv"
	"time"

	"github.com/orrery-sim/orrery/checker"
	"github.com/orrery-sim/orrery/nodes/kit"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/sim"
)

// errStore is the answer of a cache node if the database did not answer. A row may or may not
// have been written.
var errStore = errors.New("the database did not answer")

// node is the memory of one cache node. A crash loses all of it.
type node struct {
	*Tier
	name    string // differs after each restart
	memory  *memory
	evicted int
	leases  leases
	fills   fills
	writing map[string]*sim.Mutex // by key
	writes  uint64                // numbers the updates
	jitter  *sim.Rand
	rules   rules

	// With write-behind, the writes that the database does not have yet, by key:
	queue  map[string]Update
	order  []string // the keys, the oldest first
	queued sim.Cond
}

func (t *Tier) boot(p *sim.Proc) {
	n := &node{
		Tier: t, name: p.Node().Name() + "." + strconv.Itoa(p.Node().Incarnation()), memory: newMemory(t.Eviction, t.Capacity),
		leases: leases{every: t.LeaseEvery, last: uint64(p.Node().Incarnation()) << 40, held: map[string]lease{}}, fills: fills{t, map[string][]*fill{}},
		writing: map[string]*sim.Mutex{}, jitter: p.Rand("jitter"), queue: map[string]Update{},
		rules: rules{t, map[string]scenarios.Earlier{}, map[string]uint64{}},
	}
	t.nodes[p.Node().Name()] = n
	if p.Node().Incarnation() == 1 {
		n.warm(p)
	}
	p.Show(n.fields)
	p.Serve(n.serve)
	if t.Strategy == "write-behind" {
		n.flush(p)
	}
}

// warm fills the cache with the first rows of the database.
func (n *node) warm(p *sim.Proc) {
	owners := n.place(n.Servers())
	for i := range n.Warm {
		if key := "k" + strconv.Itoa(i); owners(key, 1)[0] == p.Node().Name() {
			n.cache(p, key, Row{Found: true})
		}
	}
}

func (n *node) serve(p *sim.Proc, request sim.Message) (any, error) {
	if n.CacheWork > 0 {
		p.Work(n.CacheWork)
	}
	switch m := request.Body.(type) {
	case Get:
		return n.get(p, m.Key), nil
	case Set:
		n.set(p, m)
		return Done{}, nil
	case Renew:
		n.leases.renew(p.Elapsed(), n.LeaseTime, m)
		return Done{}, nil
	case Delete:
		n.delete(p, m.Key)
		return Done{}, nil
	case Load:
		return n.load(p, m.Key)
	case Put:
		return Done{}, n.put(p, m.Key, m.Value)
	}
	return nil, sim.ErrRefused
}

// now returns the time on the clock by which entries expire.
func (n *node) now(p *sim.Proc) time.Duration {
	if n.Clock == "wall" {
		return time.Duration(p.Now().UnixNano())
	}
	return p.Elapsed()
}

// find returns an entry that has not expired, or nil.
func (n *node) find(p *sim.Proc, key string) *entry {
	had := n.memory.entries[key] != nil
	e := n.memory.get(n.now(p), key)
	if e != nil {
		n.rules.uses(p, e)
	} else if had {
		n.expired[key] = true
	}
	return e
}

func (n *node) get(p *sim.Proc, key string) Found {
	e := n.find(p, key)
	if e != nil && !e.deleted {
		return Found{Row: e.row, Status: Hit}
	}
	if !n.Leases {
		return Found{Status: Miss}
	}
	held := n.leases.held[key]
	token, ok := n.leases.grant(p.Elapsed(), min(n.LeaseTime, 3*n.CacheTimeout), key, e != nil)
	switch {
	case ok || n.LeasesForAll:
		n.rules.leases(p, key, held)
		return Found{Status: Miss, Lease: token}
	case e != nil:
		return Found{Row: e.row, Status: Hit}
	}
	return Found{Status: Wait}
}

func (n *node) set(p *sim.Proc, s Set) {
	valid := !n.Leases || n.leases.end(p.Elapsed(), s.Key, s.Lease)
	switch {
	case s.Failed:
	case valid || n.SetsWithoutLease:
		n.cache(p, s.Key, s.Row)
	default:
		n.Count.RefusedSets++
	}
}

func (n *node) cache(p *sim.Proc, key string, row Row) {
	ttl, expires := n.TTL, time.Duration(0)
	if !row.Found {
		if ttl = n.NegativeTTL; ttl == 0 {
			return
		}
	}
	if ttl > 0 && !n.TTLUnchecked {
		expires = n.now(p) + ttl
	}
	if spread := time.Duration(float64(ttl) * n.Jitter); expires > 0 && spread > 0 && !n.JitterForgotten {
		expires -= n.jitter.Duration(0, min(spread, ttl-1))
	}
	if expires > 0 {
		n.rules.expires(p, key, expires-n.now(p), ttl)
	}
	if n.memory.set(key, row, expires) {
		n.evicted++
		n.Count.Evicted++
	}
	n.memory.entries[key].since = p.World().Now()
	delete(n.expired, key)
}

// delete removes a key whose row was written.
func (n *node) delete(p *sim.Proc, key string) {
	n.rules.written[key] = scenarios.Now(p, "")
	e := n.memory.entries[key]
	switch {
	case e == nil || n.NegativeStays && !e.row.Found:
	case n.Strategy == "aside" && n.Leases && n.LeaseEvery > 0:
		e.deleted = true
	default:
		n.memory.remove(e)
	}
	n.leases.revoke(key)
	n.written(key)
}

func (n *node) written(key string) {
	if !n.SharesAcrossWrites {
		n.fills.written(key)
	}
}

func (n *node) load(p *sim.Proc, key string) (Found, error) {
	if u, ok := n.queue[key]; ok {
		return Found{Row: Row{u.Value, true}, Status: Hit}, nil
	}
	if e := n.find(p, key); e != nil {
		return Found{Row: e.row, Status: Hit}, nil
	}
	row, err := n.fills.read(p, key, 0, n.StoreTimeout, func(p *sim.Proc, r *fill) {
		if r.mayBeCached() {
			n.rules.fills(p, key, r.began)
			n.cache(p, key, r.row)
		}
	})
	if err != nil {
		err = errStore
	}
	return Found{Row: row}, err
}

// put writes a row to the database, or to the queue for it. The writes of a key are done one
// after another, so cache and database have them in the same order.
func (n *node) put(p *sim.Proc, key string, value checker.Value) error {
	if !n.PutsOutOfOrder {
		lock := n.writing[key]
		if lock == nil {
			lock = &sim.Mutex{}
			n.writing[key] = lock
		}
		lock.Lock(p)
		defer lock.Unlock()
	}
	n.writes++
	u := Update{key, value, n.name, n.writes}
	if _, queued := n.queue[key]; n.Strategy == "write-behind" && (queued || len(n.queue) < n.Queue) {
		if n.queue[key] = u; !queued {
			n.order = append(n.order, key)
			n.queued.Signal()
		}
	} else if n.store.Write(p, u, n.StoreTimeout) != nil {
		n.delete(p, key)
		return errStore
	}
	n.written(key)
	n.rules.puts(p, u)
	n.cache(p, key, Row{value, true})
	return nil
}

// flush writes the queue to the database again and again. A write stays in the queue until it
// succeeds. If a later write of the key has replaced it meanwhile, the later one stays.
func (n *node) flush(p *sim.Proc) {
	for {
		for len(n.order) == 0 {
			n.queued.Wait(p)
		}
		p.Sleep(n.Flush)
		for _, key := range slices.Clone(n.order) {
			u := n.queue[key]
			if n.store.Write(p, u, n.StoreTimeout) == nil && (n.queue[key] == u || n.DropsLaterWrite) {
				n.rules.drops(p, n.queue[key], u)
				delete(n.queue, key)
				n.order = slices.DeleteFunc(n.order, func(k string) bool { return k == key })
			}
		}
	}
}

func (n *node) fields() []sim.Field {
	return kit.Fields("hits", n.memory.hits, "misses", n.memory.misses, "entries", len(n.memory.entries), "evicted", n.evicted, "leases", len(n.leases.held),
		"fills", len(n.fills.byKey), "unflushed", len(n.queue))
}
