package txn

import (
	"fmt"
	"time"

	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/sim"
	"github.com/orrery-sim/orrery/sim/record"
)

// rules remembers what happened to keys and transactions, as seen from outside. So the story of a run can say which rule of the
// protocol was broken.
type rules struct {
	reads    map[string]lastRead        // by key, like that of its leaseholders, which forget theirs in a crash
	leases   map[string]uint64          // by key: the newest lease under which it was read
	checked  map[string]map[string]Time // by transaction and key: up to this time it has read the key
	intents  map[string]map[string]int  // by transaction and key: the last step that a replica has stored
	resolved map[string]resolution      // by transaction
}

// resolution is how the first intent of a transaction was resolved.
type resolution struct {
	Status
	key string
	at  scenarios.Earlier
}

func newRules() rules {
	return rules{
		reads: map[string]lastRead{}, leases: map[string]uint64{}, checked: map[string]map[string]Time{},
		intents: map[string]map[string]int{}, resolved: map[string]resolution{},
	}
}

func note[V any](all map[string]map[string]V, txn, key string, v V) {
	if all[txn] == nil {
		all[txn] = map[string]V{}
	}
	all[txn][key] = v
}

// serves is called when a leaseholder is about to answer a request.
func (r *replica) serves(p *sim.Proc, q Request) {
	if over := r.clock.now(p) - r.Lease.Expires; over > 0 {
		r.Breach(p, "%s answers a request about %s %v after its lease of that key has expired", r.name, q.Key, time.Duration(over).Round(time.Millisecond))
	}
}

// shows is called when a leaseholder answers a read.
func (r *replica) shows(p *sim.Proc, q Request, limit Time) {
	newest := r.Rows[q.Key].before(limit)
	if late := time.Duration(newest.At - q.At); late > 0 {
		r.Breach(p, "%s answers a read of %s without its newest value, which was written %v later by the clocks. They can differ by %v, so it may have been there before",
			r.name, q.Key, record.Duration(late), r.MaxOffset)
	}
}

// writes is called when a leaseholder has chosen the time of a write. Under a replaced lease, the log will refuse the write.
func (r *replica) writes(p *sim.Proc, i *Intent, key string) {
	if last := r.rules.reads[key]; last.At >= i.At && last.Txn != i.ID && r.Lease.Number >= r.leases[key] {
		r.Breach(p, "%s lets a transaction change %s in the past, although another one has read it at a later time", r.name, key)
	}
}

// extends is called when a leaseholder accepts a write. It must have the transaction's previous write of the key.
func (r *replica) extends(p *sim.Proc, key string, m Append) {
	if i := r.Rows[key].Intent; i != nil && i.Seq < m.After {
		r.Breach(p, "%s appends %v to %s, although the previous write of that transaction got lost", r.name, m.Element, key)
	}
}

// commits is called when a gateway has committed a transaction.
func (t *txn) commits(p *sim.Proc) {
	for _, key := range t.reads {
		if checked := t.rules.checked[t.ID][key]; 0 < checked && checked < t.at { // it is 0 for what the transaction wrote itself
			t.Breach(p, "%s commits a transaction at a later time than it has read %s, and does not check whether that has changed meanwhile", t.name, key)
		}
	}
	for _, w := range t.writes {
		if t.rules.intents[t.ID][w.Key] < w.Seq {
			t.Breach(p, "%s commits a transaction, but no replica has stored its write of %s yet", t.name, w.Key)
		}
	}
	delete(t.rules.checked, t.ID)
}

// resolves is called when a replica resolves an intent. All intents of a transaction must end alike.
func (r *replica) resolves(p *sim.Proc, key string, record Record) {
	first, known := r.rules.resolved[record.ID]
	switch {
	case !known:
		r.rules.resolved[record.ID] = resolution{record.Status, key, scenarios.Now(p, "")}
	case first.Status != record.Status:
		first.at.Text = fmt.Sprintf("takes a transaction that has written %s for %s", first.key, first.Status)
		r.Breach(p, "%s takes the same transaction, which has written %s too, for %s. At %v, it was %s", r.name, key, record.Status, first.at, first.Status)
	}
}

// applies is called when a replica has carried out a command.
func (r *replica) applies(p *sim.Proc, c Command) {
	switch {
	case c.Intent != nil:
		note(r.intents, c.Intent.ID, c.Key, max(c.Intent.Seq, r.intents[c.Intent.ID][c.Key]))
	case c.Resolve != nil:
		r.resolves(p, c.Key, *c.Resolve)
	}
}

// and returns the last read after one more.
func (last lastRead) and(at Time, txn string) lastRead {
	switch {
	case at > last.At:
		return lastRead{at, txn}
	case at == last.At && txn != last.Txn:
		return lastRead{At: at}
	}
	return last
}
