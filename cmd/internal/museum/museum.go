// Package museum replays published outages, and compares their numbers with the measured ones.
package museum

import (
	"fmt"
	"slices"

	"github.com/orrery-sim/orrery/scenarios"
)

// Replay is a published outage with the numbers of its runs.
type Replay struct {
	Scenario string     `json:"scenario"`
	Incident string     `json:"incident"`
	Year     int        `json:"year"`
	Source   string     `json:"source"`
	Kind     string     `json:"kind"`
	Fitted   string     `json:"fitted"`
	Cure     string     `json:"cure,omitempty"`
	Second   float64    `json:"second"` // how many seconds a second of the run stands for
	Numbers  []Compared `json:"numbers"`
}

// Compared is a published number beside the measured ones. Times are in nanoseconds.
type Compared struct {
	Means     string     `json:"means"`
	Published float64    `json:"published"`
	Band      [2]float64 `json:"band"`
	Measured  *Spread    `json:"measured"` // nil if no run has it
	Cured     *Spread    `json:"cured,omitempty"`
	Verdict   string     `json:"verdict"`         // predicted, control, given, fitted or differs
	Input     string     `json:"input,omitempty"` // from which a given number follows

	Number *scenarios.Number `json:"-"`
}

// Spread is a number of several runs.
type Spread struct {
	Median float64 `json:"median"`
	Least  float64 `json:"least"`
	Most   float64 `json:"most"`
}

// The verdicts about a number.
const (
	Predicted = "predicted"
	Differs   = "differs"
	Fitted    = "fitted"  // it agrees, because a setting was chosen for that
	Control   = "control" // it agrees, but so does a run without faults
	Given     = "given"   // it agrees, but follows from an input, such as the length of a fault
)

// Sweep runs a scenario with all seeds, and passes each report to a function.
type Sweep func(s *scenarios.Scenario, each func(*scenarios.Report)) error

// Run runs a scenario and its cure with all seeds.
func Run(systems scenarios.Catalog, s *scenarios.Scenario, runs Sweep) (*Replay, error) {
	pub := s.Published
	r := &Replay{
		Scenario: s.FullName(), Incident: pub.Incident, Year: pub.Year, Source: pub.Source, Kind: pub.Kind,
		Fitted: pub.Fitted, Cure: pub.Cure, Second: pub.Second.Seconds(),
	}
	measured, err := spreads(s, pub.Numbers, runs)
	if err != nil {
		return nil, err
	}
	cured := make([]*Spread, len(pub.Numbers))
	if pub.Cure != "" {
		cure, err := systems.Load(pub.Cure)
		if err != nil {
			return nil, fmt.Errorf("%s: cure: %w", s.FullName(), err)
		}
		if cured, err = spreads(cure, pub.Numbers, runs); err != nil {
			return nil, err
		}
	}
	for i := range pub.Numbers {
		n := &pub.Numbers[i]
		verdict := Differs
		if m := measured[i]; m != nil && n.Agrees(m.Median) {
			verdict = Predicted
			if n.Fitted {
				verdict = Fitted
			}
		}
		r.Numbers = append(r.Numbers, Compared{
			n.Means, n.Value, [2]float64{n.Low, n.High}, measured[i], cured[i], verdict, "", n,
		})
	}
	if err := r.markControls(s, runs); err != nil {
		return nil, err
	}
	return r, r.markGiven(s, runs)
}

func (r *Replay) predicts() bool {
	return slices.ContainsFunc(r.Numbers, func(n Compared) bool { return n.Verdict == Predicted })
}

// markControls takes the verdict Predicted from the numbers that the scenario also meets without its faults.
func (r *Replay) markControls(s *scenarios.Scenario, runs Sweep) error {
	if !r.predicts() {
		return nil
	}
	calm := unjudged(s)
	calm.Faults, calm.Storm = nil, nil
	measured, err := spreads(calm, s.Published.Numbers, runs)
	if err != nil {
		return fmt.Errorf("%s without faults: %w", s.FullName(), err)
	}
	for i, m := range measured {
		if n := &r.Numbers[i]; n.Verdict == Predicted && m != nil && n.Number.Agrees(m.Median) {
			n.Verdict = Control
		}
	}
	return nil
}

// spreads runs a scenario with all seeds, and returns a spread for each number. It is nil if no run has the number.
func spreads(s *scenarios.Scenario, numbers []scenarios.Number, runs Sweep) ([]*Spread, error) {
	values := make([][]float64, len(numbers))
	each := func(r *scenarios.Report) {
		for i := range numbers {
			if v, known := numbers[i].Of(r); known {
				values[i] = append(values[i], v)
			}
		}
	}
	if err := runs(s, each); err != nil {
		return nil, err
	}
	list := make([]*Spread, len(numbers))
	for i, v := range values {
		if slices.Sort(v); len(v) > 0 {
			list[i] = &Spread{v[(len(v)-1)/2], v[0], v[len(v)-1]}
		}
	}
	return list, nil
}
