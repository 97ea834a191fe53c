package faults

import (
	"cmp"
	"slices"
)

// This file keeps names of earlier releases: see docs/project/upgrading.md.

// What is the former name of [Step].
//
// Deprecated: Use [Step].
type What = Step

// Together is the former name of [Parallel].
//
// Deprecated: Use [Parallel].
type Together = Parallel

// Then is the former name of [Sequence].
//
// Deprecated: Use [Sequence].
type Then = Sequence

// Pick is the former name of [OneOf].
//
// Deprecated: Use [OneOf].
type Pick = OneOf

// Wait is the former name of [Trigger].
//
// Deprecated: Use [Trigger].
type Wait = Trigger

// Where is the former name of [Target].
//
// Deprecated: Use [Target].
type Where = Target

// Done is the former name of [LogEntry].
//
// Deprecated: Use [LogEntry].
type Done = LogEntry

// Force is the former name of [Effect].
//
// Deprecated: Use [Effect].
type Force = Effect

// Act is an [Action] with the former names of its fields.
//
// Deprecated: Use [Action].
type Act struct {
	Verb    string
	Amounts []Amount
	Where   Target
}

func (a Act) action() Action { return Action{Name: a.Verb, Amounts: a.Amounts, Target: a.Where} }

// String renders the action in the syntax of its entry.
func (a Act) String() string { return a.action().String() }

func (a Act) run(r *faultRun, s *scope, then func(done bool)) { a.action().run(r, s, then) }

// ParseWhat is like [ParseStep], but its result has the former types and fields: [Act], What and That.
//
// Deprecated: Use [ParseStep].
func ParseWhat(text string) (Step, error) {
	s, err := ParseStep(text)
	return formerStep(s), err
}

// IsWord reports whether a word selects nodes in any cluster, such as majority.
//
// Deprecated: Use [IsName], which reports whether a word can name a node.
func IsWord(word string) bool { return slices.Contains(keywords, word) }

// InForce is the former name of [Plan.Active].
//
// Deprecated: Use [Plan.Active].
func (p *Plan) InForce() []Effect { return p.Active() }

// withForms sets the former field Form of the entries.
func withForms(list []Entry) []Entry {
	for i := range list {
		list[i].Form = list[i].Syntax
	}
	return list
}

// current returns the fault with the values of its former fields in their successors.
func (f Fault) current() Fault {
	f.Step, f.What, f.Until = currentStep(cmp.Or(f.What, f.Step)), nil, f.Until.current()
	return f
}

func (t Trigger) current() Trigger {
	t.Condition, t.That = cmp.Or(t.That, t.Condition), Condition{}
	return t
}

func (t Timed) current() Timed {
	t.Step, t.What, t.After = currentStep(cmp.Or(t.What, t.Step)), nil, t.After.current()
	return t
}

func (s *Storm) current() *Storm {
	c := *s
	c.MinFaults, c.MaxFaults = cmp.Or(s.Least, s.MinFaults), cmp.Or(s.Most, s.MaxFaults)
	c.MinDuration, c.MaxDuration = cmp.Or(s.Shortest, s.MinDuration), cmp.Or(s.Longest, s.MaxDuration)
	return &c
}

func currentStep(s Step) Step {
	switch s := s.(type) {
	case Act:
		return s.action()
	case Timed:
		return s.current()
	}
	return convertParts(s, currentStep)
}

func formerStep(s Step) Step {
	switch s := s.(type) {
	case Action:
		if a := (Act{s.Name, s.Amounts, s.Target}); a.String() == s.String() { // newer actions have more fields
			return a
		}
	case Timed:
		s.What, s.Step = formerStep(s.Step), nil
		s.After.That, s.After.Condition = s.After.Condition, Condition{}
		return s
	}
	return convertParts(s, formerStep)
}

// convertParts returns a converted copy of a list of steps, and any other step unchanged.
func convertParts(s Step, convert func(Step) Step) Step {
	each := func(parts []Step) []Step {
		parts = slices.Clone(parts)
		for i := range parts {
			parts[i] = convert(parts[i])
		}
		return parts
	}
	switch s := s.(type) {
	case Parallel:
		return Parallel(each(s))
	case Sequence:
		return Sequence(each(s))
	case OneOf:
		return OneOf(each(s))
	}
	return s
}
