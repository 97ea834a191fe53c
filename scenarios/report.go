package scenarios

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/orrery-sim/orrery/checker"
	"github.com/orrery-sim/orrery/faults"
	"github.com/orrery-sim/orrery/internal/base/assertion"
	"github.com/orrery-sim/orrery/internal/base/crash"
	"github.com/orrery-sim/orrery/internal/base/secret"
	"github.com/orrery-sim/orrery/sim"
)

// Report describes a finished run.
type Report struct {
	Scenario string        `json:"scenario"`
	Shows    string        `json:"shows,omitempty"`
	System   string        `json:"system"`
	Nodes    []string      `json:"nodes"`
	Seed     uint64        `json:"seed"`
	Mutant   string        `json:"mutant,omitempty"`
	Knobs    []Setting     `json:"knobs"`
	Drawn    []string      `json:"drawn,omitempty"` // settings that a dense storm drew, such as nodes=3
	Workload string        `json:"workload"`
	Notes    []string      `json:"notes,omitempty"`    // about the scenario and the options
	Warnings []string      `json:"warnings,omitempty"` // about the scenario file
	Status   string        `json:"outcome"`
	Expected string        `json:"expected"`
	MustFail string        `json:"expected_check,omitempty"` // the check that must fail, if Expected is violated or stuck
	Reason   string        `json:"reason,omitempty"`         // why the outcome is not ok, in one line
	Event    uint64        `json:"event,omitempty"`          // at which it failed
	Story    *Story        `json:"story,omitempty"`          // why it failed; package story adds it
	At       time.Duration `json:"at_ns"`                    // virtual time at the end
	Events   uint64        `json:"events"`
	Messages uint64        `json:"messages"` // sent by nodes and clients
	Syncs    uint64        `json:"fsyncs"`   // of all disks
	Hash     string        `json:"hash"`     // of the events, the operations and the verdicts; empty if a process hung
	Checks   []Result      `json:"checks"`
	Storm    []string      `json:"storm,omitempty"`          // the random faults
	Actions  int           `json:"fault_actions,omitempty"`  // actions of faults that began
	Idle     []string      `json:"idle_faults,omitempty"`    // those without any effect, and why
	Skipped  []string      `json:"skipped_faults,omitempty"` // actions that did not begin, and why
	Hits     []faults.Hit  `json:"fault_hits,omitempty"`     // what each fault has hit
	Untested []string      `json:"untested,omitempty"`       // what the run could not have shown
	Outage   time.Duration `json:"outage_ns"`                // time in which operations failed and none succeeded, see [Gap]
	Longest  time.Duration `json:"longest_outage_ns"`        // the longest single outage
	Outages  []Period      `json:"outages,omitempty"`
	Errors   []ErrorCount  `json:"errors,omitempty"`      // of operations, the most frequent first
	Lost     *int          `json:"lost_writes,omitempty"` // acknowledged writes that are gone at the end; nil if that is unknown
	Stale    *Staleness    `json:"stale_reads,omitempty"` // set by [Report.Staleness]
	Timeline []Moment      `json:"timeline"`
	Phases   []Phase       `json:"phases"`
	Tiers    []Tier        `json:"tiers,omitempty"`  // the clients and the tiers of the system, if it has any
	Served   []Served      `json:"served,omitempty"` // who answered the operations, if the clients know
	Services []Service     `json:"services,omitempty"`
	Measures []Measure     `json:"measures,omitempty"`
	Stack    string        `json:"stack,omitempty"` // the Go stack of the code that crashed or hung
	Command  string        `json:"reproduce"`

	// Deprecated: Use Story. [Report.ShowAround] sets these lines, the events around the failure.
	Around []string `json:"around,omitempty"`

	// NotTested means that the outcome is unknown only because the checks had no chance to fail.
	NotTested bool `json:"not_tested,omitempty"`

	// Assertions says how often the run reached each [sim.Assertion].
	Assertions map[string]int `json:"assertions,omitempty"`

	// Replacement is nil unless Scenario is another file than the one that was asked for.
	Replacement *Replacement `json:"replacement,omitempty"`

	// Claims are all that the scenario says about its system. Those with 0 chances are untested.
	Claims []Claim `json:"claims,omitempty"`

	// Blamed is the check whose verdict is the Reason, or "". Node is where the run ended early, or "".
	Blamed string `json:"-"`
	Node   string `json:"-"`
	// Replayed is the note with which [Replay] says that the saved run no longer repeats, or "".
	Replayed string `json:"-"`

	results   []Result // of all checks, also of those that do not apply
	code      string   // see [Seed.Code]
	doubt     string   // why a run that is ok does not count for a proof
	partly    bool     // the run would be ok, had it tested all claims that clients tried
	status    sim.Status
	storm     bool // the faults are random
	dense     bool // they come from a dense storm
	omitted   int  // lines of the timeline, see condensed
	history   checker.History
	moveNotes []string
	forgot    bool   // the history lacks operations, see [Options.Forget]
	eventHash uint64 // of the events alone, see sim.World.Hash
	breaches  []Breach
	remarks   remarks
	stalled   []sim.Stalled
	loadEnd   time.Duration
}

