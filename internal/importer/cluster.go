package importer

import (
	"bytes"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"time"

	"go.yaml.in/yaml/v3"

	"github.com/orrery-sim/orrery/internal/base/textfile/yamlfile"
	"github.com/orrery-sim/orrery/internal/importer/podspec"
)

// object is what all objects of Kubernetes have.
type object struct {
	APIVersion string `yaml:"apiVersion"`
	Kind       string
	Metadata   metadata
}

type metadata struct {
	Name, Namespace     string
	Labels, Annotations map[string]string
}

// ownGroups are the API groups of the kinds that are read here. Knative, for one, has a Service of its own.
var ownGroups = []string{"", "apps", "extensions", "batch", "autoscaling", "policy", "networking.k8s.io"}

// object reads an object of Kubernetes.
func (d *draft) object(o *object, n *yaml.Node) error {
	o.Metadata.Name = printable(o.Metadata.Name)
	group := o.APIVersion[:max(0, strings.Index(o.APIVersion, "/"))]
	if !slices.Contains(ownGroups, group) {
		return d.extension(o, n, group)
	}
	switch o.Kind {
	case "Deployment", "StatefulSet", "ReplicaSet", "ReplicationController", "DaemonSet", "Pod":
		return d.workload(o, n)
	case "Job", "CronJob":
		d.leave(n.Line, "the %s %s: it ends, and its calls are no part of the load", o.Kind, o.Metadata.Name)
	case "ConfigMap":
		return d.readConfigMap(o, n)
	case "Service":
		return d.service(o, n)
	case "Ingress":
		return d.ingress(o, n)
	case "PodDisruptionBudget":
		return d.budget(o, n)
	case "HorizontalPodAutoscaler":
		return d.autoscaler(o, n)
	default:
		d.omit(n.Line, o.Kind)
	}
	return nil
}

// extension reads an object that Kubernetes itself does not define, or that does not concern pods.
func (d *draft) extension(o *object, n *yaml.Node, group string) error {
	isKnown, err := d.istio(o, n)
	name := serviceName(o.Metadata.Name)
	switch {
	case err != nil:
		return err
	case isKnown && d.inNamespace(name, o.Metadata.Namespace) != name && d.owners[name] != "":
		d.leave(n.Line, "the namespace of %s %s: it applies to the first service with its name", o.Kind, o.Metadata.Name)
	case isKnown:
	case group == "chaos-mesh.org":
		d.omit(n.Line, "an experiment of Chaos Mesh: pass its file with --faults")
	default:
		d.omit(n.Line, o.Kind+" of "+group)
	}
	return nil
}

// readSpec is like [specOf], and also reports all annotations except the given ones.
func readSpec[Spec any](d *draft, o *object, n *yaml.Node, annotations ...string) (*Spec, error) {
	d.omitAnnotations(yamlfile.Field(n, "metadata"), annotations...)
	return specOf[Spec](d, n, o.Kind)
}

// bookkeeping matches the annotations that only describe an object, or make tools watch it.
var bookkeeping = regexp.MustCompile(`^(prometheus\.io|checksum|kubectl\.kubernetes\.io|deployment\.kubernetes\.io|meta\.helm\.sh)/` +
	`|^kompose\.|^kubernetes\.io/(change-cause|description)$`)

// omitAnnotations reports annotations by their names. Many are settings of a controller, such as a timeout or a sidecar.
func (d *draft) omitAnnotations(metadata *yaml.Node, used ...string) {
	all := yamlfile.Field(metadata, "annotations")
	for i := 0; all != nil && i < len(all.Content); i += 2 {
		if key := all.Content[i]; !bookkeeping.MatchString(key.Value) && !slices.Contains(used, key.Value) {
			d.omit(key.Line, "the annotation "+key.Value)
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

// selected reports whether the pods of a unit have all these labels, at least one.
func (u *unit) selected(labels map[string]string) bool { return hasLabels(u.labels, labels) }

func hasLabels(own, wanted map[string]string) bool {
	selected := len(wanted) > 0
	for label, value := range wanted { // order-free: all must be equal
		selected = selected && own[label] == value
	}
	return selected
}

// podDefaults are the settings of pods whose manifest says nothing.
var podDefaults = []setting{
	{"readiness", "none", "unless a manifest has a probe"},
	{"drain", "0s", "a guess: a program stops as soon as it gets SIGTERM"},
}

// writeCluster writes the field kubernetes, and the field defaults with further settings. The lag of endpoints is the
// default of kube-proxy's minSyncPeriod.
func writeCluster(b *bytes.Buffer, more ...setting) {
	fmt.Fprintf(b, "kubernetes: {machines: %d, lag: 1s}    # guesses\ndefaults:\n", machines)
	for _, s := range slices.Concat(podDefaults, more) {
		fmt.Fprintf(b, "  %s: %s    # %s\n", s.key, s.value, s.why)
	}
}

// writeSettle gives slow pods the time to return after the faults of a draft. A run allows them half of settle.
func (d *draft) writeSettle(b *bytes.Buffer) {
	const backoff = 10 * time.Second
	var slowest *unit
	for _, u := range d.units {
		if u.startTime > 0 && (slowest == nil || u.startTime > slowest.startTime) {
			slowest = u
		}
	}
	if slowest != nil {
		settle := min(2*(slowest.startTime+backoff), time.Hour)
		fmt.Fprintf(b, "settle: %s    # a pod of %s can take %s to get ready\n",
			podspec.Time(settle), slowest.name, podspec.Time(slowest.startTime))
	}
}
