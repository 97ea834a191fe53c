package story

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/orrery-sim/orrery/checker"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/sim"
	"github.com/orrery-sim/orrery/sim/record"
)

// most is the number of sentences that a story can have.
const most = 6

// Tell returns the story of a run that failed, harmed its clients or has a point, or nil. It repeats the run up to the trouble,
// and records the part that the story needs. The report must be that of this run.
func Tell(ctx context.Context, s *scenarios.Scenario, o scenarios.Options, report *scenarios.Report) (*scenarios.Story, error) {
	told, err := tell(ctx, s, o, report)
	return told.Story, err
}

// explained is a story, which can be nil, with the cause that it names.
type explained struct {
	*scenarios.Story
	cause cause
}

func tell(ctx context.Context, s *scenarios.Scenario, o scenarios.Options, report *scenarios.Report) (explained, error) {
	harm := troubleOf(report)
	if report.Outcome() == sim.OK && harm == nil {
		return explained{Story: pointOf(report)}, nil
	}
	plain := explained{Story: &scenarios.Story{Rule: report.Reason}}
	if report.Hash == "" { // a process hung, and would hang again
		return plain, nil
	}
	part := needed(report, harm)
	tape, until := record.New(record.Options{From: part.first}), o.Until
	if part.until > 0 && part.until < report.At {
		o.Until = part.until
	}
	o.Observe = func(run *scenarios.Run) { tape.Watch(run.World) }
	run, err := scenarios.NewRun(withoutTiers(s), o)
	if err != nil {
		return explained{}, err
	}
	defer run.Close()
	run.Start()
	stop := func() bool { return ctx.Err() != nil || tape.Events() > part.last && tape.Now() >= part.until }
	if out := run.Pass(stop); out.Status == sim.Stuck && out.Stack != "" {
		tape.Stop() // the process that hangs still owns the world
		return plain, nil
	}
	tape.Finish()
	if ctx.Err() != nil {
		return explained{}, ctx.Err()
	}
	if err := checkRepeat(run, report); err != nil {
		return explained{}, err
	}
	run.Options.Until = until
	stall := guiltyStall(ctx, tape, run, report)
	told := of(tape, report, harm, nil, stall)
	if without := irrelevant(ctx, tape, run, report, told.Story); without != nil {
		told = of(tape, report, harm, without, stall)
	}
	return told, ctx.Err()
}

// withoutTiers returns a scenario with the same runs, which spends no time on the table of tiers.
func withoutTiers(s *scenarios.Scenario) *scenarios.Scenario {
	scenario, system := *s, *s.System
	scenario.System, system.Tiers = &system, nil
	return &scenario
}

// needed returns the part of a run that its story needs.
func needed(report *scenarios.Report, harm *trouble) window {
	const causes = 200_000 // number of events before the first evidence, among which causes are sought
	if harm != nil {
		return harm.window
	}
	if report.Event == 0 {
		return window{last: report.Events}
	}
	w := window{first: report.Event, last: report.Event}
	if c := broken(report); c != nil {
		for _, op := range c.Operations { // such as the other transactions of a circle
			w.first, w.last = min(w.first, op.CallEvent), max(w.last, op.ReturnEvent)
		}
		for _, m := range c.Moments {
			w.first = min(w.first, m.Event)
		}
	}
	for _, b := range report.Breaches() {
		w.first = min(w.first, b.Event)
	}
	w.first -= min(w.first, causes)
	return w
}

// checkRepeat returns an error if a repetition differs from the reported run. If it has stopped early, its last
// operation must have been called at the same event and time.
func checkRepeat(run *scenarios.Run, report *scenarios.Report) error {
	if run.World.Now() >= report.At {
		return report.CheckRepeat(run.World)
	}
	again, first := run.Workload.Ops(), report.History().Ops
	if len(again) == 0 || len(first) == 0 {
		return nil
	}
	last := again[len(again)-1]
	same := func(op checker.Operation) bool { return op.CallEvent == last.CallEvent && op.Call == last.Call }
	if last.CallEvent >= first[0].CallEvent && !slices.ContainsFunc(first, same) { // a long run forgets operations
		return fmt.Errorf("the system is not deterministic: a second run differs from the first by event %d", last.CallEvent)
	}
	return nil
}

// Of returns the story of a recorded run that failed, harmed its clients or has a point, or nil.
func Of(run *record.Run, report *scenarios.Report) *scenarios.Story {
	return of(run, report, troubleOf(report), nil, nil).Story
}

