package chaosmesh

import (
	"slices"
	"strconv"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/orrery-sim/orrery/faults"
	"github.com/orrery-sim/orrery/internal/base/textfile/yamlfile"
)

// scope has the fields that select the nodes of an experiment.
type scope struct {
	selector, mode, value *yaml.Node
}

// addTo adds the fields of the scope to others.
func (s *scope) addTo(f fields) fields {
	f["selector"] = func(v *yaml.Node) { s.selector = v }
	f["mode"] = func(v *yaml.Node) { s.mode = v }
	f["value"] = func(v *yaml.Node) { s.value = v }
	return f
}

// term returns the nodes of a scope. Errors about absent fields are placed at the parent.
func (r *reader) term(s *scope, parent *yaml.Node) (t faults.Term) {
	if s.mode == nil || s.selector == nil {
		field := "mode"
		if s.mode != nil {
			field = "selector"
		}
		r.missing(parent, field)
		return t
	}
	t.Name = r.selector(s.selector)
	mode := r.oneOf(s.mode, "one", "all", "fixed", "fixed-percent", "random-max-percent")
	switch {
	case mode == "one" || mode == "all":
		if s.value != nil {
			r.note(s.value, "value is ignored, because mode is %s", mode)
		}
	case mode != "" && s.value == nil:
		r.fail(s.mode, `mode %s needs a value, such as value: "2"`, mode)
		return t
	}
	switch mode {
	case "one":
		t.Random = 1
	case "fixed":
		t.Random = int(r.count(s.value).N)
		t.AtMost = t.Random > 1
	case "fixed-percent", "random-max-percent":
		t.Share, t.UpTo = r.share(s.value), mode == "random-max-percent"
		if t.Share == hundredPercent.N && !t.UpTo {
			t.Share = 0 // all of them
		}
	}
	return t
}

// share reads the percentage of a mode, which is a whole number.
func (r *reader) share(v *yaml.Node) int64 {
	n, err := strconv.Atoi(v.Value)
	if v.Kind != yaml.ScalarNode || err != nil || n < 1 || n > 100 {
		r.fail(v, "%s, expected a whole percentage from 1 to 100", yamlfile.Describe(v))
		return 0
	}
	return int64(n) * hundredPercent.N / 100
}

const hostname = "kubernetes.io/hostname"

// selector reads a selector and returns the name by which a fault selects the same nodes.
func (r *reader) selector(n *yaml.Node) string {
	s := &sets{r: r, union: [][]string{nil}}
	var names []string
	var pods, others *yaml.Node
	set := func(read func(v *yaml.Node)) func(v *yaml.Node) { return func(v *yaml.Node) { others = v; read(v) } }
	r.mapping(n, "a selector", fields{
		"namespaces": func(v *yaml.Node) {
			r.list(v)
			r.note(v, "namespaces are ignored: every node is in all of them")
		},
		"labelSelectors":      set(s.labels),
		"expressionSelectors": set(s.expressions),
		"fieldSelectors":      set(s.fields),
		"annotationSelectors": set(func(v *yaml.Node) {
			if s.labels(v); len(v.Content) > 0 {
				r.note(v, "annotationSelectors select by labels: simulated nodes have no annotations")
			}
		}),
		"nodeSelectors": set(s.labels),
		"nodes": set(func(v *yaml.Node) {
			var labels []string
			for _, item := range r.list(v) {
				labels = append(labels, hostname+"="+item.Value)
			}
			s.intersect(v, labels)
		}),
		"podPhaseSelectors": set(func(v *yaml.Node) {
			if !slices.ContainsFunc(r.list(v), func(phase *yaml.Node) bool { return phase.Value == "Running" }) {
				r.fail(v, "podPhaseSelectors select no node: simulated nodes are Running")
			}
		}),
		"pods": func(v *yaml.Node) {
			if v.Kind != yaml.MappingNode || len(v.Content) > 0 {
				pods, names = v, r.pods(v)
			}
		},
	})
	if pods == nil {
		return s.name()
	}
	if others != nil {
		r.note(others, "other selectors are ignored, because pods are named")
	}
	return strings.Join(names, "+")
}

// pods reads the names of pods by namespace.
func (r *reader) pods(n *yaml.Node) (names []string) {
	if n.Kind != yaml.MappingNode {
		r.fail(n, "pods is %s, expected names by namespace, such as {default: [n1, n2]}", yamlfile.Describe(n))
		return nil
	}
	for i := 0; i+1 < len(n.Content); i += 2 {
		for _, v := range r.list(n.Content[i+1]) {
			if strings.ContainsAny(v.Value, "*?") {
				r.fail(v, "%q, expected the name of a node", v.Value)
			} else if r.isName(v, v.Value) && !slices.Contains(names, v.Value) {
				names = append(names, v.Value)
			}
		}
	}
	return names
}

