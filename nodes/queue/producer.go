package queue

import (
	"errors"
	"slices"
	"time"

	"github.com/orrery-sim/orrery/checker"
	"github.com/orrery-sim/orrery/nodes/kit/insync"
	"github.com/orrery-sim/orrery/scenarios/workload"
	"github.com/orrery-sim/orrery/sim"
	"github.com/orrery-sim/orrery/sim/record"
)

var errLate = errors.New("a later request has overtaken this one")

// session is a producer.
type session struct {
	*cluster
	random *sim.Rand
	broker string
	last   sequence
	failed Event // the last one without a confirmation
}

// Server implements [workload.Attributed].
func (s *session) Server() string { return s.broker }

// Do implements [workload.Session]. It sends an event again until a broker acknowledges it.
func (s *session) Do(p *sim.Proc, op workload.Op, timeout time.Duration) (checker.Value, checker.Outcome) {
	s.last.Number++
	e := Event{op.Key, op.Input}
	var request any = Produce{e}
	if s.Idempotent {
		request, s.sent[e] = numbered{e, s.last}, s.last
	}
	outcome := checker.OutcomeFailed
	for deadline := p.Elapsed() + timeout; p.Elapsed() < deadline; {
		_, err := sim.Call[bool](p, s.broker, request, min(s.Timeout, deadline-p.Elapsed()))
		if err == nil {
			s.confirmed(p, e, s.failed)
			return checker.Nil, checker.OutcomeOK
		}
		if !sim.NothingDone(err) {
			outcome = record.OutcomeOf(err)
		}
		if s.Idempotent && s.RenumbersRetries {
			s.last.Number++
			request, s.sent[e] = numbered{e, s.last}, s.last
		}
		s.broker = s.names[s.random.IntN(len(s.names))]
		p.Sleep(min(10*time.Millisecond, deadline-p.Elapsed()))
	}
	if s.failed = e; s.ReusesNumbers {
		s.last.Number--
	}
	return checker.Nil, outcome
}

// producers has the last sequence number of each producer in a partition. It is derived from the log.
type producers struct {
	last  map[int]int
	read  int                  // number of entries that it includes
	final insync.Entry[logged] // the last of them
}

// update reads the new entries of the log, or all of them if another primary has replaced its end.
func (t *producers) update(log []insync.Entry[logged]) {
	if t.read == 0 || t.read > len(log) || log[t.read-1] != t.final {
		*t = producers{last: map[int]int{}}
	}
	for _, e := range log[t.read:] {
		t.last[e.Data.Sequence.Producer], t.final = e.Data.Sequence.Number, e
	}
	t.read = len(log)
}

// produce appends an event, unless the partition has this or a later event of its producer. A producer has one
// event in flight, so a gap in its numbers means another partition, or an event that it has given up.
func (b *broker) produce(p *sim.Proc, shard int, m numbered) error {
	b.takes(p, m.Event)
	if len(b.Shards[shard].InSync) < b.MinInSync {
		return sim.ErrUnavailable
	}
	log, repeated := b.Copies[shard].Entries, false
	switch {
	case m.Sequence == sequence{}:
	case b.SearchesRecentEvents:
		const remembered = 1000
		recent := log[max(len(log)-remembered, 0):]
		repeated = slices.ContainsFunc(recent, func(e insync.Entry[logged]) bool { return e.Data.Event == m.Event })
	default:
		b.producers[shard].update(log)
		last := b.producers[shard].last[m.Sequence.Producer]
		if m.Sequence.Number < last {
			return errLate
		}
		repeated = m.Sequence.Number == last
	}
	if repeated {
		return b.Append(p, shard, b.Acks == "all") // the producer did not get the first answer: wait for the event
	}
	b.appends(p, shard, m)
	err := b.Append(p, shard, b.Acks == "all", logged{Record{Event: m.Event}, m.Sequence})
	if b.AcknowledgesDeposed && errors.Is(err, insync.ErrDeposed) {
		for b.Copies[shard].Safe <= len(log) {
			b.Changed.Wait(p)
		}
		b.Breach(p, "%s confirms %v after it was replaced as the primary, only because the log of its successor has reached that offset",
			p.Node().Name(), m.Event)
		return nil
	}
	return err
}
