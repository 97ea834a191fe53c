// Package systest has the tests that every system must pass:
//
//	func TestSystem(t *testing.T) { systest.Check(t, raft.System) }
//
// It first runs the saved failures in testdata/fail, which orrery shrink writes. If the failure
// came from a mutant, the file contains "expect: violated" and a check, which must still catch the
// mutant. If it was a bug of the system, the run must now end ok. If the saved seed does not fail, other seeds
// are tried: see [scenarios.Replay].
//
// Each scenario runs with one seed, or three with ORRERY_TESTS=all. The flag -systest.seeds=200 runs 200.
// The flag -systest.within=60s adds as many seeds as fit into that time, which the scenarios of a system share.
// Each mutant runs with more and more seeds, up to its own maximum, until its check catches it.
package systest

import (
	"cmp"
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/orrery-sim/orrery/checker"
	"github.com/orrery-sim/orrery/internal/base/escape"
	"github.com/orrery-sim/orrery/internal/base/textfile"
	"github.com/orrery-sim/orrery/internal/dev/effort"
	_ "github.com/orrery-sim/orrery/internal/dev/steady" // for property tests in the same package
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/sim"
)

var seedCount = flag.Uint64("systest.seeds", uint64(effort.Of(1, 3)), "number of seeds to run of each scenario")

// Seeds returns the number of seeds of each scenario to run.
func Seeds() uint64 { return *seedCount }

// savedIn is the folder with a package's saved failures.
const savedIn = "testdata/fail"

// Check runs the tests of [Saved] and then those of [Exams], each as a subtest.
func Check(t *testing.T, s *scenarios.System) {
	t.Helper()
	report := func(t *testing.T, err error) {
		t.Helper()
		if err != nil {
			t.Error(strings.ReplaceAll(escape.Text(err.Error()), "reproduce: orrery ", "reproduce: "+program(t)+" "))
		}
	}
	for _, e := range savedExams(scenarios.Catalog{s}, savedIn, sampled) {
		t.Run(e.Name, func(t *testing.T) { report(t, e.Run()) })
	}
	if *within != 0 {
		t.Run("within", func(t *testing.T) { report(t, sweepWithin(t.Context(), s, *within, t.Logf)) })
	}
	for _, e := range Exams(s, Seeds()) {
		if underRace && strings.HasPrefix(e.Name, "mutant/") {
			continue // they run the same code again, with other seeds
		}
		t.Run(e.Name, func(t *testing.T) {
			t.Parallel()
			report(t, e.Run())
		})
	}
}

// program returns the command that starts a command line with the system. It is in the folder cmd
// next to the tests if orrery new has created that, else in this project.
func program(t *testing.T) string {
	const ours = "github.com/orrery-sim/orrery"
	if _, err := os.Stat("cmd"); err != nil {
		return "go run " + ours + "/cmd/orrery"
	}
	out, err := exec.Command("go", "list", "./cmd").Output()
	if err != nil {
		t.Logf("go list ./cmd: %v", err)
	}
	return "go run " + strings.TrimSpace(string(out))
}

// Exam is one test of a system.
type Exam struct {
	Name string
	Run  func() error // returns all problems that it found
}

// Exams returns the tests of a system. Scenarios run with seeds from 1 to the given number. The
// tests check that
//
//   - the documentation is complete;
//   - every scenario ends as expected;
//   - no server breaks a rule that the system watches, see [scenarios.Cluster.Breach], if all checks hold;
//   - the runs of a lesson prove its answers, also with 9 of 10 other seeds;
//   - the same seed gives the same hash, even with an observer and in checking mode,
//     which detects messages that are changed after they were sent;
//   - the system works despite unknown messages, duplicates and restarts of single servers;
//   - the check of every mutant catches it.
//
// The tests can run in parallel.
func Exams(s *scenarios.System, seeds uint64) []Exam {
	list := []Exam{{"documents", func() error { return documents(s) }}}
	for _, name := range s.ScenarioNames() {
		sc, err := s.Scenario(name)
		if err != nil {
			list = append(list, Exam{"scenario/" + name, func() error { return err }})
			continue
		}
		list = append(list, Exam{"scenario/" + name, func() error { return sweep(sc, seeds) }})
	}
	if sc, err := s.Scenario("calm"); err == nil {
		list = append(list, Exam{"nuisances", func() error { return nuisances(sc, min(seeds, 5)) }})
	}
	for i := range s.Mutants {
		list = append(list, Exam{"mutant/" + s.Mutants[i].Name, func() error { return mutant(s, &s.Mutants[i]) }})
	}
	return list
}

