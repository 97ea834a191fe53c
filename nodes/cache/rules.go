package cache

import (
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/sim"
)

// rules remembers what a cache node has done with its keys, as seen from outside. So the story of a run can say which rule
// in doc.go was broken.
type rules struct {
	*Tier
	written map[string]scenarios.Earlier // when the node learned of the last write of a key
	newest  map[string]uint64            // the number of the last write that it has stored
}

// uses is called when a node answers with an entry.
func (r *rules) uses(p *sim.Proc, e *entry) {
	name, now, written := p.Node().Name(), p.World().Now(), r.written[e.key]
	if r.TTL > 0 && now > e.since+r.TTL {
		r.Breach(p, "%s still uses its entry of %s after %v, although the TTL is %v", name, e.key, (now - e.since).Round(10*time.Millisecond), r.TTL)
	}
	if e.since < written.At && !e.deleted {
		r.Breach(p, "%s still uses its entry of %s from %.2fs, although it was told at %v that %s has changed", name, e.key, e.since.Seconds(), written, e.key)
	}
}

// leases is called when a node gives a client the lease of a key, although another client may have it.
func (r *rules) leases(p *sim.Proc, key string, held lease) {
	if p.Elapsed() < held.expires {
		r.Breach(p, "%s lets one more client fill %s, although another one has had the lease since %.2fs", p.Node().Name(), key, held.granted.Seconds())
	}
}

// fills is called when a node caches a row that it has begun to read from the database at some time.
func (r *rules) fills(p *sim.Proc, key string, began scenarios.Earlier) {
	if written := r.written[key]; written.Event > began.Event {
		r.Breach(p, "%s caches the row of %s that it asked for at %v, although it learned of a write of %s at %v", p.Node().Name(), key, began, key, written)
	}
}

// joins is called when a reader begins to wait for a shared read, which lasts for some time and should end after most.
func (f *fills) joins(p *sim.Proc, key string, r *fill, most, lasts time.Duration) {
	if lasts > most && p.World().Now()-r.began.At > most {
		f.Breach(p, "%s lets readers of %s wait for its unanswered database read from %v, instead of giving that up after %v",
			p.Node().Name(), key, r.began, most)
	}
}

// puts is called when a node has written a row to the database, or queued it, and caches it.
func (r *rules) puts(p *sim.Proc, u Update) {
	if u.Number < r.newest[u.Key] {
		r.Breach(p, "%s caches %s=%v, although the database has a later write of %s", p.Node().Name(), u.Key, u.Value, u.Key)
	}
	r.newest[u.Key] = max(r.newest[u.Key], u.Number)
}

// expires is called when a node stores an entry that lives for some time.
func (r *rules) expires(p *sim.Proc, key string, lives, ttl time.Duration) {
	if lives == ttl && time.Duration(float64(ttl)*r.Jitter) > 0 {
		r.Breach(p, "%s stores %s for exactly %v. Without a random part, entries that are stored together expire together", p.Node().Name(), key, ttl)
	}
}

// drops is called when a node has removed a write from its queue, because the database has another one.
func (r *rules) drops(p *sim.Proc, queued, has Update) {
	if queued != has {
		r.Breach(p, "%s removes %s=%v from its queue, although the database has only %s=%v", p.Node().Name(), has.Key, queued.Value, has.Key, has.Value)
	}
}

// looks is called when a client looks for a key on a node. It returns that.
func (c *Client) looks(p *sim.Proc, key, node string) string {
	if c.ejected[node] != 0 {
		c.Breach(p, "%s still looks for %s on %s, although it has ejected that node", p.Node().Name(), key, node)
	}
	return node
}

// overloads is called when the database first has too many requests. It remarks why the cache has not answered most of them.
func (d *database) overloads(p *sim.Proc) {
	expired, absent, hottest := 0, 0, ""
	for _, key := range slices.Sorted(maps.Keys(d.reading)) {
		switch n := d.reading[key]; {
		case d.expired[key]:
			expired += n
		case !d.row(key).Found && d.NegativeTTL == 0:
			absent += n
		}
		if d.reading[key] > d.reading[hottest] {
			hottest = key
		}
	}
	text, most := fmt.Sprintf("is built for %d requests at once", d.MaxLoad), func(n int) bool { return 2*n > d.pending }
	switch {
	case most(d.reading[hottest]) && !d.Leases:
		text += fmt.Sprintf(", but every client that misses %s reads it there", hottest)
	case most(expired) && !most(d.reading[hottest]):
		text += ", but many entries of the cache have expired together"
	case most(absent):
		text += ", but most queries are for keys without a row, which are never cached"
	}
	d.Remark(scenarios.Subject{}, scenarios.Now(p, text))
}
