package txn

import (
	"maps"

	"github.com/orrery-sim/orrery/checker"
	"github.com/orrery-sim/orrery/nodes/kit"
	"github.com/orrery-sim/orrery/sim"
)

// keyRange is the replicated state of a range: the keys from Start up to End. Its commands lead to the same state on
// all replicas.
type keyRange struct {
	Start, End string // no End means all keys from Start
	Lease      Lease
	Order      uint64 // of the last command that was carried out
	Rows       map[string]Row
	Records    map[string]Record // by transaction
}

// Lease lets a server answer requests for a range alone.
type Lease struct {
	Number          uint64
	Holder          string
	Begins, Expires Time
	HandedOver      bool // the holder before gave it up, so it begins before the old one has expired
}

// Row is a key with its versions, the oldest first.
type Row struct {
	Versions []Version
	Intent   *Intent
}

// Version is a committed value.
type Version struct {
	At    Time
	Txn   string
	Value checker.Value
}

// Intent is the value that a transaction writes if it commits.
type Intent struct {
	Txn
	At    Time
	Seq   int
	Value checker.Value
}

// before returns the newest version up to a time.
func (r Row) before(t Time) (v Version) {
	for i := len(r.Versions) - 1; i >= 0; i-- {
		if r.Versions[i].At <= t {
			return r.Versions[i]
		}
	}
	return Version{}
}

// Command is an entry in the log of a range. It takes effect once, and only under the lease that it was proposed under
// (Taft et al., "CockroachDB", SIGMOD 2020, section 4.3). Only one of its other fields is set.
type Command struct {
	Lease, Order uint64
	Key          string // that it concerns

	Grant   *Lease
	Intent  *Intent
	Resolve *Record
	Record  *Record
	Was     Status // of the transaction, when its record was proposed; if that has changed, the command does nothing
	Split   bool   // Key begins a new range
}

func (r *keyRange) contains(key string) bool { return key >= r.Start && (r.End == "" || key < r.End) }

// accepts reports whether a command may take effect.
func (r *keyRange) accepts(c Command) bool {
	if l := c.Grant; l != nil {
		isExtension := l.Number == r.Lease.Number && l.Holder == r.Lease.Holder
		return isExtension || l.Number == r.Lease.Number+1 && (l.HandedOver || l.Begins >= r.Lease.Expires)
	}
	return c.Lease == r.Lease.Number && c.Order > r.Order
}

// carryOut applies a command that changes rows or records.
func (r *keyRange) carryOut(c Command) {
	row := r.Rows[c.Key]
	switch {
	case c.Intent != nil:
		row.Intent = c.Intent
		r.Rows[c.Key] = row
	case c.Record != nil && r.Records[c.Record.ID].Status == c.Was:
		r.Records[c.Record.ID] = *c.Record
	case c.Resolve != nil && row.Intent != nil && row.Intent.ID == c.Resolve.ID:
		if c.Resolve.Status == Committed {
			row.Versions = append(row.Versions, Version{c.Resolve.At, row.Intent.ID, row.Intent.Value})
		}
		row.Intent = nil
		r.Rows[c.Key] = row
	}
}

// split moves all keys from one on to a new range.
func (r *keyRange) split(at string) *keyRange {
	right := &keyRange{Start: at, End: r.End, Lease: r.Lease, Rows: map[string]Row{}, Records: map[string]Record{}}
	r.End = at
	maps.DeleteFunc(r.Rows, func(key string, row Row) bool {
		if key >= at {
			right.Rows[key] = row
		}
		return key >= at
	})
	maps.DeleteFunc(r.Records, func(id string, record Record) bool {
		if record.Anchor >= at {
			right.Records[id] = record
		}
		return record.Anchor >= at
	})
	return right
}

// Apply implements [raft.Machine].
func (r *replica) Apply(p *sim.Proc, index uint64, command []byte) {
	c := kit.Decode[Command](command)
	if !r.accepts(c) {
		return
	}
	if c.Grant != nil {
		r.grant(p, index, *c.Grant)
	} else if r.Order = c.Order; r.contains(c.Key) { // the range may have been split meanwhile
		if c.Split {
			r.divide(p, c.Key)
		} else {
			r.carryOut(c)
			r.applies(p, c)
		}
		if _, waits := r.proposed[c.Order]; waits {
			r.proposed[c.Order] = true
		}
	}
	r.changed.Broadcast()
}

// State implements [raft.Machine].
func (r *replica) State() []byte { return kit.Encode(*r.keyRange) }

// Freeze returns a function that encodes the current state. A shallow copy suffices: commands only append versions, and
// replace intents and records.
func (r *replica) Freeze() func() []byte {
	frozen := *r.keyRange
	frozen.Rows, frozen.Records = maps.Clone(r.Rows), maps.Clone(r.Records)
	return func() []byte { return kit.Encode(frozen) }
}

// Restore implements [raft.Machine]. The server may have missed how its lease ended, so it cannot use it.
func (r *replica) Restore(_ *sim.Proc, state []byte) {
	restored := kit.Decode[keyRange](state)
	r.keyRange, r.leased = &restored, false
	r.changed.Broadcast()
}