// of tells a story without the faults that begin at some events. The stall is one that the failure needs, or nil.
func of(run *record.Run, report *scenarios.Report, harm *trouble, without map[uint64]bool, stall *sim.Stalled) explained {
	if report.Outcome() == sim.OK && harm == nil {
		return explained{Story: pointOf(report)}
	}
	d := draft{run: run, report: report}
	t := &telling{draft: d, faults: faultsOf(report, without), end: run.Events()}
	if harm != nil {
		t.end = harm.last
	}
	c := broken(report)
	if c == nil && report.Outcome() == sim.Crashed {
		c = &scenarios.Result{Reason: report.Reason, Event: cmp.Or(report.Event, run.Events())}
		if report.Node != "" {
			c.Nodes = []string{report.Node}
		}
	}
	if c != nil {
		c = t.incident(c)
		t.failed = c
	}
	t.follows = t.subjectOf(c)
	about := cmp.Or(c, &scenarios.Result{})
	if c == nil && harm != nil {
		about.Operations = harm.ops
	}
	t.breach(about)
	t.stalls(about, stall)
	if c != nil && c.Event == 0 && len(c.Nodes) == 1 { // it may be behind
		t.fails(c.Nodes[0])
	}
	switch {
	case c == nil || isAboutService(c):
		t.outage(harm, c)
		if t.point() {
			t.follows = report.Point().About
		}
	case t.wrongAnswer(c), t.row(c), t.statements(c):
	case len(c.Operations) > 0 && c.Event != 0 && c.Event == c.Operations[0].ReturnEvent:
		t.end = c.Event
		for _, m := range c.Moments {
			if m.Text != "" {
				t.say(94, m.Event, nil, "%s %s.", m.Who, m.Text)
			}
		}
		t.history(t.named(c.Operations))
	case len(c.Operations) > 0 && c.Event == 0 && len(c.Nodes) == 0 && c.Operations[0].Op == "read": // judged at the end
		t.end = c.Operations[0].ReturnEvent
		t.history(t.named(c.Operations))
	case losesWrite(c) && len(c.Nodes) > 0:
		t.lost(c)
	case c.Event != 0 || len(c.Moments) > 0:
		t.end = cmp.Or(c.Event, run.Events())
		t.invariant(c)
	case len(c.Nodes) > 0 && t.stalled(c.Nodes[0]):
	case losesWrite(c):
		t.gone(c)
	case len(c.Nodes) == 0 && t.shift():
	default:
		t.end = run.Events()
		t.invariant(c)
	}
	if c != nil && !isAboutService(c) {
		t.anomaly(c)
		t.remarks(t.follows)
		t.trigger(c)
	}
	t.losses()
	if len(t.told) < 2 {
		for _, f := range t.faults {
			if f.lasts(t.end) {
				t.say(0, f.Event, nil, "%s", t.effect(f))
			}
		}
	}
	story := &scenarios.Story{Sentences: t.best(), Rule: report.Reason, Follows: t.follows}
	return explained{story, t.cause()}
}

// broken returns the check that explains the outcome of the run.
func broken(report *scenarios.Report) *scenarios.Result {
	for i := range report.Checks {
		if c := &report.Checks[i]; c.Verdict == checker.Violated && (c.Check == report.Blamed || c.Event != 0 && c.Event == report.Event) {
			return c
		}
	}
	return nil
}

// losesWrite reports whether a claim is about an acknowledged write that the servers no longer have.
func losesWrite(c *scenarios.Result) bool {
	if len(c.Operations) == 0 {
		return false
	}
	op := &c.Operations[0]
	return op.Outcome == checker.OutcomeOK && op.Op != "read" && (c.Event == 0 || c.Event != op.ReturnEvent)
}

// telling follows the trouble back to its causes.
type telling struct {
	draft
	faults []*fault
	end    uint64 // the event of the failure
	inside bool   // the servers broke a rule among themselves, so links to clients do not matter

	failed    *scenarios.Result // nil if no check has
	follows   scenarios.Subject
	explained uint64 // the event at which a server broke a rule, or 0
}

// milestones tells the latest milestones of each node from an event on.
func (t *telling) milestones(from uint64, weight int, nodes ...string) {
	t.milestonesBetween(from, t.end, weight, nodes...)
}

func (t *telling) milestonesBetween(from, to uint64, weight int, nodes ...string) {
	told := map[string]int{}
	for _, m := range slices.Backward(t.report.Timeline) {
		if slices.Contains(nodes, m.Who) && m.Event >= from && m.Event <= to && told[m.Who] < 2 {
			t.say(weight-5*told[m.Who], m.Event, nil, "%s %s.", m.Who, m.Text)
			told[m.Who]++
		}
	}
}
