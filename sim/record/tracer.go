package record

import (
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/orrery-sim/orrery/sim"
)

// Tracer turns the events of a run into spans while the run goes on.
type Tracer struct {
	// Done receives every span when it ends, in the order of the ends. It may keep the span.
	Done func(s *Span)
	// InForce returns the active faults, which operations list. It may be nil.
	InForce func() []string
	// Faults returns the spans of all faults when the run is over. It may be nil.
	Faults func() []*Span

	run    *Run
	now    time.Duration
	event  uint64
	open   map[uint64]*Span // by ID
	order  []*Span          // open spans in the order of their starts; nil where one has ended
	gone   int              // number of nils in order
	calls  map[uint64]*Span // by call
	serves map[uint64]*Span // by call
	works  map[uint64]*Span // by process

	requests map[pair][]*Span // over HTTP, without an answer
	answers  map[uint64]*Span // requests over HTTP, by the message that answers them
}

// depth is the number of events that a tracer keeps, in which causes are found.
const depth = 1 << 18

// NewTracer records and traces a world. Call it before the world's first step, and [Tracer.Finish] after its
// last.
func NewTracer(w *sim.World) *Tracer {
	r := New(Options{Events: depth})
	r.Watch(w)
	t := newTracer(r)
	w.Observe(t)
	return t
}

func newTracer(r *Run) *Tracer {
	return &Tracer{
		run: r, open: map[uint64]*Span{}, calls: map[uint64]*Span{}, serves: map[uint64]*Span{}, works: map[uint64]*Span{},
		requests: map[pair][]*Span{}, answers: map[uint64]*Span{},
	}
}

// Run returns the record, which has the latest 250,000 events.
func (t *Tracer) Run() *Run { return t.run }

var _ sim.Observer = (*Tracer)(nil)

// Event processes one event of the run.
func (t *Tracer) Event(e *sim.Event) { t.add(e, t.run.Context(e.Number)) }

// add processes an event in its context.
func (t *Tracer) add(e *sim.Event, c Context) {
	t.now, t.event = e.At, e.Number
	switch e.Kind {
	case sim.KindSpan:
		s := t.begin(e, c, SpanSection, e.Text)
		s.Attributes, _ = e.Body.([]sim.Field)
	case sim.KindSpanEnd:
		t.endSection(e)
	case sim.KindSend:
		t.send(e, c)
	case sim.KindDeliver:
		t.deliver(e, c)
	case sim.KindDrop, sim.KindRetry, sim.KindRefuse, sim.KindHold:
		s := t.open[c.Span]
		t.mark(s, Headline(e))
		if e.Kind == sim.KindDrop && s != nil && s.Kind == SpanMessage {
			t.end(s, "dropped: "+e.Text)
		}
	case sim.KindWake:
		t.endCall(e.Call, "timeout")
	case sim.KindWork:
		t.work(e, c)
	case sim.KindWorkEnd:
		if s := t.works[e.ProcID]; s != nil {
			delete(t.works, e.ProcID)
			t.end(s, "")
		}
	case sim.KindDisk:
		if e.ProcID != 0 && c.Root != 0 {
			t.begin(e, c.inside(), SpanDisk, e.Text)
		}
	case sim.KindDiskEnd:
		if s := t.open[e.Arg]; s != nil {
			t.end(s, errorText(e.Body))
		}
	case sim.KindCrash:
		t.crash(e)
	case sim.KindPause, sim.KindResume, sim.KindBoot, sim.KindNote:
		t.markNode(e)
	case sim.KindAct:
		t.markOperations(e.Text)
	}
}

// inside returns the context of a span that no later event belongs to, such as a disk operation.
func (c Context) inside() Context { return Context{Root: c.Root, Parent: c.Span} }

// begin opens a span.
func (t *Tracer) begin(e *sim.Event, c Context, kind SpanKind, name string) *Span {
	s := &Span{
		ID: e.Number, Parent: c.Parent, Trace: c.Root, Kind: kind, Name: name,
		Node: e.Node, Proc: e.Proc, Peer: e.Peer, Start: e.At, StartEvent: e.Number,
	}
	if c.Root == e.Number && slices.ContainsFunc(t.run.Nodes(), func(n Node) bool { return n.Client && n.Name == e.Node }) {
		s.Kind = SpanOperation
		for _, fault := range t.faults() {
			t.mark(s, "in force: "+fault)
		}
	}
	if request := t.serves[s.Parent]; request != nil && request.Node == s.Node { // over HTTP
		s.Parent = request.ID
	}
	t.push(s)
	return s
}

func (t *Tracer) push(s *Span) {
	t.open[s.ID] = s
	s.place = len(t.order)
	t.order = append(t.order, s)
}

func (t *Tracer) faults() []string {
	if t.InForce == nil {
		return nil
	}
	return t.InForce()
}

