// Package control lets a proof test its own scenario. It runs seeds that have passed once more, each with one known fault
// of [scenarios.System.Controls], and says which faults the checks noticed.
//
// The same seed has passed without the fault, so a failure after the first hit is due to it. The reports of these runs
// stay in this package: nothing can save them, or show them as failures.
package control

import (
	"cmp"
	"context"
	"slices"

	"github.com/orrery-sim/orrery/checker"
	"github.com/orrery-sim/orrery/internal/base/crash"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/sim"
)

// Budget returns the most runs that the controls of a proof take together. One for every twelve leaves room below a tenth,
// because a planted run can cost more than a plain one.
func Budget(proof scenarios.Sweep) int {
	const oneIn, least, most = 12, 12, 100
	return int(min(max((proof.To-proof.From+1)/oneIn, least), most))
}

// Run runs the controls of a proof that has succeeded. They take turns until each is noticed or the budget is spent.
// The results do not depend on the number of workers. Progress gets the number of runs so far.
func Run(ctx context.Context, proof scenarios.Sweep, proved *scenarios.Summary, progress func(runs int)) []Result {
	offer := proof.Scenario.System.Controls
	if offer == nil {
		return nil
	}
	var trials []*trial
	for _, c := range offer(proof.Options.Extend(proof.Scenario)) {
		trials = append(trials, &trial{Control: c})
	}
	budget, runs := Budget(proof), 0
	for _, seed := range passed(proved, budget) {
		round := slices.DeleteFunc(inTurn(trials), (*trial).isSettled)
		round = round[:min(len(round), budget-runs)]
		for batch := range slices.Chunk(round, scenarios.Parallel(proof.Scenario.Workers(proof.Workers), uint64(len(round)))) {
			var all crash.Group
			for _, t := range batch {
				all.Go(func() { t.run(ctx, proof, seed) })
			}
			all.Wait()
			runs += len(batch)
			progress(runs)
		}
	}
	results := make([]Result, len(trials))
	for i, t := range trials {
		results[i] = t.result(ctx.Err() != nil)
	}
	return results
}

// passed returns the first seeds of a proof. It leaves out those that the summary lists as not tested. None has failed.
func passed(proved *scenarios.Summary, most int) (seeds []uint64) {
	for i := uint64(0); i <= proved.To-proved.From && len(seeds) < most; i++ {
		seed := proved.From + i
		if !slices.ContainsFunc(proved.NotTested, func(s scenarios.Seed) bool { return s.Seed == seed }) {
			seeds = append(seeds, seed)
		}
	}
	return seeds
}

// inTurn returns the first trial of each name, then the second of each, and so on. So a short budget reaches every kind.
func inTurn(trials []*trial) []*trial {
	place, seen := map[*trial]int{}, map[string]int{}
	for _, t := range trials {
		place[t] = seen[t.Name]
		seen[t.Name]++
	}
	return slices.SortedStableFunc(slices.Values(trials), func(a, b *trial) int { return cmp.Compare(place[a], place[b]) })
}

// trial collects what the runs of one control have shown.
type trial struct {
	scenarios.Control
	runs, candidates int

	// The next fields count only runs that passed, or in which a check noticed the planted fault.
	hitRuns, hits, harmless int
	note                    string
	unless                  string // "" as soon as one run is without doubt

	noticedBy string // a check of data
	spoiled   string // how a run has failed otherwise
	untested  bool   // a run with hits has tested nothing
}

func (t *trial) isSettled() bool {
	const enough = 2 // runs to see that it finds no place, or does no harm
	if t.Plant == nil || t.noticedBy != "" {
		return true
	}
	return t.runs >= enough && (t.candidates == 0 || t.hits == 0 && t.harmless > 0)
}

func (t *trial) run(ctx context.Context, proof scenarios.Sweep, seed uint64) {
	if ctx.Err() != nil {
		return
	}
	var after func() scenarios.Planted
	o := proof.Options
	o.Seed, o.Context = seed, ctx
	o.Observe = func(r *scenarios.Run) { after = t.Plant(r) }
	report, _ := scenarios.Execute(ctx, proof.Scenario, o) // the cases below tell its errors apart
	switch {
	case report == nil: // the proof has run this seed, so the machine has changed since
		t.spoiled = "a run could not begin"
	case ctx.Err() != nil:
	case report.Hash == "": // the process that hangs may still change what the control has counted
		t.runs++
		t.spoiled = "a run hung"
	default:
		t.add(after(), report, proof.Scenario.System)
	}
}

func (t *trial) add(p scenarios.Planted, report *scenarios.Report, system *scenarios.System) {
	t.runs++
	t.candidates += p.Candidates
	notices := func(c scenarios.Result) bool {
		hasBegun := p.Hits+p.Harmless > 0 || p.First > 0 // a check can end the run before a repeat has its answer
		isLater := hasBegun && cmp.Or(c.Event, report.Events) >= p.First
		return c.Verdict == checker.Violated && judgesData(system, c.Check) && isLater
	}
	switch i := slices.IndexFunc(report.Checks, notices); {
	case i >= 0:
		t.noticedBy = report.Checks[i].Check
	case report.NotTested:
		t.untested = t.untested || p.Hits > 0
		return
	case report.Outcome() != sim.OK:
		t.spoiled = "a run ended as " + report.Status
		if failed := report.ChecksWith(checker.Violated); len(failed) > 0 {
			t.spoiled = "the check " + failed[0] + " failed"
		}
		return
	}
	if p.Hits > 0 {
		if t.hits == 0 || p.Unless == "" {
			t.unless = p.Unless
		}
		t.hitRuns++
	}
	// The note is that of the run which has shown the most.
	if p.Hits > 0 || t.hits == 0 && (p.Harmless > 0 || t.harmless == 0 && (p.Candidates > 0 || t.note == "")) {
		t.note = p.Note
	}
	t.hits += p.Hits
	t.harmless += p.Harmless
}

// judgesData reports whether a check is about right answers or data. Assertions are in neither list, and count.
func judgesData(system *scenarios.System, check string) bool {
	isLiveness := func(c scenarios.Check) bool { return c.Name == check && c.Liveness }
	return !slices.ContainsFunc(slices.Concat(scenarios.Common, system.Checks), isLiveness)
}
