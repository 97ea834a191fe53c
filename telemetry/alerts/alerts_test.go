package alerts_test

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/orrery-sim/orrery/internal/dev/effort"
	"github.com/orrery-sim/orrery/internal/dev/toy"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/telemetry/alerts"
	"github.com/orrery-sim/orrery/telemetry/metrics"
)

// run runs a scenario of a toy system, which is measured every second, and passes it on before it is closed.
func run(t *testing.T, name string, see func(r *scenarios.Run, report *scenarios.Report, m *metrics.Meter)) {
	t.Helper()
	s, err := toy.Systems.Load(name)
	if err != nil {
		t.Fatal(err)
	}
	var m *metrics.Meter
	r, err := scenarios.NewRun(s, scenarios.Options{Seed: 7, Observe: func(r *scenarios.Run) { m = metrics.Watch(r, time.Second) }})
	if err != nil {
		t.Fatal(err)
	}
	defer r.Close()
	report := r.Execute(nil)
	m.Finish(report)
	see(r, report, m)
}

func load(t *testing.T, pattern string) *alerts.Rules {
	t.Helper()
	rules, err := alerts.Load(pattern)
	if err != nil {
		t.Fatal(err)
	}
	return rules
}

// write makes a rule file with one group.
func write(t *testing.T, rules string) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), "rules.yml")
	if err := os.WriteFile(path, []byte("groups:\n- name: test\n  rules:\n"+rules), 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

// TestPrometheusAgrees gives the metrics of runs to Prometheus' own program. It must fire the same alerts
// at the same times, with the same labels and annotations.
func TestPrometheusAgrees(t *testing.T) {
	promtool, err := exec.LookPath("promtool")
	if err != nil {
		effort.Missing(t, "there is no promtool here: apt-get install prometheus")
	}
	rules := load(t, "testdata/rules.yml")
	if rules.Unknown != nil {
		t.Error(rules.Unknown)
	}
	for _, name := range []string{"registers/leader-crash", "registers/storm", "shop/every-tier"} {
		run(t, name, func(_ *scenarios.Run, _ *scenarios.Report, m *metrics.Meter) {
			path := filepath.Join(t.TempDir(), "test.yml")
			f, err := os.Create(path)
			if err != nil {
				t.Fatal(err)
			}
			defer f.Close()
			if err := rules.WriteTest(t.Context(), f, path, m, 2*time.Second); err != nil {
				t.Fatal(err)
			}
			if out, err := exec.CommandContext(t.Context(), promtool, "test", "rules", path).CombinedOutput(); err != nil {
				t.Errorf("%s: %v\n%s", name, err, out)
			}
		})
	}
}

// TestGrade evaluates rules for a leader that is down from 5 s to 8 s.
func TestGrade(t *testing.T) {
	run(t, "registers/leader-crash", func(r *scenarios.Run, report *scenarios.Report, m *metrics.Meter) {
		for _, c := range []struct{ rule, fired string }{
			{"{alert: A, expr: up == 0}", "A 5s 5s 8s, incident 1"},
			{"{alert: A, expr: up == 0, for: 2s}", "A 5s 7s 8s, incident 1"},
			{"{alert: A, expr: up == 0, for: 3s}", ""},
			{"{alert: A, expr: up == 0, for: 1s, keep_firing_for: 2s}", "A 5s 6s 10s, incident 1"},
			{"{alert: A, expr: 'count(orrery_node_field{field=\"term\"}) < 5'}", "A 5s 5s 8s, incident 1"}, // while a node is down, it has no fields
			{"{alert: A, expr: up offset 5s == 0}", "A 10s 10s 13s, incident 1"},                           // after it, but the data is that old
			{"{alert: A, expr: vector(1), for: 1s}", "A 0s 1s 0s, incident 0"},                             // false, and it says nothing about the crash
			{"{alert: A, expr: orrery_node_up > 1}", ""},
		} {
			rules := load(t, write(t, "  - "+c.rule+"\n"))
			strict, err := scenarios.ParseObjective("failed < 1%")
			if err != nil {
				t.Fatal(err)
			}
			g := rules.Grade(t.Context(), r, report, m, []scenarios.Objective{strict})
			var fired []string
			for _, a := range g.Alarms {
				fired = append(fired, fmt.Sprintf("%s %v %v %v, incident %d", a.Alert, a.Active, a.Fired, a.Resolved, a.Incident))
			}
			if got := strings.Join(fired, "\n"); got != c.fired || g.Problems != "" {
				t.Errorf("%s fired %q, expected %q; %s", c.rule, got, c.fired, g.Problems)
			}
			sum := rules.Summarize([]*alerts.Grade{g})
			all := sum.Scores[0]
			reported, wrong := strings.HasSuffix(c.fired, "1"), strings.HasSuffix(c.fired, "0")
			if sum.Incidents != 1 || sum.Harmful != 1 || (all.Detected == 1) != reported || (len(sum.Missed) == 1) == reported || (all.False == 1) != wrong {
				t.Errorf("%s: %+v, of all alerts %+v", c.rule, sum, all)
			}
		}
	})
}

// TestSlow names alerts that wait for longer than any incident lasts.
func TestSlow(t *testing.T) {
	rules := load(t, write(t, `
  - {alert: A, expr: up == 0, for: 1m}
  - {alert: B, expr: up == 2, for: 1s}
`))
	run(t, "registers/leader-crash", func(r *scenarios.Run, report *scenarios.Report, m *metrics.Meter) {
		var out strings.Builder
		sum := rules.Summarize([]*alerts.Grade{rules.Grade(t.Context(), r, report, m, nil)})
		if err := sum.WriteText(&out); err != nil || !strings.HasSuffix(out.String(), "\nnever fired: A, B\nlonger \"for\" than any incident: A\n") {
			t.Errorf("%v\n%s", err, &out)
		}
	})
}

// TestFailingRule checks that a rule that fails does not stop the others, and is reported.
func TestFailingRule(t *testing.T) {
	rules := load(t, write(t, `
  - {alert: A, expr: orrery_node_up * on (job) orrery_node_paused == 0}
  - {alert: B, expr: up == 0}
  - {alert: C, expr: 'up{job=~"api|web"} == 0'}
  - {alert: D, expr: 'up{jbo="registers"} == 0'}
  - {alert: E, expr: 'rate(orrery_operations_total{outcome="lost"}[5s]) > 0'} # might come
`))
	run(t, "registers/leader-crash", func(_ *scenarios.Run, _ *scenarios.Report, m *metrics.Meter) {
		list, err := rules.Evaluate(t.Context(), m, 0)
		if len(list) != 1 || list[0].Alert != "B" {
			t.Errorf("%v fired, expected B", list)
		}
		for _, want := range []string{
			"rules.yml:5: A: at 0s: found duplicate series",
			`rules.yml:7: C: no up has job=~"api|web", expected registers`,
			"rules.yml:8: D: no up has the label jbo",
		} {
			if err == nil || !strings.Contains(err.Error(), want) || strings.Contains(err.Error(), "E: ") {
				t.Errorf("the error is %v, expected %s", err, want)
			}
		}
	})
}

// TestUnknown checks that rules that can never fire are named with their place and the nearest name.
func TestUnknown(t *testing.T) {
	rules := load(t, write(t, `
  - {alert: A, expr: orrery_node_pu == 0}
  - alert: B
    expr: |
      rate(orrery_events_total[5s])
        > on () up
  - {alert: C, expr: sum(made:by_rule) > 0}
  - {record: "made:by_rule", expr: nothing_known}
  - {alert: D, expr: 'orrery_node_up{cluster="eu"} == 0'}
  - {alert: E, expr: 'orrery_node_up{cluster!="eu"} == 0'} # matches a missing label
  - {alert: F, expr: "max_over_time(max_over_time(up[1h:1s])[1h:1s]) == 0"}
`))
	var got []string
	for _, u := range rules.Unknown {
		_, place, _ := strings.Cut(u.String(), "rules.yml:")
		got = append(got, place)
	}
	want := []string{
		`5:22: A is skipped: there is no metric orrery_node_pu, did you mean "orrery_node_up"?`,
		`11:36: made:by_rule is skipped: there is no metric nothing_known`,
		`12:38: D is skipped: orrery_node_up has no label cluster`,
		`14:1: F is skipped: its subquery has more than 1000000 steps`,
		`10:26: C is skipped: there is no metric made:by_rule`,
	}
	if strings.Join(got, "\n") != strings.Join(want, "\n") {
		t.Errorf("got\n%s\nexpected\n%s", strings.Join(got, "\n"), strings.Join(want, "\n"))
	}
}
