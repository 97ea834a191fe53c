package app

import (
	"time"

	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/sim"
)

// instance is a running copy of a serverless function.
type instance struct {
	idleSince time.Duration

	working int // for the checks: its requests, and the start of the last one
	began   scenarios.Earlier
}

// takeInstance waits for an instance of a serverless function. It does nothing in other services.
// The instance that was used last is used again, so the others can end.
func (t *task) takeInstance(p *sim.Proc) {
	if t.ColdStart.Mean() == 0 {
		return
	}
	for len(t.idle) > 0 && p.Elapsed()-t.idle[0].idleSince > t.KeepWarm {
		t.idle = t.idle[1:]
	}
	if t.busy++; t.busy > 1 {
		p.Chance(oneAtATime)
	}
	if n := len(t.idle); n > 0 {
		t.instance, t.idle = t.idle[n-1], t.idle[:n-1]
	} else {
		t.stats.Cold++
		p.Sleep(t.ColdStart.Sample(t.rand))
		t.instance = &instance{}
		if t.InstanceIdleAtStart {
			t.offer(p, t.instance)
		}
	}
	if t.instance.working++; t.instance.working > 1 {
		t.fail(p, oneAtATime, "%s gives %s to an instance that has worked on another request since %v",
			p.Node().Name(), t.request.name, t.instance.began)
	}
	t.instance.began = scenarios.Now(p, "gives "+t.request.name+" to an instance")
}

// returnInstance ends the work of a request in its instance.
func (t *task) returnInstance(p *sim.Proc) {
	t.busy--
	t.instance.working--
	t.offer(p, t.instance)
}

func (s *server) offer(p *sim.Proc, i *instance) {
	i.idleSince = p.Elapsed()
	s.idle = append(s.idle, i)
}
