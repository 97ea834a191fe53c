// Package risks answers what breaks an application first. It breaks each service and each call in turn, raises the
// load, and ranks these experiments by their harm to users.
package risks

import (
	"cmp"
	"context"
	"fmt"
	"runtime"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/orrery-sim/orrery/checker"
	"github.com/orrery-sim/orrery/faults"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/sim"
)

// The course of each experiment.
const (
	Begin  = 5 * time.Second  // of the fault
	Length = 10 * time.Second // of the fault
	After  = 20 * time.Second // in which the application can recover
)

// Search describes the experiments. The faults of its scenario are left out.
type Search struct {
	Scenario *scenarios.Scenario
	Options  scenarios.Options
	Only     []string // kinds and services; an experiment must match one of each sort that is named
	Workers  int      // 0 is one for each core

	Progress func(done, all int) // can be nil
}

// Ranking is the result of all experiments.
type Ranking struct {
	Scenario   string   `json:"scenario"`
	Seed       uint64   `json:"seed"`
	Outcome    string   `json:"outcome"`              // violated if an experiment is, else unknown if one is or none was tested, else ok
	Objectives []string `json:"objectives,omitempty"` // that each experiment must meet
	Calm       float64  `json:"calm_failed"`          // the share of requests that fail without any fault
	Risks      []Risk   `json:"risks"`                // the greatest harm first
	NotTested  []string `json:"not_tested,omitempty"` // services that no request reached, and faults that met nothing
	Planned    int      `json:"planned"`              // number of experiments
	Done       int      `json:"done"`                 // fewer than planned after an interruption

	Status sim.Status `json:"-"`
}

// Risk is the result of one experiment.
type Risk struct {
	Target   string        `json:"target"` // a service, a call such as "web -> stock", or users
	Kind     string        `json:"kind"`   // dead, one-dead, slow, failing or load
	Fault    string        `json:"fault"`
	Harm     time.Duration `json:"harm_ns"`          // the length of a total outage that would harm as many requests
	Failed   float64       `json:"failed"`           // share of the requests during the fault
	Slow     float64       `json:"slow"`             // share of the requests during the fault that succeeded late
	Outlasts time.Duration `json:"outlasts_ns"`      // how long new requests were harmed after the fault, if over a second
	Stays    bool          `json:"never_recovers"`   // they still were at the end
	Outcome  string        `json:"outcome"`          // of the objectives and the safety checks
	Reason   string        `json:"reason,omitempty"` // why the outcome is not ok
	Command  string        `json:"reproduce"`

	untested string // why the fault shows nothing
}

// Run returns the ranking. If ctx ends, it has the experiments that were done.
func (s Search) Run(ctx context.Context) (*Ranking, error) {
	if s.Scenario.System.Services == nil {
		return nil, fmt.Errorf("%s has no services, expected an application such as app/shop\n"+
			"hint: orrery sweep searches other systems for failures", s.Scenario.FullName())
	}
	s.Options.NoFaults, s.Options.For, s.Options.Context = true, Begin+Length+After, ctx
	s.Scenario = s.Scenario.ForRun(s.Options)
	graph := &graph{}
	calm, err := s.execute(ctx, nil, graph.watch)
	if err != nil || calm == nil {
		return nil, cmp.Or(err, ctx.Err())
	}
	if !slices.ContainsFunc(calm.Phases, func(p scenarios.Phase) bool { return p.OK > 0 }) {
		return nil, fmt.Errorf("no request succeeds even without a fault\nhint: see why with %s", calm.Command)
	}
	plan, unreached, err := graph.plan(calm, s.Only)
	if err != nil {
		return nil, err
	}
	usual := usualOf(calm.History().Ops)
	r := &Ranking{Scenario: s.Scenario.FullName(), Seed: s.Options.Seed, Calm: usual.failed, NotTested: unreached, Planned: len(plan)}
	for _, o := range s.Scenario.Objectives {
		if o.During.To == 0 {
			r.Objectives = append(r.Objectives, o.String())
		}
	}
	results, err := s.runAll(ctx, plan, usual)
	if err != nil {
		return nil, err
	}
	r.rank(results)
	return r, nil
}

