package scenarios

import (
	"fmt"

	"go.yaml.in/yaml/v3"

	"github.com/orrery-sim/orrery/scenarios/workload"
)

// Description is a system that a scenario file describes itself, such as an application with its
// services.
type Description struct {
	System   *System
	Workload workload.Spec // replaces [workload.Defaults]
	Errors   []Finding
	Warnings []Finding
}

// Finding is an error or a warning about a part of a scenario file.
type Finding struct {
	Node *yaml.Node
	Text string
}

// Field is a field of a scenario file that describes the system.
type Field struct{ Key, Value *yaml.Node }

// describe reads the fields that describe a system, before all others, because these depend on the
// system. It returns the names of the fields.
func (r *reader) describe(n *yaml.Node, s *Scenario) (names []string) {
	base := r.describer(n)
	if base == nil {
		return nil
	}
	s.describedBy, s.describer = base.Fields, base
	given := map[string]*yaml.Node{}
	for i := 0; i+1 < len(n.Content); i += 2 {
		if key := n.Content[i]; contains(base.Fields, key.Value) && given[key.Value] == nil {
			s.Described = append(s.Described, Field{key, n.Content[i+1]})
			given[key.Value] = n.Content[i+1]
		}
	}
	s.addDefaultFields(n, given)
	var d Description
	if base.DescribeFile != nil {
		d = base.DescribeFile(r.file, given)
	} else {
		d = base.Describe(given)
	}
	for _, f := range d.Errors {
		r.fail(f.Node, "%s", f.Text)
	}
	for _, f := range d.Warnings {
		s.Warnings = append(s.Warnings, fmt.Sprintf("%s:%d:%d: %s", r.file, f.Node.Line, f.Node.Column, f.Text))
	}
	if len(d.Errors) == 0 {
		s.System, s.Workload = d.System, d.Workload
	}
	return base.Fields
}
