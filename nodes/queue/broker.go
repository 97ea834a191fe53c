package queue

import (
	"maps"
	"slices"
	"time"

	"github.com/orrery-sim/orrery/nodes/kit"
	"github.com/orrery-sim/orrery/nodes/kit/insync"
	"github.com/orrery-sim/orrery/sim"
)

// broker has copies of some partitions. The primary of the log of positions coordinates the consumers.
type broker struct {
	*cluster
	*insync.Server[logged]
	name       string
	generation uint64
	heard      map[string]time.Duration // when each consumer last joined
	members    []string
	producers  []producers // by partition
}

func (c *cluster) boot(name string) func(p *sim.Proc) {
	return func(p *sim.Proc) {
		b := &broker{cluster: c, Server: insync.Open[logged](p, c.replication), name: name, heard: map[string]time.Duration{}}
		b.producers = make([]producers, c.Partitions)
		c.brokers[name] = b
		p.Show(func() []sim.Field {
			events := 0
			for _, r := range b.Copies {
				events += len(r.Entries)
			}
			return kit.Fields("controller", b.Leads(), "events", events)
		})
		p.Serve(func(p *sim.Proc, request sim.Message) (any, error) {
			p.Work(c.Work)
			return b.handle(p, request.Body)
		})
	}
}

func (b *broker) handle(p *sim.Proc, body any) (any, error) {
	shard := b.Partitions // the log of positions
	switch m := body.(type) {
	case Produce:
		shard = b.partition(m.Event)
	case numbered:
		shard = b.partition(m.Event)
	case deadLetter:
		shard = b.deadLog()
	case Fetch:
		shard = m.Partition
	case Join, Commit:
	default:
		return b.Handle(p, body)
	}
	switch primary := b.Primary(shard); primary {
	case b.name:
	case "":
		return nil, sim.ErrUnavailable
	default:
		return sim.Call[any](p, primary, body, b.Timeout)
	}
	switch m := body.(type) {
	case Produce:
		return true, b.produce(p, shard, numbered{Event: m.Event})
	case numbered:
		return true, b.produce(p, shard, m)
	case deadLetter:
		return true, b.putAside(p, m)
	case Fetch:
		return b.fetch(p, m), nil
	case Join:
		return b.join(p, m.Consumer), nil
	case Commit:
		return true, b.commit(p, m)
	}
	return nil, sim.ErrRefused
}

// commit moves the position of the group. It refuses old consumers, and a request that a later one has overtaken.
func (b *broker) commit(p *sim.Proc, m Commit) error {
	if m.Generation != b.generation || b.generation < b.firstGeneration() {
		return errMoved
	}
	if m.Next < b.position(m.Partition) && !b.RewindsPosition {
		return errLate
	}
	b.commits(p, m)
	return b.Append(p, b.Partitions, true, logged{Record: Record{Partition: m.Partition, Next: m.Next}})
}

// position returns the position of the group in a partition.
func (b *broker) position(partition int) int {
	for _, e := range slices.Backward(b.Copies[b.Partitions].Entries) {
		if e.Data.Partition == partition {
			return e.Data.Next
		}
	}
	return 0
}

// firstGeneration is higher than all generations of earlier coordinators.
func (b *broker) firstGeneration() uint64 { return b.Shards[b.Partitions].Term << 32 }

// putAside appends an event to the dead-letter queue, once.
func (b *broker) putAside(p *sim.Proc, m deadLetter) error {
	for _, e := range b.Copies[b.deadLog()].Entries {
		if e.Data.Record == m.Record {
			return b.Append(p, b.deadLog(), true) // wait until all copies have it
		}
	}
	return b.Append(p, b.deadLog(), true, logged{Record: m.Record})
}

// fetch returns events that all copies in sync have.
func (b *broker) fetch(p *sim.Proc, m Fetch) Batch {
	r := b.Copies[m.Partition]
	end := r.Safe
	if b.ServesUnreplicated {
		end = len(r.Entries)
	}
	after := min(m.After, end)
	b.serves(p, m.Partition, after, end)
	batch := Batch{Next: min(after+b.Batch, end)}
	for _, e := range r.Entries[after:batch.Next] {
		batch.Events = append(batch.Events, e.Data.Event)
	}
	return batch
}

// join divides the partitions between the consumers that were heard of lately.
func (b *broker) join(p *sim.Proc, consumer string) Assignment {
	b.heard[consumer] = p.Elapsed()
	members := slices.DeleteFunc(slices.Sorted(maps.Keys(b.heard)), func(name string) bool { return p.Elapsed()-b.heard[name] > b.Session })
	if !slices.Equal(members, b.members) || b.generation < b.firstGeneration() {
		b.members = members
		b.generation = max(b.generation+1, b.firstGeneration())
	}
	a := Assignment{Generation: b.generation}
	for i := slices.Index(members, consumer); i < b.Partitions; i += len(members) {
		a.Partitions, a.Next = append(a.Partitions, i), append(a.Next, b.position(i))
	}
	return a
}
