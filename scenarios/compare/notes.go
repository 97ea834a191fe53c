package compare

import (
	"fmt"
	"slices"
	"strings"

	"github.com/orrery-sim/orrery/faults"
)

// findNotes returns what the numbers of the columns do not show.
func (t *Table) findNotes(variants []Variant) (notes []string) {
	var written []string // a storm draws other faults for each seed, and some of them always miss
	for _, v := range variants {
		notes = appendNew(notes, v.Scenario.Notes(v.Options)...)
		notes = appendNew(notes, v.Scenario.Warnings...)
		for _, f := range slices.Concat(v.Scenario.Faults, v.Options.Faults) {
			written = appendNew(written, f.String())
		}
	}
	for _, fault := range written {
		var labels []string
		var example string
		for i := range t.Columns {
			if why := t.Columns[i].neverHit(fault); why != "" {
				labels, example = append(labels, t.Label(i)), why
			}
		}
		switch {
		case len(labels) == len(t.Columns):
			notes = append(notes, fmt.Sprintf("a fault had no effect in any run (%s)", example))
		case len(labels) > 0:
			notes = append(notes, fmt.Sprintf("a fault had no effect in any run with %s (%s)", strings.Join(labels, "; "), example))
		}
	}
	return notes
}

// neverHit returns why a fault had no effect in the first run, or "" unless it had none in any run.
func (c *Column) neverHit(fault string) (why string) {
	for _, s := range slices.Backward(c.samples) {
		i := slices.IndexFunc(s.fruitless, func(h faults.Hit) bool { return h.Fault == fault })
		if i < 0 {
			return ""
		}
		why = slices.Concat(s.fruitless[i].Skipped, s.fruitless[i].Idle)[0]
	}
	return why
}

// fruitless returns the hits of those faults whose actions were all skipped or idle. Each has a reason.
func fruitless(hits []faults.Hit) (list []faults.Hit) {
	for _, h := range hits {
		if len(h.Idle) == h.Actions && len(h.Idle)+len(h.Skipped) > 0 {
			list = append(list, h)
		}
	}
	return list
}

func appendNew(list []string, texts ...string) []string {
	for _, text := range texts {
		if !slices.Contains(list, text) {
			list = append(list, text)
		}
	}
	return list
}
