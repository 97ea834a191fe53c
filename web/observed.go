package web

import (
	"math"
	"slices"
	"strings"
	"time"

	"github.com/orrery-sim/orrery/internal/view/scene"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/sim/record"
)

// overview is the View of an [End].
type overview struct {
	Opened   *opened   `json:"opened"`
	Observed *observed `json:"observed,omitempty"` // nil if no time has passed
	Traces   []*traced `json:"traces,omitempty"`   // for a page without a simulator
}

// progress is the View of a [Part].
type progress struct {
	End   int64  `json:"end"`
	Chart *chart `json:"chart,omitempty"` // so far
}

// observed is the scene of a run as the page draws it. Cards and arrows have their numbers for each window.
type observed struct {
	Headline string    `json:"headline"`
	Worst    int64     `json:"worst"`
	Chart    *chart    `json:"chart"`
	Window   int64     `json:"window"`
	Labelled bool      `json:"labelled"` // the system names its services, so a call graph says more than a ring
	Services []service `json:"services"` // the first is the clients
	Calls    []call    `json:"calls"`
}

// chart has the clients' view of each interval. Requests are counted per second.
type chart struct {
	Every   int64     `json:"every"`
	End     int64     `json:"end"`
	Offered []float64 `json:"offered"`
	OK      []float64 `json:"ok"`
	Failed  []float64 `json:"failed"`
	P50     []int64   `json:"p50"`
	P99     []int64   `json:"p99"`
	Queue   []int     `json:"queue"`
}

type service struct {
	Name     string    `json:"name"`
	Selector string    `json:"selector"` // its nodes in a fault
	Layer    int       `json:"layer"`
	Row      int       `json:"row"`
	Nodes    []int     `json:"nodes"`
	Replicas []replica `json:"replicas"`
	Windows  []numbers `json:"windows"`
}

type replica struct {
	Node   int     `json:"node"`
	States []state `json:"states"`
}

type state struct {
	At   int64      `json:"at"`
	Word scene.Word `json:"word"`
}

type numbers struct {
	Rate   float64      `json:"rate"`
	Errors float64      `json:"errors,omitempty"` // a share of the calls
	P99    int64        `json:"p99,omitempty"`
	CPU    float64      `json:"cpu,omitempty"`
	Queue  int          `json:"queue,omitempty"`
	Health scene.Health `json:"health"`
	Error  string       `json:"error,omitempty"`
}

// call is an arrow between two indexes of services, with its counts in each window.
type call struct {
	From    int   `json:"from"`
	To      int   `json:"to"`
	Calls   []int `json:"calls"`
	Errors  []int `json:"errors"`
	Retries []int `json:"retries"`
}

func chartOf(s *scene.Scene) *chart {
	clients := &s.Clients
	c := &chart{
		Every: micros(s.Every), End: micros(s.End), Queue: append([]int{}, clients.Queue...),
		Offered: []float64{}, OK: []float64{}, Failed: []float64{}, P50: []int64{}, P99: []int64{},
	}
	rate := func(count int) float64 { return float64(count) * float64(time.Second) / float64(s.Every) }
	for i, calls := range clients.Calls {
		c.Offered = append(c.Offered, rate(clients.Offered[i]))
		c.OK, c.Failed = append(c.OK, rate(calls-clients.Errors[i])), append(c.Failed, rate(clients.Errors[i]))
		c.P50, c.P99 = append(c.P50, micros(clients.P50[i])), append(c.P99, micros(clients.P99[i]))
	}
	return c
}

// observe describes a run that is over.
func (r *recorder) observe(e *End) *observed {
	s := r.scene
	if s.To == 0 {
		return nil
	}
	_, window := s.Window(0)
	intervals := int(window / s.Every)
	o := &observed{Worst: micros(min(s.Worst, r.Now())), Chart: chartOf(s), Window: micros(window), Calls: []call{}}
	clients := service{Name: scene.Users, Selector: "app=client", Replicas: []replica{}, Nodes: []int{}}
	clients.Windows = windows(s, scene.Users, window)
	for i, n := range r.Nodes() {
		if n.Client {
			clients.Nodes = append(clients.Nodes, i)
		}
	}
	o.Services = []service{clients}
	index := map[string]int{scene.Users: 0}
	for i := range s.Services {
		x, labelled := r.describeService(&s.Services[i])
		x.Windows = windows(s, x.Name, window)
		index[x.Name], o.Services, o.Labelled = len(o.Services), append(o.Services, x), o.Labelled || labelled
	}
	for _, c := range s.Calls {
		from, known := index[c.From]
		if to, found := index[c.To]; known && found && from != to {
			o.Calls = append(o.Calls, call{from, to, sums(c.Calls, intervals), sums(c.Errors, intervals), sums(c.Retries, intervals)})
		}
	}
	o.Headline = s.Headline(e.Report)
	return o
}

// describeService returns a service without its numbers, and whether its nodes have its name as their label.
func (r *recorder) describeService(s *scene.Service) (x service, labelled bool) {
	x = service{Name: s.Name, Layer: s.Layer, Row: s.Row, Nodes: []int{}, Replicas: []replica{}}
	var names []string
	for _, one := range s.Replicas {
		node := r.index(one.Name)
		if node < 0 { // it was added after the last event
			continue
		}
		states := []state{}
		for _, st := range one.States {
			states = append(states, state{micros(st.At), st.Word})
		}
		x.Nodes, x.Replicas, names = append(x.Nodes, node), append(x.Replicas, replica{node, states}), append(names, one.Name)
		labelled = r.run.World.Lookup(one.Name).Label("service") == s.Name
	}
	x.Selector = strings.Join(names, " ")
	if slices.ContainsFunc(r.run.Scenario.System.Roles, func(role scenarios.Role) bool { return role.Name == s.Name }) && labelled {
		x.Selector = s.Name
	}
	return x, labelled
}

// index returns the index of a node, or -1.
func (r *recorder) index(name string) int {
	return slices.IndexFunc(r.Nodes(), func(n record.Node) bool { return n.Name == name })
}

func windows(s *scene.Scene, name string, window time.Duration) (list []numbers) {
	for from := time.Duration(0); from < s.To; from += window {
		n := s.During(name, from, from+window)
		if name == scene.Users {
			n.CPU, n.Queue = 0, 0 // these are the servers'
		}
		x := numbers{
			Rate: math.Round(n.Rate*100) / 100, P99: micros(n.P99), CPU: math.Ceil(n.CPU*1000) / 1000, Queue: n.Queue, Error: n.Error,
		}
		if n.Errors > 0 {
			x.Errors = float64(n.Errors) / float64(n.Calls)
		}
		x.Health = n.Health()
		list = append(list, x)
	}
	return list
}

// sums adds up each group of some values.
func sums(values []int, group int) (list []int) {
	for chunk := range slices.Chunk(values, group) {
		sum := 0
		for _, v := range chunk {
			sum += v
		}
		list = append(list, sum)
	}
	return list
}
