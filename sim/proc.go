package sim

import (
	"fmt"
	"iter"
	"runtime"
	"runtime/debug"
	"time"
)

// Proc is a process: straight-line code on a node, with calls that block. Exactly one
// process runs at a time, so the code between two blocking calls is atomic.
//
// Use only the Proc passed to the current function. On any other Proc, every method that
// has an effect panics. A Proc whose process has ended has no node.
//
// Handlers and timer functions also get a Proc. On it, methods that block panic.
type Proc struct {
	// The fields that most events use come first, to share cache lines.
	w         *World
	node      *Node
	wake      uint64 // key of the scheduled event that wakes it; 0 if none
	resume    func() (struct{}, bool)
	yield     func(struct{}) bool
	goroutine uintptr
	list      *waitlist // the list it waits in
	prev      *Proc     // in list
	next      *Proc
	wokenFrom *waitlist // the list that woke it, until it runs

	incarnation uint32 // of the node when the process started
	index       int32  // in World.procs
	handler     bool   // runs handlers and timers on the event loop, cannot block
	active      bool   // resumed and not yet blocked again
	killed      bool
	unwound     bool   // the panic that unwinds a killed process has been raised
	returned    bool   // the function returned without a panic
	client      bool   // the main process of a client
	blocks      uint8  // counts its blocking calls, and overflows
	blocked     string // the blocking call it is in, for reports
	since       int64  // when that call began
	message     Message
	calling     uint64 // ID of the call it waits for
	callee      int32  // the node that it has called last
	connection  uint32 // the callee's incarnation to which the connection of that call leads; 0 if it has none
	pool        *pool  // from which the connection is; nil for Dial

	fault      error
	co         *coroutine // nil until it first runs
	name       string
	span       uint64 // the innermost open span
	born       uint64 // the event that created it
	generation uint32 // counts the processes with this index
	older      *Proc  // on the same node
	younger    *Proc
	onKill     killer // takes resources back if the process is killed while it waits
	run        func(p *Proc)
	serve      Handler
	suspension *suspension // nil unless it has waited without a stack
	lastErr    error
}

// A coroutine runs processes, one after the other. Coroutines are pooled, so processes
// that have not started or have ended need none.
type coroutine struct {
	p         *Proc
	resume    func() (struct{}, bool)
	stop      func()
	yield     func(struct{}) bool
	goroutine uintptr
}

// unwinding is the panic value that ends a killed process.
type unwinding struct{}

// Name returns the name of the process. The boot process has the name of its node,
// all others are called NODE/NAME.
func (p *Proc) Name() string { return p.name }

// Node returns the node that the process runs on.
func (p *Proc) Node() *Node { return p.node }

// World returns the world. It is meant for tests and workloads: through it, code can see
// what no process of a real system could see.
func (p *Proc) World() *World { return p.w }

func (w *World) newProc(n *Node, name string) *Proc {
	// A Proc is never reused: the program can still have it, and using it must be an error.
	if len(w.spareProcs) == 0 {
		batch := 16 // cheaper than one at a time
		if len(w.procs) > 1<<14 {
			batch = 1 // a process in a long queue would keep the ended ones of its batch in memory
		}
		w.spareProcs = make([]Proc, batch)
	}
	p := &w.spareProcs[0]
	w.spareProcs = w.spareProcs[1:]
	p.w, p.index = w, int32(len(w.procs))
	if last := len(w.endedProcs) - 1; last >= 0 {
		ended := w.endedProcs[last]
		w.endedProcs = w.endedProcs[:last]
		p.index, p.generation = ended.index, ended.generation
		w.procs[p.index] = p
	} else if len(w.procs) == mostProc {
		panic(fmt.Sprintf("sim: more than %d processes at once", mostProc))
	} else {
		w.procs = append(w.procs, p)
	}
	p.node, p.name, p.incarnation, p.born = n, name, n.incarnation, w.cause
	p.generation++
	n.addProc(p)
	return p
}

// blockedAtStart is the value of Proc.blocked until the process first runs.
const blockedAtStart = "its start"

// spawn creates a process and schedules its start at the current virtual time.
func (w *World) spawn(n *Node, name string, run func(p *Proc)) *Proc {
	p := w.newProc(n, name)
	p.run = run
	p.blocked = blockedAtStart
	p.wake = w.after(0, &pending{kind: doStart, proc: p})
	return p
}

// start returns the process to run, or nil if its node is paused.
func (w *World) start(e *pending) *Proc {
	p := e.proc
	p.wake = 0
	if p.node.paused {
		p.node.postpone(*e)
		return nil
	}
	w.cause = e.cause
	return p
}

// resumeProc runs p until it blocks or ends.
func (w *World) resumeProc(p *Proc) {
	before, goroutine := w.running, w.goroutine
	w.enter(p)
	p.resume()
	w.leave(p, before, goroutine)
}

