package record

import (
	"fmt"
	"time"

	"github.com/orrery-sim/orrery/sim"
)

// SpanKind is the kind of a [Span].
type SpanKind uint8

// The kinds of spans.
const (
	SpanOperation SpanKind = iota // an operation of a client, from call to return; the root of a trace
	SpanSection                   // a span opened by a process with [sim.Proc.Span]
	SpanCall                      // a request at the caller, until the reply, an error or a timeout
	SpanServe                     // a request at the server, until it sends the reply
	SpanMessage                   // a datagram or a segment of a stream in flight
	SpanQueue                     // a process waiting for a core
	SpanWork                      // a process computing on a core
	SpanDisk                      // a disk operation, including the wait for the device
	SpanFault                     // an active fault, in a trace of its own

	// SpanProgram is a span that a program has exported with OpenTelemetry. It has no events. The values of its attributes are whole
	// numbers or quoted texts, and the attribute span.kind is the number of its kind in OTLP.
	SpanProgram
)

var spanNames = [...]string{"operation", "section", "call", "serve", "message", "queue", "work", "disk", "fault", "program"}

// String returns the name of the kind.
func (k SpanKind) String() string { return spanNames[k] }

// Span is a period of virtual time in which a node did one thing for an operation. The spans of an operation
// form a tree: calls, served requests, messages, disk operations and computation nest by cause.
type Span struct {
	ID     uint64 // the number of its first event; for a queue, with [QueueBit] set
	Parent uint64 // the enclosing span; 0 for the root
	Trace  uint64 // the ID of the root
	Kind   SpanKind
	Name   string // such as "write k0 17" or "sync wal", or the name of a message
	Node   string
	Proc   string // the process that started it, if any
	Peer   string // the other node of a call, a served request or a message

	Start, End           time.Duration // virtual time since the start of the run
	StartEvent, EndEvent uint64        // its first and last event
	Work                 time.Duration // of a computation: its length on a core of full speed that it does not share

	Attributes []sim.Field // set by the process, in order
	Marks      []Mark      // events during the span, in order
	Error      string      // why it failed, or ""; for an operation, the outcome if it is not ok

	place int // in Tracer.order, while it is open
}

// QueueBit distinguishes a wait for a core from the work that follows. Both start to be known with the same
// event.
const QueueBit = 1 << 63

// Mark is an event during a span: a lost message, a crash, an election, a fault.
type Mark struct {
	At    time.Duration
	Event uint64
	Name  string
}

// Took returns the length of the span.
func (s *Span) Took() time.Duration { return s.End - s.Start }

// Title describes the span in a few words.
func (s *Span) Title() string {
	switch s.Kind {
	case SpanCall:
		return fmt.Sprintf("%s: call %s: %s", s.Node, s.Peer, s.Name)
	case SpanServe:
		return fmt.Sprintf("%s: serve %s: %s", s.Node, s.Peer, s.Name)
	case SpanMessage:
		return fmt.Sprintf("%s -> %s: %s", s.Node, s.Peer, s.Name)
	}
	return s.Node + ": " + s.Name
}

// Unfinished is the [Span.Error] of a span that was still open when its trace ended.
const Unfinished = "unfinished when the run ended"
