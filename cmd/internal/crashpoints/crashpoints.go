// Package crashpoints repeats one run with a power loss at each disk operation of a server in turn.
package crashpoints

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/orrery-sim/orrery/internal/search/points"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/sim"
)

// Search is a run and the disk operations of one of its servers.
type Search struct {
	Node   string
	Points []points.Point // in the order of the run

	scenario *scenarios.Scenario
	options  scenarios.Options
}

// New runs the scenario once to list the operations that change a server's disk before the faults end. The node
// can be "" if there is only one server. It is an error if that run fails, or has no such operation.
func New(ctx context.Context, scenario *scenarios.Scenario, o scenarios.Options, node string) (*Search, error) {
	run, err := scenarios.NewRun(scenario, o)
	if err != nil {
		return nil, err
	}
	defer run.Close()
	servers := run.Cluster.Servers()
	if node == "" && len(servers) == 1 {
		node = servers[0]
	}
	if !slices.Contains(servers, node) {
		return nil, fmt.Errorf("--node must name the server that loses power: one of %s", strings.Join(servers, ", "))
	}
	s := &Search{Node: node, scenario: scenario, options: o}
	points.Watch(run.World, node, func(p points.Point) {
		if run.World.Now() < run.Scenario.Run {
			s.Points = append(s.Points, p)
		}
	})
	switch report := run.Execute(func() bool { return ctx.Err() != nil }); {
	case ctx.Err() != nil:
		return nil, ctx.Err()
	case report.Outcome() != sim.OK:
		return nil, fmt.Errorf("the run is %s even without a power loss: %s\nhint: %s", report.Status, report.Reason, report.Command)
	case len(s.Points) == 0:
		return nil, fmt.Errorf("%s never changes its disk in this run, so it has no crash points", node)
	}
	s.Points = append(s.Points, points.Before(node, run.Scenario.Run, "at the end")) // for data that never left memory
	return s, nil
}

// Try repeats the run with one power loss.
func (s *Search) Try(ctx context.Context, p points.Point) (*scenarios.Report, error) {
	o := s.options
	o.Faults = append(slices.Clone(o.Faults), p.Fault)
	return scenarios.Execute(ctx, s.scenario, o)
}
