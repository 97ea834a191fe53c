package sim

import (
	"fmt"
	"path/filepath"
	"reflect"
	"runtime"
	"runtime/debug"
	"strings"
	"sync/atomic"
)

// A watchdog detects in real time that a process does not block. It is the only part of the kernel
// that uses real time. All it does is end runs that would never end by themselves.
type watchdog struct {
	noProgress atomic.Bool             // set by the timer, cleared by the loop
	foreign    atomic.Pointer[Outcome] // set if a foreign goroutine has used the world
	hung       bool
}

// progress tells the watchdog that the loop is running. It ends the run if a foreign goroutine has
// used the world.
func (w *World) progress() {
	if w.watch.noProgress.Load() {
		w.watch.noProgress.Store(false)
	}
	if o := w.watch.foreign.Load(); o != nil {
		w.end(*o)
	}
}

// checkGoroutine ends the calling goroutine if simulated code has started it with a go statement.
// Such a goroutine would change the world while a process runs. The run then ends too.
func (w *World) checkGoroutine() {
	if w.goroutine != goroutine() && w.goroutine != 0 {
		w.stopForeign()
	}
}

//go:norace
func (w *World) stopForeign() {
	o := &Outcome{
		Status: Crashed, Stack: string(debug.Stack()),
		Reason: "a goroutine used the world in " + callSite() + ": use Proc.Go instead of go statements",
	}
	if p := w.running; p != nil {
		o.Node, o.Proc = p.node.name, p.name
	}
	w.watch.foreign.CompareAndSwap(nil, o)
	runtime.Goexit()
}

// mostStack is far more than any sensible recursion needs. At 1 GB, Go ends the whole program, and
// nothing can recover from that.
const mostStack = 16 << 20

// checkStackEvery is the number of blocking calls of a process from one check to the next.
const checkStackEvery = 16

// checkStack panics if the calling process recurses without end.
func checkStack() {
	if stackUsed() > mostStack {
		panic(fmt.Sprintf("sim: %s: the recursion has used %d MB of stack", callSite(), mostStack>>20))
	}
}

// callSite returns file and line of the innermost caller outside this package.
func callSite() string {
	pcs := make([]uintptr, 64)
	frames := runtime.CallersFrames(pcs[:runtime.Callers(2, pcs)])
	own := reflect.TypeFor[World]().PkgPath() + "."
	for {
		f, more := frames.Next()
		if !strings.HasPrefix(f.Function, own) || strings.HasSuffix(f.File, "_test.go") {
			return fmt.Sprintf("%s:%d", filepath.Base(f.File), f.Line)
		}
		if !more {
			return "an unknown place"
		}
	}
}

// drive runs the loop until one of its limits or the end of the run.
func (w *World) drive(limit int64, upTo uint64, done func() bool) Outcome {
	if w.driving {
		panic("sim: simulated code must not run its own world")
	}
	if limit < w.now { // overflow
		limit = 1<<63 - 1
	}
	if w.hasEnded() {
		return *w.ended
	}
	w.supervise(func() {
		for w.loopUntilCrash(limit, upTo, done) {
			if done != nil && done() {
				return
			}
		}
	})
	if w.mutation != nil && w.ended == nil {
		w.mutation.verifyAll(w)
	}
	return w.outcome()
}

// supervise calls f, which runs simulated code, in a goroutine of its own and waits for it. A goroutine
// that hangs cannot be stopped, but supervise returns without it.
func (w *World) supervise(f func()) {
	w.driving = true
	var r loopResult
	finished := outside(w, func() chan struct{} { return make(chan struct{}) })
	go func() {
		defer close(finished)
		defer r.recover(w)
		w.goroutine = goroutine()
		f()
		r.returned = true
	}()
	if h := outside(w, func() *hang { return w.waitFor(finished) }); h != nil {
		w.endHung(h)
		return
	}
	w.driving, w.goroutine = false, 0
	w.progress()
	if !r.returned {
		w.end(Outcome{Status: Unknown, Reason: "a panic or runtime.Goexit interrupted an event"})
	}
	switch {
	case r.returned:
	case r.panicked != nil:
		panic(r.panicked)
	default:
		runtime.Goexit() // such as FailNow, which must end the goroutine of the test
	}
}

// outside calls f, outside of a synctest bubble if the world runs in one.
func outside[T any](w *World, f func() T) T {
	if w.config.Outside == nil {
		return f()
	}
	var result T
	w.config.Outside(func() { result = f() })
	return result
}

// loopResult says how the goroutine of the loop ended.
type loopResult struct {
	returned bool
	panicked any
}

// recover ends the run if a handler or timer panicked. Panics of the kernel, an observer or a
// function scheduled by At are passed to the caller of Run, with their stack.
func (r *loopResult) recover(w *World) {
	if r.returned {
		return
	}
	cause := recover()
	if cause == nil {
		w.running = nil
		return
	}
	p := w.running
	w.running, w.cause = nil, 0
	if p == nil || w.inObserver {
		r.panicked = fmt.Sprintf("%v\n\n%s", cause, debug.Stack())
		return
	}
	r.returned = true
	w.end(Outcome{
		Status: Crashed, Reason: fmt.Sprintf("panic: %v", cause),
		Node: p.node.name, Proc: p.name, Stack: string(debug.Stack()),
	})
}
