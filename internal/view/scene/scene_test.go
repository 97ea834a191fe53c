package scene_test

import (
	"context"
	"encoding/json"
	"fmt"
	"math"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/orrery-sim/orrery/internal/view/scene"
	"github.com/orrery-sim/orrery/nodes"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/sim/record"
)

// storm is a retry storm that lasts a few seconds.
const storm = `scenario: storm
users: {web.page: 120/s}
defaults: {replicas: 2, timeout: 100ms, tries: 3, budget: none}
services:
  web: {page: [2ms, shop.offer]}
  shop: {offer: [3ms, stock.count]}
  stock: {count: [10ms]}
faults:
  - at 500ms for 1s: slow 5x stock
run: 2s
settle: 500ms
`

// diamond has a store that is called from two layers, a rate limit and health checks.
const diamond = `scenario: diamond
users: {proxy.get: 100/s}
services:
  proxy: {limit: 50/s, get: [1ms, api.get, db.read]}
  api: {replicas: 3, probe: 50ms, get: [1ms, db.read]}
  db: {is: database}
run: 2s
settle: 0s
`

// watched is a run that is over.
type watched struct {
	*scene.Scene
	record *record.Run
	report *scenarios.Report
	saved  *scenarios.Scenario
}

func parse(t testing.TB, text string) *scenarios.Scenario {
	t.Helper()
	s, err := scene.Parse(nodes.All, "test.yaml", []byte(text))
	if err != nil {
		t.Fatal(err)
	}
	return s
}

func load(t testing.TB, name string) *scenarios.Scenario {
	t.Helper()
	s, err := nodes.All.Load(name)
	if err != nil {
		t.Fatal(err)
	}
	return s
}

func watch(t testing.TB, s *scenarios.Scenario, o scenarios.Options, events int) watched {
	t.Helper()
	o.Seed = 1
	rec := record.New(record.Options{Events: events, Replay: scene.Replay(s, o)})
	t.Cleanup(rec.Stop)
	var w *scene.Watcher
	o.Observe = func(run *scenarios.Run) {
		rec.Watch(run.World)
		w = scene.Watch(run, rec)
	}
	run, err := scenarios.NewRun(s, o)
	if err != nil {
		t.Fatal(err)
	}
	defer run.Close()
	run.Start()
	out := run.Pass(nil)
	rec.Finish()
	w.Finish()
	report := run.Judge(out)
	return watched{w.Scene(), rec, report, run.Saved()}
}

// The system counts its calls itself, so its report is a second source. It also counts the retries that are still in flight.
func TestNumbersAgreeWithTheReport(t *testing.T) {
	for _, text := range []string{storm, diamond} {
		s := parse(t, text)
		w := watch(t, s, scenarios.Options{}, 0)
		for _, service := range w.report.Services {
			got := w.Service(service.Name).Total
			ours := map[string]float64{
				"calls": float64(got.Calls), "retries": float64(got.Retries), "failed": float64(got.Errors) / float64(got.Calls), "busy": got.CPU,
			}
			for _, m := range service.Measures {
				if value, found := ours[m.Name]; found && math.Abs(value-m.Value) > 0.05*m.Value+0.001 {
					t.Errorf("%s: %s of %s is %v, the report has %v", s.Name, m.Name, service.Name, value, m.Value)
				}
			}
		}
		offered := 0
		for _, n := range w.Clients.Offered {
			offered += n
		}
		if ops := len(w.record.Operations()); len(w.report.Services) != 3 || offered != ops || w.Clients.Total.Calls != ops {
			t.Errorf("%s: %d requests began and %d ended, expected %d", s.Name, offered, w.Clients.Total.Calls, ops)
		}
		plain, err := scenarios.NewRun(s, scenarios.Options{Seed: 1})
		if err != nil {
			t.Fatal(err)
		}
		if hash := plain.Execute(nil).Hash; hash != w.report.Hash {
			t.Errorf("%s: watching changes the hash from %v to %v", s.Name, hash, w.report.Hash)
		}
		plain.Close()
	}
}

