package scrape

import (
	"strconv"

	"github.com/orrery-sim/orrery/internal/base/inventory"
)

// kubeNames are the metrics of kube-state-metrics that follow from the inventory, besides the restarts.
var kubeNames = []string{
	"kube_pod_info", "kube_pod_owner", "kube_pod_status_phase", "kube_pod_status_ready", "kube_pod_status_scheduled", "kube_pod_status_reason",
	"kube_pod_container_status_ready", "kube_pod_container_status_running", "kube_pod_container_status_terminated",
	"kube_pod_container_status_waiting", "kube_pod_container_status_waiting_reason", "kube_pod_container_resource_requests",
	"kube_pod_container_resource_limits", "kube_pod_container_status_last_terminated_reason",

	"kube_replicaset_owner", "kube_deployment_spec_replicas", "kube_deployment_spec_paused",
	"kube_deployment_status_replicas", "kube_deployment_status_replicas_ready", "kube_deployment_status_replicas_available",
	"kube_deployment_status_replicas_unavailable", "kube_deployment_status_replicas_updated", "kube_deployment_status_condition",
	"kube_deployment_metadata_generation", "kube_deployment_status_observed_generation",

	"kube_statefulset_replicas", "kube_statefulset_status_replicas", "kube_statefulset_status_replicas_ready",
	"kube_statefulset_status_replicas_available", "kube_statefulset_status_replicas_current", "kube_statefulset_status_replicas_updated",
	"kube_statefulset_status_current_revision", "kube_statefulset_status_update_revision",
	"kube_statefulset_metadata_generation", "kube_statefulset_status_observed_generation",

	"kube_horizontalpodautoscaler_spec_min_replicas", "kube_horizontalpodautoscaler_spec_max_replicas",
	"kube_horizontalpodautoscaler_status_current_replicas", "kube_horizontalpodautoscaler_status_desired_replicas",

	"kube_poddisruptionbudget_status_current_healthy", "kube_poddisruptionbudget_status_desired_healthy",
	"kube_poddisruptionbudget_status_expected_pods", "kube_poddisruptionbudget_status_pod_disruptions_allowed",

	"kube_node_info", "kube_node_status_condition", "kube_node_spec_unschedulable", "kube_node_spec_taint",
}

// The metrics of cAdvisor. It counts periods only for containers with a CPU limit.
const (
	cpuUsage         = "container_cpu_usage_seconds_total"
	cpuPeriods       = "container_cpu_cfs_periods_total"
	throttledPeriods = "container_cpu_cfs_throttled_periods_total"
)

var containerNames = []string{cpuUsage, cpuPeriods, throttledPeriods}

// objects writes the series of one snapshot of Kubernetes, which lasts for some scrapes.
type objects struct {
	*exporter
	from, to int
	labels   []string // of the object that is being written
}

func (s *Scraper) readKubernetes(r *Result) {
	if s.clusters == nil {
		return
	}
	e := r.exporter(s.every, append([]string{restarts}, kubeNames...), "key")
	e.allow("reason", "ContainerCreating", "CrashLoopBackOff", string(inventory.Error), string(inventory.OOMKilled))
	e.allow("effect", "NoSchedule", "NoExecute")
	e.allow("owner_kind", "ReplicaSet", "StatefulSet", "Deployment")
	e.allow("condition", "Available", "Progressing")
	for i, c := range s.clusters {
		o := objects{exporter: e, from: c.from, to: s.ticks}
		if i+1 < len(s.clusters) {
			o.to = s.clusters[i+1].from
		}
		for _, m := range c.Machines {
			o.of("node", m.Name).machine(m)
		}
		for _, w := range c.Workloads {
			o.of("namespace", r.namespace(w.Name)).workload(w, c.Pods)
		}
	}
	s.readContainers(r)
}

// of returns the writer of an object with more labels.
func (o objects) of(labels ...string) objects {
	o.labels = append(o.labels[:len(o.labels):len(o.labels)], labels...)
	return o
}

func (o objects) set(name string, value float64, labels ...string) {
	s := o.series(name, name == restarts, []string{"job", "kube-state-metrics"}, o.labels, labels)
	for tick := o.from; s != nil && tick < o.to; tick++ {
		s.put(tick, 1, value)
	}
}

func (o objects) count(name string, value int) { o.set(name, float64(value)) }

