package traces

import (
	"bytes"
	"compress/gzip"
	"encoding/json"
	"fmt"
	"io"
	"math"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/orrery-sim/orrery/internal/base/textfile"
)

// node is a span with its children. Times are milliseconds since the start of the trace.
type node struct {
	name     string // service and operation
	kind     string
	from, to float64
	tags     map[string]any
	lost     bool // it is missing from the file, unlike its children
	below    []node
}

func serve(name string, from, to float64, below ...node) node {
	return node{name: name, kind: "server", from: from, to: to, below: below}
}

// rpc is a client span around a server span.
func rpc(caller string, callee node) node {
	return node{name: caller + " call " + callee.name, kind: "client", from: callee.from - 0.5, to: callee.to + 0.5, below: []node{callee}}
}

// recorder writes traces in Jaeger's format.
type recorder struct {
	count  int
	every  time.Duration
	since  time.Duration
	clocks map[string]time.Duration
	trace  func(i int) node
}

func (r recorder) write(w io.Writer) {
	fmt.Fprint(w, `{"data":[`)
	for i := range r.count {
		spans, processes, id := []any{}, map[string]any{}, 0
		var add func(n node, parent int)
		add = func(n node, parent int) {
			id++
			own := id
			service, operation, _ := strings.Cut(n.name, " ")
			tags := []any{map[string]any{"key": "span.kind", "value": n.kind}}
			for key, value := range n.tags {
				tags = append(tags, map[string]any{"key": key, "value": value})
			}
			start := 1e6*time.Second + r.since + time.Duration(i)*r.every + r.clocks[service]
			if processes[service] = map[string]any{"serviceName": service}; !n.lost {
				spans = append(spans, map[string]any{
					"traceID": fmt.Sprintf("%x", int(r.since.Seconds())<<32+i+1), "spanID": fmt.Sprint(own), "operationName": operation,
					"references": []any{map[string]any{"refType": "CHILD_OF", "spanID": fmt.Sprint(parent)}}, "processID": service,
					"startTime": start.Microseconds() + int64(n.from*1000), "duration": int64((n.to - n.from) * 1000), "tags": tags,
				})
			}
			for _, child := range n.below {
				add(child, own)
			}
		}
		add(r.trace(i), 0)
		text, _ := json.Marshal(map[string]any{"spans": spans, "processes": processes})
		fmt.Fprintf(w, "%s%s\n", strings.Repeat(",", min(i, 1)), text)
	}
	fmt.Fprint(w, "]}")
}

func (r recorder) text() string {
	b := &strings.Builder{}
	r.write(b)
	return b.String()
}

func hundred(trace func(i int) node) recorder {
	return recorder{count: 100, every: 100 * time.Millisecond, trace: trace}
}

func read(t testing.TB, texts ...string) (*Model, error) {
	r := &Reader{}
	for _, text := range texts {
		path := filepath.Join(t.TempDir(), "t.json")
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		if found, err := r.ReadFile(textfile.Machine{}, path); err != nil || !found {
			return nil, err
		}
	}
	return r.Learn(func(service string) (string, int) { return service, 0 }, []string{"queue"})
}

func learn(t *testing.T, texts ...string) *Model {
	t.Helper()
	m, err := read(t, texts...)
	if m == nil {
		t.Fatalf("no model: %v", err)
	}
	return m
}

// listing returns the requests of a model, one on each line, and then its notes.
func listing(m *Model) string {
	var lines []string
	for _, s := range m.Services {
		for _, q := range s.Requests {
			lines = append(lines, fmt.Sprintf("%s.%s: %s", s.Name, q.Name, strings.Join(q.Steps, ", ")))
		}
	}
	slices.Sort(lines)
	return strings.Join(append(lines, m.Notes...), "\n")
}

func page(int) node {
	return serve("web GET /page", 0, 30,
		rpc("web", serve("auth check", 2, 5)),
		rpc("web", serve("ads pick", 8, 12)),
		rpc("web", serve("catalog list", 8.5, 25, rpc("catalog", serve("stock count", 10, 12)), rpc("catalog", serve("stock count", 14, 16)))))
}

// Each own time is the time that its caller waited, less its own calls and the model's network.
const pageModel = `ads.pick: 4.9ms
auth.check: 3.9ms
catalog.list: 11.4ms, 2x stock.count
stock.count: 2.9ms
web.get-page: 8.4ms, auth.check, ads.pick and catalog.list`

