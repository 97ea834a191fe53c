package faults

import (
	"cmp"
	"errors"
	"time"

	"github.com/orrery-sim/orrery/sim"
)

// faultRun is a fault in a run.
type faultRun struct {
	plan     *Plan
	fault    Fault
	line     string // as it was given
	event    string // the text of the event with which it begins
	rand     *sim.Rand
	scope    *scope // of all repetitions
	next     int    // how often "next" was resolved
	previous Target // of the previous action, for "there"; empty if that was skipped
}

// scope is a stretch of time. When it ends, all effects that began within it end too. Scopes
// nest like the steps of a fault.
type scope struct {
	parent *scope
	until  time.Duration // when it ends; 0 if that is not known
	over   bool
	text   string // the last action that began in it, with its nodes
}

func (s *scope) within(outer *scope) bool {
	for ; s != nil; s = s.parent {
		if s == outer {
			return true
		}
	}
	return false
}

// ended reports whether the scope or one around it was ended.
func (s *scope) ended() bool {
	for ; s != nil; s = s.parent {
		if s.over {
			return true
		}
	}
	return false
}

// endedBy is ended, or due to end by that time.
func (s *scope) endedBy(now time.Duration) bool {
	end := s.end()
	return s.ended() || end > 0 && now >= end
}

// end returns when the scope ends: the earliest known end of the scope and all scopes around it, or
// 0 if none is known.
func (s *scope) end() time.Duration {
	first := time.Duration(0)
	for ; s != nil; s = s.parent {
		if s.until > 0 && (first == 0 || s.until < first) {
			first = s.until
		}
	}
	return first
}

func (r *faultRun) now() time.Duration { return r.plan.world.Now() }

// at calls a function at a time of the run, in an event with the text, unless the scope has
// ended by then.
func (r *faultRun) at(t time.Duration, text string, s *scope, f func()) {
	if end := s.end(); end > 0 && t >= end {
		return
	}
	r.plan.at(t, text, s, func() {
		if !s.endedBy(r.now()) {
			f()
		}
	})
}

// inNewEvent calls a function at this instant, in an event of its own. Several such events
// happen in the order of the calls.
func (r *faultRun) inNewEvent(text string, s *scope, f func()) { r.plan.at(r.now(), text, s, f) }

// skip records why a step is skipped, and continues with the next one.
func (r *faultRun) skip(step, why string, then func(done bool)) {
	e := LogEntry{Fault: r.line, Text: step, Skipped: why}
	r.inNewEvent(e.eventText(), nil, func() {
		r.plan.record(e)
		then(false)
	})
}

func (r *faultRun) holds(c Condition) bool {
	return c.moment.isZero() && (len(r.plan.cluster.Role(c.Role)) == 0) == c.None
}

// when calls a function as soon as a condition holds. It asks the cluster every 10 ms.
func (r *faultRun) when(c Condition, s *scope, f func()) {
	const interval = 10 * time.Millisecond
	if !c.moment.isZero() {
		r.await(c.moment, r.now(), s, func() { r.inNewEvent("after "+c.String(), s, f) })
		return
	}
	if r.holds(c) {
		f()
		return
	}
	r.at(r.now()+interval, "waiting for "+c.String(), s, func() { r.when(c, s, f) })
}

// endWhen ends a step once a condition holds.
func (r *faultRun) endWhen(c Condition, s *scope, step Step, end func()) {
	r.when(c, s, func() { r.inNewEvent(endOf+step.String()+": "+c.String(), s, end) })
}

// begin starts the fault, in an event with its line.
func (r *faultRun) begin() {
	r.repeat(1)
	if c := r.fault.Until.Condition; !c.isZero() {
		r.endWhen(c, r.scope, r.fault.Step, func() { r.plan.endScope(r.scope) })
	}
}

// repeat runs the n-th repetition of the fault, counted from 1, and schedules the next one.
func (r *faultRun) repeat(n int) {
	f := &r.fault
	if c := f.Until.Condition; !c.isZero() && r.holds(c) {
		r.plan.endScope(r.scope)
		r.skip(f.Step.String(), c.String(), func(bool) {})
		return
	}
	if f.Every > 0 && n != f.Times {
		r.at(r.now()+f.Every, r.event, r.scope, func() { r.repeat(n + 1) })
	}
	duration := f.For
	if left := f.Until.Time - r.now(); f.Until.Time > 0 && (duration == 0 || left < duration) {
		duration = left
	}
	s := &scope{parent: r.scope}
	end := func() { r.plan.endScope(s) }
	r.runFor(f.Step, s, duration, end, func(done bool, scheduleEnd func()) {
		if done {
			scheduleEnd()
		}
	})
}