// enter makes p the running process.
func (w *World) enter(p *Proc) {
	if p.resume == nil {
		w.attachCoroutine(p)
	}
	w.running, w.lastRun, w.goroutine = p, p, p.goroutine
	p.active = true
}

// leave returns to the process and the goroutine that ran before p.
func (w *World) leave(p, before *Proc, goroutine uintptr) {
	p.active = false
	w.running, w.goroutine = before, goroutine
	if p.unwound {
		w.forceExit(p)
	}
}

func (w *World) attachCoroutine(p *Proc) {
	if last := len(w.freeCoroutines) - 1; last >= 0 {
		p.co = w.freeCoroutines[last]
		w.freeCoroutines = w.freeCoroutines[:last]
	} else {
		w.coroutines++
		p.co = &coroutine{}
		p.co.resume, p.co.stop = iter.Pull(p.co.work)
	}
	p.co.p = p
	p.resume, p.yield, p.goroutine = p.co.resume, p.co.yield, p.co.goroutine
}

// forceExit ends a killed process that recovered from the unwinding panic and blocked
// again. Its next step is runtime.Goexit, which cannot be recovered from. Goexit also
// ends the goroutine that calls stop, so a new goroutine does that.
func (w *World) forceExit(p *Proc) {
	before, goroutine := w.running, w.goroutine
	w.running, w.goroutine = p, p.co.goroutine
	done := make(chan struct{})
	go func() {
		defer close(done)
		p.co.stop()
	}()
	<-done
	w.running, w.goroutine = before, goroutine
	p.co = nil
	w.coroutines--
	w.finish(p)
}

// work is the body of a coroutine.
func (c *coroutine) work(yield func(struct{}) bool) {
	c.yield, c.goroutine = yield, goroutine()
	c.p.yield, c.p.goroutine, c.p.w.goroutine = c.yield, c.goroutine, c.goroutine
	for c.p != nil {
		c.p.execute()
		if c.p.isSuspended() {
			c.p.releaseStack()
		} else {
			c.p.w.finish(c.p)
		}
		c.p = nil
		if !yield(struct{}{}) {
			return
		}
	}
}

// execute runs the function of the process. The watchdog finds its stack by this name.
func (p *Proc) execute() {
	p.returned = false
	defer p.handlePanic()
	switch {
	case p.suspension != nil:
		p.proceed()
	case p.serve != nil:
		request := p.message
		p.message = Message{} // calls made by the handler store their replies here
		reply, err := p.serve(p, request)
		p.answer(&request, reply, err)
	default:
		p.run(p)
	}
	p.returned = true
}

// handlePanic ends the run if the process panicked. It does not stop a runtime.Goexit, for example
// by FailNow in a test, which ends the goroutine that called Run.
func (p *Proc) handlePanic() {
	if p.returned {
		return
	}
	cause := recover()
	if _, ok := cause.(unwinding); ok || cause == nil || p.killed {
		return
	}
	if p.w.inObserver {
		panic(fmt.Sprintf("%v\n\n%s", cause, debug.Stack())) // reaches the caller of Run
	}
	p.w.end(Outcome{
		Status: Crashed, Reason: fmt.Sprintf("panic: %v", cause),
		Node: p.node.name, Proc: p.name, Stack: string(debug.Stack()),
	})
}

// finish cleans up after a process that has returned, panicked or been killed.
func (w *World) finish(p *Proc) {
	if !p.killed {
		w.countEvent(KindExit, p.node, nil, w.cause, 0)
		if len(w.observers) != 0 {
			w.notifyObservers(&fact{kind: KindExit, node: p.node, cause: w.cause})
		}
	}
	if p.client {
		w.clients--
	}
	p.node.removeProc(p)
	if p.co != nil {
		w.freeCoroutines = append(w.freeCoroutines, p.co)
	}
	*p = Proc{w: w, index: p.index, generation: p.generation}
	w.endedProcs = append(w.endedProcs, p)
}

// willBlock starts every blocking call. It panics if p may not block, and unwinds p if it
// was killed.
func (p *Proc) willBlock(call string) {
	if p.w.running != p || p.w.goroutine != goroutine() {
		p.misused()
	}
	if p.handler {
		panic(fmt.Sprintf("sim: %s: %s blocks, but handlers and timers must not block: use Serve or Go instead", callSite(), call))
	}
	if p.blocks++; p.blocks%checkStackEvery == 0 {
		checkStack()
	}
	p.blocked, p.since = call, p.w.now
	if p.killed {
		p.unwind()
	}
}

// park blocks the process until the event loop resumes it.
func (p *Proc) park() { p.resumed(p.yield(struct{}{})) }

// resumed is the second half of park. The most frequent calls yield themselves, to save a return: see World.loop.
func (p *Proc) resumed(alive bool) {
	if !alive || p.killed {
		p.stop(alive)
	}
}