// Setting is a knob's value in a run.
type Setting struct {
	Name    string `json:"name"`
	Value   string `json:"value"`
	Default bool   `json:"default"`
}

// Moment is a line of the timeline: a fault, or a milestone of the system.
type Moment struct {
	At    time.Duration `json:"at_ns"`
	Event uint64        `json:"event"`
	Who   string        `json:"who"` // "fault", or a node
	Text  string        `json:"text"`
	Met   *faults.Met   `json:"met,omitempty"` // if a fault ended: how much it affected

	Fault  *faults.LogEntry `json:"-"` // the action that began, ended or was skipped; nil for all other moments
	Pledge Pledge           `json:"-"` // set by the system

	mentions *[]any // a pointer, so that moments can be compared
}

// String renders the text, with what a fault met: "end of isolate n4 (34 messages)".
func (m Moment) String() string {
	if m.Met == nil {
		return m.Text
	}
	return fmt.Sprintf("%s (%v)", m.Text, m.Met)
}

// Outcome returns the status of the run.
func (r *Report) Outcome() sim.Status { return r.status }

// AsExpected reports whether the run ended as the scenario expects.
func (r *Report) AsExpected() bool {
	return r.Status == r.Expected && (r.MustFail == "" || r.Failed(r.MustFail))
}

// Failed reports whether a check was violated.
func (r *Report) Failed(check string) bool {
	return slices.ContainsFunc(r.Checks, func(c Result) bool { return c.Check == check && c.Verdict == checker.Violated })
}

// ExitCode returns 0 if the run ended as expected, else the exit code of its status, or 1
// if it should have failed and did not.
func (r *Report) ExitCode() int {
	switch {
	case r.AsExpected():
		return 0
	case r.status == sim.OK:
		return sim.Violated.ExitCode()
	}
	return r.status.ExitCode()
}

// History returns the operations of the clients, or only the last ones: see [Options.Forget].
func (r *Report) History() checker.History { return r.history }

// Staleness describes the stale reads of a run. These are reads that returned an overwritten value,
// see [checker.Ages].
type Staleness struct {
	Reads  int           `json:"reads"` // successful reads, stale or not
	Stale  int           `json:"stale"`
	Oldest time.Duration `json:"oldest_ns"` // longest time since the value of a read had been overwritten
}

// Staleness returns the stale reads. It returns nil if the clients did not read registers. It takes
// about 1% of the time of the run, so sweeps do without it.
func (r *Report) Staleness() *Staleness {
	if r.Stale != nil || r.forgot {
		return r.Stale
	}
	if ages, err := checker.Ages(r.history); err == nil && len(ages) > 0 {
		s := checker.Summarize(ages)
		r.Stale = &Staleness{s.Reads, s.Stale, s.MaxAge}
	}
	return r.Stale
}

// WritePicture writes an HTML page in which porcupine shows the violation, if there is one.
func (r *Report) WritePicture(out io.Writer) error {
	for _, c := range r.Checks {
		if c.History != nil && c.History.Violation != nil {
			return c.History.Violation.WriteHTML(out)
		}
	}
	const page = "<!doctype html>\n<meta charset=\"utf-8\">\n<title>%[1]s</title>\n<p>%[1]s, seed %[2]d: %[3]s. No violation.\n"
	_, err := fmt.Fprintf(out, page, r.Scenario, r.Seed, r.Status)
	return err
}

// Judge asks the checks for their verdicts and returns the report. If a process hung, the
// report is short, because that process may still change the world.
func (r *Run) Judge(out sim.Outcome) *Report {
	s := r.Scenario
	results, out := r.judge(out)
	hung := out.Status == sim.Stuck && out.Stack != ""
	var measures []Measure
	var services []Service
	if s.System.Services != nil && !hung {
		out = worse(out, r.guard("the measures of the services", func() { services = s.System.Services(r) }))
	}
	if s.System.Measure != nil && !hung {
		out = worse(out, r.guard("the measures", func() { measures = s.System.Measure(r) }))
	}
	var lost *int
	if !hung {
		out = worse(out, r.guard("the number of lost writes", func() { lost = r.lost() }))
	}
	rep := r.describe(out, results)
	rep.Measures, rep.Services, rep.Lost = measures, services, lost
	if !hung {
		r.count(rep)
	}
	r.identify(rep)
	r.noteMoves(rep)
	if place := (&crash.Panic{Message: rep.Reason, Stack: rep.Stack}).InEngine(); place != "" {
		rep.Notes = append(rep.Notes, "Orrery itself panicked, at "+place+": unless the system passed it nil, please report this bug")
	}
	rep.mask(s.System.Mask)
	return rep
}

