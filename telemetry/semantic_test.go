package telemetry_test

import (
	"strings"
	"testing"
	"time"

	"github.com/orrery-sim/orrery/internal/dev/toy"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/sim"
	"github.com/orrery-sim/orrery/sim/record"
	"github.com/orrery-sim/orrery/telemetry"
)

// TestSpanNames checks that a run has few names of spans, and that each kind of span has the attributes
// that the semantic conventions require.
func TestSpanNames(t *testing.T) {
	s, err := toy.Systems.Load("shop/every-tier")
	if err != nil {
		t.Fatal(err)
	}
	names, examples := map[string]bool{}, map[record.SpanKind]string{}
	var tracer *record.Tracer
	r, err := scenarios.NewRun(s, scenarios.Options{Seed: 1, Until: 5 * time.Second, Observe: func(r *scenarios.Run) {
		run := telemetry.Describe(r)
		tracer = telemetry.Watch(r, func(s *record.Span) {
			d := run.Span(s)
			names[d.Name] = true
			if s.Error == "" && examples[s.Kind] == "" {
				examples[s.Kind] = d.Name + " " + d.Kind.String() + " " + conventional(d)
			}
		})
	}})
	if err != nil {
		t.Fatal(err)
	}
	defer r.Close()
	r.Execute(nil)
	tracer.Finish()
	if len(names) > 20 || names["read k0"] || !names["read"] {
		t.Errorf("%d names: %v", len(names), names)
	}
	for kind, want := range map[record.SpanKind]string{ // order-free: each on its own
		record.SpanOperation: "read internal ",
		record.SpanCall:      "db/Get client rpc.system.name=orrery rpc.method=db/Get server.address=db2 service.peer.name=db",
		record.SpanServe:     "db/Get server rpc.system.name=orrery rpc.method=db/Get client.address=db1",
		record.SpanDisk:      "sync internal file.name=rows",
		record.SpanWork:      "work internal ",
	} {
		if examples[kind] != want {
			t.Errorf("%v: %s, expected %s", kind, examples[kind], want)
		}
	}
}

// TestCalls checks the attributes of calls to stores, and over HTTP.
func TestCalls(t *testing.T) {
	s, err := toy.Systems.Load("registers/calm")
	if err != nil {
		t.Fatal(err)
	}
	r, err := scenarios.NewRun(s, scenarios.Options{Seed: 1})
	if err != nil {
		t.Fatal(err)
	}
	defer r.Close()
	run := telemetry.Describe(r)
	for _, c := range []struct{ span, name, want string }{
		{"Read", "Read", "db.system.name=registers db.operation.name=Read server.address=n1 service.peer.name=registers"},
		{"GET /rows/7", "GET", "http.request.method=GET url.path=/rows/7 server.address=n1 service.peer.name=registers http.response.status_code=503"},
		{"connection", "connection", "network.transport=tcp network.peer.address=n1"},
	} {
		span := record.Span{Kind: record.SpanCall, Name: c.span, Node: "c1", Peer: "n1"}
		if c.name == "GET" {
			span.Attributes = []sim.Field{{Name: record.StatusField, Value: "503"}}
		}
		d := run.Span(&span)
		if got := conventional(d); d.Name != c.name || got != c.want {
			t.Errorf("%s: %s %s, expected %s %s", c.span, d.Name, got, c.name, c.want)
		}
	}
}

// conventional returns the attributes that have a semantic convention.
func conventional(s telemetry.Span) string {
	var list []string
	for _, a := range s.Attributes {
		if !strings.HasPrefix(string(a.Key), "orrery.") {
			list = append(list, string(a.Key)+"="+a.Value.Emit())
		}
	}
	return strings.Join(list, " ")
}
