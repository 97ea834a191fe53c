package kube

import (
	"slices"
	"strconv"
	"time"

	"github.com/orrery-sim/orrery/checker"
	"github.com/orrery-sim/orrery/internal/base/inventory"
	"github.com/orrery-sim/orrery/internal/importer/podspec"
	"github.com/orrery-sim/orrery/nodes/kit"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/sim"
)

// ControlPlane is the name of the node that decides.
const ControlPlane = "control-plane"

// Config says how quickly the parts of Kubernetes react.
type Config struct {
	Machines  int           `default:"3" min:"1" max:"100" help:"number of machines that run pods"`
	Sync      time.Duration `default:"500ms" min:"10ms" help:"interval at which machines report and the control plane makes decisions"`
	Readiness time.Duration `default:"10s" min:"100ms" help:"time between two probes that ask whether a pod is ready"`
	Grace     time.Duration `default:"50s" min:"1s" help:"silence after which a machine counts as lost"`
	Evict     time.Duration `default:"5m" min:"0s" help:"time after which the pods of a lost machine are replaced"`
	Window    time.Duration `default:"5m" min:"0s" help:"how long pods must be unneeded before the autoscaler removes them"`
	Lag       time.Duration `default:"0s" min:"0s" help:"time until proxies see changed endpoints; rounded up to a multiple of sync"`
}

// Deployment is a program, and the number of pods that should run it.
type Deployment struct {
	Program
	StatefulSet
	Name               string
	Replicas           int
	Surge, Unavailable Amount        // limits of a rolling update
	Disruption         Amount        // of a PodDisruptionBudget: replicas that may be missing while machines are drained
	Starts             time.Duration // from when a pod is created until its program runs
	Request            int           // of CPU time, in thousandths of a core
	Least, Most        int           // limits of the autoscaler; Most is 0 without one
	Target             int           // of the autoscaler: usage in percent of the request
	Spec               podspec.Spec

	version  int
	next     int           // the version that it should have
	asked    time.Duration // when somebody asked for it
	broken   int           // the version that crashes when it starts, or 0
	pods     []*Pod        // without those that are being deleted, oldest first
	created  int
	progress progress

	declared   int    // the replicas at the beginning
	deleted    []*Pod // without stable names; their containers may still run
	autoscaler autoscaler
	decisions  []decision // of the autoscaler, for the check
}

// Program is what the pods of a deployment run.
type Program interface {
	Added(pod string) // is called before its node is added to the world
	Boot(p *sim.Proc)
	Ready(p *sim.Proc, pod string) bool // the readiness probe
	Busy(pod string) time.Duration      // CPU time that it has used
}

// Pod is a running copy of a deployment's program.
type Pod struct {
	Name    string
	machine string
	version int
	ready   bool
	since   time.Duration // when it became ready, or was created
	busy    time.Duration // at the last look of the autoscaler

	leaving bool   // it is being deleted, and its name is not free yet
	host    string // with a stable name: the machine that has started it last

	started time.Duration // when its container did
	warming bool          // its program does not listen yet
	seal    *seal         // once its kubelet has learned that it is deleted

	status
}

// Cluster is a Kubernetes cluster in a world. The state of its control plane survives crashes.
type Cluster struct {
	Config
	Mutants
	View                         // of the control plane
	Excess      scenarios.Result // of its rolling updates: violated since one left its limits
	Twin        scenarios.Result // violated since a pod was started while another one with its name ran
	Scaling     scenarios.Result // violated since an autoscaler broke one of its rules
	announced   []announcement
	world       *sim.World
	deployments []*Deployment
	machines    []*machine
	tell        func(p *sim.Proc, text string)
}

// Mutants break the rules of the controllers.
type Mutants struct {
	StaleCache bool // pods that were created a moment ago are not counted
	RoundsUp   bool // the number of pods that may be missing is rounded up
	ForgetsPod bool // the name of a pod is free as soon as its machine is lost

	ForgetsPeak     bool // the autoscaler has no stabilization windows
	IgnoresPolicies bool // the autoscaler changes the replicas at any rate
}

