package program

import (
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/orrery-sim/orrery/internal/dev/effort"
	"github.com/orrery-sim/orrery/internal/view/scene"
	"github.com/orrery-sim/orrery/internal/view/spans"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/sim"
	"github.com/orrery-sim/orrery/sim/record"
	"github.com/orrery-sim/orrery/telemetry"
)

// exporter returns a scenario of the program in testdata/spans. It listens on a port of the collector, which must give way.
func exporter(t *testing.T, more string) *scenarios.Scenario {
	t.Helper()
	if !effort.All() {
		t.Skip("it builds a program")
	}
	s, err := parse(`scenario: spans
program: testdata/spans
env: {PORT: 4317, OTEL_EXPORTER_OTLP_ENDPOINT: "http://jaeger:4318"}
date: 2026-03-29
http: {get: "GET :4317/", post: "GET :4317/"}
workload: {clients: 3, every: 10ms}
run: 500ms
settle: 500ms
` + more)
	if err != nil {
		t.Fatal(err)
	}
	return s
}

func TestSpansJoinTraces(t *testing.T) {
	checkSpans(t, exporter(t, ""), nil, "charge the card [server] 250 in serve GET /")
}

func TestPlayersShowExportedSpans(t *testing.T) {
	s, o, rec := exporter(t, ""), scenarios.Options{Seed: 1}, record.New(record.Options{})
	var watcher *scene.Watcher
	watched := o
	watched.Observe = func(r *scenarios.Run) {
		rec.Watch(r.World)
		watcher = scene.Watch(r, rec)
	}
	if runOnce(t, s, watched).Hash != runOnce(t, s, o).Hash {
		t.Error("a player changes the hash")
	}
	rec.Finish()
	seen := watcher.Scene()
	request := seen.Requests(scene.Users, 200*time.Millisecond, 300*time.Millisecond)[0]
	for range 2 { // asking changes nothing
		trace, err := seen.Trace(t.Context(), rec, request)
		if err != nil {
			t.Fatal(err)
		}
		var got []string
		for _, span := range trace.Spans {
			if span.Kind == "serve" || span.Kind == "program" || span.Peer == span.Node {
				got = append(got, fmt.Sprint(span.Depth, " ", span.Name))
			}
			if span.Event > rec.Events() || span.Took > trace.Took || span.Kind == "call" && span.Error != "" {
				t.Errorf("%+v has no event to go to, or outlasts its request", span)
			}
		}
		if want := "2 GET /, 3 charge the card"; strings.Join(got, ", ") != want {
			t.Errorf("the trace has %q, expected %q", got, want)
		}
	}
}

// checkSpans expects that most operations have the span "charge the card" of 20 ms, and that asking for it changes no hash.
func checkSpans(t *testing.T, s *scenarios.Scenario, knobs scenarios.Values, want string) {
	t.Helper()
	var (
		joiner *spans.Joiner
		tracer *record.Tracer
		run    telemetry.Run
	)
	report := runOnce(t, s, scenarios.Options{Seed: 1, Knobs: knobs, Observe: func(r *scenarios.Run) {
		joiner, run = spans.Watch(r.World, r.Cluster.State()), telemetry.Describe(r)
		tracer = telemetry.Watch(r, joiner.Add)
	}})
	if plain := runOnce(t, s, scenarios.Options{Seed: 1, Knobs: knobs}); plain.Hash != report.Hash || report.Outcome() != sim.OK {
		t.Errorf("the run is %s with the hash %s, and has %s without traces: %s", report.Status, report.Hash, plain.Hash, report.Reason)
	}
	tracer.Finish()
	byID, charges := map[uint64]*record.Span{}, map[uint64]*record.Span{}
	err := joiner.Finish(func(s *record.Span) {
		if byID[s.ID] = s; s.Name == "charge the card" {
			charges[s.Trace] = s
		}
	})
	if operations := len(report.History().Ops); err != nil || len(charges) < operations*8/10 {
		t.Fatalf("%d of %d operations have the span: %v", len(charges), operations, err)
	}
	for trace, s := range charges {
		described, parent, root := run.Span(s), byID[s.Parent], byID[trace]
		cents := described.Attributes[2].Value.AsInt64()
		got := fmt.Sprintf("%s [%v] %d in %v %s", described.Name, described.Kind, cents, parent.Kind, parent.Name)
		if got != want || root.Kind != record.SpanOperation || s.Start < root.Start || s.End > root.End || s.Took() < 20*time.Millisecond {
			t.Fatalf("got %s, from %v to %v, in %+v\nwant %s", got, s.Start, s.End, root, want)
		}
	}
}

