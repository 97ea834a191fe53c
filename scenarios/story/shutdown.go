package story

import "github.com/orrery-sim/orrery/sim"

// sigterm returns the signal after which a program was shutting down when it ended, or nil.
func (t *telling) sigterm(end *sim.Event) *sim.Event {
	e := t.find(end.Number, 1, func(e *sim.Event) bool {
		return e.Node == end.Node && (e.Kind == sim.KindSignal || e.Kind == sim.KindBoot)
	})
	if e == nil || e.Kind != sim.KindSignal {
		return nil
	}
	return e
}

// shutsDown reports whether the next end of a program is an exit for which it took its time after SIGTERM. Such a program
// could save all that it had.
func (t *telling) shutsDown(node string, from uint64) bool {
	end := t.findCrash(node, from, t.end)
	if end == nil || end.Text != sim.EndExited {
		return false
	}
	signal := t.sigterm(end)
	return signal != nil && signal.At < end.At
}

// cutShort tells of the first program that is killed during its shutdown. A loss after that is no fault of the shutdown.
func (t *telling) cutShort(from uint64) {
	killed := t.find(from, t.end, func(e *sim.Event) bool {
		return e.Kind == sim.KindCrash && e.Text == sim.EndKilled && t.sigterm(e) != nil
	})
	if killed != nil {
		t.say(94, killed.Number, nil, "%s is killed before it has finished its shutdown.", killed.Node)
	}
}
