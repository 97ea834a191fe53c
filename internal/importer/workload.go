package importer

import (
	"cmp"
	"regexp"
	"slices"
	"strconv"

	"go.yaml.in/yaml/v3"

	"github.com/orrery-sim/orrery/internal/base/textfile/yamlfile"
	"github.com/orrery-sim/orrery/internal/importer/podspec"
)

// workloadSpec is the spec of an object that keeps pods running.
type workloadSpec struct {
	Replicas *int
	Template struct{ Metadata, Spec yaml.Node }
	MinReady int `yaml:"minReadySeconds"`

	Strategy struct { // of a Deployment
		Type          string
		RollingUpdate struct {
			Surge       yaml.Node `yaml:"maxSurge"`
			Unavailable yaml.Node `yaml:"maxUnavailable"`
		} `yaml:"rollingUpdate"`
	}

	Policy string `yaml:"podManagementPolicy"` // of a StatefulSet
	Update struct {
		Type          string
		RollingUpdate struct{ Partition int } `yaml:"rollingUpdate"`
	} `yaml:"updateStrategy"`

	Selector noEffect // it must match the labels of the template
	History  noEffect `yaml:"revisionHistoryLimit"`
	Service  noEffect `yaml:"serviceName"`
	Claims   noEffect `yaml:"volumeClaimTemplates"` // pods with stable names keep their disks anyway
}

// podSpec is the spec of a pod.
type podSpec struct {
	Containers []yaml.Node
	Init       []yaml.Node `yaml:"initContainers"`
	Grace      *int        `yaml:"terminationGracePeriodSeconds"`
	Restart    string      `yaml:"restartPolicy"`
	Account    string      `yaml:"serviceAccountName"`
	OldAccount string      `yaml:"serviceAccount"`
	Volumes    []struct {
		ConfigMap struct {
			Name            string
			Items, Optional noEffect
			Mode            noEffect `yaml:"defaultMode"`
		} `yaml:"configMap"`
		Name, Secret noEffect
		Empty        noEffect `yaml:"emptyDir"`
		Downward     noEffect `yaml:"downwardAPI"`
	}

	Security noEffect `yaml:"securityContext"`
	Secrets  noEffect `yaml:"imagePullSecrets"`
	Token    noEffect `yaml:"automountServiceAccountToken"`
	Links    noEffect `yaml:"enableServiceLinks"`
}

var isObjectName = regexp.MustCompile(`^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$`)

// workload reads an object that runs containers.
func (d *draft) workload(o *object, n *yaml.Node) error {
	template := yamlfile.Field(yamlfile.Field(n, "spec"), "template")
	if o.Kind == "Pod" {
		template = n
	}
	var outline struct { // it decides whether the rest is worth a report
		Metadata metadata
		Spec     struct {
			Containers []struct{ Name, Image string }
			Restart    string `yaml:"restartPolicy"`
		}
	}
	if template != nil {
		if err := template.Decode(&outline); err != nil {
			return err
		}
	}
	d.kubernetes = true
	name := d.claim(serviceName(o.Metadata.Name), o.Metadata.Namespace)
	if !isObjectName.MatchString(o.Metadata.Name) {
		d.leave(n.Line, "that Kubernetes refuses the name of this %s: here it is called %s", o.Kind, name)
	}
	var names, images []string
	for _, c := range outline.Spec.Containers {
		names, images = append(names, c.Name), append(images, c.Image)
	}
	main, image := mainContainer(names, images, cmp.Or(outline.Metadata.Annotations[defaultContainer], o.Metadata.Name))
	skip := func(why string) error {
		d.leave(n.Line, "%s: %s", name, why)
		d.skippedPods = append(d.skippedPods, outline.Metadata.Labels)
		return nil
	}
	switch replicas := yamlfile.Field(yamlfile.Field(n, "spec"), "replicas"); {
	case isTelemetry(name, image):
		return skip("telemetry")
	case replicas != nil && replicas.Value == "0":
		return skip("it has no replicas")
	case o.Kind == "Pod" && cmp.Or(outline.Spec.Restart, "Always") != "Always":
		return skip("a pod that ends")
	}
	u := d.replace(name, n.Line)
	u.namespace, u.labels = o.Metadata.Namespace, outline.Metadata.Labels
	if err := d.readWorkload(u, o, n, image); err != nil {
		return err
	}
	if o.Kind != "Pod" {
		d.omitAnnotations(yamlfile.Field(template, "metadata"))
	}
	if pod := yamlfile.Field(template, "spec"); pod == nil || len(names) == 0 {
		d.leave(n.Line, "the containers of %s, which has none: is this a patch?", name)
	} else if err := d.readPod(u, pod, main); err != nil {
		return err
	}
	d.writeLabels(u, n.Line)
	return nil
}

