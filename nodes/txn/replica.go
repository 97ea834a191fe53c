package txn

import (
	"fmt"
	"maps"
	"math"
	"slices"
	"time"

	"github.com/orrery-sim/orrery/checker"
	"github.com/orrery-sim/orrery/nodes/kit"
	"github.com/orrery-sim/orrery/nodes/raft"
	"github.com/orrery-sim/orrery/sim"
)

// replica is a server's copy of a range. If it has the lease, it answers requests.
type replica struct {
	*raft.Group
	*keyRange
	*server
	changed sim.Cond // is broadcast after every command

	// As the leaseholder:
	leased   bool                  // the lease in keyRange is its own, and it has not forgotten what it read
	reads    map[string]lastRead   // by key
	latest   Time                  // of all its reads. They can be ahead of its clock
	latches  map[string]*sim.Mutex // by key: held until a write is replicated
	proposed map[uint64]bool       // by order: commands in flight, and whether they have taken effect
	order    uint64                // of the last command that it proposed
	moveAt   time.Duration         // when it moves a replica
	splits   bool
	leads    bool // it was the leader of the log at the last heartbeat
}

// lastRead is the latest time at which a key was read, and the transaction that did, or "" for several. Nobody else
// may write the key at an earlier time any more.
type lastRead struct {
	At  Time
	Txn string
}

// grant starts or extends a lease. All reads of older leaseholders were before its begin.
func (r *replica) grant(p *sim.Proc, index uint64, l Lease) {
	if l.Number == r.Lease.Number {
		r.Lease.Expires = max(r.Lease.Expires, l.Expires)
		return
	}
	r.Lease, r.Order = l, 0
	if r.leased = l.Holder == r.name && (!r.Old(index) || r.ResumesLease); r.leased {
		r.clock.last = max(r.clock.last, l.Begins)
		r.reads, r.order, r.moveAt = map[string]lastRead{}, 0, p.Elapsed()+r.Move
		r.Milestone(p, "gets the lease of "+r.span())
		if r.Old(index) {
			r.Breach(p, "%s resumes the lease of %s from its log after a restart, although it has forgotten its reads", r.name, r.span())
		}
	}
}

// span describes the keys of the range.
func (r *keyRange) span() string {
	switch {
	case r.Start == "" && r.End == "":
		return "all keys"
	case r.Start == "":
		return "the keys before " + r.End
	case r.End == "":
		return "the keys from " + r.Start + " on"
	}
	return "the keys from " + r.Start + " up to " + r.End
}

// holds reports whether the server may answer a request that reads what was written up to a time. It stops early, because
// the clock of the next leaseholder can be ahead by the maximum offset.
func (r *replica) holds(p *sim.Proc, upTo Time) bool {
	return r.leased && (r.IgnoresExpiry || max(r.clock.now(p), upTo) < r.Lease.Expires-Time(r.MaxOffset))
}

// tend takes or extends the lease, and divides or moves the range when that is due.
func (r *replica) tend(p *sim.Proc) {
	if r.Leads() && !r.leads && len(r.proposed) > 0 {
		r.changed.Broadcast() // see propose
	}
	r.leads = r.Leads()
	l, now := r.Lease, r.clock.now(p)
	expires := now + Time(r.server.Lease)
	switch {
	case r.holds(p, 0):
		if l.Expires-now < Time(r.server.Lease)/2 {
			l.Expires = expires
			r.Propose(kit.Encode(Command{Grant: &l}))
		}
		if !r.Leads() {
			r.Lead(p) // a leader elsewhere costs a detour
		}
		for _, name := range r.ids[1:] {
			p.Send(name, Route{r.Name, r.name, l.Number})
		}
		r.rebalance(p)
	case r.Leads() && now >= l.Expires:
		r.Propose(kit.Encode(Command{Grant: &Lease{Number: l.Number + 1, Holder: r.name, Begins: now, Expires: expires}}))
	}
}

