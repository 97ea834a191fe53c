package testmain

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/orrery-sim/orrery/internal/base/locate"
	"github.com/orrery-sim/orrery/internal/search/testflags"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/scenarios/shrink"
	"github.com/orrery-sim/orrery/scenarios/story"
	"github.com/orrery-sim/orrery/tui/play"
)

// Sweep runs the seeds of a scenario as a test, up to the first failure unless s.Stop says otherwise. A failure is reported with its
// story. The test also fails if most seeds were not tested, and with s.Proof unless enough were. A proof must also pass
// [scenarios.Summary.Strict], so it needs each claim of the file tested in some seed.
//
// Five flags of package simtest apply. -sim.seed and -sim.seeds replace the seeds. -sim.strict makes any sweep that strict.
// -sim.shrink reduces the failure, and saves it in testdata/fail. -sim.play opens it in the player, or else the first seed.
func Sweep(t *testing.T, s scenarios.Sweep) *scenarios.Summary {
	t.Helper()
	if err := seedsOfFlags(&s); err != nil {
		t.Fatal(err)
	}
	s.Scenario, s.Stop = s.Scenario.ForSweep(s.Options), cmp.Or(s.Stop, 1)
	if r := s.Scenario.Replacement(); r != nil {
		t.Log(r)
	}
	sum, err := s.Run(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	o := s.Options
	if o.Seed = s.From; sum.Failed > 0 {
		o.Seed = sum.Failures[0].Seed
		t.Error(failure(t, s, sum.Failures[0]))
	} else if err := tested(s, sum); err != nil {
		t.Error(err)
	}
	for _, c := range sum.Claims {
		if c.Chances == 0 && sum.Failed == 0 {
			t.Logf("no seed tested %s: %s", c.Name, c.Reason)
		}
	}
	if *testflags.Shrink && sum.Failed > 0 {
		t.Log(saveSmallest(t.Context(), s.Scenario, o))
	}
	if *testflags.Play {
		script := &play.Script{Scenario: s.Scenario, Seed: o.Seed, Knobs: o.Knobs, Mutant: o.Mutant}
		if err := open(script, 0); err != nil {
			t.Error(err)
		}
	}
	return sum
}

func seedsOfFlags(s *scenarios.Sweep) (err error) {
	switch {
	case testflags.HasSeed():
		s.From, s.To = *testflags.Seed, *testflags.Seed
	case *testflags.Seeds != "":
		s.From, s.To, err = testflags.Range(*testflags.Seeds)
	}
	return err
}

// tested returns an error if a sweep without a failure shows too little.
func tested(s scenarios.Sweep, sum *scenarios.Summary) error {
	if wanted := s.To - s.From + 1; s.Proof && uint64(sum.Tested) < wanted {
		return errors.Join(fmt.Errorf("the proof needs %d tested seeds, and has %d of %d", wanted, sum.Tested, sum.Done), sum.CheckTested())
	} else if s.Proof {
		return sum.Strict()
	}
	if *testflags.Strict {
		return errors.Join(sum.CheckTested(), sum.Strict())
	}
	return sum.CheckTested()
}

// failure describes a seed that has failed.
func failure(t *testing.T, s scenarios.Sweep, seed scenarios.Seed) string {
	var names []string
	for name := range strings.SplitSeq(t.Name(), "/") {
		names = append(names, "^"+regexp.QuoteMeta(name)+"$")
	}
	o := s.Options
	o.Seed = seed.Seed
	told, err := tell(t.Context(), s.Scenario, o)
	if err != nil {
		told = fmt.Sprintf("no story: %v\n", err)
	}
	return fmt.Sprintf("seed %d, %s: %s\n%sreproduce: go test -run '%s' -sim.seed=%[1]d", seed.Seed, seed.Outcome, seed.Reason, told,
		strings.Join(names, "/"))
}

func tell(ctx context.Context, s *scenarios.Scenario, o scenarios.Options) (string, error) {
	report, err := scenarios.Execute(ctx, s, o)
	if err != nil {
		return "", err
	}
	told, err := story.Tell(ctx, s, o, report)
	if told == nil {
		return "", err
	}
	return told.String(), err
}

// saveSmallest shrinks a failure, and says where it has saved the result. It overwrites no file.
func saveSmallest(ctx context.Context, s *scenarios.Scenario, o scenarios.Options) string {
	const folder = "testdata/fail"
	r, err := shrink.Run(ctx, shrink.Config{Scenario: s, Options: o, Check: s.Check})
	if err == nil {
		err = os.MkdirAll(folder, 0o755)
	}
	if err != nil {
		return "cannot shrink: " + err.Error()
	}
	for n := 1; ; n++ {
		name := filepath.Join(folder, strings.TrimSuffix(fmt.Sprint(r.Scenario.Name, "-", n), "-1")+".yaml")
		file, err := os.OpenFile(name, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o644)
		if errors.Is(err, os.ErrExist) {
			continue
		}
		if err == nil {
			r.Scenario.Described = locate.Moved(r.Scenario.Described, s.File, name)
			_, err = file.Write(r.Scenario.YAML())
			err = errors.Join(err, file.Close())
		}
		if err != nil {
			return "cannot save: " + err.Error()
		}
		return fmt.Sprintf("wrote %s: reduced from %s to %s in %d runs", name, r.Before, r.After, r.Runs)
	}
}
