package importer

import (
	"cmp"
	"fmt"
	"strconv"
	"strings"
	"time"

	"go.yaml.in/yaml/v3"

	"github.com/orrery-sim/orrery/internal/importer/podspec"
)

type autoscalerSpec struct {
	Target struct {
		Name       string
		Kind       noEffect // the workloads of a namespace have different names here
		APIVersion noEffect `yaml:"apiVersion"`
	} `yaml:"scaleTargetRef"`
	Least    *int `yaml:"minReplicas"`
	Most     int  `yaml:"maxReplicas"`
	CPU      int  `yaml:"targetCPUUtilizationPercentage"`
	Metrics  []yaml.Node
	Behavior *struct {
		Up   scalingRules `yaml:"scaleUp"`
		Down scalingRules `yaml:"scaleDown"`
	}
}

type metric struct {
	Resource struct {
		Name   string
		Old    int `yaml:"targetAverageUtilization"`
		Target struct {
			Percent int       `yaml:"averageUtilization"`
			Value   yaml.Node `yaml:"averageValue"`
		}
	}
}

type scalingRules struct {
	Window   *int   `yaml:"stabilizationWindowSeconds"`
	Select   string `yaml:"selectPolicy"`
	Policies []struct {
		Type    string
		Value   int
		Seconds int `yaml:"periodSeconds"`
	}
}

// The defaults in pkg/apis/autoscaling/v2/defaults.go. An autoscaler without any behavior has the older limit of
// calculateScaleUpLimit in pkg/controller/podautoscaler/horizontal.go.
var (
	doubling  = podspec.Policy{N: 100, Unit: podspec.Percent, Period: 15 * time.Second}
	usualUp   = []podspec.Policy{{N: 4, Period: 15 * time.Second}, doubling}
	usualDown = []podspec.Policy{doubling}
	olderUp   = []podspec.Policy{doubling, {N: 4, Unit: podspec.Total}}
)

const usualTarget = 80 // percent

// autoscaler reads a HorizontalPodAutoscaler. It can change the replicas, so it comes before Services and budgets.
func (d *draft) autoscaler(o *object, n *yaml.Node) error {
	s, err := readSpec[autoscalerSpec](d, o, n)
	if err != nil {
		return err
	}
	metrics := make([]metric, len(s.Metrics))
	for i := range metrics {
		if err := s.Metrics[i].Decode(&metrics[i]); err != nil {
			return err
		}
	}
	d.environments = append(d.environments, d.inFile(func() {
		u := d.unit(d.inNamespace(serviceName(s.Target.Name), o.Metadata.Namespace))
		if why := d.scale(u, s, metrics); why != "" {
			d.leave(n.Line, "HorizontalPodAutoscaler %s: %s", o.Metadata.Name, why)
		}
	}))
	return nil
}

// scale adds the settings of an autoscaler, or returns why the unit, which can be nil, gets none.
func (d *draft) scale(u *unit, s *autoscalerSpec, metrics []metric) (why string) {
	const mostReplicas = 1000
	least := valueOr(s.Least, 1)
	switch {
	case u == nil:
		return "its target is not in the model"
	case u.is != "":
		return "a database does not scale"
	case least < 1 || s.Most < least:
		return "expected minReplicas from 1 to maxReplicas"
	case least > mostReplicas:
		return fmt.Sprintf("the model has at most %d replicas of a service", mostReplicas)
	}
	if replicas := min(max(u.replicas(), least), s.Most); replicas != u.replicas() {
		u.set("replicas", strconv.Itoa(replicas), "a limit of the autoscaler")
	}
	target, why := d.cpuTarget(u, s, metrics)
	if why != "" {
		return why
	}
	u.set("scale", fmt.Sprintf("%d-%d at %d%%", least, s.Most, target), "")
	if s.Behavior == nil {
		u.set("scale-up", podspec.Scaling{Policies: olderUp}.String(), "without behavior")
		return ""
	}
	up, okUp := s.Behavior.Up.scaling(usualUp)
	down, okDown := s.Behavior.Down.scaling(usualDown)
	u.set("scale-up", up.String(), "")
	u.set("scale-down", down.String(), "")
	if !okUp || !okDown {
		return "a policy: expected the type Pods or Percent, a value and periodSeconds"
	}
	return ""
}

