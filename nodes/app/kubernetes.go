package app

import (
	"slices"
	"strconv"
	"time"

	"github.com/orrery-sim/orrery/internal/importer/podspec"
	"github.com/orrery-sim/orrery/nodes/app/kube"
	"github.com/orrery-sim/orrery/nodes/kit"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/sim"
)

// pods is a service whose replicas are pods.
type pods struct {
	*run
	*deployed
}

// Added implements kube.Program.
func (s pods) Added(pod string) {
	s.add(pod)
	if s.kube != nil { // else the cluster is not complete yet
		s.cluster.SetServers(s.servers())
	}
}

// Removed is called when a pod is deleted for good. Faults no longer choose it.
func (s pods) Removed(pod string) {
	s.removed[pod] = true
	s.cluster.SetServers(s.servers())
}

// Boot implements kube.Program.
func (s pods) Boot(p *sim.Proc) {
	p.Node().SetCores(s.Cores)
	s.boot(s.deployed)(p)
}

// Ready implements kube.Program.
func (s pods) Ready(p *sim.Proc, pod string) bool {
	_, err := sim.Call[Answer](p, pod, Probe{}, s.Timeout)
	return err == nil
}

// httpProbe is a probe of the kubelet.
type httpProbe struct{}

// TraceName returns the name that health checks have.
func (httpProbe) TraceName() string { return "Probe" }

// Answers reports whether a pod passes a probe in time.
func (s pods) Answers(p *sim.Proc, pod string, timeout time.Duration) bool {
	_, err := sim.Call[any](p, pod, httpProbe{}, timeout)
	return err == nil
}

// answerProbe waits for a core like any request, so the probes of an overloaded pod time out.
func (s *server) answerProbe(p *sim.Proc) error {
	p.Work(0)
	return s.checkHealth(p)
}

// Busy implements kube.Program.
func (s pods) Busy(pod string) time.Duration {
	for i, name := range s.names {
		if name == pod {
			return s.used[i]
		}
	}
	return 0
}

// servers are the pods of a store, which its system has added to the world. They are ready when they run.
type servers struct{ pods }

// Ready implements kube.Program.
func (s servers) Ready(_ *sim.Proc, pod string) bool { return s.cluster.World().Lookup(pod).Up() }

func (a *app) kubeConfig(knobs scenarios.Values) kube.Config {
	own := scenarios.Values{}
	for _, k := range kubeKnobs {
		own[k.Name] = knobs["kubernetes."+k.Name]
	}
	return kit.Settings[kube.Config](own)
}

func (r *run) placeKube() {
	var list []*kube.Deployment
	for _, s := range r.services {
		d := &kube.Deployment{
			Program: pods{r, s}, Name: s.name, Replicas: s.Replicas, Surge: s.Surge, Unavailable: s.Unavailable, Disruption: s.Disruption, Starts: s.Starts,
			Request: s.Request, Least: s.Scale.least, Most: s.Scale.most, Target: s.Scale.target,
		}
		d.Spec = s.podSpec()
		if d.StatefulSet = (kube.StatefulSet{Policy: s.Stateful, Partition: s.Partition}); s.Stateful == "no" {
			d.Policy = ""
		}
		if s.store != nil {
			d.Program, d.StatefulSet, d.Starts = servers{pods{r, s}}, kube.StatefulSet{Policy: "ordered", First: 1}, 3*time.Second
			d.Disruption = kube.Amount{N: 1}
			d.Spec = podspec.Spec{Labels: s.labels}
		}
		list = append(list, d)
	}
	m := kube.Mutants{StaleCache: r.StaleCache, RoundsUp: r.RoundsUp, ForgetsPod: r.ForgetsPod}
	m.ForgetsPeak, m.IgnoresPolicies = r.ForgetsPeak, r.IgnoresPolicies
	r.kube = kube.Place(r.cluster.World(), r.kubeConfig(r.cluster.Values), m, list, r.cluster.Milestone)
}

