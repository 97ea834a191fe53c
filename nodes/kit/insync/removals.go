package insync

import (
	"github.com/orrery-sim/orrery/checker"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/sim"
)

func (c *Config[E]) remember(p *sim.Proc, removed []E) {
	for _, data := range removed {
		c.removed[data] = scenarios.Now(p, "")
	}
}

// Judge returns the verdict of a check: no acknowledged entry is lost. The verdict names the server that removed a lost
// entry. The parameter all is the number of acknowledged entries, and data returns the entry of an operation.
func (c *Config[E]) Judge(lost []checker.Operation, all int, data func(op checker.Operation) E) scenarios.Result {
	for _, op := range lost {
		if at, known := c.removed[data(op)]; known {
			res := scenarios.Violated("%s removes the acknowledged %v at %s: %d of %d are lost", at.Who, op, at, len(lost), all)
			res.Event = at.Event
			return res
		}
	}
	if len(lost) > 0 {
		return scenarios.ViolatedBy(lost[0], "%d of %d acknowledged writes are lost", len(lost), all)
	}
	return scenarios.Result{Verdict: checker.OK}.Counted(all, "acknowledged write")
}
