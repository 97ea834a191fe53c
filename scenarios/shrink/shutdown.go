package shrink

import (
	"github.com/orrery-sim/orrery/faults"
	"github.com/orrery-sim/orrery/sim"
)

// The end of the fault terminate kills a program that is still shutting down. So a shorter fault or run can turn SIGTERM into
// kill -9, after which a correct program may lose data too.

// watchShutdowns returns a variable that the run sets if it ends a program between SIGTERM and its exit.
func watchShutdowns(w *sim.World, schedule faults.Schedule) (isCutShort *bool) {
	isCutShort = new(bool)
	terminates := false
	for _, f := range schedule {
		mapActs(f.Step, func(a faults.Action) faults.Action {
			terminates = terminates || a.Name == "terminate"
			return a
		})
	}
	if !terminates {
		return isCutShort // an observer slows the run down
	}
	stopping := map[string]bool{}
	w.Observe(sim.ObserverFunc(func(e *sim.Event) {
		switch e.Kind {
		case sim.KindSignal:
			stopping[e.Node] = true
		case sim.KindCrash:
			*isCutShort = *isCutShort || stopping[e.Node] && e.Text != sim.EndExited
			delete(stopping, e.Node)
		}
	}))
	return isCutShort
}
