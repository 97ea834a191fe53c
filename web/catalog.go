package web

import (
	"strconv"

	"github.com/orrery-sim/orrery/scenarios"
)

// Catalog is what a page knows of the systems before the simulator is there.
type Catalog struct {
	Version  string   `json:"version"`
	Build    string   `json:"build,omitempty"` // changes with the simulator, so that browsers do not use an old file
	Systems  []System `json:"systems"`
	Recorded []Ask    `json:"recorded,omitempty"` // runs whose records are in the files run0.js, run1.js ...
	Lessons  []Lesson `json:"lessons"`
	Course   bool     `json:"course,omitempty"` // the site has the systems of the course
}

// System is a system that a page can run.
type System struct {
	Name      string     `json:"name"`
	Claim     string     `json:"claim"`
	Knobs     []Knob     `json:"knobs"`
	Mutants   []Mutant   `json:"mutants"`
	Scenarios []Scenario `json:"scenarios"`
	Thumbnail *thumbnail `json:"thumbnail,omitempty"` // for the page alone

	Described bool `json:"described,omitempty"` // each scenario describes its own system, and has its own knobs
}

// Knob is a setting that people can change.
type Knob struct {
	Name    string   `json:"name"`
	Default string   `json:"default"`
	Help    string   `json:"help"`
	Choices []string `json:"choices,omitempty"`
}

// Mutant is a bug that people can inject.
type Mutant struct {
	Name   string `json:"name"`
	Breaks string `json:"breaks"`
}

// Scenario is a scenario as its file describes it.
type Scenario struct {
	Name   string           `json:"name"` // such as raft/calm
	Shows  string           `json:"shows"`
	Tags   []string         `json:"tags,omitempty"`
	Knobs  scenarios.Values `json:"knobs,omitempty"`
	Mutant string           `json:"mutant,omitempty"`
	Seed   string           `json:"seed,omitempty"`
	Lasts  int64            `json:"lasts"` // until the faults end
}

// describe returns what a page shows of some scenarios, grouped by system.
func describe(version string, list []*scenarios.Scenario) Catalog {
	c := Catalog{Version: version, Lessons: lessons(list)}
	for _, s := range list {
		if n := len(c.Systems); n == 0 || c.Systems[n-1].Name != s.System.Name {
			c.Systems = append(c.Systems, describeSystem(s.System))
			c.Systems[n].Described = s.Described != nil
		}
		x := Scenario{Name: s.FullName(), Shows: s.Shows, Tags: s.Tags, Knobs: s.Knobs, Mutant: s.Mutant, Lasts: micros(s.Run)}
		if s.Seed != nil {
			x.Seed = strconv.FormatUint(*s.Seed, 10)
		}
		of := &c.Systems[len(c.Systems)-1]
		of.Scenarios = append(of.Scenarios, x)
	}
	return c
}

func describeSystem(s *scenarios.System) System {
	x := System{Name: s.Name, Claim: s.Claim(), Knobs: []Knob{}, Mutants: []Mutant{}}
	for i := range s.Knobs {
		if k := &s.Knobs[i]; !k.Hidden {
			x.Knobs = append(x.Knobs, Knob{k.Name, k.Default, k.Help, k.Choices})
		}
	}
	for _, m := range s.Mutants {
		x.Mutants = append(x.Mutants, Mutant{m.Name, m.Breaks})
	}
	return x
}
