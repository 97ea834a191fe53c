package importer

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/orrery-sim/orrery/internal/podspec"
	"github.com/orrery-sim/orrery/internal/textfile/yamlfile"
)

// object is what matters here of any object of Kubernetes.
type object struct {
	APIVersion string `yaml:"apiVersion"`
	Kind       string
	Metadata   struct {
		Name        string
		Namespace   string
		Labels      map[string]string
		Annotations map[string]string
	}
	Spec struct {
		Replicas *int
		Selector yaml.Node
		Type     string
		Template struct {
			Metadata struct{ Labels map[string]string }
			Spec     struct {
				Containers []container
				Account    string `yaml:"serviceAccountName"`
			}
		}
		Strategy struct {
			Type          string
			RollingUpdate struct {
				Surge       string `yaml:"maxSurge"`
				Unavailable string `yaml:"maxUnavailable"`
			} `yaml:"rollingUpdate"`
		}

		Policy string `yaml:"podManagementPolicy"` // of a StatefulSet
		Update struct {
			Type          string
			RollingUpdate struct{ Partition int } `yaml:"rollingUpdate"`
		} `yaml:"updateStrategy"`

		Target struct{ Name string } `yaml:"scaleTargetRef"`
		Least  *int                  `yaml:"minReplicas"`
		Most   int                   `yaml:"maxReplicas"`
		CPU    int                   `yaml:"targetCPUUtilizationPercentage"`
		Metric []struct {
			Resource struct {
				Name   string
				Target struct {
					Average int `yaml:"averageUtilization"`
				}
			}
		} `yaml:"metrics"`

		MinAvailable   string `yaml:"minAvailable"` // of a disruption budget
		MaxUnavailable string `yaml:"maxUnavailable"`

		Backend backend `yaml:"defaultBackend"`
		Rules   []struct {
			Host string
			HTTP struct {
				Paths []struct {
					Path    string
					Backend backend
				}
			} `yaml:"http"`
		}
	}
}

type backend struct {
	Service struct{ Name string }
	Old     string `yaml:"serviceName"`
}

type container struct {
	Image         string
	Command, Args []string
	Env           []containerVariable
	EnvFrom       []struct {
		Prefix    string
		ConfigMap struct{ Name string } `yaml:"configMapRef"`
	} `yaml:"envFrom"`
	Resources struct {
		Requests, Limits struct{ CPU string }
	}
}

type containerVariable struct {
	Name, Value string
	From        struct {
		ConfigMap struct{ Name, Key string } `yaml:"configMapKeyRef"`
	} `yaml:"valueFrom"`
}

// object reads an object of Kubernetes.
func (d *draft) object(o *object, n *yaml.Node) error {
	o.Metadata.Name = printable(o.Metadata.Name)
	name := serviceName(o.Metadata.Name)
	switch o.Kind {
	case "Deployment", "StatefulSet", "ReplicaSet", "ReplicationController", "DaemonSet", "Pod":
		d.workload(d.claim(name, o.Metadata.Namespace), o, n)
	case "ConfigMap":
		return d.readConfigMap(o, n)
	case "Service":
		name = d.claim(name, o.Metadata.Namespace)
		d.later = slices.Insert(d.later, 0, func() { d.service(o, name) }) // others use its name
	case "Ingress":
		d.later = append(d.later, func() { d.ingress(o) })
	case "PodDisruptionBudget":
		d.later = append(d.later, func() { d.budget(o, n) })
	case "HorizontalPodAutoscaler":
		d.later = append(d.later, func() { d.autoscaler(o, n) })
	default:
		isKnown, err := d.istio(o, n)
		if err != nil {
			return err
		}
		if isKnown && d.inNamespace(name, o.Metadata.Namespace) != name && d.owners[name] != "" {
			d.leave(n.Line, "the namespace of %s %s: it applies to the first service with its name", o.Kind, o.Metadata.Name)
		}
		if !isKnown && !strings.HasPrefix(o.APIVersion, "chaos-mesh.org/") {
			d.omit(n.Line, o.Kind)
		}
	}
	return nil
}

