package scenarios

import (
	"fmt"
	"strings"
)

// This file decides between the present file of a built-in scenario and its earlier one: see formerfile.go.

// choice says how far the file of a scenario is settled. [NewRun] tries no other file once it is.
type choice uint8

const (
	chosenForRun choice = iota + 1
	chosenForAllSeeds
)

// Replacement says that the earlier file of a built-in scenario runs, because the present one does not fit.
type Replacement struct {
	Asked    string `json:"asked"`    // the scenario that does not run, such as raft/storm
	Reason   string `json:"reason"`   // what it refuses
	Runs     string `json:"runs"`     // the one that does
	Workload string `json:"workload"` // of that one
}

// String returns a note for people.
func (r *Replacement) String() string {
	return fmt.Sprintf("%s runs instead of %s, which does not fit (%s). It is the file of an earlier release, with %s",
		r.Runs, r.Asked, r.Reason, r.Workload)
}

// Replacement returns why [Scenario.ForRun] or [Scenario.ForSweep] has returned this scenario instead of another, or nil.
func (s *Scenario) Replacement() *Replacement { return s.replacement }

// ForRun returns the scenario whose file [NewRun] would run with these options. It keeps that file whatever options
// follow, and refuses those that do not fit. Call it before you add faults to a run.
func (s *Scenario) ForRun(o Options) *Scenario {
	if s.chosen != 0 {
		return s
	}
	return s.choose(chosenForRun, []Options{o})
}

// worldsToFit is the number of seeds that a dense storm must accept. They are always the first ones, so that
// all parts of a sweep choose alike, on any machine and with any seeds. A rarer world that refuses fails its seed.
const worldsToFit = 100

// ForSweep returns the scenario whose file all seeds run with each of these options. That is the earlier file of a
// built-in scenario if the present one refuses them in some of its worlds, and the earlier one does not.
// [Sweep.Run] calls it. Call it yourself before you run or repeat single seeds of a sweep.
func (s *Scenario) ForSweep(options ...Options) *Scenario {
	if s.chosen == chosenForAllSeeds || s.replacement != nil {
		return s
	}
	seeds := uint64(1)
	if s.isDense() {
		seeds = worldsToFit
	}
	var runs []Options
	for _, o := range options {
		for o.Seed = 1; o.Seed <= seeds; o.Seed++ {
			runs = append(runs, o)
		}
	}
	return s.choose(chosenForAllSeeds, runs)
}

// choose returns the first of the present and the earlier file that accepts all runs, or else the present one.
func (s *Scenario) choose(scope choice, runs []Options) *Scenario {
	former := s.former()
	if former == nil {
		return s
	}
	if o, refusal := s.firstRefusal(runs); refusal != nil {
		if _, err := former.firstRefusal(runs); err == nil {
			return former.replacing(s, o, refusal)
		}
	}
	present := *s
	present.chosen = scope
	return &present
}

// firstRefusal returns the first of some runs that this file cannot start, and the reason.
func (s *Scenario) firstRefusal(runs []Options) (Options, error) {
	for i, o := range runs {
		if !s.isDense() && i > 0 && runs[i-1].Seed+1 == o.Seed { // without a dense storm, all seeds have the same world
			continue
		}
		r, err := prepareRun(s, o)
		if err != nil {
			return o, err
		}
		r.Close()
	}
	return Options{}, nil
}

// replacing notes in an earlier file that it runs instead of the present one, which has refused the options.
func (s *Scenario) replacing(present *Scenario, o Options, refusal error) *Scenario {
	reason, _, _ := strings.Cut(refusal.Error(), "\n") // without hints and further errors
	s.chosen = chosenForAllSeeds
	s.replacement = &Replacement{Asked: present.FullName(), Reason: reason, Runs: s.FullName(), Workload: o.Extend(s).WorkloadText()}
	return s
}

// WorkloadText says how long the clients do what, such as "21s of register, 4 clients, 3 keys".
func (s *Scenario) WorkloadText() string {
	return fmt.Sprintf("%v of %s", s.Run+s.Settle, s.Workload.Summary())
}
