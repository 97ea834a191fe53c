package scenarios

import (
	"context"
	"errors"
	"fmt"
	"runtime/debug"
	"slices"
	"time"

	"github.com/orrery-sim/orrery/checker"
	"github.com/orrery-sim/orrery/faults"
	"github.com/orrery-sim/orrery/scenarios/workload"
	"github.com/orrery-sim/orrery/sim"
)

// Options change one run of a scenario.
type Options struct {
	Seed    uint64
	Knobs   Values          // override those of the scenario
	Mutant  string          // a bug to inject; "" is the one of the scenario, if any
	Labels  []Label         // besides those of the scenario
	Faults  faults.Schedule // besides those of the scenario
	Places  []string        // of Faults, for errors, such as faults.txt:3; can be shorter
	Notes   []string        // for the report, such as where the faults come from
	Until   time.Duration   // stop at this virtual time; 0 is the end
	For     time.Duration   // how long the run lasts instead of Scenario.Run, if not 0
	Program string          // how people start this program, for printed commands; "" is orrery
	// NoFaults leaves out the scenario's own faults and storm, and what depends on them: objectives for fixed times,
	// and the expectation of a failure. The Faults of the options stay.
	NoFaults bool
	// Forget lets a long run forget most operations of the clients, so that it needs less memory.
	// Systems must allow it, see [System.Forgets].
	Forget bool
	// MaxWaiting ends a run whose queues grow without end, see sim.Config.WaitingLimit. 0 means 200,000.
	MaxWaiting int
	// Checking detects messages that are changed after they were sent, see sim.Config. It
	// does not change the run.
	Checking bool
	// Context ends the checks early: those that still search for an answer are then unknown. It can be nil.
	Context context.Context
	// Observe is called with the run before it starts, to add observers.
	Observe func(r *Run)
}

// NoMutant is the [Options.Mutant] that removes the mutant of a scenario.
const NoMutant = "none"

// mutant returns the mutant of a run, or "".
func (o *Options) mutant(s *Scenario) string {
	switch o.Mutant {
	case "":
		return s.Mutant
	case NoMutant:
		return ""
	}
	return o.Mutant
}

// settings returns the knobs that differ from their defaults. A mutant in the options needs
// its own knobs, so these override the scenario. A saved run already contains the knobs
// that its mutant needs, so there the scenario wins.
func (o *Options) settings(s *Scenario) Values {
	layers := []Values{s.Knobs, mutantKnobs(s.System, o.Mutant), o.Knobs}
	if o.mutant(s) == s.Mutant {
		layers = []Values{mutantKnobs(s.System, s.Mutant), s.Knobs, o.Knobs}
	}
	knobs := Values{}
	for _, given := range layers {
		for name, value := range given { // order-free: into a map
			knobs[name] = value
		}
	}
	if adjust := s.System.Defaults.Options; adjust != nil {
		return knobs.or(adjust(s, *o))
	}
	return knobs
}

// Run is one run of a scenario.
type Run struct {
	Scenario *Scenario
	Options  Options
	Cluster  *Cluster
	World    *sim.World
	Workload *workload.Run
	Faults   *faults.Plan

	driver   Driver          // of a driven run, else nil
	ledger   *ledger         // nil if the system has no tiers
	follower *follower       // of a long run, else nil
	clients  *availability   // for them
	storm    faults.Schedule // drawn from the seed
	faults   faults.Schedule // the scenario's, the storm's and those of the options
	served   []Served
	examples errorExamples
	identity runIdentity // once it has been judged

	atStart map[string]int // the chances when the first client connected; nil before
}

// NewRun prepares a run. The caller must close it.
//
// If a built-in scenario refuses the options, NewRun tries its earlier file, and the report names that one.
// To keep one file for several runs, see [Scenario.ForRun] and [Scenario.ForSweep].
func NewRun(s *Scenario, o Options) (*Run, error) {
	if s.driven != nil {
		return newDriven(s, o)
	}
	r, err := prepareRun(s, o)
	if err == nil {
		return r, nil
	}
	if chosen := s.ForRun(o); chosen.replacement != s.replacement {
		return prepareRun(chosen, o)
	}
	return nil, err
}

