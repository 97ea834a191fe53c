package program

import (
	"embed"
	"fmt"
	"slices"
	"strings"
	"time"

	"go.yaml.in/yaml/v3"

	"github.com/orrery-sim/orrery/nodes/program/draft"
	"github.com/orrery-sim/orrery/nodes/program/internal/deploy"
	"github.com/orrery-sim/orrery/nodes/program/internal/wasm"
	"github.com/orrery-sim/orrery/nodes/program/maelstrom"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/scenarios/workload"
	"github.com/orrery-sim/orrery/sim"
)

//go:embed doc.go
var files embed.FS

// System is a program that the scenario file names.
var System = func() *scenarios.System {
	s := base()
	s.Fields, s.DescribeFile, s.Import = fieldNames, describe, draft.Scenario
	s.ImportCompose = draft.Compose
	s.Describe = func(fields map[string]*yaml.Node) scenarios.Description { return describe("", fields) }
	s.Place = func(*scenarios.Cluster) { panic("program: the scenario names no program") }
	return s
}()

// base is the part that all programs have in common.
func base() *scenarios.System {
	return &scenarios.System{
		Name:     "program",
		Doc:      scenarios.DocText(files),
		Nodes:    1,
		Picture:  shapes,
		Defaults: defaults(),
		Knobs:    []scenarios.Knob{randomStalls},
		Checks: []scenarios.Check{{Name: "program", Claim: "no program fails or hangs, except by a fault",
			Liveness: true, Chance: "start of a program", Count: countStarts, Judge: judgeServers}},
	}
}

func countStarts(r *scenarios.Run) int {
	starts := 0
	for _, name := range r.Cluster.Servers() {
		starts += r.World.Lookup(name).Incarnation()
	}
	return starts
}

// deployment is everything that the scenario file says about its programs. Runs do not change it.
type deployment struct {
	servers *deploy.Deployment
	ready   *request
	http    map[string]*request // by operation
	refused []int               // statuses that mean: certainly not done
	users   []journey           // instead of http and refused
	routes  []*route            // of the stubs
	prints  []printed
	scrapes *scrapes // or nil

	allowsPanics bool // of handlers

	driver    *driver             // instead of ready, http and refused; or nil
	maelstrom *maelstrom.Workload // instead of ready, http and refused; or nil
}

// state is what the clients of a run share.
type state struct {
	*deploy.Running
	*maelstrom.Network // or nil
	monitor

	deployment *deployment
	scenario   *scenarios.Scenario // with the workload and the times of this run
	tallies    tallies
	ready      bool
	stubs      *stubState
	clients    map[string]*client // that run a program
}

// describe returns the system of a program.
func describe(file string, fields map[string]*yaml.Node) scenarios.Description {
	r := &parser{Reader: deploy.Reader{File: file}, deployment: &deployment{http: map[string]*request{}}}
	s := base()
	r.read(fields, s)
	d := scenarios.Description{System: s, Workload: workload.Defaults, Errors: r.Errors, Warnings: r.Warnings}
	if len(s.Workloads) > 0 {
		d.Workload.Kind = s.Workloads[0]
	}
	s.Memory, s.Controls, s.Evidence = r.mostMemory, r.controls, r.evidence
	switch s.Place = r.place; {
	case r.maelstrom != nil:
		d.Workload = r.maelstrom.Spec(s.Nodes)
	case r.driver != nil:
	case r.users != nil:
		d.Workload.Kind = s.Kinds[0].Name
	case len(s.Workloads) > 0:
		s.Connect = r.connect
	default:
		s.Kinds = []workload.Kind{{Name: "none", Help: "the servers run without clients"}}
		d.Workload.Kind, d.Workload.Clients = "none", 0
	}
	return d
}

