package shard

import (
	"maps"
	"slices"
	"strings"

	"github.com/orrery-sim/orrery/sim"
)

// opens is called before clients use the new shards. Every row must be where they will look for it.
func (c *cluster) opens(p *sim.Proc, to Route) {
	for _, from := range c.names {
		for _, row := range slices.SortedFunc(maps.Values(c.servers[from].rows), func(a, b Row) int { return strings.Compare(a.Key, b.Key) }) {
			if next := c.place(row.Key, to); c.servers[next].rows[row.Key].Version < row.Version {
				c.Breach(p, "The operator lets clients use the new shards, although %s lacks %s=%v, which is still only on %s", next, row.Key, row.Value, from)
			}
		}
	}
}

// reveals is called when a shard sends a row to a client.
func (s *server) reveals(p *sim.Proc, to string, row Row) {
	if s.durable[row.Key] < row.Version {
		s.Breach(p, "%s sends %s=%v to %s before that is on its disk", s.name, row.Key, row.Value, to)
	}
}
