package kube

import (
	"slices"
	"strconv"
	"strings"

	"github.com/orrery-sim/orrery/internal/importer/podspec"
	"github.com/orrery-sim/orrery/sim"
)

// add adds the node of a pod to the world, where it boots. The servers of a store have one already.
func (k *Cluster) add(d *Deployment, pod *Pod) *sim.Node {
	n := k.world.Lookup(pod.Name)
	if pod.host = pod.machine; n == nil {
		d.Added(pod.Name)
		n = k.world.Node(pod.Name, func(p *sim.Proc) { d.run(p, pod) })
		d.limit(n)
	}
	pod.boot = 1
	d.label(n, pod)
	n.Supervise()
	return n
}

// run is the container of a pod. The initial pods count as started long ago.
func (d *Deployment) run(p *sim.Proc, pod *Pod) {
	if requests, _ := d.Spec.Requests(); requests < 0 || d.isBroken(pod) {
		p.Node().Kill()
	}
	if pod.started = p.World().Now(); pod.started == 0 {
		pod.started = -podspec.Longest
	}
	if pod.warming = pod.started > 0 && d.Spec.WarmUp > 0; pod.warming {
		p.Serve(func(*sim.Proc, sim.Message) (any, error) { return nil, sim.ErrRefused })
		p.Sleep(d.Spec.WarmUp)
		pod.warming = false
	}
	d.Boot(p)
}

func (d *Deployment) isBroken(pod *Pod) bool { return pod.version > 0 && pod.version == d.broken }

// limit gives the node of a pod its limits of CPU time and memory.
func (d *Deployment) limit(n *sim.Node) {
	if d.Spec.CPULimit > 0 {
		n.LimitCPU(float64(d.Spec.CPULimit) / 1000)
	}
	if requests, isLimited := d.Spec.Requests(); isLimited {
		n.LimitMemory(max(1, requests))
	}
}

// label gives the node of a pod its labels. A pod with a stable name can get another machine and revision.
func (d *Deployment) label(n *sim.Node, pod *Pod) {
	n.SetLabel(podspec.LabelService, d.Name)
	n.SetLabel("app", d.Name)
	for _, l := range d.Spec.Labels {
		n.SetLabel(l.Name, l.Value)
	}
	n.SetLabel(podspec.LabelRevision, strconv.Itoa(pod.version+1))
	n.SetLabel(podspec.LabelHostname, pod.machine)
	labelMachine(n, pod.machine)
}

// labelMachine notes that a node is on the machine of a kubelet.
func labelMachine(n *sim.Node, kubelet string) {
	n.SetLabel(podspec.LabelMachine, "machine-"+strings.TrimPrefix(kubelet, "kubelet-"))
}

// remover is a [Program] that wants to know which pods are deleted for good.
type remover interface{ Removed(pod string) }

// retire notes that a pod without a stable name is deleted. Its container runs on until its kubelet stops it.
func (d *Deployment) retire(pod *Pod) {
	pod.leaving = true
	d.deleted = append(slices.DeleteFunc(d.deleted, func(other *Pod) bool { return other.gone() }), pod)
	if program, ok := d.Program.(remover); ok {
		program.Removed(pod.Name)
	}
}

// gone reports whether a deleted pod has ended, and cannot start again.
func (pod *Pod) gone() bool { return pod.seal != nil && !pod.seal.node.Up() }

// terminating returns the deleted pods whose containers still run.
func (k *Cluster) terminating(d *Deployment) (pods []*Pod) {
	for _, pod := range d.deleted {
		if n := k.world.Lookup(pod.Name); n != nil && n.Up() {
			pods = append(pods, pod)
		}
	}
	return pods
}

// seal keeps the node of a deleted pod from starting again, whatever a fault does.
type seal struct {
	node *sim.Node
	open func()
}

// bury seals the node of a deleted pod, if it has one.
func (pod *Pod) bury(n *sim.Node) {
	if pod.seal == nil && n != nil {
		pod.seal = &seal{n, n.Disable()}
	}
}

// revive opens the seal for the next pod with the same stable name.
func (pod *Pod) revive() {
	if pod.seal != nil {
		pod.seal.open()
		pod.seal = nil
	}
}
