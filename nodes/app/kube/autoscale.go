package kube

import (
	"fmt"
	"slices"
	"time"

	"github.com/orrery-sim/orrery/internal/importer/podspec"
	"github.com/orrery-sim/orrery/sim"
)

// This file follows reconcileAutoscaler in pkg/controller/podautoscaler/horizontal.go.

// autoscaler is the memory of a HorizontalPodAutoscaler.
type autoscaler struct {
	up, down direction
	advice   []record // the replicas that the load asked for, latest last
	changes  []record // pods that it has added or, if negative, removed
	looked   time.Duration

	current, desired int // its status: the replicas before and after its last look
}

// record is a number of pods at a time.
type record struct {
	at   time.Duration
	pods int
}

// direction is the behavior of an autoscaler upwards or downwards, with the defaults of the cluster.
type direction struct {
	podspec.Scaling
	isUp   bool
	window time.Duration
}

// newAutoscaler completes the behavior of a deployment. By default, each look may add 4 pods or double them, or remove all.
func (k *Cluster) newAutoscaler(d *Deployment) autoscaler {
	all := podspec.Policy{N: 100, Unit: podspec.Percent}
	a := autoscaler{
		up: direction{d.Spec.ScaleUp, true, 0}, down: direction{d.Spec.ScaleDown, false, k.Window},
		current: d.Replicas, desired: d.Replicas,
	}
	if !a.up.IsStated() {
		a.up.Policies = []podspec.Policy{{N: 4}, all}
	}
	if !a.down.IsStated() {
		a.down.Policies = []podspec.Policy{all}
	}
	for _, way := range []*direction{&a.up, &a.down} {
		if way.Window != nil {
			way.window = *way.Window
		}
	}
	if d.hasBehavior() {
		a.advice = []record{{0, d.Replicas}} // recordInitialRecommendation
	}
	return a
}

// hasBehavior reports whether the deployment has scaling rules of its own. Its autoscaler then begins as one that was just
// applied, and sees all CPU time of a pod, not only that of finished requests.
func (d *Deployment) hasBehavior() bool {
	return d.Spec.ScaleUp.IsStated() || d.Spec.ScaleDown.IsStated()
}

// autoscale changes the number of replicas as the HorizontalPodAutoscaler does.
func (k *Cluster) autoscale(p *sim.Proc, d *Deployment) {
	a, now := &d.autoscaler, k.world.Now()
	a.current = d.Replicas
	wanted, err := Scale(d.Replicas, k.samples(d), d.Target)
	if err != nil {
		return
	}
	a.advice = append(since(a.advice, now-max(a.up.window, a.down.window)), record{now, wanted})
	next := wanted
	if !k.ForgetsPeak {
		next = a.stabilize(now, d.Replicas)
	}
	if !k.IgnoresPolicies {
		next = a.limit(now, d.Replicas, next)
	}
	next = min(max(next, d.Least), d.Most)
	k.judgeScaling(p, d, wanted, next)
	if a.desired = next; next != d.Replicas {
		k.tell(p, fmt.Sprintf("scales %s from %d to %d pods", d.Name, d.Replicas, next))
		a.changes = append(a.changes, record{now, next - d.Replicas})
		d.Replicas = next
	}
}

// samples returns the usage of each pod since the last look.
func (k *Cluster) samples(d *Deployment) (samples []Sample) {
	const settled = 30 * time.Second // after a start, its usage says little
	now := k.world.Now()
	for _, pod := range d.pods {
		busy := d.Busy(pod.Name)
		if n := k.world.Lookup(pod.Name); n != nil && d.hasBehavior() {
			busy, _ = n.CPUTime()
		}
		s := Sample{Request: d.Request, Unready: !pod.ready || now-pod.since < settled}
		s.Usage = int((busy - pod.busy) * 1000 / max(1, now-d.autoscaler.looked))
		pod.busy = busy
		samples = append(samples, s)
	}
	d.autoscaler.looked = now
	return samples
}

// since returns the records from a time on.
func since(records []record, from time.Duration) []record {
	if i := slices.IndexFunc(records, func(r record) bool { return r.at >= from }); i >= 0 {
		return records[i:]
	}
	return nil
}

// stabilize raises the replicas to the lowest advice in the upward window, and lowers them to the highest in the other.
func (a *autoscaler) stabilize(now time.Duration, replicas int) int {
	byPods := func(x, y record) int { return x.pods - y.pods }
	least := slices.MinFunc(since(a.advice, now-a.up.window), byPods)
	most := slices.MaxFunc(since(a.advice, now-a.down.window), byPods)
	return min(max(replicas, least.pods), most.pods)
}

// limit returns how far the policies let the replicas go towards a number.
func (a *autoscaler) limit(now time.Duration, replicas, wanted int) int {
	way, sign := a.up, 1
	if wanted < replicas {
		way, sign = a.down, -1
	}
	if way.Never {
		return replicas
	}
	var steps []int
	for _, policy := range way.Policies {
		start := replicas
		for _, change := range since(a.changes, now-policy.Period+1) {
			start -= change.pods
		}
		steps = append(steps, max(0, sign*(policy.Bound(start, way.isUp)-replicas)))
	}
	step := slices.Max(steps)
	if way.All {
		step = slices.Min(steps)
	}
	return replicas + sign*min(step, sign*(wanted-replicas))
}

// Apply sets the replicas of a deployment back to their initial number, as kubectl apply does if the manifest has replicas.
func (k *Cluster) Apply(deployment string) {
	for _, d := range k.deployments {
		if d.Name == deployment {
			d.Replicas = d.declared
		}
	}
}
