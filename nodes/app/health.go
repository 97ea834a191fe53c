package app

import (
	"cmp"
	"slices"
	"time"
)

// health is what a caller knows about the health of a replica.
type health struct {
	probes     int // in a row with the same result: negative if they failed
	fall, rise int // if not 0, they replace the constants
	down       bool
	draining   bool // it finishes its requests and gets no new ones

	failures  int // requests in a row
	ejected   bool
	changed   time.Duration // when it was ejected or readmitted
	ejections int           // the next one lasts one base time longer; see ejection
}

// An ejection says when a replica leaves the rotation because its requests fail, and for how long.
// It is the outlier detection of Envoy with consecutive 5xx.
type ejection struct {
	failures int           // in a row; 0: replicas are never ejected
	interval time.Duration // between checks that readmit replicas
	base     time.Duration // how long the first ejection lasts; the second lasts twice as long
	longest  time.Duration
	share    float64 // of the replicas that may be ejected at the same time; one may always be
	strict   bool    // not even one may exceed the share

	// With probation, one failure ejects a readmitted replica again, and only a success forgets its ejections.
	probation bool

	checked time.Duration // when replicas were last readmitted
}

// ejectAfter returns an ejection with the defaults of Envoy, except the number of failures, which is 5
// there. That one replica may always be ejected is Envoy's option always_eject_one_host.
func ejectAfter(failures int) ejection {
	return ejection{failures: failures, interval: 10 * time.Second, base: 30 * time.Second, longest: 5 * time.Minute, share: 0.1}
}

// judge counts failures in a row and ejects a replica that has too many. Rejections do not count: a
// busy replica is healthy.
func (e *ejection) judge(all []*endpoint, r *endpoint, now time.Duration, result outcome) {
	e.readmit(all, now)
	switch {
	case result == answered:
		r.failures = 0
		if e.probation && !r.ejected {
			r.ejections = 0
		}
	case result == failed && !r.ejected:
		r.failures++
	}
	if e.failures == 0 || r.failures < e.failures {
		return
	}
	r.failures = 0
	ejected := 1
	for _, other := range all {
		ejected += boolInt(other.ejected)
	}
	if ejected == 1 && !e.strict || float64(ejected) <= float64(e.share*float64(len(all))) {
		r.ejected, r.changed = true, now
		if time.Duration(r.ejections)*e.base < e.longest {
			r.ejections++
		}
	}
}

// readmit does the checks that were due since the last call. Each ends the ejections that have lasted
// long enough. Each also shortens the next ejection of a replica that has stayed in the rotation.
func (e *ejection) readmit(all []*endpoint, now time.Duration) {
	for ; e.failures > 0 && now-e.checked >= e.interval; e.checked += e.interval {
		at, busy := e.checked+e.interval, false
		for _, r := range all {
			busy = busy || r.ejections > 0
			switch {
			case r.ejected && at-r.changed >= min(time.Duration(r.ejections)*e.base, e.longest):
				r.ejected, r.changed = false, at
				if e.probation {
					r.failures = e.failures - 1
				}
			case !r.ejected && r.ejections > 0 && at-r.changed >= e.interval && !e.probation:
				r.ejections--
			}
		}
		if !busy {
			e.checked = now.Truncate(e.interval)
			return
		}
	}
}

// As in HAProxy, 3 failed health checks in a row take a replica out of the rotation, and 2 successes return it.
const fall, rise = 3, 2

// probed records the result of an active health check.
func (r *endpoint) probed(ok bool) {
	if ok {
		r.probes = max(r.probes, 0) + 1
	} else {
		r.probes = min(r.probes, 0) - 1
	}
	r.down = r.probes <= -cmp.Or(r.fall, fall) || r.down && r.probes < cmp.Or(r.rise, rise)
}

// rotation returns the replicas that may get requests. If too few are healthy, it returns all that are
// not draining: then the health checks are probably wrong, and a few replicas could not carry the load.
// Without a panic threshold, there may be none.
// The result is valid until the next call.
func (p *pool) rotation(now time.Duration) []*endpoint { return withoutBackups(p.usable(now)) }

// usable is like rotation, but includes the backups.
func (p *pool) usable(now time.Duration) []*endpoint {
	p.readmit(p.endpoints, now)
	live := 0
	p.healthy = p.healthy[:0]
	for _, r := range p.endpoints {
		if r.absent {
			continue
		}
		live += boolInt(!r.draining)
		if (!r.draining || p.DrainIgnored) && (!r.down || p.ProbesIgnored) && (!r.ejected || p.EjectedStays) {
			p.healthy = append(p.healthy, r)
		}
	}
	if live == 0 || float64(len(p.healthy)) < float64(p.panicBelow*float64(live)) {
		p.healthy = p.healthy[:0]
		for _, r := range p.endpoints {
			if !r.absent && (!r.draining || live == 0) {
				p.healthy = append(p.healthy, r)
			}
		}
	}
	return p.healthy
}

// withoutBackups deletes the backups from a list, unless it has nothing else.
func withoutBackups(in []*endpoint) []*endpoint {
	if slices.ContainsFunc(in, func(r *endpoint) bool { return !r.backup }) {
		return slices.DeleteFunc(in, func(r *endpoint) bool { return r.backup })
	}
	return in
}

func boolInt(b bool) int {
	if b {
		return 1
	}
	return 0
}