// View is what a part of the cluster knows. A change replaces the endpoints.
type View struct {
	Endpoints map[string][]string // names of the ready pods, by deployment
}

type machine struct {
	View
	name  string
	heard time.Duration
	lost  bool

	tainted bool          // it is lost, and the time until its pods are evicted runs
	spared  time.Duration // when that time last stood still
	drained bool          // it gets no more pods, and its pods move away
}

// Place adds a cluster to the world, in which all pods already run. The function tell records milestones.
func Place(w *sim.World, c Config, m Mutants, deployments []*Deployment, tell func(p *sim.Proc, text string)) *Cluster {
	k := &Cluster{Config: c, Mutants: m, Excess: scenarios.Result{Verdict: checker.OK}, Twin: scenarios.Result{Verdict: checker.OK}, world: w, deployments: deployments, tell: tell}
	k.Scaling = scenarios.Result{Verdict: checker.OK}
	for _, name := range Nodes(c)[1:] {
		k.machines = append(k.machines, &machine{name: name})
	}
	for _, d := range deployments {
		for range d.Replicas {
			pod := k.create(d)
			k.schedule(pod)
			pod.ready, pod.phase = true, inventory.Running
			k.add(d, pod)
		}
		d.declared, d.autoscaler = d.Replicas, k.newAutoscaler(d)
		k.trackProgress(d)
	}
	k.View = k.endpoints()
	w.Node(ControlPlane, k.control).SetLabel("component", "kubernetes")
	for _, m := range k.machines {
		m.View = k.View
		n := w.Node(m.name, func(p *sim.Proc) { k.kubelet(p, m) })
		n.SetLabel("component", "kubernetes")
		labelMachine(n, m.name)
	}
	return k
}

// ViewOf returns what a node knows: a pod what its machine does, and a user outside what the control plane does.
func (k *Cluster) ViewOf(node string) *View {
	if _, pod := k.find(node); pod != nil {
		return &k.machine(pod.machine).View
	}
	return &k.View
}

func (k *Cluster) find(name string) (*Deployment, *Pod) {
	for _, d := range k.deployments {
		for _, pod := range d.pods {
			if pod.Name == name {
				return d, pod
			}
		}
	}
	return nil, nil
}

// machine returns the machine with this name. That of a pod that waits for one is lost.
func (k *Cluster) machine(name string) *machine {
	for _, m := range k.machines {
		if m.name == name {
			return m
		}
	}
	return &machine{lost: true}
}

// Pods returns the names of a deployment's pods, without those that are being deleted.
func (k *Cluster) Pods(deployment string) (names []string) {
	for _, d := range k.deployments {
		for _, pod := range d.pods {
			if d.Name == deployment && !pod.leaving {
				names = append(names, pod.Name)
			}
		}
	}
	return names
}

// On returns a machine's kubelet and the pods that it runs.
func (k *Cluster) On(machine int) []string {
	name := k.machines[machine].name
	names := []string{name}
	for _, d := range k.deployments {
		for _, pod := range slices.Concat(d.pods, k.terminating(d)) {
			if pod.machine == name {
				names = append(names, pod.Name)
			}
		}
	}
	return names
}

// Deploy begins the rolling update of a deployment to a new version, which may be broken. Further calls
// at the same time do nothing.
func (k *Cluster) Deploy(deployment string, broken bool) {
	for _, d := range k.deployments {
		if d.Name == deployment && (d.next == 0 || d.asked != k.world.Now()) {
			d.asked = k.world.Now()
			if d.next = d.version + 1; broken {
				d.broken = d.next
			}
		}
	}
}

// Drain moves the pods of a kubelet's machine to others, as far as their disruption budgets allow.
func (k *Cluster) Drain(kubelet string) { k.machine(kubelet).drained = true }

