package sim

// Moment names this place in the code, so that faults can strike exactly here:
//
//	p.Moment("flushed")                    // in the server
//	after n1 reaches flushed: crash n1     // in a scenario
//
// Dense storms aim at named moments by themselves. The name should be one word. If the node
// crashes here, Moment does not return. Without a fault it adds no event, so the run stays the same.
func (p *Proc) Moment(name string) {
	if name == "" {
		panic("sim: Moment: the name is empty")
	}
	p.mustBeRunning().passMoment("reach", name)
}

// OnMoment calls f in the middle of a node's code, where no event may be. Package faults uses it. The verb is
//
//   - reach, for [Proc.Moment];
//   - log, with the line as name;
//   - create, read, write, append, truncate, rename, remove or sync, after such a disk operation has succeeded.
//
// Functions that f schedules with [World.At] for the current time run before the code continues. If they
// stop the node, the code ends there. If they pause it, a process waits there, and a handler finishes first.
// Otherwise f must not change the world. The returned function removes f.
func (w *World) OnMoment(f func(n *Node, verb, name string)) (remove func()) {
	return w.Observe(momentObserver(f))
}

// momentObserver is an observer that wants moments instead of events.
type momentObserver func(n *Node, verb, name string)

func (momentObserver) Event(*Event) {}

func (p *Proc) passMoment(verb, name string) {
	w := p.w
	if len(w.observers) == 0 || p.killed || p.crashed() {
		return
	}
	before := w.acts
	for _, o := range w.observers {
		if f, ok := (*o).(momentObserver); ok {
			f(p.node, verb, name)
		}
	}
	if w.acts == before {
		return
	}
	w.runDueActs()
	switch {
	case p.handler && p.crashed():
		p.unwound = true
		panic(unwinding{}) // see loopUntilCrash
	case p.killed:
		p.unwind()
	case p.node.paused && !p.handler:
		p.willBlock("a pause")
		p.node.postpone(pending{kind: doWake, cause: w.cause, proc: p})
		p.park()
	}
}

// runDueActs calls the functions that are scheduled for now, as if no process ran.
func (w *World) runDueActs() {
	running, cause := w.running, w.cause
	w.running = nil
	for {
		k, ok := w.queue.pop(w.now)
		if !ok {
			break
		}
		e := w.slab[k.lo&slotMask]
		if e.key != k.lo { // cancelled
			w.dead--
			continue
		}
		if e.kind != doAct {
			w.queue.push(k)
			break
		}
		w.release(int32(k.lo & slotMask))
		w.dispatch(&e)
	}
	w.running, w.cause = running, cause
}

// loopUntilCrash is loop. It reports whether it returned early, because a fault stopped a node within a handler.
// Handlers run on the stack of the loop, and a recover around each of them would slow down all runs.
func (w *World) loopUntilCrash(limit int64, upTo uint64, done func() bool) (crashed bool) {
	defer func() {
		if w.running != nil && w.running.handler && w.running.unwound {
			_ = recover()
			w.running, w.cause, crashed = nil, 0, true
		}
	}()
	w.loop(limit, upTo, done)
	return false
}
