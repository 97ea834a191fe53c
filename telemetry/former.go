package telemetry

import (
	"github.com/orrery-sim/orrery/sim"
	"github.com/orrery-sim/orrery/sim/record"
)

// This file keeps names of earlier releases: see docs/project/upgrading.md.

// Kind is the former name of [record.SpanKind].
//
// Deprecated: Use [record.SpanKind].
type Kind = record.SpanKind

// Mark is the former name of [record.Mark].
//
// Deprecated: Use [record.Mark].
type Mark = record.Mark

// Share is the former name of [record.Share].
//
// Deprecated: Use [record.Share].
type Share = record.Share

// Step is the former name of [record.Step].
//
// Deprecated: Use [record.Step].
type Step = record.Step

// Tracer is the former name of [record.Tracer].
//
// Deprecated: Use [record.Tracer].
type Tracer = record.Tracer

// Wait is the former name of [record.Wait].
//
// Deprecated: Use [record.Wait].
type Wait = record.Wait

// Kinds of spans and of waits, and the bit in the ID of a span in a queue.
//
// Deprecated: Use the constants of package record, such as [record.SpanCall].
const (
	Operation   = record.SpanOperation
	Section     = record.SpanSection
	Call        = record.SpanCall
	Serve       = record.SpanServe
	Message     = record.SpanMessage
	Queue       = record.SpanQueue
	Work        = record.SpanWork
	Disk        = record.SpanDisk
	Fault       = record.SpanFault
	WaitProcess = record.WaitProcess
	WaitNetwork = record.WaitNetwork
	WaitRetry   = record.WaitRetry
	WaitHold    = record.WaitHold
	WaitQueue   = record.WaitQueue
	WaitWork    = record.WaitWork
	WaitDisk    = record.WaitDisk
	WaitTimer   = record.WaitTimer
	WaitTimeout = record.WaitTimeout
	QueueBit    = record.QueueBit
)

// Depth is the number of events that a tracer remembers.
//
// Deprecated: Use [record.NewTracer], which needs no depth.
const Depth = 1 << 18

// Shares sums up the steps of a path.
//
// Deprecated: Use [record.Shares].
func Shares(steps []record.Step) []record.Share { return record.Shares(steps) }

// TypeName returns the name of a message.
//
// Deprecated: Use [sim.TraceName].
func TypeName(body any) string { return sim.TraceName(body) }

// Tree visits the spans of a trace, each parent before its children.
//
// Deprecated: Use [Waterfall], or the field Parent of the spans.
func Tree(spans []*record.Span, visit func(s *record.Span, depth int)) { tree(spans, visit) }
