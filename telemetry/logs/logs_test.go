package logs_test

import (
	"bufio"
	"bytes"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/orrery-sim/orrery/internal/dev/toy"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/sim"
	"github.com/orrery-sim/orrery/sim/record"
	"github.com/orrery-sim/orrery/telemetry"
	"github.com/orrery-sim/orrery/telemetry/logs"
)

const seed = 7

// logged runs a scenario and passes its log records to write.
func logged(t testing.TB, name string, write func(r *logs.Record), span func(s *record.Span)) *scenarios.Report {
	t.Helper()
	s, err := toy.Systems.Load(name)
	if err != nil {
		t.Fatal(err)
	}
	var tracer *record.Tracer
	r, err := scenarios.NewRun(s, scenarios.Options{Seed: seed, Observe: func(r *scenarios.Run) {
		tracer = telemetry.Watch(r, span)
		logs.Watch(r, tracer, write)
	}})
	if err != nil {
		t.Fatal(err)
	}
	defer r.Close()
	report := r.Execute(nil)
	tracer.Finish()
	return report
}

// A log line belongs to the operation during which it was written, and to the call inside it.
func ExampleWatch() {
	w := sim.New(sim.Config{Seed: 1})
	w.Node("a", func(p *sim.Proc) {
		p.Serve(func(p *sim.Proc, m sim.Message) (any, error) {
			p.Log("asked for %v", m.Body)
			return nil, nil
		})
		p.Log("ready")
	})
	w.Client("c", func(p *sim.Proc) {
		s := p.Span("read k0")
		sim.Call[any](p, "a", "k0", time.Second)
		s.End()
	})
	tracer := record.NewTracer(w)
	out := logs.NewText(os.Stdout, telemetry.Run{Seed: 1})
	logs.Watch(&scenarios.Run{World: w}, tracer, out.Write)
	w.Run(time.Second)
	// Output:
	// time=2000-01-01T00:00:00.000000000Z level=INFO msg=ready node=a event=5
	// time=2000-01-01T00:00:00.003000000Z level=INFO msg="asked for k0" node=a event=8 trace_id=d49e847c255ded384d3ac5c7a946e9c5 span_id=5080de4f4741da6c
}

// TestJSON checks that the log has the entries of the timeline, as valid JSON, and that its
// span IDs exist in the traces.
func TestJSON(t *testing.T) {
	var texts [2]bytes.Buffer
	var report *scenarios.Report
	spans := map[string]string{}
	run := telemetry.Run{Seed: seed}
	for i := range texts {
		out := logs.NewJSON(&texts[i], run)
		report = logged(t, "registers/leader-crash", out.Write, func(s *record.Span) {
			id, trace := run.SpanID(s.ID), run.TraceID(s.Trace)
			spans[hex.EncodeToString(id[:])] = hex.EncodeToString(trace[:])
		})
		if err := out.Close(); err != nil {
			t.Fatal(err)
		}
	}
	if texts[0].String() != texts[1].String() {
		t.Error("the same run gives two logs")
	}
	said, traced := map[string]bool{}, 0
	for lines := bufio.NewScanner(&texts[0]); lines.Scan(); {
		var r struct {
			Time              time.Time
			Msg, Node         string
			Event             uint64
			Trace_id, Span_id string
		}
		if err := json.Unmarshal(lines.Bytes(), &r); err != nil {
			t.Fatalf("%v: %s", err, lines.Bytes())
		}
		said[r.Time.Sub(sim.Epoch).String()+" "+r.Node+" "+r.Msg] = true
		if r.Span_id != "" {
			traced++
			if spans[r.Span_id] != r.Trace_id {
				t.Errorf("%s is part of span %s of trace %q, which the traces have in %q", r.Msg, r.Span_id, r.Trace_id, spans[r.Span_id])
			}
		}
	}
	for _, m := range report.Timeline {
		who := m.Who
		if who == "fault" {
			who = telemetry.FaultNode
		}
		if line := m.At.String() + " " + who + " " + m.Text; !said[line] {
			t.Errorf("the log has no %q", line)
		}
	}
	if traced == 0 {
		t.Error("no record is part of a span")
	}
}

