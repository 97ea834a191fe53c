// Package spans joins the spans that programs export with OpenTelemetry to the traces of a run. Programs send theirs in batches,
// long after their operations, so it holds all spans until the run has ended.
package spans

import (
	"bytes"
	"cmp"
	"compress/gzip"
	"encoding/binary"
	"fmt"
	"io"
	"regexp"
	"slices"
	"strconv"
	"time"

	"go.opentelemetry.io/collector/pdata/pcommon"
	"go.opentelemetry.io/collector/pdata/ptrace"

	"github.com/orrery-sim/orrery/internal/base/inventory"
	"github.com/orrery-sim/orrery/sim"
	"github.com/orrery-sim/orrery/sim/record"
)

// Joiner collects the spans of one run. It is an observer of its world.
type Joiner struct {
	traced  []*record.Span    // by the tracer
	calls   map[string]uint64 // by the ID of a trace: the event at which a client sent its request
	exports []inventory.Export
}

// Watch returns a joiner for a world and the state of its cluster, or nil if no program there exports spans.
func Watch(w *sim.World, state any) *Joiner {
	j := &Joiner{calls: map[string]uint64{}}
	programs, ok := state.(inventory.Traced)
	if !ok || !programs.WatchExports(func(e inventory.Export) { j.exports = append(j.exports, e) }) {
		return nil
	}
	w.Observe(j)
	return j
}

var traceParent = regexp.MustCompile(`\r\nTraceparent: (` + inventory.TraceParent + `[0-9a-f]{16})`)

// Event implements sim.Observer. The first message with a trace is that of its client. Later ones are of programs.
func (j *Joiner) Event(e *sim.Event) {
	if trace := traceOf(e); trace != "" {
		j.calls[trace] = cmp.Or(j.calls[trace], e.Number)
	}
}

// traceOf returns the ID of the trace in a message that an event sends, or "".
func traceOf(e *sim.Event) string {
	if text, ok := e.Body.([]byte); ok && e.Kind == sim.KindSend {
		if m := traceParent.FindSubmatch(text); m != nil {
			return string(m[1][len("00-"):])
		}
	}
	return ""
}

// Add adds a span of the tracer.
func (j *Joiner) Add(s *record.Span) { j.traced = append(j.traced, s) }

// withoutExports removes the traffic between a program and the collector on its node, and all that the tracer has put below it.
// The tracer takes it for a part of the operation during which the connection began.
func withoutExports(traced []*record.Span) []*record.Span {
	isExport := map[uint64]bool{}
	byStart := func(a, b *record.Span) int { return cmp.Compare(a.StartEvent, b.StartEvent) }
	for _, s := range slices.SortedStableFunc(slices.Values(traced), byStart) {
		isExport[s.ID] = s.Peer == s.Node || isExport[s.Parent]
	}
	return slices.DeleteFunc(traced, func(s *record.Span) bool { return isExport[s.ID] })
}

// Finish passes all spans on, in the order of their ends. After an export that it cannot read, it goes on with the others.
func (j *Joiner) Finish(emit func(*record.Span)) (err error) {
	var own []exported
	for _, e := range j.exports {
		list, failure := decode(e)
		if own = append(own, list...); failure != nil && err == nil {
			err = fmt.Errorf("%s has exported spans that are not OTLP: %w", e.Node, failure)
		}
	}
	j.traced = withoutExports(j.traced)
	all := append(j.traced, j.join(own)...)
	slices.SortStableFunc(all, func(a, b *record.Span) int { return cmp.Compare(a.End, b.End) })
	for _, s := range all {
		emit(s)
	}
	return err
}

// exported is a span of a program, whose parent and trace are not yet those of the run.
type exported struct {
	*record.Span
	trace string
}