func prepareRun(s *Scenario, o Options) (*Run, error) {
	s = o.Extend(s)
	if wrong := s.check(); wrong != nil {
		return nil, joined(wrong)
	}
	s, err := s.inWorld(o)
	if err != nil {
		return nil, err
	}
	values, err := s.Settings(o)
	if o.MaxWaiting < 0 {
		err = errors.Join(err, fmt.Errorf("max-waiting is %d, expected a positive number", o.MaxWaiting))
	}
	if o.Until < 0 {
		err = errors.Join(err, fmt.Errorf("until is %v, expected a positive time", o.Until))
	}
	if err != nil {
		return nil, err
	}
	s, calm := s.fromStart(o, values)
	if calm != nil {
		defer calm.Close()
	}
	r, wrong := place(s, o, values)
	if wrong = append(wrong, r.addFaults()...); wrong != nil {
		r.Close()
		return nil, s.located(wrong)
	}
	r.drawStorm(calm)
	r.faults = withSteps(slices.Concat(s.Faults, r.storm, o.Faults))
	for i, f := range r.faults[len(s.Faults):] {
		for _, e := range r.faultErrors(f, r.Faults.Add(f)) {
			err = errors.Join(err, fmt.Errorf("%s%s: %w", o.place(i-len(r.storm)), f, e))
		}
	}
	if err != nil {
		r.Close()
		return nil, err
	}
	return r, nil
}

// Settings returns the values of all knobs in a run with these options.
func (s *Scenario) Settings(o Options) (Values, error) {
	if drawn, err := s.inWorld(o); err == nil { // NewRun reports the error
		s = drawn
	}
	values, wrong := fill(s.System.Knobs, o.settings(s))
	if len(wrong) == 0 {
		wrong = s.System.contradictions(values, s.Nodes, s.Workload.Kind)
	}
	var err error
	for _, p := range wrong {
		err = errors.Join(err, p.err)
	}
	if m := o.mutant(s); m != "" && !contains(s.System.mutantNames(), m) {
		err = errors.Join(err, unknown(s.System.Name+" mutant", m, s.System.mutantNames()))
	}
	return values, err
}

// place returns the place of a fault in the options, with a colon, or "".
func (o *Options) place(i int) string {
	if i < 0 || i >= len(o.Places) || o.Places[i] == "" {
		return ""
	}
	return o.Places[i] + ": "
}

// Extend returns the scenario with the labels and the duration of the options, and without faults if they say so.
func (o *Options) Extend(s *Scenario) *Scenario {
	if o.NoFaults {
		s = s.withoutFaults(len(o.Faults) > 0)
	}
	if len(o.Labels) == 0 && o.For == 0 {
		return s
	}
	longer := *s
	longer.Labels = slices.Concat(s.Labels, o.Labels)
	if o.For != 0 {
		longer.Run = s.moved + o.For
	}
	return &longer
}

// withoutFaults returns the scenario for [Options.NoFaults]. If other faults replace them, objectives can refer to these.
func (s *Scenario) withoutFaults(replaced bool) *Scenario {
	calm := *s
	calm.Faults, calm.Storm, calm.Expect, calm.Check = nil, nil, sim.OK, ""
	calm.Shows, calm.Lesson, calm.Published = "", nil, nil
	calm.Objectives = slices.DeleteFunc(slices.Clone(s.Objectives), func(o Objective) bool {
		return o.During.To != 0 || !replaced && (o.During.Name == PartFaults || o.During.Name == PartAfter)
	})
	calm.faultsReplaced = replaced
	if len(calm.Objectives) == 0 {
		calm.Checks = slices.DeleteFunc(slices.Clone(s.Checks), func(name string) bool { return name == objectives.Name })
	}
	return &calm
}