// evict deletes pods of drained machines. Kubernetes rounds a share up (PodDisruptionBudget, "Rounding logic").
func (k *Cluster) evict(d *Deployment) {
	available, least := 0, d.Replicas-d.Disruption.of(d.Replicas, true)
	for _, pod := range d.pods {
		if k.available(pod) {
			available++
		}
	}
	k.delete(d, func(pod *Pod) bool {
		if !k.machine(pod.machine).drained || pod.leaving || pod.ready && available <= least {
			return false
		}
		if pod.ready {
			available--
		}
		return true
	})
}

// delete deletes some pods. One with a stable name stays in the list until its machine has reported that it has stopped.
func (k *Cluster) delete(d *Deployment, which func(pod *Pod) bool) {
	d.pods = slices.DeleteFunc(d.pods, func(pod *Pod) bool {
		isChosen := which(pod)
		if pod.leaving = pod.leaving || isChosen; isChosen && d.Policy == "" {
			d.retire(pod)
		}
		return isChosen && (d.Policy == "" || pod.machine == "" || k.ForgetsPod)
	})
}

// available reports whether requests can go to a pod.
func (k *Cluster) available(pod *Pod) bool {
	return pod.ready && !pod.leaving && !k.machine(pod.machine).lost
}

// proven reports whether a pod has been available for long enough that a rolling update relies on it (minReadySeconds).
func (k *Cluster) proven(d *Deployment, pod *Pod) bool {
	return k.available(pod) && (pod.since == 0 || k.world.Now()-pod.since >= d.Spec.MinReady)
}

// create returns a new pod, which has no machine yet.
func (k *Cluster) create(d *Deployment) *Pod {
	if d.created++; d.Policy != "" {
		return k.createMember(d, d.created-1)
	}
	pod := &Pod{Name: d.Name + "-" + strconv.Itoa(d.created), version: d.version, since: k.world.Now()}
	d.pods = append(d.pods, pod)
	return pod
}

func (k *Cluster) scheduleAll(d *Deployment) {
	for _, pod := range d.pods {
		if pod.machine == "" {
			k.schedule(pod)
		}
	}
}

// schedule gives a pod to the machine with the fewest pods.
func (k *Cluster) schedule(pod *Pod) {
	load := map[string]int{}
	for _, d := range k.deployments {
		for _, other := range d.pods {
			load[other.machine]++
		}
	}
	best := (*machine)(nil)
	for _, m := range k.machines {
		if !m.lost && !m.drained && (best == nil || load[m.name] < load[best.name]) {
			best = m
		}
	}
	if best != nil {
		pod.machine = best.name
	}
}

// control is the program of the control plane.
func (k *Cluster) control(p *sim.Proc) {
	p.Show(func() []sim.Field {
		return kit.Fields("machines", len(slices.DeleteFunc(slices.Clone(k.machines), func(m *machine) bool { return m.lost })))
	})
	for _, m := range k.machines {
		m.heard = p.Elapsed()
	}
	p.Serve(func(p *sim.Proc, request sim.Message) (any, error) {
		if report, ok := request.Body.(Report); ok {
			return k.hear(p, report), nil
		}
		return nil, sim.ErrRefused
	})
	const autoscale = 15 * time.Second
	for last := p.Elapsed(); ; p.Sleep(k.Sync) {
		k.watchMachines(p)
		for _, d := range k.deployments {
			if d.Most > 0 && p.Elapsed()-last >= autoscale {
				k.autoscale(p, d)
			}
			k.reconcile(p, d)
			k.trackProgress(d)
		}
		if p.Elapsed()-last >= autoscale {
			last += autoscale
		}
		if !k.isCutOff(p) {
			k.publish()
		}
	}
}

