// Package logs writes the log lines of a run with log/slog: what processes log, node crashes
// and restarts, and faults. Each record has the virtual time, the node, the event number, and
// the trace and span that it belongs to.
package logs

import (
	"context"
	"encoding/hex"
	"io"
	"log/slog"
	"time"

	"github.com/orrery-sim/orrery/internal/base/escape"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/sim"
	"github.com/orrery-sim/orrery/sim/record"
	"github.com/orrery-sim/orrery/telemetry"
)

// Record is one log line.
type Record struct {
	At      time.Duration
	Event   uint64
	Level   slog.Level
	Node    string // [telemetry.FaultNode] for faults
	Process string // the process that logged it, if any
	Text    string
	Trace   uint64 // the ID of the operation that it belongs to; 0 for none
	Span    uint64 // the ID of the span that it belongs to
}

// Watch calls emit for each log record of a run, in order. Call it before the run starts, with
// a tracer that already observes the run.
func Watch(r *scenarios.Run, t *record.Tracer, emit func(r *Record)) {
	r.World.Observe(sim.ObserverFunc(func(e *sim.Event) {
		level, text, wanted := describe(e)
		if !wanted {
			return
		}
		rec := Record{At: e.At, Event: e.Number, Level: level, Node: e.Node, Process: e.Proc, Text: text}
		if e.Kind == sim.KindAct {
			rec.Node = telemetry.FaultNode
		}
		c := t.Run().Context(e.Number)
		rec.Trace, rec.Span = c.Root, c.Span
		emit(&rec)
	}))
}

// describe returns the level and the text of an event, and whether it is logged.
func describe(e *sim.Event) (level slog.Level, text string, wanted bool) {
	switch e.Kind {
	case sim.KindNote, sim.KindAct:
		return slog.LevelInfo, e.Text, true
	case sim.KindBoot, sim.KindResume:
		return slog.LevelInfo, record.Headline(e), true
	case sim.KindCrash, sim.KindPause:
		return slog.LevelWarn, record.Headline(e), true
	case sim.KindFail:
		return slog.LevelError, e.Text, true
	}
	return 0, "", false
}

// Writer passes records to a handler of log/slog.
type Writer struct {
	handler slog.Handler
	run     telemetry.Run
	err     error
}

// NewText returns a writer for text, one line per record, see [slog.TextHandler].
func NewText(out io.Writer, run telemetry.Run) *Writer {
	return &Writer{handler: slog.NewTextHandler(escape.NewWriter(out), options()), run: run}
}

// NewJSON returns a writer for JSON, one object per line, see [slog.JSONHandler].
func NewJSON(out io.Writer, run telemetry.Run) *Writer {
	return &Writer{handler: slog.NewJSONHandler(escape.NewWriter(out), options()), run: run}
}

// options makes the handlers write times with all digits.
func options() *slog.HandlerOptions {
	return &slog.HandlerOptions{ReplaceAttr: func(groups []string, a slog.Attr) slog.Attr {
		if a.Key == slog.TimeKey && len(groups) == 0 {
			return slog.String(a.Key, a.Value.Time().Format("2006-01-02T15:04:05.000000000Z07:00"))
		}
		return a
	}}
}

// Write writes a record. After an error it does nothing; Close returns the error.
func (w *Writer) Write(r *Record) {
	if w.err == nil {
		w.err = w.handler.Handle(context.Background(), r.slog(&w.run))
	}
}

// Close returns the first error.
func (w *Writer) Close() error { return w.err }

// slog converts the record. OpenTelemetry recommends the names trace_id and span_id for logs in
// other formats.
func (r *Record) slog(run *telemetry.Run) slog.Record {
	record := slog.NewRecord(run.Wall(r.At), r.Level, r.Text, 0)
	record.AddAttrs(slog.String("node", r.Node))
	if r.Process != "" && r.Process != r.Node {
		record.AddAttrs(slog.String("process", r.Process))
	}
	record.AddAttrs(slog.Uint64("event", r.Event))
	if r.Span != 0 {
		trace, span := r.IDs(run)
		record.AddAttrs(slog.String("trace_id", hex.EncodeToString(trace[:])), slog.String("span_id", hex.EncodeToString(span[:])))
	}
	return record
}

// IDs returns the IDs of the record's trace and span for tools, see [telemetry.Run.TraceID].
func (r *Record) IDs(run *telemetry.Run) (trace [16]byte, span [8]byte) {
	return run.TraceID(r.Trace), run.SpanID(r.Span)
}