// place creates the world with its servers and clients. It returns errors in the labels.
func place(s *Scenario, o Options, values Values) (*Run, []problem) {
	w := sim.New(sim.Config{Seed: o.Seed, Link: s.Link, Checking: o.Checking, WaitingLimit: o.maxWaiting()})
	r := &Run{Scenario: s, Options: o, World: w}
	r.Cluster = &Cluster{Values: values, system: s.System, world: w, servers: s.System.serverNames(s.Nodes, values), mutant: o.mutant(s)}
	s.System.Place(r.Cluster)
	r.Workload = workload.Start(w, s.Workload, r.kind(), s.Run+s.Settle, r.connect)
	r.Cluster.load, r.Workload.Mask = r.Workload.Surge, s.System.Mask
	if placed := s.System.Defaults.Placed; placed != nil {
		placed(r)
	}
	return r, r.label()
}

// label gives the nodes their labels: app, and those in the scenario.
func (r *Run) label() (found []problem) {
	for _, n := range r.World.Nodes() {
		switch {
		case n.Client():
			n.SetLabel("app", "client")
		case n.Label("app") == "":
			n.SetLabel("app", r.Scenario.System.Name)
		}
	}
	for _, l := range r.Scenario.Labels {
		names, err := faults.Select(r.Cluster, l.Node)
		if err != nil {
			found = append(found, problem{"labels." + l.Node, err})
		}
		for _, name := range names {
			r.World.Lookup(name).SetLabel(l.Name, l.Value)
		}
	}
	return found
}

// Limits returns the limits for checks of the client history.
func (r *Run) Limits() checker.Limits { return checker.Limits{Context: r.Options.Context} }

// addFaults schedules the faults of the scenario. It returns the errors in them and in the storm.
func (r *Run) addFaults() []problem {
	found := r.checkStorm()
	r.Faults = faults.NewPlan(r.Cluster)
	for i, f := range r.Scenario.Faults {
		for _, err := range r.faultErrors(f, r.Faults.Add(f)) {
			found = append(found, problem{fmt.Sprintf("faults.%d", i), fmt.Errorf("%s: %w", f, err)})
		}
	}
	return found
}

// checkStorm returns what is wrong with the storm.
func (r *Run) checkStorm() []problem {
	storm, end := r.stormInWorld(), r.Scenario.Run-r.Scenario.moved
	if storm == nil {
		return nil
	}
	var found []problem
	for _, err := range storm.Check(r.Cluster, end) {
		field := "storm"
		if e := new(faults.StormError); errors.As(err, &e) {
			field += "." + e.Field
		}
		found = append(found, problem{field, err})
	}
	return found
}

// drawStorm draws the faults of the storm. It first runs the system for a while without faults, so
// that the storm has only faults that can affect it. The run c has done that until the start, or is nil.
func (r *Run) drawStorm(c *Run) {
	calm := 3 * time.Second
	s := r.Scenario
	if s.Storm == nil {
		return
	}
	if s.Storm.Dense {
		r.startDenseStorm()
		return
	}
	if c == nil {
		c, _ = place(s, r.Options, r.Cluster.Values)
		defer c.Close()
	} else {
		calm = time.Second // it has started already
	}
	c.World.Run(s.moved + calm - c.World.Now())
	storm := *s.Storm
	if storm.Roles == nil {
		storm.Roles = []string{} // nil would mean all
		for _, role := range s.System.Roles {
			if !role.OptIn {
				storm.Roles = append(storm.Roles, role.Name)
			}
		}
	}
	r.storm = later(storm.Draw(c.Cluster, s.Run-s.moved), s.moved)
}

