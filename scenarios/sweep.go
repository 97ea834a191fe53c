package scenarios

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"runtime"
	"slices"
	"strings"
	"sync"

	"github.com/orrery-sim/orrery/internal/base/crash"
	"github.com/orrery-sim/orrery/internal/base/local"
	"github.com/orrery-sim/orrery/sim"
	"github.com/orrery-sim/orrery/sim/record"
)

// Sweep runs a scenario with many seeds.
type Sweep struct {
	Scenario *Scenario
	Options  Options // except the seed
	From, To uint64  // the first and the last seed
	Workers  int     // runs at the same time; 0 is one per core, as far as the memory allows
	Stop     int     // stop after this many failures; 0 is never

	// Proof counts only runs that test the answers to clients and the check of a saved failure, with faults
	// that have an effect. Each other seed is [NotTested], and one more seed after To takes its place.
	Proof bool

	Done []Seed // results of an earlier sweep: these seeds do not run again

	// Worker starts a worker, such as a process, that runs seeds. It is called once for each of
	// Workers. If it is nil, seeds run in this process, and Each gets their reports.
	Worker func() (Worker, error)
	Each   func(r *Report)

	// Found gets the result of each seed that runs, and Progress what the sweep has found so
	// far. Either may be nil. Calls do not overlap.
	Found    func(r Seed)
	Progress func(s *Summary)
}

// Worker runs seeds of a sweep, one at a time.
type Worker interface {
	// Run runs a seed. It returns false if ctx ended first.
	Run(ctx context.Context, seed uint64) (Seed, bool)
	Close()
}

// Seed is the result of one seed.
type Seed struct {
	Seed    uint64 `json:"seed"`
	Outcome string `json:"outcome"`
	Failed  bool   `json:"failed,omitempty"` // it did not end as expected
	Reason  string `json:"reason,omitempty"`
	Command string `json:"reproduce,omitempty"`
	Kind    string `json:"kind,omitempty"`  // of the failure: what it has in common with equal ones, see [Cause]
	Twice   bool   `json:"twice,omitempty"` // it ran twice, to compare the runs
	Whole   string `json:"whole,omitempty"` // a hash of the whole report, for that comparison
	Events  uint64 `json:"events"`

	Actions int      `json:"fault_actions,omitempty"`
	Idle    []string `json:"idle_faults,omitempty"`    // as in the report
	Skipped []string `json:"skipped_faults,omitempty"` // as in the report
	Served  []Served `json:"served,omitempty"`

	Untested       []string   `json:"untested,omitempty"`
	UntestedChecks []string   `json:"untested_checks,omitempty"`
	Covers         []Coverage `json:"covers,omitempty"` // in a proof

	Claims []Claim `json:"claims,omitempty"` // as in the report

	Refusals map[string]Refusals `json:"refusals,omitempty"` // in a proof, by error

	Assertions map[string]int `json:"assertions,omitempty"` // as in the report
	Breached   []BreachedRule `json:"breached,omitempty"`   // if no check failed

	Code string `json:"code,omitempty"` // with the knob cover: in hexadecimal, a bit for each block of statements that the seed reached
}

// Nondeterministic is the outcome of a seed that did not repeat exactly.
const Nondeterministic = "nondeterministic"

