// Package shrink reduces a failing run to what the failure needs.
//
// It runs smaller candidates, and keeps those that fail in the same check. It removes faults by
// delta debugging (Zeller and Hildebrandt, "Simplifying and Isolating Failure-Inducing Input",
// IEEE Transactions on Software Engineering 28(2), 2002, section 3). These steps repeat as long
// as one of them helps:
//
//   - ask only the failing check;
//   - use fewer servers, clients, keys and operations;
//   - end the run at the failure;
//   - replace faults by the actions that they led to, with nodes and times, or by a part of them;
//   - start faults earlier, make them shorter and weaker, and aim them at fewer nodes;
//   - reset knobs, and round times.
//
// With fewer servers or clients, the same seed gives another run, in which the bug may stay
// hidden. So shrink also tries a few other seeds.
//
// A dense storm has too many faults for these steps, so a random search thins it first. That search also
// replaces moves, such as "hold message 17th Vote from n1 to n2", by faults on links.
//
// The result depends only on the scenario and the options. It is small, but not always the
// smallest possible.
package shrink

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/orrery-sim/orrery/checker"
	"github.com/orrery-sim/orrery/internal/base/assertion"
	"github.com/orrery-sim/orrery/internal/base/suggest"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/sim"
)

// Defaults of a [Config].
const (
	DefaultRuns  = 600
	DefaultSeeds = 5
)

// Outcomes that can take the place of a check: the simulated code panicked, or hung.
const (
	Crashed = "crashed"
	Stuck   = "stuck"
)

// Config describes the run to shrink.
type Config struct {
	Scenario *scenarios.Scenario
	Options  scenarios.Options // the seed, mutant, knobs and faults; others are ignored

	Check string // that must still fail, or [Crashed] or [Stuck]; "" is the first that fails
	Runs  int    // maximum number of runs; 0 is DefaultRuns, and more to thin many faults
	Seeds int    // number of other seeds to try, from 1 on; 0 is DefaultSeeds, -1 is none

	// Progress is called after every run. It can be nil.
	Progress func(Progress)
}

// Progress is the state of a search.
type Progress struct {
	Runs, Most int // finished, and maximum
	Best       Size
}

// Size is the size of a run.
type Size struct {
	Faults  int           `json:"faults"` // in the schedule
	Acts    int           `json:"acts"`   // the number of actions that these faults caused
	Nodes   int           `json:"nodes"`  // servers
	Clients int           `json:"clients"`
	Keys    int           `json:"keys"`
	Ops     int           `json:"operations"` // called
	Time    time.Duration `json:"time_ns"`    // virtual time at the end
	Events  uint64        `json:"events"`
}

// String returns a text such as "1 fault (4 actions), 5 nodes, 4 clients, 312 operations, 6.2s".
func (s Size) String() string {
	count := func(n int, what string) string {
		if n == 1 {
			return "1 " + what
		}
		return fmt.Sprintf("%d %ss", n, what)
	}
	done := count(s.Faults, "fault")
	if s.Acts != s.Faults {
		done += " (" + count(s.Acts, "action") + ")"
	}
	return strings.Join([]string{done, count(s.Nodes, "node"), count(s.Clients, "client"),
		count(s.Ops, "operation"), s.Time.Round(time.Millisecond).String()}, ", ")
}

// Result is the smallest failing run that was found.
type Result struct {
	// Scenario repeats the run with its DefaultSeed and without options. If the failure comes
	// from a mutant, or was expected, it expects the failure. Otherwise, the failure is a bug,
	// and it expects ok.
	Scenario *scenarios.Scenario `json:"-"`
	Check    string              `json:"check"`  // that fails, or Crashed or Stuck
	Reason   string              `json:"reason"` // in one line
	Before   Size                `json:"before"`
	After    Size                `json:"after"`
	Runs     int                 `json:"runs"`  // number of runs
	Whole    bool                `json:"whole"` // false if interrupted or out of runs
}

