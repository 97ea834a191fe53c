package alerts

import (
	"fmt"
	"math"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/orrery-sim/orrery/nodes"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/telemetry"
	"github.com/orrery-sim/orrery/telemetry/metrics"
)

func tempFile(t testing.TB, text string) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), "file.yaml")
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

// simulated is a run that has ended.
type simulated struct {
	run    *scenarios.Run
	report *scenarios.Report
	meter  *metrics.Meter
}

// simulate runs the text of a scenario, and scrapes it at an interval.
func simulate(t testing.TB, text string, every time.Duration) simulated {
	t.Helper()
	s, err := slices.Concat(nodes.All, nodes.Local).Load(tempFile(t, "scenario: test\n"+text))
	if err != nil {
		t.Fatal(err)
	}
	var sim simulated
	sim.run, err = scenarios.NewRun(s, scenarios.Options{Seed: 1, Observe: func(r *scenarios.Run) { sim.meter = metrics.Watch(r, every) }})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(sim.run.Close)
	sim.report = sim.run.Execute(nil)
	sim.meter.Finish(sim.report)
	return sim
}

// rulesOf reads one group, whose rules are lines of YAML.
func rulesOf(t testing.TB, lines ...string) *Rules {
	t.Helper()
	text := "groups:\n- name: test\n  rules:\n"
	for _, line := range lines {
		text += "  - " + line + "\n"
	}
	r, err := Load(tempFile(t, text))
	if err != nil {
		t.Fatal(err)
	}
	return r
}

func recording(name, expr string) string { return fmt.Sprintf("{record: %q, expr: %q}", name, expr) }

// valueAt returns the value of a recorded metric that has one series, or NaN.
func (e *evaluation) valueAt(t *testing.T, name string, at time.Duration) float64 {
	t.Helper()
	found, err := e.query(t.Context(), name, telemetry.Wall(at))
	if err != nil || len(found) > 1 {
		t.Fatalf("%s is %v: %v", name, found, err)
	}
	if len(found) == 0 {
		return math.NaN()
	}
	return found[0].F
}

func (s simulated) evaluate(t testing.TB, r *Rules) *evaluation {
	t.Helper()
	e := r.newEvaluation(t.Context(), s.meter, 0)
	if err := e.run(); err != nil || e.choice.skipped != nil {
		t.Fatal(err, e.choice.skipped)
	}
	return e
}

const steadyApp = `
users: {web.page: 10/s}
workload: {arrivals: constant}
services: {web: {replicas: 2, balance: round-robin, page: [1ms]}}
`

// TestPastAgainstAllSamples compares the thinned past and the plans with the plain engine, which gets each sample of the past.
func TestPastAgainstAllSamples(t *testing.T) {
	exprs := []string{
		`sum(rate(http_requests_total{code="500"}[50m])) / sum(rate(http_requests_total[50m]))`,
		`sum(increase(http_requests_total[50m]))`,
		`sum(rate(http_requests_total{instance="web-1"}[50m]))`,
		`sum(irate(http_requests_total[50m]))`,
		`sum(resets(http_requests_total[50m]))`,
		`sum(rate(http_requests_total[1m] offset 40m))`,
		`sum(count_over_time(up[50m]))`,
		`sum(sum_over_time(up[50m]))`,
		`1 - avg(avg_over_time(up[50m]))`,
		`sum(changes(up[50m])) + sum(min_over_time(up[50m]))`,
		`sum(quantile_over_time(0.1, up[50m]))`,
		`2 - avg_over_time(sum(up)[50m:7s])`,
		`rate(sum(http_requests_total{instance="web-2"})[50m:10s])`,
		`max_over_time(sum(rate(http_requests_total[20m]))[5m:1m])`,
		`sum_over_time(errors[50m]) / count_over_time(errors[50m])`,
		`rate(total[50m])`,
	}
	lines := []string{
		recording("errors", `sum(rate(http_requests_total{code="500"}[10s]))`), recording("total", `sum(http_requests_total{instance="web-2"})`),
	}
	for i, expr := range exprs {
		lines = append(lines, recording(fmt.Sprint("r", i), expr))
	}
	s := simulate(t, steadyApp+"faults: ['at 10s for 20s: errors 50% web', 'at 35s for 10s: crash web-1']\nrun: 50s", 2*time.Second)
	e := s.evaluate(t, rulesOf(t, lines...))
	plain := rulesOf(t, lines...).newEvaluation(t.Context(), s.meter, 0)
	plain.begin, plain.hasPast = -52*time.Minute, false
	for _, list := range plain.store.names {
		for _, series := range list {
			series.unroll(millis(plain.begin))
		}
	}
	plain.groups[0].rules = plain.groups[0].rules[:2]
	if err := plain.run(); err != nil {
		t.Fatal(err)
	}
	for i, expr := range exprs {
		for _, at := range []time.Duration{0, 20 * time.Second, 40 * time.Second, 50 * time.Second} {
			got, want := e.valueAt(t, fmt.Sprint("r", i), at), plain.valueAt(t, expr, at)
			if !(math.Abs(got-want) <= 0.005*math.Abs(want)+1e-9) {
				t.Errorf("%s at %v is %v, and %v with all samples", expr, at, got, want)
			}
		}
	}
}