// Saved returns a test for each saved failure in a folder. Each file *.yaml is a scenario of one of
// the systems, and must end as expected. The folder need not exist.
func Saved(systems scenarios.Catalog, folder string) []Exam {
	return savedExams(systems, folder, false)
}

// savedExams is [Saved]. As a sample, the saved seed alone shows that a bug is fixed.
func savedExams(systems scenarios.Catalog, folder string, sample bool) []Exam {
	files, err := filepath.Glob(filepath.Join(folder, "*"))
	files = slices.DeleteFunc(files, func(name string) bool { return !textfile.IsYAML(name) })
	if err != nil {
		return []Exam{{"fail", func() error { return err }}}
	}
	var list []Exam
	for _, file := range files {
		name := "fail/" + strings.TrimSuffix(filepath.Base(file), filepath.Ext(file))
		list = append(list, Exam{name, func() error { return saved(systems, file, sample) }})
	}
	return list
}

// saved runs a saved failure.
func saved(systems scenarios.Catalog, file string, sample bool) error {
	sc, err := systems.Load(file)
	if err != nil {
		return err
	}
	if sample && sc.Expect == sim.OK {
		if report, err := execute(sc, scenarios.Options{Seed: sc.DefaultSeed()}); err == nil && report.AsExpected() {
			return nil
		}
	}
	report, err := scenarios.Replay(context.Background(), sc, scenarios.Options{})
	if err != nil {
		return err
	}
	for _, note := range report.Notes {
		fmt.Printf("%s: %s\n", file, note)
	}
	switch {
	case report.AsExpected():
		return nil
	case sc.Expect == sim.OK:
		return fmt.Errorf("it fails again: %s: %s\nreproduce: %s", report.Status, report.Reason, report.Command)
	}
	what := strings.TrimSpace(report.Expected + " " + report.MustFail)
	return fmt.Errorf("%s, expected %s: the check no longer catches the mutant\nhint: if the run has changed for a good reason, "+
		"save another failure with orrery shrink\nreproduce: %s", report.Status, what, report.Command)
}

// documents returns an error for each missing piece of documentation.
func documents(s *scenarios.System) error {
	var errs []error
	missing := func(what string, ok bool) {
		if !ok {
			errs = append(errs, fmt.Errorf("%s is missing", what))
		}
	}
	missing("Name", s.Name != "")
	missing("Doc", s.Doc != "")
	for _, heading := range []string{"# Promises", "# Messages", "# What it survives"} {
		missing("Doc: "+heading, strings.Contains(s.Doc, heading))
	}
	missing("Place", s.Place != nil)
	missing("Connect", s.Connect != nil)
	missing("a mutant", len(s.Mutants) > 0)
	_, err := s.Scenario("calm")
	missing("a scenario calm", err == nil)
	for _, k := range s.Knobs {
		missing("knob "+k.Name+": help", k.Help != "")
	}
	for _, c := range s.Checks {
		missing("check "+c.Name+": claim", c.Claim != "")
	}
	for _, r := range s.Roles {
		missing("role "+r.Name+": help", r.Help != "")
	}
	for _, m := range s.Mutants {
		missing("mutant "+m.Name+": the rule it breaks", m.Breaks != "")
		missing("mutant "+m.Name+": seeds", m.Seeds > 0)
		if m.Storm != "" {
			storm, err := s.Scenario(m.Storm)
			missing("mutant "+m.Name+": storm "+m.Storm, err == nil && storm.Storm != nil)
		}
	}
	for _, name := range s.ScenarioNames() {
		if sc, err := s.Scenario(name); err == nil {
			missing("scenario "+name+": shows", sc.Shows != "")
		}
	}
	return errors.Join(errs...)
}

