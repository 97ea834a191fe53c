package compare

import (
	"slices"
	"time"

	"github.com/orrery-sim/orrery/checker"
	"github.com/orrery-sim/orrery/internal/result/former"
	"github.com/orrery-sim/orrery/scenarios"
)

// This file keeps names of earlier releases: see docs/project/upgrading.md.

// Average is a measure whose value is the mean of all runs.
//
// Deprecated: Use Column.Numbers.
type Average struct {
	scenarios.Measure
	Max float64 `json:"max"` // of any run
}

// formerTable has the fields and JSON keys that a [Table] had when it compared only one scenario.
type formerTable struct {
	// Deprecated: Use Scenarios. This is the first of them.
	Scenario string `json:"scenario"`
	// Deprecated: Use the field Expect of the scenario.
	Expected string `json:"expected"`
}

// formerColumn has the fields and JSON keys that Values and Numbers have replaced in a [Column].
type formerColumn struct {
	Labels       []string      `json:"knobs"`                  // Deprecated: Use Values.
	Asked        uint64        `json:"asked"`                  // Deprecated: Use Numbers.
	OK           uint64        `json:"ok"`                     // Deprecated: Use Numbers.
	Failed       uint64        `json:"failed"`                 // operations; Column.Failed hides this field from Go code
	Unknown      uint64        `json:"unknown"`                // Deprecated: Use Numbers.
	Available    float64       `json:"available"`              // Deprecated: Use Numbers.
	P50          time.Duration `json:"p50_ns"`                 // Deprecated: Use Numbers.
	P99          time.Duration `json:"p99_ns"`                 // Deprecated: Use Numbers.
	Max          time.Duration `json:"max_ns"`                 // Deprecated: Use Numbers.
	PerOperation float64       `json:"messages_per_operation"` // Deprecated: Use Numbers.
	Measures     []Average     `json:"measures,omitempty"`     // Deprecated: Use Numbers.
}

// formerSample is the part of one run in a formerColumn.
type formerSample struct {
	ok, failed, unknown uint64
	slowest             time.Duration
	measures            []scenarios.Measure
}

func newFormerSample(r *scenarios.Report) formerSample {
	s := formerSample{measures: former.Measures(r)}
	for _, op := range r.History().Ops {
		switch op.Outcome {
		case checker.OutcomeOK:
			s.ok++
			s.slowest = max(s.slowest, time.Duration(op.Return-op.Call))
		case checker.OutcomeFailed:
			s.failed++
		default:
			s.unknown++
		}
	}
	return s
}

// setFormer fills in the former fields of the table and its columns.
func (t *Table) setFormer(first *scenarios.Scenario) {
	t.formerTable = formerTable{first.FullName(), first.Expect.String()}
	for i := range t.Columns {
		c := &t.Columns[i]
		f := &c.formerColumn
		f.Labels = []string{}
		for j, d := range t.Varies {
			if d.Name != "scenario" {
				f.Labels = append(f.Labels, d.Name+"="+c.Values[j])
			}
		}
		for _, s := range c.samples {
			f.OK, f.Failed, f.Unknown = f.OK+s.former.ok, f.Failed+s.former.failed, f.Unknown+s.former.unknown
			f.Max = max(f.Max, s.former.slowest)
		}
		f.Asked, f.Available, f.PerOperation = f.OK+f.Failed+f.Unknown, c.Numbers[available], c.Numbers[messages]
		f.P50, f.P99 = time.Duration(c.Numbers["p50"]), time.Duration(c.Numbers["p99"])
		f.Measures = averages(c.samples)
	}
}

func averages(samples []*sample) (list []Average) {
	runs := map[string]int{}
	for _, s := range samples {
		for _, m := range s.former.measures {
			runs[m.Name]++
			if i := slices.IndexFunc(list, func(a Average) bool { return a.Name == m.Name }); i >= 0 {
				list[i].Value, list[i].Max = list[i].Value+m.Value, max(list[i].Max, m.Value)
			} else {
				list = append(list, Average{m, m.Value})
			}
		}
	}
	for i := range list {
		list[i].Value /= float64(runs[list[i].Name])
	}
	return list
}

// variants returns the columns, also if the former fields describe them.
func (c Comparison) variants() ([]Variant, error) {
	if c.Scenario == nil {
		return c.Variants, nil
	}
	return Cross([]Variant{{Scenario: c.Scenario, Options: c.Options}}, c.Axes...)
}
