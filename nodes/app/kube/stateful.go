package kube

import (
	"slices"
	"strconv"

	"github.com/orrery-sim/orrery/sim"
)

// StatefulSet makes a deployment one whose pods keep their names and their disks.
type StatefulSet struct {
	Policy    string // "ordered" or "parallel", as Kubernetes' podManagementPolicy; "" is a normal deployment
	First     int    // number of the first pod
	Partition int    // a rolling update leaves out this number of pods

	members []*Pod // by their number, whether they exist or not
	stable  int    // the version of the pods that a rolling update leaves out
}

// order takes the next step of a StatefulSet. The rules are in stateful_set_control.go: with "ordered", a pod starts when
// all before it are ready, and stops when all after it have stopped. An update goes from the last pod to the first.
func (k *Cluster) order(p *sim.Proc, d *Deployment) {
	ordered := d.Policy == "ordered"
	for i := range d.Replicas {
		pod := d.member(i)
		if !slices.Contains(d.pods, pod) {
			k.createMember(d, i)
		}
		if ordered && !k.proven(d, pod) {
			return
		}
	}
	var extra []*Pod
	for _, pod := range d.members[d.Replicas:] {
		if slices.Contains(d.pods, pod) {
			extra = append(extra, pod)
		}
	}
	for i, pod := range slices.Backward(extra) {
		sick := slices.ContainsFunc(extra[:i], func(pod *Pod) bool { return !k.available(pod) })
		if ordered && (pod.leaving || sick && !k.available(pod)) {
			return
		}
		if k.delete(d, func(other *Pod) bool { return other == pod }); ordered {
			return
		}
	}
	for i := d.Replicas - 1; i >= d.Partition; i-- {
		pod := d.member(i)
		if pod.version != d.version && !pod.leaving {
			k.tell(p, "updates "+pod.Name)
			k.delete(d, func(other *Pod) bool { return other == pod })
		}
		if !k.proven(d, pod) {
			return
		}
	}
	if d.Partition == 0 {
		d.stable = d.version
	}
}

// member returns the pod with a number.
func (d *Deployment) member(i int) *Pod {
	for n := len(d.members); n <= i; n++ {
		d.members = append(d.members, &Pod{Name: d.Name + "-" + strconv.Itoa(d.First+n)})
	}
	return d.members[i]
}

// createMember creates the pod with a number, perhaps again.
func (k *Cluster) createMember(d *Deployment, i int) *Pod {
	pod := d.member(i)
	version := d.version
	if i < d.Partition {
		version = d.stable
	}
	*pod = Pod{Name: pod.Name, version: version, since: k.world.Now(), host: pod.host, seal: pod.seal}
	d.pods = append(d.pods, pod)
	return pod
}
