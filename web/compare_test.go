package web

import (
	"strings"
	"testing"

	"github.com/orrery-sim/orrery/internal/dev/toy"
)

// TestCompare compares a knob as a page asks for it. The table comes again after each round.
func TestCompare(t *testing.T) {
	q := Request{Compare: &Comparison{Ask: Ask{Scenario: "registers/stale-reads", Seed: 1}, Knob: "quorum", Seeds: 2}}
	var rounds int
	answer, err := q.answer(toy.Systems, func(any) { rounds++ })
	if err != nil {
		t.Fatal(err)
	}
	c := answer.(*Compared)
	if rounds != 1 || c.Runs != c.Total || len(c.Columns) < 2 || len(c.Rows) == 0 || c.Summary == "" {
		t.Errorf("after %d rounds: %+v", rounds, c)
	}
	for _, column := range c.Columns {
		if len(column.Answers) == 0 || len(column.Latency) != 51 {
			t.Errorf("%s has %d intervals and %d quantiles", column.Value, len(column.Answers), len(column.Latency))
		}
	}
	q.Compare.Knob = "quorom"
	if _, err := q.answer(toy.Systems, nil); err == nil || !strings.Contains(err.Error(), "quorum") {
		t.Errorf("a wrong name gives the error %v", err)
	}
}
