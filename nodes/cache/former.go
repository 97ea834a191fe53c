package cache

import "github.com/orrery-sim/orrery/nodes/kit"

// This file keeps names of earlier releases: see docs/project/upgrading.md.

// Values of the knobs strategy, eviction and placement.
//
// Deprecated: Write the values as text.
const (
	Aside           = "aside"
	ReadThrough     = "read-through"
	WriteThrough    = "write-through"
	WriteBehind     = "write-behind"
	EvictLRU        = "lru"
	EvictLFU        = "lfu"
	PlaceRing       = "ring"
	PlaceRendezvous = "rendezvous"
	PlaceModulo     = "modulo"
)

// Placement assigns keys to nodes.
//
// Deprecated: Use [kit.Placement].
type Placement interface{ Owner(key string) string }

// NewPlacement returns the placement of a kind, or a ring if the kind is unknown.
//
// Deprecated: Use [kit.Placements].
func NewPlacement(kind string, nodes []string, virtual int) Placement {
	place := kit.Placements[kind]
	if place == nil {
		place = kit.Ring
	}
	return firstOwner(place(nodes, virtual))
}

type firstOwner kit.Placement

func (f firstOwner) Owner(key string) string { return f(key, 1)[0] }
