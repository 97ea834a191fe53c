package scenarios

import (
	"slices"

	"go.yaml.in/yaml/v3"
)

// defaultDate is recent, because programs count from epochs of their own. In the year 2000, the IDs of nsqd are negative.
const defaultDate = "2026-01-01"

// addDefaultDate gives a file for programs the field date, so that saved runs have it too. A file with a seed and without a storm
// stands for one run, which a release without this default may have saved. Its clocks still begin in the year 2000.
func (s *Scenario) addDefaultDate(file *yaml.Node, given map[string]*yaml.Node) {
	const field = "date"
	has := map[string]bool{}
	for i := 0; i < len(file.Content); i += 2 {
		has[file.Content[i].Value] = true
	}
	if !s.describer.hasStalls() || !contains(s.describedBy, field) || has[field] || has["seed"] && !has["storm"] {
		return
	}
	// An error can point at any field, so the date borrows a place in the file. A file has a describer only if it has one of its fields.
	first := slices.IndexFunc(s.describedBy, func(name string) bool { return given[name] != nil })
	at := given[s.describedBy[first]]
	given[field] = &yaml.Node{Kind: yaml.ScalarNode, Value: defaultDate, Line: at.Line, Column: at.Column}
	s.Described = append(s.Described, Field{&yaml.Node{Kind: yaml.ScalarNode, Value: field}, given[field]})
}
