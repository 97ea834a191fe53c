package app

import (
	"embed"
	"fmt"
	"io/fs"
	"maps"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"go.yaml.in/yaml/v3"

	"github.com/orrery-sim/orrery/nodes/app/policy"
	"github.com/orrery-sim/orrery/nodes/kit"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/sim"
)

// Applications have replaced the systems service and tiers. The files former*.go migrate their scenarios.
// They do so when a run is placed, not when a file is read: then knobs, mutants, roles and names of nodes
// mean the same in files, in flags, in Go code and in saved runs.

//go:embed former
var formerFiles embed.FS

func formerScenarios(system string) fs.FS {
	folder, err := fs.Sub(formerFiles, "former/"+system)
	if err != nil {
		panic(err)
	}
	return folder
}

// overrides are properties of a service that only the former systems set.
type overrides struct {
	nodes    []string              // names of the replicas
	program  func(*run, *sim.Proc) // replaces the server; it is a proxy, so it gets a request and its hedge
	tune     func(*caller)         // changes each new caller of the service
	monitors []string              // of a database
	arrived  map[Cancel]bool       // whether each try in flight has reached the balancer
}

// migration builds the application for one run of a former system. Its services balancer and app are
// common to both systems.
type migration struct {
	*app
	old     formerKnobs
	cluster *scenarios.Cluster
	values  scenarios.Values // the knobs of the application
	unpaid  bool             // the mutant budget-unpaid is active
}

// migrate reads an application, and gives its balancer and servers the former names and settings.
func migrate(c *scenarios.Cluster, description string, old formerKnobs, balancer string, servers []string) *migration {
	var top yaml.Node
	if err := yaml.Unmarshal([]byte(description), &top); err != nil {
		panic(err)
	}
	fields := map[string]*yaml.Node{}
	for pair := range slices.Chunk(top.Content[0].Content, 2) {
		fields[pair[0].Value] = pair[1]
	}
	r, _ := read(fields)
	if len(r.errors) > 0 {
		panic("app: " + r.errors[0].Text)
	}
	m := &migration{app: r.app, old: old, cluster: c, values: scenarios.Values{}}
	for _, k := range m.knobs() {
		m.values[k.Name] = k.Default
	}
	proxy := overrides{nodes: []string{balancer}, program: bootBalancer, tune: m.tuneClient, arrived: map[Cancel]bool{}}
	m.configure("balancer", proxy, map[string]any{
		"timeout": old.Timeout, "tries": old.Retries + 1, "hedge": old.Hedge,
		"budget": percentText(max(old.Budget, 1e-12)), // 0 would be no limit
	})
	balance := old.Balance
	if successor, ok := map[string]string{"weighted": "round-robin", "ewma": "peak-ewma"}[balance]; ok {
		balance = successor
	}
	shares := []string{"1"}
	if slices.Max(old.Weights) > 1 {
		shares = slices.Repeat(shares, len(servers))
		for i, weight := range old.Weights {
			shares[i] = strconv.Itoa(weight)
		}
	}
	s := m.configure("app", overrides{nodes: servers, tune: m.tuneBalancer}, map[string]any{
		"cores": old.Cores, "concurrency": old.Workers, "queue": old.Queue, "timeout": old.UpstreamTimeout,
		"balance": balance, "weights": strings.Join(shares, ","), "probe": old.HealthInterval,
		"outlier": old.Outlier, "eject-for": old.EjectFor, "panic": percentText(1 - old.MaxOut),
	})
	for _, q := range s.requests {
		q.each(func(b *branch) {
			if b.action == actWork {
				b.time = old.Work
			}
		})
	}
	return m
}

func percentText(share float64) string {
	if share == 0 {
		return "none"
	}
	return fmt.Sprintf("%.12g%%", float64(100*share))
}

// configure sets the overrides and knobs of a service, and returns the service.
func (m *migration) configure(name string, o overrides, knobs map[string]any) *service {
	s := m.services[slices.IndexFunc(m.services, func(s *service) bool { return s.name == name })]
	s.former, knobs["replicas"] = o, len(o.nodes)
	for _, knob := range slices.Sorted(maps.Keys(knobs)) {
		full := "services." + name + "." + knob
		if _, exists := m.values[full]; !exists {
			panic("app: the migration sets the unknown knob " + full)
		}
		m.values[full] = fmt.Sprint(knobs[knob])
	}
	return s
}

// tuneClient applies the knobs of retries that are constants in other applications.
func (m *migration) tuneClient(c *caller) {
	old := &m.old
	c.reserve = max(old.Reserve, 1)
	c.budget = &policy.Budget{Share: old.Budget, Reserve: float64(c.reserve)}
	if old.Reserve == 0 {
		c.budget.Spend() // the first retry must be earned
	}
	if m.unpaid {
		c.budget = nil
	}
	c.backoff = func(p *sim.Proc, try int, deadline time.Duration) bool {
		pause := old.Backoff
		for range try - 1 {
			pause = min(2*pause, old.BackoffMax)
		}
		if old.Jitter == "full" && pause > 0 {
			pause = c.rand.Duration(0, pause)
		}
		if p.Elapsed()+pause >= deadline {
			return false
		}
		p.Sleep(pause)
		return true
	}
}

// tuneBalancer applies the knobs of balancing and health checks that are constants in other applications.
func (m *migration) tuneBalancer(c *caller) {
	old, pool := &m.old, c.pool
	c.probeTimeout, c.bound = old.HealthTimeout, old.Bound
	if h, ok := pool.picker.(*boundedHash); ok {
		h.bound = old.Bound
	}
	pool.share, pool.longest, pool.probation = 1, math.MaxInt64, true
	pool.interval = min(old.EjectFor, 10*time.Millisecond)
	for _, to := range pool.endpoints {
		to.fall, to.rise = old.HealthFall, old.HealthRise
		to.latency = average{halfLife: old.HalfLife, smooth: old.Balance == "ewma"}
	}
}

// place adds the application to the world.
func (m *migration) place(bugs []formerMutant) {
	var injected mutants
	for _, bug := range bugs {
		if m.cluster.Mutant(bug.name) {
			injected = bug.is
		}
	}
	m.deploy(m.cluster, m.values, injected)
	for _, n := range m.cluster.World().Nodes() {
		n.SetLabel("app", "") // the run sets it to the name of the system
	}
}

// formerMutant is a mutant of a former system, with its successor.
type formerMutant struct {
	name, successor string
	is              mutants
	scenario, check string
}

// declareMutants describes former mutants in the words of their successors.
func declareMutants(bugs []formerMutant) (list []scenarios.Mutant) {
	all := kit.Mutants[mutants]()
	for _, bug := range bugs {
		successor := all[slices.IndexFunc(all, func(m scenarios.Mutant) bool { return m.Name == bug.successor })]
		list = append(list, scenarios.Mutant{
			Name: bug.name, Breaks: successor.Breaks, Scenario: bug.scenario, Check: bug.check, Seeds: 10,
		})
	}
	return list
}

// checksNamed returns some of the checks of applications.
func checksNamed(names ...string) (list []scenarios.Check) {
	for _, name := range names {
		list = append(list, checks[slices.IndexFunc(checks, func(c scenarios.Check) bool { return c.Name == name })])
	}
	return list
}
