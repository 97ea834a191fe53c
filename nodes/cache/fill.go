package cache

import (
	"slices"
	"time"

	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/sim"
)

// fills are the reads of the database that one machine has in flight.
type fills struct {
	*Tier
	byKey map[string][]*fill
}

type fill struct {
	outdated bool // a write of the key ended after the read had begun
	done     bool
	row      Row
	err      error
	ended    sim.Cond
	began    scenarios.Earlier
}

func (r *fill) mayBeCached() bool { return r.err == nil && !r.outdated }

// read reads a row and then calls cache with the result. With single-flight, a
// key is read once at a time, and all callers wait for that. A caller with a lease does not, because the
// other read may have begun before the last write. Such a read continues after its callers have timed out.
// Otherwise the next caller would send the same query again, and the queue of an overloaded database would
// grow until nobody gets an answer in time.
func (f *fills) read(p *sim.Proc, key string, lease uint64, timeout time.Duration, cache func(*sim.Proc, *fill)) (Row, error) {
	shared, lasts := f.SingleFlight && lease == 0, timeout
	if shared && f.WaitsForever {
		lasts = time.Hour
	} else if shared {
		lasts = max(f.FlightTime, timeout) // a database that has lost power does not break the connection
	} else if lease != 0 {
		lasts = f.LeaseTime
	}
	for deadline := p.Elapsed() + timeout; p.Elapsed() < deadline; {
		var r *fill
		if shared && len(f.byKey[key]) > 0 {
			r = f.byKey[key][0]
			f.joins(p, key, r, max(f.FlightTime, timeout), lasts)
		} else {
			r = &fill{began: scenarios.Now(p, "")}
			f.byKey[key] = append(f.byKey[key], r)
			p.Go("fill "+key, func(p *sim.Proc) { f.run(p, key, r, lasts, cache) })
		}
		wasOutdated := r.outdated
		for !r.done && p.Elapsed() < deadline {
			r.ended.WaitTimeout(p, deadline-p.Elapsed())
		}
		if r.done && !wasOutdated {
			return r.row, r.err
		}
	}
	return Row{}, sim.ErrTimeout
}

func (f *fills) run(p *sim.Proc, key string, r *fill, lasts time.Duration, cache func(*sim.Proc, *fill)) {
	r.row, r.err = f.store.Read(p, key, lasts)
	cache(p, r)
	r.done = true
	f.byKey[key] = slices.DeleteFunc(f.byKey[key], func(other *fill) bool { return other == r })
	if len(f.byKey[key]) == 0 {
		delete(f.byKey, key)
	}
	r.ended.Broadcast()
}

// written is called after a write of the key: reads in flight may return the row before it.
func (f *fills) written(key string) {
	for _, r := range f.byKey[key] {
		r.outdated = true
	}
}

// leases are granted by one cache node (Nishtala et al., section 3.2.1). A client that misses
// gets a lease for the key and fills the cache with it. A delete revokes the lease, so a slow
// client cannot put back an old value (stale set). Other clients wait for the first, so the
// database does not get a read from each of them (thundering herd).
//
// A key has only one lease at a time, even if it is written meanwhile. It ends when its client
// has filled the key or given up, and at the latest after lease-time. A client that needs long
// renews the lease once. If it does not, it has crashed, or the lease came too late for it.
//
// The servers of the paper also grant only one lease of a key in 10 s. See the knob lease-every.
type leases struct {
	every time.Duration
	last  uint64
	held  map[string]lease
}

type lease struct {
	token   uint64
	granted time.Duration
	expires time.Duration
	revoked bool
}

// grant grants a lease unless there is one. If there is a value that clients can use meanwhile,
// it also waits until the time in lease-every has passed.
func (l *leases) grant(now, lasts time.Duration, key string, canWait bool) (token uint64, ok bool) {
	if held, ok := l.held[key]; ok && (now < held.expires || canWait && now < held.granted+l.every) {
		return 0, false
	}
	l.last++
	l.held[key] = lease{token: l.last, granted: now, expires: now + lasts}
	return l.last, true
}

func (l *leases) renew(now, lasts time.Duration, r Renew) {
	if held := l.held[r.Key]; held.token == r.Lease && now < held.expires {
		held.expires = now + lasts
		l.held[r.Key] = held
	}
}

// end returns whether the lease may still fill the key.
func (l *leases) end(now time.Duration, key string, token uint64) bool {
	held, ok := l.held[key]
	if !ok || held.token != token {
		return false
	}
	if now < held.granted+l.every {
		l.held[key] = lease{granted: held.granted}
	} else {
		delete(l.held, key)
	}
	return !held.revoked && now < held.expires
}

func (l *leases) revoke(key string) {
	if held, ok := l.held[key]; ok {
		held.revoked = true
		l.held[key] = held
	}
}
