package queue

import (
	"fmt"
	"slices"
	"time"

	"github.com/orrery-sim/orrery/nodes/kit/insync"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/sim"
)

// accepts is called when the database accepts the results of a consumer.
func (c *cluster) accepts(p *sim.Proc, from string, m Store) {
	if next := c.database.next[m.Partition]; c.Delivery == "exactly-once" && m.After < next && len(m.Events) > 0 {
		c.Breach(p, "%s accepts the results of %s for %v, event %d of partition %d, although it has had those up to event %d",
			databaseName, from, m.Events[0], m.After+1, m.Partition, next)
	}
}

// Subject returns the send of the event, for stories.
func (e Event) Subject() scenarios.Subject {
	return scenarios.Subject{Name: e.Key, Value: e.Value.String()}
}

// fails is called when a consumer has failed at an event, and keeps it at the head of its partition.
func (c *cluster) fails(p *sim.Proc, e Event, partition int) {
	if c.poisoned(e) {
		text := fmt.Sprintf("fails at %v whenever it tries, so all later events of partition %d wait behind it", e, partition)
		c.Remark(e.Subject(), scenarios.Now(p, text))
	}
}

// takes is called when a primary is asked to append an event.
func (c *cluster) takes(p *sim.Proc, e Event) {
	if !c.Flush {
		c.Remark(e.Subject(), scenarios.Now(p, fmt.Sprintf("takes %v, and will confirm it without waiting for any disk", e)))
	}
}

// keeps is called when a consumer adds an event to the results that it will store.
func (c *cluster) keeps(p *sim.Proc, e Event, processed bool) {
	if !processed {
		c.Breach(p, "%s has failed at %v and put it aside, but keeps a result for it", p.Node().Name(), e)
	}
}

// worked is called when a consumer has ended a batch, some time after it asked for partitions.
func (c *cluster) worked(p *sim.Proc, busy time.Duration, err error) {
	if c.BeatsBetweenBatches && busy > c.Session && err != nil {
		c.Breach(p, "%s cannot complete its batch: it has sent no heartbeat for %v, and a consumer loses its partitions after %v",
			p.Node().Name(), busy.Round(10*time.Millisecond), c.Session)
	}
}

// confirmed is called when a broker has confirmed an event. No earlier event may have had its sequence number.
func (s *session) confirmed(p *sim.Proc, e, previous Event) {
	if number, known := s.sent[previous]; known && previous != e && number == s.last {
		s.Breach(p, "%s has sent %v under the sequence number of %v, so a broker can take it for a retry", p.Node().Name(), e, previous)
	}
}

// backlog is the highest lag of a run.
type backlog struct {
	partition int
	oldest    Event
	peak      scenarios.Earlier
	open      bool // the consumer has not caught up yet
}

// serves is called when a broker gives a consumer the events of a partition after a position and before an end.
func (b *broker) serves(p *sim.Proc, partition, after, end int) {
	const notable = 100 // events
	r, lag, top := b.Copies[partition], end-after, &b.backlog
	if last := min(after+b.Batch, end); last > max(after, r.Safe) {
		b.Breach(p, "%s gives a consumer event %d of partition %d, although only those up to event %d are replicated",
			p.Node().Name(), last, partition, r.Safe)
	}
	switch {
	case lag >= notable && lag > b.counts.Lag:
		oldest := r.Entries[after].Data.Event
		text := fmt.Sprintf("holds %d events of partition %d that wait for a consumer, from %v on: the highest lag", lag, partition, oldest)
		*top = backlog{partition, oldest, scenarios.Now(p, text), true}
		b.Point(oldest.Subject(), top.peak)
	case top.open && partition == top.partition && lag == 0:
		top.open = false
		text := fmt.Sprintf("has no more events for the consumer of partition %d: it has caught up", partition)
		b.Point(top.oldest.Subject(), top.peak, scenarios.Now(p, text))
	}
	b.counts.Lag = max(b.counts.Lag, lag)
}

// commits is called before a broker stores the position of the group. It must not move back.
func (b *broker) commits(p *sim.Proc, m Commit) {
	if !b.RewindsPosition { // the search for the position is not free
		return
	}
	if position, log := b.position(m.Partition), b.Copies[m.Partition].Entries; m.Next < position && m.Next < len(log) {
		b.Breach(p, "%s moves the position of partition %d back from event %d to %d for a late commit, so %v is next again",
			p.Node().Name(), m.Partition, position, m.Next, log[m.Next].Data.Event)
	}
}

// appends is called before a broker appends an event of a producer. A retry must not be appended, and a key has one partition.
func (b *broker) appends(p *sim.Proc, partition int, m numbered) {
	name, log := p.Node().Name(), b.Copies[partition].Entries
	if own := b.partition(Event{Key: m.Key}); b.SpreadsKeys && own != partition {
		b.Breach(p, "%s appends %v to partition %d, although other events of %s go to other partitions", name, m.Event, partition, m.Key)
	}
	if !b.RenumbersRetries && !b.SearchesRecentEvents { // the search is not free
		return
	}
	if i := slices.IndexFunc(log, func(e insync.Entry[logged]) bool { return e.Data.Event == m.Event }); i >= 0 {
		why := "it does not look that far back"
		if log[i].Data.Sequence != m.Sequence {
			why = "the retry has a new sequence number"
		}
		b.Breach(p, "%s appends %v again, although it is event %d of partition %d already: %s", name, m.Event, i+1, partition, why)
	}
}
