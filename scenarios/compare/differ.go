package compare

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/HdrHistogram/hdrhistogram-go"

	"github.com/orrery-sim/orrery/scenarios"
)

// differences returns the settings that are not the same in all variants, and a column for each with their
// values.
func differences(list []Variant) ([]Difference, []*column) {
	columns := make([]*column, len(list))
	for i := range columns {
		columns[i] = &column{latencies: map[string]*hdrhistogram.Histogram{}}
	}
	var found []setting
	add := func(d Difference, of func(v *Variant) string) {
		s := setting{Difference: d}
		for i := range list {
			value := of(&list[i])
			if i > 0 && value != s.values[i-1] {
				s.changes++
			}
			s.values = append(s.values, value)
		}
		if s.changes > 0 || d.Name == "scenario" {
			found = append(found, s)
		}
	}
	several := slices.ContainsFunc(list, func(v Variant) bool { return v.Scenario.FullName() != list[0].Scenario.FullName() })
	if several {
		add(Difference{Name: "scenario"}, shorten(list))
	}
	add(Difference{Name: "mutant"}, func(v *Variant) string { return v.Options.Mutant })
	knobs := slices.Clone(list[0].Scenario.System.Knobs)
	for _, name := range slices.Sorted(maps.Keys(list[0].Options.Knobs)) {
		if !slices.ContainsFunc(knobs, func(k scenarios.Knob) bool { return k.Name == name }) {
			knobs = append(knobs, scenarios.Knob{Name: name}) // for the error
		}
	}
	for _, k := range knobs {
		given := func(v Variant) string { return cmp.Or(v.Options.Knobs[k.Name], v.Scenario.Knobs[k.Name]) }
		if isDense(list[0]) && !slices.ContainsFunc(list, func(v Variant) bool { return given(v) != given(list[0]) }) {
			continue // a value that one seed draws does not describe a column
		}
		add(Difference{k.Name, k.Help}, func(v *Variant) string {
			if value := v.Options.Knobs[k.Name]; value != "" || several {
				return value
			}
			settings, _ := v.Scenario.Settings(v.Options) // the first run reports errors
			return settings[k.Name]
		})
	}
	add(Difference{Name: "faults"}, func(v *Variant) string {
		return strings.ReplaceAll(strings.TrimSpace(v.Options.Faults.String()), "\n", "; ")
	})
	if len(found) == 0 {
		add(Difference{Name: "scenario"}, func(v *Variant) string { return v.Scenario.Name })
	}
	if slices.ContainsFunc(list, func(v Variant) bool { return v.Name != "" }) {
		found = nil
		add(Difference{Name: "run"}, func(v *Variant) string { return v.Name })
	}
	slices.SortStableFunc(found, func(a, b setting) int { return cmp.Compare(a.changes, b.changes) })
	varies := make([]Difference, len(found))
	for i, s := range found {
		varies[i] = s.Difference
		for j, c := range columns {
			c.values = append(c.values, s.values[j])
		}
	}
	return varies, columns
}

func isDense(v Variant) bool { return v.Scenario.Storm != nil && v.Scenario.Storm.Dense }

// setting is a difference with its value in each column. The one that changes least often comes first, so
// that equal values stand side by side.
type setting struct {
	Difference
	values  []string
	changes int
}

// shorten returns the names of scenarios without the part that all have: raft instead of raft/partition.
func shorten(list []Variant) func(v *Variant) string {
	same := func(of func(v *Variant) string) bool {
		return !slices.ContainsFunc(list, func(v Variant) bool { return of(&v) != of(&list[0]) })
	}
	system, name := func(v *Variant) string { return v.Scenario.System.Name }, func(v *Variant) string { return v.Scenario.Name }
	switch {
	case same(name):
		return system
	case same(system):
		return name
	}
	return func(v *Variant) string { return v.Scenario.FullName() }
}
