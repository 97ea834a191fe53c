package quorum

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/orrery-sim/orrery/nodes/kit"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/scenarios/picture"
)

// shapes shows the first keys in the order of the ring, and which replicas lack their newest version.
func shapes(sc *scenarios.Cluster, follows scenarios.Subject) []picture.Shape {
	c := of(sc)
	ring := picture.Placement{Ring: true}
	keys := c.shownKeys(follows.Name)
	for _, name := range c.names {
		h := picture.Holder{Node: name, Has: make([]picture.Holding, len(keys))}
		if s := c.servers[name]; s != nil && s.hinted() > 0 {
			h.Note = fmt.Sprint("hints: ", s.hinted())
		}
		ring.Holders = append(ring.Holders, h)
	}
	for i, key := range keys {
		ring.Pieces = append(ring.Pieces, picture.Piece{Name: key, Followed: key == follows.Name})
		newest := c.everywhere(key)
		for rank, name := range c.replicas(key) {
			has := &ring.Holders[slices.Index(c.names, name)].Has[i]
			switch own := c.servers[name].cells[key]; {
			case len(own) == 0 && !newest.newest().Value.IsNil(): // a forgotten tombstone is no loss
				*has = picture.Lost
			case len(own) > 0 && (len(own) != len(newest) || newest.newest().after(own.newest()) || len(own.elements()) != len(newest.elements())):
				*has = picture.Behind
			case rank == 0:
				*has = picture.Owner
			default:
				*has = picture.Replica
			}
		}
	}
	return []picture.Shape{ring}
}

// shownKeys returns the followed key and those with the lowest numbers. There are none until all servers have started.
func (c *cluster) shownKeys(followed string) []string {
	const most = 20
	if len(c.servers) < len(c.names) {
		return nil
	}
	var keys []string
	for _, name := range c.names {
		keys = slices.AppendSeq(keys, maps.Keys(c.servers[name].cells)) // order-free: sorted below
	}
	slices.SortFunc(keys, func(a, b string) int { return cmp.Or(len(a)-len(b), strings.Compare(a, b)) })
	keys = slices.Compact(keys)
	if keys = keys[:min(len(keys), most)]; followed != "" && !slices.Contains(keys, followed) {
		keys = append(keys, followed)
	}
	slices.SortFunc(keys, func(a, b string) int { return cmp.Compare(kit.Hash(a), kit.Hash(b)) })
	return keys
}