// runFor runs a step in a scope that ends after a duration, or has no end if that is 0.
//
// The event of the end names the nodes of a single action. They are known only after it has begun.
// Then begun is called, which must schedule the end.
func (r *faultRun) runFor(step Step, s *scope, duration time.Duration, end func(), begun func(done bool, scheduleEnd func())) {
	if duration == 0 {
		step.run(r, s, func(done bool) { begun(done, func() {}) })
		return
	}
	s.until = r.now() + duration
	scheduleEnd := func() {
		// If the scope around it ends first, that ends this one too.
		if outer := s.parent.end(); outer == 0 || outer > s.until || s.parent == r.scope {
			r.plan.at(s.until, endOf+cmp.Or(s.text, step.String()), s, end)
		}
	}
	if _, single := step.(Action); single {
		step.run(r, s, func(done bool) { begun(done, scheduleEnd) })
		return
	}
	scheduleEnd()
	step.run(r, s, func(bool) {})
}

// run applies the action. If the current event has the same text, it uses that event. Otherwise it
// adds one that names the nodes.
func (a Action) run(r *faultRun, s *scope, then func(done bool)) {
	if a.isMove() {
		a.runMove(r, s, then)
		return
	}
	if a.Target.isThere() {
		if a.Target = r.previous; len(a.Target.Groups) == 0 {
			r.skip(a.Name+" "+there, "the previous action was skipped", then)
			return
		}
	}
	res := newResolver(r.plan.cluster, r.rand)
	res.next = r.next
	found, err := res.resolve(a)
	if r.next = res.next; len(a.Target.Groups) > 0 {
		r.previous = found.action.Target
	}
	if err != nil {
		r.previous = Target{}
		r.skip(a.String(), reason(err), then)
		return
	}
	apply := func() { r.apply(&found, s, then) }
	text := found.action.String()
	if only, single := r.fault.Step.(Action); single && text == only.String() {
		apply()
		return
	}
	r.inNewEvent(text, s, func() {
		if !s.endedBy(r.now()) {
			apply()
		}
	})
}

func (r *faultRun) apply(found *resolved, s *scope, then func(done bool)) {
	p, text := r.plan, found.action.String()
	a := &actionRun{resolved: found, plan: p, scope: s, text: text, rand: r.rand, nodes: p.machinesOf(found.groups)}
	undo, err := found.entry.apply(a)
	if err != nil {
		r.skip(text, reason(err), then)
		return
	}
	nodes := names(a.nodes)
	p.record(LogEntry{Fault: r.line, Text: text, Action: found.action, Nodes: nodes})
	t := p.beginTally(a, r.line)
	if undo != nil {
		s.text = text
		p.active = append(p.active, &activeEffect{
			Effect: Effect{Fault: r.line, Text: text, Nodes: nodes, Links: found.links, Since: r.now(), Until: s.end()},
			action: found.action, scope: s, undo: undo, met: t.end,
		})
	}
	then(undo != nil)
}

// reason returns an error as the text of an event, without a hint.
func reason(err error) string {
	var e *Error
	if errors.As(err, &e) {
		return e.Text
	}
	return err.Error()
}

func (t Timed) run(r *faultRun, s *scope, then func(done bool)) {
	switch {
	case t.After.Time > 0:
		r.at(r.now()+t.After.Time, t.String(), s, func() { t.begin(r, s, then) })
	case !t.After.Condition.isZero():
		r.when(t.After.Condition, s, func() { t.begin(r, s, then) })
	default:
		t.begin(r, s, then)
	}
}

// begin runs the step after the wait. It continues with the next one when the step has ended,
// or at once if the step has no end.
func (t Timed) begin(r *faultRun, outer *scope, then func(done bool)) {
	if c := t.Until; !c.isZero() && r.holds(c) {
		r.skip(t.Step.String(), c.String(), then)
		return
	}
	s := &scope{parent: outer}
	end := func() {
		if s.over {
			return
		}
		r.plan.endScope(s)
		if !outer.endedBy(r.now()) {
			then(true)
		}
	}
	r.runFor(t.Step, s, t.For, end, func(done bool, scheduleEnd func()) {
		if scheduleEnd(); t.For == 0 && t.Until.isZero() {
			then(done)
		}
	})
	if !t.Until.isZero() {
		r.endWhen(t.Until, s, t.Step, end)
	}
}

func (p Parallel) run(r *faultRun, s *scope, then func(done bool)) {
	left, anyDone := len(p), false
	for _, step := range p {
		step.run(r, s, func(done bool) {
			anyDone = anyDone || done
			if left--; left == 0 {
				then(anyDone)
			}
		})
	}
}

func (q Sequence) run(r *faultRun, s *scope, then func(done bool)) {
	q[0].run(r, s, func(done bool) {
		if len(q) == 1 {
			then(done)
			return
		}
		q[1:].run(r, s, then)
	})
}

func (o OneOf) run(r *faultRun, s *scope, then func(done bool)) {
	o[r.rand.IntN(len(o))].run(r, s, then)
}
