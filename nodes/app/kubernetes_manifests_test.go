package app

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/orrery-sim/orrery/checker"
	"github.com/orrery-sim/orrery/faults"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/sim"
)

// runManifest runs the draft of a file in testdata/pods. Faults replace those of the draft: lines, or a file of Chaos Mesh.
func runManifest(t *testing.T, name string, o scenarios.Options, lines ...string) (*run, *scenarios.Report) {
	t.Helper()
	s, err := scenarios.Catalog{System}.Load("testdata/pods/" + name + ".yaml")
	if err != nil {
		t.Fatal(err)
	}
	o.Seed, o.NoFaults = 1, lines != nil || o.NoFaults
	for _, line := range lines {
		if !strings.HasSuffix(line, ".yaml") {
			o.Faults = append(o.Faults, faults.MustParse(line))
			continue
		}
		file, err := scenarios.ReadFaults("testdata/pods/" + line)
		if err != nil {
			t.Fatal(err)
		}
		o.Faults = append(o.Faults, file.Faults...)
	}
	r, err := scenarios.NewRun(s, o)
	if err != nil {
		t.Fatal(err)
	}
	defer r.Close()
	return of(r.Cluster), r.Execute(nil)
}

func until(seconds time.Duration) scenarios.Options {
	return scenarios.Options{Until: seconds * time.Second}
}

func TestNoProbe(t *testing.T) {
	_, report := runManifest(t, "plain", until(8), "at 1s for 1s: errors 100% shop")
	expectFailures(t, report, 1, 1.99, 1, 1)
	expectFailures(t, report, 2, 7, 0, 0)
	_, report = runManifest(t, "plain", until(30), "at 1s for 28s: pause shop-1") // it stays, and gets a third of the requests
	expectFailures(t, report, 14, 27, 0.23, 0.43)
}

func TestReadinessProbe(t *testing.T) {
	r, report := runManifest(t, "readiness", until(14), "at 1s for 12s: pause shop-1")
	expectMoment(t, r, "finds shop-1 not ready: 2 readiness probes have failed", 3, 4)
	expectFailures(t, report, 1, 3.5, 0.1, 0.6)
	expectFailures(t, report, 6, 12, 0, 0)
}

func TestLivenessProbe(t *testing.T) {
	r, report := runManifest(t, "liveness", until(20), "at 1s: pause shop-1")
	expectMoment(t, r, "restarts shop-1: 3 liveness probes have failed", 1+9, 1+12)
	expectFailures(t, report, 14, 19, 0, 0)
}

func TestInitialDelay(t *testing.T) {
	_, report := runManifest(t, "delayed", until(30), "at 2s for 1s: kill shop")
	expectFailures(t, report, 2, 22, 1, 1)
	expectFailures(t, report, 26, 29, 0, 0)
	if _, report = runManifest(t, "delayed", scenarios.Options{}); report.Outcome() != sim.OK { // its draft leaves it the time
		t.Errorf("%s: %s", report.Status, report.Reason)
	}
}

// Proxies learn of a deleted pod later than its kubelet does (kubernetes/kubernetes#43576).
func TestEndpointsLag(t *testing.T) {
	rollout := []string{"at 1s: do deploy shop", "at 0s for 20s: load 5x"}
	_, report := runManifest(t, "abrupt", until(20), rollout...)
	expectFailures(t, report, 0, 19, 0.01, 0.1)
	r, report := runManifest(t, "graceful", until(20), rollout...)
	expectFailures(t, report, 0, 19, 0, 0)
	if pods := r.kube.Pods("shop"); !slices.Equal(pods, []string{"shop-4", "shop-5", "shop-6"}) {
		t.Errorf("the pods are %v", pods)
	}
}

func TestPodFailure(t *testing.T) {
	r, report := runManifest(t, "plain", until(32), "pod-failure.yaml")
	expectFailures(t, report, 0, 4.99, 0, 0)
	expectFailures(t, report, 5, 25, 1, 1)
	expectFailures(t, report, 28, 31, 0, 0)
	if pods := r.kube.Pods("shop"); !slices.Equal(pods, []string{"shop-1", "shop-2", "shop-3"}) {
		t.Errorf("the pods are %v", pods)
	}
	r, _ = runManifest(t, "plain", until(10), "everything.yaml")
	for _, name := range r.cluster.Servers() {
		if boots := r.cluster.World().Lookup(name).Incarnation(); boots != 1+boolInt(strings.HasPrefix(name, "shop")) {
			t.Errorf("after the failure of all pods, %s has started %d times", name, boots)
		}
	}
}

func TestControlPlaneCutOff(t *testing.T) {
	r, report := runManifest(t, "plain", scenarios.Options{For: 7 * time.Minute}, "at 10s for 400s: isolate control-plane")
	expectFailures(t, report, 0, 420, 0, 0)
	if pods := r.kube.Pods("shop"); !slices.Equal(pods, []string{"shop-1", "shop-2", "shop-3"}) {
		t.Errorf("the pods are %v", pods)
	}
}

func TestCPULimit(t *testing.T) {
	_, report := runManifest(t, "throttled", scenarios.Options{NoFaults: true, Until: 20 * time.Second})
	expectFailures(t, report, 8, 18, 1, 1)
	o := scenarios.Options{NoFaults: true, Until: 20 * time.Second, Knobs: scenarios.Values{"services.shop.cpu-limit": "50m"}}
	_, report = runManifest(t, "throttled", o)
	expectFailures(t, report, 0, 18, 0, 0)
}

func TestScaleDownDisabled(t *testing.T) {
	for rule, want := range map[string]int{"": 3, "100% per 15s after 0s": 1} {
		o := scenarios.Options{NoFaults: true, For: time.Minute}
		if rule != "" {
			o.Knobs = scenarios.Values{"services.shop.scale-down": rule}
		}
		if r, _ := runManifest(t, "idle", o); len(r.kube.Pods("shop")) != want || r.kube.Scaling.Verdict != checker.OK {
			t.Errorf("scale-down %q: the pods are %v; %s", rule, r.kube.Pods("shop"), r.kube.Scaling.Reason)
		}
	}
}
