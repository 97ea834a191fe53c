package traces

import (
	"cmp"
	"errors"
	"slices"
	"strings"
	"time"
)

// Latency is the delay of the model's network in one direction. The rest of a call's way is own time of the callee.
const Latency = 50 * time.Microsecond

// Model is what traces say about an application.
type Model struct {
	Traces     int
	Services   []*Service
	Recordings []Recording // in the order of their load
	Slowest    time.Duration
	Sampled    bool     // the traces say which share of the requests they are
	Notes      []string // what was skipped or guessed
}

// Service is a service with its requests.
type Service struct {
	Name     string
	Replicas int
	Cores    int
	Fitted   bool // recordings at different loads have decided the cores
	Untraced bool // only its callers' spans show it
	Requests []Request
}

// Request is a request of a service.
type Request struct {
	Name    string
	Steps   []string // in the language of package app
	Samples int
}

// Recording is a time with one load.
type Recording struct {
	Length  time.Duration // 0 for a single trace
	Entries []Entry
}

// Entry is an endpoint that users ask for.
type Entry struct {
	Loads    []Load // of its variants
	Samples  int
	P50, P99 time.Duration // of the successes; 0 if there is none
}

// Load says how often users make a request.
type Load struct {
	Request   string // such as shop.cart
	PerSecond float64
}

// Deployment gives a service of the traces its name in the model, and its number of replicas, or 0 if that is unknown.
// Different services must get different names.
type Deployment func(service string) (name string, replicas int)

// Empty reports whether no span was read.
func (r *Reader) Empty() bool { return len(r.spans) == 0 }

// Learn returns the model of all spans that were read. No request gets a reserved name. The reader cannot be used afterwards.
func (r *Reader) Learn(deployment Deployment, reserved []string) (*Model, error) {
	f := r.grow()
	m := &Model{Traces: len(r.traceIDs)}
	m.Notes = f.completeCalls()
	entries := f.findEntries()
	m.Notes = append(r.damage.report(r.traceIDs), m.Notes...)
	if len(entries) == 0 {
		return nil, errors.New(strings.Join(append([]string{"no trace shows a request of a user"}, m.Notes...), "\n  "))
	}
	m.Notes = slices.Concat(m.Notes, f.mergeRare(), f.alignClocks())
	if err := f.checkWidth(); err != nil {
		return nil, err
	}
	l := &learner{forest: f, recordings: f.findRecordings(entries), services: map[name]*Service{}}
	requests := f.learnRequests()
	for _, q := range requests {
		if slices.Contains(reserved, q.name) {
			q.name += "_1"
		}
	}
	m.Notes = append(m.Notes, f.breakCircles(requests)...)
	m.Services = l.learnServices(requests, deployment)
	for _, rec := range l.recordings {
		m.Recordings = append(m.Recordings, l.describe(rec))
	}
	for _, v := range entries {
		m.Slowest, m.Sampled = max(m.Slowest, v.length), m.Sampled || v.sampled > 0
	}
	return m, nil
}

// learner turns requests into the model.
type learner struct {
	*forest
	recordings []*recording
	services   map[name]*Service
}

func (l *learner) fullName(q *request) string { return l.services[q.service].Name + "." + q.name }

func (l *learner) learnServices(requests []*request, deployment Deployment) (list []*Service) {
	groups := groupBy(l.visits, serviceOf)
	for _, visits := range groups {
		s := &Service{Untraced: !slices.ContainsFunc(visits, func(v *visit) bool { return !v.guessed })}
		s.Name, s.Replicas = deployment(l.names.texts[serviceOf(visits[0])])
		s.Replicas = cmp.Or(s.Replicas, l.replicas(visits))
		l.services[serviceOf(visits[0])] = s
		list = append(list, s)
	}
	for i, s := range list {
		demands := l.demands(groups[i])
		c := capacity{1, 1, 1}
		if len(demands) > 0 {
			c = fitCapacity(demands, s.Replicas)
		}
		s.Cores, s.Fitted = c.cores, len(demands) > 1
		for _, q := range requests {
			if l.services[q.service] == s {
				s.Requests = append(s.Requests, Request{q.name, l.steps(q, c, l.ownTimes(q)), len(q.visits)})
			}
		}
	}
	return list
}

// replicas counts the instances of a service in the last recording.
func (l *learner) replicas(visits []*visit) int {
	const most = 100
	seen := map[name]bool{}
	for _, v := range visits {
		if !v.guessed && v.recording == l.recordings[len(l.recordings)-1] {
			seen[v.instance] = true
		}
	}
	return min(max(len(seen), 1), most)
}

// demands returns what each recording shows of a service.
func (l *learner) demands(visits []*visit) (list []demand) {
	for _, rec := range l.recordings {
		var d demand
		n := 0.
		for _, v := range visits {
			if v.recording != rec {
				continue
			}
			d.rate += v.weight / rec.seconds()
			own := v.request.ownTime(v).Seconds()
			d.mean, d.square, n = d.mean+own, d.square+float64(own*own), n+1
		}
		if d.mean > 0 {
			list = append(list, demand{d.rate, d.mean / n, d.square / n})
		}
	}
	return list
}

// ownTimes returns the sorted own times of a request at the lowest load, or else at all loads.
func (l *learner) ownTimes(q *request) (times []time.Duration) {
	visits := without(q.visits, func(v *visit) bool { return v.recording != l.recordings[0] })
	if len(visits) < enough {
		visits = q.visits
	}
	for _, v := range visits {
		times = append(times, q.ownTime(v))
	}
	slices.Sort(times)
	return times
}

// describe returns the load and the latencies of a recording.
func (l *learner) describe(rec *recording) Recording {
	out := Recording{Length: rec.length}
	for _, visits := range groupBy(rec.entries, endpointOf) {
		entry := Entry{Samples: len(visits)}
		var times []time.Duration
		weight := 0.
		for _, v := range visits {
			if weight += v.weight; !v.failed {
				times = append(times, v.length)
			}
		}
		if slices.Sort(times); len(times) > 0 {
			entry.P50, entry.P99 = quantile(times, 0.5), quantile(times, 0.99)
		}
		for _, variant := range groupBy(visits, requestOf) {
			share := float64(len(variant)) / float64(len(visits))
			entry.Loads = append(entry.Loads, Load{l.fullName(variant[0].request), share * weight / rec.seconds()})
		}
		out.Entries = append(out.Entries, entry)
	}
	return out
}
