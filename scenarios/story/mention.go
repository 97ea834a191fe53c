package story

import (
	"fmt"
	"regexp"
	"slices"

	"github.com/orrery-sim/orrery/checker"
)

// This file reads the values that checks, breaches and moments mention. Their sentences are only for people.

// ofType returns the values of one type, in their order.
func ofType[T any](values []any) (list []T) {
	for _, v := range values {
		if v, ok := v.(T); ok {
			list = append(list, v)
		}
	}
	return list
}

var (
	numbered = regexp.MustCompile(`[\w.]*\d\w*`)
	duration = regexp.MustCompile(`^[\d.]+[mnuµ]?s$`)
)

// identifiers returns the names and numbers in some values, except their times: two sentences with equal ones are about the
// same thing.
func identifiers(values []any) (list []string) {
	for _, v := range values {
		list = append(list, numbered.FindAllString(fmt.Sprint(v), -1)...)
	}
	return slices.DeleteFunc(list, duration.MatchString)
}

// mentionsWrite reports whether an operation sets a key, and some values have both that key and its new value.
func mentionsWrite(values []any, op *checker.Operation) bool {
	setsKey := (op.Op == "write" || op.Op == "cas") && !op.Input.IsNil()
	return setsKey && slices.Contains(ofType[string](values), op.Key) &&
		slices.Contains(ofType[checker.Value](values), written(op.Op, op.Input))
}
