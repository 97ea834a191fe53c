package program

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/tidwall/gjson"

	"github.com/orrery-sim/orrery/checker"
)

// reading is how the answer to an operation of the field http becomes a value of the history.
type reading struct {
	*request
	workload  string
	operation string
	values    map[string]string // of the placeholders
}

// meansNone reports whether an answer is one that the file lists in the field none.
func (r reading) meansNone(body string) bool {
	body = strings.TrimSpace(body)
	part, found := gjson.Parse(body), gjson.Valid(body)
	if r.value != "" {
		part, found = lookUp(body, fillPath(r.value, r.values))
	}
	return slices.ContainsFunc(r.none, func(text string) bool {
		text = fill(text, r.values, verbatim)
		return body == text || gjson.Valid(body) && equals(gjson.Parse(body), text) || found && equals(part, text)
	})
}

// nothing returns the value of a key that has none.
func (r reading) nothing() checker.Value {
	if r.workload == "counter" {
		return checker.Int(0)
	}
	return checker.Nil
}

// read returns the value in a successful answer. A misread value would look like a bug of the server, or hide one.
// So it returns an error, which ends a sentence, for any answer that the workload cannot have caused.
func (r reading) read(body string) (checker.Value, error) {
	if !slices.Contains([]string{"read", "add-and-get", "dequeue"}, r.operation) {
		return checker.Nil, nil
	}
	body = strings.TrimSpace(body)
	mayLack := r.operation != "add-and-get"
	if mayLack && (body == "" || r.meansNone(body)) {
		return r.nothing(), nil
	}
	shown := clip(strings.Join(strings.Fields(body), " "))
	part, text := gjson.Parse(body), body
	if r.value != "" {
		var found bool
		if part, found = lookUp(body, fillPath(r.value, r.values)); !found {
			return checker.Nil, fmt.Errorf("%q, which has no JSON value at %s%s", shown, r.value, r.hintAtNone(body))
		}
		text = textOf(part)
	} else if part.IsObject() && gjson.Valid(body) {
		path := "FIELD"
		part.ForEach(func(key, _ gjson.Result) bool { path = key.Str; return false })
		if path == r.values["key"] {
			path = `"{key}"`
		}
		return checker.Nil, fmt.Errorf(`the object %s: name the field with the value, as in %s: {request: "%s", value: %s}`,
			shown, r.operation, r.name(), path)
	}
	value := valueAt(part)
	if r.value == "" && !gjson.Valid(body) {
		var err error
		if value, err = checker.ParseValue(body); err != nil {
			value = checker.String(body)
		}
	}
	if value.IsNil() && mayLack {
		return r.nothing(), nil
	}
	if expected := r.misfit(value); expected != "" {
		return checker.Nil, fmt.Errorf("%q, where Orrery expects %s%s", shown, expected, r.hintAtNone(text))
	}
	return value, nil
}

// misfit returns what a value should have been, or "". Workloads write only positive whole numbers.
func (r reading) misfit(v checker.Value) string {
	n, isInt := v.Int()
	switch r.workload {
	case "set":
		items, isList := v.Elems()
		if !isList || slices.ContainsFunc(items, func(item checker.Value) bool { _, ok := item.Int(); return !ok }) {
			return "a list of whole numbers"
		}
	case "counter":
		if !isInt {
			return "a whole number"
		}
	default:
		if !isInt || n <= 0 { // 0 and -1 often stand for no value
			return "a number that a client wrote"
		}
	}
	return ""
}

func (r reading) hintAtNone(text string) string {
	if r.operation == "add-and-get" {
		return ""
	}
	return fmt.Sprintf(`. If that means "no value", add none: %s to %s`, strconv.Quote(clip(text)), r.operation)
}

// valueAt converts a part of a JSON answer.
func valueAt(part gjson.Result) checker.Value {
	switch {
	case part.IsArray():
		var list []checker.Value
		for _, item := range part.Array() {
			list = append(list, valueAt(item))
		}
		return checker.List(list...)
	case part.Type == gjson.Null:
		return checker.Nil
	}
	if number, ok := plainNumber(textOf(part)); ok {
		return valueOf(number)
	}
	return valueOf(textOf(part))
}