// stop ends a process that was killed while it was blocked.
func (p *Proc) stop(alive bool) {
	if !alive {
		runtime.Goexit()
	}
	p.unwind()
}

// unwind ends a killed process by a panic. If the process recovered from an earlier one,
// it yields to forceExit and ends by Goexit.
func (p *Proc) unwind() {
	if p.unwound {
		p.yield(struct{}{})
		runtime.Goexit()
	}
	p.unwound = true
	panic(unwinding{})
}

// mustBeRunning starts every call that has an effect and does not block. It panics unless
// p is running, and returns p.
func (p *Proc) mustBeRunning() *Proc {
	if p.w.running != p || p.w.goroutine != goroutine() {
		p.misused()
	}
	return p
}

// misused reports a call on a Proc that the caller must not use.
func (p *Proc) misused() {
	p.w.checkGoroutine()
	whose := "another function"
	if p.node == nil {
		whose = "a function that has returned"
	}
	if p.w.running == nil {
		whose += " while no process runs"
	}
	panic(fmt.Sprintf("sim: %s uses the *Proc of %s: use only the *Proc that the current function was given", callSite(), whose))
}

// crashed reports whether the node has crashed since the process started. Deferred
// functions still run after a crash, but their calls must have no effect.
func (p *Proc) crashed() bool { return p.incarnation != p.node.incarnation }

// kill unwinds a process. Its deferred functions have run when kill returns, unless the
// process is itself in the middle of killing another one: then it unwinds when it next
// blocks.
func (w *World) kill(p *Proc) {
	if p.killed {
		return
	}
	p.killed = true
	switch {
	case p == w.running:
		p.unwound = true
		panic(unwinding{})
	case p.active:
	case p.blocked == blockedAtStart:
		p.detach()
		w.finish(p)
	case w.driving:
		p.detach()
		w.resumeProc(p)
	default: // its deferred functions can hang or panic outside of Run, too
		p.detach()
		w.supervise(func() { w.resumeProc(p) })
	}
}

// detach cancels whatever the process waits for.
func (p *Proc) detach() {
	p.cancelWake()
	if p.list != nil {
		p.list.remove(p)
	}
	p.giveUp()
	if p.crashed() {
		return // locks, cores and permits of the node are gone too
	}
	if k := p.onKill; k != nil {
		p.onKill = nil
		k.killed(p)
	} else if p.wokenFrom != nil {
		p.wokenFrom.wakeFirst() // p no longer needs the resource for which it was woken
	}
	p.wokenFrom = nil
}

// A killer takes back a resource, such as a core or a lock, from a killed process. The process
// still waits for the resource, or has just received it. In the second case wokenFrom is set.
type killer interface{ killed(p *Proc) }

// Task refers to a process started by [Proc.Go].
type Task struct{ p *Proc }

// Done reports whether the process has ended.
func (t Task) Done() bool { return t.p == nil || t.p.run == nil }

func (t Task) running() bool { return !t.Done() && t.p.w.running == t.p }

// Kill ends the process: its blocking call panics, and its deferred functions run before
// Kill returns. Do not recover from that panic. Killing a task that has ended does nothing.
func (t Task) Kill() {
	if t.Done() || t.p.killed {
		return
	}
	w := t.p.w
	before := w.cause
	defer func() { w.cause = before }() // deferred, because the caller may kill itself
	caller := w.running
	w.running = t.p // for observers: the event is about the killed process
	w.cause = w.emit(&fact{kind: KindKill, node: t.p.node, cause: before, sum: hashString(t.p.name), text: t.p.name})
	w.running = caller
	w.kill(t.p)
}

// Go starts a process on the same node. It first runs at the same virtual time, after the
// caller has blocked.
func (p *Proc) Go(name string, run func(p *Proc)) Task {
	if p.mustBeRunning().crashed() {
		return Task{}
	}
	return p.node.Go(name, run)
}

// Go starts a process on the node, which must be up. Use it for commands that an operator enters there.
func (n *Node) Go(name string, run func(p *Proc)) Task {
	w, full := n.w, n.name+"/"+name
	before := w.cause
	w.cause = w.emit(&fact{kind: KindSpawn, node: n, cause: before, sum: hashString(name), text: full})
	child := w.spawn(n, full, run)
	w.cause = before
	return Task{child}
}

// Sleep blocks for d on the node's clock. With d <= 0 it only lets other events run that
// are due at the same virtual time.
func (p *Proc) Sleep(d time.Duration) {
	p.willBlock(callSleep)
	p.w.wakeAfter(p.node.virtual(max(d, 0)), p)
	p.resumed(p.yield(struct{}{}))
}

const callSleep = "Sleep"

// EndsSleep reports whether a process continues after [Proc.Sleep].
func (e *Event) EndsSleep() bool { return e.Kind == KindWake && e.Text == callSleep }