// Schedule returns all faults of the run, from the scenario, its storm and the options. A
// copy of the scenario with these Faults and no Storm runs the same with the same seed.
//
// A dense storm draws its faults during the run. Before it has ended, Schedule therefore costs a run of its own.
func (r *Run) Schedule() faults.Schedule {
	s, o := r.Scenario, r.Options
	if !s.isDense() {
		return slices.Clone(r.faults)
	}
	if out, ended := r.World.Ended(); ended && isFailure(out.Status) || r.World.Now() >= s.Run {
		return slices.Concat(r.faults, r.Faults.Drawn())
	}
	o.Observe, o.Labels, o.Until = nil, nil, s.Run
	twin, err := NewRun(s, o)
	if err != nil {
		panic(fmt.Sprintf("scenarios: a run cannot be made a second time: %v", err))
	}
	defer twin.Close()
	twin.Start()
	twin.Pass(func() bool { return o.Context != nil && o.Context.Err() != nil })
	return slices.Concat(r.faults, twin.Faults.Drawn())
}

// faultErrors splits the error of a fault. It adds one if the fault begins after the run's end,
// since a run without its fault would look like a fault without harm.
func (r *Run) faultErrors(f faults.Fault, err error) []error {
	errs := unjoin(err)
	if end := r.Scenario.Run; end > 0 && f.At >= end {
		errs = append(errs, &faults.Error{Word: "at", Text: fmt.Sprintf("it never begins: run ends at %s", durationText(end))})
	}
	return errs
}

func mutantKnobs(s *System, mutant string) Values {
	for i := range s.Mutants {
		if s.Mutants[i].Name == mutant {
			return s.Mutants[i].Knobs
		}
	}
	return nil
}

// Close releases the run. Its records can still be read.
func (r *Run) Close() {
	if r.driver != nil {
		r.driver.Close()
		return
	}
	r.World.Close()
}

// Start installs the faults and the checks. Call it before stepping through a run.
// [Run.Execute] does it itself.
func (r *Run) Start() {
	s := r.Scenario
	if r.driver == nil { // a driver ends its faults itself
		r.World.At(s.Run, faults.StopText, r.Faults.Stop)
	}
	r.ledger, r.clients = newLedger(r), r.openAccount()
	r.follow()
	for _, name := range s.Checks {
		if c := s.System.check(name); c.Watch != nil {
			c.Watch(r)
		}
	}
	if r.Options.Observe != nil {
		r.Options.Observe(r)
	}
}

// Execute runs the scenario to its end and judges it. It ends early if stop, which can be
// nil, returns true.
func (r *Run) Execute(stop func() bool) *Report {
	r.Start()
	return r.Judge(r.Pass(stop))
}

// patience is the number of timeouts that clients have to finish after the end. A client
// that needs more hangs.
const patience = 100

// Pass runs a started run to its end, without judging it. It ends early if stop, which can
// be nil, returns true.
func (r *Run) Pass(stop func() bool) sim.Outcome {
	if r.driver != nil {
		out := r.driver.Finish(stop)
		if out.Status == sim.Violated {
			out.Check, out.Detail = drivenCheck, out.Reason
			out.Reason = drivenCheck + ": " + out.Reason
		}
		return out
	}
	s, w := r.Scenario, r.World
	end := s.Run + s.Settle
	if u := r.Options.Until; u > 0 {
		end = min(end, u)
	}
	last := end + patience*s.Workload.Timeout
	for w.Now() < last {
		if r.cutShort() && w.Now() >= end || w.Now() >= end && w.ClientsLeft() == 0 || stop != nil && stop() {
			break
		}
		step := time.Second
		if w.Now() < end {
			step = min(step, end-w.Now())
		}
		if out := r.step(step, stop); !out.OK() {
			return r.adviseOnQueue(out)
		}
		if f := r.follower; f != nil {
			if f.violated(r) {
				break
			}
			if out := f.full(r); !out.OK() {
				return out
			}
		}
	}
	if !r.cutShort() && w.ClientsLeft() > 0 && w.Now() >= last {
		return sim.Outcome{Status: sim.Stuck, Reason: "clients never got the answers they wait for", Event: w.Events(), At: w.Now()}
	}
	return sim.Outcome{Event: w.Events(), At: w.Now()}
}