func TestCoverProfile(t *testing.T) {
	source, err := os.ReadFile("testdata/spans/main.go")
	if err != nil {
		t.Fatal(err)
	}
	for faults, want := range map[string]string{"[]": "010", `["at 200ms for 10ms: kill n1"]`: "110"} {
		o := scenarios.Options{Knobs: scenarios.Values{"cover": "yes"}}
		sum, err := scenarios.Sweep{Scenario: exporter(t, "faults: "+faults), Options: o, From: 1, To: 2}.Run(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		var profile strings.Builder
		if err := sum.WriteCoverProfile(&profile); err != nil {
			t.Fatal(err)
		}
		got := ""
		for _, text := range []string{"only after a restart", "only before it", `"never"`} {
			before, _, _ := strings.Cut(string(source), text)
			got += countAt(profile.String(), strings.Count(before, "\n")+1)
		}
		if got != want {
			t.Errorf("with the faults %s, three lines have the counts %s, want %s:\n%s", faults, got, want, &profile)
		}
		file := filepath.Join(t.TempDir(), "cover.out")
		if err := os.WriteFile(file, []byte(profile.String()), 0o644); err != nil {
			t.Fatal(err)
		}
		share := fmt.Sprintf("%.1f%%\n", 100*float64(sum.Statements.Reached)/float64(sum.Statements.All))
		if out, err := exec.Command("go", "tool", "cover", "-func", file).CombinedOutput(); !strings.HasSuffix(string(out), share) {
			t.Errorf("go tool cover does not end with %s%s%v", share, out, err)
		}
	}
}

// countAt returns the count of the last block with a line.
func countAt(profile string, line int) (count string) {
	for entry := range strings.Lines(profile) {
		var from, to, other, n int
		_, block, _ := strings.Cut(entry, ".go:")
		if _, err := fmt.Sscanf(block, "%d.%d,%d.%d %d %d", &from, &other, &to, &other, &other, &n); err == nil && from <= line && line <= to {
			count = fmt.Sprint(n)
		}
	}
	return count
}

var outside = flag.Bool("outside", false, "TestOutside builds the stand-ins, SQLite and OpenTelemetry's SDK, in about three CPU-minutes")

// The programs in testdata/outside use the usual libraries for their servers.
func TestOutside(t *testing.T) {
	if !*outside {
		t.Skip("it needs the flag -outside")
	}
	load := func(name string) *scenarios.Scenario {
		s, err := scenarios.Catalog{System}.Load("testdata/outside/" + name + ".yaml")
		if err != nil {
			t.Fatal(err)
		}
		return s
	}
	for _, c := range []struct {
		scenario string
		knobs    scenarios.Values
		want     sim.Status
	}{
		{"kafka", nil, sim.OK},
		{"s3", nil, sim.OK},
		{"redis", nil, sim.OK},
		{"sqlite", nil, sim.OK},
		{"sqlite", scenarios.Values{"MODE": "_pragma=journal_mode(wal)"}, sim.OK},
		{"sqlite", scenarios.Values{"MODE": "nolock=1"}, sim.Violated},
	} {
		sweep := scenarios.Sweep{Scenario: load(c.scenario), Options: scenarios.Options{Knobs: c.knobs}, From: 18, To: 21, Workers: 1}
		if sum, err := sweep.Run(t.Context()); err != nil || sum.Outcomes[c.want.String()] != sum.Done {
			t.Errorf("%s %v: %v, %+v", c.scenario, c.knobs, err, sum)
		}
	}
	for _, knobs := range []scenarios.Values{{"PROTOCOL": "grpc"}, {"PROTOCOL": "http"}, {"OTEL_EXPORTER_OTLP_ENDPOINT": ""}} {
		checkSpans(t, load("traced"), knobs, "charge the card [internal] 250 in program POST /charge")
	}
}