func TestSteps(t *testing.T) {
	failing := func(n node, fails bool) node {
		n.tags = map[string]any{"error": fails}
		return n
	}
	for name, c := range map[string]struct {
		trace func(i int) node
		want  string
	}{
		"sequence and parallel": {page, pageModel},
		"share": {func(i int) node {
			if i%4 == 0 {
				return serve("a x", 0, 10, serve("b y", 1, 5))
			}
			return serve("a x", 0, 6)
		}, "a.x: 5.9ms, 25% b.y\nb.y: 3.9ms"},
		"calls that come together": {func(i int) node {
			if i%5 == 0 {
				return serve("a x", 0, 10, serve("b y", 1, 3), serve("c z", 4, 6))
			}
			return serve("a x", 0, 1)
		}, "a.x: 900us\na.x_2: 5.9ms, b.y, c.z\nb.y: 1.9ms\nc.z: 1.9ms"},
		"loops that take turns": {func(int) node {
			return serve("a x", 0, 10, serve("b y", 1, 2), serve("c z", 2, 3), serve("b y", 3, 4), serve("c z", 4, 5))
		}, "a.x: 5.9ms, 2x b.y, 2x c.z\nb.y: 900us\nc.z: 900us"},
		"fan-out": {func(int) node {
			return serve("a x", 0, 10, serve("b y", 1, 5), serve("b y", 1, 5), serve("b y", 2, 6))
		}, "a.x: 5.9ms, b.y and b.y and b.y\nb.y: 3.9ms"},
		"nobody waits": {func(int) node {
			return serve("a x", 0, 3, node{name: "b y", kind: "consumer", from: 2000, to: 2010})
		}, "a.x: 2.9ms, async b.y\nb.y: 9.9ms"},
		"tolerated failures": {func(i int) node {
			return serve("a x", 0, 10, failing(serve("b y", 1, 5), i%10 == 0))
		}, "a.x: 5.9ms, b.y else skip\nb.y: 3.9ms, 10% fail"},
		"failures that are passed on": {func(i int) node {
			return failing(serve("a x", 0, 10, failing(serve("b y", 1, 5), i%10 == 0)), i%10 == 0)
		}, "a.x: 5.9ms, b.y\nb.y: 3.9ms, 10% fail"},
		"database": {func(int) node {
			return serve("a queue", 0, 10, node{name: "a SELECT", kind: "client", from: 1, to: 3, tags: map[string]any{"db.system": "redis"}})
		}, "a.queue_1: 7.9ms, redis.serve\nredis.serve: 1.9ms"},
		"circle": {func(int) node {
			return serve("a x", 0, 10, serve("b y", 1, 7, serve("a x", 2, 4)))
		}, "a.x: 90% empirical 1.9ms 1.9ms 1.9ms 1.9ms 3.9ms 3.9ms 3.9ms or 3.9ms, 50% b.y\nb.y: 5.9ms\n" +
			"the call from b to a that closes a circle, which counts as own time"},
	} {
		if got := listing(learn(t, hundred(c.trace).text())); got != c.want {
			t.Errorf("%s:\n%s\nexpected\n%s", name, got, c.want)
		}
	}
}

func TestClocksThatDiffer(t *testing.T) {
	r := hundred(page)
	r.clocks = map[string]time.Duration{"auth": 3 * time.Second, "catalog": -40 * time.Millisecond}
	if got := listing(learn(t, r.text())); got != pageModel {
		t.Errorf("with client spans:\n%s", got)
	}
	r.trace = func(int) node { return serve("web x", 0, 10, serve("auth y", 1, 5)) }
	if got := listing(learn(t, r.text())); !strings.Contains(got, "web.x: 5.9ms, auth.y\nthe moment at which web calls auth") {
		t.Errorf("without client spans:\n%s", got)
	}
}

func TestMissingSpans(t *testing.T) {
	m := learn(t, hundred(func(i int) node {
		n := page(i)
		switch i % 10 {
		case 1:
			n.below[0].below[0].lost = true // a server, for which its client span stands
		case 2:
			n.below[2].lost = true // a client span
		case 3:
			n.lost = true // the root, which must not make users of its children
		}
		return n
	}).text())
	want := pageModel + "\n20 of 100 traces with a span whose parent is missing, so that a call is unknown, such as 3, 4, d"
	if got := listing(m); got != want {
		t.Errorf("%s\nexpected\n%s", got, want)
	}
	if entries := m.Recordings[0].Entries; len(entries) != 1 {
		t.Errorf("users ask for %v", entries)
	}
}

