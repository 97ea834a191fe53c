package tape

import (
	"fmt"
	"slices"
	"time"

	"github.com/orrery-sim/orrery/checker"
	"github.com/orrery-sim/orrery/faults"
	"github.com/orrery-sim/orrery/internal/view/scene"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/sim"
	"github.com/orrery-sim/orrery/sim/record"
)

// Record runs a scenario in the background. It returns an error, and runs nothing, if the options are
// invalid.
func Record(s *scenarios.Scenario, o scenarios.Options) (*Tape, error) { return Keep(s, o, 0) }

// Keep is [Record] with a limit for the number of recorded events, see [record.Options].
func Keep(s *scenarios.Scenario, o scenarios.Options, events int) (*Tape, error) {
	return start(s, o, events, nil, 0)
}

// Again runs a scenario with other options that change nothing up to an event. The new tape has these
// events at once.
func (t *Tape) Again(s *scenarios.Scenario, o scenarios.Options, upTo uint64) (*Tape, error) {
	return start(s, o, t.budget, t, upTo)
}

func start(s *scenarios.Scenario, o scenarios.Options, budget int, base *Tape, upTo uint64) (*Tape, error) {
	s = s.ForRun(o)
	if base != nil && base.scenario.FullName() != s.FullName() { // two files share no events
		base = nil
	}
	t := &Tape{scenario: s, options: o, budget: budget, done: make(chan struct{})}
	rec := &recorder{tape: t}
	ro := record.Options{Events: budget, Replay: scene.Replay(s, o), Instant: rec.instant}
	if base != nil {
		base.mu.Lock()
		ro.Base, ro.Equal = base.Run, upTo
		t.Run = record.New(ro)
		t.copyFrom(base)
		base.mu.Unlock()
	} else {
		t.Run = record.New(ro)
	}
	o.Observe = rec.begin
	run, err := scenarios.NewRun(s, o)
	if err != nil {
		return nil, err
	}
	s = run.Scenario
	t.length = s.Run + s.Settle
	t.scene.Store(&scene.Scene{Every: scene.Round(0), End: t.length, FaultsEnd: s.Run})
	go rec.execute(run)
	return t, nil
}

// recorder adds to a tape what the scenario knows. It lives in the goroutine of the run.
type recorder struct {
	tape       *Tape
	run        *scenarios.Run
	acted      bool // the active faults may have changed
	failed     bool // the run was told to end
	milestones int  // recorded
	watcher    *scene.Watcher
	due        time.Time // in real time: of the next scene
}

