package scrape

import (
	"cmp"
	"slices"
	"strconv"
	"time"
)

const (
	requestTotal = "http_requests_total"
	requestTime  = "http_request_duration_seconds"
	otelTime     = "http_server_request_duration_seconds"
	restarts     = "kube_pod_container_status_restarts_total"
)

var (
	targetNames  = []string{"up", "node_cpu_seconds_total", restarts}
	requestNames = slices.Concat([]string{requestTotal}, histogramNames(requestTime), histogramNames(otelTime))
)

// requestBuckets has the bounds of Orrery's own histograms, and the defaults of Prometheus' and OpenTelemetry's libraries.
var requestBuckets = newHistogram(time.Second,
	0.5, 0.75, 1, 1.5, 2, 3, 5, 7.5, 10, 15, 20, 25, 30, 50, 75, 100, 150, 200, 250, 300, 500, 750,
	1000, 1500, 2000, 2500, 3000, 5000, 7500, 10000)

// requestKey names a counter in the memory of one process.
type requestKey struct {
	node, method string
	failed       bool
	boot         int
}

// Served counts a request that a node has answered.
func (s *Scraper) Served(node, method string, failed bool, took time.Duration) {
	if method == "connection" { // the handshake of TCP, which no program counts
		return
	}
	boot := s.run.World.Lookup(node).Incarnation()
	s.requests.add(requestKey{node, method, failed, boot}, s.ticks, requestBuckets, took)
}

// jobs returns the jobs that scrape a target. The control plane stands for three programs.
func (s *Scraper) jobs(t *target) []string {
	switch {
	case s.isKubelet(t):
		return []string{"kubelet"}
	case s.clusters != nil && s.clusters[0].ControlPlane == t.name:
		return []string{"apiserver", "kube-controller-manager", "kube-scheduler"}
	case s.programs.every > 0: // the kind of the program
		return []string{cmp.Or(s.run.World.Lookup(t.name).Label("app"), s.about.Resource(t.name).Service)}
	}
	return []string{s.about.Resource(t.name).Service}
}

func (s *Scraper) isKubelet(t *target) bool {
	if s.clusters == nil {
		return false
	}
	for _, m := range s.clusters[0].Machines {
		if m.Name == t.name {
			return true
		}
	}
	return false
}

func (s *Scraper) isKubernetes(t *target) bool {
	return s.isKubelet(t) || s.clusters != nil && s.clusters[0].ControlPlane == t.name
}

// labels returns the labels of a target in one job. Those of pods are as the Prometheus Operator sets them.
func (s *Scraper) labels(r *Result, t *target, job string) []string {
	list := []string{"job", job, "instance", t.name, "node", t.name}
	switch {
	case t.pod:
		return append(list, "namespace", r.namespace(job), "service", job, "pod", t.name, "container", job)
	case s.isKubelet(t):
		return append(list, "namespace", "kube-system", "service", job, "metrics_path", "/metrics")
	case s.isKubernetes(t):
		return append(list, "namespace", "kube-system", "service", job)
	}
	return list
}

// readTargets adds up, the CPU time and the requests of all targets.
func (s *Scraper) readTargets(r *Result) {
	e := r.exporter(s.every, targetNames)
	for _, t := range s.order {
		for _, job := range s.jobs(t) {
			if s.programs.scrapes(t.name) {
				break
			}
			up := e.series("up", false, s.labels(r, t, job))
			for i, l := range t.looks {
				if l.listed {
					up.put(t.first+i, 1, number(l.answers))
				}
			}
		}
		s.readCPU(e, t, s.labels(r, t, s.jobs(t)[0]))
		if s.clusters == nil { // as if each node were a pod
			count := e.series(restarts, true, s.labels(r, t, s.jobs(t)[0]), []string{"pod", t.name})
			for i, l := range t.looks {
				count.put(t.first+i, 1, float64(l.boot-1))
			}
		}
	}
	s.readRequests(r, e)
}

// readCPU adds the CPU time as the node exporter has it. All cores of a node are equally busy.
func (s *Scraper) readCPU(e *exporter, t *target, labels []string) {
	var user, idle []*Series
	for i, l := range t.looks {
		for core := len(user); core < l.cores; core++ {
			user = append(user, e.series("node_cpu_seconds_total", true, labels, []string{"cpu", strconv.Itoa(core), "mode", "user"}))
			idle = append(idle, e.series("node_cpu_seconds_total", true, labels, []string{"cpu", strconv.Itoa(core), "mode", "idle"}))
		}
		tick := t.first + i
		for core := 0; core < l.cores && l.listed && l.answers; core++ {
			busy := l.cpu / time.Duration(l.cores)
			user[core].put(tick, l.boot, busy.Seconds())
			idle[core].put(tick, l.boot, max(0, time.Duration(tick)*s.every-l.booted-busy).Seconds())
		}
	}
}

// readRequests adds the requests that the targets have answered. A process has all its counters from its start.
func (s *Scraper) readRequests(r *Result, e *exporter) {
	e.allow("code", "200", "500")
	e.allow("http_response_status_code", "200", "500")
	keys := slices.SortedStableFunc(slices.Values(s.requests.keys), func(a, b requestKey) int { return cmp.Compare(a.boot, b.boot) })
	for _, key := range keys {
		t := s.targets[key.node]
		if t == nil || s.isKubernetes(t) {
			continue
		}
		for _, name := range requestNames {
			r.metrics[name] = cmp.Or(r.metrics[name], &metric{exporter: e})
		}
		labels, code := append(s.labels(r, t, s.jobs(t)[0]), "method", key.method), "200"
		if key.failed {
			code = "500"
		}
		seen := func(tick int) bool {
			l := t.at(tick)
			return l != nil && l.listed && l.answers && l.boot == key.boot
		}
		for _, to := range []counted{
			requestBuckets.open(e, requestTime, requestTotal, labels, []string{"code", code}),
			requestBuckets.open(e, otelTime, "", labels, []string{"http_response_status_code", code}),
		} {
			requestBuckets.write(to, *s.requests.steps[key], s.ticks, key.boot, seen)
		}
	}
}
