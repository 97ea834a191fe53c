package app

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/orrery-sim/orrery/checker"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/sim"
)

// failures returns the number of requests without success among those that began in a stretch of time, and the number of all.
func failures(report *scenarios.Report, from, to time.Duration) (failed, all int) {
	for _, op := range report.History().Ops {
		if began := time.Duration(op.Call); began >= from && began < to {
			all++
			failed += boolInt(op.Outcome != checker.OutcomeOK)
		}
	}
	return failed, all
}

// expectFailures compares the share of failed requests in a stretch of time, given in seconds, with its limits.
func expectFailures(t *testing.T, report *scenarios.Report, from, to, least, most float64) {
	t.Helper()
	failed, all := failures(report, time.Duration(from*1e9), time.Duration(to*1e9))
	if share := float64(failed) / float64(all); all == 0 || share < least || share > most {
		t.Errorf("from %gs to %gs, %d of %d requests fail, expected a share of %g to %g", from, to, failed, all, least, most)
	}
}

// moments returns the seconds of the milestones that contain a text.
func moments(r *run, text string) (seconds []float64) {
	for _, m := range r.cluster.Milestones() {
		if strings.Contains(m.Text, text) {
			seconds = append(seconds, m.At.Seconds())
		}
	}
	return seconds
}

// expectMoment expects exactly one milestone with a text, within a stretch of seconds.
func expectMoment(t *testing.T, r *run, text string, from, to float64) {
	t.Helper()
	if at := moments(r, text); len(at) != 1 || at[0] < from || at[0] > to {
		t.Errorf("%q at %v, expected once from %gs to %gs", text, at, from, to)
	}
}

// The scenarios of the last release have the hashes that it printed.
func TestReleasedPods(t *testing.T) {
	s, err := System.Scenario("kubernetes")
	if err != nil {
		t.Fatal(err)
	}
	r, err := scenarios.NewRun(s, scenarios.Options{Seed: 1})
	if err != nil {
		t.Fatal(err)
	}
	defer r.Close()
	if hash := r.Execute(nil).Hash; hash != "59f8fd0b8333dca3" {
		t.Errorf("hash %s", hash)
	}
}

// A startup probe gives a slow program time. Without one, the liveness probe kills it again and again.
func TestStartupProbe(t *testing.T) {
	const text = `
users: {web.page: 2/s}
kubernetes: {machines: 1}
services: {web: {warm-up: 8s, readiness: http every 1s, liveness: http every 1s, page: [1ms]}}
faults: [at 1s for 1ms: kill web]
run: 20s`
	r, report := execute(t, text, scenarios.Values{"services.web.startup": "tcp every 1s failures 10"})
	expectFailures(t, report, 1.1, 9, 1, 1)
	expectFailures(t, report, 12, 20, 0, 0)
	if at := moments(r, "restarts"); at != nil {
		t.Errorf("restarts at %v in spite of the startup probe", at)
	}
	r, report = execute(t, text, nil)
	expectFailures(t, report, 1.1, 20, 1, 1)
	if at := moments(r, "restarts web-1: 3 liveness probes have failed"); len(at) != 2 { // then it backs off for 10 s
		t.Errorf("restarts at %v, expected two", at)
	}
}

// The port of a program that hangs is still open, and the probe of an overloaded one waits behind its requests.
func TestKindsOfProbes(t *testing.T) {
	for _, c := range []struct {
		probe, fault string
		restarts     bool
	}{{"http", "pause web", true}, {"tcp", "pause web", false}, {"http", "slow 100x web", true}, {"http", "slow 5x web", false}} {
		r, _ := execute(t, `
users: {web.page: 100/s}
kubernetes: {machines: 1}
services: {web: {readiness: none, liveness: `+c.probe+` every 1s, page: [1ms]}}
faults: [at 1s: `+c.fault+`]
run: 10s`, nil)
		if at := moments(r, "restarts web-1"); (at != nil) != c.restarts {
			t.Errorf("%s probe, %s: restarts at %v", c.probe, c.fault, at)
		}
	}
}

// The hook and the program share the grace period, and the program gets at least two seconds.
func TestTermination(t *testing.T) {
	for settings, want := range map[string]string{
		"drain: 1s, pre-stop: 3s":                   "SIGTERM after 3s, exited after 4s",
		"drain: 9s, pre-stop: 1s, grace-period: 5s": "SIGTERM after 1s, killed after 5s",
		"drain: 9s, pre-stop: 9s, grace-period: 1s": "SIGTERM after 1s, killed after 3s",
	} {
		s, err := parse(`
scenario: test
users: {web.page: 1/s}
kubernetes: {machines: 1}
services: {web: {readiness: none, surge: 0, unavailable: 1, page: [1ms], ` + settings + `}}
faults: [at 400ms: do deploy web]
run: 8s`)
		if err != nil {
			t.Fatal(err)
		}
		var got []string
		r, err := scenarios.NewRun(s, scenarios.Options{Observe: func(r *scenarios.Run) {
			r.World.Observe(sim.ObserverFunc(func(e *sim.Event) {
				what := map[sim.Kind]string{sim.KindSignal: "SIGTERM", sim.KindCrash: e.Text}[e.Kind]
				if what != "" && e.Node == "web-1" {
					got = append(got, fmt.Sprint(what, " after ", (e.At-500*time.Millisecond).Round(time.Second)))
				}
			}))
		}})
		if err != nil {
			t.Fatal(err)
		}
		r.Execute(nil)
		r.Close()
		if text := strings.Join(got, ", "); text != want {
			t.Errorf("%s: %s, expected %s", settings, text, want)
		}
	}
}

