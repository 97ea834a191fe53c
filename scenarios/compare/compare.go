// Package compare runs scenarios with different settings side by side, with the same seeds. It shows
// what a guarantee costs, and says in a few sentences what differs.
package compare

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/orrery-sim/orrery/scenarios"
)

// Variant is a column of a comparison: a scenario with options.
type Variant struct {
	Scenario *scenarios.Scenario
	Options  scenarios.Options // without the seed
	Name     string            // of the column; "" names what the other columns do not have
}

// Axis is a knob with the values to compare.
type Axis struct {
	Knob   string
	Values []string
}

// ParseAxis reads "knob=value,value".
func ParseAxis(text string) (Axis, error) {
	knob, list, ok := strings.Cut(text, "=")
	a := Axis{Knob: strings.TrimSpace(knob)}
	for v := range strings.SplitSeq(list, ",") {
		v = strings.TrimSpace(v)
		switch {
		case !ok || v == "" || a.Knob == "":
			return Axis{}, fmt.Errorf("%q: expected a knob and its values, such as fsync=1ms,10ms", text)
		case slices.Contains(a.Values, v):
			return Axis{}, fmt.Errorf("%q: the value %s is given twice", text, v)
		}
		a.Values = append(a.Values, v)
	}
	return a, nil
}

// Suggest returns an axis for a knob with values that are worth a comparison, see [scenarios.Knob.Compare].
func Suggest(v Variant, knob string) (Axis, error) {
	settings, err := v.Scenario.Settings(v.Options)
	if err != nil {
		return Axis{}, err
	}
	for _, k := range v.Scenario.System.Knobs {
		if k.Name == knob {
			return Axis{knob, k.Compare(settings[knob])}, nil
		}
	}
	v.Options.Knobs = scenarios.Values{knob: ""}
	_, err = v.Scenario.Settings(v.Options) // suggests names
	return Axis{}, err
}

// most is the maximum number of columns.
const most = 64

// Cross returns each variant with every combination of the values. The last axis changes fastest.
func Cross(list []Variant, axes ...Axis) ([]Variant, error) {
	for i, a := range axes {
		for _, b := range axes[:i] {
			if a.Knob == b.Knob {
				return nil, fmt.Errorf("knob %s is compared twice\nhint: --knob %s=%s", a.Knob, a.Knob, strings.Join(append(slices.Clone(b.Values), a.Values...), ","))
			}
		}
		var wider []Variant
		for _, v := range list {
			for _, value := range a.Values {
				with := v
				if with.Options.Knobs = maps.Clone(v.Options.Knobs); with.Options.Knobs == nil {
					with.Options.Knobs = scenarios.Values{}
				}
				with.Options.Knobs[a.Knob] = value
				wider = append(wider, with)
			}
		}
		list = wider
	}
	if len(list) > most {
		return nil, fmt.Errorf("%d combinations, expected at most %d", len(list), most)
	}
	return list, nil
}

// Comparison runs all variants with each seed before it goes on to the next seed.
type Comparison struct {
	Variants []Variant
	From, To uint64 // seeds, both included
	Workers  int    // concurrent runs; 0 is one per core, as far as the memory allows
	Done     *Table // results of the same variants, whose seeds do not run again; can be nil

	// Progress is called after every run, one at a time, with the number of runs so far. It may call
	// table for the results of the seeds that all variants have run. Progress can be nil.
	Progress func(runs uint64, table func() *Table)

	// Deprecated: Use Variants, see [Cross]. If Scenario is set, it replaces them, with Options and Axes.
	Scenario *scenarios.Scenario
	// Deprecated: Use Variants.
	Options scenarios.Options
	// Deprecated: Use Variants.
	Axes []Axis
}

// Run returns the comparison. When ctx ends, it returns the results so far. It checks every variant
// before the first run, and returns an error if one is impossible.
func (c Comparison) Run(ctx context.Context) (*Table, error) {
	var err error
	if c.Variants, err = c.variants(); err != nil {
		return nil, err
	}
	c.Variants = withOneFile(c.Variants)
	q := &queue{Comparison: c, next: c.From, done: map[uint64]bool{}, waiting: map[uint64][]*sample{}}
	q.varies, q.columns = differences(c.Variants)
	if c.Done != nil {
		q.columns = c.Done.columns
		for _, s := range q.columns[0].samples {
			q.done[s.result.Seed] = true
		}
	}
	q.skip()
	for i, v := range c.Variants {
		v.Options.Seed = c.From
		probe, err := scenarios.NewRun(v.Scenario, v.Options)
		if err != nil && len(c.Variants) > 1 {
			err = fmt.Errorf("with %s: %w", q.table().Label(i), err)
		}
		if err != nil {
			return nil, err
		}
		probe.Close()
	}
	q.run(ctx)
	return q.table(), nil
}

// withOneFile gives all variants of a scenario the same scenario file, so that only their settings differ.
func withOneFile(list []Variant) []Variant {
	options := map[*scenarios.Scenario][]scenarios.Options{}
	for _, v := range list {
		options[v.Scenario] = append(options[v.Scenario], v.Options)
	}
	chosen := map[*scenarios.Scenario]*scenarios.Scenario{}
	list = slices.Clone(list)
	for i := range list {
		s := list[i].Scenario
		if chosen[s] == nil {
			chosen[s] = s.ForSweep(options[s]...)
		}
		list[i].Scenario = chosen[s]
	}
	return list
}

// Runs returns the total number of runs.
func (c Comparison) Runs() uint64 {
	list, _ := c.variants() // Run reports the error
	return (c.To - c.From + 1) * uint64(len(list))
}
