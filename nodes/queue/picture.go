package queue

import (
	"fmt"
	"slices"
	"sort"

	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/scenarios/picture"
)

// shapes shows each partition with its copies and its consumer.
func shapes(sc *scenarios.Cluster, follows scenarios.Subject) []picture.Shape {
	c := of(sc)
	var logs picture.Logs
	controller := c.controller()
	for i := range c.Partitions {
		log := picture.Log{Name: fmt.Sprint("partition ", i), Readers: []picture.Reader{{Position: uint64(c.database.next[i])}}}
		if controller != nil && len(controller.members) > 0 {
			log.Readers[0].Node = controller.members[i%len(controller.members)]
		}
		if controller != nil && c.Delivery != "exactly-once" {
			log.Readers[0].Position = uint64(controller.position(i))
		}
		for _, name := range c.names {
			if b := c.brokers[name]; b != nil && i < len(b.Shards) {
				if own, has := b.picture(i, follows); has {
					log.Copies = append(log.Copies, own)
				}
			}
		}
		logs = append(logs, log)
	}
	return []picture.Shape{logs}
}

// controller returns the broker that has assigned partitions last, or nil.
func (c *cluster) controller() (newest *broker) {
	for _, name := range c.names {
		if b := c.brokers[name]; b != nil && (newest == nil || b.generation > newest.generation) {
			newest = b
		}
	}
	return newest
}

// picture returns the broker's copy of a partition, if it has one.
func (b *broker) picture(partition int, follows scenarios.Subject) (own picture.Copy, has bool) {
	entries, shard := b.Copies[partition].Entries, b.replication.Newest().Shards[partition]
	own = picture.Copy{
		Node: b.name, Leads: b.Primary(partition) == b.name, Last: uint64(len(entries)), Committed: uint64(b.Copies[partition].Safe),
	}
	inSync := slices.Contains(shard.InSync, b.name)
	if !inSync {
		own.Note = "not in sync"
	}
	for first := 0; first < len(entries); {
		term := entries[first].Term
		own.Terms = append(own.Terms, picture.Term{Number: term, First: uint64(first + 1)})
		first += max(sort.Search(len(entries)-first, func(i int) bool { return entries[first+i].Term > term }), 1)
	}
	for i := len(entries) - 1; i >= 0 && follows.Value != "" && own.Followed == 0; i-- {
		if e := entries[i].Data; e.Key == follows.Name && e.Value.String() == follows.Value {
			own.Followed = uint64(i + 1)
		}
	}
	return own, inSync || len(entries) > 0
}