// rebalance splits a range that has too many keys, and moves a replica or the lease to another server now and then.
func (r *replica) rebalance(p *sim.Proc) {
	if len(r.Rows) > r.SplitAt && !r.splits {
		r.splits = true
		p.Go("split", func(p *sim.Proc) {
			r.propose(p, Command{Key: slices.Sorted(maps.Keys(r.Rows))[len(r.Rows)/2], Split: true})
			r.splits = false
		})
	}
	m := r.Members()
	if r.Move == 0 || p.Elapsed() < r.moveAt || len(m.Outgoing) > 0 || !r.Leads() {
		return
	}
	r.moveAt = p.Elapsed() + r.Move
	from := sim.Pick(r.rand, m.Voters)
	var others []uint64
	for id := uint64(1); id < uint64(len(r.ids)); id++ {
		if id != r.id && m.Has(id) == (from == r.id) {
			others = append(others, id)
		}
	}
	if len(others) == 0 {
		return
	}
	if to := sim.Pick(r.rand, others); from != r.id {
		r.Milestone(p, fmt.Sprintf("moves a replica of %s from %s to %s", r.span(), r.ids[from], r.ids[to]))
		r.Replace(raft.Change{Add: to, Remove: from})
	} else {
		now := max(r.clock.now(p), r.latest+1)
		r.leased = false // from now on, the new leaseholder may write
		r.Propose(kit.Encode(Command{Grant: &Lease{r.Lease.Number + 1, r.ids[to], now, now + Time(r.server.Lease), true}}))
	}
}

// divide carries out a split. The new range starts with the same replicas and leaseholder.
func (r *replica) divide(p *sim.Proc, at string) {
	m := r.Members()
	if at == r.Start || len(m.Outgoing) > 0 {
		return
	}
	right, old := r.split(at), r.replicas[at] // it can be there, from before a restart or from a faster replica
	r.logs.Begin(p, at, m, kit.Encode(*right))
	if r.leased && old == nil {
		n := r.replicas[at]
		n.leased, n.reads, n.latest, n.moveAt = true, maps.Clone(r.reads), r.latest, r.moveAt
		const delay = 5 * time.Millisecond // until the other replicas have carried out the split
		p.After(delay, n.Lead)
		r.counts.Splits++
	}
}

// propose has a command carried out once. It returns false if the server has lost the lease or the key. Then the command may
// or may not have been carried out.
func (r *replica) propose(p *sim.Proc, c Command) bool {
	c.Lease = r.Lease.Number
	for r.leased && r.Lease.Number == c.Lease && r.contains(c.Key) {
		r.order = max(r.order, r.Order) + 1
		c.Order = r.order
		r.proposed[c.Order] = false
		text := kit.Encode(c)
		for again, led := p.Elapsed(), false; r.leased && r.Lease.Number == c.Lease && r.Order < c.Order; {
			if p.Elapsed() >= again || r.Leads() && !led { // a leader drops proposals while it hands over
				r.Propose(text)
				again, led = p.Elapsed()+r.Retry, r.Leads()
			}
			r.changed.WaitTimeout(p, again-p.Elapsed())
		}
		done := r.proposed[c.Order]
		delete(r.proposed, c.Order)
		if done {
			return true
		}
	}
	return false
}

// answer handles a request as the leaseholder. Requests about the same key wait for each other until a write is replicated.
func (r *replica) answer(p *sim.Proc, q Request, reply func(a Answer)) {
	switch q.Body.(type) {
	case Push, End: // they concern the record of a transaction
	default:
		if r.latches[q.Key] == nil {
			r.latches[q.Key] = &sim.Mutex{}
		}
		latch := r.latches[q.Key]
		latch.Lock(p)
		defer latch.Unlock()
	}
	if !r.holds(p, q.At) || !r.contains(q.Key) {
		reply(Answer{Moved: true})
		return
	}
	r.serves(p, q)
	switch m := q.Body.(type) {
	case Get:
		reply(r.get(p, q, m))
	case Append:
		a, intent := r.append(q, m)
		reply(a)
		if intent != nil {
			r.writes(p, intent, q.Key)
			r.extends(p, q.Key, m)
			r.propose(p, Command{Key: q.Key, Intent: intent})
		}
	case Refresh:
		reply(Answer{Missing: !r.refresh(q, m)})
	case Prove:
		reply(Answer{Missing: !r.prove(q, m)})
	case Push:
		reply(r.push(p, q.Txn))
	case End:
		reply(r.end(p, m.Record))
	case Resolve:
		i := r.Rows[q.Key].Intent
		reply(Answer{Moved: i != nil && i.ID == m.Record.ID && !r.propose(p, Command{Key: q.Key, Resolve: &m.Record})})
	}
}

