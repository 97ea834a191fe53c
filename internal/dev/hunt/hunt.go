//go:build unix

package main

import (
	"fmt"
	"log"
	"slices"
	"time"

	"github.com/orrery-sim/orrery/checker"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/sim"
)

// hunter runs seeds until it has enough failures, or its time is over.
type hunter struct {
	clock func() time.Duration
	limit time.Duration
	finds int
	from  uint64
}

// find is a seed that fails only with the mutant.
type find struct {
	seed  uint64
	check string // or the outcome, if the code crashed or hung
}

type result struct {
	spent time.Duration
	found []find
	// breaches counts the runs in which a server broke a rule, but no check failed. A sweep lists them, but they are no finds.
	breaches int
}

// seconds returns the mean time to a failure. Without a failure it is the time spent, a lower bound.
func (r result) seconds() float64 { return r.spent.Seconds() / float64(max(len(r.found), 1)) }

func (r result) String() string {
	switch {
	case r.spent == 0:
		return ""
	case len(r.found) == 0:
		return fmt.Sprintf("none in %.0f", r.seconds())
	}
	return fmt.Sprintf("%.2g", r.seconds())
}

// needsOnly reports whether these checks would have given the same result.
func (r result) needsOnly(checks []string) bool {
	return !slices.ContainsFunc(r.found, func(f find) bool { return !slices.Contains(checks, f.check) })
}

// actions counts the actions of faults.
type actions struct{ all, skipped int }

func (a actions) String() string {
	return fmt.Sprintf("%d of %d skipped (%.1f%%)", a.skipped, a.all, 100*float64(a.skipped)/float64(max(a.all, 1)))
}

// hunt searches without the knobs that the mutant declares. A seed that also fails without the mutant does not count.
func (h *hunter) hunt(storm *scenarios.Scenario, mutant string, counts *actions) (result, error) {
	s := withoutMutantKnobs(storm)
	var res result
	for seed := h.from; res.spent < h.limit && len(res.found) < h.finds; seed++ {
		began := h.clock()
		check, breached, err := failure(s, scenarios.Options{Seed: seed, Mutant: mutant}, counts)
		if err != nil {
			return res, err
		}
		if res.spent += h.clock() - began; check == "" {
			if breached {
				res.breaches++
			}
			continue
		}
		switch control, _, err := failure(s, scenarios.Options{Seed: seed}, new(actions)); {
		case err != nil:
			return res, err
		case control != "":
			log.Printf("%s, seed %d, fails without a mutant: %s", s.FullName(), seed, control)
		default:
			res.found = append(res.found, find{seed, check})
		}
	}
	return res, nil
}

func withoutMutantKnobs(storm *scenarios.Scenario) *scenarios.Scenario {
	s, system := *storm, *storm.System
	s.System, system.Mutants = &system, slices.Clone(system.Mutants)
	for i := range system.Mutants {
		system.Mutants[i].Knobs = nil
	}
	return &s
}

// failure returns the check of the scenario that a run violates, its outcome if it crashed or hung, or "".
// It also reports whether a server broke a rule.
func failure(s *scenarios.Scenario, o scenarios.Options, counts *actions) (check string, breached bool, err error) {
	run, err := scenarios.NewRun(s, o)
	if err != nil {
		return "", false, err
	}
	defer run.Close()
	report := run.Execute(nil)
	for _, e := range run.Faults.Log() {
		if !e.Undo {
			counts.all++
		}
		if e.Skipped != "" {
			counts.skipped++
		}
	}
	if violated := report.ChecksWith(checker.Violated); len(violated) > 0 {
		check = violated[0]
	} else if report.Outcome() == sim.Crashed || report.Outcome() == sim.Stuck {
		check = report.Status
	}
	return check, len(report.Breaches()) > 0, nil
}

// clientChecks need only the requests and answers of clients, as do the checks that linearizability implies.
var clientChecks = []string{
	"linearizable", "progress", "objectives", "isolated", "linearizable-keys", "searchable", "balanced", "says-back",
}

// clientsOnly returns the scenario without the checks that look into servers.
func clientsOnly(storm *scenarios.Scenario) *scenarios.Scenario {
	s := *storm
	s.Checks = slices.DeleteFunc(slices.Clone(s.Checks), func(name string) bool {
		implied := slices.ContainsFunc(s.System.Checks, func(c scenarios.Check) bool { return c.Name == name && c.Implied })
		return !implied && !slices.Contains(clientChecks, name)
	})
	return &s
}
