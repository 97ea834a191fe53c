package podspec

import (
	"fmt"
	"regexp"
	"slices"
)

// The labels that the model gives to the node of a pod.
const (
	LabelService   = "service"
	LabelNamespace = "namespace"              // only if the service names one
	LabelMachine   = "machine"                // such as machine-2; the machine's kubelet has it too
	LabelHostname  = "kubernetes.io/hostname" // the name of the machine's kubelet, as in the metrics
	LabelRevision  = "revision"               // of the pod's template: 1, and one more for each rollout
)

// reserved are the labels that have a meaning in the model, in faults or in telemetry.
var reserved = []string{LabelService, LabelNamespace, LabelMachine, LabelHostname, LabelRevision, "disk", "site"}

// Label is a label of all pods of a service.
type Label struct{ Name, Value string }

// These follow Kubernetes' syntax, without its length limits (apimachinery, pkg/util/validation).
var (
	isLabelName  = regexp.MustCompile(`^([a-z0-9]([-a-z0-9.]*[a-z0-9])?/)?[A-Za-z0-9]([-\w.]*[A-Za-z0-9])?$`)
	isLabelValue = regexp.MustCompile(`^[A-Za-z0-9]([-\w.]*[A-Za-z0-9])?$`)
	isNamespace  = regexp.MustCompile(`^[a-z0-9]([-a-z0-9]*[a-z0-9])?$`)
)

// Check returns why the pods of a service cannot have the label, or nil.
func (l Label) Check(service string) error {
	switch {
	case !isLabelName.MatchString(l.Name):
		return fmt.Errorf("a label cannot be called %q, expected a name such as app.kubernetes.io/name", l.Name)
	case !isLabelValue.MatchString(l.Value):
		return fmt.Errorf("the label %s needs a value of letters, digits, -, _ and dots", l.Name)
	case slices.Contains(reserved, l.Name) && l != Label{LabelService, service}:
		return fmt.Errorf("the label %s is set by the model", l.Name)
	}
	return nil
}

// Namespace returns the namespace of the pods, or "" if they name none.
func (s *Spec) Namespace() string {
	if i := slices.IndexFunc(s.Labels, func(l Label) bool { return l.Name == LabelNamespace }); i >= 0 {
		return s.Labels[i].Value
	}
	return ""
}

// CheckNamespace returns why a text is not the name of a namespace, or nil.
func CheckNamespace(name string) error {
	if !isNamespace.MatchString(name) {
		return fmt.Errorf("a namespace cannot be called %q, expected a name such as shop", name)
	}
	return nil
}
