package otlp_test

import (
	"encoding/hex"
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"os"
	"os/exec"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/orrery-sim/orrery/sim/record"
	"github.com/orrery-sim/orrery/telemetry"
	"github.com/orrery-sim/orrery/telemetry/otlp"
)

// TestJaeger sends a run to a real Jaeger and queries services, operations, dependencies and a
// trace. Set ORRERY_JAEGER to the path of a Jaeger 2 binary, see docs/guides/export-traces.md. Its ports
// must be free.
func TestJaeger(t *testing.T) {
	binary := os.Getenv("ORRERY_JAEGER")
	if binary == "" {
		t.Skip("set ORRERY_JAEGER to the path of a Jaeger binary, see docs/guides/export-traces.md")
	}
	jaeger := exec.CommandContext(t.Context(), binary)
	if err := jaeger.Start(); err != nil {
		t.Fatal(err)
	}
	defer func() {
		jaeger.Process.Kill()
		jaeger.Wait()
	}()
	awaitJaeger(t)
	var c *otlp.Collector
	var described telemetry.Run
	spans := exported(t, "registers/leader-crash", func(run telemetry.Run) func([]*record.Span) {
		described = run
		var err error
		if c, err = otlp.Dial(t.Context(), "http://127.0.0.1:4318", run); err != nil {
			t.Fatal(err)
		}
		return c.Write
	})
	if err := c.Close(); err != nil {
		t.Fatal(err)
	}
	begin, end := telemetry.Wall(0), telemetry.Wall(time.Minute)

	var services []string
	for tries := 0; tries < 100 && !slices.Contains(services, "faults"); tries++ { // faults are sent last, and Jaeger stores spans in batches
		time.Sleep(100 * time.Millisecond)
		ask(t, "services", nil, &services)
	}
	for _, want := range []string{"client", "faults", "registers"} {
		if !slices.Contains(services, want) {
			t.Errorf("services are %q, and not %s", services, want)
		}
	}
	var operations []string
	ask(t, "services/registers/operations", nil, &operations)
	for _, want := range []string{"registers/Write", "sync", "registers/Put"} {
		if !slices.Contains(operations, want) {
			t.Errorf("operations of registers are %q, and not %s", operations, want)
		}
	}
	var links []struct{ Parent, Child string }
	ask(t, "dependencies", url.Values{"endTs": {fmt.Sprint(end.UnixMilli())}, "lookback": {fmt.Sprint(time.Minute.Milliseconds())}}, &links)
	if !slices.ContainsFunc(links, func(l struct{ Parent, Child string }) bool { return l.Parent == "client" && l.Child == "registers" }) {
		t.Errorf("dependencies are %v, and not of registers by client", links)
	}
	var crashes []trace
	ask(t, "traces", url.Values{
		"service": {"faults"}, "start": {fmt.Sprint(begin.UnixMicro())}, "end": {fmt.Sprint(end.UnixMicro())}, "limit": {"10"},
	}, &crashes)
	if len(crashes) != 1 || crashes[0].Spans[0].OperationName != "crash n2" {
		t.Errorf("the faults are %v, expected the leader's crash", crashes)
	}
	oneTrace(t, &described, spans)
}

// trace is a trace in Jaeger's reply.
type trace struct {
	TraceID string
	Spans   []struct {
		SpanID, OperationName string
		Duration              int64 // microseconds
		Logs                  []struct {
			Fields []struct{ Value any }
		}
	}
}

// oneTrace compares the trace of the first operation that was called during an outage with the
// spans that were sent.
func oneTrace(t *testing.T, run *telemetry.Run, spans []*record.Span) {
	const mark = "in force: crash n2"
	i := slices.IndexFunc(spans, func(s *record.Span) bool {
		return s.Kind == record.SpanOperation && slices.ContainsFunc(s.Marks, func(m record.Mark) bool { return m.Name == mark })
	})
	if i < 0 {
		t.Fatal("no operation was called while the leader was down")
	}
	want := 0
	for _, s := range spans {
		if s.Trace == spans[i].Trace {
			want++
		}
	}
	id := run.TraceID(spans[i].Trace)
	var got []trace
	ask(t, "traces/"+hex.EncodeToString(id[:]), nil, &got)
	if len(got) != 1 || len(got[0].Spans) != want {
		t.Fatalf("the trace is %v, expected one of %d spans", got, want)
	}
	root := run.SpanID(spans[i].ID)
	for _, s := range got[0].Spans {
		if s.SpanID != hex.EncodeToString(root[:]) {
			continue
		}
		if verb, _, _ := strings.Cut(spans[i].Name, " "); s.OperationName != verb || s.Duration != spans[i].Took().Microseconds() {
			t.Errorf("the root is %s of %d µs, expected %s of %v", s.OperationName, s.Duration, spans[i].Name, spans[i].Took())
		}
		for _, l := range s.Logs {
			for _, f := range l.Fields {
				if f.Value == mark {
					return
				}
			}
		}
	}
	t.Errorf("the crash is not marked on the root of %v", got[0])
}

const jaegerAPI = "http://127.0.0.1:16686/api/"

// awaitJaeger waits until Jaeger accepts requests.
func awaitJaeger(t *testing.T) {
	for range 300 {
		if r, err := http.Get(jaegerAPI + "services"); err == nil {
			r.Body.Close()
			if r.StatusCode == http.StatusOK {
				return
			}
		}
		time.Sleep(100 * time.Millisecond)
	}
	t.Fatal("Jaeger does not answer within 30 s")
}

// ask queries Jaeger's HTTP API.
func ask(t *testing.T, path string, query url.Values, data any) {
	t.Helper()
	r, err := http.Get(jaegerAPI + path + "?" + query.Encode())
	if err != nil {
		t.Fatal(err)
	}
	defer r.Body.Close()
	answer := struct{ Data any }{data}
	if err := json.NewDecoder(r.Body).Decode(&answer); err != nil || r.StatusCode != http.StatusOK {
		t.Fatalf("%s: %s, %v", path, r.Status, err)
	}
}