// ingress reads who gets the requests from outside. One for a canary release gets a part of those for the same path.
func (d *draft) ingress(o *object) {
	weight, _ := strconv.Atoi(o.Metadata.Annotations["nginx.ingress.kubernetes.io/canary-weight"])
	enter := func(path string, b backend) {
		w := d.way(d.inNamespace(serviceName(cmp.Or(b.Service.Name, b.Old)), o.Metadata.Namespace))
		if w == nil {
			return
		}
		part, main := float64(weight)/100, d.paths[path]
		if part > 0 && main != nil {
			d.enter(main, 1-part, "")
		} else {
			d.paths[path], part = w, 1
		}
		d.enter(w, part, ", through the ingress "+o.Metadata.Name)
	}
	for _, rule := range o.Spec.Rules {
		for _, path := range rule.HTTP.Paths {
			enter(rule.Host+path.Path, path.Backend)
		}
	}
	enter("", o.Spec.Backend)
}

// enter notes that users get to the units on a way, or a part of them does.
func (d *draft) enter(w *way, part float64, why string) {
	for _, s := range w.to {
		s.unit.part = float64(s.part * part)
		d.entries[s.unit.name] = cmp.Or(why, d.entries[s.unit.name])
	}
}

// workload reads an object that runs containers.
func (d *draft) workload(name string, o *object, n *yaml.Node) {
	d.kubernetes = true
	if telemetry.MatchString(name) {
		d.leave(n.Line, "%s: telemetry", name)
		return
	}
	pod := yamlfile.Field(yamlfile.Field(yamlfile.Field(n, "spec"), "template"), "spec")
	d.omitKeys(pod, "initContainers", "affinity", "nodeSelector", "tolerations", "topologySpreadConstraints", "priorityClassName", "terminationGracePeriodSeconds")
	if list := yamlfile.Field(pod, "containers"); list != nil && len(list.Content) > 0 {
		d.omitKeys(list.Content[0], "livenessProbe", "startupProbe", "lifecycle")
		for _, c := range list.Content[1:] {
			d.omit(c.Line, "a second container in a pod")
		}
	}
	if slices.ContainsFunc(d.units, func(u *unit) bool { return u.name == name }) {
		d.leave(n.Line, "%s is defined again, and these settings replace the earlier ones", name)
	}
	u := d.add(&unit{name: name, namespace: o.Metadata.Namespace})
	u.labels, u.account = o.Spec.Template.Metadata.Labels, o.Spec.Template.Spec.Account
	defer d.writeLabels(u, n.Line) // last
	image := ""
	if c := o.Spec.Template.Spec.Containers; len(c) > 0 {
		image = c[0].Image
		d.environments = append(d.environments, func() { d.environmentOf(u, &c[0]) })
	}
	replicas := 1
	if o.Kind == "DaemonSet" {
		replicas = machines
	}
	if o.Spec.Replicas != nil {
		replicas = *o.Spec.Replicas
	}
	if u.store(image, replicas) {
		return
	}
	u.set("replicas", strconv.Itoa(max(1, replicas)), "")
	if c := o.Spec.Template.Spec.Containers; len(c) > 0 {
		if request := milli(c[0].Resources.Requests.CPU); request > 0 {
			u.set("request", strconv.Itoa(request), "")
		}
		if cores := (milli(c[0].Resources.Limits.CPU) + 999) / 1000; cores > 1 {
			u.set("cores", strconv.Itoa(cores), "")
		}
	}
	if s := &o.Spec; o.Kind == "StatefulSet" {
		u.set("stateful", map[bool]string{false: "ordered", true: "parallel"}[s.Policy == "Parallel"], o.Kind)
		if s.Update.RollingUpdate.Partition > 0 {
			u.set("partition", strconv.Itoa(s.Update.RollingUpdate.Partition), "")
		}
		if s.Update.Type == "OnDelete" {
			d.leave(n.Line, "%s: updateStrategy OnDelete", name)
		}
	}
	if s := o.Spec.Strategy; s.Type == "Recreate" {
		u.set("unavailable", "100%", "strategy Recreate")
	} else {
		for _, limit := range []setting{{"surge", s.RollingUpdate.Surge, ""}, {"unavailable", s.RollingUpdate.Unavailable, ""}} {
			if limit.value != "" {
				u.settings = append(u.settings, limit)
			}
		}
	}
}