func TestSampledLoad(t *testing.T) {
	m := learn(t, hundred(func(int) node {
		n := serve("a x", 0, 1)
		n.tags = map[string]any{"sampler.type": "probabilistic", "sampler.param": 0.25}
		return n
	}).text())
	if got := m.Recordings[0].Entries[0].Loads[0].PerSecond; math.Abs(got-40) > 0.01 || !m.Sampled {
		t.Errorf("10 traces per second, which are a quarter, give a load of %v", got)
	}
	// The examples of the specification.
	for state, want := range map[string]float32{"ot=th:0": 1, "x=y,ot=rv:1;th:c": 0.25, "ot=th:8": 0.5, "other=th:8": 0} {
		if got := sampledByState(state); got != want {
			t.Errorf("%s: %v, expected %v", state, got, want)
		}
	}
}

// The means of an M/M/1 queue with 5 ms of work are 1/(200-rate).
func TestFitFindsTheQueue(t *testing.T) {
	var demands []demand
	for _, rate := range []float64{20, 150} {
		mean := 1 / (200 - rate)
		demands = append(demands, demand{rate, mean, 2 * mean * mean})
	}
	c := fitCapacity(demands, 1)
	if got := c.meanTime(demands[0], 100, 1); c.cores != 1 || math.Abs(got-0.01) > 0.0005 {
		t.Errorf("%+v takes %v s at 100 per second, expected 0.01", c, got)
	}
}

func TestRecordings(t *testing.T) {
	calm, busy, again := hundred(page), hundred(page), hundred(page)
	busy.every, busy.since, again.since = 20*time.Millisecond, time.Hour, 2*time.Hour
	if m := learn(t, busy.text(), calm.text()); len(m.Recordings) != 2 || m.Recordings[0].Length != 10*time.Second || !m.Services[0].Fitted {
		t.Errorf("two loads: %+v", m.Recordings)
	}
	if m := learn(t, calm.text(), again.text()); len(m.Recordings) != 1 || m.Recordings[0].Length != 20*time.Second {
		t.Errorf("one load, twice: %+v", m.Recordings)
	}
}

func TestNamesKeepNoSecrets(t *testing.T) {
	for text, want := range map[string]string{
		"/geo.Geo/NearbyHotels":                                 "nearby-hotels",
		"HTTP GET /api/v2/users/4711?token=secret":              "get-api-v2-users-id",
		"GET https://ann:secret@host/cart/{id}":                 "get-cart-id",
		"POST /reset/ann@example.org":                           "post-reset-id",
		"SELECT name FROM users WHERE password='secret'":        "select-name-from-users-where-password",
		"GET /files/6f9619ff-8b86-d011-b42d-00cf4fc964ff\n- x:": "get-files-id-id",
		"": "serve",
	} {
		if got := operationName(text); got != want {
			t.Errorf("%q: %s, expected %s", text, got, want)
		}
	}
	m := learn(t, hundred(func(i int) node { return serve(fmt.Sprintf("a /users/%c%c", 'a'+i/10, 'a'+i%10), 0, 1) }).text())
	if got := listing(m); got != "a.other: 900us\nthe names of 100 rare endpoints of a, which are the one request other" {
		t.Error(got)
	}
}

const (
	otlpLines = `{"resourceSpans":[{"scopeSpans":[{"spans":[
 {"traceId":"AB","spanId":"01","name":"GET","kind":2,"startTimeUnixNano":"1000000000","endTimeUnixNano":"1010000000",
  "attributes":[{"key":"http.route","value":{"stringValue":"/cart"}}]},
 {"traceId":"AB","spanId":"02","parentSpanId":"01","name":"call","kind":3,"startTimeUnixNano":1001000000,"endTimeUnixNano":1005000000}]}],
 "resource":{"attributes":[{"key":"service.name","value":{"stringValue":"web"}}]}}]}
{"batches":[{"resource":{"attributes":[{"key":"service.name","value":{"stringValue":"cart"}}]},"instrumentationLibrarySpans":[{"spans":[
 {"traceId":"ab","spanId":"03","parentSpanId":"02","name":"read","kind":"SPAN_KIND_SERVER",
  "startTimeUnixNano":"1002000000","endTimeUnixNano":"1004000000"}]}]}]}`
	zipkinShared = `[[
 {"traceId":"ab","id":"1","name":"get /cart","kind":"SERVER","timestamp":1000000,"duration":10000,"localEndpoint":{"serviceName":"web"}},
 {"traceId":"ab","id":"2","parentId":"1","name":"read","kind":"SERVER","shared":true,"timestamp":1002000,"duration":2000,
  "localEndpoint":{"serviceName":"cart"}},
 {"traceId":"ab","id":"2","parentId":"1","kind":"CLIENT","timestamp":1001000,"duration":4000,"localEndpoint":{"serviceName":"web"}}]]`
)