// describe returns the part of the report that does not need the world.
func (r *Run) describe(out sim.Outcome, results []Result) *Report {
	s := r.Scenario
	st := status(out, results)
	rep := &Report{
		Scenario: s.FullName(), Shows: s.Shows, System: s.System.Name, Nodes: r.Cluster.servers,
		Seed: r.Options.Seed, Mutant: r.Cluster.mutant, Workload: s.Workload.Summary(), Notes: slices.Concat(s.System.Notes, s.versionNote(), s.startNote(), r.Options.Notes), Warnings: s.Warnings,
		Status: st.String(), Expected: s.Expect.String(), At: out.At, Events: out.Event,
		Checks: listed(results), results: results, status: st, storm: s.isStorm(), Stack: out.Stack, Command: r.command(),
	}
	rep.history.Meta = map[string]string{"scenario": rep.Scenario, "seed": fmt.Sprint(rep.Seed)}
	for i := range s.System.Knobs {
		k := &s.System.Knobs[i]
		value := r.Cluster.Values[k.Name]
		if k.Hidden && value == k.Default {
			continue
		}
		rep.Knobs = append(rep.Knobs, Setting{k.Name, value, value == k.Default})
	}
	if list := r.judgedAtEnd(); r.follower != nil && len(list) > 0 {
		rep.Notes = append(rep.Notes, "judged at the end, from all operations in memory: "+strings.Join(list, ", "))
	}
	if rep.Replacement = s.replacement; s.replacement != nil {
		rep.Notes = append(rep.Notes, s.replacement.String())
	}
	s.describeWorld(rep)
	for _, f := range slices.Concat(r.storm, r.Faults.Drawn()) {
		rep.Storm = append(rep.Storm, f.String())
	}
	if st == sim.OK && r.cutShort() {
		rep.Expected = st.String() // what the scenario shows may come later
	} else if s.Expect == sim.Violated || s.Expect == sim.Stuck {
		rep.MustFail = s.Check
	}
	rep.blame(out, results)
	return rep
}

// count adds the events, the timeline and the operations.
func (r *Run) count(rep *Report) {
	w := r.World
	rep.At, rep.Events, rep.Messages, rep.eventHash = w.Now(), w.Events(), w.Messages(), w.Hash()
	if lacked := w.Lacked(); len(lacked) > 0 {
		rep.Notes = append(rep.Notes, "not simulated: "+strings.Join(lacked, "; "))
	}
	rep.history.Ops = r.Workload.History().Ops
	restore := r.hideErrors(rep.history.Ops)
	rep.Hash = rep.hash(0, rep.history.Ops)
	if f := r.follower; f != nil {
		rep.Hash = rep.hash(f.digest, rep.history.Ops[f.digested:])
		rep.forgot = f.forgot()
	}
	restore()
	rep.Timeline, rep.breaches, rep.stalled = r.timeline(), r.Cluster.breaches, r.World.Stalled()
	rep.remarks = r.Cluster.remarks
	rep.nameSubjects()
	for _, m := range rep.Timeline {
		if m.Fault != nil && m.Fault.Skipped == "" {
			rep.history.Nemesis = append(rep.history.Nemesis, checker.NemesisEvent{At: int64(m.At), Text: m.Text})
		}
	}
	rep.addHits(r.Faults.Hits())
	rep.Served = slices.Clone(r.served)
	sortServed(rep.Served)
	r.finishClients()
	rep.Phases, rep.Outages = r.clients.phases, r.clients.outages
	rep.Errors, rep.loadEnd = r.clients.errors, min(r.clients.loadEnd, rep.At)
	r.examples.addTo(rep.Errors)
	rep.Outage, rep.Longest = total(rep.Outages)
	for _, n := range w.Nodes() {
		rep.Syncs += n.Usage(sim.DiskSync).Count
	}
	rep.Assertions = assertion.Add(nil, w.Chances())
	r.earn(rep)
	if r.ledger == nil {
		return
	}
	rep.Tiers = r.ledger.tiers(0, w.Now()+1)
	for i := range rep.Phases {
		p := &rep.Phases[i]
		to := p.To
		if i+1 == len(rep.Phases) {
			to++ // the last phase includes its end
		}
		p.Tiers = r.ledger.tiers(p.From, to)
	}
}

// lost returns the number of lost writes, or nil if it is unknown.
func (r *Run) lost() *int {
	for _, c := range r.Scenario.System.Checks {
		if c.Lost != nil {
			if writes, known := c.Lost(r); known {
				return &writes
			}
		}
	}
	return nil
}

