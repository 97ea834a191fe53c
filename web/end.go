package web

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/orrery-sim/orrery/checker"
	"github.com/orrery-sim/orrery/faults"
	"github.com/orrery-sim/orrery/internal/view/scene"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/scenarios/story"
	"github.com/orrery-sim/orrery/sim"
	"github.com/orrery-sim/orrery/sim/record"
)

// End is what is known of a run when it is over.
type End struct {
	Version string            `json:"version"` // of Orrery
	Report  *scenarios.Report `json:"report"`
	Text    string            `json:"text"`    // the report for people
	Story   []Sentence        `json:"story"`   // in the order of their scenes
	Faults  []Fault           `json:"faults"`  // those that last for some time
	Every   int64             `json:"every"`   // length of the intervals in Answers
	Answers []int             `json:"answers"` // that clients got in each interval
	Stale   []int64           `json:"stale"`   // when stale reads returned

	Moves []string `json:"moves,omitempty"` // notes about moves that were skipped, or may have hit other messages

	Pictures *pictures `json:"pictures,omitempty"` // for the page alone

	Lesson []scenarios.Shown `json:"lesson,omitempty"` // what the run says about each step of its scenario's lesson

	View any `json:"view,omitempty"` // the call graph, the charts and the settings; its form changes with the page
}

// Sentence is a sentence of the story, and the scene in which it can be watched.
type Sentence struct {
	At    int64  `json:"at"`
	From  int64  `json:"from"`
	To    int64  `json:"to"`
	Kind  string `json:"kind"` // fault, failure, role, or end
	Text  string `json:"text"`
	Why   string `json:"why,omitempty"`
	Nodes []int  `json:"nodes,omitempty"`
}

// Fault is a fault that was active for some time.
type Fault struct {
	From int64  `json:"from"`
	To   int64  `json:"to"`
	Text string `json:"text"`
}

// Kinds of sentences.
const (
	kindFault   = "fault"
	kindFailure = "failure" // the moment at which a check failed
	kindRole    = "role"    // a milestone of the system, such as an election
	kindEnd     = "end"
)

func (r *recorder) end(report *scenarios.Report) (*End, error) {
	var text strings.Builder
	report.Story = story.Of(r.Run, report)
	_ = report.WriteText(&text) // a strings.Builder takes everything
	e := &End{Version: record.Version(), Report: report, Text: text.String(), Faults: faultsOf(r.scene), Stale: []int64{}}
	e.Every, e.Answers = answers(report.History().Ops, report.At)
	e.Moves = report.MoveNotes()
	e.Lesson = shown(r.run.Scenario, report)
	if report.Hash != "" { // else a process hung, and the record ends in the middle of something
		e.Story = r.story(report)
	}
	e.Story = append(e.Story, result(report))
	r.scenes(e, stale(report.History()))
	r.flush()
	opened, err := open(r.scenario, r.options, r.scene)
	e.View, r.outcome = &overview{Opened: opened, Observed: r.observe(e)}, report.Outcome()
	return e, err
}

// faultsOf returns the faults of a run that have a duration.
func faultsOf(s *scene.Scene) []Fault {
	list := []Fault{}
	for _, p := range s.Faults {
		list = append(list, Fault{micros(p.From), micros(p.To), p.Text})
	}
	return list
}

// stale returns the calls of the reads that returned an overwritten value.
func stale(h checker.History) map[uint64]bool {
	calls := map[uint64]bool{}
	ages, _ := checker.Ages(h) // not every history has reads of registers
	for _, a := range ages {
		if a.Age > 0 {
			calls[h.Ops[a.Read].CallEvent] = true
		}
	}
	return calls
}

// story returns the sentences of the run without their scenes.
func (r *recorder) story(report *scenarios.Report) (list []Sentence) {
	milestones := map[uint64]bool{}
	for _, m := range report.Timeline {
		milestones[m.Event] = m.Fault == nil
	}
	told := r.told(report)
	const most = 6 // sentences
	if s := r.usual(report.History().Ops, r.calm(told, milestones)); s != nil && len(told) < most {
		told = append(told, *s)
		slices.SortStableFunc(told, func(a, b scenarios.Sentence) int { return cmp.Compare(a.Event, b.Event) })
	}
	for _, s := range told {
		kind := ""
		if e, _ := r.Event(s.Event); e.Kind == sim.KindAct {
			kind = kindFault
		} else if s.Event == report.Event && report.Outcome() != sim.OK {
			kind = kindFailure
		} else if milestones[s.Event] {
			kind = kindRole
		}
		list = append(list, Sentence{At: micros(s.At), Kind: kind, Text: s.Text, Nodes: r.named(s)})
		r.events = append(r.events, s.Event)
	}
	return list
}

