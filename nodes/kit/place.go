package kit

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
)

// Placement returns the n nodes that hold a key, the owner first, or all nodes if there are
// fewer. It depends only on the names of the nodes, so all clients with the same list of
// nodes agree, without messages.
type Placement func(key string, n int) []string

// Placements are the ways to place keys on nodes, by name. The second argument is the number
// of virtual nodes per node, which only the ring has.
var Placements = map[string]func(nodes []string, virtual int) Placement{
	"ring": Ring, "rendezvous": Rendezvous, "jump": Jump, "modulo": Modulo,
}

// Ring is consistent hashing (Karger et al., STOC 1997). Every node has a number of points on
// a circle of hashes, and a key belongs to the first nodes clockwise from its own hash. When
// a node leaves, only its keys move. With v points each, the share of a node deviates from
// the mean by about 1/sqrt(v).
func Ring(nodes []string, virtual int) Placement {
	if virtual < 1 && len(nodes) > 0 {
		panic(fmt.Sprintf("kit: a ring with %d points per node, expected at least 1", virtual))
	}
	type point struct {
		at   uint64
		node string
	}
	var ring []point
	for _, node := range nodes {
		for i := range virtual {
			ring = append(ring, point{Hash(node + "#" + strconv.Itoa(i)), node})
		}
	}
	slices.SortFunc(ring, func(a, b point) int { return cmp.Or(cmp.Compare(a.at, b.at), cmp.Compare(a.node, b.node)) })
	return func(key string, n int) []string {
		owners := make([]string, 0, min(n, len(nodes)))
		first, _ := slices.BinarySearchFunc(ring, Hash(key), func(p point, at uint64) int { return cmp.Compare(p.at, at) })
		for i := 0; i < len(ring) && len(owners) < cap(owners); i++ {
			if node := ring[(first+i)%len(ring)].node; !slices.Contains(owners, node) {
				owners = append(owners, node)
			}
		}
		return owners
	}
}

// Rendezvous gives every pair of node and key a weight; the heaviest nodes hold the key
// (Thaler and Ravishankar, IEEE/ACM Transactions on Networking 6(1), 1998). When a node
// leaves, only its keys move, spread over all others.
func Rendezvous(nodes []string, _ int) Placement {
	return func(key string, n int) []string {
		hash := Hash(key)
		byWeight := slices.Clone(nodes)
		slices.SortFunc(byWeight, func(a, b string) int {
			return cmp.Or(cmp.Compare(mix(Hash(b)^hash), mix(Hash(a)^hash)), cmp.Compare(a, b))
		})
		return byWeight[:min(n, len(nodes))]
	}
}

// Jump is jump consistent hashing (Lamping and Veach, "A Fast, Minimal Memory, Consistent Hash
// Algorithm", 2014). It needs no table and balances well, but only the last node can be added
// or removed cheaply.
func Jump(nodes []string, _ int) Placement {
	return func(key string, n int) []string { return from(nodes, jump(Hash(key), len(nodes)), n) }
}

func jump(key uint64, buckets int) int {
	at, next := int64(-1), int64(0)
	for next < int64(buckets) {
		at = next
		key = key*2862933555777941757 + 1
		next = int64(float64(at+1) * (float64(int64(1)<<31) / float64(key>>33+1)))
	}
	return int(at)
}

// Modulo places a key by its hash modulo the number of nodes. When a node leaves, nearly all
// keys move.
func Modulo(nodes []string, _ int) Placement {
	return func(key string, n int) []string { return from(nodes, int(Hash(key)%uint64(max(len(nodes), 1))), n) }
}

// from returns n nodes in order, beginning with one of them.
func from(nodes []string, first, n int) []string {
	owners := make([]string, min(n, len(nodes)))
	for i := range owners {
		owners[i] = nodes[(first+i)%len(nodes)]
	}
	return owners
}

// Hash is FNV-1a (Fowler, Noll and Vo) with its bits mixed: alone, it puts names that differ
// only in their last letter close together.
func Hash(text string) uint64 {
	h := uint64(0xcbf29ce484222325)
	for i := range len(text) {
		h = (h ^ uint64(text[i])) * 0x100000001b3
	}
	return mix(h)
}

// mix is the finalizer of SplitMix64 (Steele, Lea and Flood, OOPSLA 2014).
func mix(x uint64) uint64 {
	x = (x ^ x>>30) * 0xbf58476d1ce4e5b9
	x = (x ^ x>>27) * 0x94d049bb133111eb
	return x ^ x>>31
}