// Run looks for a smaller run that fails in the same check. When ctx ends, it returns the
// smallest so far. It returns an error if the first run is impossible or does not fail.
func Run(ctx context.Context, c Config) (*Result, error) {
	if c.Runs < 0 || c.Seeds < -1 {
		return nil, fmt.Errorf("%d runs and %d seeds, expected no negative number", c.Runs, c.Seeds)
	}
	extends := c.Runs == 0
	if extends {
		c.Runs = DefaultRuns
	}
	if c.Seeds == 0 {
		c.Seeds = DefaultSeeds
	}
	c.Scenario = c.Scenario.ForRun(c.Options)
	if err := knownCheck(c.Scenario, c.Check); err != nil {
		return nil, err
	}
	s := &search{ctx: ctx, c: c, seen: map[string]bool{}, extends: extends}
	before, err := s.begin()
	if err != nil {
		return nil, err
	}
	s.shrink()
	r := &Result{
		Scenario: s.best.saved, Check: s.target, Reason: s.best.reason,
		Before: before, After: s.best.size, Runs: s.runs, Whole: !s.exhausted(),
	}
	r.name(c.Scenario, c.Options, s.best.status)
	if s.best.namesEvents() {
		r.Scenario.Shows += " It still moves single messages, which it can miss after a change of the system."
	}
	return r, nil
}

// name sets the name, the description and the expected outcome of the scenario.
func (r *Result) name(from *scenarios.Scenario, o scenarios.Options, status sim.Status) {
	s := r.Scenario
	s.Shows = fmt.Sprintf("Shrunk from %s, seed %d: %s.", from.FullName(), o.Seed, strings.TrimSuffix(r.Reason, "."))
	s.Tags = nil
	s.Name = s.Mutant
	if s.Mutant == "" {
		check, _, _ := strings.Cut(r.Check, " ") // the claim of an assertion is no name for a file
		s.Name = fmt.Sprintf("%s-%s-seed%d", from.Name, check, o.Seed)
	}
	if s.System.HasCheck(r.Check) {
		s.Check = r.Check
	}
	if s.Mutant == "" && from.Expect == sim.OK {
		s.Expect = sim.OK
		return
	}
	s.Expect = status
}

func knownCheck(s *scenarios.Scenario, check string) error {
	if check == "" || check == Crashed || check == Stuck || assertion.IsAlways(check) {
		return nil
	}
	for _, name := range s.Checks {
		if name == check {
			return nil
		}
	}
	known := append([]string{Crashed, Stuck}, s.Checks...)
	hint := suggest.Hint(check, known)
	if hint == "" {
		hint = ", expected one of " + strings.Join(known, ", ")
	}
	return fmt.Errorf("%s has no check %q%s", s.FullName(), check, hint)
}

// blamed returns the first check that failed, an outcome, or "".
func blamed(r *scenarios.Report) string {
	switch r.Outcome() {
	case sim.Crashed:
		return Crashed
	case sim.Violated, sim.Stuck:
		for _, c := range r.Checks {
			if c.Verdict == checker.Violated && (c.Check != "progress" || r.Outcome() == sim.Stuck) {
				return c.Check
			}
		}
		return Stuck
	}
	return ""
}

// fails reports whether a run failed in the check.
func fails(r *scenarios.Report, check string) bool {
	switch check {
	case Crashed:
		return r.Outcome() == sim.Crashed
	case Stuck:
		return r.Outcome() == sim.Stuck
	}
	return r.Failed(check)
}

// doesNotFail is the error for a run that does not fail as required.
func doesNotFail(s *scenarios.Scenario, r *scenarios.Report, check string) error {
	if other := blamed(r); other != "" {
		return fmt.Errorf("%s, seed %d, fails in check %[4]s, not in %[3]s: %[5]s", r.Scenario, r.Seed, check, other, r.Reason)
	}
	text := fmt.Sprintf("nothing to shrink: %s, seed %d, ends as %s", r.Scenario, r.Seed, r.Status)
	if r.Mutant == "" {
		text += "\nhint: orrery sweep " + s.Argument() + " finds seeds that fail"
	} else {
		text += "\nhint: orrery sweep " + s.Argument() + " --mutant " + r.Mutant + " finds seeds that fail"
	}
	return errors.New(text)
}
