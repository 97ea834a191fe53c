package faults

import (
	"slices"

	"github.com/orrery-sim/orrery/sim"
)

// This file has what differs for nodes that a supervisor restarts, such as the pods of Kubernetes.

func disable(a *actionRun) (func(), error) {
	return a.onNodes(func(m *machine) func() {
		return undoAll([]func(){m.takeDown(m.node.Kill), m.node.Disable()})
	}), nil
}

func hasSupervisor(w *sim.World) bool { return slices.ContainsFunc(w.Nodes(), (*sim.Node).Supervised) }

// disableAsKill replaces disable by kill. Without a supervisor, the two do the same, and so they give the same run.
func disableAsKill(s Step) Step {
	switch s := s.(type) {
	case Action:
		if s.Name == "disable" {
			s.Name = "kill"
		}
		return s
	case Timed:
		s.Step = disableAsKill(s.Step)
		return s
	}
	return convertParts(s, disableAsKill)
}

// isDeleted reports whether a supervisor has given up a node. Labels and wildcards do not select it any more.
func (r *resolver) isDeleted(n *sim.Node) bool {
	return n.Supervised() && !slices.Contains(r.servers, n.Name())
}
