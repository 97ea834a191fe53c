package program

import (
	"cmp"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"time"

	"go.yaml.in/yaml/v3"

	"github.com/orrery-sim/orrery/checker"
	"github.com/orrery-sim/orrery/internal/base/suggest"
	"github.com/orrery-sim/orrery/nodes/program/internal/deploy"
	"github.com/orrery-sim/orrery/nodes/program/internal/wasm"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/scenarios/workload"
	"github.com/orrery-sim/orrery/sim"
)

// driver is the field client: a program that carries out operations with the library of a server. It runs on the node of
// each client, so faults reach its connections and its retries.
type driver struct {
	*deploy.Kind
	readyWithin time.Duration
}

var transactional = []string{"transactions", "comments"}

var clientFields = slices.Concat(deploy.ProgramFields, []string{"ready-within", "isolation"})

func (r *parser) readDriver(n *yaml.Node, s *scenarios.System) {
	fields := r.Fields(n, "client", clientFields...)
	if n.Kind != yaml.MappingNode {
		return
	}
	r.driver = &driver{Kind: r.Kind("client", fields, n), readyWithin: time.Minute}
	if limit := fields["ready-within"]; limit != nil {
		d, err := time.ParseDuration(limit.Value)
		if r.driver.readyWithin = d; err != nil || d <= 0 || d > 10*time.Minute {
			r.fail(limit, "ready-within: expected a time of at most 10m, such as 90s")
		}
	}
	s.Knobs = append(s.Knobs, r.driver.Knobs()...)
	s.Connect, s.Ready = r.driver.connect, allClientsReady
	if level := fields["isolation"]; level != nil {
		r.readIsolation(level, s)
		return
	}
	for _, kind := range workload.Kinds {
		s.Workloads = append(s.Workloads, kind.Name)
	}
	s.ValidateWorkload = func(_ scenarios.Values, kind string) error {
		if slices.Contains(transactional, kind) {
			return errors.New("transactions need the level that the server promises, as in client: {isolation: serializable}")
		}
		return nil
	}
}

func (r *parser) readIsolation(n *yaml.Node, s *scenarios.System) {
	var levels []string
	for _, level := range checker.Levels() {
		levels = append(levels, level.String())
	}
	if !slices.Contains(levels, n.Value) {
		r.fail(n, "isolation: %q is not one of %v%s", n.Value, levels, suggest.Hint(n.Value, levels))
	}
	s.Workloads = transactional
	s.Checks = append(s.Checks, scenarios.Check{
		Name: "isolation", Claim: "transactions have the isolation level " + n.Value, AllOperations: true, Required: true,
		Judge: func(run *scenarios.Run) scenarios.Result { return scenarios.JudgeIsolation(run, n.Value) },
	})
}

// client is what a run knows of the program on one client's node.
type client struct {
	pipe     *pipe
	boots    int // of the node, when the pipe was opened
	wasReady bool
}

func allClientsReady(c *scenarios.Cluster) bool {
	all := c.State().(*state)
	return !slices.ContainsFunc(c.World().Nodes(), func(n *sim.Node) bool {
		own := all.clients[n.Name()]
		return n.Client() && (own == nil || !own.wasReady)
	})
}

// connect starts the program, unless it runs. Only the first start must get ready in time: later, faults may prevent that.
func (d *driver) connect(c *scenarios.Cluster, p *sim.Proc) workload.Session {
	all, n := c.State().(*state), p.Node()
	if all.clients[n.Name()] == nil {
		all.clients[n.Name()] = &client{}
	}
	own := all.clients[n.Name()]
	if own.pipe == nil || own.boots != n.Incarnation() {
		own.pipe, own.boots = newPipe(), n.Incarnation()
		p.Go("program", func(p *sim.Proc) { d.supervise(p, all, own.pipe) })
	}
	if !own.wasReady && !own.pipe.awaitReady(p, d.readyWithin) {
		server := all.FrontServers()[0]
		p.Fail("program", "the client program on %s is not ready after %v%s. About %s: %s",
			n.Name(), d.readyWithin, own.pipe.lastLines(), server, all.Situation(server))
	}
	own.wasReady, all.ready = true, true
	return &driven{driver: d, all: all, pipe: own.pipe}
}

// supervise runs the program of a client, and restarts it as the scenario says.
func (d *driver) supervise(p *sim.Proc, all *state, pipe *pipe) {
	o := all.Options(d.Kind, p.Node().Name(), all.FrontServers())
	for {
		status := pipe.run(p, all.Code(d.Kind, false), o)
		if status == 0 && !d.RestartOnSuccess || status != 0 && !d.RestartOnFailure {
			p.Fail("program", "the client program on %s ended with exit status %d%s", p.Node().Name(), status, pipe.lastLines())
		}
		p.Sleep(cmp.Or(d.RestartAfter, 100*time.Millisecond))
	}
}

// driven is a session with a client program.
type driven struct {
	*driver
	all    *state
	pipe   *pipe
	pinned string // the only server that the program knows, or ""
	server string // that answered last
}

// Do implements [workload.Session].
func (s *driven) Do(p *sim.Proc, op workload.Op, timeout time.Duration) (checker.Value, checker.Outcome) {
	a := s.pipe.ask(p, op, timeout)
	if s.pinned != "" && a.outcome == checker.OutcomeOK {
		s.all.tallies.of(s.pinned).add(p, passed, "")
	} else if s.pinned != "" {
		s.all.tallies.of(s.pinned).add(p, failed, fmt.Sprint(a.err))
	}
	if s.server = cmp.Or(a.server, s.pinned); a.outcome == checker.OutcomeOK {
		return a.value, a.outcome
	}
	if p.SetErr(a.err); op.Name == "read" || op.Name == "get" {
		return checker.Nil, checker.OutcomeFailed
	}
	return checker.Nil, a.outcome
}

// Server implements [workload.Attributed].
func (s *driven) Server() string { return cmp.Or(s.server, "any server") }

// Servers implements [workload.Spread].
func (s *driven) Servers() []string {
	if servers := s.all.FrontServers(); len(servers) > 1 {
		return servers
	}
	return nil
}

// Through implements [workload.Spread]. It starts another program, for which {all} is only this server. So the program
// needs no way to choose a server. One that ends or does not get ready has only failed to read.
func (s *driven) Through(p *sim.Proc, server string, timeout time.Duration, use func(workload.Session)) {
	const patience = 5 // timeouts
	options := func(servers ...string) wasm.Options { return s.all.Options(s.Kind, p.Node().Name(), servers) }
	o := options(server)
	if reflect.DeepEqual(o, options(s.Servers()...)) {
		return
	}
	p.Print(fmt.Sprintf("the last reads go through %s", server))
	pipe := newPipe()
	task := p.Go("program", func(p *sim.Proc) { pipe.run(p, s.all.Code(s.Kind, false), o) })
	pipe.awaitReady(p, patience*timeout)
	use(&driven{driver: s.driver, all: s.all, pipe: pipe, pinned: server})
	task.Kill()
}
