package faults

import (
	"fmt"
	"strconv"
	"strings"
	"time"
)

// Fault is something that breaks, and when. It is a plain value without references to a
// cluster, so reflect.DeepEqual compares two faults. It prints as a line that [Parse] reads.
type Fault struct {
	When
	Step Step

	// Deprecated: Use Step. A value here overrides it, but [Parse] sets only Step.
	What Step
}

// When is when a fault begins and ends, and how often it repeats. The zero value begins at the
// start of the run and never ends. All times are virtual, and none is negative.
type When struct {
	At    time.Duration // the earliest beginning, since the start of the run
	After Condition     // the fault begins once this holds
	For   time.Duration // how long each repetition lasts; 0 has no end
	Every time.Duration // from one beginning to the next; 0 does not repeat
	Times int           // the number of repetitions; 0 has no limit
	Until Trigger       // ends the fault and its repetitions
}

// Condition holds while some node, or no node, has a role. The zero value is no condition.
// [Parse] also returns conditions for moments, such as "n1 sends MsgVote". These have no role.
type Condition struct {
	Role string
	None bool // it holds while no node has the role

	moment moment
}

func (c Condition) isZero() bool { return c == Condition{} }

// String renders "leader" or "no leader".
func (c Condition) String() string {
	if !c.moment.isZero() {
		return c.moment.String()
	}
	if c.None {
		return "no " + c.Role
	}
	return c.Role
}

// Trigger is either a time or a condition. The zero value is neither.
type Trigger struct {
	Time      time.Duration
	Condition Condition

	// Deprecated: Use Condition. A value here overrides it.
	That Condition
}

func (t Trigger) isZero() bool { return t == Trigger{} }

// String renders "15s" or "no leader".
func (t Trigger) String() string {
	if t = t.current(); !t.Condition.isZero() {
		return t.Condition.String()
	}
	return durationText(t.Time)
}

// Step is what a fault does: an [Action], or steps combined as [Timed], [Parallel], [Sequence]
// or [OneOf].
type Step interface {
	// String renders the step as it is written behind the colon of a fault.
	String() string

	// run runs the step within a scope and then calls a function. It passes whether anything
	// was done that has an end.
	run(r *faultRun, s *scope, then func(done bool))
}

// Action applies an entry of the [Catalog] to a target.
type Action struct {
	Name    string // of the entry
	Amounts []Amount
	Word    string // the names of requests, as a pattern, or the command of an operator
	Target  Target
	Message Message // that a move means, see [Fault.Moves]
}

// Timed is a step with its own beginning and end, such as "after 1s crash n1 for 3s".
type Timed struct {
	After Trigger // a time since the previous step, or a condition
	Step  Step
	For   time.Duration // 0 has no end
	Until Condition

	// Deprecated: Use Step. A value here overrides it.
	What Step
}

// Parallel is a list of steps that begin at the same instant.
type Parallel []Step

// Sequence is a list of steps that begin one after the other. Each begins when the previous
// one has ended or, if that has no end, has begun.
type Sequence []Step

// OneOf is a list of alternatives, of which the seed picks one.
type OneOf []Step

// Schedule is the faults of a run. The order matters only for faults that begin at the same
// instant.
type Schedule []Fault

// String renders the fault as a line that [Parse] reads.
func (f Fault) String() string { return f.When.String() + ": " + stepText(f.current().Step) }

// GoString renders the fault as a Go expression, for %#v. Property tests print their values in this
// form, so you can paste them into a test.
func (f Fault) GoString() string { return fmt.Sprintf("faults.MustParse(%q)", f.String()) }

// String renders the time as it is written before the colon of a fault.
func (w When) String() string {
	var parts []string
	if w.At != 0 || w.After.isZero() {
		parts = append(parts, "at "+durationText(w.At))
	}
	if !w.After.isZero() {
		parts = append(parts, "after "+w.After.String())
	}
	if w.For != 0 {
		parts = append(parts, "for "+durationText(w.For))
	}
	if w.Every != 0 {
		parts = append(parts, "every "+durationText(w.Every))
	}
	if w.Times != 0 {
		parts = append(parts, "times "+strconv.Itoa(w.Times))
	}
	if !w.Until.isZero() {
		parts = append(parts, "until "+w.Until.String())
	}
	return strings.Join(parts, " ")
}

// stepText renders a step that may be missing.
func stepText(s Step) string {
	if s == nil {
		return "nothing"
	}
	return s.String()
}

// String renders the action in the syntax of its entry.
func (a Action) String() string {
	words := []string{a.Name}
	amounts := a.Amounts
	if e := lookup(a.Name); e != nil {
		for _, part := range e.grammar() {
			switch {
			case part.literal != "":
				words = append(words, part.literal)
			case part.isMessage && a.hasMessage():
				words = append(words, a.Message.String())
			case (part.isAmount || part.isMessage) && len(amounts) > 0:
				words = append(words, amounts[0].String())
				amounts = amounts[1:]
			case part.isWord:
				words = append(words, a.Word)
			}
		}
	}
	if target := a.Target.String(); target != "" {
		words = append(words, target)
	}
	return strings.Join(words, " ")
}

// String renders "after 2s crash n1 for 3s until no leader".
func (t Timed) String() string {
	t = t.current()
	s := operand(t.Step, false, false)
	if !t.After.isZero() {
		s = "after " + t.After.beforeStep() + " " + s
	}
	if t.For != 0 {
		s += " for " + durationText(t.For)
	}
	if !t.Until.isZero() {
		s += " until " + t.Until.String()
	}
	return s
}

// String renders "crash n1 and pause n2".
func (p Parallel) String() string { return join(p, " and ", false) }

// String renders "crash n1 for 3s then pause n2".
func (q Sequence) String() string { return join(q, " then ", true) }

// String renders "pick crash n1 or pause n2".
func (o OneOf) String() string { return "pick " + join(o, " or ", false) }

func join(steps []Step, word string, parallel bool) string {
	parts := make([]string, len(steps))
	for i, s := range steps {
		parts[i] = operand(s, true, parallel)
	}
	return strings.Join(parts, word)
}

// operand renders a part of a larger step. It has parentheses, except for actions and for the
// kinds of steps that the larger one can contain without them.
func operand(s Step, timed, parallel bool) string {
	text := stepText(s)
	switch s.(type) {
	case Action, Act:
		return text
	case Timed:
		if timed {
			return text
		}
	case Parallel:
		if parallel {
			return text
		}
	}
	return "(" + text + ")"
}

// walk calls visit for the step and every step in it, in the order of the text.
func walk(s Step, visit func(Step)) {
	var parts []Step
	switch s := s.(type) {
	case Timed:
		parts = []Step{s.Step}
	case Parallel:
		parts = s
	case Sequence:
		parts = s
	case OneOf:
		parts = s
	}
	visit(s)
	for _, part := range parts {
		walk(part, visit)
	}
}

// Picks reports whether the fault has alternatives, of which the seed picks one.
func (f Fault) Picks() bool {
	found := false
	walk(f.current().Step, func(s Step) {
		_, ok := s.(OneOf)
		found = found || ok
	})
	return found
}

// actions returns every action of a step.
func actions(s Step) []Action {
	var list []Action
	walk(s, func(s Step) {
		if a, ok := s.(Action); ok {
			list = append(list, a)
		}
	})
	return list
}

// String renders one fault on each line.
func (s Schedule) String() string {
	var b strings.Builder
	for _, f := range s {
		b.WriteString(f.String())
		b.WriteByte('\n')
	}
	return b.String()
}