// choice writes one series for each value of a label, with a 1 for the chosen one.
func (o objects) choice(name, label, chosen string, values ...string) {
	for _, v := range values {
		o.set(name, number(v == chosen), label, v)
	}
}

func (o objects) condition(name, label, state string) {
	o.choice(name, label, state, "true", "false", "unknown")
}

func (o objects) machine(m inventory.Machine) {
	ready := "true"
	if m.Lost {
		ready = "unknown"
		o.set("kube_node_spec_taint", 1, "key", "node.kubernetes.io/unreachable", "effect", "NoSchedule")
		o.set("kube_node_spec_taint", 1, "key", "node.kubernetes.io/unreachable", "effect", "NoExecute")
	}
	if m.Drained {
		o.set("kube_node_spec_taint", 1, "key", "node.kubernetes.io/unschedulable", "effect", "NoSchedule")
	}
	o.set("kube_node_info", 1)
	o.set("kube_node_spec_unschedulable", number(m.Drained))
	o.of("condition", "Ready").condition("kube_node_status_condition", "status", ready)
}

// counts are the numbers of a workload's pods.
type counts struct{ all, ready, updated, current int }

// revision names a version of a workload, and so its ReplicaSet.
func revision(w inventory.Workload, version int) string {
	return w.Name + "-v" + strconv.Itoa(version+1)
}

func (o objects) workload(w inventory.Workload, pods []inventory.Pod) {
	var n counts
	for _, p := range pods {
		if p.Workload != w.Name {
			continue
		}
		o.of("pod", p.Name).pod(w, p)
		if !w.Stateful {
			o.set("kube_replicaset_owner", 1, "replicaset", revision(w, p.Version), "owner_kind", "Deployment", "owner_name", w.Name)
		}
		if p.Leaving && !w.Stateful {
			continue // a ReplicaSet does not count it
		}
		n.all++
		n.ready += int(number(p.Ready))
		n.updated += int(number(p.Version == w.Updated && !p.Leaving))
		n.current += int(number(p.Version == w.Current && !p.Leaving))
	}
	if w.Stateful {
		o.of("statefulset", w.Name).statefulSet(w, n)
	} else {
		o.of("deployment", w.Name).deployment(w, n)
	}
	if scaler := o.of("horizontalpodautoscaler", w.Name); w.Most > 0 {
		scaler.count("kube_horizontalpodautoscaler_spec_min_replicas", w.Least)
		scaler.count("kube_horizontalpodautoscaler_spec_max_replicas", w.Most)
		scaler.count("kube_horizontalpodautoscaler_status_current_replicas", w.ScaledFrom)
		scaler.count("kube_horizontalpodautoscaler_status_desired_replicas", w.ScaledTo)
	}
	if budget := o.of("poddisruptionbudget", w.Name); w.Budgeted {
		budget.count("kube_poddisruptionbudget_status_current_healthy", n.ready)
		budget.count("kube_poddisruptionbudget_status_desired_healthy", w.Healthy)
		budget.count("kube_poddisruptionbudget_status_expected_pods", w.Replicas)
		budget.count("kube_poddisruptionbudget_status_pod_disruptions_allowed", max(0, n.ready-w.Healthy))
	}
}

func (o objects) deployment(w inventory.Workload, n counts) {
	o.count("kube_deployment_spec_replicas", w.Replicas)
	o.count("kube_deployment_spec_paused", 0)
	o.count("kube_deployment_status_replicas", n.all)
	o.count("kube_deployment_status_replicas_ready", n.ready)
	o.count("kube_deployment_status_replicas_available", n.ready)
	o.count("kube_deployment_status_replicas_unavailable", n.all-n.ready)
	o.count("kube_deployment_status_replicas_updated", n.updated)
	o.count("kube_deployment_metadata_generation", w.Wanted+1)
	o.count("kube_deployment_status_observed_generation", w.Updated+1)
	o.of("condition", "Available").condition("kube_deployment_status_condition", "status", strconv.FormatBool(n.ready >= w.LeastAvailable))
	o.of("condition", "Progressing").condition("kube_deployment_status_condition", "status", strconv.FormatBool(!w.Stuck))
}

