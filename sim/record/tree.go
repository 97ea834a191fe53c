package record

import (
	"maps"
	"strings"
	"time"

	"github.com/orrery-sim/orrery/sim"
)

// Context is the place of an event in the tree of spans, see [Span].
type Context struct {
	Root   uint64 // the outermost span: the client operation that led to the event, if any; 0 for none
	Span   uint64 // the innermost span; it is the event's own number if the event starts a span
	Parent uint64 // the span around Span, if the event starts a span
	Call   uint64 // the innermost operation or call around the event
}

// Context returns the context of an event. It is zero if the event belongs to no span.
//
// An operation also contains work that continues after the reply, such as a follower that still writes to
// its disk, or a server that still retries for it. It does not contain what other timers do after the operation
// has returned: otherwise the first request would contain the whole life of the cluster.
func (r *Run) Context(number uint64) Context {
	r.mu.Lock()
	defer r.mu.Unlock()
	c := r.context(number)
	return Context{uint64(c.root), uint64(c.span), uint64(c.parent), uint64(c.call)}
}

func (r *Run) context(number uint64) context {
	if number == 0 || number > r.events {
		return context{}
	}
	if c := r.chunks[chunkOf(number)]; c.contexts != nil {
		return c.contexts[(number-1)%chunkSize]
	}
	return context{}
}

// context is a [Context] in compact form.
type context struct{ root, span, parent, call uint32 }

// Tree finds the contexts of events while the run goes on. An event belongs to the innermost open span of
// its process, to the span for which the process was started, or to the span of its cause.
type Tree struct {
	client func(node string) bool
	past   []placed          // ring buffer by event number
	first  uint64            // number of the first event that it has placed
	most   int               // maximum length of past
	open   map[uint64]caller // open spans of processes
	calls  map[uint64]caller // calls in flight
	left   map[uint64]bool   // processes that continue after the operation which started them
	served map[uint64]inside // calls without an answer, by their arrival; they can wait for longer than past remembers
}

// placed is an event in the tree, with the context of the events that it leads to.
type placed struct {
	at     time.Duration
	inside inside
	number uint32
	kind   sim.Kind
}

// inside is the context of events that do not start a span.
type inside struct{ root, span, call uint32 }

// caller is a node, and the context in which it opened a span or sent a request.
type caller struct {
	node string
	inside
}

// NewTree returns an empty tree. It remembers the latest events, up to the given number, a power of two. The
// function client reports whether a node is a client: the outermost spans of clients are operations.
func NewTree(events int, client func(node string) bool) *Tree {
	return &Tree{
		client: client, past: make([]placed, min(events, 1<<10)), most: events,
		open: map[uint64]caller{}, calls: map[uint64]caller{}, left: map[uint64]bool{}, served: map[uint64]inside{},
	}
}

// Place adds the next event and returns its context.
func (t *Tree) Place(e *sim.Event) Context {
	in, starts := t.place(e)
	c := Context{Root: uint64(in.root), Span: uint64(in.span), Call: uint64(in.call)}
	switch starts {
	case startsCall:
		in.call = uint32(e.Number)
		fallthrough
	case startsSpan:
		c.Span, c.Parent = e.Number, c.Span
		in.span = uint32(e.Number)
	}
	if e.Kind == sim.KindSpan {
		t.open[e.Number] = caller{e.Node, in}
	}
	if t.first == 0 {
		t.first = e.Number
	}
	if e.Number-t.first >= uint64(len(t.past)) && len(t.past) < t.most {
		old := t.past
		t.past = make([]placed, 2*len(old))
		for _, p := range old {
			t.past[int(p.number)%len(t.past)] = p
		}
	}
	if e.Kind == sim.KindDeliver && starts == startsSpan {
		t.served[e.Number] = in
	}
	if e.Number%patience == 0 { // some calls never get an answer
		maps.DeleteFunc(t.served, func(arrival uint64, _ inside) bool { return arrival+patience < e.Number })
	}
	t.past[e.Number%uint64(len(t.past))] = placed{e.At, in, uint32(e.Number), e.Kind}
	return c
}