// sampled is true in the tests of this project if they try a sample. They then run only calm and the storms twice, and
// leave the rest to the gate.
var sampled = effort.Ours() && !effort.All()

// sweep runs a scenario with several seeds and returns an error for each unexpected end. It repeats the first run,
// and those of a lesson.
func sweep(sc *scenarios.Scenario, seeds uint64) error {
	var first *scenarios.Report
	taught := newLesson(sc)
	each := func(r *scenarios.Report) {
		first = cmp.Or(first, r)
		taught.judge(r)
	}
	sum, err := scenarios.Sweep{Scenario: sc, From: 1, To: seeds, Workers: 1, Stop: 3, Each: each}.Run(context.Background())
	if err != nil {
		return err
	}
	errs := []error{sum.CheckTested()}
	for _, f := range sum.Failures {
		errs = append(errs, fmt.Errorf("seed %d, %s, expected %s: %s\nreproduce: %s", f.Seed, f.Outcome, sum.Expected, f.Reason, f.Command))
	}
	if first.Status == sim.OK.String() && first.Mutant == "" && len(first.Breaches()) > 0 {
		b := first.Breaches()[0]
		errs = append(errs, fmt.Errorf("seed %d ends ok, but a server breaks a rule at %v: %s\nhint: either the system is wrong, or the rule", first.Seed, b.At, b.Text))
	}
	if !underRace && (!sampled || seeds > 1 || sc.Name == "calm" || sc.Storm != nil) {
		errs = append(errs, repeat(sc, first))
	}
	return errors.Join(append(errs, taught.check(seeds))...)
}

// lesson collects what the runs of a lesson show.
type lesson struct {
	*scenarios.Scenario
	steps []scenarios.Step
	shown []map[uint64]error // why a run does not prove the answer of a step, by seed
}

func newLesson(sc *scenarios.Scenario) *lesson {
	l := &lesson{Scenario: sc}
	if sc.Lesson != nil {
		l.steps = sc.Lesson.Steps
	}
	for range l.steps {
		l.shown = append(l.shown, map[uint64]error{})
	}
	return l
}

// judge takes a run without other settings, which the steps without any need.
func (l *lesson) judge(r *scenarios.Report) {
	for i, step := range l.steps {
		if o := step.Options; len(o.Knobs)+len(o.Faults) == 0 && o.Mutant == "" {
			l.prove(i, r)
		}
	}
}

func (l *lesson) prove(i int, r *scenarios.Report) {
	l.shown[i][r.Seed] = nil
	if shown := l.steps[i].Judge(r); shown.Failed != "" {
		l.shown[i][r.Seed] = fmt.Errorf("step %d, seed %d: %s\nreproduce: %s", i+1, r.Seed, shown.Failed, r.Command)
	}
}

// check runs what is missing. It returns an error for each answer that the run of a learner does not prove, or more
// than one in ten other runs.
func (l *lesson) check(seeds uint64) error {
	const most = 10
	var errs []error
	for i, step := range l.steps {
		var other []error
		for seed := range seeds + 1 {
			o := step.Options
			if seed > 0 {
				o.Seed = seed
			}
			if _, known := l.shown[i][o.Seed]; !known {
				report, err := execute(l.Scenario, o)
				if err != nil {
					return err
				}
				l.prove(i, report)
			}
			if err := l.shown[i][o.Seed]; err != nil && o.Seed == step.Options.Seed {
				errs = append(errs, err)
				break
			} else if err != nil {
				other = append(other, err)
			}
		}
		if uint64(len(other)) > seeds/most {
			errs = append(errs, other...)
		}
	}
	return errors.Join(errs...)
}