// join puts each span whose parent is unknown below the request of its client. Without one, the earliest is the root of its trace.
func (j *Joiner) join(own []exported) (joined []*record.Span) {
	requests := map[uint64]*record.Span{} // by the event that sent them: their serving, or else their call
	for _, s := range j.traced {
		if s.Kind == record.SpanServe {
			requests[s.Parent] = s
		} else if s.Kind == record.SpanCall && requests[s.ID] == nil {
			requests[s.ID] = s
		}
	}
	traces := map[uint64]string{} // by span
	own = slices.DeleteFunc(own, func(s exported) bool {
		_, repeated := traces[s.ID] // by a retry of the exporter
		traces[s.ID] = s.trace
		return repeated
	})
	isOrphan := func(s exported) bool { return traces[s.Parent] != s.trace }
	slices.SortStableFunc(own, func(a, b exported) int { return cmp.Compare(a.Start, b.Start) })
	tops := map[string]*record.Span{} // by trace
	for _, s := range own {
		if tops[s.trace] == nil && isOrphan(s) {
			s.Trace = s.ID
			tops[s.trace] = cmp.Or(requests[j.calls[s.trace]], s.Span)
		}
	}
	for _, s := range own {
		switch top := tops[s.trace]; {
		case top == nil: // its parents form a circle
			continue
		case top == s.Span:
			s.Parent = 0
		case isOrphan(s):
			s.Trace, s.Parent = top.Trace, top.ID
		default:
			s.Trace = top.Trace
		}
		joined = append(joined, s.Span)
	}
	return joined
}

func decode(e inventory.Export) (list []exported, err error) {
	const mostBytes = 256 << 20
	if e.Gzip {
		packed, err := gzip.NewReader(bytes.NewReader(e.Body))
		if err != nil {
			return nil, err
		}
		if e.Body, err = io.ReadAll(io.LimitReader(packed, mostBytes)); err != nil {
			return nil, err
		}
	}
	var format ptrace.Unmarshaler = &ptrace.ProtoUnmarshaler{}
	if e.JSON {
		format = &ptrace.JSONUnmarshaler{}
	}
	traces, err := format.UnmarshalTraces(e.Body)
	if err != nil {
		return nil, err
	}
	for _, resource := range traces.ResourceSpans().All() {
		for _, scope := range resource.ScopeSpans().All() {
			for _, s := range scope.Spans().All() {
				list = append(list, exported{convert(e, scope.Scope().Name(), s), s.TraceID().String()})
			}
		}
	}
	return list, nil
}

func convert(e inventory.Export, scope string, from ptrace.Span) *record.Span {
	at := func(t pcommon.Timestamp) time.Duration { return max(t.AsTime().Sub(e.Start), 0) }
	s := &record.Span{
		ID: idOf(from.SpanID()), Parent: idOf(from.ParentSpanID()), Kind: record.SpanProgram, Name: from.Name(), Node: e.Node,
		Start: at(from.StartTimestamp()), End: max(at(from.StartTimestamp()), at(from.EndTimestamp())),
		Attributes: []sim.Field{
			{Name: "span.kind", Value: strconv.Itoa(int(from.Kind()))}, {Name: "otel.scope.name", Value: strconv.Quote(scope)},
		},
	}
	for name, v := range from.Attributes().All() {
		text := v.AsString()
		if v.Type() != pcommon.ValueTypeInt {
			text = strconv.Quote(text)
		}
		s.Attributes = append(s.Attributes, sim.Field{Name: name, Value: text})
	}
	for _, event := range from.Events().All() {
		name := event.Name()
		if message, ok := event.Attributes().Get("exception.message"); ok {
			name += ": " + message.AsString()
		}
		s.Marks = append(s.Marks, record.Mark{At: at(event.Timestamp()), Name: name})
	}
	if from.Status().Code() == ptrace.StatusCodeError {
		s.Error = cmp.Or(from.Status().Message(), "error")
	}
	return s
}

// idOf returns an ID that no span of the tracer has. Those are small numbers, or have the highest bit.
func idOf(id pcommon.SpanID) uint64 { return binary.BigEndian.Uint64(id[:])>>2 | 1<<62 }
