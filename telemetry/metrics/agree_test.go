package metrics_test

import (
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/orrery-sim/orrery/nodes"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/scenarios/story"
)

// TestNumbersAgree compares the report of a run with its story, its JSON and its metrics, and with values that
// follow from the scenario.
func TestNumbersAgree(t *testing.T) {
	for _, c := range []struct {
		name, api, fault string
		busy, goodput    float64 // the goodput of the last phase
		outage           time.Duration
		error            string
	}{
		{"overload", "timeout: 10ms, get: [30ms]", "", 1, 0, 6 * time.Second, "timeout"},
		{"rate limit", "limit: 200/s, get: [1ms]", "at 1s for 1s: load 6x", 0.1, 100, 0, "too many requests: rate limit"},
		{"slow", "get: [1ms]", "at 1s for 2s: request delay 300ms * api", 0.086, 100, 0, ""},
		{"some timeouts", "cores: 64, timeout: 50ms, get: [exponential 70ms]", "", 0.094, 49, 0, "timeout"},
		{"down", "get: [1ms]", "at 1s for 2s: kill api", 0.08, 100, 2 * time.Second, "connection refused"},
	} {
		t.Run(c.name, func(t *testing.T) {
			s, o := oneService(t, c.api, c.fault), scenarios.Options{Seed: 1}
			r, text := measure(t, s, o, time.Second)
			var err error
			if r.Story, err = story.Tell(t.Context(), s, o, r); err != nil {
				t.Fatal(err)
			}
			within(t, "busy", r.Services[0].Measures[0].Value, c.busy, 0.15)
			within(t, "goodput", r.Phases[len(r.Phases)-1].Goodput, c.goodput, 0.08)
			within(t, "outage", r.Outage.Seconds(), c.outage.Seconds(), 0.02)
			if got := append(r.Errors, scenarios.ErrorCount{})[0].Error; got != c.error {
				t.Errorf("the most frequent error is %q, expected %q", got, c.error)
			}
			compareMetrics(t, r, samples(t, text))
			compareTexts(t, r)
		})
	}
}

func oneService(t *testing.T, api, fault string) *scenarios.Scenario {
	t.Helper()
	text := "scenario: t\nusers: {api.get: 100/s}\nworkload: {arrivals: constant}\nrun: 4s\nsettle: 2s\n" +
		"services: {api: {replicas: 1, " + api + "}}\n"
	if fault != "" {
		text += fmt.Sprintf("faults: [%q]\n", fault)
	}
	file := filepath.Join(t.TempDir(), "t.yaml")
	if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	s, err := nodes.All.Load(file)
	if err != nil {
		t.Fatal(err)
	}
	return s
}

func within(t *testing.T, what string, got, want, share float64) {
	t.Helper()
	if math.Abs(got-want) > share*want {
		t.Errorf("%s: %v, expected %v", what, got, want)
	}
}

func compareMetrics(t *testing.T, r *scenarios.Report, list []sample) {
	const api = `node="api-1"`
	cores := 0.0
	for at := time.Second; at <= r.At; at += time.Second {
		cores += value(list, at, "orrery_cpu_cores", api) * value(list, at, "orrery_node_up", api)
	}
	used := value(list, r.At, "orrery_cpu_time_seconds_total", api)
	within(t, "busy in the metrics", used/cores, r.Services[0].Measures[0].Value, 1e-6)
	var sum scenarios.Phase
	for _, p := range r.Phases {
		sum.OK, sum.Failed, sum.Unknown = sum.OK+p.OK, sum.Failed+p.Failed, sum.Unknown+p.Unknown
		sum.Unavailable += p.Unavailable
	}
	for outcome, n := range map[string]int{"ok": sum.OK, "failed": sum.Failed, "unknown": sum.Unknown} {
		within(t, outcome, value(list, r.At, "orrery_operations_total", `outcome="`+outcome+`"`), float64(n), 0)
	}
	within(t, "outages of the phases", sum.Unavailable.Seconds(), r.Outage.Seconds(), 0)
	for _, e := range r.Errors {
		within(t, e.Error, value(list, r.At, "orrery_rpc_errors_total", `error_type="`+e.Error+`"`), float64(e.Count), 0)
	}
}

func compareTexts(t *testing.T, r *scenarios.Report) {
	var text, data strings.Builder
	var parsed struct{ Harm []string }
	if err := errors.Join(r.WriteText(&text), r.WriteJSON(&data), json.Unmarshal([]byte(data.String()), &parsed)); err != nil {
		t.Fatal(err)
	}
	if len(parsed.Harm) == 0 || !slices.Equal(parsed.Harm, r.Harm()) {
		t.Fatalf("the JSON has the harm %q, the report %q", parsed.Harm, r.Harm())
	}
	if line := strings.Split(text.String(), "\n")[2]; line != "harm      "+parsed.Harm[0] {
		t.Errorf("the report begins with %q", line)
	}
	if r.Story == nil {
		t.Fatalf("no story of %q", parsed.Harm)
	}
	worst := slices.MaxFunc(r.Phases, func(a, b scenarios.Phase) int { return a.Unsuccessful() - b.Unsuccessful() })
	number := fmt.Sprintf(" %d of ", worst.Unsuccessful())
	if r.Longest > 0 {
		number = fmt.Sprintf(" for %.3gs", r.Longest.Seconds())
	} else if len(r.Errors) == 0 {
		number = fmt.Sprint(" up to ", r.Phases[1].Max.Round(time.Millisecond))
	}
	if !strings.Contains(r.Story.String(), number) || !strings.Contains(strings.Join(parsed.Harm, " "), number) {
		t.Errorf("harm and story do not both say %q:\n%s", number, text.String())
	}
}
