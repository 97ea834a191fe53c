package outbox

import (
	"github.com/orrery-sim/orrery/nodes/kit"
	"github.com/orrery-sim/orrery/sim"
)

// index follows the database. It keeps the last value of each key, and counts its changes.
type index struct {
	*cluster
	rows    map[string]Change
	effects map[int]int  // how often each change was counted, by ID
	had     map[int]bool // by ID, which is the idempotency key
	journal *kit.Journal[Change]
}

func (c *cluster) runIndex(p *sim.Proc) {
	x := &index{cluster: c, rows: map[string]Change{}, effects: map[int]int{}, had: map[int]bool{}}
	x.journal = kit.OpenJournal(p, "index", x.add)
	if c.ForgetsKeys {
		if len(x.had) > 0 {
			c.around.Breach(p, "%s restarts and forgets which changes it has had, so it cannot recognize a repeated one", c.index)
		}
		x.had = map[int]bool{}
	}
	c.follower = x
	p.Show(func() []sim.Field { return kit.Fields("changes", len(x.effects)) })
	p.Serve(func(p *sim.Proc, request sim.Message) (any, error) {
		switch m := request.Body.(type) {
		case Read:
			return x.rows[m.Key].Value, nil
		case Apply:
			p.Sleep(x.Indexing.Sample(p.Rand("indexing")))
			for _, change := range m.Changes {
				x.apply(p, change)
			}
			x.journal.Sync(p)
			return true, nil
		}
		return nil, sim.ErrRefused
	})
}

func (x *index) apply(p *sim.Proc, c Change) {
	if x.effects[c.ID] > 0 {
		x.counts.Repeated++
	}
	if x.had[c.ID] && x.Idempotent {
		return
	}
	x.arrived(p, c)
	x.journal.Append(c)
	x.add(c)
}

func (x *index) add(c Change) {
	x.rows[c.Key] = c
	x.effects[c.ID]++
	x.had[c.ID] = true
}