// runAll returns the results in the order of the plan. Those that were interrupted are nil.
func (s Search) runAll(ctx context.Context, plan []experiment, usual *usual) ([]*Risk, error) {
	results, errs := make([]*Risk, len(plan)), make([]error, len(plan))
	var workers sync.WaitGroup
	var lock sync.Mutex
	begun, done := 0, 0
	next := func(finished int) int {
		lock.Lock()
		defer lock.Unlock()
		if done += finished; s.Progress != nil {
			s.Progress(done, len(plan))
		}
		begun++
		return begun - 1
	}
	for range min(cmp.Or(s.Workers, runtime.GOMAXPROCS(0)), len(plan)) {
		workers.Go(func() {
			for i := next(0); i < len(plan) && ctx.Err() == nil; i = next(1) {
				results[i], errs[i] = s.try(ctx, plan[i], usual)
			}
		})
	}
	workers.Wait()
	return results, cmp.Or(errs...)
}

// try runs one experiment.
func (s Search) try(ctx context.Context, e experiment, usual *usual) (*Risk, error) {
	fault, err := faults.Parse(fmt.Sprintf("at %v for %v: %s", Begin, Length, e.action))
	if err != nil {
		return nil, err
	}
	report, err := s.execute(ctx, faults.Schedule{fault}, nil)
	if report == nil {
		return nil, err
	}
	risk := &Risk{Target: e.target, Kind: e.kind, Fault: e.action, Command: report.Command}
	usual.judge(risk, report.History().Ops)
	risk.Outcome, risk.Reason = verdict(report)
	if idle := slices.Concat(report.Idle, report.Skipped); len(idle) > 0 && risk.Harm == 0 && risk.Reason == "" {
		risk.untested = idle[0]
	}
	return risk, nil
}

// execute runs the scenario with some faults. The report is nil if ctx has ended.
func (s Search) execute(ctx context.Context, schedule faults.Schedule, observe func(*scenarios.Run)) (*scenarios.Report, error) {
	o := s.Options
	o.Faults, o.Observe = slices.Concat(o.Faults, schedule), observe
	report, err := scenarios.Execute(ctx, s.Scenario, o)
	if ctx.Err() != nil {
		return nil, nil
	}
	return report, err
}

// verdict returns the outcome of a run without the check progress. An application that does not recover is a risk,
// but only objectives say whether that is allowed.
func verdict(report *scenarios.Report) (outcome, reason string) {
	for _, c := range report.Checks {
		if c.Verdict == checker.Violated && c.Check != "progress" {
			return sim.Violated.String(), c.Check + ": " + c.Reason
		}
	}
	for _, c := range report.Checks {
		if c.Verdict == checker.Unknown && c.Check != "progress" {
			return sim.Unknown.String(), c.Check + ": " + c.Reason
		}
	}
	if s := report.Outcome(); s == sim.OK || s == sim.Stuck || report.NotTested {
		return sim.OK.String(), ""
	}
	return sim.Unknown.String(), report.Reason
}

// rank sorts the results, and finds the outcome of all.
func (r *Ranking) rank(results []*Risk) {
	r.Risks = []Risk{}
	for _, risk := range results {
		if risk == nil {
			continue
		}
		if r.Done++; risk.untested != "" {
			r.NotTested = append(r.NotTested, strings.TrimPrefix(risk.untested, fmt.Sprintf("at %v: ", Begin)))
		} else {
			r.Risks = append(r.Risks, *risk)
		}
	}
	slices.SortStableFunc(r.Risks, func(a, b Risk) int { return cmp.Compare(b.Harm, a.Harm) })
	has := func(s sim.Status) bool {
		return slices.ContainsFunc(r.Risks, func(risk Risk) bool { return risk.Outcome == s.String() })
	}
	switch {
	case has(sim.Violated):
		r.Status = sim.Violated
	case has(sim.Unknown) || len(r.Risks) == 0 || r.Done < r.Planned:
		r.Status = sim.Unknown
	default:
		r.Status = sim.OK
	}
	r.Outcome = r.Status.String()
}
