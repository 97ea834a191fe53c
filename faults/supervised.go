package faults

import (
	"slices"
	"strings"

	"github.com/orrery-sim/orrery/sim"
)

// This file has what differs for nodes that a supervisor restarts, such as the pods of Kubernetes.

func disable(a *actionRun) (func(), error) {
	return a.onNodes(func(m *machine) func() {
		return undoAll([]func(){m.takeDown(m.node.Kill), m.node.Disable()})
	}), nil
}

func hasSupervisor(w *sim.World) bool { return slices.ContainsFunc(w.Nodes(), (*sim.Node).Supervised) }

// withoutKubernetes replaces disable by kill, and a selection of all pods by all. Without a supervisor they do the same, and
// so they give the same run.
func withoutKubernetes(s Step) Step {
	switch s := s.(type) {
	case Action:
		if s.Name == "disable" {
			s.Name = "kill"
		}
		s.Target.Groups = slices.Clone(s.Target.Groups)
		for i := range s.Target.Groups {
			terms := slices.Clone(s.Target.Groups[i])
			for j := range terms {
				terms[j].Name = strings.ReplaceAll(terms[j].Name, all+"&component!=kubernetes", all)
			}
			s.Target.Groups[i] = terms
		}
		return s
	case Timed:
		s.Step = withoutKubernetes(s.Step)
		return s
	}
	return convertParts(s, withoutKubernetes)
}

// isDeleted reports whether a supervisor has given up a node. Labels and wildcards do not select it any more.
func (r *resolver) isDeleted(n *sim.Node) bool {
	return n.Supervised() && !slices.Contains(r.servers, n.Name())
}
