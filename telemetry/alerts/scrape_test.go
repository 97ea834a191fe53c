package alerts

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/telemetry/internal/scrape"
)

const podsApp = `
users: {web.page: 2/s}
workload: {arrivals: constant}
kubernetes: {machines: 3, sync: 2s}
services:
  web: {replicas: 3, scale: 3-6 at 50%, disruption: 1, page: [1ms, db.get]}
  db: {replicas: 2, stateful: ordered, get: [1ms]}
`

func (s simulated) grade(t *testing.T, r *Rules) *Summary {
	t.Helper()
	failed, err := scenarios.ParseObjective("failed < 1%")
	if err != nil {
		t.Fatal(err)
	}
	g := r.Grade(t.Context(), s.run, s.report, s.meter, []scenarios.Objective{failed})
	if g.Problems != "" {
		t.Error(g.Problems)
	}
	return r.Summarize([]*Grade{g})
}

// fired returns the alerts that have fired, in the order of their first alarms.
func fired(s *Summary) (names []string) {
	for _, a := range s.Grades[0].Alarms {
		if !slices.Contains(names, a.Alert) {
			names = append(names, a.Alert)
		}
	}
	return names
}

// TestValues checks expressions at the 60th second.
func TestValues(t *testing.T) {
	for _, c := range []struct {
		app, faults string
		want        map[string]float64
	}{
		{steadyApp, "'at 30s: crash web-1'", map[string]float64{
			`sum(up)`: 1, `count(up)`: 2, `count(count by (instance) (http_requests_total))`: 1, `count(node_cpu_seconds_total)`: 2,
		}},
		{steadyApp, "'at 30s: pause web-1', 'at 30s: cut web-2'", map[string]float64{`sum(up)`: 0, `absent(http_requests_total)`: 1}},
		{steadyApp, "'at 59100ms for 100ms: kill web'", map[string]float64{ // between two scrapes
			`sum(up)`: 2, `sum(http_requests_total) < bool 10`: 1, `sum(resets(http_requests_total[1h]))`: 2,
			`sum(resets(node_cpu_seconds_total{mode="idle"}[1m]))`: 2, `sum(kube_pod_container_status_restarts_total)`: 2,
		}},
		{podsApp, "'at 2s: do deploy web'", map[string]float64{
			`count(up{job="web"})`: 3, `min(min_over_time(up[1m]))`: 1, `count(last_over_time(up{job="web"}[1m]))`: 6,
			`count(container_cpu_usage_seconds_total{container="web"})`: 3, `kube_deployment_status_observed_generation`: 2,
			`sum(rate(istio_requests_total{reporter="source",destination_service_name="db",source_workload="web"}[40s])) > bool 1`: 1,
		}},
		{podsApp, "'at 2s: do deploy-broken web'", map[string]float64{
			`sum(kube_pod_container_status_restarts_total{pod="web-4"})`: 3, `kube_deployment_status_replicas_unavailable`: 1,
			`count(up == 0)`: 1, `kube_poddisruptionbudget_status_pod_disruptions_allowed`: 1,
		}},
		{podsApp, "'at 2s: errors 100% db'", map[string]float64{ // no pod of db is ready, and only the caller's proxy sees the requests
			`round(sum(rate(istio_requests_total{response_flags="UH",response_code="503",destination_service_name="db"}[40s])))`: 2,
			`round(sum(rate(istio_requests_total{reporter="destination",destination_workload="web",response_code="500"}[40s])))`: 2,
			`kube_statefulset_status_replicas_ready`: 0,
		}},
	} {
		var lines []string
		for expr := range c.want {
			lines = append(lines, recording(fmt.Sprint("r", len(lines)), expr))
		}
		e := simulate(t, c.app+"faults: ["+c.faults+"]\nrun: 61s", 5*time.Second).evaluate(t, rulesOf(t, lines...))
		for expr, want := range c.want {
			if got := e.valueAt(t, expr, time.Minute); got != want {
				t.Errorf("%s: %s is %v, expected %v", c.faults, expr, got, want)
			}
		}
	}
}