// writeLabels adds the settings for the labels and the namespace of a unit's pods.
func (d *draft) writeLabels(u *unit, line int) {
	if err := podspec.CheckNamespace(u.namespace); err == nil {
		u.set("namespace", u.namespace, "")
	} else if u.namespace != "" {
		d.leave(line, "%s: %v", u.name, err)
	}
	var pairs []string
	for _, name := range slices.Sorted(maps.Keys(u.labels)) {
		if err := (podspec.Label{Name: name, Value: u.labels[name]}).Check(u.name); err != nil {
			d.leave(line, "%s: %v", u.name, err)
			continue
		}
		pairs = append(pairs, name+": "+u.labels[name])
	}
	if len(pairs) > 0 {
		u.set("labels", "{"+strings.Join(pairs, ", ")+"}", "")
	}
}

// milli returns a quantity of CPU time, such as 200m or 0.5, in thousandths of a core.
func milli(text string) int {
	digits, isMilli := strings.CutSuffix(text, "m")
	x, err := strconv.ParseFloat(digits, 64)
	if err != nil || x < 0 || x > 1e6 {
		return 0
	}
	if !isMilli {
		x = float64(x * 1000)
	}
	return int(math.Ceil(x))
}

var databases = regexp.MustCompile(`redis|valkey|memcached|postgres|mysql|mariadb|mongo|cassandra|cockroach`)

// store makes a unit a database if its image is one.
func (u *unit) store(image string, replicas int) bool {
	if !databases.MatchString(image) {
		return false
	}
	u.is = "database"
	if u.set("replicas", strconv.Itoa(max(1, replicas)), ""); replicas < 2 {
		u.set("ack", "async", "there is no replica to wait for")
	}
	return true
}

// service reads a Service of Kubernetes: another name for the pods that it selects.
func (d *draft) service(o *object, name string) {
	var selector map[string]string
	if o.Spec.Selector.Decode(&selector) != nil {
		return
	}
	var pods []share
	for _, u := range d.units {
		if u.selected(selector) && sameNamespace(u.namespace, o.Metadata.Namespace) {
			pods = append(pods, share{u, float64(u.replicas())})
		}
	}
	if len(pods) > 0 {
		d.services[name] = weigh(pods)
		for _, s := range d.services[name].to {
			s.unit.part = s.part // unless other services call it
		}
	}
	if o.Spec.Type == "LoadBalancer" || o.Spec.Type == "NodePort" {
		if w := d.way(name); w != nil {
			d.enter(w, 1, ", from outside through "+o.Metadata.Name)
		}
	}
}

// budget reads a PodDisruptionBudget.
func (d *draft) budget(o *object, n *yaml.Node) {
	var selector struct {
		Labels map[string]string `yaml:"matchLabels"`
	}
	if o.Spec.Selector.Decode(&selector) != nil {
		return
	}
	for _, u := range d.units {
		if !u.selected(selector.Labels) || u.is != "" || !sameNamespace(u.namespace, o.Metadata.Namespace) {
			continue
		}
		missing := o.Spec.MaxUnavailable
		if least, percent := strings.CutSuffix(o.Spec.MinAvailable, "%"); missing == "" {
			least, err := strconv.Atoi(least)
			if err != nil {
				d.leave(n.Line, "PodDisruptionBudget %s: expected minAvailable or maxUnavailable", o.Metadata.Name)
				return
			}
			if percent {
				least = (least*u.replicas() + 99) / 100
			}
			missing = strconv.Itoa(max(0, u.replicas()-least))
		}
		u.set("disruption", missing, "")
	}
}

// selected reports whether the pods of a unit have all these labels, at least one.
func (u *unit) selected(labels map[string]string) bool {
	selected := len(labels) > 0
	for label, value := range labels { // order-free: all must be equal
		selected = selected && u.labels[label] == value
	}
	return selected
}

func (d *draft) autoscaler(o *object, n *yaml.Node) {
	s, target, least := &o.Spec, o.Spec.CPU, 1
	for _, m := range s.Metric {
		if m.Resource.Name == "cpu" {
			target = m.Resource.Target.Average
		}
	}
	if s.Least != nil {
		least = *s.Least
	}
	u := d.unit(d.inNamespace(serviceName(s.Target.Name), o.Metadata.Namespace))
	if u == nil || target == 0 || least < 1 || s.Most < least {
		d.leave(n.Line, "HorizontalPodAutoscaler %s: expected a deployment above it, and a target for the CPU utilization", o.Metadata.Name)
		return
	}
	u.set("scale", fmt.Sprintf("%d-%d at %d%%", least, s.Most, target), "")
}
