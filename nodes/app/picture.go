package app

import (
	"cmp"
	"slices"
	"strconv"

	"github.com/orrery-sim/orrery/internal/base/inventory"
	"github.com/orrery-sim/orrery/internal/importer/podspec"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/scenarios/picture"
)

// shapes shows the pods of an application on Kubernetes in their machines. With several services, the calls between them tell more.
func shapes(sc *scenarios.Cluster, follows scenarios.Subject) []picture.Shape {
	r := of(sc)
	cluster := r.kube.Inventory()
	var machines picture.Groups
	for _, m := range cluster.Machines {
		machine := picture.Group{Node: m.Name, Members: podsOn(sc, cluster, m.Name, follows)}
		if m.Lost {
			machine.Note = "lost"
		} else if m.Drained {
			machine.Note = "drained"
		}
		machines = append(machines, machine)
	}
	if waiting := podsOn(sc, cluster, "", follows); len(waiting) > 0 {
		machines = append(machines, picture.Group{Name: "no machine", Members: waiting})
	}
	if len(r.services) > 1 {
		return []picture.Shape{picture.Network{}, machines}
	}
	return []picture.Shape{machines}
}

// podsOn returns the pods of a machine, also those that are deleted and still run.
func podsOn(sc *scenarios.Cluster, cluster *inventory.Cluster, machine string, follows scenarios.Subject) (list []picture.Member) {
	known := map[string]bool{}
	for _, pod := range cluster.Pods {
		known[pod.Name] = true
	}
	kubelet := sc.World().Lookup(machine)
	for _, n := range sc.World().Nodes() {
		here := kubelet != nil && n.Label(podspec.LabelMachine) == kubelet.Label(podspec.LabelMachine)
		if version, err := strconv.Atoi(n.Label(podspec.LabelRevision)); err == nil && here && n.Up() && !known[n.Name()] {
			list = append(list, picture.Member{Name: n.Name(), Version: version, Idle: true, Note: "stopping"})
		}
	}
	for _, pod := range cluster.Pods {
		if pod.Machine != machine {
			continue
		}
		m := picture.Member{Name: pod.Name, Version: pod.Version + 1, Idle: !pod.Ready, Followed: pod.Name == follows.Name}
		switch {
		case pod.Leaving:
			m.Note = "stopping"
		case pod.Phase == inventory.Creating:
			m.Note = "starting"
		case pod.Phase == inventory.BackingOff:
			m.Note = "crash loop"
		case !pod.Ready:
			m.Note = "not ready"
		}
		list = append(list, m)
	}
	slices.SortFunc(list, func(a, b picture.Member) int { return cmp.Or(len(a.Name)-len(b.Name), cmp.Compare(a.Name, b.Name)) })
	return list
}
