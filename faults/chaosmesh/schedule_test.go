package chaosmesh_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/orrery-sim/orrery/faults/chaosmesh"
)

// timesOf returns the faults of a Schedule in one line, or its error.
func timesOf(spec string) string {
	d, err := chaosmesh.Read("x.yaml", fmt.Appendf(nil, "{apiVersion: chaos-mesh.org/v1alpha1, kind: Schedule, spec: {%s}}", spec))
	if err != nil {
		return err.Error()
	}
	const allPods = "all&component!=kubernetes"
	short := strings.NewReplacer("\n", "; ", ": kill "+allPods, "", ": disable "+allPods, "", "for 1s ", "")
	return short.Replace(strings.TrimSpace(d.Faults.String()))
}

const (
	kill    = "podChaos: {action: pod-kill, mode: all, selector: {}}"
	failure = "podChaos: {action: pod-failure, mode: all, selector: {}, duration: 70s}"
)

// The run begins 5 s before the first time.
func TestCron(t *testing.T) {
	for rule, want := range map[string]string{
		"*/5 * * * *":                  "at 5s every 5m",
		"@hourly":                      "at 5s every 1h",
		"@weekly":                      "at 5s every 168h",
		"@every 300ms":                 "at 5s every 1s",
		"30 2 * * *":                   "at 5s every 24h",
		"30 2 * * MON,thu":             "at 5s every 168h; at 72h0m5s every 168h",
		"CRON_TZ=Asia/Tokyo 0 * * * *": "at 5s every 1h",
		"*/10 * * * * *":               "at 5s every 10s",
		"5,15 * * * * *":               "at 5s every 1m; at 15s every 1m",
		"10,20 * * * *":                "at 5s every 1h; at 10m5s every 1h",
		"0-59/20 * ? * *":              "at 5s every 20m",
		"0 9-11 * * *":                 "at 5s every 24h; at 1h0m5s every 24h; at 2h0m5s every 24h",
		"* 9-17 * * *":                 "at 5s every 1m times 540; at 24h0m5s every 1m",
	} {
		if got := timesOf(fmt.Sprintf("type: PodChaos, schedule: %q, %s", rule, kill)); got != want {
			t.Errorf("%s: %s, expected %s", rule, got, want)
		}
	}
	for rule, want := range map[string]string{
		"*/7 1-20 * * *": "at 5s every 1h times 20; at 7m5s every 1h times 20;",
		"0 0 29 2 *":     "at 5s",
		"0 0 30 2 *":     "never comes",
		"60 * * * *":     "above maximum (59)",
		"*/0 * * * *":    "expected a rule such as",
		"TZ=":            "expected a rule such as",
		"@sometimes":     "expected a rule such as",
		"* * * *":        "expected 5 to 6 fields",
	} {
		if got := timesOf(fmt.Sprintf("type: PodChaos, schedule: %q, %s", rule, kill)); !strings.Contains(got, want) {
			t.Errorf("%s: %s, expected %s", rule, got, want)
		}
	}
}

// A job of 70 s misses the next minute by 10 s, and the one after that by 20 s.
func TestConcurrency(t *testing.T) {
	for policy, want := range map[string]string{
		"concurrencyPolicy: Allow":    "at 5s for 1m10s every 1m",
		"concurrencyPolicy: Forbid":   "at 5s for 1m10s every 1m10s",
		"startingDeadlineSeconds: 5":  "at 5s for 1m10s every 2m",
		"startingDeadlineSeconds: 15": "at 5s for 1m10s every 3m; at 1m15s for 1m10s every 3m",
	} {
		if got := timesOf(fmt.Sprintf("type: PodChaos, schedule: '* * * * *', %s, %s", policy, failure)); got != want {
			t.Errorf("%s: %s, expected %s", policy, got, want)
		}
	}
}

func TestScheduledWorkflow(t *testing.T) {
	const workflow = `type: Workflow, workflow: {entry: all, templates: [
		{name: all, templateType: Serial, children: [down, rest, kills]},
		{name: down, templateType: PodChaos, deadline: 10s, podChaos: {action: pod-failure, mode: all, selector: {}}},
		{name: rest, templateType: Suspend, deadline: 5s},
		{name: kills, templateType: Schedule, deadline: 15s, schedule: {type: PodChaos, schedule: '@every 6s', ` + kill + `}}]}`
	for rule, want := range map[string]string{
		"@every 1m":  "at 5s for 10s every 1m; at 26s every 1m; at 32s every 1m",
		"@every 20s": "at 5s for 10s every 30s; at 26s every 30s; at 32s every 30s", // a workflow waits for the previous one
	} {
		if got := timesOf(fmt.Sprintf("schedule: %q, %s", rule, workflow)); got != want {
			t.Errorf("%s: %s, expected %s", rule, got, want)
		}
	}
}