// Summary is the result of a sweep.
type Summary struct {
	Scenario string         `json:"scenario"`
	Mutant   string         `json:"mutant,omitempty"`
	From     uint64         `json:"from"`
	To       uint64         `json:"to"`
	Done     int            `json:"done"`
	Outcomes map[string]int `json:"outcomes"`
	Expected string         `json:"expected"`
	Failures []Seed         `json:"failures,omitempty"` // the lowest seeds that did not end as expected
	Failed   int            `json:"failed"`             // number of such seeds
	Causes   []Cause        `json:"causes,omitempty"`   // groups of equal failures, the largest first
	Twice    int            `json:"twice"`              // seeds that ran twice to compare their hashes
	Events   uint64         `json:"events"`
	Warnings []string       `json:"warnings,omitempty"` // about the scenario file
	Notes    []string       `json:"notes,omitempty"`    // what does not run or does not count, such as the code behind a model

	Workload    string       `json:"workload"`              // see [Scenario.WorkloadText]
	Replacement *Replacement `json:"replacement,omitempty"` // if Scenario is another file than the one that was asked for

	Served   []Served       `json:"served,omitempty"`   // by all seeds
	Untested map[string]int `json:"untested,omitempty"` // what seeds could not have shown, and the number of those seeds

	Tested         int            `json:"tested"`                    // number of seeds that passed or failed
	NotTested      []Seed         `json:"not_tested,omitempty"`      // the lowest of the others
	UntestedChecks map[string]int `json:"untested_checks,omitempty"` // number of tested seeds that gave a check no chance
	Covers         []Coverage     `json:"covers,omitempty"`          // in a proof

	Claims []Claim `json:"claims,omitempty"` // of all seeds together, by name; in a proof, only runs that count give chances

	Assertions map[string]int `json:"assertions,omitempty"` // how often all seeds reached each; 0 is never
	Breached   []BreachedRule `json:"breached,omitempty"`   // in runs in which no check failed

	Statements *Statements `json:"statements,omitempty"` // with the knob cover
	code       *codeCoverage

	Actions    int    `json:"fault_actions,omitempty"`
	Idle       int    `json:"idle_actions,omitempty"` // those without any effect
	OneIdle    string `json:"idle_example,omitempty"` // of the lowest seed that has one
	storm      bool
	dense      bool
	Skipped    int    `json:"skipped_actions,omitempty"` // actions that did not begin
	OneSkipped string `json:"skipped_example,omitempty"` // of the lowest seed that has one

	oneSeed     uint64 // of OneIdle
	skippedSeed uint64 // of OneSkipped
	refusals    map[string]Refusals
}

const (
	keptFailures = 10
	twiceEvery   = 20 // one seed in this many runs twice
)

// Run runs the sweep until ctx ends, and then returns what it has found. It returns an error if the
// sweep cannot start.
func (s Sweep) Run(ctx context.Context) (*Summary, error) {
	if s.To < s.From {
		return nil, fmt.Errorf("seeds %d-%d: the first is greater than the last", s.From, s.To)
	}
	if s.Workers < 0 {
		return nil, fmt.Errorf("%d workers, expected 1 or more, or 0 for one per core", s.Workers)
	}
	s.Scenario = s.Scenario.ForSweep(s.Options)
	probe, err := NewRun(s.Scenario, s.options(s.From))
	if err != nil {
		return nil, err
	}
	code := newCodeCoverage(probe)
	probe.Close()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	q := &queue{Sweep: s, next: s.From, cancel: cancel, done: map[uint64]bool{}, sum: &Summary{
		Scenario: s.Scenario.FullName(), Mutant: s.Options.mutant(s.Scenario), From: s.From, To: s.To,
		Outcomes: map[string]int{}, Expected: s.Scenario.Expect.String(), Warnings: s.Scenario.Warnings, storm: s.Scenario.isStorm(),
		dense: s.Scenario.isDense(), code: code, Notes: s.Scenario.Notes(s.Options),
		Workload: s.Options.Extend(s.Scenario).WorkloadText(), Replacement: s.Scenario.replacement,
	}}
	for _, r := range s.Done {
		if r.Seed >= s.From && r.Seed <= s.To && !q.done[r.Seed] {
			q.done[r.Seed] = true
			q.sum.add(r)
		}
	}
	start := s.Worker
	if start == nil {
		start = func() (Worker, error) { return inProcess{q}, nil }
	}
	workers := Parallel(s.Scenario.Workers(s.Workers), s.To-s.From)
	errs := make([]error, workers)
	all := crash.Group{Cancel: cancel}
	for i := range workers {
		all.Go(func() { errs[i] = q.work(ctx, start) })
	}
	all.Wait()
	return q.sum, errors.Join(errs...)
}

// Parallel returns how many workers to start for the jobs 0 to last: the wanted number, or one per core if that is 0, but
// never more than there are jobs.
func Parallel(wanted int, last uint64) int {
	if wanted == 0 {
		wanted = runtime.GOMAXPROCS(0)
	}
	if last < uint64(wanted) {
		return int(last) + 1
	}
	return wanted
}

// Workers returns the wanted number of runs at the same time. If that is 0 and the runs need much memory, it returns as
// many as fit into the free memory, and at most one per core.
func (s *Scenario) Workers(wanted int) int {
	if wanted != 0 || s.System.Memory == nil {
		return wanted
	}
	return local.Workers(s.System.Memory(s))
}

// queue hands out the seeds and collects the results.
type queue struct {
	Sweep
	cancel func()
	done   map[uint64]bool // by an earlier sweep

	lock sync.Mutex // guards the fields below, and keeps callbacks from overlapping
	next uint64
	sum  *Summary
}

