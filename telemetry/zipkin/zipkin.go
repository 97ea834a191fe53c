// Package zipkin writes spans in Zipkin's JSON format, version 2 (zipkin2-api.yaml), for its UI
// and its collectors.
package zipkin

import (
	"encoding/hex"
	"io"
	"strconv"
	"strings"
	"time"

	oteltrace "go.opentelemetry.io/otel/trace"

	"github.com/orrery-sim/orrery/sim/record"
	"github.com/orrery-sim/orrery/telemetry"
	"github.com/orrery-sim/orrery/telemetry/internal/jsonlist"
)

// File writes the spans of a run as one list.
type File struct {
	list *jsonlist.Writer
	run  telemetry.Run
}

// NewFile starts a list for the spans of a run.
func NewFile(out io.Writer, run telemetry.Run) *File {
	return &File{jsonlist.New(out, `[`, `]`), run}
}

type (
	span struct {
		TraceID     string            `json:"traceId"`
		ParentID    string            `json:"parentId,omitempty"`
		ID          string            `json:"id"`
		Kind        string            `json:"kind,omitempty"`
		Name        string            `json:"name"`
		Timestamp   int64             `json:"timestamp"` // microseconds
		Duration    int64             `json:"duration"`  // microseconds, at least 1
		Local       endpoint          `json:"localEndpoint"`
		Remote      *endpoint         `json:"remoteEndpoint,omitempty"`
		Annotations []annotation      `json:"annotations,omitempty"`
		Tags        map[string]string `json:"tags"` // encoding/json sorts the keys
	}
	endpoint struct {
		Service string `json:"serviceName"`
	}
	annotation struct {
		Timestamp int64  `json:"timestamp"`
		Value     string `json:"value"`
	}
)

// Write writes the spans of one trace. After an error it does nothing; Close returns the error.
func (f *File) Write(spans []*record.Span) {
	for _, s := range spans {
		f.list.Add(f.span(s))
	}
}

// Close ends the list and returns the first error.
func (f *File) Close() error { return f.list.Close() }

func (f *File) span(s *record.Span) span {
	trace, id := f.run.TraceID(s.Trace), f.run.SpanID(s.ID)
	described := f.run.Span(s)
	to := span{
		TraceID: hex.EncodeToString(trace[:]), ID: hex.EncodeToString(id[:]), Name: described.Name,
		Timestamp: f.run.Wall(s.Start).UnixMicro(), Duration: max(int64(s.Took()/time.Microsecond), 1), Local: endpoint{f.run.Resource(s.Node).Service},
		// Collectors take a tag such as host.name from one span, and apply it to all spans of the service. So the names are our own.
		Tags: map[string]string{telemetry.NodeKey: s.Node, telemetry.ScenarioKey: f.run.Scenario, telemetry.SeedKey: strconv.FormatUint(f.run.Seed, 10)},
	}
	to.Tags["host.id"] = telemetry.HostID // the same for all spans
	if described.Kind != oteltrace.SpanKindInternal {
		to.Kind = strings.ToUpper(described.Kind.String())
	}
	if s.Parent != 0 {
		parent := f.run.SpanID(s.Parent)
		to.ParentID = hex.EncodeToString(parent[:])
	}
	if s.Peer != "" {
		to.Remote = &endpoint{f.run.Resource(s.Peer).Service}
	}
	for _, a := range described.Attributes {
		to.Tags[string(a.Key)] = a.Value.Emit()
	}
	if s.Error != "" {
		to.Tags["error"] = s.Error
	}
	for _, m := range s.Marks {
		to.Annotations = append(to.Annotations, annotation{f.run.Wall(m.At).UnixMicro(), m.Name})
	}
	return to
}