func TestPercentilesOfClientsIncludeFailures(t *testing.T) {
	w := watch(t, parse(t, storm), scenarios.Options{}, 0)
	var took []time.Duration
	for _, op := range w.record.Operations() {
		if op.Ended >= 400*time.Millisecond && op.Ended < 900*time.Millisecond {
			took = append(took, op.Ended-op.Called)
		}
	}
	slices.Sort(took)
	got := w.During(scene.Users, 400*time.Millisecond, 900*time.Millisecond)
	for percent, value := range map[int]time.Duration{50: got.P50, 99: got.P99} {
		if exact := took[(len(took)*percent+99)/100-1]; value < exact || value > exact+exact/32 {
			t.Errorf("p%d is %v, expected %v or up to 3%% more", percent, value, exact)
		}
	}
	if got.Calls != len(took) || got.Errors == 0 {
		t.Errorf("%d requests with %d errors, expected %d with some", got.Calls, got.Errors, len(took))
	}
}

func TestGraph(t *testing.T) {
	w := watch(t, parse(t, diamond), scenarios.Options{}, 0)
	var got []string
	for _, s := range w.Services {
		got = append(got, fmt.Sprint(s.Name, " ", s.Health, " layer ", s.Layer, " replicas ", len(s.Replicas)))
	}
	want := []string{
		"proxy failing layer 1 replicas 1", "api well layer 2 replicas 3", "db well layer 3 replicas 3",
	}
	if !slices.Equal(got, want) {
		t.Errorf("services %q, expected %q", got, want)
	}
	if len(w.Calls) != 4 || slices.ContainsFunc(w.Calls, func(c scene.Call) bool { return c.Back || c.Background }) {
		t.Errorf("calls %+v, expected four, all for clients", w.Calls)
	}
	if want := `requests failed, all with "too many requests: rate limit" from proxy.`; !strings.HasSuffix(w.Headline(w.report), want) {
		t.Errorf("headline %q, expected its end to be %q", w.Headline(w.report), want)
	}
}

func TestEverySystemHasAScene(t *testing.T) {
	for _, system := range nodes.All {
		if len(system.ScenarioNames()) == 0 {
			continue
		}
		w := watch(t, load(t, system.Name+"/"+system.ScenarioNames()[0]), scenarios.Options{Until: 1500 * time.Millisecond}, 0)
		calls := 0
		for _, c := range w.Calls {
			calls += c.Total.Calls
			if from := w.Service(c.From); !c.Back && from != nil && from.Layer >= w.Service(c.To).Layer {
				t.Errorf("%s: %s calls %s, which does not stand right of it", system.Name, c.From, c.To)
			}
		}
		if calls == 0 && w.Clients.Total.Calls > 0 {
			t.Errorf("%s: clients are served without calls", system.Name)
		}
		text, err := json.Marshal(w.Scene)
		var again scene.Scene
		if err != nil || json.Unmarshal(text, &again) != nil || !reflect.DeepEqual(again.Services, w.Services) {
			t.Errorf("%s: the scene does not survive JSON: %v", system.Name, err)
		}
	}
}

func TestStatesOfReplicas(t *testing.T) {
	text := strings.Replace(diamond, "run:", "faults: [at 1s: terminate api-1, at 1s: crash api-2, at 1s: kill api-3]\nrun:", 1)
	w := watch(t, parse(t, strings.Replace(text, "probe: 50ms", "drain: 100ms", 1)), scenarios.Options{}, 0)
	for name, want := range map[string]scene.Word{"api-1": scene.Stopped, "api-2": scene.Crashed, "api-3": scene.Killed} {
		r := w.Replica(name)
		if before, after := r.WordAt(time.Second/2), r.WordAt(3*time.Second/2); before != scene.Running || after != want {
			t.Errorf("%s is %s and then %s, expected running and then %s", name, before, after, want)
		}
	}
}

func TestPodsThatComeLaterAreReplicas(t *testing.T) {
	w := watch(t, load(t, "app/kubernetes"), scenarios.Options{Until: 16 * time.Second}, 0)
	web, late := w.Service("web"), w.During("web", 14*time.Second, 15*time.Second)
	if len(web.Replicas) != 10 || web.Health != scene.Well || late.Calls == 0 {
		t.Errorf("web is %s with %d replicas and %+v at the end", web.Health, len(web.Replicas), late)
	}
	if kubelet := w.Service("kubelet"); web.Layer != 1 || kubelet.Layer != 0 || kubelet.Row != 1 {
		t.Errorf("web has layer %d, and kubelet %d with row %d: expected it below the clients", web.Layer, kubelet.Layer, kubelet.Row)
	}
	if word := w.Replica("web-5").WordAt(9 * time.Second); word != scene.Stopped {
		t.Errorf("web-5 is %s after SIGTERM, expected stopped", word)
	}
}

