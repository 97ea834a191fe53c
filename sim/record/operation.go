package record

import (
	"slices"
	"sort"
	"time"

	"github.com/orrery-sim/orrery/sim"
)

// Operation is an operation of a client: a span that a client opens outside of any other span.
type Operation struct {
	Call    uint64 // the event that started it; identifies the operation
	Return  uint64 // the event that ended it; 0 while it is in flight
	Client  string
	Text    string // such as "write k0 17"
	Called  time.Duration
	Ended   time.Duration
	Outcome string // ok, failed or unknown; empty while it is in flight
	Output  string
}

// Operations returns the operations so far, in the order of their calls.
func (r *Run) Operations() []Operation {
	r.mu.Lock()
	defer r.mu.Unlock()
	return slices.Clone(r.operations)
}

// Operation returns the operation that an event started. It returns false if the event started none.
func (r *Run) Operation(call uint64) (Operation, bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if op := r.operation(call); op != nil {
		return *op, true
	}
	return Operation{}, false
}

func (r *Run) operation(call uint64) *Operation {
	i := sort.Search(len(r.operations), func(i int) bool { return r.operations[i].Call >= call })
	if i == len(r.operations) || r.operations[i].Call != call {
		return nil
	}
	return &r.operations[i]
}

// addOperation records the start or the end of an operation.
func (r *Run) addOperation(e *sim.Event, x *entry) {
	if e.Span != 0 || x.node < 0 || !r.nodes[x.node].Client {
		return
	}
	if e.Kind == sim.KindSpan {
		r.operations = append(r.operations, Operation{Call: e.Number, Client: e.Node, Text: e.Text, Called: e.At})
		return
	}
	if op := r.operation(e.Arg); op != nil {
		op.Return, op.Ended, op.Outcome, op.Output = e.Number, e.At, e.Field("outcome"), e.Field("output")
	}
}

// lingers is how long after its return an operation may still cause spans that [Run.Trace] returns.
const lingers = time.Second

// Trace returns the spans of an operation in the order of their ends. The root is the one without a parent.
// The spans end at the latest 1 s after the operation has returned, or after its last call. Calls are followed for a
// third of the events that the record keeps. Trace returns false if some of the events were dropped or are still to
// come. There are no spans if the event did not start an operation.
func (r *Run) Trace(operation uint64) (spans []*Span, complete bool) {
	if r.Context(operation).Root != operation {
		return nil, true
	}
	t := r.resumeTrace(operation)
	for ; t.end < 0 || t.now <= t.end+lingers; t.next++ {
		t.next = r.nextOfTrace(t.next, operation, t.end)
		e, ok := r.Event(t.next)
		if !ok && r.ended(t.next) {
			break
		} else if !ok {
			r.mu.Lock()
			defer r.mu.Unlock()
			r.tracing = t
			return nil, false
		}
		c := r.Context(t.next)
		if concernsAll(e.Kind) {
			t.add(&e, c)
		} else if t.now = e.At; c.Root == operation {
			t.add(&e, c)
		}
		if t.end >= 0 && t.next < t.last && len(t.calls)+len(t.serves) > 0 {
			t.end = t.now
		}
	}
	t.Finish()
	return t.spans, true
}

// tracing is the work of [Run.Trace]. It goes on where an event was missing, because the record may never have all
// events of a long operation at once.
type tracing struct {
	*Tracer
	operation uint64
	spans     []*Span
	next      uint64        // event
	end       time.Duration // of the operation or its last call; negative until it returns
	last      uint64        // the last event at which its calls are followed
}

// resumeTrace takes over the unfinished trace of an operation, or begins one.
func (r *Run) resumeTrace(operation uint64) *tracing {
	r.mu.Lock()
	defer r.mu.Unlock()
	if t := r.tracing; t != nil && t.operation == operation {
		r.tracing = nil
		return t
	}
	t := &tracing{Tracer: newTracer(r), operation: operation, next: operation, end: -1}
	t.Done = func(s *Span) {
		t.spans = append(t.spans, s)
		if s.ID == operation {
			t.end, t.last = s.End, s.EndEvent+uint64(r.options.Events/3)
		}
	}
	return t
}

// concernsAll reports whether an event of this kind is part of the traces of all operations.
func concernsAll(k sim.Kind) bool {
	switch k {
	case sim.KindCrash, sim.KindPause, sim.KindResume, sim.KindBoot, sim.KindNote, sim.KindAct:
		return true
	}
	return false
}

// nextOfTrace passes over the events of other operations, within one chunk. End is when the operation
// returned, or negative.
func (r *Run) nextOfTrace(n, operation uint64, end time.Duration) uint64 {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.past(n) == nil {
		return n
	}
	c := r.chunks[chunkOf(n)]
	for i := int(n - c.begin); i+1 < min(len(c.entries), len(c.contexts)); i, n = i+1, n+1 {
		if x := &c.entries[i]; uint64(c.contexts[i].root) == operation || concernsAll(x.kind) || end >= 0 && x.at > end+lingers {
			break
		}
	}
	return n
}

// ended reports whether the run ended before an event.
func (r *Run) ended(number uint64) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return number > r.events && (r.finished || r.stopped.Load())
}