// TestRollouts grades the rules of the manual.
func TestRollouts(t *testing.T) {
	r, err := Load("../../docs/alerts/kubernetes.yaml")
	if err != nil {
		t.Fatal(err)
	}
	r.Labels = map[string]string{"namespace": "shop"}
	for faults, want := range map[string]string{
		"'at 10s: do deploy web', 'at 10s: do deploy db'": "",
		"'at 10s: do deploy-broken web'":                  "TargetDown CrashLoop RolloutStuck",
		"'at 10s: do deploy-broken db'":                   "TargetDown CrashLoop StatefulSetDegraded",
	} {
		sum := simulate(t, podsApp+"faults: ["+faults+"]\nrun: 13m", 30*time.Second).grade(t, r)
		if got := strings.Join(fired(sum), " "); got != want || sum.Scores[0].False != 0 || len(sum.Skipped) != 1 {
			t.Errorf("%s: %q fired, expected %q; %d are false, skipped are %v", faults, got, want, sum.Scores[0].False, sum.Skipped)
		}
	}
}

// TestAllNames finds a series for each metric that is said to exist.
func TestAllNames(t *testing.T) {
	const limits = "defaults: {cpu-limit: 500m, memory-limit: 1Gi}\n"
	s := simulate(t, podsApp+limits+"faults: ['at 2s: do deploy-broken web', 'at 2s: do drain kubelet-1']\nrun: 20s", time.Second)
	series := s.meter.Scraper().Read(func(string) bool { return true }, nil).Series
	for _, name := range scrape.Names() {
		if !slices.ContainsFunc(series, func(s *scrape.Series) bool { return s.Name == name && len(s.Points) > 0 }) {
			t.Errorf("%s has no series", name)
		}
	}
}

// TestSkipped has rules that would be false or silent only because this run lacks their series.
func TestSkipped(t *testing.T) {
	s := simulate(t, steadyApp+"faults: ['at 2s for 5s: crash web']\nrun: 10s", time.Second)
	for expr, why := range map[string]string{
		`absent(up{job="prometheus"})`:                         `no up has job="prometheus", expected web`,
		`absent(up{namespace="shop"})`:                         `no up has the label namespace`,
		`absent(kube_pod_info)`:                                `the scenario has no Kubernetes`,
		`absent({__name__=~"etcd_.*"})`:                        `no metric has __name__=~"etcd_.*"`,
		`node_cpu_seconds_total{mode="iowait"} > 0`:            `expected idle, user`,
		`http_request_duration_seconds_bucket{le="0.4"} > 1e9`: `0.25, 0.3, 0.5`,
		`absent(ratio{slo="rpc"})`:                             `no rule that can be evaluated records ratio with these labels`,
		`absent(ratio{job="api"})`:                             `no ratio has job="api"`,
	} {
		r := rulesOf(t, fmt.Sprintf("{alert: A, expr: %q}", expr), "{alert: Watchdog, expr: vector(1), labels: {severity: none}}",
			"{record: ratio, expr: up, labels: {slo: up}}", "{record: ratio, expr: rpc_errors, labels: {slo: rpc}}")
		sum := s.grade(t, r)
		var out strings.Builder
		const verdict = "not graded, because all alerts are skipped: A, Watchdog\n"
		if err := sum.WriteText(&out); err != nil || !strings.HasSuffix(out.String(), verdict) {
			t.Errorf("%s: %v, %s", expr, err, &out)
		}
		named := slices.ContainsFunc(sum.Skipped, func(u Unknown) bool { return u.Rule == "A" && strings.Contains(u.Why, why) })
		if !named || sum.Harmful != 1 || len(sum.Missed)+sum.Scores[0].False+len(sum.Silent) != 0 {
			t.Errorf("%s: %+v, expected it to be skipped with %s", expr, sum, why)
		}
	}
}