// isName reports whether a fault can contain a name or label, and fails otherwise.
func (r *reader) isName(n *yaml.Node, name string) bool {
	if faults.IsName(name) {
		return true
	}
	r.fail(n, "%q cannot be the name or label of a node, because it has another meaning in a fault", name)
	return false
}

// sets is a union of intersections of labels.
type sets struct {
	r     *reader
	union [][]string
}

// intersect keeps the nodes that also have one of the labels.
func (s *sets) intersect(at *yaml.Node, labels []string) {
	const most = 256
	for _, label := range labels {
		if !s.r.isName(at, label) {
			return
		}
	}
	if len(s.union)*len(labels) > most {
		s.r.fail(at, "the expressions have more than %d combinations of values", most)
		return
	}
	var union [][]string
	for _, set := range s.union {
		for _, label := range labels {
			longer := slices.Clone(set)
			if !slices.Contains(set, label) {
				longer = append(longer, label)
			}
			union = append(union, longer)
		}
	}
	s.union = union
}

// pairs calls a function for each name and value of a mapping.
func (s *sets) pairs(n *yaml.Node, use func(key *yaml.Node, value string)) {
	if n.Kind != yaml.MappingNode {
		s.r.fail(n, "%s, expected names and values such as {app: raft}", yamlfile.Describe(n))
		return
	}
	for i := 0; i+1 < len(n.Content); i += 2 {
		if v, ok := s.r.scalar(n.Content[i+1], "the value of a label"); ok {
			use(n.Content[i], v)
		}
	}
}

func (s *sets) labels(n *yaml.Node) {
	s.pairs(n, func(key *yaml.Node, value string) { s.intersect(key, []string{key.Value + "=" + value}) })
}

// fields reads fieldSelectors.
func (s *sets) fields(n *yaml.Node) {
	s.pairs(n, func(key *yaml.Node, value string) {
		switch {
		case key.Value == "metadata.name":
			s.intersect(key, []string{value})
		case key.Value == "spec.nodeName":
			s.intersect(key, []string{hostname + "=" + value})
		case key.Value == "metadata.namespace", key.Value == "status.phase" && value == "Running":
		default:
			s.r.fail(key, "field %s=%s selects no simulated node, expected metadata.name or spec.nodeName", key.Value, value)
		}
	})
}

func (s *sets) expressions(n *yaml.Node) {
	if n.Kind != yaml.SequenceNode {
		s.r.fail(n, "expressionSelectors is %s, expected a list", yamlfile.Describe(n))
		return
	}
	for _, item := range n.Content {
		s.expression(item)
	}
}

func (s *sets) expression(n *yaml.Node) {
	var key, operator string
	var values []string
	errors := len(s.r.errs)
	s.r.mapping(n, "an expression", fields{
		"key":      func(v *yaml.Node) { key, _ = s.r.scalar(v, "the name of a label") },
		"operator": func(v *yaml.Node) { operator = s.r.oneOf(v, "In", "NotIn", "Exists", "DoesNotExist") },
		"values": func(v *yaml.Node) {
			for _, item := range s.r.list(v) {
				values = append(values, item.Value)
			}
		},
	})
	switch needsValues := operator == "In" || operator == "NotIn"; {
	case len(s.r.errs) > errors:
	case key == "" || operator == "":
		s.r.fail(n, "an expression needs key and operator")
	case needsValues != (values != nil):
		s.r.fail(n, "the operators In and NotIn need values, and Exists and DoesNotExist have none")
	case operator == "In":
		for i := range values {
			values[i] = key + "=" + values[i]
		}
		s.intersect(n, values)
	case operator == "NotIn":
		for _, value := range values {
			s.intersect(n, []string{key + "!=" + value})
		}
	case operator == "Exists":
		s.intersect(n, []string{key + "=*"})
	default:
		s.intersect(n, []string{key + "!=*"})
	}
}

// name joins the sets for a fault. A set without the value of a label selects only servers: clients
// are not pods, and neither are kubelets and the control plane.
func (s *sets) name() string {
	var parts []string
	for _, set := range s.union {
		if !slices.ContainsFunc(set, func(label string) bool { return !strings.Contains(label, "!=") && !strings.HasSuffix(label, "=*") }) {
			set = append([]string{"all", "component!=kubernetes"}, set...)
		}
		parts = append(parts, strings.Join(set, "&"))
	}
	return strings.Join(parts, "+")
}