// A deleted pod stops even if its kubelet was down meanwhile. No fault chooses it or starts it again.
func TestDeletedPod(t *testing.T) {
	r, _ := execute(t, `
users: {web.page: 2/s}
kubernetes: {machines: 1}
services: {web: {readiness: none, pre-stop: 5s, page: [1ms]}}
faults: [at 1s: do deploy web, at 7s for 1s: kill kubelet-1, at 16s: restart web-1, at 17s for 1s: pause app=web]
run: 20s`, nil)
	if n := r.cluster.World().Lookup("web-1"); n.Up() || n.Incarnation() != 1 {
		t.Errorf("web-1 is up: %v, and has started %d times", n.Up(), n.Incarnation())
	}
	if servers := r.cluster.Servers(); !slices.Equal(servers, []string{"web-2", "control-plane", "kubelet-1"}) {
		t.Errorf("the servers are %v", servers)
	}
}

func TestMinReady(t *testing.T) {
	for minReady, want := range map[string]string{"0s": "web-3 web-4", "30s": "web-1 web-2 web-3"} {
		r, _ := execute(t, `
users: {web.page: 2/s}
kubernetes: {machines: 1}
services: {web: {replicas: 2, readiness: none, page: [1ms]}}
faults: [at 1s: do deploy web]
run: 12s`, scenarios.Values{"services.web.min-ready": minReady})
		if got := strings.Join(r.kube.Pods("web"), " "); got != want {
			t.Errorf("min-ready %s: the pods are %s, expected %s", minReady, got, want)
		}
	}
}

// Requests pile up in a slow pod until its memory is full. A limited queue prevents that.
func TestMemoryLimit(t *testing.T) {
	for queue, isKilled := range map[string]bool{"any": true, "5": false} {
		r, _ := execute(t, `
users: {web.page: 10/s}
kubernetes: {machines: 1}
services: {web: {readiness: none, memory: 100Mi + 2Mi per request, memory-limit: 128Mi, page: [1ms]}}
faults: [at 1s for 3s: slow 1000x web]
run: 5s`, scenarios.Values{"services.web.queue": queue})
		if at := moments(r, "web-1 killed at its memory limit"); (at != nil) != isKilled {
			t.Errorf("queue %s: killed at %v", queue, at)
		}
	}
}

// Evictions stop if all machines are lost, or most of at least three.
func TestEvictions(t *testing.T) {
	for lost, want := range map[string]string{
		"kubelet-1":                               "web-2 web-3 web-4 web-5",
		"kubelet-1 kubelet-2":                     "web-3 web-4 web-5 web-6",
		"kubelet-1 kubelet-2 kubelet-3":           "web-1 web-2 web-3 web-4",
		"kubelet-1 kubelet-2 kubelet-3 kubelet-4": "web-1 web-2 web-3 web-4",
	} {
		r, report := execute(t, `
users: {web.page: 2/s}
kubernetes: {machines: 4, grace: 4s, evict: 2s}
services: {web: {replicas: 4, readiness: none, page: [1ms]}}
faults: ["at 1250ms: partition control-plane | `+lost+`"]
run: 15s`, nil)
		if got := strings.Join(r.kube.Pods("web"), " "); got != want {
			t.Errorf("without %s, the pods are %s, expected %s", lost, got, want)
		}
		expectFailures(t, report, 0, 15, 0, 0)
	}
}

// The example of Kubernetes' documentation, "Scaling policies": of 80 replicas, 10% go in a minute, and from 40 on 4 pods.
func TestScalingPolicies(t *testing.T) {
	for policies, want := range map[string]string{
		"4 per 1m or 10% per 1m after 0s":  "from 80 to 72, from 72 to 64, from 64 to 57",
		"4 per 1m and 10% per 1m after 0s": "from 80 to 76, from 76 to 72, from 72 to 68",
		"100% per 15s after 2m":            "from 80 to 1",
		"never":                            "",
	} {
		r, _ := execute(t, `
users: {web.page: 1/s}
kubernetes: {machines: 1, sync: 15s}
services: {web: {replicas: 80, readiness: none, scale: 1-80 at 50%, page: [1ms]}}
run: 160s`, scenarios.Values{"services.web.scale-down": policies})
		var steps []string
		for _, m := range r.cluster.Milestones() {
			steps = append(steps, strings.TrimSuffix(strings.TrimPrefix(m.Text, "scales web "), " pods"))
		}
		if got := strings.Join(steps, ", "); got != want || r.kube.Scaling.Verdict != checker.OK {
			t.Errorf("%s: %s, expected %s; %s", policies, got, want, r.kube.Scaling.Reason)
		}
	}
}
