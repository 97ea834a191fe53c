package program

import (
	"embed"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"go.yaml.in/yaml/v3"

	"github.com/orrery-sim/orrery/checker"
	"github.com/orrery-sim/orrery/internal/deploy"
	"github.com/orrery-sim/orrery/internal/stalls"
	"github.com/orrery-sim/orrery/internal/wasm"
	"github.com/orrery-sim/orrery/nodes/program/draft"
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
	s.Describe = func(fields map[string]*yaml.Node) scenarios.Description { return describe("", fields) }
	s.Place = func(*scenarios.Cluster) { panic("program: the scenario names no program") }
	return s
}()

// base is the part that all programs have in common.
func base() *scenarios.System {
	return &scenarios.System{
		Name:  "program",
		Doc:   scenarios.DocText(files),
		Nodes: 1,
		Knobs: []scenarios.Knob{{Name: stalls.Knob, Default: stalls.Default, Help: stalls.Help, Min: stalls.Off, Max: "10s"}},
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
	prints  []printed

	driver    *driver             // instead of ready, http and refused; or nil
	maelstrom *maelstrom.Workload // instead of ready, http and refused; or nil
}

// request is an HTTP request as the scenario file describes it.
type request struct{ method, target, body string }

// state is what the clients of a run share.
type state struct {
	*deploy.Running
	ready   bool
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
	switch s.Place = r.place; {
	case r.maelstrom != nil:
		d.Workload = r.maelstrom.Spec(s.Nodes)
	case r.driver != nil:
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
	var network *maelstrom.Network
	if d.maelstrom != nil {
		network = d.maelstrom.Start(c)
	}
	all.Running = d.servers.Place(c, func(_ string, o *wasm.Options) { o.Network = network })
}

const notFound = 404

// session is a client that sends each operation to one server. It turns to the next one after a failure.
type session struct {
	*deployment
	HTTP
	servers []string
	at      int
	asked   string
}

func (d *deployment) connect(c *scenarios.Cluster, p *sim.Proc) workload.Session {
	d.awaitReady(c, p)
	s := &session{deployment: d, servers: c.State().(*state).FrontServers()}
	for i := range c.World().Nodes() { // clients begin with different servers
		if c.World().Nodes()[i] == p.Node() {
			s.at = i % len(s.servers)
		}
	}
	return s
}

// awaitReady waits until all servers were ready once.
func (d *deployment) awaitReady(c *scenarios.Cluster, p *sim.Proc) {
	const (
		every    = 50 * time.Millisecond
		patience = 30 * time.Second
	)
	all := c.State().(*state)
	var client HTTP
	why := ""
	isReady := func(server string) bool {
		if d.ready == nil {
			stream, err := Dial(p, server+d.http[d.operations()[0]].port(), time.Second)
			if err == nil {
				stream.Close()
			}
			why = fmt.Sprint(err)
			return err == nil
		}
		status, body, err := client.Do(p, d.ready.method, "http://"+server+d.ready.target, d.ready.body, time.Second)
		why = fmt.Sprintf("%d %s", status, strings.TrimSpace(body))
		if err != nil {
			why = err.Error()
		}
		return err == nil && status/100 == 2
	}
	for start := p.Elapsed(); !all.ready; p.Sleep(every) {
		i := slices.IndexFunc(all.FrontServers(), func(server string) bool { return !isReady(server) })
		if all.ready = all.ready || i < 0; !all.ready && p.Elapsed()-start > patience {
			server := all.FrontServers()[i]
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
	s.asked = s.servers[s.at]
	fill := strings.NewReplacer("{key}", op.Key, "{value}", op.Input.String()).Replace
	status, body, err := s.HTTP.Do(p, r.method, "http://"+s.asked+fill(r.target), fill(r.body), timeout)
	reads := op.Name == "read" || op.Name == "get"
	switch {
	case err == nil && status/100 == 2:
		return answer(op.Name, body), checker.OutcomeOK
	case err == nil && status == notFound && (reads || op.Name == "dequeue"):
		return checker.Nil, checker.OutcomeOK
	}
	if p.SetErr(err); err == nil {
		p.SetErr(fmt.Errorf("HTTP status %d", status))
	}
	s.at = (s.at + 1) % len(s.servers)
	if reads || errors.Is(err, ErrNotSent) || err == nil && slices.Contains(s.refused, status) {
		return checker.Nil, checker.OutcomeFailed
	}
	return checker.Nil, checker.OutcomeUnknown
}

// answer returns the output of an operation that succeeded. The other operations have none.
func answer(operation, body string) checker.Value {
	body = strings.TrimSpace(body)
	if body == "" || !slices.Contains([]string{"read", "add-and-get", "dequeue"}, operation) {
		return checker.Nil
	}
	if v, err := checker.ParseValue(body); err == nil {
		return v
	}
	return checker.String(body)
}
