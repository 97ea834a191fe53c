package edge

import (
	"slices"

	"github.com/orrery-sim/orrery/sim"
)

// takes is called before the cloud stores what it takes from a report.
func (c *cloud) takes(p *sim.Proc, m Report, e entry) {
	t := c.known[m.Site]
	if len(e.Readings) > 0 && e.Readings[0].Number <= t.last() {
		c.around.Breach(p, "the cloud stores reading %d of %s again, although it has those up to %d", e.Readings[0].Number, m.Site, t.last())
	}
	if len(e.Readings) > 0 {
		stored := e.Readings[0]
		sent := m.Readings[slices.IndexFunc(m.Readings, func(r Reading) bool { return r.Number == stored.Number })]
		if stored.At != sent.At {
			c.around.Breach(p, "the cloud stores reading %d of %s with the time of its arrival, not that of the site", stored.Number, m.Site)
		} else if own := c.measured[m.Site][sent.Number]; c.ClosesGap && own.At != sent.At {
			c.around.Breach(p, "%s has dropped readings from its full buffer, and sends a later one under number %d", m.Site, sent.Number)
		}
	}
	if newer(t.setting, m.Setting) != newer(t.setting, e.Setting) {
		c.around.Breach(p, "the cloud ignores the newer setting %s, which an operator has made at %s, and keeps its own", m.Setting.Open, m.Site)
	}
}
