package dns

import (
	"fmt"

	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/sim"
)

// watch sees each plan that is applied.
func (r *registry) watch(p *sim.Proc, enactor string, plan uint64) {
	p.Chance("resolves")
	if r.Record > 0 {
		p.Chance("only-newer")
	}
	if plan < r.Record && r.Guard != "start" {
		r.around.Breach(p, "%s replaces plan %d by plan %d of %s, which is older", r.name, r.Record, plan, enactor)
	}
	if plan < r.Record && plan < r.Oldest {
		text := fmt.Sprintf("replaces plan %d by the older plan %d of %s, which is deleted: the record is empty", r.Record, plan, enactor)
		r.around.Remark(scenarios.Subject{}, scenarios.Now(p, text))
	}
	if plan < r.Record && r.reversed.plan == 0 {
		r.reversed.Earlier, r.reversed.plan, r.reversed.newer = scenarios.Now(p, ""), plan, r.Record
		r.reversed.Who = enactor
	}
	if plan < r.Oldest && r.emptied.plan == 0 {
		r.emptied.Earlier, r.emptied.plan = scenarios.Now(p, ""), plan
		r.emptied.Who = enactor
	}
}
