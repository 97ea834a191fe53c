package schema

import (
	"fmt"
	"maps"
	"slices"

	"github.com/orrery-sim/orrery/checker"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/sim"
)

// fact is a value as it is in the database. No two writes store the same one.
type fact struct {
	document, field string
	stored          checker.Value
}

// meaning is what a client wanted to write.
type meaning struct {
	value checker.Value
	at    scenarios.Earlier
}

// writes is called before an application writes a field.
func (c *cluster) writes(p *sim.Proc, f fact, value checker.Value) {
	c.written[f] = meaning{value, scenarios.Now(p, fmt.Sprintf("sets the %s of document %s to %v", f.field, f.document, value))}
}

// reads is called when an application has read a field.
func (c *cluster) reads(p *sim.Proc, f fact, value checker.Value) {
	m, ok := c.written[f]
	if !ok {
		return
	}
	p.Chance("understood")
	if m.value != value {
		if unit(f.stored, value) != unit(f.stored, m.value) {
			c.around.Breach(p, "%s takes the stored %s %v for %s, although %s has stored it in %s",
				p.Node().Name(), f.field, f.stored, unit(f.stored, value), m.at.Who, unit(f.stored, m.value))
		}
		p.Fail("understood", "%s reads the %s %v in document %s, but %s meant %v at %v", p.Node().Name(), f.field, value, f.document, m.at.Who, m.value, m.at)
	}
}

// unit returns the unit of a stored amount that stands for some euros.
func unit(stored, euros checker.Value) string {
	if stored == euros {
		return "euros"
	}
	return "cents"
}

// replaces is called when the database replaces a document for an application. It must be the one that the application has read.
func (c *cluster) replaces(p *sim.Proc, application string, before, after Document) {
	if after.Revision != before.Revision+1 {
		c.around.Breach(p, "%s replaces revision %d of document %s for %s, which has only read revision %d and overwrites what came since then",
			c.database, before.Revision, after.Name, application, after.Revision-1)
	}
}

// compare is called when an application replaces a document.
func (c *cluster) compare(p *sim.Proc, application string, before, after Document) {
	for _, field := range slices.Sorted(maps.Keys(before.Fields)) {
		p.Chance("kept")
		if _, kept := after.Fields[field]; !kept {
			m := c.written[fact{before.Name, field, before.Fields[field]}]
			p.Fail("kept", "%s removes the %s %v of document %s, which %s had set at %v", application, field, m.value, before.Name, m.at.Who, m.at)
		}
	}
}