// get reads a key. A value from just after the transaction's time may have been written before the transaction began, by a
// server whose clock is ahead.
func (r *replica) get(p *sim.Proc, q Request, m Get) Answer {
	row, limit := r.Rows[q.Key], max(m.Limit, q.At)
	if m.Limit = max(m.Limit, q.At); r.IgnoresUncertainty {
		m.Limit = q.At
	}
	if i := row.Intent; i != nil && i.ID == q.Txn.ID {
		return Answer{Value: i.Value}
	} else if i != nil && i.At <= m.Limit && (i.At <= q.At || !r.IgnoresUncertainIntents) {
		return Answer{Conflict: i.Txn}
	}
	if newest := row.before(m.Limit); newest.At > q.At {
		r.counts.Uncertain++
		return Answer{Retry: newest.At}
	}
	r.shows(p, q, limit)
	r.noteRead(q.Key, q.At, q.Txn.ID)
	return Answer{Value: row.before(q.At).Value}
}

func (r *replica) noteRead(key string, at Time, txn string) {
	r.latest = max(r.latest, at)
	r.reads[key] = r.reads[key].and(at, txn)
	r.rules.reads[key] = r.rules.reads[key].and(at, txn)
	r.leases[key] = max(r.leases[key], r.Lease.Number)
	note(r.checked, txn, key, at)
}

// append evaluates a write. The intent gets a time after all reads and writes of the key by others.
func (r *replica) append(q Request, m Append) (Answer, *Intent) {
	row := r.Rows[q.Key]
	newest := row.before(math.MaxInt64)
	value, at := newest.Value, max(q.At, newest.At+1)
	if !r.LeaseForgetsReads {
		at = max(at, r.Lease.Begins)
	}
	switch i := row.Intent; {
	case i != nil && i.ID != q.Txn.ID:
		return Answer{Conflict: i.Txn}, nil
	case i != nil && i.Seq >= m.Seq: // the sender missed the first answer
		return Answer{At: i.At}, nil
	case i != nil && i.Seq != m.After && !r.SkipsLostIntent: // the intent between the two got lost
		return Answer{Missing: true}, nil
	case i != nil:
		value, at = i.Value, max(at, i.At)
	case newest.Txn == q.Txn.ID || m.After > 0: // the transaction has ended, or an intent got lost
		return Answer{Missing: true}, nil
	case newest.At > q.At:
		return Answer{Retry: newest.At}, nil
	}
	if last := r.reads[q.Key]; last.Txn != q.Txn.ID && !r.ForgetsReads {
		at = max(at, last.At+1)
	}
	elements, _ := value.Elems()
	return Answer{At: at}, &Intent{q.Txn, at, m.Seq, checker.List(append(slices.Clip(elements), m.Element)...)}
}

// refresh reports whether nobody else has written the key between two times.
func (r *replica) refresh(q Request, m Refresh) bool {
	row := r.Rows[q.Key]
	if i := row.Intent; i != nil && i.ID != q.Txn.ID && i.At <= q.At || row.before(q.At).At > m.From {
		return false
	}
	r.noteRead(q.Key, q.At, q.Txn.ID)
	return true
}

// prove reports whether an intent is replicated. If not, it counts as a read, so the intent cannot appear later.
func (r *replica) prove(q Request, m Prove) bool {
	if i := r.Rows[q.Key].Intent; i != nil && i.ID == q.Txn.ID && i.Seq >= m.Seq && i.At <= q.At {
		return true
	}
	r.noteRead(q.Key, q.At, "")
	return false
}

// end writes the record of a transaction, and returns how it has really ended.
func (r *replica) end(p *sim.Proc, record Record) Answer {
	old := r.Records[record.ID]
	if !old.ended() && !r.propose(p, Command{Key: record.Anchor, Record: &record, Was: old.Status}) {
		return Answer{Moved: true}
	}
	now := r.Records[record.ID]
	return Answer{Record: now, Moved: now.ID == "", Missing: now.Status != record.Status}
}

// push waits a while for the end of a transaction, and returns its record. It aborts a pending transaction that has expired. A
// staging one may be committed, so the caller must find out.
func (r *replica) push(p *sim.Proc, t Txn) Answer {
	const patience = 50 * time.Millisecond
	for until := p.Elapsed() + patience; !r.Records[t.ID].ended() && p.Elapsed() < until; {
		r.changed.WaitTimeout(p, until-p.Elapsed())
	}
	record := r.Records[t.ID]
	switch expired := r.clock.now(p) >= t.Expires; {
	case !expired && !record.ended():
		return Answer{}
	case expired && record.Status == "":
		return r.end(p, Record{Txn: t, Status: Aborted})
	}
	return Answer{Record: record}
}