// take returns the next seed.
func (q *queue) take(ctx context.Context) (seed uint64, ok bool) {
	q.lock.Lock()
	defer q.lock.Unlock()
	for ctx.Err() == nil && q.next >= q.From && q.next <= q.sum.To { // after the highest possible seed, next is 0
		q.next++
		if seed = q.next - 1; !q.done[seed] {
			return seed, true
		}
	}
	return 0, false
}

func (q *queue) work(ctx context.Context, start func() (Worker, error)) error {
	w, err := start()
	if err != nil {
		return err
	}
	defer w.Close()
	for {
		seed, ok := q.take(ctx)
		if !ok {
			return nil
		}
		r, ok := w.Run(ctx, seed)
		if !ok {
			return nil
		}
		q.collect(ctx, r)
	}
}

func (q *queue) collect(ctx context.Context, r Seed) {
	q.lock.Lock()
	defer q.lock.Unlock()
	if ctx.Err() != nil { // another worker has ended the sweep
		return
	}
	q.sum.add(r)
	if q.Proof && r.Outcome == NotTested {
		q.replace()
	}
	if q.Found != nil {
		q.Found(r)
	}
	if q.Progress != nil {
		q.Progress(q.sum)
	}
	if q.Stop > 0 && q.sum.Failed >= q.Stop {
		q.cancel()
	}
}

// inProcess runs seeds in this process.
type inProcess struct{ q *queue }

func (w inProcess) Close() {}

func (w inProcess) Run(ctx context.Context, seed uint64) (Seed, bool) {
	return w.q.One(seed, func() bool { return ctx.Err() != nil }, func(r *Report) {
		if w.q.Each != nil {
			w.q.lock.Lock()
			defer w.q.lock.Unlock()
			w.q.Each(r)
		}
	})
}

func (s Sweep) options(seed uint64) Options {
	o := s.Options
	o.Seed = seed
	return o
}

// One runs one seed, and some seeds twice. It returns false if stop ended the run. It calls the
// function each, unless nil, with the report.
func (s Sweep) One(seed uint64, stop func() bool, each func(r *Report)) (Seed, bool) {
	r, report := s.once(seed, stop)
	if report == nil {
		return r, r.Failed
	}
	if r.Whole != "" {
		restore := record.Disturb()
		defer restore()
		if again, _ := s.execute(seed, stop); again != nil && again.whole() != r.Whole {
			r.differs(s.difference(report, again), report.Command)
		}
	}
	if each != nil {
		each(report)
	}
	return r, true
}

// Once runs a seed once. If the seed should run twice, its result has a hash in Whole, for
// [Sweep.Again] in another process. Once returns false if stop ended the run.
func (s Sweep) Once(seed uint64, stop func() bool) (Seed, bool) {
	r, report := s.once(seed, stop)
	return r, report != nil || r.Failed
}

// Again is the second run of a seed. The result is nondeterministic if Whole was different in the first
// run. To find the reason, Again repeats the seed in this process.
func (s Sweep) Again(seed uint64, whole string, stop func() bool) (Seed, bool) {
	r, report := s.once(seed, stop)
	if report == nil || r.Whole == whole {
		return r, report != nil || r.Failed
	}
	reason := "two processes ran this seed differently. The second had other settings of the garbage collector and one core more\n" +
		"hint: something depends on the process: an address in memory, hash/maphash, the number of cores, or a package variable"
	if again, _ := s.execute(seed, stop); again != nil && again.whole() != r.Whole {
		reason = s.difference(report, again)
	}
	r.differs(reason, report.Command)
	return r, true
}

// once returns no report if stop ended the run, or if it could not begin, which is a failure.
func (s Sweep) once(seed uint64, stop func() bool) (Seed, *Report) {
	report, err := s.execute(seed, stop)
	if err != nil {
		return Seed{Seed: seed, Outcome: sim.Crashed.String(), Failed: true, Reason: err.Error(), Command: s.Command(seed)}, nil
	}
	if report == nil {
		return Seed{}, nil
	}
	r := Seed{Seed: seed, Outcome: report.Status, Failed: !report.AsExpected(), Events: report.Events, Actions: report.Actions, Idle: report.Idle, Skipped: report.Skipped, Served: report.Served, Untested: report.Untested}
	if r.Failed {
		r.Reason, r.Command, r.Kind = report.Reason, report.Command, report.kind()
	}
	r.Assertions, r.Breached, r.Code = report.Assertions, report.harmlessBreaches(), report.code
	s.weigh(&r, report)
	if seed%twiceEvery == 0 && report.Hash != "" {
		r.Twice, r.Whole = true, report.whole()
	}
	return r, report
}

