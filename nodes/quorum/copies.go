package quorum

import (
	"slices"

	"github.com/orrery-sim/orrery/checker"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/sim"
)

// copies watches from outside which servers have stored the writes in flight.
type copies struct {
	holders map[writeID][]string
	verdict scenarios.Result
}

type writeID struct {
	version
	time int64
	by   string
}

func idOf(key string, v Version) writeID { return writeID{version{key, v.Value}, v.Time, v.By} }

// follow watches a write until the caller calls stop.
func (c *copies) follow(m Put) (stop func()) {
	id := idOf(m.Key, m.Version)
	c.holders[id] = nil
	return func() { delete(c.holders, id) }
}

// acknowledges is called when a server has a write on its disk, as a replica or in place of one.
func (c *copies) acknowledges(server string, m Write) {
	for _, v := range m.Cell {
		id := idOf(m.Key, v)
		if holders, watched := c.holders[id]; watched && !slices.Contains(holders, server) {
			c.holders[id] = append(holders, server)
		}
	}
}

// demand is called when a coordinator confirms a write, which w servers must have stored.
func (c *copies) demand(p *sim.Proc, key string, v Version, w int) {
	p.Chance("write-quorum")
	if has := len(c.holders[idOf(key, v)]); has < w && c.verdict.Verdict == checker.OK {
		c.verdict = scenarios.Violated("%s confirms %s=%v, but only %d of the required %d servers have it on disk",
			p.Node().Name(), key, v.Value, has, w)
		c.verdict.Event = p.World().Events()
	}
}
