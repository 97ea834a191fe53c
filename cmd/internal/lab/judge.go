package lab

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"github.com/orrery-sim/orrery/faults"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/scenarios/shrink"
	"github.com/orrery-sim/orrery/scenarios/story"
	"github.com/orrery-sim/orrery/sim"
)

// Seeds is the number of seeds that each test runs.
const Seeds = 6

// shrinkRuns keeps the shrinking of a failure about as cheap as the tests.
const shrinkRuns = 30

// Judge runs the tests of a lab.
type Judge struct {
	Systems   scenarios.Catalog
	Lab       *Lab
	FirstSeed uint64
	Program   string            // how people start Orrery, for printed commands
	Status    func(text string) // gets a text about what runs now
	Each      func(Result)      // gets each result when it is there
}

// Result is the outcome of a test.
type Result struct {
	Test   string `json:"test"`
	Points int    `json:"points"`
	Of     int    `json:"of"`
	Seed   uint64 `json:"seed,omitempty"` // the first that failed
	Reason string `json:"reason,omitempty"`
}

// Grade is the outcome of all tests.
type Grade struct {
	Results []Result
	Failure *Failure // nil if all have passed
}

// Failure is the smallest run that shows the first wrong answer. If all answers were right, it is the first run that failed.
type Failure struct {
	Scenario *scenarios.Scenario // with its seed
	Report   *scenarios.Report   // with its story
}

// BuildError means that a solution does not compile.
type BuildError struct{ error }

// Grade tests the solution in a folder.
func (j *Judge) Grade(ctx context.Context, dir string) (*Grade, error) {
	g := &Grade{}
	for _, t := range j.Lab.Tests {
		s, err := j.load(t, dir)
		if err != nil {
			return nil, err
		}
		failure, err := j.firstFailure(ctx, s)
		if err != nil {
			return nil, err
		}
		r := Result{Test: t.Name, Points: t.Points, Of: t.Points}
		if failure != nil {
			r.Points, r.Seed, r.Reason = 0, failure.Report.Seed, failure.Report.Reason
			if g.Failure == nil || !g.Failure.isWrongAnswer() && failure.isWrongAnswer() {
				g.Failure = failure
			}
		}
		g.Results = append(g.Results, r)
		j.Each(r)
	}
	if g.Failure == nil {
		return g, nil
	}
	return g, j.explain(ctx, g.Failure)
}

// load builds the solution, or finds it in Go's cache. The tests come from Orrery, and not from the learner's folder.
func (j *Judge) load(t Test, dir string) (*scenarios.Scenario, error) {
	j.Status("building")
	dir, err := filepath.Abs(dir)
	if err != nil {
		return nil, err
	}
	if _, err := j.Systems.System("program"); err != nil {
		return nil, fmt.Errorf("labs need the system program: %w", err)
	}
	find := func(name string) (*scenarios.System, []string) {
		s, _ := j.Systems.System(name) // Parse reports nil
		return s, j.Systems.Names()
	}
	s, err := scenarios.Parse(t.Name+".yaml", j.Lab.scenario(t, dir), find)
	if err != nil {
		_, text, _ := strings.Cut(err.Error(), ": ") // its place in the scenario says nothing to the learner
		return nil, BuildError{errors.New(text)}
	}
	return s, nil
}

func (j *Judge) firstFailure(ctx context.Context, s *scenarios.Scenario) (*Failure, error) {
	for i := range uint64(Seeds) {
		j.Status(fmt.Sprintf("%s, seed %d of %d", s.Name, i+1, Seeds))
		s.Seed = new(j.FirstSeed + i)
		report, err := j.run(ctx, s)
		if err != nil {
			return nil, err
		}
		if report.Outcome() != sim.OK {
			return &Failure{s, report}, nil
		}
	}
	return nil, nil
}

func (j *Judge) options(s *scenarios.Scenario) scenarios.Options {
	return scenarios.Options{Seed: s.DefaultSeed(), Program: j.Program}
}

func (j *Judge) run(ctx context.Context, s *scenarios.Scenario) (*scenarios.Report, error) {
	return scenarios.Execute(ctx, s, j.options(s))
}

// safetyChecks judge the answers. Runs that fail only others are not shrunk, because their objectives need the whole run.
var safetyChecks = []string{"linearizable", "isolated"}

func (f *Failure) wrongCheck() string {
	if i := slices.IndexFunc(safetyChecks, f.Report.Failed); i >= 0 {
		return safetyChecks[i]
	}
	return ""
}

func (f *Failure) isWrongAnswer() bool { return f.wrongCheck() != "" }

// explain shrinks a failure, and adds its story.
func (j *Judge) explain(ctx context.Context, f *Failure) (err error) {
	if check := f.wrongCheck(); check != "" {
		j.Status("shrinking the failure of " + f.Scenario.Name)
		if j.Lab.fixedTimes {
			keepTimes(f.Scenario)
		}
		config := shrink.Config{Scenario: f.Scenario, Options: j.options(f.Scenario), Check: check, Runs: shrinkRuns, Seeds: -1}
		small, err := shrink.Run(ctx, config)
		if err != nil {
			return err
		}
		f.Scenario = small.Scenario
		if f.Report, err = j.run(ctx, f.Scenario); err != nil {
			return err
		}
	}
	f.Report.Story, err = story.Tell(ctx, f.Scenario, j.options(f.Scenario), f.Report)
	return err
}

// keepTimes ends each run of a scenario's system as unknown in which a fault begins at another time than in the scenario.
func keepTimes(s *scenarios.Scenario) {
	original := slices.Clone(s.Faults)
	isMoved := func(f faults.Fault) bool {
		return !slices.ContainsFunc(original, func(o faults.Fault) bool { return o.At == f.At && sameAction(o.Step, f.Step) })
	}
	check := &s.System.Checks[0]
	watch := check.Watch
	check.Watch = func(r *scenarios.Run) {
		if slices.ContainsFunc(r.Scenario.Faults, isMoved) {
			r.World.GiveUp("the faults do not keep the promise of the handout")
		}
		if watch != nil {
			watch(r)
		}
	}
}

func sameAction(a, b faults.Step) bool {
	first, _ := a.(faults.Action)
	second, _ := b.(faults.Action)
	return first.Name == second.Name && first.Target.String() == second.Target.String()
}