func (s *deployed) podSpec() podspec.Spec {
	return podspec.Spec{
		Labels: s.labels, Readiness: s.Readiness, Liveness: s.Liveness, Startup: s.Startup, WarmUp: s.WarmUp, MinReady: s.MinReady,
		Termination: &podspec.Termination{PreStop: s.PreStop, Grace: s.GracePeriod},
		CPULimit:    s.CPULimit, Memory: s.Memory, MemoryLimit: s.MemoryLimit, ScaleUp: s.ScaleUp, ScaleDown: s.ScaleDown,
	}
}

// replicas returns the names of a service's replicas that exist now.
func (r *run) replicas(s *service) []string {
	if r.kube == nil || s.store != nil {
		return r.services[s.index].names
	}
	return r.kube.Pods(s.name)
}

// started leaves out the pods that have no node yet, so that faults cannot choose them.
func started(c *scenarios.Cluster, names []string) []string {
	return slices.DeleteFunc(slices.Clone(names), func(name string) bool { return c.World().Lookup(name) == nil })
}

// servers returns the names of all nodes that exist now.
func (r *run) servers() (names []string) {
	for _, s := range r.services {
		names = append(names, slices.DeleteFunc(slices.Clone(s.names), func(name string) bool { return s.removed[name] })...)
		if counter := s.counter(s.name); counter != "" {
			names = append(names, counter)
		}
	}
	if r.usesTLS() {
		names = append(names, authority)
	}
	return append(names, kube.Nodes(r.kube.Config)...)
}

// addKube adds what Kubernetes brings to an application.
func (a *app) addKube(s *scenarios.System) {
	for i := range kit.Settings[kube.Config](a.kube).Machines {
		s.Roles = append(s.Roles, scenarios.Role{
			Name: "machine-" + strconv.Itoa(i+1), Help: "a machine of Kubernetes: its kubelet and its pods",
			Find: func(c *scenarios.Cluster) []string { return started(c, of(c).kube.On(i)) },
		})
	}
	deploy := func(broken bool) func(c *scenarios.Cluster, p *sim.Proc) {
		return func(c *scenarios.Cluster, p *sim.Proc) { of(c).kube.Deploy(p.Node().Label("service"), broken) }
	}
	s.Commands = append(s.Commands, []scenarios.Command{
		{Name: "deploy", Help: "begins a rolling update of the pod's deployment", Run: deploy(false)},
		{Name: "drain", Help: "moves the pods of this kubelet's machine to others", Run: func(c *scenarios.Cluster, p *sim.Proc) {
			of(c).kube.Drain(p.Node().Name())
		}},
		{Name: "deploy-broken", Help: "begins a rolling update to a version that crashes when it starts", Run: deploy(true)},
		{Name: "apply", Help: "sets the replicas back to those of the file, as kubectl apply does", Run: func(c *scenarios.Cluster, p *sim.Proc) {
			of(c).kube.Apply(p.Node().Label(podspec.LabelService))
		}},
	}...)
	s.Checks = append(s.Checks, scenarios.Check{
		Name: "rolling-update", Claim: "Kubernetes keeps within the limits of a rolling update",
		Chance: "step that created or deleted pods",
		Judge:  func(r *scenarios.Run) scenarios.Result { return of(r.Cluster).kube.Excess },
	}, scenarios.Check{
		Name: "stable-names", Claim: "a pod with a stable name starts only when the one before it has stopped",
		Chance:  "start of a pod under an old name",
		Applies: anyService(func(s *deployed) bool { return s.store != nil || s.Stateful != "no" }),
		Judge:   func(r *scenarios.Run) scenarios.Result { return of(r.Cluster).kube.Twin },
	}, scenarios.Check{
		Name: "autoscaling", Claim: "an autoscaler follows the load, within its limits, windows and policies",
		Chance: "look at a load that asked for other replicas", Added: true,
		Applies: anyService(func(s *deployed) bool { return s.Scale.most > 0 }),
		Judge:   func(r *scenarios.Run) scenarios.Result { return of(r.Cluster).kube.Scaling },
	})
}