// repeat runs a seed again with an observer, and compares the hashes.
func repeat(sc *scenarios.Scenario, plain *scenarios.Report) error {
	watched, err := execute(sc, scenarios.Options{Seed: plain.Seed, Checking: true, Observe: func(r *scenarios.Run) {
		r.World.Observe(sim.ObserverFunc(func(e *sim.Event) {
			if e.Number%16 == 0 { // only some, because formatting an event is slow
				_ = e.String()
			}
		}))
	}})
	switch {
	case err != nil:
		return err
	case watched.Status != plain.Status:
		return fmt.Errorf("seed %d ends as %s, but as %s with an observer and in checking mode: %s", plain.Seed, plain.Status, watched.Status, watched.Reason)
	case plain.Hash != watched.Hash:
		return fmt.Errorf("seed %d has the hash %s, but %s with an observer and in checking mode", plain.Seed, plain.Hash, watched.Hash)
	}
	return nil
}

func execute(sc *scenarios.Scenario, o scenarios.Options) (*scenarios.Report, error) {
	return scenarios.Execute(context.Background(), sc, o)
}

// nonsense is a message that no system knows.
type nonsense struct{ Text string }

// nuisances runs the calm scenario with duplicates, unknown messages and restarts.
func nuisances(sc *scenarios.Scenario, seeds uint64) error {
	noisy := *sc
	noisy.Link.Duplicate, noisy.Link.Reorder = 0.2, 0.2
	var errs []error
	for seed := uint64(1); seed <= seeds; seed++ {
		report, err := execute(&noisy, scenarios.Options{Seed: seed, Checking: true, Observe: func(r *scenarios.Run) {
			pester(r)
			restarts(r)
		}})
		if err != nil {
			return err
		}
		if !report.AsExpected() {
			errs = append(errs, fmt.Errorf("seed %d with unknown messages, duplicates and restarts: %s: %s", seed, report.Status, report.Reason))
		}
	}
	return errors.Join(errs...)
}

// pester adds a client that sends unknown messages to every server.
func pester(r *scenarios.Run) {
	r.World.Client("stranger", func(p *sim.Proc) {
		for i := range 5 {
			for _, s := range r.Cluster.Servers() {
				p.Send(s, nonsense{fmt.Sprint(i)})
				sim.Call[any](p, s, nonsense{fmt.Sprint(i)}, 100*time.Millisecond) // the answer does not matter
			}
			p.Sleep(500 * time.Millisecond)
		}
	})
}

// restarts crashes a random server every 4 s, for 1 s.
func restarts(r *scenarios.Run) {
	rand := r.World.Rand("systest", "restarts")
	const apart, down = 4 * time.Second, time.Second
	for at := apart; at+down < r.Scenario.Run; at += apart {
		n := r.World.Lookup(sim.Pick(rand, r.Cluster.Servers()))
		r.World.At(at, "systest: crash "+n.Name(), n.Crash)
		r.World.At(at+down, "systest: restart "+n.Name(), n.Restart)
	}
}

// mutant runs a mutant with more and more seeds until its check catches it.
func mutant(s *scenarios.System, m *scenarios.Mutant) error {
	sc, err := s.Scenario(m.Scenario)
	if err != nil {
		return err
	}
	for seed := uint64(1); seed <= uint64(m.Seeds); seed++ {
		report, err := execute(sc, scenarios.Options{Seed: seed, Mutant: m.Name})
		if err != nil {
			return err
		}
		for _, c := range report.Checks {
			if c.Check == m.Check && c.Verdict == checker.Violated {
				return nil
			}
		}
	}
	return fmt.Errorf("%s did not catch it in %s within %d seeds\nreproduce: orrery sweep %s --seeds %[3]d --mutant %[5]s", m.Check, m.Scenario, m.Seeds, sc.FullName(), m.Name)
}