func (r *Seed) differs(reason, command string) {
	r.Outcome, r.Failed, r.Reason, r.Command, r.Kind = Nondeterministic, true, reason, command, Nondeterministic
}

func (s Sweep) execute(seed uint64, stop func() bool) (*Report, error) {
	r, err := NewRun(s.Scenario, s.options(seed))
	if err != nil {
		return nil, err // such as a storm with a fault that is impossible
	}
	defer r.Close()
	report := r.Execute(stop)
	if stop != nil && stop() {
		return nil, nil
	}
	report.code = reachedCode(r)
	return report, nil
}

// difference says where two runs of a seed differ: in an event, in what a client saw, or in the report.
func (s Sweep) difference(a, b *Report) string {
	const twoRuns = "two runs of this seed differ, first here:\n"
	if d := s.firstEvent(a.Seed); d != nil {
		return twoRuns + d.String()
	}
	if text := record.DifferentOperation(a.history.Ops, b.history.Ops); text != "" {
		return twoRuns + text
	}
	return twoRuns + record.DifferentOperation(strings.Split(a.text(), "\n"), strings.Split(b.text(), "\n"))
}

// firstEvent returns the first event in which two more runs of a seed differ, or nil.
func (s Sweep) firstEvent(seed uint64) (found *record.Difference) {
	var first *record.Trail
	for range 2 {
		o, trail := s.options(seed), (*record.Trail)(nil)
		o.Observe = func(r *Run) {
			if s.Options.Observe != nil {
				s.Options.Observe(r)
			}
			trail = record.NewTrail(r.World, first)
			r.World.Observe(sim.ObserverFunc(func(e *sim.Event) { found = cmp.Or(found, trail.Add(e)) }))
		}
		r, err := NewRun(s.Scenario, o)
		if err != nil {
			return nil // Run has tried the first seed
		}
		r.Execute(nil)
		found = cmp.Or(found, trail.End())
		first = trail
		r.Close()
	}
	return found
}

// text returns everything in the report that a repetition must repeat.
func (r *Report) text() string {
	same := *r
	same.Stack = ""  // it contains addresses
	same.Stale = nil // it follows from the history
	text, err := json.MarshalIndent(&same, "", " ")
	if err != nil {
		panic(fmt.Sprintf("scenarios: %v", err)) // reports can always be written
	}
	return string(text)
}

// whole returns a hash of the whole report.
func (r *Report) whole() string { return fmt.Sprintf("%016x", sim.Digest(r.text())) }

func (s *Summary) add(r Seed) {
	s.Done++
	s.addCode(r.Code)
	r.Code = ""
	s.addTested(r)
	s.addReached(r)
	s.addClaims(r)
	r.Claims = nil
	s.Events += r.Events
	s.Outcomes[r.Outcome]++
	s.Actions += r.Actions
	s.addSkipped(r)
	if s.Idle += len(r.Idle); len(r.Idle) > 0 && (s.OneIdle == "" || r.Seed < s.oneSeed) {
		s.OneIdle, s.oneSeed = fmt.Sprintf("seed %d, %s", r.Seed, r.Idle[0]), r.Seed
	}
	for _, served := range r.Served {
		s.Served = addServed(s.Served, served)
	}
	sortServed(s.Served)
	for _, text := range r.Untested {
		if s.Untested == nil {
			s.Untested = map[string]int{}
		}
		s.Untested[text]++
	}
	if r.Twice {
		s.Twice++
	}
	if r.Failed {
		s.Failed++
		s.Failures = append(s.Failures, r)
		slices.SortFunc(s.Failures, func(a, b Seed) int { return cmp.Compare(a.Seed, b.Seed) })
		s.Failures = s.Failures[:min(len(s.Failures), keptFailures)]
		s.group(r)
	}
}

// OK reports whether no seed failed, and the sweep has tested enough: see [Summary.CheckTested].
func (s *Summary) OK() bool { return s.Failed == 0 && s.CheckTested() == nil }

// Command returns the command that repeats a seed of the sweep.
func (s Sweep) Command(seed uint64) string {
	return (&Run{Scenario: s.Scenario, Options: s.options(seed)}).command()
}
