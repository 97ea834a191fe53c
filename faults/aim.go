package faults

import (
	"slices"
	"time"

	"github.com/orrery-sim/orrery/sim"
)

// aim is how a dense storm chooses moments. The chance of a moment grows with the time since the last one of its
// kind. So a vote is hit as often as a heartbeat, without any memory of other runs.
type aim struct {
	salt, oneIn uint64                   // the seed aims at one kind of moment in oneIn, chosen by the salt
	last        map[uint64]time.Duration // when each of these kinds last happened

	instant time.Duration
	inside  []occurrence // at that instant
}

// consider draws whether a fault follows an occurrence.
func (d *denseStorm) consider(o occurrence) {
	now := d.world.Now()
	if now >= d.end || len(d.interruptions) == 0 || !slices.Contains(d.servers, o.node) {
		return
	}
	if d.isFailover() && o.verb == sends {
		d.noteSent(o)
	}
	if d.isMaintenance() && o.verb == logs {
		d.noteLogged(o)
	}
	exact := o.verb == reaches || changes.includes(o.verb)
	if exact {
		if d.instant != now {
			d.instant, d.inside = now, d.inside[:0]
		}
		d.inside = append(d.inside, o)
	}
	switch {
	case !d.isHit(o, exact):
	case d.rand.Bool(0.5):
		lag := d.logUniform(100*time.Microsecond, longestLag)
		d.appoint(now, func() { d.interrupt(o, When{At: d.soon(lag)}) })
	case exact && (o.verb == reaches || d.rand.Bool(0.5)):
		d.interruptHere(o)
	default:
		d.appoint(now, func() { d.interrupt(o, When{At: d.soon(0)}) })
	}
}

// interruptHere adds a fault that begins before the node's code continues.
func (d *denseStorm) interruptHere(o occurrence) {
	w := d.plan.watch()
	before := len(w.waiters)
	d.interrupt(o, When{At: d.world.Now(), After: Condition{moment: d.momentOf(o)}})
	for _, x := range w.waiters[before:] {
		x.count = x.times - 1 // in a saved run, it sees the earlier occurrences of this instant
	}
}

func (d *denseStorm) isHit(o occurrence, exact bool) bool {
	const longestGap, likeliest, positions = 2 * time.Second, 0.6, 4
	context := uint64(0)
	if exact { // the second of two writes in a row is a kind of its own
		context = uint64(min(len(d.inside), positions))
	} else if n := d.world.Lookup(o.node); n.Usage(sim.DiskWrite).Count > 0 && n.Disk().Busy() { // Disk would add one
		context = 1
	}
	kind := kindOf(o, d.salt+context)
	if (kind>>32)%d.oneIn != 0 && o.verb != reaches {
		return false
	}
	now := d.world.Now()
	gap := min(now-d.last[kind], longestGap)
	d.last[kind] = now
	return d.rand.Bool(min(likeliest, gap.Seconds()*d.rate*d.aimed/float64(len(d.last))))
}

// kindOf hashes the verb and the name without its digits, so that wal-1 and wal-2 are one kind. Of a logged line,
// only the first letters count.
func kindOf(o occurrence, salt uint64) uint64 {
	const multiplier, lettersOfLine = 0x9e3779b97f4a7c15, 12
	sum, letters := salt*multiplier, 0
	for _, c := range []byte(o.verb) {
		sum = (sum ^ uint64(c)) * multiplier
	}
	for _, c := range []byte(o.name) {
		if c >= 'A' && (o.verb != logs || letters < lettersOfLine) {
			sum = (sum ^ uint64(c)) * multiplier
			letters++
		}
	}
	return sum
}

// momentOf returns the moment that leads to this occurrence if a fault waits for it from the current time on.
func (a *aim) momentOf(o occurrence) moment {
	m := moment{who: o.node, verb: o.verb}
	if IsName(o.name) && o.name != "*" {
		m.name = o.name
	}
	for _, earlier := range a.inside {
		if earlier.node == o.node && earlier.verb == o.verb && m.matchesName(earlier.name) {
			m.times++
		}
	}
	return m
}
