package sim

import (
	"fmt"
	"math"
	"time"
)

// The low word of a key orders events that are due at the same virtual time: first by class,
// then by a seeded permutation of their sequence numbers. Running them in the order in which
// they were scheduled would hide races on every seed. The low bits are the slot of the event in World.slab.
const (
	slotBits  = 28
	orderBits = 33
	slotMask  = 1<<slotBits - 1
)

// Classes of events. At the same virtual time, class 0 comes first.
const (
	classAct    = 0 // functions scheduled by World.At
	classNormal = 1
)

// todo says what the event loop does when an event is due.
type todo uint8

const (
	doStart      todo = iota // start a process
	doWake                   // wake a process
	doTimer                  // call the function of a timer
	doDeliver                // a message arrives
	doResend                 // a request or reply that was lost is sent again
	doDeliverNow             // a message that arrived while the node was paused is delivered
	doAct                    // call a function scheduled by World.At; body is an *act
	doFire                   // call body.fire
)

// pending is a scheduled event. It has the size of a cache line.
type pending struct {
	key         uint64 // low word of its key; 0 if the slot is free
	cause       uint64
	kind        todo
	flags       uint8
	port        uint16
	incarnation uint32
	from, to    int32 // node ids
	arg         uint64
	proc        *Proc
	body        any
}

// A firer is a part of the kernel, such as a disk or a stream, that schedules its next step.
type firer interface{ fire(w *World, arg uint64) }

// schedule adds an event to the queue. It returns the low word of its key, for cancel.
func (w *World) schedule(at int64, class uint64, e *pending) uint64 {
	if class == classNormal {
		queued := w.enqueue(at)
		e.key = queued.key
		*queued = *e
		return e.key
	}
	slot := w.slot()
	w.acts++ // counted separately, so that they do not change the order of other events
	e.key = class<<(slotBits+orderBits) | w.acts<<slotBits | uint64(slot)
	w.slab[slot] = *e
	w.queue.push(key{at, e.key})
	return e.key
}

// enqueue schedules an event of the normal class. The caller must set the other fields,
// because the slot can still hold values of an earlier event.
func (w *World) enqueue(at int64) *pending {
	if at < w.now {
		panic("sim: event in the past")
	}
	slot := w.slot()
	w.seq++
	e := &w.slab[slot]
	e.key = classNormal<<(slotBits+orderBits) | w.order.order(w.seq)<<slotBits | uint64(slot)
	w.queue.push(key{at, e.key})
	return e
}

// slot returns a free slot of the slab.
func (w *World) slot() int32 {
	slot := w.free
	if slot < 0 {
		if len(w.slab) > slotMask {
			panic("sim: more than 268 million events are pending")
		}
		w.slab = append(w.slab, pending{})
		return int32(len(w.slab) - 1)
	}
	w.free = int32(w.slab[slot].arg)
	return slot
}

// after schedules an event of the normal class at d from now. Its cause is the current event.
func (w *World) after(d time.Duration, e *pending) uint64 {
	e.cause = w.cause
	return w.schedule(w.in(d), classNormal, e)
}

// in returns the virtual time d from now, or the latest possible time if that overflows.
func (w *World) in(d time.Duration) int64 {
	at := w.now + int64(d)
	if at < w.now {
		return math.MaxInt64
	}
	return at
}

// wakeAfter schedules p to wake up at d from now.
func (w *World) wakeAfter(d time.Duration, p *Proc) {
	e := w.enqueue(w.in(d))
	e.cause, e.kind, e.proc = w.cause, doWake, p
	p.wake = e.key
}

// fireAfter schedules a call of f.fire(w, arg) at d from now.
func (w *World) fireAfter(d time.Duration, f firer, arg uint64) uint64 {
	return w.after(d, &pending{kind: doFire, arg: arg, body: f})
}

// cancel removes a scheduled event. Its key stays in the queue until it comes first, or until
// more than half of the keys are dead. Nearly all timeouts are cancelled, and removing each
// key at once would cost more.
func (w *World) cancel(k uint64) {
	if k == 0 || w.slab[k&slotMask].key != k {
		return
	}
	w.release(int32(k & slotMask))
	w.dead++
	if w.dead > 64 && w.dead > w.queue.len()/2 {
		w.queue.remove(func(k key) bool { return w.slab[k.lo&slotMask].key != k.lo })
		w.dead = 0
	}
}

// release adds a slot to the list of free slots.
func (w *World) release(slot int32) {
	e := &w.slab[slot]
	e.key, e.proc, e.body = 0, nil, nil
	e.arg = uint64(int64(w.free))
	w.free = slot
}

// advance handles the next event. It returns false if none is due by limit. If the event
// lets a process continue, the caller must resume that process.
func (w *World) advance(limit int64) (p *Proc, ok bool) {
	for {
		if len(w.queue.heap)-w.dead >= prefetchFrom && len(w.queue.ahead) == 0 {
			w.prefetch()
		}
		k, ok := w.queue.pop(limit)
		if !ok {
			return nil, false
		}
		e := &w.slab[k.lo&slotMask]
		if e.key != k.lo { // cancelled
			w.dead--
			continue
		}
		w.now = k.at
		if e.kind == doWake {
			p, cause := e.proc, e.cause
			w.release(int32(k.lo & slotMask))
			return w.wakeUp(p, cause), true
		}
		if p := w.directReceiver(e); p != nil {
			p.node.hear(e.from, 0)
			w.cause = w.hashEvent(eventWord(KindDeliver, e.to, e.from), e.cause, 0)
			p.list.remove(p)
			p.message.set(w, e)
			w.release(int32(k.lo & slotMask))
			return p, true
		}
		event := *e
		w.release(int32(k.lo & slotMask))
		return w.dispatch(&event), true
	}
}

