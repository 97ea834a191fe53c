package scenarios

import (
	"fmt"
	"slices"

	"github.com/orrery-sim/orrery/checker"
	"github.com/orrery-sim/orrery/scenarios/workload"
	"github.com/orrery-sim/orrery/sim/record"
)

// This file has the values that checks, breaches and milestones mention, so that no story has to read their sentences.

// Era is a term, an epoch or a ballot: a time with at most one leader.
type Era struct {
	Name   string // as the protocol says, and as servers and messages name their field for it
	Number uint64
}

// String renders "term 3".
func (e Era) String() string { return fmt.Sprint(e.Name, " ", e.Number) }

// Entry is an index in a replicated log.
type Entry uint64

// String renders "entry 57".
func (e Entry) String() string { return fmt.Sprint("entry ", uint64(e)) }

// LostWrites is a number of acknowledged writes that a server drops for good.
type LostWrites int

// String renders "3 acknowledged writes".
func (n LostWrites) String() string { return record.Count(int(n), "acknowledged write") }

// Pledge says why a server must remember a moment after a crash. A story tells if it was not on disk yet.
type Pledge uint8

// The pledges. Most moments are none.
const (
	Promised Pledge = iota + 1 // it has told others, so it must have been on disk before
	Decided                    // nobody was told yet, so a sync soon after is early enough
)

// Mentions returns the values in the text, if the system has passed them as arguments.
func (m Moment) Mentions() []any {
	if m.mentions == nil {
		return nil
	}
	return *m.mentions
}

// String renders "k0=7", or the one of Name and Value that is set. So a subject can be an argument of [Violated]
// or [Cluster.Breach]. That is only needed if no client has sent it: a key and an input name their operation as they are.
func (s Subject) String() string {
	if s.Name == "" || s.Value == "" {
		return s.Name + s.Value
	}
	return s.Name + "=" + s.Value
}

// Subject returns s. An argument of any type with this method names its subject.
func (s Subject) Subject() Subject { return s }

// nameSubjects finds what each failed check and each breach is about.
func (r *Report) nameSubjects() {
	isViolated := func(c Result) bool { return c.Verdict == checker.Violated }
	if len(r.breaches) == 0 && !slices.ContainsFunc(r.Checks, isViolated) {
		return
	}
	known := indexSubjects(r.history.Ops)
	for i := range r.Checks {
		c := &r.Checks[i]
		values := slices.Clip(c.Mentions)
		for _, m := range c.Moments {
			values = append(values, m.Mentions()...)
		}
		c.About = known.among(values)
	}
	for i := range r.breaches {
		r.breaches[i].About = known.among(r.breaches[i].Mentions())
	}
}

// subjects are the keys and inputs that clients have sent.
type subjects struct {
	keys    map[string]bool
	byInput map[keyedInput]*checker.Operation // the first one; each is also here without its key
}

type keyedInput struct{ key, input string }

func indexSubjects(ops []checker.Operation) subjects {
	known := subjects{keys: map[string]bool{}, byInput: map[keyedInput]*checker.Operation{}}
	for i := range slices.Backward(ops) {
		op := &ops[i]
		if op.Key != "" {
			known.keys[op.Key] = true
		}
		if !op.Input.IsNil() {
			input := op.Input.String()
			known.byInput[keyedInput{op.Key, input}], known.byInput[keyedInput{"", input}] = op, op
		}
	}
	return known
}

// among returns the operation whose input is among some values, with its key if they have one. Without such an
// operation, it returns the first key, or else what the system has passed as a [Subject].
func (known subjects) among(values []any) Subject {
	var given Subject
	var keys, inputs []string
	for _, v := range values {
		switch v := v.(type) {
		case interface{ Subject() Subject }:
			given = v.Subject()
			keys, inputs = append(keys, given.Name), append(inputs, given.Value)
		case string:
			keys, inputs = append(keys, v), append(inputs, v)
		case checker.Value:
			inputs = append(inputs, v.String())
		case checker.Operation:
			keys, inputs = append(keys, v.Key), append(inputs, v.Input.String())
		case interface{ Operation() workload.Op }:
			op := v.Operation()
			keys, inputs = append(keys, op.Key), append(inputs, op.Input.String())
		}
	}
	key := ""
	if i := slices.IndexFunc(keys, func(k string) bool { return known.keys[k] }); i >= 0 {
		key = keys[i]
	}
	for _, input := range inputs {
		if op := known.byInput[keyedInput{key, input}]; op != nil {
			return Subject{Name: op.Key, Value: input, Operations: []uint64{op.CallEvent}}
		}
	}
	if key != "" {
		return Subject{Name: key}
	}
	return given
}