func TestFormats(t *testing.T) {
	var packed bytes.Buffer
	w := gzip.NewWriter(&packed)
	fmt.Fprint(w, otlpLines)
	if err := w.Close(); err != nil {
		t.Fatal(err)
	}
	saved := "\ufeff" + strings.ReplaceAll(zipkinShared, "\n", "\r\n")
	for name, text := range map[string]string{"OTLP": otlpLines, "gzip": packed.String(), "Zipkin": zipkinShared, "Windows": saved} {
		if got := listing(learn(t, text)); got != "cart.read: 3.9ms\nweb.get-cart: 5.9ms, cart.read" {
			t.Errorf("%s:\n%s", name, got)
		}
	}
	got := listing(learn(t, zipkinShared, zipkinShared))
	if !strings.Contains(got, "5.9ms, cart.read\n1 of 1 traces with the same span twice") {
		t.Errorf("the same file twice:\n%s", got)
	}
}

func TestBadFiles(t *testing.T) {
	for text, want := range map[string]string{
		otlpLines[:300]: "t.json:3:72: the file ends in the middle of a value",
		strings.Replace(zipkinShared, `"read"`, `["secret"]`, 1): "t.json:3:59: unexpected array",
		`{"resourceSpans":"secret"}`:                             "t.json:1:26: expected an object",
		`{"resourceSpans":` + strings.Repeat("[", 200):           "nested deeper than the limit",
		zipkinShared + "]":                                       "invalid character ']'",
		strings.ReplaceAll(zipkinShared, "10000,", "-1,"):        "1 of 1 traces with a span that lacks its ID, service or times",
	} {
		if _, err := read(t, text); err == nil || !strings.Contains(err.Error(), want) || strings.Contains(err.Error(), "secret") {
			t.Errorf("%v\nexpected %s", err, want)
		}
	}
}

func FuzzRead(f *testing.F) {
	for _, text := range []string{otlpLines, zipkinShared, recorder{count: 2, every: time.Second, trace: page}.text()} {
		f.Add(text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		if m, _ := read(t, text); m != nil && (len(m.Services) == 0 || len(m.Recordings) == 0) {
			t.Errorf("an empty model: %+v", m)
		}
	})
}

// BenchmarkImport reports the time for a span, and the memory that the process has taken from the system.
func BenchmarkImport(b *testing.B) {
	const spansOfPage = 11
	for _, spans := range []int{100_000, 1_000_000} {
		b.Run(fmt.Sprint(spans), func(b *testing.B) {
			file, err := os.Create(filepath.Join(b.TempDir(), "t.json"))
			if err != nil {
				b.Fatal(err)
			}
			defer file.Close()
			recorder{count: spans / spansOfPage, every: time.Millisecond, trace: page}.write(file)
			for b.Loop() {
				r := &Reader{}
				if _, err := r.ReadFile(textfile.Machine{}, file.Name()); err != nil {
					b.Fatal(err)
				}
				if _, err := r.Learn(func(service string) (string, int) { return service, 0 }, nil); err != nil {
					b.Fatal(err)
				}
			}
			var memory runtime.MemStats
			runtime.ReadMemStats(&memory)
			b.ReportMetric(float64(memory.Sys)/1e6, "MB")
			b.ReportMetric(float64(b.Elapsed().Microseconds())/float64(b.N*spans), "µs/span")
		})
	}
}

func TestWideTraces(t *testing.T) {
	for services, want := range map[int]string{
		mostTargets:     "<nil>",
		mostTargets + 1: "calls 1001 endpoints, more than the limit of 1000",
		mostServices:    "more than the limit of 2000",
	} {
		root := serve("shop page", 0, 100)
		for i := range 5 * mostTargets {
			root.below = append(root.below, serve(fmt.Sprintf("s%d get", i%services), 1, 2))
		}
		_, err := read(t, recorder{count: 1, trace: func(int) node { return root }}.text())
		if !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("%d services: got %v, want %s", services, err, want)
		}
	}
}