// step lets virtual time pass. It ends early if stop returns true, which it asks now and then, because
// a second can have millions of events.
func (r *Run) step(d time.Duration, stop func() bool) sim.Outcome {
	const every = 1 << 16 // events
	w := r.World
	if stop == nil {
		return w.Run(d)
	}
	n := 0
	out := w.RunUntil(func() bool { n++; return n%every == 0 && stop() }, d)
	if _, ended := w.Ended(); !ended { // for RunUntil, a whole step is a failure
		return sim.Outcome{Event: w.Events(), At: w.Now()}
	}
	return out
}

// judge returns the verdict of every check. If a check panics, the outcome is a crash.
func (r *Run) judge(out sim.Outcome) ([]Result, sim.Outcome) {
	var results []Result
	ended := out
	judged := out.Status != sim.Crashed && out.Status != sim.Stuck
	var chances map[string]int
	if judged { // a process that hangs may still count
		chances = r.World.Chances()
	}
	for _, name := range r.Scenario.checksAfter(out) {
		c := r.Scenario.System.check(name)
		res := Result{Verdict: checker.OK}
		switch isCheck := out.Check != ""; {
		case out.Check == name:
			res = Result{Verdict: checker.Violated, Reason: out.Detail, Event: out.Event, Mentions: r.World.Mentions(), active: out.Node}
		case !judged:
			res = Result{Verdict: checker.Unknown, Reason: "the run ended early: " + out.Status.String()}
		case c.AtEnd && (isCheck || r.cutShort()):
			res = Result{Verdict: checker.Unknown, Reason: "the run ended early", skipped: !isCheck && r.Options.Until > 0}
		case c.Implied && r.follower.forgot():
			if res = FromHistory(r.follower.result(r)); res.Verdict != checker.OK {
				res = Result{Verdict: checker.Unknown, Reason: "the run has forgotten earlier operations; --history keeps them"}
			}
		case c.Judge != nil:
			wrong := r.guard("check "+name, func() { res = c.Judge(r) })
			if !wrong.OK() {
				res = Result{Verdict: checker.Unknown, Reason: "the check panicked"}
				ended = worse(ended, wrong)
			}
		}
		if judged && res.Verdict != checker.Unknown {
			ended = worse(ended, r.guard("check "+name, func() { r.weigh(c, &res, chances[name]) }))
		}
		r.findEvidence(&res)
		res.Check, res.Claim, res.Repeats, res.added = c.Name, c.Claim, c.Repeats, c.Added
		results = append(results, res)
	}
	return results, ended
}

// guard calls code of a system, and turns a panic into a crash.
func (r *Run) guard(what string, do func()) (out sim.Outcome) {
	defer func() {
		if wrong := recover(); wrong != nil {
			out = sim.Outcome{
				Status: sim.Crashed, Reason: fmt.Sprintf("%s panicked: %v", what, wrong),
				Event: r.World.Events(), At: r.World.Now(), Stack: string(debug.Stack()),
			}
		}
	}()
	do()
	return out
}

// worse returns the first of two outcomes that is not ok.
func worse(ended, judged sim.Outcome) sim.Outcome {
	if ended.OK() && !judged.OK() {
		return judged
	}
	return ended
}

func (r *Run) cutShort() bool { return r.World.Now() < r.Scenario.Run+r.Scenario.Settle }

// decisive returns the results that decide the status of the run: those of all checks that were not
// skipped, or all results if every check was.
func decisive(results []Result) []Result {
	judged := slices.DeleteFunc(slices.Clone(results), func(res Result) bool { return res.skipped })
	if len(judged) == 0 {
		return results
	}
	return judged
}

// status returns the status of the whole run: the worst of its outcome and its verdicts.
func status(out sim.Outcome, results []Result) sim.Status {
	if !out.OK() {
		return out.Status
	}
	worst := sim.OK
	for _, res := range decisive(results) {
		switch {
		case res.Verdict == checker.Violated && res.Check == progress.Name:
			if worst != sim.Violated {
				worst = sim.Stuck
			}
		case res.Verdict == checker.Violated:
			worst = sim.Violated
		case res.Verdict == checker.Unknown && worst == sim.OK:
			worst = sim.Unknown
		}
	}
	return worst
}