// hear takes the report of a machine, and answers which pods it should run.
func (k *Cluster) hear(p *sim.Proc, r Report) Orders {
	m := k.machine(r.Machine)
	if m.heard = p.Elapsed(); m.lost {
		m.lost = false
		k.tell(p, "hears from "+m.name+" again")
	}
	o := Orders{View: k.View}
	for _, d := range k.deployments {
		d.pods = slices.DeleteFunc(d.pods, func(pod *Pod) bool {
			runs := slices.ContainsFunc(r.Pods, func(s Status) bool { return s.Pod == pod.Name })
			isFree := pod.leaving && pod.machine == r.Machine && !runs
			if isFree {
				pod.bury(k.world.Lookup(pod.Name))
			}
			return isFree
		})
		for _, pod := range d.pods {
			if pod.machine != r.Machine || pod.leaving {
				continue
			}
			o.Pods = append(o.Pods, pod.Name)
			k.report(pod)
			for _, s := range r.Pods {
				if s.Pod == pod.Name && s.Ready != pod.ready {
					pod.ready, pod.since = s.Ready, p.World().Now()
				}
			}
		}
	}
	return o
}

// reconcile takes the next step towards the number and the version of pods that a deployment should have.
func (k *Cluster) reconcile(p *sim.Proc, d *Deployment) {
	k.evict(d)
	if d.next > d.version {
		d.version = d.next
		k.tell(p, "begins a rolling update of "+d.Name)
	}
	if d.Policy != "" {
		k.order(p, d)
		k.scheduleAll(d)
		return
	}
	beyond, missing := Limits(d.Surge, d.Unavailable, d.Replicas)
	most, least := d.Replicas+beyond, d.Replicas-missing
	if k.RoundsUp {
		missing++
	}
	var updated, old Count
	for _, pod := range d.pods {
		count := &old
		if pod.version == d.version {
			count = &updated
		}
		if k.StaleCache && k.world.Now()-pod.since < 2*k.Sync && !pod.ready {
			continue
		}
		count.All++
		if k.proven(d, pod) {
			count.Available++
		}
	}
	create, remove := Rollout(d.Replicas, beyond, missing, updated, old)
	lost := k.remove(d, remove, func(pod *Pod) bool { return pod.version != d.version })
	k.remove(d, updated.All-d.Replicas, func(pod *Pod) bool { return pod.version == d.version })
	for range create {
		k.create(d)
	}
	k.scheduleAll(d)
	if create > 0 || lost > 0 {
		p.Chance("rolling-update")
	}
	switch left := updated.Available + old.Available - lost; {
	case k.Excess.Verdict != checker.OK:
	case create > 0 && len(d.pods) > most:
		k.Excess = scenarios.Violated("%s creates pods until there are %d of %s, expected at most %d", ControlPlane, len(d.pods), d.Name, most)
		k.Excess.Event = p.World().Events()
	case lost > 0 && left < least:
		k.Excess = scenarios.Violated("%s deletes pods until only %d of %s are available, expected at least %d", ControlPlane, left, d.Name, least)
		k.Excess.Event = p.World().Events()
	}
}

// remove deletes n pods: first those that are not available, then the newest. It returns how many of the
// deleted pods were available.
func (k *Cluster) remove(d *Deployment, n int, from func(pod *Pod) bool) (lost int) {
	for _, available := range []bool{false, true} {
		for i := len(d.pods) - 1; i >= 0 && n > 0; i-- {
			if pod := d.pods[i]; from(pod) && k.proven(d, pod) == available {
				d.pods = slices.Delete(d.pods, i, i+1)
				d.retire(pod)
				if n--; available {
					lost++
				}
			}
		}
	}
	return lost
}

// Nodes returns the names of the nodes that a cluster adds besides its pods.
func Nodes(c Config) []string {
	names := []string{ControlPlane}
	for i := range c.Machines {
		names = append(names, "kubelet-"+strconv.Itoa(i+1))
	}
	return names
}
