package scenarios

import (
	"maps"
	"slices"

	"go.yaml.in/yaml/v3"

	"github.com/orrery-sim/orrery/scenarios/workload"
)

// Defaults let a system adjust its scenarios, runs and saved files, where the fixed default of a knob is not enough.
// Each field can be nil.
type Defaults struct {
	// Fields returns values for some of [System.Fields], given the names of all fields that a file has. Those that the
	// file lacks become part of the scenario, so saved runs have them too.
	Fields func(given []string) map[string]string
	// Scenario returns values of knobs for a file that has just been read. Knobs that the file sets stay.
	Scenario func(s *Scenario) Values
	// Options does the same for one run. Knobs that the scenario or the options set stay.
	Options func(s *Scenario, o Options) Values
	// Workload returns the kind of workload for a cluster whose servers have their names.
	Workload func(c *Cluster, kind workload.Kind) workload.Kind
	// Placed is called when the servers and clients of a run are in its world.
	Placed func(r *Run)
	// Saved are knobs that a saved run states even if they have their defaults, because Scenario would set them otherwise.
	Saved []string
}

// or returns the values, with others for the knobs that they do not set. It does not change v.
func (v Values) or(others Values) Values {
	if len(others) == 0 {
		return v
	}
	all := maps.Clone(others)
	for name, value := range v { // order-free: into a map
		if value != "" || all[name] == "" {
			all[name] = value
		}
	}
	return all
}

// addDefaultKnobs applies [Defaults.Scenario].
func (s *Scenario) addDefaultKnobs() {
	if s.System != nil && s.System.Defaults.Scenario != nil {
		s.Knobs = s.Knobs.or(s.System.Defaults.Scenario(s))
	}
}

// addDefaultFields applies [Defaults.Fields]. The fields that describe the system are given, and there is at least one.
func (s *Scenario) addDefaultFields(file *yaml.Node, given map[string]*yaml.Node) {
	if s.describer.Defaults.Fields == nil {
		return
	}
	var names []string
	for i := 0; i < len(file.Content); i += 2 {
		names = append(names, file.Content[i].Value)
	}
	values := s.describer.Defaults.Fields(names)
	// An error can point at any field, so the new ones borrow a place in the file.
	at := given[s.describedBy[slices.IndexFunc(s.describedBy, func(name string) bool { return given[name] != nil })]]
	for _, name := range s.describedBy {
		if values[name] != "" && given[name] == nil {
			given[name] = &yaml.Node{Kind: yaml.ScalarNode, Value: values[name], Line: at.Line, Column: at.Column}
			s.Described = append(s.Described, Field{&yaml.Node{Kind: yaml.ScalarNode, Value: name}, given[name]})
		}
	}
}

// kind returns the kind of the run's workload, or nil.
func (r *Run) kind() *workload.Kind {
	system := r.Scenario.System
	kind := system.kind(r.Scenario.Workload.Kind)
	if kind == nil || system.Defaults.Workload == nil {
		return kind
	}
	return new(system.Defaults.Workload(r.Cluster, *kind))
}
