// Package scrape simulates what Prometheus would store about a run: the series of its targets, of kube-state-metrics,
// cAdvisor and Istio, and of the programs' own metrics.
//
// Targets come and go. A failed scrape sets up to 0 and ends all other series of its target, and the counters of a
// process begin at zero. The scraper stands where the clients do. It only watches, so it does not change the run.
package scrape

import (
	"slices"
	"time"

	"github.com/orrery-sim/orrery/internal/base/inventory"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/sim"
	"github.com/orrery-sim/orrery/sim/record"
	"github.com/orrery-sim/orrery/telemetry"
)

// Scraper records a run compactly. [Scraper.Read] makes series from the record.
type Scraper struct {
	run   *scenarios.Run
	about telemetry.Run
	every time.Duration
	ticks int // scrapes so far

	targets  map[string]*target
	order    []*target
	cuts     map[[2]string]bool // links that are cut, by their two nodes
	clients  []string
	clusters []snapshot // after each change; nil without Kubernetes

	requests tally[requestKey]
	calls    tally[callKey]
	meshed   bool
	programs programs
}

// target is a node that is not a client.
type target struct {
	name   string
	first  int    // the scrape of the first look
	looks  []look // one for each scrape
	server bool   // it is or was among the servers of the system

	pod       bool
	machine   string // of a pod
	booted    time.Duration
	cpuBefore time.Duration // used by its earlier processes
}

// look is the state of a target at a scrape.
type look struct {
	listed  bool // service discovery knows it
	answers bool
	hosted  bool // its machine answers, and so do cAdvisor and the proxy beside it
	running bool
	machine string
	boot    int
	cores   int
	booted  time.Duration
	cpu     time.Duration // since it booted

	periods, throttled int // of its CPU limit
}

// snapshot is the state of Kubernetes from a scrape on.
type snapshot struct {
	*inventory.Cluster
	from int
}

// New returns a scraper for a run that has not started.
func New(r *scenarios.Run, every time.Duration) *Scraper {
	s := &Scraper{run: r, about: telemetry.Describe(r), every: every, targets: map[string]*target{}, cuts: map[[2]string]bool{}}
	if m, ok := r.Cluster.State().(inventory.Meshed); ok {
		s.meshed = true
		m.WatchCalls(s.called)
	}
	if i, ok := r.Cluster.State().(inventory.Instrumented); ok {
		s.programs.every = i.WatchPages(s.programs.add)
	}
	return s
}

// Run returns the run that is scraped.
func (s *Scraper) Run() *scenarios.Run { return s.run }

// HasPrograms reports whether programs are scraped, too.
func (s *Scraper) HasPrograms() bool { return s.programs.every > 0 }

// Longest returns the longest time between two scrapes of a target.
func (s *Scraper) Longest() time.Duration { return max(s.every, s.programs.every) }

// Event processes one event of the run, after the scrapes that come before it.
func (s *Scraper) Event(e *sim.Event) {
	switch e.Kind {
	case sim.KindCut, sim.KindMend:
		s.cuts[[2]string{e.Node, e.Peer}] = e.Arg > 0
	case sim.KindBoot:
		if n := s.run.World.Lookup(e.Node); !n.Client() && (s.programs.every == 0 || e.Node != inventory.Monitor) {
			t := s.target(e.Node)
			t.cpuBefore, _ = n.CPUTime()
			t.booted = e.At
		}
	}
}

func (s *Scraper) target(name string) *target {
	t := s.targets[name]
	if t == nil {
		t = &target{name: name}
		s.targets[name], s.order = t, append(s.order, t)
	}
	return t
}

// Look notes the state of a node for the next scrape, and all CPU time that it has used.
func (s *Scraper) Look(n *sim.Node, state *record.State, cpu time.Duration) {
	if n.Client() {
		if !slices.Contains(s.clients, n.Name()) && len(s.clients) < mostClients {
			s.clients = append(s.clients, n.Name())
		}
		return
	}
	if s.programs.every > 0 && n.Name() == inventory.Monitor {
		return
	}
	t := s.target(n.Name())
	if t.looks == nil {
		t.first = s.ticks
	}
	periods, throttled := n.Throttling()
	t.looks = append(t.looks, look{
		running: state.Up, answers: state.Up && !state.Paused, boot: max(state.Incarnation, 1), cores: state.Cores,
		booted: t.booted, cpu: max(0, cpu-t.cpuBefore), periods: periods, throttled: throttled,
	})
}

// mostClients is the number of clients that a target must be cut off from to miss its scrape.
const mostClients = 8

// Scrape completes a scrape, after a look at each node.
func (s *Scraper) Scrape() {
	cluster, servers := s.snapshot(), map[string]bool{}
	for _, name := range s.run.Cluster.Servers() {
		servers[name] = true
	}
	for _, t := range s.order {
		if l := t.at(s.ticks); l != nil {
			reachable := s.reaches(t.name)
			l.answers, l.hosted = l.answers && reachable, reachable
			isServer := cluster == nil && servers[t.name]
			t.server = t.server || isServer
			l.listed = isServer || !t.server
		}
	}
	if cluster != nil {
		s.discover(cluster)
	}
	s.ticks++
}

// at returns the look of a scrape, or nil if the node did not exist.
func (t *target) at(tick int) *look {
	if t == nil || tick < t.first || tick >= t.first+len(t.looks) {
		return nil
	}
	return &t.looks[tick-t.first]
}

// reaches reports whether some client has both links to a node.
func (s *Scraper) reaches(node string) bool {
	connected := func(client string) bool { return !s.cuts[[2]string{client, node}] && !s.cuts[[2]string{node, client}] }
	return len(s.cuts) == 0 || len(s.clients) == 0 || slices.ContainsFunc(s.clients, connected)
}

// snapshot returns the state of Kubernetes, or nil, and keeps it if it has changed.
func (s *Scraper) snapshot() *inventory.Cluster {
	o, ok := s.run.Cluster.State().(inventory.Orchestrated)
	if !ok {
		return nil
	}
	now := o.Inventory()
	if now == nil {
		return nil
	}
	if n := len(s.clusters); n > 0 {
		last := s.clusters[n-1]
		if slices.Equal(last.Pods, now.Pods) && slices.Equal(last.Workloads, now.Workloads) && slices.Equal(last.Machines, now.Machines) {
			return now
		}
	}
	s.clusters = append(s.clusters, snapshot{now, s.ticks})
	return now
}

// discover lists the pods that are endpoints of a service, ready or not. A pod is none before it starts and once it is deleted.
func (s *Scraper) discover(c *inventory.Cluster) {
	for _, p := range c.Pods {
		if t := s.targets[p.Name]; t != nil {
			t.pod, t.machine = true, p.Machine
		}
	}
	for _, t := range s.order {
		if l := t.at(s.ticks); l != nil && t.pod {
			l.listed, l.machine = false, t.machine
		}
	}
	for _, p := range c.Pods {
		if l := s.targets[p.Name].at(s.ticks); l != nil {
			kubelet := s.targets[p.Machine].at(s.ticks)
			l.listed, l.hosted = p.Phase != inventory.Creating && !p.Leaving, kubelet != nil && kubelet.answers
		}
	}
}