// patience is the number of events for which a call can wait for its answer.
const patience = 1 << 22

// at returns an earlier event. It is zero if the tree does not know it.
func (t *Tree) at(number uint64) *placed {
	if p := &t.past[number&uint64(len(t.past)-1)]; p.number == uint32(number) {
		return p
	}
	return &placed{}
}

// start tells whether an event starts a span.
type start uint8

const (
	startsNothing start = iota
	startsSpan
	startsCall // an operation or a request
)

// place returns the context in which an event happens, and whether it starts a span there.
func (t *Tree) place(e *sim.Event) (inside, start) {
	in := t.find(e)
	switch e.Kind {
	case sim.KindSpan:
		if e.Span == 0 && t.client(e.Node) {
			return inside{root: uint32(e.Number)}, startsCall
		} else if in.root == 0 {
			in = inside{root: uint32(e.Number)}
		}
		return in, startsSpan
	case sim.KindSpanEnd:
		delete(t.open, e.Arg)
	case sim.KindSend:
		switch {
		case e.Answer:
			delete(t.served, uint64(in.span))
		case in.root == 0:
		case e.Call != 0:
			t.calls[e.Call] = caller{e.Node, in}
			return in, startsCall
		default:
			return in, startsSpan
		}
	case sim.KindDeliver:
		if e.Answer {
			return t.leave(e, in), startsNothing
		} else if in.root != 0 && e.Call != 0 {
			return in, startsSpan
		}
	case sim.KindWake:
		return t.wake(e, in), startsNothing
	case sim.KindTimer:
		return t.detach(e, in), startsNothing
	case sim.KindCrash:
		ofNode := func(_ uint64, c caller) bool { return c.node == e.Node }
		maps.DeleteFunc(t.open, ofNode)
		maps.DeleteFunc(t.calls, ofNode)
	case sim.KindExit:
		delete(t.left, e.ProcID)
	}
	return in, startsNothing
}

// find returns the context in which an event happens.
func (t *Tree) find(e *sim.Event) inside {
	within := e.Span
	if e.Kind == sim.KindSpanEnd {
		within = e.Arg
	}
	if within != 0 && e.Kind != sim.KindDeliver {
		if s, ok := t.open[within]; ok {
			return s.inside
		}
	}
	if e.Born != 0 && (len(t.left) == 0 || !t.left[e.ProcID]) {
		if born := t.at(e.Born); born.inside.root != 0 {
			return born.inside
		} else if born.number == 0 && t.served[e.Born].root != 0 {
			return t.served[e.Born]
		}
	}
	return t.at(e.Cause).inside
}

// leave ends a call. It returns the context of the caller, or in if the call has already ended.
func (t *Tree) leave(e *sim.Event, in inside) inside {
	if call, ok := t.calls[e.Call]; ok {
		delete(t.calls, e.Call)
		return call.inside
	}
	return in
}

// wake ends a call that has timed out, or the link to an operation that has returned.
func (t *Tree) wake(e *sim.Event, in inside) inside {
	switch {
	case e.Call != 0:
		return t.leave(e, in)
	case in.root == 0, strings.HasPrefix(e.Text, "File."), e.Text == "SyncDir", strings.HasPrefix(e.Text, "Work"):
		return in // after these calls, the cause can belong to another process
	case t.at(e.Cause).at == e.At:
		return in
	}
	return t.detach(e, in)
}

// detach removes an event from an operation that has returned, unless it ends a disk operation or
// computation of that operation, or its process still serves a call of it.
func (t *Tree) detach(e *sim.Event, in inside) inside {
	if _, open := t.open[uint64(in.root)]; open || in.root == 0 {
		return in
	}
	if k := t.at(e.Cause).kind; k == sim.KindDisk || k == sim.KindWork {
		return in
	}
	if _, serves := t.served[uint64(in.span)]; serves && (e.Born == uint64(in.span) || t.at(e.Born).inside.span == in.span) {
		return in
	}
	if e.ProcID != 0 {
		t.left[e.ProcID] = true
	}
	return inside{}
}
