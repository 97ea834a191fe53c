package scenarios

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/orrery-sim/orrery/checker"
	"github.com/orrery-sim/orrery/faults"
	"github.com/orrery-sim/orrery/sim"
)

// Odds say when a run was lost: how many of its possible futures fail, seen from its moments.
type Odds struct {
	Scenario string   `json:"scenario"`
	Seed     uint64   `json:"seed"`
	Fails    string   `json:"fails"`   // the check that fails in the run and counts in its futures, or the outcome
	Futures  int      `json:"futures"` // of each moment
	Chances  []Chance `json:"moments"` // in the order of time; the last is the failure itself
}

// Chance is the number of futures of a moment that fail.
type Chance struct {
	Moment
	Failed int `json:"failed"`
}

// mostMoments is the number of moments whose futures run. They are chosen where the odds change.
const mostMoments = 10

// FindOdds repeats a run that fails. From its faults and milestones, it lets the run go on in other ways: with the
// same faults, but with other latencies, timeouts and requests. The search halves the time in which the odds of
// failing rise the most, so it finds the moment that decided. Progress gets the number of runs so far, and can be nil.
func FindOdds(ctx context.Context, s *Scenario, o Options, futures int, progress func(runs int)) (*Odds, error) {
	s = s.ForRun(o)
	run, err := NewRun(s, o)
	if err != nil {
		return nil, err
	}
	defer run.Close()
	report := run.Execute(func() bool { return ctx.Err() != nil })
	if ctx.Err() != nil {
		return nil, ctx.Err()
	}
	odds := &Odds{Scenario: s.FullName(), Seed: o.Seed, Futures: futures, Fails: report.Status}
	if i := slices.IndexFunc(report.Checks, func(c Result) bool { return c.Verdict == checker.Violated }); i >= 0 {
		odds.Fails = report.Checks[i].Check
	} else if report.Outcome() == sim.OK || report.Outcome() == sim.Unknown {
		return nil, fmt.Errorf("%s, seed %d: %s, expected a run that fails\nhint: orrery sweep %s finds seeds that fail", odds.Scenario, o.Seed, report.Status, s.Argument())
	}
	if s.isDense() { // it would draw other faults in each future
		s, o.Faults, o.Places, o.Labels = run.Saved(), nil, nil, nil
	}
	moments := report.turns(run.Scenario.Run)
	last := len(moments) - 1
	known := map[int]int{last: futures}
	for next := 0; next >= 0 && len(known) <= mostMoments; next = steepest(known, last) {
		future := futureOf{s, o, moments[next].At + 1, odds.Fails}
		sum, err := Sweep{Scenario: s, Options: o, From: 1, To: uint64(futures), Worker: func() (Worker, error) { return future, nil },
			Progress: func(sum *Summary) {
				if progress != nil {
					progress((len(known)-1)*futures + sum.Done)
				}
			}}.Run(ctx)
		if err = cmp.Or(err, ctx.Err()); err != nil {
			return nil, err
		}
		known[next] = sum.Failed
	}
	for i, m := range moments {
		if failed, ok := known[i]; ok {
			odds.Chances = append(odds.Chances, Chance{m, failed})
		}
	}
	return odds, nil
}

// turns returns the moments of a failed run from which it could have gone on in another way: its start, faults
// and milestones before a time. The last one is the failure.
func (r *Report) turns(end time.Duration) []Moment {
	failed := Moment{At: r.At, Event: cmp.Or(r.Event, r.Events), Who: "run", Text: "fails"}
	for _, c := range r.Checks {
		for _, op := range c.Operations {
			if op.ReturnEvent == failed.Event {
				failed.At = time.Duration(op.Return)
			}
		}
	}
	list := []Moment{{Who: "run", Text: "starts"}}
	for _, m := range r.Timeline {
		if m.Event >= failed.Event || m.At+1 >= end {
			break
		}
		if last := &list[len(list)-1]; last.At == m.At {
			*last = m
		} else {
			list = append(list, m)
		}
	}
	return append(list, failed)
}

// steepest returns the moment in the middle of the two known ones between which the number of failures rises the
// most, or -1 if these are neighbours.
func steepest(known map[int]int, last int) int {
	from, to, most := 0, last, -1
	for i, j := 0, 1; j <= last; j++ {
		if _, ok := known[j]; !ok {
			continue
		}
		if rise := known[j] - known[i]; rise > most {
			from, to, most = i, j, rise
		}
		i = j
	}
	if to-from < 2 {
		return -1
	}
	return (from + to) / 2
}

// futureOf runs futures of a moment instead of seeds.
type futureOf struct {
	scenario *Scenario
	options  Options
	at       time.Duration
	fails    string
}

// Close implements [Worker].
func (f futureOf) Close() {}

// Run implements [Worker].
func (f futureOf) Run(ctx context.Context, n uint64) (Seed, bool) {
	o := f.options
	reseed := faults.Action{Name: "reseed", Amounts: []faults.Amount{{Unit: faults.Event, N: int64(n)}}}
	o.Faults = append(slices.Clone(o.Faults), faults.Fault{When: faults.When{At: f.at}, Step: reseed})
	report, err := Execute(ctx, f.scenario, o)
	if report == nil {
		return Seed{Seed: n, Outcome: sim.Unknown.String(), Reason: err.Error()}, true
	}
	return Seed{Seed: n, Outcome: report.Status, Failed: report.Failed(f.fails) || report.Status == f.fails}, ctx.Err() == nil
}