// cpuTarget returns the target in percent of the request, or why the autoscaler has none.
func (d *draft) cpuTarget(u *unit, s *autoscalerSpec, metrics []metric) (percent int, why string) {
	percent, value := s.CPU, podspec.CPU(0)
	if len(metrics) == 0 {
		percent = cmp.Or(percent, usualTarget)
	}
	for i, m := range metrics {
		if r := m.Resource; r.Name == "cpu" {
			percent, value = cmp.Or(r.Target.Percent, r.Old), d.cpu(&r.Target.Value)
		} else {
			d.omit(s.Metrics[i].Line, "a metric of an autoscaler other than the CPU time of its pods")
		}
	}
	switch {
	case value > 0 && u.request == 0:
		u.set("request", strconv.Itoa(int(value)), "the averageValue of the autoscaler")
		return 100, ""
	case value > 0:
		return max(1, int((100*value+u.request/2)/u.request)), ""
	case percent < 1:
		return 0, "it has no target for the CPU time, so the replicas stay as they are"
	case u.lacksRequest:
		return 0, "a container requests no CPU time, so Kubernetes does not scale " + u.name + " either"
	}
	return percent, ""
}

// scaling returns the rules of one direction, and whether all policies are valid.
func (r *scalingRules) scaling(usual []podspec.Policy) (s podspec.Scaling, ok bool) {
	const most = 999_999
	s, ok = podspec.Scaling{Never: r.Select == "Disabled", All: r.Select == "Min"}, true
	if r.Window != nil {
		s.Window = new(inSeconds(*r.Window))
	}
	for _, p := range r.Policies {
		unit, isKnown := map[string]podspec.Unit{"Pods": podspec.Pods, "Percent": podspec.Percent}[p.Type]
		if !isKnown || p.Value < 1 || p.Seconds < 1 {
			ok = false
			continue
		}
		s.Policies = append(s.Policies, podspec.Policy{N: min(p.Value, most), Unit: unit, Period: inSeconds(p.Seconds)})
	}
	if s.Policies == nil {
		s.Policies = usual
	}
	return s, ok
}

type budgetSpec struct {
	Selector       selector
	MinAvailable   yaml.Node `yaml:"minAvailable"`
	MaxUnavailable yaml.Node `yaml:"maxUnavailable"`
}

// budget reads a PodDisruptionBudget.
func (d *draft) budget(o *object, n *yaml.Node) error {
	s, err := readSpec[budgetSpec](d, o, n)
	if err != nil {
		return err
	}
	d.later = append(d.later, d.inFile(func() {
		why := "its matchLabels select no service of the model"
		for _, u := range d.units {
			if u.selected(s.Selector.Labels) && u.is == "" && sameNamespace(u.namespace, o.Metadata.Namespace) {
				why = d.protect(u, s)
			}
		}
		if why != "" {
			d.leave(n.Line, "PodDisruptionBudget %s: %s", o.Metadata.Name, why)
		}
	}))
	return nil
}

// protect adds the setting disruption, or returns why it cannot.
func (d *draft) protect(u *unit, s *budgetSpec) (why string) {
	if isGiven(&s.MaxUnavailable) {
		d.setAmount(u, "disruption", &s.MaxUnavailable)
		return ""
	}
	digits, isPercent := strings.CutSuffix(s.MinAvailable.Value, "%")
	least, err := strconv.Atoi(digits)
	if err != nil || !isAmount.MatchString(digits) {
		return "expected minAvailable or maxUnavailable"
	}
	if isPercent {
		least = (least*u.replicas() + 99) / 100
	}
	u.set("disruption", strconv.Itoa(max(0, u.replicas()-least)), fmt.Sprintf("minAvailable %s of %d", s.MinAvailable.Value, u.replicas()))
	return ""
}
