// Package web shows runs in a page that anyone can open. The simulator runs in the page too, as
// WebAssembly, so people can break something and see what follows.
//
// A page draws a record: what [Record] sends while a run goes on, and its [End]. A run is a pure function
// of its [Ask], so a record that was made earlier is as good as a new one, and there at once.
package web

import (
	"fmt"
	"path"
	"time"

	"github.com/orrery-sim/orrery/faults"
	"github.com/orrery-sim/orrery/internal/view/scene"
	"github.com/orrery-sim/orrery/scenarios"
)

// Ask is what a link to a run holds. The run depends on nothing else.
type Ask struct {
	Scenario string           `json:"run"`         // a name such as raft/calm
	Seed     uint64           `json:"seed,string"` // a number in JSON would lose digits in the page
	Mutant   string           `json:"mutant,omitempty"`
	Knobs    scenarios.Values `json:"knobs,omitempty"`
	Faults   []string         `json:"faults,omitempty"` // besides those of the scenario
	Text     string           `json:"text,omitempty"`   // a scenario file; with it, Scenario only names the file
}

// AskFor returns the Ask for a run of a scenario.
func AskFor(s *scenarios.Scenario, o scenarios.Options) Ask {
	a := Ask{Scenario: s.FullName(), Seed: o.Seed, Mutant: o.Mutant, Knobs: o.Knobs}
	for _, f := range o.Faults {
		a.Faults = append(a.Faults, f.String())
	}
	return a
}

// load returns the scenario and the options. The errors are for people who follow a link.
func (a Ask) load(c scenarios.Catalog) (*scenarios.Scenario, scenarios.Options, error) {
	o := scenarios.Options{Seed: a.Seed, Mutant: a.Mutant, Knobs: a.Knobs}
	for _, text := range a.Faults {
		f, err := faults.Parse(text)
		if err != nil {
			return nil, o, fmt.Errorf("fault %q: %w", text, err)
		}
		o.Faults = append(o.Faults, f)
	}
	if a.Text != "" {
		s, err := scene.Parse(c, a.file(), []byte(a.Text))
		return s, o, err
	}
	s, err := c.Load(a.Scenario)
	if err != nil {
		return nil, o, err
	}
	return s.ForRun(o), o, nil
}

// file returns the name under which the page offers the text for download.
func (a Ask) file() string { return path.Base(a.Scenario) + ".yaml" }

// source returns the text of the scenario that the Ask has loaded.
func (a Ask) source(s *scenarios.Scenario) (string, error) {
	if a.Text != "" {
		return a.Text, nil
	}
	text, err := scene.Source(s)
	return string(text), err
}

// micros is the unit of time in records.
func micros(d time.Duration) int64 { return int64(d / time.Microsecond) }
