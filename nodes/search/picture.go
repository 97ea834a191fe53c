package search

import (
	"fmt"
	"slices"

	"github.com/orrery-sim/orrery/nodes/kit"
	"github.com/orrery-sim/orrery/nodes/kit/insync"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/scenarios/picture"
)

// shapes shows the copies of each shard. Every server that takes itself for the primary is an owner, so a split brain has two.
func shapes(sc *scenarios.Cluster, follows scenarios.Subject) []picture.Shape {
	c := of(sc)
	var p picture.Placement
	for i := range c.Shards {
		followed := follows.Value != "" && kit.Hash(follows.Value)%uint64(c.Shards) == uint64(i)
		p.Pieces = append(p.Pieces, picture.Piece{Name: fmt.Sprint("shard ", i), Followed: followed})
	}
	for _, name := range c.names {
		h := picture.Holder{Node: name}
		if s := c.servers[name]; s != nil {
			for i, shard := range c.replication.Newest().Shards {
				h.Has = append(h.Has, s.holding(i, shard))
			}
			if s.Leads() {
				h.Note = "master"
			}
		}
		p.Holders = append(p.Holders, h)
	}
	return []picture.Shape{p}
}

func (s *server) holding(index int, newest insync.Shard) picture.Holding {
	switch {
	case s.Primary(index) == s.name:
		return picture.Owner
	case slices.Contains(newest.InSync, s.name):
		return picture.Replica
	case slices.Contains(newest.Joining, s.name) || len(s.Copies[index].Entries) > 0:
		return picture.Behind
	}
	return picture.Absent
}
