package alerts

import (
	"strings"
	"testing"
	"time"
)

// TestPodAlerts has rules of the same form as those of kube-prometheus, with shorter windows.
func TestPodAlerts(t *testing.T) {
	r := rulesOf(t,
		`{alert: Down, for: 30s, expr: 'up == 0'}`,
		`{alert: CrashLoop, for: 20s, expr: 'max_over_time(kube_pod_container_status_waiting_reason{reason="CrashLoopBackOff"}[1m]) > 0'}`,
		`{alert: OutOfMemory, expr: 'kube_pod_container_status_last_terminated_reason{reason="OOMKilled", namespace="shop"} > 0'}`,
		`{alert: Throttled, for: 30s, expr: 'increase(container_cpu_cfs_throttled_periods_total{metrics_path="/metrics/cadvisor"}[1m])
			/ increase(container_cpu_cfs_periods_total{job="kubelet"}[1m]) > 0.25'}`,
		`{alert: Mismatch, for: 1m, expr: 'kube_horizontalpodautoscaler_status_desired_replicas
			!= kube_horizontalpodautoscaler_status_current_replicas and changes(kube_horizontalpodautoscaler_status_current_replicas[1m]) == 0'}`,
	)
	const app = `
users: {web.page: 2/s}
kubernetes: {machines: 1, sync: 1s}
services:
  web:
    namespace: shop
    replicas: 2
    readiness: none
    request: 20
    cpu-limit: 500m
    memory: 10Mi + 1Mi per request
    memory-limit: 20Mi
    scale: 1-8 at 50%
    scale-up: 1 per 15s
    scale-down: never
    page: [5ms]
run: 150s
`
	for faults, want := range map[string]string{
		"'at 2s: do deploy web'":                           "",
		"'at 2s: do deploy-broken web'":                    "CrashLoop Down",
		"'at 2s: stress 1 workers 100% web-1'":             "Throttled",
		"'at 2s for 40s: slow 1000x web-1'":                "OutOfMemory Throttled CrashLoop",
		"'at 2s: load 8x'":                                 "", // the desired replicas already follow the policy
		"'at 2s: load 8x', 'at 1s every 5s: do apply web'": "Mismatch",
	} {
		sum := simulate(t, app+"faults: ["+faults+"]", 5*time.Second).grade(t, r)
		if got := strings.Join(fired(sum), " "); got != want || sum.Scores[0].False != 0 || len(sum.Skipped) != 0 {
			t.Errorf("%s: %q fired, expected %q; %d are false, skipped are %v", faults, got, want, sum.Scores[0].False, sum.Skipped)
		}
	}
}
