package faults

import (
	"cmp"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"time"

	"github.com/orrery-sim/orrery/internal/base/suggest"
)

// Check reports what is wrong with the fault in a cluster, as far as that is known before the
// fault begins: an unknown name, a selection of more nodes than there are, a time in the past.
// The error is an [Errors], with words instead of columns.
func (f Fault) Check(c Cluster) error {
	f = f.current()
	if errs := f.checkForm(); errs != nil {
		return errs
	}
	var errs Errors
	if now := c.World().Now(); f.At < now {
		errs = append(errs, &Error{Word: "at", Text: fmt.Sprintf("%s is in the past, it is %s now", durationText(f.At), durationText(now))})
	}
	if f.Every != 0 {
		if err := checkInterval(f.Every); err != nil {
			errs = append(errs, &Error{Word: "every", Text: err.Error()})
		}
	}
	var previous Target
	for _, cond := range f.conditions() {
		if !cond.moment.isZero() {
			if err := cond.moment.check(c); err != nil {
				errs = append(errs, err)
			}
			previous = on(Selection{{Random: 1, Name: all}}) // "there" is the node of the moment
		} else if !slices.Contains(c.Roles(), cond.Role) {
			errs = append(errs, &Error{
				Word: cond.Role, Text: fmt.Sprintf("unknown role %q%s", cond.Role, suggest.Hint(cond.Role, c.Roles())),
				Hint: "roles are " + cmp.Or(brief(c.Roles()), "none"),
			})
		}
	}
	failed := false // an error in the previous target
	for _, a := range actions(f.Step) {
		if a.Target.isThere() {
			if failed {
				continue
			}
			if err := a.checkThere(previous); err != nil {
				errs = append(errs, err)
				continue
			}
			a.Target = previous
		}
		if len(a.Target.Groups) > 0 {
			previous = a.Target
		}
		err := a.check(c)
		if failed = err != nil; failed {
			errs = append(errs, err)
		}
	}
	return errs.orNil()
}

// checkInterval rejects intervals so short that the run would become very slow.
func checkInterval(d time.Duration) error {
	const least = time.Millisecond
	if d < least {
		return fmt.Errorf("every %v is too often, expected at least %v", d, least)
	}
	return nil
}

// checkForm finds faults that no text describes, which only Go code can make. The line of a
// fault must reproduce it, so the test is to print and parse it.
func (f Fault) checkForm() error {
	line := f.String()
	parsed, err := Parse(line)
	if err != nil {
		return err
	}
	if !reflect.DeepEqual(f, parsed) {
		return Errors{{Text: fmt.Sprintf("the fault prints as %q, which is a different fault", line), Hint: "make faults with Parse"}}
	}
	return nil
}

// checkThere checks the target "there" against the target of the previous action.
func (a Action) checkThere(previous Target) *Error {
	shape := lookup(a.Name).shape()
	switch {
	case len(previous.Groups) == 0:
		return &Error{Word: there, Text: `"there" needs a previous action with a target`}
	case previous.Sep != "" && !slices.Contains(shape.seps(), previous.Sep):
		return &Error{Word: there, Text: fmt.Sprintf("%s: \"there\" is %s, expected %s", a.Name, previous, shape)}
	}
	return nil
}

// conditions returns all conditions in the fault.
func (f Fault) conditions() []Condition {
	list := []Condition{f.After, f.Until.Condition}
	walk(f.Step, func(s Step) {
		if t, ok := s.(Timed); ok {
			list = append(list, t.After.Condition, t.Until)
		}
	})
	return slices.DeleteFunc(list, Condition.isZero)
}

// check resolves the action as far as possible before the run.
func (a Action) check(c Cluster) *Error {
	if err := cmp.Or(a.checkCommand(c), a.checkRequests(c)); err != nil {
		return err
	}
	r := newResolver(c, c.World().Rand("fault", "check"))
	r.beforeRun = true
	_, err := r.resolve(a)
	var e *Error
	switch {
	case err == nil:
		return nil
	case errors.As(err, &e):
		return &Error{Word: e.Word, Text: a.Name + ": " + e.Text, Hint: e.Hint}
	}
	return &Error{Word: a.Name, Text: fmt.Sprintf("%s: %v", a, err)}
}

// checkCommand rejects commands that the system does not have.
func (a Action) checkCommand(c Cluster) *Error {
	if a.Name != "do" {
		return nil
	}
	var known []string
	if o, ok := c.(Operator); ok {
		known = o.Commands()
	}
	switch {
	case slices.Contains(known, a.Word):
		return nil
	case len(known) == 0:
		return &Error{Word: a.Word, Text: "this system has no commands for operators", Hint: `"terminate" stops a server as an operator would`}
	}
	return &Error{
		Word: a.Word, Text: fmt.Sprintf("this system has no command %s%s", a.Word, suggest.Hint(a.Word, known)),
		Hint: "its commands are " + strings.Join(known, ", "),
	}
}

// Check is [Fault.Check] for all faults. The error names the wrong ones.
func (s Schedule) Check(c Cluster) error {
	var errs []error
	for _, f := range s {
		if err := f.Check(c); err != nil {
			errs = append(errs, fmt.Errorf("%s: %w", f, err))
		}
	}
	return errors.Join(errs...)
}