// TestBurnRates has 300 failed requests, of 10 per second.
func TestBurnRates(t *testing.T) {
	windows := map[string]time.Duration{"5m": 5 * time.Minute, "1h": time.Hour, "30d": 30 * 24 * time.Hour}
	var lines []string
	for name := range windows {
		lines = append(lines, recording("ratio"+name, errorRatio(name)))
	}
	lines = append(lines, recording("short", errorRatio("10s")), recording("sloth", "sum_over_time(short[30d]) / count_over_time(short[30d])"))
	for _, start := range []string{"0s", "20s"} {
		s := simulate(t, steadyApp+"faults: ['at "+start+" for 30s: errors 100% web']\nrun: 80s", time.Second)
		e := s.evaluate(t, rulesOf(t, lines...))
		check := func(name string, window time.Duration) {
			if got, want := e.valueAt(t, name, 80*time.Second), 30/window.Seconds(); !(math.Abs(got/want-1) < 0.03) {
				t.Errorf("with errors from %s on, %s is %v, expected %v", start, name, got, want)
			}
		}
		for name, window := range windows {
			check("ratio"+name, window)
		}
		check("sloth", windows["30d"])
	}
}

func errorRatio(window string) string {
	return fmt.Sprintf(`sum(rate(http_requests_total{code="500"}[%s])) / sum(rate(http_requests_total[%[1]s]))`, window)
}

// BenchmarkWindow grades the same rules with a short and a long window. The second must cost at most three times the first.
func BenchmarkWindow(b *testing.B) {
	for _, every := range []time.Duration{time.Second, 15 * time.Second, time.Minute} {
		s := simulate(b, steadyApp+"faults: ['at 6m for 2m: errors 10% web']\nrun: 10m", every)
		for _, w := range []string{"1h", "30d"} {
			r := rulesOf(b, recording("ratio", errorRatio(w)), recording("short", errorRatio("5m")),
				recording("mean", "avg_over_time(short["+w+"])"), recording("worst", "max_over_time(sum(up)["+w+":1m])"),
				recording("p99", "histogram_quantile(0.99, sum by (le) (rate(http_request_duration_seconds_bucket["+w+"])))"))
			b.Run(fmt.Sprintf("every=%v/window=%s", every, w), func(b *testing.B) {
				for b.Loop() {
					s.evaluate(b, r)
				}
			})
		}
	}
}

// TestOverloadIsNoPast has a scenario whose queue grows without a fault, because each request needs more than its share of time.
func TestOverloadIsNoPast(t *testing.T) {
	s := simulate(t, "users: {web.page: 20/s}\nservices: {web: {page: [55ms]}}\nrun: 40s", time.Second)
	e := s.evaluate(t, rulesOf(t, recording("failed", `sum(rate(orrery_operations_total{outcome!="ok"}[10s])) or vector(0)`)))
	if first, last := e.valueAt(t, "failed", 0), e.valueAt(t, "failed", 40*time.Second); !(first < 1 && last > 10) {
		t.Errorf("%v operations fail per second at the beginning, and %v at the end", first, last)
	}
}