// told returns the story of the run, or the outline of its timeline, with every fault that people have added.
func (r *recorder) told(report *scenarios.Report) []scenarios.Sentence {
	timeline := story.Timeline(r.Run, report)
	list := story.Outline(timeline)
	if report.Story != nil && len(report.Story.Sentences) > 0 {
		list = slices.Clone(report.Story.Sentences)
	}
	for _, entry := range r.run.Faults.Log() {
		added := slices.ContainsFunc(r.run.Options.Faults, func(f faults.Fault) bool { return f.String() == entry.Fault })
		i := slices.IndexFunc(timeline, func(s scenarios.Sentence) bool { return s.Event == entry.Event })
		known := slices.ContainsFunc(list, func(s scenarios.Sentence) bool { return s.Event == entry.Event })
		if added && !entry.Undo && i >= 0 && !known {
			list = append(list, timeline[i])
		}
	}
	slices.SortStableFunc(list, func(a, b scenarios.Sentence) int { return cmp.Compare(a.Event, b.Event) })
	return list
}

// calm returns how long nothing special happens, or half of a run in which nothing does.
func (r *recorder) calm(told []scenarios.Sentence, milestones map[uint64]bool) time.Duration {
	until := r.Now() / 2
	for _, s := range told {
		if !milestones[s.Event] {
			until = min(until, s.At)
		}
	}
	for _, entry := range r.run.Faults.Log() {
		until = min(until, entry.At)
	}
	return until
}

// usual returns a sentence about an ordinary operation before a time, or nil. Who has seen how a system works
// understands how it fails.
func (r *recorder) usual(ops []checker.Operation, until time.Duration) *scenarios.Sentence {
	var before []checker.Operation
	var took []int64
	for _, op := range ops {
		if op.Outcome == checker.OutcomeOK && time.Duration(op.Return) < until-until/50 {
			before, took = append(before, op), append(took, op.Return-op.Call)
		}
	}
	if len(before) == 0 {
		return nil
	}
	slices.Sort(took)
	const near = 100 // operations
	var found *checker.Operation
	for i := len(before) - 1; i >= max(0, len(before)-near); i-- {
		op := &before[i]
		if slow := op.Return-op.Call > took[len(took)*3/4]; !slow && (found == nil || found.Op == "read" && op.Op != "read") {
			found = op
		}
	}
	if found == nil {
		return nil
	}
	does := "calls " + found.Op
	switch found.Op {
	case "read":
		does = "reads " + found.Key
	case "write":
		does = "writes " + found.Key + "=" + found.Input.String()
	}
	client, _, _ := strings.Cut(found.Client, ".")
	return &scenarios.Sentence{
		At: time.Duration(found.Return), Event: found.ReturnEvent, Nodes: []string{client},
		Text: fmt.Sprintf("All is well: %s %s in %s.", client, does, record.Duration(time.Duration(found.Return-found.Call))),
	}
}

// named returns the nodes that a sentence is about.
func (r *recorder) named(s scenarios.Sentence) (list []int) {
	words := strings.FieldsFunc(s.Text, func(r rune) bool { return strings.ContainsRune(" ,.;:|'", r) })
	for i, n := range r.Nodes() {
		if slices.Contains(s.Nodes, n.Name) || slices.Contains(words, n.Name) {
			list = append(list, i)
		}
	}
	return list
}

// result is the last sentence: how the run ended.
func result(report *scenarios.Report) Sentence {
	s := Sentence{At: micros(report.At), From: micros(report.At), To: micros(report.At), Kind: kindEnd, Text: "Result: all checks passed."}
	var facts []string
	switch passed, all := len(report.ChecksWith(checker.OK)), len(report.Checks); {
	case all == 0:
		s.Text = "Result: this run has no checks."
	case passed < all:
		s.Text = fmt.Sprintf("Result: %s passed, %d not tested.", record.Count(passed, "check"), all-passed)
	}
	if report.Outcome() == sim.Unknown {
		facts = append(facts, "Reason: "+report.Reason+".")
	}
	if report.Outcome() != sim.OK {
		s.Text = "Result: " + report.Status + "."
		for _, c := range report.Checks {
			if c.Verdict == checker.Violated {
				s.Text = fmt.Sprintf("Result: the check %s failed.", c.Check)
				facts = append(facts, fmt.Sprintf("Expected: %s.", c.Claim))
				break
			}
		}
	}
	facts = append(facts, report.Harm()...)
	if report.Outcome() == sim.OK {
		facts = append(facts, evidence(report)...)
	}
	s.Why = cmp.Or(strings.TrimSpace(strings.Join(facts, "\n")), report.Reason)
	return s
}

// evidence lists the checks that were not tested and those that passed, one in each line.
func evidence(report *scenarios.Report) []string {
	var lines []string
	group := func(title string, verdict checker.Verdict) {
		if len(report.ChecksWith(verdict)) > 0 {
			lines = append(lines, "", title)
		}
		for _, c := range report.Checks {
			if c.Verdict == verdict {
				lines = append(lines, fmt.Sprintf("• %s (%s)", c.Check, cmp.Or(c.Evidence, "chances not counted")))
			}
		}
	}
	group("Not tested:", checker.NotTested)
	group("Passed:", checker.OK)
	return lines
}