func (d *deployment) place(c *scenarios.Cluster) {
	all := &state{deployment: d, tallies: tallies{}, clients: map[string]*client{}}
	unfinished := d.watchPrints(c.World())
	if !d.allowsPanics {
		watchPanics(c.World())
	}
	if d.maelstrom != nil {
		all.Network = d.maelstrom.Start(c)
	}
	c.SetState(all)
	all.Running = d.servers.Place(c, func(_ string, o *wasm.Options) {
		o.Network = all.Network
		o.Unfinished = unfinished
	})
	all.IsReady = func() bool { return all.ready }
	all.stubs = d.placeStubs(c)
	all.placeMonitor(c, d.scrapes)
	if d.driver != nil {
		all.Code(d.driver.Kind, false)
	}
}

// mostMemory returns the bytes that all programs of a run can take.
func (d *deployment) mostMemory(s *scenarios.Scenario) (sum int64) {
	for _, k := range d.servers.Kinds {
		replicas := k.Replicas
		if k.Name == "" {
			replicas = slices.Max(append([]int{s.Nodes}, s.System.Worlds.Nodes...))
		}
		sum += int64(replicas) * k.MostMemory()
	}
	if d.driver != nil {
		sum += int64(s.Workload.Clients+1) * d.driver.MostMemory() // one more for the last reads
	}
	return sum
}

// destination is a server that must be ready, and a request to it.
type destination struct {
	server string
	*request
}

// requests returns all requests of the fields http and users.
func (d *deployment) requests() (list []*request) {
	for _, name := range d.operations() {
		list = append(list, d.http[name])
	}
	return append(list, d.stepRequests()...)
}

// stepRequests returns the requests of the field users.
func (d *deployment) stepRequests() (list []*request) {
	for _, j := range d.users {
		for _, s := range j.steps {
			list = append(list, s.request)
		}
	}
	return list
}

// destinationNames returns the servers for which the clients have waited.
func (d *deployment) destinationNames(all *state) (names []string) {
	for _, x := range d.destinations(all.Running) {
		names = append(names, x.server)
	}
	return names
}

// destinations returns each server that gets a request, with the first of these. The field ready replaces them.
func (d *deployment) destinations(running *deploy.Running) (list []destination) {
	requests := d.requests()
	if d.ready != nil {
		requests = []*request{d.ready}
	}
	for _, r := range requests {
		for _, server := range r.servers(running) {
			if !slices.ContainsFunc(list, func(x destination) bool { return x.server == server }) {
				list = append(list, destination{server, r})
			}
		}
	}
	return list
}

// awaitReady waits until all servers that get the requests were ready once.
func (d *deployment) awaitReady(c *scenarios.Cluster, p *sim.Proc) {
	const (
		every    = 50 * time.Millisecond
		patience = 30 * time.Second
	)
	all := c.State().(*state)
	var client HTTP
	why := ""
	isReady := func(x destination) bool {
		if d.ready == nil {
			stream, err := Dial(p, x.server+x.port(), time.Second)
			if err == nil {
				stream.Close()
			}
			why = fmt.Sprint(err)
			return err == nil
		}
		status, body, err := x.send(p, &client, x.server, nil, time.Second)
		why = fmt.Sprintf("%d %s", status, strings.TrimSpace(body))
		if err != nil {
			why = err.Error()
		}
		return err == nil && status/100 == 2
	}
	destinations := d.destinations(all.Running)
	for start := p.Elapsed(); !all.ready; p.Sleep(every) {
		i := slices.IndexFunc(destinations, func(x destination) bool { return !isReady(x) })
		if all.ready = all.ready || i < 0; !all.ready && p.Elapsed()-start > patience {
			server := destinations[i].server
			p.Fail("program", "%s is not ready after %v: %s. %s", server, patience, why, all.Situation(server))
		}
	}
}

// operations returns the names of the operations, sorted.
func (d *deployment) operations() []string {
	var names []string
	for name := range d.http { // order-free: they are sorted
		names = append(names, name)
	}
	slices.Sort(names)
	return names
}
