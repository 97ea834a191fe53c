package chain

import (
	"cmp"
	"maps"
	"slices"

	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/scenarios/picture"
)

// shapes shows the recent blocks of all nodes, and marks those that spend the followed coin.
func shapes(sc *scenarios.Cluster, follows scenarios.Subject) []picture.Shape {
	const recent = 60 // blocks of a chain
	c, coin := of(sc), cmp.Or(follows.Value, follows.Name)
	spends := func(b Block) bool {
		return slices.ContainsFunc(b.Payments, func(m Payment) bool { return m.Coin == coin })
	}
	var tree picture.Tree
	all, lowest := map[uint64]Block{}, -1
	for _, name := range append(slices.Clone(c.names), c.attacker) {
		if n := c.nodes[name]; n != nil {
			maps.Copy(all, n.blocks)
			tree.Heads = append(tree.Heads, picture.Head{Node: name, Block: n.head.ID})
			if lowest < 0 || n.head.Height < lowest {
				lowest = n.head.Height
			}
		}
	}
	blocks := slices.SortedFunc(maps.Values(all), func(a, b Block) int {
		return cmp.Or(a.Height-b.Height, cmp.Compare(c.found[a.ID].Event, c.found[b.ID].Event), cmp.Compare(a.ID, b.ID))
	})
	from := lowest - recent
	if i := slices.IndexFunc(blocks, spends); i >= 0 {
		from = min(from, blocks[i].Height-recent)
	}
	for _, b := range blocks {
		if b.Height >= from {
			tree.Blocks = append(tree.Blocks, picture.Block{ID: b.ID, Parent: b.Parent, Items: len(b.Payments), Followed: spends(b)})
		}
	}
	return []picture.Shape{tree}
}