// wakeUp returns the process to resume, or nil if its node is paused.
func (w *World) wakeUp(p *Proc, cause uint64) *Proc {
	p.wake = 0
	n := p.node
	if n.paused {
		n.postpone(pending{kind: doWake, cause: cause, proc: p})
		return nil
	}
	w.cause = w.hashEvent(eventWord(KindWake, n.id, -1), cause, 0)
	if len(w.observers) != 0 {
		w.running = p
		f := fact{kind: KindWake, node: n, cause: cause, text: p.blocked, since: p.since, call: p.calling}
		if p.calling != 0 {
			f.peer = w.nodes[p.callee]
		}
		w.notifyObservers(&f)
		w.running = nil
	}
	return p
}

// dispatch handles an event other than doWake. It returns the process to resume, if any.
func (w *World) dispatch(e *pending) *Proc {
	switch e.kind {
	case doDeliver, doDeliverNow:
		return w.arrive(e)
	case doResend:
		w.resend(e)
	case doStart:
		return w.start(e)
	case doTimer:
		w.fireTimer(e)
	case doAct:
		a := e.body.(*act)
		w.cause = w.emit(&fact{kind: KindAct, cause: e.cause, sum: hashString(a.text), text: a.text})
		a.f()
	case doFire:
		w.cause = e.cause
		e.body.(firer).fire(w, e.arg)
	}
	return nil
}

// loop handles events until the virtual time limit, until event number upTo, until done
// returns true, or until the run ends.
func (w *World) loop(limit int64, upTo uint64, done func() bool) {
	for w.ended == nil && w.number < upTo {
		p, ok := w.advance(limit)
		if !ok {
			if w.deadlocked() {
				w.deadlock()
			}
			if w.ended == nil && limit != math.MaxInt64 {
				w.now = limit
			}
			return
		}
		if p != nil { // resumeProc, inlined by hand: after a switch of stacks, the CPU mispredicts each return
			before, goroutine := w.running, w.goroutine
			w.enter(p)
			p.resume()
			w.leave(p, before, goroutine)
		}
		w.cause = 0
		w.progress()
		if w.now != w.instantAt {
			w.instantAt, w.instant = w.now, 0
		} else if w.instant++; w.instant > w.config.InstantLimit {
			w.livelock(fmt.Sprintf("%d events at %v without time passing", w.instant, w.Now()))
		}
		if w.steps++; w.steps > w.config.InstantLimit && w.steps > instantLimit {
			if past := w.now - w.stepsAt; past < crawl {
				w.livelock(fmt.Sprintf("%d events in %v", w.steps, time.Duration(past)))
			}
			w.steps, w.stepsAt = 0, w.now
		}
		if w.steps&(waitingInterval-1) == 0 {
			w.checkWaiting()
		}
		if len(w.invariants) != 0 && w.ended == nil {
			w.checkInvariants()
		}
		if done != nil && done() {
			return
		}
	}
}

// Run lets d of virtual time pass and returns an outcome with status ok. If the run ends
// earlier, because a check failed, simulated code panicked or all clients are stuck, it
// returns that outcome. [World.Ended] says which runs can continue.
func (w *World) Run(d time.Duration) Outcome {
	if d < 0 {
		panic(fmt.Sprintf("sim: Run(%v): the duration must not be negative", d))
	}
	if w.hasEnded() { // first, because a hung world must not be read
		return *w.ended
	}
	return w.drive(w.now+int64(d), ^uint64(0), nil)
}

// RunUntil lets time pass until done returns true. It calls done after every event. If that
// does not happen within d of virtual time, the status of the outcome is stuck.
func (w *World) RunUntil(done func() bool, d time.Duration) Outcome {
	if d < 0 {
		panic(fmt.Sprintf("sim: RunUntil(%v): the duration must not be negative", d))
	}
	if w.hasEnded() || done() {
		return w.outcome()
	}
	met := false
	out := w.drive(w.now+int64(d), ^uint64(0), func() bool { met = done(); return met })
	if out.OK() && !met {
		return Outcome{
			Status: Stuck, Event: w.number, At: w.Now(),
			Reason: fmt.Sprintf("the condition was not met within %v", d),
		}
	}
	return out
}

// RunTo runs until the event with this number has happened, or until no event is left. A process
// that is running then continues until it blocks, so a few more events can happen.
func (w *World) RunTo(event uint64) Outcome {
	return w.drive(math.MaxInt64, event, nil)
}

// Step handles the next scheduled event, whenever it is due. It returns false if there is
// none.
func (w *World) Step() bool {
	if w.hasEnded() {
		return false
	}
	before := w.number
	w.drive(math.MaxInt64, before+1, nil)
	return w.number != before
}

func (w *World) outcome() Outcome {
	if w.ended != nil {
		return *w.ended
	}
	return Outcome{Event: w.number, At: w.Now()}
}

// crawl is the virtual time in which instantLimit events are a livelock, as if it did not pass at all. A
// process that sleeps for a nanosecond in a loop would otherwise run for hours.
const crawl = int64(10 * time.Millisecond)

func (w *World) livelock(what string) {
	o := Outcome{Status: Stuck, Reason: "livelock: " + what}
	if p := w.lastRun; p != nil && p.node != nil {
		o.Node, o.Proc = p.node.name, p.name
	}
	w.end(o)
}