// hash returns the hash of everything that a repetition of the run must repeat. Earlier is the digest
// of the operations before ops.
func (r *Report) hash(earlier uint64, ops []checker.Operation) string {
	type verdict struct {
		check   string
		verdict checker.Verdict
		event   uint64
	}
	whole := struct {
		events   uint64
		ops      []checker.Operation
		verdicts []verdict
	}{events: r.eventHash ^ earlier, ops: ops}
	for _, c := range r.results {
		if c.added && c.Verdict != checker.Violated {
			continue
		}
		if c.Verdict == checker.NotTested { // a better count of chances must not change the hash
			c.Verdict = checker.OK
		}
		whole.verdicts = append(whole.verdicts, verdict{c.Check, c.Verdict, c.Event})
	}
	return fmt.Sprintf("%016x", sim.Digest(whole))
}

// CheckRepeat returns an error if the events of w differ from those of the reported run.
func (r *Report) CheckRepeat(w *sim.World) error {
	if w.Hash() == r.eventHash {
		return nil
	}
	return fmt.Errorf("the system is not deterministic: the events have the hash %016x in the first run, %016x in the second", r.eventHash, w.Hash())
}

func (r *Report) hashText() string {
	if r.Hash == "" {
		return "no hash"
	}
	return "hash " + r.Hash
}

// blame sets the reason for an outcome that is not ok.
func (r *Report) blame(out sim.Outcome, results []Result) {
	if !out.OK() {
		r.Reason, r.Event, r.Blamed, r.Node = out.Reason, out.Event, out.Check, out.Node
		if out.Proc != "" && out.Status != sim.Violated {
			r.Reason += " (process " + out.Proc + ")"
		}
		return
	}
	for _, res := range decisive(results) {
		if res.Verdict == checker.Violated || res.Verdict == checker.Unknown && r.Reason == "" {
			r.Reason, r.Event, r.Blamed = res.Check+": "+res.Reason, res.Event, res.Check
			if res.Verdict == checker.Violated {
				return
			}
		}
	}
}

// timeline merges the faults and the milestones of the system.
func (r *Run) timeline() []Moment {
	var list []Moment
	for _, d := range r.Faults.Log() {
		text := d.Text
		switch {
		case d.Undo:
			text = "end of " + text
		case d.Skipped != "":
			text = "skipped " + text + ": " + d.Skipped
		}
		moment := Moment{At: d.At, Event: d.Event, Who: "fault", Text: text, Fault: &d}
		if d.Undo && d.Met.What != "" {
			moment.Met = &d.Met
		}
		list = append(list, moment)
	}
	for _, m := range r.Cluster.log {
		list = append(list, Moment{At: m.At, Event: m.Event, Who: m.Node, Text: m.Text, mentions: m.mentions})
	}
	sortMoments(list)
	return list
}

// marks returns the times at which faults begin and end, with the faults active from then.
func (r *Run) marks() []mark {
	log := r.Faults.Log()
	ends := map[string]int{} // number of times that each action will still end
	for _, d := range log {
		if d.Undo {
			ends[d.Text]++
		}
	}
	var list []mark
	var active []string
	for _, d := range log {
		switch {
		case d.Skipped != "":
			continue
		case d.Undo:
			active = slices.Clone(active)
			if i := slices.Index(active, d.Text); i >= 0 {
				active = slices.Delete(active, i, i+1)
			}
		case ends[d.Text] > 0:
			ends[d.Text]--
			active = append(slices.Clone(active), d.Text)
		}
		list = append(list, mark{d.At, active})
	}
	return list
}

// command returns the command that repeats the run.
func (r *Run) command() string {
	s, o := r.Scenario, r.Options
	if s.driven != nil {
		return s.driven.command(r)
	}
	line := fmt.Sprintf("%s run %s --seed %d", cmp.Or(o.Program, "orrery"), s.Argument(), o.Seed)
	if o.Mutant != "" {
		line += " --mutant " + o.Mutant
	}
	for _, k := range sortedKeys(o.Knobs) {
		line += " --knob " + quoted(k+"="+secret.Passwords(o.Knobs[k]))
	}
	for _, label := range labelTexts(o.Labels) {
		line += " --label " + quoted(label)
	}
	if o.NoFaults {
		line += " --no-faults"
	}
	for _, f := range o.Faults {
		line += " --fault " + quoted(f.String())
	}
	if o.For > 0 {
		line += " --for " + o.For.String()
	}
	if o.MaxWaiting > 0 {
		line += fmt.Sprintf(" --max-waiting %d", o.MaxWaiting)
	}
	if o.Until > 0 {
		line += " --until " + o.Until.String()
	}
	return line
}