// replace returns a unit without settings. As with kubectl apply, the last definition of a name counts.
func (d *draft) replace(name string, line int) *unit {
	i := slices.IndexFunc(d.units, func(u *unit) bool { return u.name == name })
	if i < 0 {
		return d.add(&unit{name: name})
	}
	d.leave(line, "%s is defined again, and these settings replace the earlier ones", name)
	d.units[i] = &unit{name: name}
	return d.units[i]
}

// readWorkload reads the number of pods, and how they are updated.
func (d *draft) readWorkload(u *unit, o *object, n *yaml.Node, image string) error {
	if o.Kind == "Pod" {
		d.omitAnnotations(yamlfile.Field(n, "metadata"))
		d.leave(n.Line, "that nothing replaces the Pod %s: here it runs in a Deployment", u.name)
		if !u.store(image, 1) {
			u.set("replicas", "1", "")
		}
		return nil
	}
	s, err := readSpec[workloadSpec](d, o, n)
	if err != nil {
		return err
	}
	replicas, why := 1, ""
	if o.Kind == "DaemonSet" {
		replicas, why = machines, "a DaemonSet"
		d.leave(n.Line, "that the DaemonSet %s has one pod on each machine: here it is a Deployment", u.name)
	}
	if s.Replicas != nil {
		replicas = *s.Replicas
	}
	if replicas < 1 {
		d.leave(n.Line, "replicas of %s: expected a number above 0", u.name)
	}
	if u.store(image, replicas) {
		d.omitForStore(yamlfile.Field(n, "spec"), "strategy", "updateStrategy", "podManagementPolicy", "minReadySeconds")
		return nil
	}
	if isBroker(image) {
		d.leave(n.Line, "the queues of %s: here it is a service that answers at once", u.name)
	}
	u.set("replicas", strconv.Itoa(max(1, replicas)), why)
	if s.MinReady > 0 {
		u.set("min-ready", podspec.Time(inSeconds(s.MinReady)), "")
	}
	d.readStrategy(u, o.Kind, s, n.Line)
	return nil
}

func (d *draft) readStrategy(u *unit, kind string, s *workloadSpec, line int) {
	if kind == "StatefulSet" {
		u.set("stateful", map[bool]string{false: "ordered", true: "parallel"}[s.Policy == "Parallel"], kind)
		if s.Update.RollingUpdate.Partition > 0 {
			u.set("partition", strconv.Itoa(s.Update.RollingUpdate.Partition), "")
		}
	}
	if s.Update.Type == "OnDelete" {
		d.leave(line, "%s: updateStrategy OnDelete", u.name)
	}
	if s.Strategy.Type == "Recreate" {
		u.set("surge", "0", "strategy Recreate")
		u.set("unavailable", "100%", "")
		return
	}
	d.setAmount(u, "surge", &s.Strategy.RollingUpdate.Surge)
	d.setAmount(u, "unavailable", &s.Strategy.RollingUpdate.Unavailable)
}

var isAmount = regexp.MustCompile(`^\d{1,4}%?$`)

// setAmount adds a setting that is a number of pods or a share of them, if the manifest has it.
func (d *draft) setAmount(u *unit, key string, n *yaml.Node) {
	if isAmount.MatchString(n.Value) {
		u.set(key, n.Value, "")
	} else if isGiven(n) {
		d.leave(n.Line, "%s of %s: expected a number such as 1, or a share such as 25%%", key, u.name)
	}
}

func isGiven(n *yaml.Node) bool { return !n.IsZero() && !saysNothing(n) }

// omitForStore reports fields that are read for services, but not for stores.
func (d *draft) omitForStore(n *yaml.Node, keys ...string) {
	for _, key := range keys {
		if value := yamlfile.Field(n, key); value != nil && isGiven(value) && (value.Kind != yaml.MappingNode || len(value.Content) > 0) {
			d.omit(value.Line, key+" of a database")
		}
	}
}