func TestIntervalsGrowIfTheRunGoesOn(t *testing.T) {
	const slow = "scenario: slow\nusers: {web.get: 100/s}\nworkload: {timeout: 1m}\nservices: {web: {timeout: 1m, get: [wait 30s]}}\n"
	w := watch(t, parse(t, slow+"run: 200ms\nsettle: 0s\n"), scenarios.Options{}, 0)
	total := w.Clients.Total
	if n := len(w.Clients.Calls); n > 500 || w.To < w.record.Now() || w.To != time.Duration(n)*w.Every || w.To < time.Second {
		t.Errorf("%d intervals of %v until %v, for a run of %v", n, w.Every, w.To, w.record.Now())
	}
	ended := slices.DeleteFunc(w.record.Operations(), func(op record.Operation) bool { return op.Return == 0 })
	if total.Calls != len(ended) {
		t.Errorf("%d requests, expected %d", total.Calls, len(ended))
	}
}

// In a storm, servers retry long after the client has given up.
func TestEveryInnerCallLeadsToItsRequest(t *testing.T) {
	w := watch(t, parse(t, storm), scenarios.Options{}, 0)
	late := 0
	for _, call := range w.Requests("stock", 1300*time.Millisecond, 1310*time.Millisecond) {
		trace, err := w.Trace(t.Context(), w.record, call)
		if err != nil {
			t.Fatalf("%+v: %v", call, err)
		}
		focus := trace.Spans[trace.Focus]
		if !strings.HasPrefix(trace.Text, "web.page") || focus.Event != call.Event || focus.Error != call.Error || focus.Took != call.Took {
			t.Errorf("%+v leads to %q with the focus on %+v", call, trace.Text, focus)
		}
		if !slices.ContainsFunc(trace.Logs, func(l scene.Log) bool { return l.Error && strings.Contains(l.Text, "stock.count") }) {
			t.Errorf("%+v: the logs lack the failed call: %+v", call, trace.Logs)
		}
		if call.Retry && call.Start > trace.Start+trace.Took {
			late++
		}
	}
	if late == 0 {
		t.Error("no retry came after the client had given up")
	}
}

func TestTraceIsLongerThanTheRecord(t *testing.T) {
	s := parse(t, `scenario: long
users: {web.get: 2000/s}
services: {web: {timeout: 3s, get: [wait 2s]}}
run: 2500ms
settle: 0s
`)
	w := watch(t, s, scenarios.Options{}, 1)
	r := w.Requests(scene.Users, 2400*time.Millisecond, 2400*time.Millisecond)[0]
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	if trace, err := w.Trace(ctx, w.record, r); err != nil || trace.Took != r.Took || len(trace.Spans) != 3 {
		t.Errorf("%+v, %v: expected the three spans of %+v", trace, err, r)
	}
}

func TestTraceOfAFailedRequestPointsAtTheError(t *testing.T) {
	w := watch(t, parse(t, diamond), scenarios.Options{}, 0)
	r := w.Requests(scene.Users, w.Worst, w.Worst)[0]
	trace, err := w.Trace(t.Context(), w.record, r)
	if err != nil {
		t.Fatal(err)
	}
	const why = "too many requests: rate limit"
	if focus := trace.Spans[trace.Focus]; r.Error != why || trace.Error != why || focus.Node != "proxy-1" || focus.Error != why {
		t.Errorf("request %+v has the error %q, and the focus on %+v", r, trace.Error, focus)
	}
}

func BenchmarkRetryStorm(b *testing.B) {
	s := load(b, "app/retry-storm")
	for b.Loop() {
		watch(b, s, scenarios.Options{}, 0)
	}
}

func TestHeadlinePutsWrongAnswersFirst(t *testing.T) {
	w := watch(t, parse(t, strings.Replace(diamond, "settle: 0s", "settle: 1s", 1)), scenarios.Options{}, 0)
	w.report.Lost = new(3)
	if got := w.Headline(w.report); !strings.HasPrefix(got, "Lost: 3 acknowledged writes. ") || !strings.Contains(got, "rate limit") {
		t.Errorf("with many errors: %q", got)
	}
	w.Clients.Total.Errors = 1
	if got := w.Headline(w.report); got != "Lost: 3 acknowledged writes." {
		t.Errorf("with one error: %q", got)
	}
}