// Timer is a function scheduled by [Proc.After] or [World.At].
type Timer struct {
	w   *World
	n   *Node // nil for World.At
	key uint64
}

// Stop cancels the timer. It returns false if the timer has already fired or been stopped.
func (t Timer) Stop() bool {
	if t.key == 0 || t.w.closed {
		return false
	}
	if t.w.slab[t.key&slotMask].key == t.key {
		t.w.cancel(t.key)
		return true
	}
	return t.n != nil && t.n.cancelPostponed(func(e pending) bool { return e.key == t.key })
}

// After calls f when d has passed on the node's clock. A crash of the node or Stop cancels the
// call. After does not block, and f must not block.
func (p *Proc) After(d time.Duration, f func(p *Proc)) Timer {
	if p.mustBeRunning().crashed() {
		return Timer{}
	}
	key := p.w.after(p.node.virtual(max(d, 0)), &pending{
		kind: doTimer, to: p.node.id, incarnation: p.incarnation, body: f,
	})
	return Timer{p.w, p.node, key}
}

func (w *World) fireTimer(e *pending) {
	n := w.nodes[e.to]
	if e.incarnation != n.incarnation {
		return // the node has crashed since
	}
	if n.paused {
		n.postpone(*e)
		return
	}
	w.cause = w.emit(&fact{kind: KindTimer, node: n, cause: e.cause})
	before := w.running
	w.running = n.inline()
	w.lastRun = w.running
	e.body.(func(*Proc))(w.running)
	w.running = before
}

// Rand returns the node's random stream for this purpose. Streams are independent: drawing more from
// one changes nothing in the others. All processes of the node share a stream, and each boot begins
// new ones.
func (p *Proc) Rand(purpose string) *Rand {
	n := p.mustBeRunning().node
	if r := n.streams[purpose]; r != nil && !p.crashed() {
		return r
	}
	r := newRandNamed(p.w.draws, purpose, n.name)
	if boot := n.Incarnation(); boot > 1 {
		r = rand3(p.w.draws, hashString(purpose), hashString(n.name), uint64(boot))
	}
	if p.crashed() {
		return &r // for a deferred function, whose numbers have no effect
	}
	if n.streams == nil {
		n.streams = map[string]*Rand{}
	}
	n.streams[purpose] = &r
	return &r
}

// Log adds a line of text to the events of the run. The text is formatted only if there
// are observers. The hash of the run includes the format, not the arguments.
func (p *Proc) Log(format string, args ...any) {
	if p.mustBeRunning().crashed() {
		return
	}
	f := fact{kind: KindNote, node: p.node, cause: p.w.cause, sum: hashString(format)}
	if len(p.w.observers) != 0 {
		f.text = fmt.Sprintf(format, args...)
	}
	p.w.emit(&f)
	p.passMoment("log", f.text)
}

// Print adds a line of text to the events of the run, like [Proc.Log]. The hash of the run includes the
// whole text.
func (p *Proc) Print(text string) {
	if !p.mustBeRunning().crashed() {
		p.w.emit(&fact{kind: KindNote, node: p.node, cause: p.w.cause, sum: hashString(text), text: text})
		p.passMoment("log", text)
	}
}

// Fail ends the run as violated: the process has found that the named check does not
// hold. Fail returns, and the run ends when the process next blocks.
func (p *Proc) Fail(check, format string, args ...any) {
	if !p.mustBeRunning().crashed() {
		p.w.Fail(check, format, args...)
	}
}

// Span is a named period in a process, such as an operation of a client or a step of a
// protocol. Traces show it.
type Span struct {
	p     *Proc
	name  string
	id    uint64
	outer uint64
	since int64
}

// Span opens a span inside the current one. Do not change the attributes afterwards.
func (p *Proc) Span(name string, attributes ...Field) Span {
	if p.mustBeRunning().crashed() {
		return Span{}
	}
	f := fact{kind: KindSpan, node: p.node, cause: p.w.cause, sum: hashString(name), text: name}
	if len(attributes) != 0 && len(p.w.observers) != 0 {
		f.body = attributes
	}
	s := Span{p, name, p.w.emit(&f), p.span, p.w.now}
	p.span = s.id
	return s
}

// End closes the span. The attributes describe the result.
func (s Span) End(attributes ...Field) {
	if s.p == nil || s.p.crashed() {
		return
	}
	f := fact{kind: KindSpanEnd, node: s.p.node, cause: s.p.w.cause, arg: s.id, text: s.name, since: s.since}
	if len(attributes) != 0 && len(s.p.w.observers) != 0 {
		f.body = attributes
	}
	s.p.span = s.outer
	s.p.w.emit(&f)
}

// ID returns the number of the event that opened the span.
func (s Span) ID() uint64 { return s.id }
