package queue

import (
	"errors"
	"time"

	"github.com/orrery-sim/orrery/nodes/kit"
	"github.com/orrery-sim/orrery/sim"
)

var errMoved = errors.New("the partition belongs to another consumer")

// consume is a consumer: it processes events and stores the results in the database.
func (c *cluster) consume(name string) func(p *sim.Proc) {
	return func(p *sim.Proc) {
		random, processed := p.Rand("brokers"), 0
		p.Show(func() []sim.Field { return kit.Fields("processed", processed) })
		joined := p.Elapsed()
		if !c.BeatsBetweenBatches {
			p.Go("heartbeats", func(p *sim.Proc) { c.beat(p, name, &joined) })
		}
		for {
			joined = p.Elapsed()
			broker := c.names[random.IntN(len(c.names))]
			a, err := sim.Call[Assignment](p, broker, Join{name}, c.Timeout)
			idle := true
			for i, partition := range a.Partitions {
				n, err := c.process(p, broker, a.Generation, partition, a.Next[i])
				c.worked(p, p.Elapsed()-joined, err)
				if processed += n; n > 0 && err == nil {
					idle = false
				}
			}
			if err != nil || idle {
				p.Sleep(c.Poll)
			}
		}
	}
}

// beat keeps a busy consumer in its group. Otherwise a long batch would cost it the partition, and the next owner would
// fail at the same batch. Joined is when the consumer last asked for partitions.
func (c *cluster) beat(p *sim.Proc, name string, joined *time.Duration) {
	for interval := c.Session / 4; ; {
		p.Sleep(interval)
		if p.Elapsed()-*joined >= interval {
			p.Go("heartbeat", func(p *sim.Proc) {
				_, _ = sim.Call[Assignment](p, sim.Pick(p.Rand("heartbeats"), c.names), Join{name}, c.Timeout)
			})
		}
	}
}

// process takes the next batch of a partition. The order of its steps decides what a crash leads to.
func (c *cluster) process(p *sim.Proc, broker string, generation uint64, partition, after int) (int, error) {
	if c.Delivery == "exactly-once" { // the database knows the position
		var err error
		if after, err = sim.Call[int](p, databaseName, Store{Partition: partition, After: -1}, c.Timeout); err != nil {
			return 0, err
		}
	}
	batch, err := sim.Call[Batch](p, broker, Fetch{partition, after}, c.Timeout)
	if err != nil || len(batch.Events) == 0 {
		return 0, err
	}
	commit := func() error {
		_, err := sim.Call[bool](p, broker, Commit{generation, partition, batch.Next}, c.Timeout)
		return err
	}
	if c.Delivery == "at-most-once" {
		if err := commit(); err != nil {
			return 0, err
		}
	}
	batch = c.work(p, broker, partition, after, batch.Events)
	if c.handle == nil {
		if _, err := sim.Call[int](p, databaseName, Store{partition, after, batch}, c.Timeout); err != nil {
			return 0, err
		}
	}
	if c.Delivery == "at-least-once" {
		err = commit()
	}
	return batch.Next - after, err
}

// work processes the events after a position until one fails. It returns those that have a result, and the position at
// which to go on. That is behind a dead letter only when the dead-letter queue has it.
func (c *cluster) work(p *sim.Proc, broker string, partition, after int, events []Event) Batch {
	done := Batch{Next: after}
	for _, e := range events {
		ok := c.event(p, e)
		if !ok && (!c.DeadLetters || !c.poisoned(e)) {
			c.fails(p, e, partition)
			break // if a handler is unavailable, the event is not to blame
		}
		for attempts := 1; !ok && attempts < c.MaxAttempts; attempts++ {
			ok = c.event(p, e)
		}
		if !ok {
			if _, err := sim.Call[bool](p, broker, deadLetter{Record{e, partition, done.Next + 1}}, c.Timeout); err != nil {
				break
			}
		}
		if ok || c.StoresDeadLetters {
			c.keeps(p, e, ok)
			done.Events = append(done.Events, e)
		}
		done.Next++
	}
	return done
}

// poisoned reports whether an event fails whenever it is tried.
func (c *cluster) poisoned(e Event) bool {
	return c.Poison > 0 && kit.Hash(e.Value.String())%c.Poison == 0
}

// event processes an event. It returns false if that failed.
func (c *cluster) event(p *sim.Proc, e Event) bool {
	p.Work(c.Process)
	if c.poisoned(e) {
		return false
	}
	if c.handle != nil {
		if c.handle(p, e) != nil {
			return false
		}
		c.database.apply(e)
	}
	return true
}

// database has the results of all events.
type database struct {
	effects map[Event]int // how often each event had an effect
	next    map[int]int   // position by partition
	order   []Event       // by their first effects
}

func (c *cluster) store(p *sim.Proc) {
	d := newDatabase()
	c.database = d
	journal := kit.OpenJournal(p, "results", d.add)
	p.Serve(func(p *sim.Proc, request sim.Message) (any, error) {
		m, ok := request.Body.(Store)
		switch {
		case !ok:
			return nil, sim.ErrRefused
		case m.After < 0 || c.Delivery == "exactly-once" && m.After != d.next[m.Partition] && !c.TrustsOldConsumers:
			return d.next[m.Partition], nil
		}
		c.accepts(p, request.From, m)
		d.add(m)
		journal.Append(m)
		journal.Sync(p)
		return m.Next, nil
	})
}

func newDatabase() *database { return &database{effects: map[Event]int{}, next: map[int]int{}} }

func (d *database) apply(e Event) {
	if d.effects[e]++; d.effects[e] == 1 {
		d.order = append(d.order, e)
	}
}

func (d *database) add(m Store) {
	for _, e := range m.Events {
		d.apply(e)
	}
	d.next[m.Partition] = m.Next
}
