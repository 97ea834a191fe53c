package sim

import (
	"fmt"
	"time"
)

// Continuation is the rest of a [Handler] that waits without a stack. A blocked process takes 4 KB or more, which
// adds up in a queue of 100,000 requests. A suspended one takes 400 bytes, and causes the same events.
type Continuation interface {
	// Continue is called after the wait. Like a handler, it returns the answer or suspends the process again.
	Continue(p *Proc) (any, error)
	// Killed is called instead if the process is killed while it is suspended. It replaces deferred functions.
	Killed()
}

// suspension is the state of a handler that has no stack.
type suspension struct {
	next    Continuation // nil while the handler runs
	request Message
	awaits  awaited
	work    time.Duration
	since   int64 // when the wait for a core began, or the work
}

type awaited uint8

const (
	awaitsSignal awaited = iota
	awaitsCore
	awaitsWork
)

// WorkThen is [Proc.Work] for a [Handler] that goes on with next. The handler must return at once, and its
// results are ignored.
func (p *Proc) WorkThen(d time.Duration, next Continuation) {
	p.node.use(CPUWork)
	p.willWork(d)
	s := p.suspend(next)
	s.awaits, s.work, s.since = awaitsCore, d, p.w.now
	if slice, granted := p.node.cpu.request(p); granted {
		s.awaits = awaitsWork
		p.node.cpu.begin(p, d, s.since, slice)
	}
}

// WaitThen is [Cond.Wait] for a [Handler] that goes on with next. The handler must return at once, and its
// results are ignored.
func (c *Cond) WaitThen(p *Proc, next Continuation) {
	p.willBlock("Cond.Wait")
	p.suspend(next).awaits = awaitsSignal
	c.queue.push(p)
}

func (p *Proc) suspend(next Continuation) *suspension {
	if p.serve == nil || next == nil || p.isSuspended() {
		panic(fmt.Sprintf("sim: %s: only a handler of Serve can wait with a continuation, and it must then return", callSite()))
	}
	if p.suspension == nil {
		p.suspension = &suspension{}
	}
	p.suspension.next = next
	return p.suspension
}

func (p *Proc) isSuspended() bool { return p.suspension != nil && p.suspension.next != nil }

// proceed runs a suspended process that was woken or killed.
func (p *Proc) proceed() {
	s := p.suspension
	if !p.killed && !s.advance(p) {
		return
	}
	next := s.next
	s.next = nil
	if p.killed {
		next.Killed()
		return
	}
	reply, err := next.Continue(p)
	p.answer(&s.request, reply, err)
}

// advance takes the step that the blocking call takes after a wake-up. It reports whether the wait is over.
func (s *suspension) advance(p *Proc) bool {
	c := &p.node.cpu
	switch {
	case s.awaits == awaitsSignal:
		p.wokenFrom = nil
		return true
	case s.awaits == awaitsCore:
		c.begin(p, s.work, s.since, c.leaveQueue(p))
		s.awaits, s.since = awaitsWork, p.w.now
		return false
	case c.startNextSlice(p):
		return false
	}
	c.end(p, s.work, s.since)
	return true
}

// answer sends the results of a handler, unless it is suspended.
func (p *Proc) answer(request *Message, reply any, err error) {
	switch {
	case p.isSuspended():
		p.suspension.request = *request
	case !p.killed: // a killed handler can return if it recovers from the panic
		p.w.reply(p.node, request, reply, err)
	}
}

// releaseStack lets other processes use the coroutine of a suspended one.
func (p *Proc) releaseStack() {
	p.w.freeCoroutines = append(p.w.freeCoroutines, p.co)
	p.co, p.resume, p.yield = nil, nil, nil
}
