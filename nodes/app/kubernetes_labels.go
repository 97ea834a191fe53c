package app

import (
	"go.yaml.in/yaml/v3"

	"github.com/orrery-sim/orrery/internal/importer/podspec"
)

// readLabels reads the fields labels and namespace of a service. It returns false for others, and for requests with
// these names.
func (r *reader) readLabels(s *service, key, value *yaml.Node) bool {
	switch {
	case value.Kind == yaml.SequenceNode:
		return false
	case key.Value == "namespace":
		if err := podspec.CheckNamespace(value.Value); err != nil {
			r.fail(value, "%s: %v", s.name, err)
		}
		s.labels = append(s.labels, podspec.Label{Name: podspec.LabelNamespace, Value: value.Value})
	case key.Value == "labels":
		r.pairs(value, "labels", func(key, value *yaml.Node) {
			label := podspec.Label{Name: key.Value, Value: value.Value}
			if err := label.Check(s.name); err != nil {
				r.fail(key, "%s: %v", s.name, err)
			}
			s.labels = append(s.labels, label)
		})
	default:
		return false
	}
	return true
}