func (o objects) statefulSet(w inventory.Workload, n counts) {
	o.count("kube_statefulset_replicas", w.Replicas)
	o.count("kube_statefulset_status_replicas", n.all)
	o.count("kube_statefulset_status_replicas_ready", n.ready)
	o.count("kube_statefulset_status_replicas_available", n.ready)
	o.count("kube_statefulset_status_replicas_current", n.current)
	o.count("kube_statefulset_status_replicas_updated", n.updated)
	o.count("kube_statefulset_metadata_generation", w.Wanted+1)
	o.count("kube_statefulset_status_observed_generation", w.Updated+1)
	o.set("kube_statefulset_status_current_revision", 1, "revision", revision(w, w.Current))
	o.set("kube_statefulset_status_update_revision", 1, "revision", revision(w, w.Updated))
}

func (o objects) pod(w inventory.Workload, p inventory.Pod) {
	kind, owner, phase := "ReplicaSet", revision(w, p.Version), "Running"
	if w.Stateful {
		kind, owner = "StatefulSet", w.Name
	}
	if p.Phase == inventory.Creating {
		phase = "Pending"
	}
	o.set("kube_pod_info", 1, "node", p.Machine, "created_by_kind", kind, "created_by_name", owner)
	o.set("kube_pod_owner", 1, "owner_kind", kind, "owner_name", owner, "owner_is_controller", "true")
	o.choice("kube_pod_status_phase", "phase", phase, "Pending", "Running", "Succeeded", "Failed", "Unknown")
	o.set("kube_pod_status_reason", 0, "reason", "SchedulingGated")
	o.condition("kube_pod_status_ready", "condition", strconv.FormatBool(p.Ready))
	o.condition("kube_pod_status_scheduled", "condition", strconv.FormatBool(p.Machine != ""))
	c := o.of("container", w.Name)
	c.set("kube_pod_container_resource_requests", float64(w.Request)/1000, "node", p.Machine, "resource", "cpu", "unit", "core")
	if w.CPULimit > 0 {
		c.set("kube_pod_container_resource_limits", float64(w.CPULimit)/1000, "node", p.Machine, "resource", "cpu", "unit", "core")
	}
	if w.MemoryLimit > 0 {
		c.set("kube_pod_container_resource_limits", float64(w.MemoryLimit), "node", p.Machine, "resource", "memory", "unit", "byte")
	}
	if p.Machine == "" {
		return // no kubelet reports on its container
	}
	waits := map[inventory.Phase]string{inventory.Creating: "ContainerCreating", inventory.BackingOff: "CrashLoopBackOff"}[p.Phase]
	if waits != "" {
		c.set("kube_pod_container_status_waiting_reason", 1, "reason", waits)
	}
	c.set("kube_pod_container_status_waiting", number(waits != ""))
	c.set("kube_pod_container_status_running", number(p.Phase == inventory.Running))
	c.set("kube_pod_container_status_terminated", number(p.Phase == inventory.Ended))
	c.set("kube_pod_container_status_ready", number(p.Ready))
	c.count(restarts, p.Restarts)
	if p.LastEnd != "" {
		c.set("kube_pod_container_status_last_terminated_reason", 1, "reason", string(p.LastEnd))
	}
}

// readContainers adds the CPU time of running containers, which the kubelet of their machine serves.
func (s *Scraper) readContainers(r *Result) {
	e := r.exporter(s.every, containerNames)
	for _, t := range s.order {
		var cpu, periods, throttled *Series
		machine, service := "", s.about.Resource(t.name).Service
		for i, l := range t.looks {
			if !t.pod || !l.listed || !l.hosted || !l.running {
				continue
			}
			if l.machine != machine {
				machine = l.machine
				labels := []string{
					"job", "kubelet", "metrics_path", "/metrics/cadvisor", "instance", machine, "node", machine,
					"namespace", r.namespace(service), "pod", t.name, "container", service, "image", service,
				}
				if cpu = e.series(cpuUsage, true, labels, []string{"cpu", "total"}); r.workloads[service].CPULimit > 0 {
					periods, throttled = e.series(cpuPeriods, true, labels), e.series(throttledPeriods, true, labels)
				}
			}
			cpu.put(t.first+i, l.boot, l.cpu.Seconds())
			periods.put(t.first+i, l.boot, float64(l.periods))
			throttled.put(t.first+i, l.boot, float64(l.throttled))
		}
	}
}
