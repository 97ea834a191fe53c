package shard

import (
	"slices"

	"github.com/orrery-sim/orrery/checker"
	"github.com/orrery-sim/orrery/nodes/kit"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/sim"
)

var regionNames = []string{"eu", "us", "asia", "africa"}

// region returns the region of a server or a row, by its number from 0. The regions take turns.
func (c *cluster) region(number int) string { return regionNames[number%c.Regions] }

// home returns the region that a row must not leave.
func (c *cluster) home(key string) string { return c.region(int(number(key))) }

// placeAtHome returns the shard of a row among the shards of its region.
func (c *cluster) placeAtHome(key string, r Route) string {
	var local []string
	for i, name := range c.names[:max(r.Shards, c.Regions)] {
		if c.region(i) == c.home(key) || c.GrowsAcrossRegions && i >= c.Shards {
			local = append(local, name)
		}
	}
	return kit.Jump(local, 0)(key, 1)[0]
}

// stores is called when a server writes a row to its journal. The label of its machine says where that is.
func (c *cluster) stores(p *sim.Proc, row Row) {
	if c.By != "region" {
		return
	}
	p.Chance("residency")
	if here, home := p.Node().Label("region"), c.home(row.Key); here != home && c.residency.Verdict == checker.OK {
		if slices.Index(c.names, p.Node().Name()) >= c.Shards {
			c.Breach(p, "%s, a new shard, takes rows of other regions, although it may only take those of its own", p.Node().Name())
		}
		c.residency = scenarios.Violated("%s in region %s stores %s=%v, which must stay in region %s",
			p.Node().Name(), here, row.Key, row.Value, home)
		c.residency.Event = p.World().Events()
	}
}
