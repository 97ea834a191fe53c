package kube

import (
	"maps"
	"slices"
	"time"

	"github.com/orrery-sim/orrery/checker"
	"github.com/orrery-sim/orrery/internal/importer/podspec"
	"github.com/orrery-sim/orrery/nodes/kit"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/sim"
)

// Report tells the control plane how the pods of a machine are.
type Report struct {
	Machine string
	Pods    []Status
}

// Status is the state of a pod.
type Status struct {
	Pod   string
	Ready bool
}

// Orders is the answer: the pods that the machine should run, and the endpoints of all deployments.
type Orders struct {
	View
	Pods []string
}

// container is a pod on its machine.
type container struct {
	*Deployment
	pod      *Pod
	node     *sim.Node
	ready    bool
	probed   time.Duration
	started  time.Duration
	restarts int
	waits    bool // for its restart
	deleted  bool

	boot       int  // the incarnation of the node that the kubelet has last seen
	stopping   int  // the incarnation that it has begun to stop
	hasStarted bool // the startup probe has passed, or there is none
	hasWorkers bool
	readiness  *worker // nil without such a probe
}

// kubelet is the program of a machine.
func (k *Cluster) kubelet(p *sim.Proc, m *machine) {
	own := k.running(m)
	p.Show(func() []sim.Field { return kit.Fields("pods", len(own)) })
	for ; ; p.Sleep(k.Sync) {
		r := Report{Machine: m.name}
		for _, name := range slices.Sorted(maps.Keys(own)) {
			k.care(p, own[name])
			r.Pods = append(r.Pods, Status{name, own[name].ready})
		}
		orders, err := sim.Call[Orders](p, ControlPlane, r, k.Sync)
		if err != nil {
			continue // its pods run on, and know the same endpoints as before
		}
		m.View = orders.View
		for _, name := range orders.Pods {
			if d, pod := k.find(name); own[name] == nil && d != nil {
				c := &container{Deployment: d, pod: pod, started: p.Elapsed()}
				own[name] = c
				p.Go("start", func(p *sim.Proc) { k.start(p, m, c) })
			}
		}
		for _, name := range slices.Sorted(maps.Keys(own)) {
			if !slices.Contains(orders.Pods, name) {
				c := own[name]
				if c.deleted = true; c.node != nil {
					c.stop(p)
				}
				if c.pod.leaving {
					c.pod.bury(c.node)
				}
				if c.Policy == "" || c.node == nil || !c.node.Up() { // else the name is not free yet
					delete(own, name)
				}
			}
		}
	}
}

// running returns the containers that ran on while the kubelet was down. Pods without a stable name are found later,
// unless they were deleted meanwhile.
func (k *Cluster) running(m *machine) map[string]*container {
	own := map[string]*container{}
	for _, d := range k.deployments {
		for _, pod := range slices.Concat(d.members, d.deleted) {
			n := k.world.Lookup(pod.Name)
			switch {
			case n == nil || pod.host != m.name:
			case n.Up():
				own[pod.Name] = &container{Deployment: d, pod: pod, deleted: d.Policy == ""}
				own[pod.Name].adopt(n)
			case d.Policy == "":
				pod.bury(n)
			}
		}
	}
	return own
}

// adopt takes over a container that the kubelet has not started itself.
func (c *container) adopt(n *sim.Node) {
	c.node, c.boot, c.ready = n, n.Incarnation(), c.pod.ready && n.Up()
	c.hasStarted = c.ready || !c.Spec.Startup.Runs()
}

// stop runs the preStop hook and then sends SIGTERM, once for each start of the container.
func (c *container) stop(p *sim.Proc) {
	boot := c.node.Incarnation()
	if c.stopping == boot {
		return
	}
	c.stopping = boot
	hook, grace := c.Spec.Termination.Times()
	if hook == 0 {
		c.node.Terminate(grace)
		return
	}
	p.After(hook, func(*sim.Proc) {
		if c.node.Incarnation() == boot {
			c.node.Terminate(grace)
		}
	})
}

// start starts a pod, or finds that it runs already. One with a stable name gets the disk that it had before.
func (k *Cluster) start(p *sim.Proc, m *machine, c *container) {
	pod := c.pod
	n := k.world.Lookup(pod.Name)
	if n != nil && c.Policy == "" {
		c.adopt(n)
		return
	}
	if p.Sleep(c.Starts); c.deleted {
		return
	}
	if pod.revive(); n == nil {
		c.node = k.add(c.Deployment, pod)
		return
	}
	if n.Up() && pod.host == m.name {
		c.node, pod.boot = n, max(pod.boot, n.Incarnation()) // somebody else has restarted it meanwhile
		return
	}
	p.Chance("stable-names")
	if n.Up() && k.Twin.Verdict == checker.OK {
		k.Twin = scenarios.Violated("%s starts %s, which still runs on %s", m.name, pod.Name, pod.host)
		k.Twin.Event = p.World().Events()
	}
	c.node, pod.host, pod.boot = n, m.name, n.Incarnation()+1
	c.label(n, pod)
	k.restart(c)
}

// restart starts the program of a pod again. That of a store cannot know that its version is broken.
func (k *Cluster) restart(c *container) {
	c.node.Restart()
	if _, pod := k.find(c.node.Name()); c.Policy != "" && pod != nil && c.isBroken(pod) {
		c.node.Kill()
	}
}

// care restarts the container of a pod if it has ended, and probes whether it is ready.
func (k *Cluster) care(p *sim.Proc, c *container) {
	const first, longest, well = 10 * time.Second, 5 * time.Minute, 10 * time.Minute
	switch {
	case c.node == nil || c.waits || c.deleted:
	case c.node.Disabled() && !c.node.Up():
		c.ready, c.restarts = false, 0
	case !c.node.Up():
		k.noteEnd(p, c)
		if p.Elapsed()-c.started > well {
			c.restarts = 0
		}
		pause := time.Duration(0)
		if c.restarts > 0 {
			pause = min(first<<min(c.restarts-1, 10), longest)
		}
		c.restarts++
		if _, pod := k.find(c.node.Name()); pod != nil {
			pod.backoff = pause > 0
		}
		c.ready, c.waits = false, true
		p.After(pause, func(p *sim.Proc) {
			if c.waits, c.started, c.probed = false, p.Elapsed(), 0; !c.deleted {
				k.restart(c)
			}
		})
	default:
		k.examine(p, c)
	}
}

// examine finds out whether a running container is ready, unless a worker does that.
func (k *Cluster) examine(p *sim.Proc, c *container) {
	if c.notice(); !c.hasWorkers {
		k.startWorkers(p, c)
	}
	switch kind := c.Spec.Readiness.Kind; {
	case !c.hasStarted:
		c.ready = false
	case kind == podspec.NoProbe:
		c.ready = true
	case kind == podspec.OfCluster && (c.probed == 0 || p.Elapsed()-c.probed >= k.Readiness):
		c.probed = p.Elapsed()
		c.ready = c.Ready(p, c.node.Name())
	}
}
