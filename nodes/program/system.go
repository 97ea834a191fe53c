package program

import (
	"embed"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/tidwall/gjson"
	"go.yaml.in/yaml/v3"

	"github.com/orrery-sim/orrery/checker"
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
			Liveness: true, Chance: "start of a program", Count: countStarts}},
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
	monitor
	ready   bool
	stubs   *stubState
	clients map[string]*client // that run a program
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
	s.Memory, s.Controls = r.mostMemory, r.controls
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
	all := &state{clients: map[string]*client{}}
	c.SetState(all)
	for _, p := range d.prints {
		p.watch(c.World())
	}
	if !d.allowsPanics {
		watchPanics(c.World())
	}
	var network *maelstrom.Network
	if d.maelstrom != nil {
		network = d.maelstrom.Start(c)
	}
	all.Running = d.servers.Place(c, func(_ string, o *wasm.Options) { o.Network = network })
	all.stubs = d.placeStubs(c)
	all.placeMonitor(c, d.scrapes)
	if d.driver != nil {
		all.Code(d.driver.Kind, false)
	}
}

const notFound = 404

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

// session is a client that sends each operation to one server. It turns to the next one after a failure.
type session struct {
	*deployment
	client  HTTP
	running *deploy.Running
	at      int
	asked   string
}

func (d *deployment) connect(c *scenarios.Cluster, p *sim.Proc) workload.Session {
	var requests []*request
	for _, name := range d.operations() {
		requests = append(requests, d.http[name])
	}
	d.awaitReady(c, p, requests)
	// Clients begin with different servers.
	return &session{deployment: d, running: c.State().(*state).Running, at: slices.Index(c.World().Nodes(), p.Node())}
}

// destination is a server that must be ready, and a request to it.
type destination struct {
	server string
	*request
}

// destinations returns each server that gets one of some requests, with the first of these. The field ready replaces them.
func (d *deployment) destinations(running *deploy.Running, requests []*request) (list []destination) {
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
func (d *deployment) awaitReady(c *scenarios.Cluster, p *sim.Proc, requests []*request) {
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
	destinations := d.destinations(all.Running, requests)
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

// Server returns the server that got the last request.
func (s *session) Server() string { return s.asked }

// Do implements workload.Session.
func (s *session) Do(p *sim.Proc, op workload.Op, timeout time.Duration) (checker.Value, checker.Outcome) {
	r := s.http[op.Name]
	servers := r.servers(s.running)
	s.asked = servers[s.at%len(servers)]
	status, body, err := r.send(p, &s.client, s.asked, map[string]string{"key": op.Key, "value": op.Input.String()}, timeout)
	reads := op.Name == "read" || op.Name == "get"
	switch {
	case err == nil && status/100 == 2:
		return s.answer(p, op.Name, body), checker.OutcomeOK
	case err == nil && status == notFound && (reads || op.Name == "dequeue"):
		return checker.Nil, checker.OutcomeOK
	}
	if p.SetErr(err); err == nil {
		p.SetErr(fmt.Errorf("HTTP status %d", status))
	}
	s.at++
	if reads || errors.Is(err, ErrNotSent) || err == nil && slices.Contains(s.refused, status) {
		return checker.Nil, checker.OutcomeFailed
	}
	return checker.Nil, checker.OutcomeUnknown
}

// answer returns the output of an operation that succeeded. The other operations have none. An answer that it cannot read
// ends the run, because a misread value would look like a bug of the server, or hide one.
func (s *session) answer(p *sim.Proc, operation, body string) checker.Value {
	body = strings.TrimSpace(body)
	if body == "" || !slices.Contains([]string{"read", "add-and-get", "dequeue"}, operation) {
		return checker.Nil
	}
	r := s.http[operation]
	if r.value != "" {
		part, found := lookUp(body, r.value)
		if !found {
			p.World().GiveUp("%s answered %s with %q, which has no JSON value at %s", s.asked, operation, clip(body), r.value)
		}
		return valueAt(part)
	}
	if whole := gjson.Parse(body); whole.IsObject() && gjson.Valid(body) {
		path := "FIELD"
		whole.ForEach(func(key, _ gjson.Result) bool { path = key.Str; return false })
		p.World().GiveUp(`%s answered %s with the object %s: name the field with the value, as in %s: {request: "%s %s", value: %s}`,
			s.asked, operation, clip(strings.Join(strings.Fields(body), " ")), operation, r.method, r.kind+r.target, path)
	}
	if v, err := checker.ParseValue(body); err == nil {
		return v
	}
	return checker.String(body)
}

// valueAt converts a part of a JSON answer.
func valueAt(part gjson.Result) checker.Value {
	switch {
	case part.IsArray():
		var list []checker.Value
		for _, item := range part.Array() {
			list = append(list, valueAt(item))
		}
		return checker.List(list...)
	case part.Type == gjson.Null:
		return checker.Nil
	}
	return valueOf(textOf(part))
}