// end closes a span.
func (t *Tracer) end(s *Span, fault string) {
	if t.open[s.ID] != s {
		return
	}
	delete(t.open, s.ID)
	t.order[s.place] = nil
	if t.gone++; t.gone > len(t.order)/2 {
		t.order = slices.DeleteFunc(t.order, func(s *Span) bool { return s == nil })
		for i, left := range t.order {
			left.place = i
		}
		t.gone = 0
	}
	s.End, s.EndEvent = t.now, t.event
	if s.Error == "" {
		s.Error = fault
	}
	if t.Done != nil {
		t.Done(s)
	}
}

// endCall ends a call that is in flight.
func (t *Tracer) endCall(call uint64, fault string) {
	if s := t.calls[call]; call != 0 && s != nil {
		delete(t.calls, call)
		t.end(s, fault)
	}
}

func (t *Tracer) endSection(e *sim.Event) {
	s := t.open[e.Arg]
	if s == nil {
		return
	}
	fields, _ := e.Body.([]sim.Field)
	s.Attributes = append(slices.Clip(s.Attributes), fields...)
	fault := ""
	for _, a := range fields {
		if s.Kind == SpanOperation && a.Name == "outcome" && a.Value != "ok" {
			fault = a.Value
		}
	}
	t.end(s, fault)
}

// send starts a call or a message, or ends the serving of a request.
func (t *Tracer) send(e *sim.Event, c Context) {
	switch {
	case e.Answer:
		if s := t.serves[e.Call]; s != nil && s.Node == e.Node {
			delete(t.serves, e.Call)
			t.end(s, errorText(e.Body))
		}
	case c.Root == 0 && (e.Call != 0 || len(t.requests) == 0): // internal to the cluster
	case e.Call != 0:
		t.calls[e.Call] = t.begin(e, c, SpanCall, Name(e.Body))
	default:
		t.datagram(e, c)
	}
}

// deliver ends a message or a call, or starts the serving of a request.
func (t *Tracer) deliver(e *sim.Event, c Context) {
	switch {
	case e.Answer:
		t.endCall(e.Call, errorText(e.Body))
	case c.Root == 0:
	case e.Call != 0:
		t.serves[e.Call] = t.begin(e, c, SpanServe, Name(e.Body))
	default:
		t.arrive(e, c)
	}
}

// work starts a computation, and records how long the process has waited for a core.
func (t *Tracer) work(e *sim.Event, c Context) {
	if c.Root == 0 {
		return
	}
	if e.Since < e.At {
		queue := &Span{
			ID: e.Number | QueueBit, Parent: c.Span, Trace: c.Root, Kind: SpanQueue, Name: "wait for a core",
			Node: e.Node, Proc: e.Proc, Start: e.Since, StartEvent: e.Cause,
		}
		t.push(queue)
		t.end(queue, "")
	}
	s := t.begin(e, c.inside(), SpanWork, "work")
	s.Work = time.Duration(e.Arg)
	t.works[e.ProcID] = s
}

// crash ends the open spans of the node.
func (t *Tracer) crash(e *sim.Event) {
	t.markNode(e)
	for _, s := range slices.Clone(t.order) {
		if s != nil && s.Node == e.Node && s.Kind != SpanMessage { // messages in flight still arrive
			t.end(s, "the node crashed")
		}
	}
	maps.DeleteFunc(t.requests, func(p pair, _ []*Span) bool { return p.client == e.Node || p.server == e.Node })
	for _, index := range []map[uint64]*Span{t.calls, t.serves, t.works} {
		for key, s := range index { // order-free: only deletes
			if s.Node == e.Node {
				delete(index, key)
			}
		}
	}
}

// Finish ends the spans that are still open at the end of the run, and then emits the faults.
func (t *Tracer) Finish() {
	for _, s := range slices.Clone(t.order) {
		if s != nil {
			t.end(s, Unfinished)
		}
	}
	if t.Faults != nil && t.Done != nil {
		for _, s := range t.Faults() {
			t.Done(s)
		}
	}
}

// most is the maximum number of marks of a span.
const most = 100

func (t *Tracer) mark(s *Span, name string) {
	if s != nil && len(s.Marks) < most {
		s.Marks = append(s.Marks, Mark{t.now, t.event, name})
	}
}

// markNode adds a mark to the open spans of a node and to the calls to it.
func (t *Tracer) markNode(e *sim.Event) {
	text := Headline(e)
	for _, s := range t.order {
		if s != nil && (s.Node == e.Node || s.Peer == e.Node && s.Kind == SpanCall) {
			t.mark(s, text)
		}
	}
}

// markOperations adds a mark to all open operations.
func (t *Tracer) markOperations(text string) {
	for _, s := range t.order {
		if s != nil && s.Kind == SpanOperation {
			t.mark(s, text)
		}
	}
}

func errorText(body any) string {
	if err, ok := body.(error); ok {
		return fmt.Sprint(err)
	}
	return ""
}
