package spans

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/orrery-sim/orrery/internal/base/inventory"
	"github.com/orrery-sim/orrery/sim"
	"github.com/orrery-sim/orrery/sim/record"
)

func export(trace, name string, id, parent, start int) inventory.Export {
	const form = `{"resourceSpans": [{"scopeSpans": [{"spans": [{"traceId": "%s", "name": %q, "spanId": "%014x00",
		"parentSpanId": "%014x00", "startTimeUnixNano": "%d", "endTimeUnixNano": "%[5]d"}]}]}]}`
	body := fmt.Appendf(nil, form, trace, name, id, parent, 100+start)
	return inventory.Export{Node: "api", Start: time.Unix(0, 100), JSON: true, Body: body}
}

func TestJoin(t *testing.T) {
	client, own := inventory.TraceParent[3:]+strings.Repeat("1", 16), strings.Repeat("2", 32)
	j := &Joiner{calls: map[string]uint64{}, exports: []inventory.Export{
		export(client, "query", 2, 1, 2), export(client, "handler", 1, 99, 1), export(client, "handler", 1, 99, 1),
		export(client, "orphan", 3, 98, 3), {Node: "worker", Body: []byte("no protobuf")},
		export(own, "step", 5, 4, 5), export(own, "job", 4, 0, 4), export(strings.Repeat("3", 32), "circle", 6, 6, 6),
	}}
	for _, event := range []uint64{11, 20} { // the program passes the header on
		j.Event(&sim.Event{Kind: sim.KindSend, Number: event, Body: []byte("GET / HTTP/1.1\r\nTraceparent: 00-" + client + "-1-01\r\n")})
	}
	for _, s := range []*record.Span{
		{ID: 14, Parent: 13, Kind: record.SpanWork, Name: "work of the export", Node: "api"},
		{ID: 13, Parent: 12, Kind: record.SpanMessage, Name: "export", Node: "api", Peer: "api"},
		{ID: 12, Parent: 11, Kind: record.SpanServe, Name: "serve", Node: "api", Peer: "c1"},
		{ID: 11, Parent: 10, Kind: record.SpanCall, Name: "call", Node: "c1", Peer: "api"},
		{ID: 10, Kind: record.SpanOperation, Name: "read", Node: "c1"},
	} {
		s.Trace, s.StartEvent, s.End = 10, s.ID, 9
		j.Add(s)
	}
	var all []*record.Span
	names := map[uint64]string{0: "-"}
	err := j.Finish(func(s *record.Span) { all, names[s.ID] = append(all, s), s.Name })
	got := ""
	for _, s := range all {
		got += fmt.Sprintf("%s<%s<%s@%d ", s.Name, names[s.Parent], names[s.Trace], s.End)
	}
	const want = "handler<serve<read@1 query<handler<read@2 orphan<serve<read@3 job<-<job@4 step<job<job@5 " +
		"serve<call<read@9 call<read<read@9 read<-<read@9 "
	if got != want || err == nil || !strings.HasPrefix(err.Error(), "worker has exported spans that are not OTLP") {
		t.Errorf("got  %s\nwant %s\n%v", got, want, err)
	}
}