func (rec *recorder) execute(run *scenarios.Run) {
	t := rec.tape
	defer close(t.done)
	defer run.Close()
	defer rec.survive()
	run.Start()
	out := run.Pass(t.Stopped)
	cancelled := t.Stopped()
	hung := scene.EndRecord(t.Run, out)
	if !hung {
		rec.watcher.Finish()
	}
	rec.publish()
	var report *scenarios.Report
	if !cancelled {
		report = run.Judge(out)
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	if !hung {
		t.updateOperations(run)
	}
	t.ended, t.report = true, report
	if report != nil {
		t.end = report.At
		t.markReport(report)
	}
}

// survive ends the tape, not the player, if a check panics.
func (rec *recorder) survive() {
	if wrong := recover(); wrong != nil {
		t := rec.tape
		t.mu.Lock()
		defer t.mu.Unlock()
		t.ended, t.err = true, fmt.Errorf("the run could not be checked: %v", wrong)
	}
}

// begin starts to observe the run.
func (rec *recorder) begin(run *scenarios.Run) {
	rec.run = run
	rec.tape.Watch(run.World)
	rec.watcher = scene.Watch(run, rec.tape.Run)
	run.World.Observe(rec)
}

// publish builds the scene, so that no key has to wait for that. It takes at most a tenth of the time.
func (rec *recorder) publish() {
	began := time.Now()
	rec.tape.scene.Store(rec.watcher.Scene())
	rec.due = time.Now().Add(max(10*time.Since(began), 80*time.Millisecond))
}

// Event records faults and violations.
func (rec *recorder) Event(e *sim.Event) {
	t := rec.tape
	if t.Stopped() {
		if !rec.failed {
			rec.failed = true
			rec.run.World.Fail(interrupted, "the player has closed the run")
		}
		return
	}
	if e.Number%256 == 0 && time.Now().After(rec.due) {
		rec.publish()
	}
	if e.Number <= t.Copied() || e.Kind != sim.KindAct && e.Kind != sim.KindFail && e.Number%256 != 0 {
		return
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	switch e.Kind {
	case sim.KindAct:
		rec.acted = true
		if kind, ok := t.markOf(e); ok {
			t.mark(Mark{e.Number, e.At, kind, "", e.Text})
		}
	case sim.KindFail:
		if !rec.failed {
			t.mark(Mark{e.Number, e.At, MarkViolation, e.Node, e.Text})
		}
	}
	if e.Number%256 == 0 {
		t.updateOperations(rec.run)
	}
}

// instant records active faults and milestones after an event.
func (rec *recorder) instant(number uint64) {
	t := rec.tape
	list := rec.run.Cluster.Milestones()
	if number <= t.Copied() {
		rec.milestones = len(list)
		return
	}
	if !rec.acted && len(list) <= rec.milestones {
		return
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	if rec.acted {
		rec.acted = false
		t.active = append(t.active, active{number, t.Time(number), slices.Clone(rec.run.Faults.Active())})
	}
	for _, m := range list[min(rec.milestones, len(list)):] {
		t.mark(Mark{m.Event, m.At, MarkMilestone, m.Node, m.Text})
	}
	rec.milestones = len(list)
}

// mark adds a mark in the order of the events. Readers may hold the old list, so an insertion copies it.
func (t *Tape) mark(m Mark) {
	i := len(t.marks)
	for i > 0 && t.marks[i-1].Event > m.Event {
		i--
	}
	if i < len(t.marks) {
		t.marks = slices.Clip(t.marks)
	}
	t.marks = slices.Insert(t.marks, i, m)
}

// markOf returns the kind of mark for an act from outside: a fault, one of its actions, or its end. It
// returns false for other acts, such as those of checks.
func (t *Tape) markOf(e *sim.Event) (kind MarkKind, ok bool) {
	if faults.IsEnd(e) {
		return MarkFaultEnd, true
	}
	if cause, _ := t.Event(e.Cause); cause.Kind == sim.KindAct {
		return MarkFault, true
	}
	if _, err := faults.Parse(e.Text); err == nil {
		return MarkFault, true
	}
	_, err := faults.ParseStep(e.Text)
	return MarkFault, err == nil
}

// markReport marks the results of the checks.
func (t *Tape) markReport(r *scenarios.Report) {
	last := t.Events()
	if out := r.Outcome(); out == sim.Crashed || out == sim.Stuck {
		t.mark(Mark{min(r.Event, last), r.At, MarkEnd, "", r.Reason})
	}
	for i := range r.Checks {
		c := &r.Checks[i]
		if c.Verdict != checker.Violated || last == 0 {
			continue
		}
		event := c.Event
		if event == 0 || event > last {
			event = last // the check judged the whole run
		}
		known := func(m Mark) bool { return m.Kind == MarkViolation && m.Event == event && c.Event != 0 }
		if !slices.ContainsFunc(t.marks, known) {
			t.mark(Mark{event, t.timeOf(event), MarkViolation, "", c.Check + ": " + c.Reason})
		}
	}
}

// timeOf returns the time of an event that a check names. It is nearly always the call or return of an
// operation, whose time is known even if the event was dropped.
func (t *Tape) timeOf(event uint64) time.Duration {
	for i := range t.ops {
		switch event {
		case t.ops[i].CallEvent:
			return time.Duration(t.ops[i].Call)
		case t.ops[i].ReturnEvent:
			return time.Duration(t.ops[i].Return)
		}
	}
	return t.Time(event)
}
