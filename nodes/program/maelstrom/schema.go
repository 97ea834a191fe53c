package maelstrom

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"
)

// Maelstrom checks each answer against a closed schema: check-body in its client.clj, and defrpc in each workload.

// A form is the schema of a field.
type form struct {
	text    string // for errors
	accepts func(v any) bool
}

var (
	anything = form{"any value", func(any) bool { return true }}
	integer  = form{"a whole number", isInteger}
	list     = form{"a list", func(v any) bool { return isListOf(v, anything.accepts) }}
	offsets  = form{"an object with an offset for each key", func(v any) bool { return isObjectOf(v, isInteger) }}
	messages = form{"an object with a list of [offset, message] for each key", func(v any) bool {
		return isObjectOf(v, func(v any) bool { return isListOf(v, isEntry) })
	}}
)

func isInteger(v any) bool {
	n, _ := v.(json.Number)
	_, err := n.Int64()
	return err == nil
}

// isListOf also accepts null, as the schemas of Maelstrom do. Go writes an empty list so.
func isListOf(v any, accepts func(any) bool) bool {
	items, ok := v.([]any)
	return v == nil || ok && !slices.ContainsFunc(items, func(item any) bool { return !accepts(item) })
}

func isObjectOf(v any, accepts func(any) bool) bool {
	object, ok := v.(map[string]any)
	for _, item := range object { // order-free: all must be accepted
		ok = ok && accepts(item)
	}
	return ok
}

func isEntry(v any) bool {
	pair, _ := v.([]any)
	return len(pair) == 2 && isInteger(pair[0])
}

// transactionOf returns the form of a transaction with a verb for writes, and a form of the values that it reads.
func transactionOf(write string, read form) form {
	text := fmt.Sprintf(`a list of ["r", key, %s] and [%q, key, value]`, read.text, write)
	return form{text, func(v any) bool {
		return isListOf(v, func(v any) bool {
			step, _ := v.([]any)
			return len(step) == 3 && (step[0] == write || step[0] == "r" && read.accepts(step[2]))
		})
	}}
}

// expected says what the body of an answer lacks, or returns "".
func (r *rpc) expected(body fields) string {
	if want := r.operation + "_ok"; body.text("type") != want {
		return fmt.Sprintf("the type %q", want)
	}
	if r.output != "" {
		if v, err := decode(body[r.output]); err != nil || !r.form.accepts(v) {
			return fmt.Sprintf("the field %q with %s", r.output, r.form.text)
		}
	}
	for _, name := range slices.Sorted(maps.Keys(body)) {
		switch v, _ := decode(body[name]); {
		case name == "msg_id" && !isInteger(v):
			return `a whole number in the field "msg_id", or no such field`
		case name != "type" && name != "in_reply_to" && name != "msg_id" && (name != r.output || name == ""):
			return fmt.Sprintf("no field %q: Maelstrom allows no other fields", name)
		}
	}
	return ""
}
