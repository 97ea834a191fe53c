package telemetry

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/orrery-sim/orrery/internal/base/inventory"
	"github.com/orrery-sim/orrery/internal/base/secret"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/sim"
)

// Resource describes a node in the terms of OpenTelemetry's semantic conventions.
type Resource struct {
	Service  string // service.name: the node's label "service", else "client" or the name of the system
	Instance string // service.instance.id: the node's name
	Zone     string // cloud.availability_zone: the node's site, if it has one
	Version  string // service.version: the mutant, if one is active
	Database bool   // it stores data for others, so calls to it are database operations
}

// Run is what exporters need to know about a run, besides its spans.
type Run struct {
	Name     string // distinguishes it from other runs: the scenario, the seed, and the changes to the scenario
	Scenario string
	Seed     uint64
	Epoch    time.Time // the date at which the run began, for tools; [sim.Epoch] if it is zero
	resource func(node string) Resource
}

// Describe returns the description of a run for exporters.
func Describe(r *scenarios.Run) Run {
	known := map[string]Resource{}
	return Run{
		Name: name(r), Scenario: r.Scenario.FullName(), Seed: r.World.Seed(),
		resource: func(name string) Resource {
			res, ok := known[name]
			if !ok {
				res = describe(r, name)
				known[name] = res
			}
			return res
		},
	}
}

// name returns the scenario, the seed, and the changes to the scenario.
func name(r *scenarios.Run) string {
	words := []string{r.Scenario.FullName(), fmt.Sprint(r.World.Seed())}
	if r.Options.Mutant != "" {
		words = append(words, r.Options.Mutant)
	}
	var knobs []string
	for name, value := range r.Options.Knobs { // order-free: sorted below
		knobs = append(knobs, name+"="+secret.Passwords(value))
	}
	slices.Sort(knobs)
	words = append(words, knobs...)
	for _, f := range r.Options.Faults {
		words = append(words, f.String())
	}
	return strings.Join(words, " ")
}

func describe(r *scenarios.Run, name string) Resource {
	system := r.Scenario.System
	res := Resource{Service: system.Name, Instance: name, Version: r.Options.Mutant}
	n := r.World.Lookup(name)
	_, hasPrograms := r.Cluster.State().(inventory.Traced)
	switch {
	case name == FaultNode:
		res.Service = FaultNode
		return res
	case n == nil:
		return res
	case n.Label("service") != "":
		res.Service = n.Label("service")
	case hasPrograms && n.Label("app") != "":
		res.Service = n.Label("app")
	case n.Client():
		res.Service = "client"
	case system.Services != nil: // a helper such as the monitor db-m1 belongs to db
		for _, other := range r.World.Nodes() {
			if s := other.Label("service"); s != "" && strings.HasPrefix(name, s+"-") {
				res.Service = s
			}
		}
	}
	res.Zone = n.Site()
	store := len(system.Workloads) > 0 && system.Tiers == nil && system.Services == nil && !n.Client()
	res.Database = store || n.Label("component") == "database"
	return res
}

// Resource returns the description of a node.
func (r *Run) Resource(node string) Resource {
	if r.resource == nil {
		return Resource{Service: node, Instance: node}
	}
	return r.resource(node)
}

// Wall returns the date of a virtual time.
func (r *Run) Wall(t time.Duration) time.Time {
	if r.Epoch.IsZero() {
		return Wall(t)
	}
	return r.Epoch.Add(t)
}

// Wall returns the date of a virtual time inside the simulation, where every run starts at [sim.Epoch].
func Wall(t time.Duration) time.Time { return sim.Epoch.Add(t) }
