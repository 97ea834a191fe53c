package app

import (
	"strings"
	"testing"

	"github.com/orrery-sim/orrery/checker"
	"github.com/orrery-sim/orrery/scenarios"
)

// A drained machine gives away its pods, unless their budget forbids it.
func TestDrain(t *testing.T) {
	for budget, want := range map[string]int{"100%": 1, "1": 1, "0": 3} { // the kubelet alone, or with its pods
		r, report := execute(t, `
users: {web.page: 20/s}
kubernetes: {readiness: 1s}
services: {web: {replicas: 6, page: [1ms]}}
faults: [at 5s: do drain kubelet-1]
run: 40s`, scenarios.Values{"services.web.disruption": budget})
		if on := r.kube.On(0); len(on) != want {
			t.Errorf("budget %s: %v, expected %d", budget, on, want)
		}
		if failed := report.Phases[len(report.Phases)-1].Failed; failed > 0 {
			t.Errorf("budget %s: %d requests failed", budget, failed)
		}
	}
}

// A pod that somebody restarts while its kubelet starts it is no second pod with the same name.
func TestRestartedTwice(t *testing.T) {
	r, _ := execute(t, `
users: {web.page: 20/s}
kubernetes: {readiness: 1s}
services: {web: {stateful: ordered, replicas: 3, page: [1ms]}}
faults: ["at 5s for 1s: crash kubelet-1 web-0", "at 8s: restart web-0"]
run: 20s`, nil)
	if r.kube.Twin.Verdict != checker.OK {
		t.Error(r.kube.Twin.Reason)
	}
}

// A fault cannot choose a pod that has not started.
func TestFaultDuringRollout(t *testing.T) {
	for _, target := range []string{"random 1 of web", "machine-3"} {
		_, report := execute(t, `
users: {web.page: 2/s}
kubernetes: {machines: 3}
services: {web: {replicas: 2, page: [1ms]}}
faults: ["at 2s: do deploy web", "at 4s for 1s: kill `+target+`"]
run: 6s`, nil)
		if report.Skipped != nil || report.Actions != 2 {
			t.Errorf("%s: %d actions, skipped %v", target, report.Actions, report.Skipped)
		}
	}
}

// Pods have the labels of their service, their machine and their revision, also those that a rollout creates.
func TestLabels(t *testing.T) {
	r, _ := execute(t, `
users: {web.page: 2/s}
kubernetes: {machines: 1}
services:
  web: {namespace: shop, labels: {app: front, app.kubernetes.io/name: web}, page: [db.read]}
  db: {is: database, labels: {tier: storage}}
faults: [at 1s: do deploy web]
run: 8s`, nil)
	for node, labels := range map[string]string{
		"web-1":     "service=web app=front app.kubernetes.io/name=web namespace=shop machine=machine-1 revision=1",
		"web-2":     "service=web app=front app.kubernetes.io/name=web namespace=shop kubernetes.io/hostname=kubelet-1 revision=2",
		"db-1":      "app=db tier=storage namespace= machine=machine-1",
		"kubelet-1": "machine=machine-1",
	} {
		for label := range strings.FieldsSeq(labels) {
			name, want, _ := strings.Cut(label, "=")
			if got := r.cluster.World().Lookup(node).Label(name); got != want {
				t.Errorf("%s has the label %s=%s, expected %s", node, name, got, want)
			}
		}
	}
}
