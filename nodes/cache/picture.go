package cache

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"github.com/orrery-sim/orrery/nodes/kit"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/scenarios/picture"
)

// shapes shows the first keys, which are the most popular ones: where clients look for each, and whether it is there and fresh.
func shapes(sc *scenarios.Cluster, follows scenarios.Subject) []picture.Shape {
	t := of(sc)
	p := picture.Placement{Ring: t.Placement == "ring"}
	keys, owners := t.shownKeys(follows.Name), t.owners()
	for _, key := range keys {
		p.Pieces = append(p.Pieces, picture.Piece{Name: key, Followed: key == follows.Name})
	}
	for _, name := range t.Servers() {
		h := picture.Holder{Node: name}
		if n := t.nodes[name]; n != nil {
			h.Note = fmt.Sprint(len(n.memory.entries), " keys")
			for _, key := range keys {
				h.Has = append(h.Has, n.holding(key, slices.Contains(owners(key, 1), name)))
			}
		}
		p.Holders = append(p.Holders, h)
	}
	return []picture.Shape{p}
}

// shownKeys returns the followed key and the first ones that are in use, in the order of their hashes.
func (t *Tier) shownKeys(followed string) (keys []string) {
	const most = 24
	used := func(key string) bool {
		cached := func(name string) bool { return t.nodes[name] != nil && t.nodes[name].memory.entries[key] != nil }
		return t.db != nil && t.db.rows[key].Key != "" || slices.ContainsFunc(t.Servers(), cached)
	}
	for i := most - 1; i >= 0; i-- {
		if key := fmt.Sprint("k", i); len(keys) > 0 || used(key) {
			keys = append(keys, key)
		}
	}
	if followed != "" && !slices.Contains(keys, followed) {
		keys = append(keys, followed)
	}
	slices.SortFunc(keys, func(a, b string) int { return cmp.Compare(kit.Hash(a), kit.Hash(b)) })
	return keys
}

// owners returns the placement of the client that has ejected the most nodes.
func (t *Tier) owners() kit.Placement {
	var chosen *Client
	for _, name := range slices.Sorted(maps.Keys(t.clients)) {
		if c := t.clients[name]; c.owners != nil && (chosen == nil || len(c.rotation) < len(chosen.rotation)) {
			chosen = c
		}
	}
	if chosen == nil {
		return t.place(t.Servers())
	}
	return chosen.owners
}

func (n *node) holding(key string, owns bool) picture.Holding {
	e := n.memory.entries[key]
	_, unflushed := n.queue[key]
	switch cached := e != nil && !e.deleted && (e.expires == 0 || n.World().Now()-e.since < n.TTL); {
	case !cached && owns:
		return picture.Lost
	case !cached:
		return picture.Absent
	case n.db != nil && !unflushed && e.row.Value != n.db.row(key).Value:
		return picture.Behind
	case owns:
		return picture.Owner
	}
	return picture.Replica
}
