package shrink

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/orrery-sim/orrery/faults"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/sim"
)

// search is one search for a smaller run.
type search struct {
	ctx    context.Context
	c      Config
	target string // the check that must fail
	runs   int
	best   found
	seen   map[string]bool // candidates that have been run, as YAML

	events  uint64 // of all runs
	extends bool   // the user set no limit, so thinning gets runs of its own
	aside   *found // the smallest run, while the thinner tries another beginning

	// Of the first run:
	storm    *scenarios.Scenario // with its drawn world, if it has a dense storm
	length   time.Duration
	promised bool // see isPromised
	cutShort bool // see watchShutdowns
}

// found is a run that fails.
type found struct {
	scenario *scenarios.Scenario // complete, with its seed
	saved    *scenarios.Scenario // the same, with the hash of its run
	size     Size
	log      []faults.LogEntry
	reason   string
	status   sim.Status
	failedAt time.Duration      // when the failure was certain
	messages map[string]message // see movedMessages
	suspects []sim.Stalled      // see aimStalls
}

// begin executes the first run.
func (s *search) begin() (Size, error) {
	o := s.c.Options
	o.Until, o.Observe = 0, nil
	run, err := scenarios.NewRun(s.c.Scenario, o)
	if err != nil {
		return Size{}, err
	}
	defer run.Close()
	saved := run.Saved()
	cutShort := watchShutdowns(run.World, saved.Faults)
	report := s.execute(run)
	if err := s.ctx.Err(); err != nil {
		return Size{}, err
	}
	s.target = cmp.Or(s.c.Check, blamed(report))
	s.length, s.promised, s.cutShort = saved.Run, s.isPromised(run), *cutShort
	if storm := run.Scenario.Storm; storm != nil && storm.Dense {
		s.storm = run.Scenario
	}
	if s.c.Check == "" && s.target != "" || fails(report, s.target) {
		s.accept(saved, run, report)
		return s.best.size, nil
	}
	// Another check may have ended the run before the required one could fail.
	if only := s.only(saved); s.c.Check != "" && s.try(only) {
		return s.best.size, nil
	}
	return Size{}, doesNotFail(s.c.Scenario, report, s.c.Check)
}

// only returns the scenario with just the check that must fail.
func (s *search) only(of *scenarios.Scenario) *scenarios.Scenario {
	c := *of
	c.Check = ""
	if c.System.HasCheck(s.target) {
		c.Checks = []string{s.target}
		if s.target != "objectives" {
			c.Objectives = nil // a file with objectives always has their check
		}
	}
	return &c
}

func (s *search) execute(run *scenarios.Run) *scenarios.Report {
	s.runs++
	report := run.Execute(func() bool { return s.ctx.Err() != nil })
	s.events += report.Events
	return report
}

// exhausted reports whether the search must end.
func (s *search) exhausted() bool { return s.ctx.Err() != nil || s.runs >= s.c.Runs }

// try runs a candidate, and keeps it if it fails in the same check. It skips candidates that are
// impossible, or have run before.
func (s *search) try(c *scenarios.Scenario) bool {
	if s.exhausted() {
		return false
	}
	key := string(c.YAML())
	if s.seen[key] {
		return false
	}
	s.seen[key] = true
	run, err := scenarios.NewRun(c, scenarios.Options{Seed: c.DefaultSeed()})
	if err != nil {
		return false
	}
	defer run.Close()
	if s.promised && !s.isPromised(run) {
		return false
	}
	cutShort := watchShutdowns(run.World, c.Faults)
	report := s.execute(run)
	ok := s.ctx.Err() == nil && fails(report, s.target) && (s.cutShort || !*cutShort)
	if ok {
		s.accept(c, run, report)
	}
	s.showProgress()
	return ok
}

func (s *search) showProgress() {
	smallest := &s.best
	if s.aside != nil && s.aside.smaller(smallest) {
		smallest = s.aside
	}
	if s.c.Progress != nil {
		s.c.Progress(Progress{Runs: s.runs, Most: s.c.Runs, Best: smallest.size})
	}
}

// trySeeds tries a candidate with its own seed, and then with others.
func (s *search) trySeeds(c *scenarios.Scenario) bool {
	if s.try(c) {
		return true
	}
	for seed := uint64(1); seed <= uint64(max(s.c.Seeds, 0)); seed++ {
		if seed == c.DefaultSeed() {
			continue
		}
		other := *c
		other.Seed = new(seed)
		if s.try(&other) {
			return true
		}
	}
	return false
}

func (s *search) accept(c *scenarios.Scenario, run *scenarios.Run, r *scenarios.Report) {
	log := slices.Clone(run.Faults.Log())
	s.seen[string(c.YAML())] = true
	s.best = found{
		scenario: c, saved: run.Saved(), log: log, reason: r.Reason, status: r.Outcome(), failedAt: failedAt(r, s.target),
		messages: movedMessages(run, c.Faults), suspects: suspectsOf(r, s.target),
	}
	s.best.size = Size{
		Faults: len(c.Faults), Acts: acts(log), Nodes: c.Nodes, Clients: c.Workload.Clients, Keys: c.Workload.Keys,
		Ops: len(run.Workload.Ops()), Time: r.At, Events: r.Events,
	}
	for _, res := range r.Checks {
		if res.Check == s.target {
			s.best.reason = res.Check + ": " + res.Reason
		}
	}
	if r.Outcome() == sim.Crashed {
		s.best.reason = r.Reason
	}
}

// acts counts the actions in a log.
func acts(log []faults.LogEntry) int {
	n := 0
	for _, d := range log {
		if !d.Undo && d.Skipped == "" {
			n++
		}
	}
	return n
}

// failedAt returns the time of the failure, if the report has it.
func failedAt(r *scenarios.Report, check string) time.Duration {
	for _, res := range r.Checks {
		if res.Check == check && res.History != nil && res.History.Violation != nil {
			return min(r.At, time.Duration(res.History.Violation.Op.Return))
		}
	}
	return r.At
}

// edit tries a change to the best run so far, and reports whether it was kept.
func (s *search) edit(change func(c *scenarios.Scenario)) bool { return s.try(s.changed(change)) }

func (s *search) changed(change func(c *scenarios.Scenario)) *scenarios.Scenario {
	c := *s.best.scenario
	c.Faults = slices.Clone(c.Faults)
	change(&c)
	return &c
}
