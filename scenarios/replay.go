package scenarios

import (
	"cmp"
	"context"
	"fmt"
	"path/filepath"
	"strings"

	"github.com/orrery-sim/orrery/sim"
)

// The search for a saved failure tries leastSeeds. Short runs get more, up to mostSeeds or mostEvents.
const (
	leastSeeds  = 300
	mostSeeds   = 3000
	mostEvents  = 3_000_000
	seedsAtOnce = 10
	leastTested = 30 // a shrunk run has so few operations that many seeds test nothing
)

// Replay runs a saved run, and returns the report that decides whether it still ends as expected. It ignores the
// seed of the options.
//
// Any change of code can move events, so that the saved seed misses a bug that is still there. If a saved failure
// does not show, Replay therefore tries at least 300 seeds, on all cores. It returns the report of the lowest seed
// that fails, or else that of the saved seed, or of the lowest seed that is ok if the saved one was not tested.
// The report is unknown if a seed could not be judged, or if fewer than 30 were tested. Its notes say what happened.
// There is no search if the options change the length of the run. If ctx ends first, Replay returns its error.
func Replay(ctx context.Context, s *Scenario, o Options) (*Report, error) {
	o.Context = ctx
	sweep := Sweep{Scenario: s, Options: o}
	saved, err := sweep.execute(s.DefaultSeed(), func() bool { return ctx.Err() != nil })
	switch {
	case err != nil:
		return nil, err
	case saved == nil:
		return nil, ctx.Err()
	case !s.IsSavedFailure() || o.Until != 0 || o.For != 0 || o.NoFaults || s.showsFailure(saved):
		return saved, nil
	case saved.Outcome() == sim.Crashed: // no other seed can excuse this
		return saved, nil
	}
	sweep.Options = s.withWiderStalls(o)
	found, note, err := sweep.searchFailure(ctx, saved.NotTested && s.Expect == sim.OK)
	if err != nil {
		return nil, err
	}
	if found == nil {
		found = saved
	}
	found.Replayed = fmt.Sprintf("the saved run no longer repeats: seed %d now ends %s. %s", saved.Seed, saved.Status, note)
	found.Notes = append(found.Notes, found.Replayed)
	return found, nil
}

// searchFailure returns the report of the lowest seed that shows the saved failure, or nil, and a sentence about it.
// Without a failure, it returns a seed that keeps the search from passing, or one that is ok as a substitute for the saved one.
func (s Sweep) searchFailure(ctx context.Context, substitute bool) (found *Report, note string, err error) {
	var events, unknown uint64
	var tested, untested, undecided *Report
	s.Each = func(r *Report) {
		events += r.Events
		switch {
		case s.Scenario.showsFailure(r):
			found = lowerSeed(found, r)
		case r.Outcome() == sim.OK:
			tested = lowerSeed(tested, r)
		case r.NotTested:
			untested, unknown = lowerSeed(untested, r), unknown+1
		case r.Outcome() == sim.Unknown:
			undecided, unknown = lowerSeed(undecided, r), unknown+1
		}
	}
	cheap := s.Scenario.System.Code == "" // the events of a program do not measure its work
	for s.To < leastSeeds || cheap && s.To < mostSeeds && events < mostEvents {
		s.From, s.To = s.To+1, s.To+seedsAtOnce
		if _, err := s.Run(ctx); err != nil {
			return nil, "", err
		}
		if err := ctx.Err(); err != nil {
			return nil, "", err
		}
		if found != nil {
			return found, fmt.Sprintf("Seed %d fails instead", found.Seed), nil
		}
	}
	note = fmt.Sprintf("Seeds 1 to %d do not show the failure either", s.To)
	if unknown > 0 {
		note += fmt.Sprintf(", but %d of them ended unknown", unknown)
	}
	switch {
	case s.Scenario.Expect != sim.OK:
	case undecided != nil || s.To-unknown < leastTested:
		return cmp.Or(undecided, untested), note + ", so the bug may still be there", nil
	case substitute:
		return tested, note, nil
	}
	return nil, note, nil
}

// lowerSeed returns the report with the lower seed. The first can be nil.
func lowerSeed(a, b *Report) *Report {
	if a != nil && a.Seed < b.Seed {
		return a
	}
	return b
}

// IsSavedFailure reports whether the scenario stands for a run that failed. A file that expects ok and has no
// identity shows this only by its check, its description or its folder.
func (s *Scenario) IsSavedFailure() bool {
	if s.Seed == nil {
		return false
	}
	return s.Check != "" || isFailure(s.identity.outcome) || s.Version != "" && isFailure(s.Expect) ||
		strings.HasPrefix(s.Shows, "Shrunk from ") || strings.HasSuffix(filepath.ToSlash(filepath.Dir(s.File)), "testdata/fail")
}

// showsFailure reports whether a run has the failure that the scenario expects, or any if it expects none.
func (s *Scenario) showsFailure(r *Report) bool {
	if s.Expect != sim.OK {
		return r.AsExpected()
	}
	return isFailure(r.Outcome())
}

func isFailure(s sim.Status) bool { return s != sim.OK && s != sim.Unknown }

// changesRun reports whether the options make another run of the same seed.
func (o *Options) changesRun() bool {
	return len(o.Knobs)+len(o.Labels)+len(o.Faults) > 0 || o.Mutant != "" || o.Until != 0 || o.For != 0 || o.NoFaults
}
