package scrape

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/orrery-sim/orrery/internal/base/inventory"
)

// Series is a time series. It has ended wherever a scrape has no point.
type Series struct {
	Name    string
	Labels  map[string]string
	Counter bool
	Every   time.Duration // between two scrapes
	Points  []Point
	First   time.Duration // of the scrapes of its target
	Last    time.Duration // of those that have ended; 0 if they go on to the end of the run
	Lazy    bool          // a counter that appears with its first increase
}

// Point is the value of a series at a scrape.
type Point struct {
	At    time.Duration
	Value float64
	Boot  int // the incarnation of the process that has served it
}

// put adds the value of a scrape, which a process with this incarnation has served. It does nothing if s is nil.
func (s *Series) put(tick, boot int, value float64) {
	if s == nil {
		return
	}
	at := time.Duration(tick) * s.Every
	if n := len(s.Points); n > 0 && s.Points[n-1].At >= at {
		return // a page has listed it twice
	}
	s.Points = append(s.Points, Point{at, value, boot})
}

// Result is what the scrapes of a run have found.
type Result struct {
	Series []*Series

	metrics map[string]*metric
	index   map[string]*Series
	wanted  func(name string) bool
	extra   map[string]string

	workloads map[string]inventory.Workload // at the first scrape, by name
}

// metric says which labels the series with one name can have.
type metric struct {
	*exporter
	labels []string // nil until it has a series
	bounds []string // the values of le
}

// exporter is a source of metrics. They share the values of labels: a pod without a series of one metric may have it later.
type exporter struct {
	result *Result
	every  time.Duration
	values map[string]map[string]bool // by label
	open   func(label string) bool    // whether a label can have other values than those that were seen
}

// Read returns the series whose names are wanted. All of them get the extra labels, such as a namespace or a cluster.
func (s *Scraper) Read(wanted func(name string) bool, extra map[string]string) *Result {
	r := &Result{metrics: map[string]*metric{}, index: map[string]*Series{}, wanted: wanted, extra: extra}
	if s.clusters != nil {
		r.workloads = map[string]inventory.Workload{}
		for _, w := range s.clusters[0].Workloads {
			r.workloads[w.Name] = w
		}
	}
	s.readTargets(r)
	s.readKubernetes(r)
	s.readMesh(r)
	s.readPrograms(r)
	return r
}

// Names returns the metrics that some run can have, besides those of programs.
func Names() []string {
	return slices.Concat(targetNames, requestNames, kubeNames, containerNames, meshNames)
}

// Names returns the metrics that the run has, sorted. Some have no series, such as those of autoscalers if there is none.
func (r *Result) Names() []string { return slices.Sorted(maps.Keys(r.metrics)) }

// Values returns the values that a label of a metric can have, sorted. It is [""] if the metric lacks the label, and nil
// if any value is possible.
func (r *Result) Values(name, label string) []string {
	m := r.metrics[name]
	switch {
	case m == nil, m.labels == nil && m.values[label] == nil:
		return nil
	case m.labels != nil && !slices.Contains(m.labels, label):
		return []string{""}
	case label == "le":
		return m.bounds
	case m.open(label):
		return nil
	}
	return slices.Sorted(maps.Keys(m.values[label]))
}

// Jobs returns all values of the label job, sorted.
func (r *Result) Jobs() []string {
	jobs := map[string]bool{}
	for _, m := range r.metrics { // order-free: into a map
		maps.Copy(jobs, m.values["job"])
	}
	return slices.Sorted(maps.Keys(jobs))
}

// Why says what a run needs to have a metric of [Names], or "" for other metrics.
func Why(name string) string {
	switch {
	case slices.Contains(kubeNames, name), slices.Contains(containerNames, name):
		return "the scenario has no Kubernetes"
	case slices.Contains(meshNames, name):
		return "the scenario is no application with services"
	case slices.Contains(requestNames, name):
		return "no server of the simulator has answered a request"
	}
	return ""
}

// exporter adds a source of metrics. The open labels can have any value.
func (r *Result) exporter(every time.Duration, names []string, open ...string) *exporter {
	e := &exporter{result: r, every: every, values: map[string]map[string]bool{}}
	e.open = func(label string) bool { return slices.Contains(open, label) }
	for _, name := range names {
		r.metrics[name] = &metric{exporter: e}
	}
	return e
}

// allow declares values of a label that need not appear in this run.
func (e *exporter) allow(label string, values ...string) {
	if e.values[label] == nil {
		e.values[label] = map[string]bool{}
	}
	for _, v := range values {
		e.values[label][v] = true
	}
}

// series returns the series with a name and pairs of labels, or nil if the name is not wanted. Later pairs win.
func (e *exporter) series(name string, counter bool, pairs ...[]string) *Series {
	r, all := e.result, slices.Concat(pairs...)
	key := name + "\xff" + strings.Join(all, "\xff")
	if s, known := r.index[key]; known {
		return s
	}
	s := &Series{Name: name, Labels: map[string]string{}, Counter: counter, Every: e.every}
	maps.Copy(s.Labels, r.extra)
	for pair := range slices.Chunk(all, 2) {
		s.Labels[pair[0]] = pair[1]
	}
	m := r.metrics[name]
	for _, label := range slices.Sorted(maps.Keys(s.Labels)) {
		e.allow(label, s.Labels[label])
		if !slices.Contains(m.labels, label) {
			m.labels = append(m.labels, label)
		}
	}
	if le, ok := s.Labels["le"]; ok && !slices.Contains(m.bounds, le) {
		m.bounds = append(m.bounds, le)
	}
	if r.wanted(name) {
		r.Series = append(r.Series, s)
	} else {
		s = nil
	}
	r.index[key] = s
	return s
}

// namespace returns the namespace of a service's pods.
func (r *Result) namespace(service string) string {
	return cmp.Or(r.extra["namespace"], r.workloads[service].Namespace, "default")
}

func number(yes bool) float64 {
	if yes {
		return 1
	}
	return 0
}
