package kube

import (
	"slices"
	"time"

	"github.com/orrery-sim/orrery/internal/base/inventory"
	"github.com/orrery-sim/orrery/sim"
)

// status is what monitoring learns about the container of a pod. No decision depends on it.
type status struct {
	boot    int  // the incarnation in which the pod's node started it, or 0
	backoff bool // the kubelet delays its restart

	phase    inventory.Phase // as of the last report of its machine
	restarts int
	end      inventory.End
}

// report notes the state of a pod's container, when its machine reports.
func (k *Cluster) report(pod *Pod) {
	n := k.world.Lookup(pod.Name)
	if pod.boot == 0 || n == nil {
		return
	}
	switch pod.restarts = max(0, n.Incarnation()-pod.boot); {
	case n.Up():
		pod.phase = inventory.Running
	case pod.backoff:
		pod.phase = inventory.BackingOff
	default:
		pod.phase = inventory.Ended
	}
}

// noteEnd notes why a container has ended.
func (k *Cluster) noteEnd(p *sim.Proc, c *container) {
	if c.pod.end = inventory.Error; !c.ranOutOfMemory(c.node) {
		return
	}
	if c.pod.end = inventory.OOMKilled; c.Spec.MemoryLimit > 0 {
		k.tell(p, "finds "+c.pod.Name+" killed at its memory limit")
	}
}

// ranOutOfMemory reports whether the kernel has ended the last program of a node.
func (d *Deployment) ranOutOfMemory(n *sim.Node) bool {
	requests, _ := d.Spec.Requests()
	kills := n.Usage(sim.OutOfMemory)
	return requests < 0 || kills.Count > 0 && kills.Last >= n.Usage(sim.Boot).Last
}

// progressDeadline is the default of a Deployment's progressDeadlineSeconds.
const progressDeadline = 10 * time.Minute

// progress is the condition Progressing of a Deployment (progress.go of its controller).
type progress struct {
	version             int
	updated, old, ready int
	at                  time.Duration // of the last progress
	complete, stuck     bool
}

// trackProgress notes whether a rollout has got further. After it is complete, no deadline applies until the next one.
func (k *Cluster) trackProgress(d *Deployment) {
	was, now := d.progress, progress{version: d.version, at: d.progress.at}
	for _, pod := range d.pods {
		if pod.version == d.version {
			now.updated++
		} else {
			now.old++
		}
		if k.available(pod) {
			now.ready++
		}
	}
	if now.version != was.version || now.updated > was.updated || now.old < was.old || now.ready > was.ready {
		now.at = k.world.Now()
	}
	now.complete = was.complete && now.version == was.version || now.old == 0 && now.ready >= d.Replicas
	now.stuck = !now.complete && k.world.Now()-now.at > progressDeadline
	d.progress = now
}

// Inventory describes the cluster for monitoring, as its control plane knows it.
func (k *Cluster) Inventory() *inventory.Cluster {
	c := &inventory.Cluster{ControlPlane: ControlPlane}
	for _, m := range k.machines {
		c.Machines = append(c.Machines, inventory.Machine{Name: m.name, Lost: m.lost, Drained: m.drained})
	}
	for _, d := range k.deployments {
		_, missing := Limits(d.Surge, d.Unavailable, d.Replicas)
		c.Workloads = append(c.Workloads, inventory.Workload{
			Name: d.Name, Stateful: d.Policy != "", Replicas: d.Replicas, Wanted: d.next, Updated: d.version, Current: d.stable,
			LeastAvailable: d.Replicas - missing, Stuck: d.progress.stuck, Request: d.Request, Least: d.Least, Most: d.Most,
			Budgeted: d.Disruption != Amount{100, true}, Healthy: max(0, d.Replicas-d.Disruption.of(d.Replicas, true)),
			Namespace: d.Spec.Namespace(), CPULimit: int(d.Spec.CPULimit), MemoryLimit: int64(d.Spec.MemoryLimit),
			ScaledFrom: d.autoscaler.current, ScaledTo: d.autoscaler.desired,
		})
		for _, pod := range slices.Concat(d.pods, k.terminating(d)) {
			c.Pods = append(c.Pods, inventory.Pod{
				Name: pod.Name, Workload: d.Name, Machine: pod.machine, Version: pod.version,
				Phase: pod.phase, Ready: k.available(pod), Leaving: pod.leaving, Restarts: pod.restarts, LastEnd: pod.end,
			})
		}
	}
	return c
}
