package scenarios

import (
	"math"
	"slices"
	"time"
)

// Gap is the shortest time without answers that counts as unavailable.
const Gap = 250 * time.Millisecond

const never = math.MaxInt64

// silences finds the outages of a run. A silence is a time in which clients ask and no operation succeeds.
// It is an outage if it is longer than [Gap] and an operation in it fails. Otherwise the system was only slow.
type silences struct {
	outages []Period

	calls   int
	answers []time.Duration // returns of successful operations, sorted, without those that have passed
	busy    time.Duration   // until when some client waits
	failing time.Duration   // until when some client waits in vain
	open    bool            // a silence has begun
	since   time.Duration
	harmful bool // an operation in it fails
}

// wait adds the wait of a client, in the order of the calls. One that neither succeeds nor fails is still in flight.
func (s *silences) wait(w Period, succeeds, fails bool) {
	s.pass(w.From)
	if idle := w.From - s.busy; idle > 0 && !s.bridges(idle, w, fails) {
		s.end(s.busy)
	}
	if !s.open {
		s.open, s.since = true, w.From
	}
	s.calls++
	s.busy = max(s.busy, w.To)
	if fails {
		s.harmful, s.failing = true, max(s.failing, w.To)
	}
	if succeeds {
		at, _ := slices.BinarySearch(s.answers, w.To)
		s.answers = slices.Insert(s.answers, at, w.To)
	}
}

// bridges reports whether a silence goes on through a time in which no client waited. Errors can come at once, so
// the usual pause between two requests counts, if the next one shows that the system is still down.
func (s *silences) bridges(idle time.Duration, next Period, fails bool) bool {
	const intervals = 10 // of 22,000 random arrivals, one comes later than this number of mean intervals
	usual := max(time.Second, intervals*(s.busy/time.Duration(max(s.calls, 1))))
	return idle <= usual && (fails || next.Length() >= idle)
}

// pass moves on to a time, by way of the answers until then.
func (s *silences) pass(to time.Duration) {
	for len(s.answers) > 0 && s.answers[0] <= to {
		s.end(s.answers[0])
		s.answers = s.answers[1:]
	}
}

// end ends a silence. The next one begins at once if another client waits.
func (s *silences) end(at time.Duration) {
	if s.open && s.harmful && at-s.since > Gap {
		s.outages = append(s.outages, Period{s.since, at})
	}
	s.open, s.since, s.harmful = s.busy > at, at, s.failing > at
}

// finish ends the last silence when the last client stops waiting.
func (s *silences) finish(end time.Duration) {
	s.pass(end)
	s.end(min(s.busy, end))
}