// TestLoki checks that every record is in a stream of its node, and that times begin at the epoch.
func TestLoki(t *testing.T) {
	var text bytes.Buffer
	epoch := time.Date(2026, time.March, 1, 12, 0, 0, 0, time.UTC)
	out := logs.NewLoki(&text, telemetry.Run{Scenario: "x/y", Seed: seed, Epoch: epoch})
	records := map[string]*logs.Record{}
	logged(t, "registers/leader-crash", func(r *logs.Record) {
		out.Write(r)
		records[fmt.Sprint(r.Event, r.Text)] = r
	}, nil)
	if err := out.Close(); err != nil {
		t.Fatal(err)
	}
	var push struct {
		Streams []struct {
			Stream map[string]string
			Values [][]any
		}
	}
	if err := json.Unmarshal(text.Bytes(), &push); err != nil {
		t.Fatal(err)
	}
	traced, count := 0, 0
	for _, s := range push.Streams {
		last := ""
		for _, v := range s.Values {
			at, line, more := v[0].(string), v[1].(string), v[2].(map[string]any)
			r := records[fmt.Sprint(more["event"], line)]
			if r == nil || s.Stream["instance"] != r.Node || s.Stream["level"] != strings.ToLower(r.Level.String()) || at != fmt.Sprint(epoch.Add(r.At).UnixNano()) || at < last {
				t.Errorf("%v has %v, expected %+v", s.Stream, v, r)
			}
			if more["trace_id"] != nil {
				traced++
			}
			last = at
			count++
		}
	}
	if count != len(records) || traced == 0 {
		t.Errorf("%d records of %d, %d have a trace", count, len(records), traced)
	}
}

// TestLokiRequests checks requests without a record, and with the metadata of a record.
func TestLokiRequests(t *testing.T) {
	for want, records := range map[string][]*logs.Record{
		`{"streams":[]}`: nil,
		`{"streams":[{"stream":{"instance":"n1","level":"info","scenario":"x/y","seed":"7","service_name":"n1"},` +
			`"values":[["946684800000000000","repairs k0",{"event":"9","process":"n1/repair"}]]}]}`: {{Node: "n1", Process: "n1/repair", Text: "repairs k0", Event: 9}},
	} {
		var text bytes.Buffer
		out := logs.NewLoki(&text, telemetry.Run{Scenario: "x/y", Seed: seed})
		for _, r := range records {
			out.Write(r)
		}
		if err := out.Close(); err != nil || text.String() != want+"\n" {
			t.Errorf("%v: %s, expected %s", err, text.Bytes(), want)
		}
	}
}

// TestLoggedRunsAreTheSame checks that logging does not change a run.
func TestLoggedRunsAreTheSame(t *testing.T) {
	count := 0
	report := logged(t, "registers/leader-crash", func(*logs.Record) { count++ }, nil)
	s, err := toy.Systems.Load("registers/leader-crash")
	if err != nil {
		t.Fatal(err)
	}
	r, err := scenarios.NewRun(s, scenarios.Options{Seed: seed})
	if err != nil {
		t.Fatal(err)
	}
	defer r.Close()
	if plain := r.Execute(nil); plain.Hash != report.Hash || count == 0 {
		t.Errorf("hash %s, and %s with a log of %d records", plain.Hash, report.Hash, count)
	}
}

type full struct{}

func (full) Write([]byte) (int, error) { return 0, errors.New("the disk is full") }

func TestFullDisk(t *testing.T) {
	out := logs.NewText(full{}, telemetry.Run{})
	out.Write(&logs.Record{Text: "one"})
	out.Write(&logs.Record{Text: "two"})
	if err := out.Close(); err == nil || !strings.Contains(err.Error(), "full") {
		t.Errorf("error is %v", err)
	}
}
