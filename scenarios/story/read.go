package story

import (
	"bytes"
	"encoding/json"
	"fmt"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"unicode"

	"github.com/orrery-sim/orrery/checker"
	"github.com/orrery-sim/orrery/scenarios/workload"
	"github.com/orrery-sim/orrery/sim"
	"github.com/orrery-sim/orrery/sim/record"
)

// find returns the first event on the way from one number to another, forward or backward, that
// matches, or nil.
func (t *telling) find(from, to uint64, match func(e *sim.Event) bool) *sim.Event {
	step := uint64(1)
	if from > to {
		step = ^uint64(0) // backward
	}
	for n := from; n != 0; n += step {
		if e, ok := t.run.Event(n); ok && match(&e) {
			return &e
		}
		if n == to {
			break
		}
	}
	return nil
}

// findCrash is [telling.find] for a crash of a node.
func (t *telling) findCrash(node string, from, to uint64) *sim.Event {
	return t.find(from, to, func(e *sim.Event) bool { return e.Kind == sim.KindCrash && e.Node == node })
}

func arrives(e *sim.Event, node string) bool { return e.Kind == sim.KindDeliver && e.Node == node }

// synced reports whether an event ends a sync of file contents on a node.
func synced(e *sim.Event, node string) bool { return e.Node == node && e.EndsSync() }

// part reports whether an event is part of an operation.
func (t *telling) part(e *sim.Event, op *checker.Operation) bool {
	return t.run.Context(e.Number).Root == t.run.Context(op.CallEvent).Root
}

// named returns operations with the names of nodes as their clients. In a part of a system, the clients
// are numbered, because a machine can have several.
func (t *telling) named(ops []checker.Operation) []checker.Operation {
	ops = slices.Clone(ops)
	for i := range ops {
		if e, ok := t.run.Event(ops[i].CallEvent); ok {
			ops[i].Client = e.Node
		}
	}
	return ops
}

// node returns the index of a node in the record.
func (d *draft) node(name string) int {
	return slices.IndexFunc(d.run.Nodes(), func(n record.Node) bool { return n.Name == name })
}

// role returns what a server shows as its role after an event.
func (d *draft) role(node string, event uint64) string {
	for i, n := range d.run.Nodes() {
		if _, s := d.run.State(i, event); s != nil && n.Name == node && s.Up {
			return s.Field("role")
		}
	}
	return ""
}

// since returns the event at which a server got the role that it has after an event.
func (d *draft) since(node string, event uint64) (since uint64) {
	role := ""
	for i, n := range d.run.Nodes() {
		if n.Name != node {
			continue
		}
		d.run.States(i, func(s *record.State) bool {
			if s.Event <= event && s.Field("role") != role {
				role, since = s.Field("role"), s.Event
			}
			return s.Event <= event
		})
	}
	return since
}

// entry returns the last number in a field of a server after an event, such as 57 in log=1-57, or 0.
func (d *draft) entry(node, field string, event uint64) int {
	for i, n := range d.run.Nodes() {
		if _, s := d.run.State(i, event); s != nil && n.Name == node {
			value := s.Field(field)
			entry, _ := strconv.Atoi(value[strings.LastIndex(value, "-")+1:])
			return entry
		}
	}
	return 0
}

// soleRole is role, or "" if another server has the same role.
func (d *draft) soleRole(node string, event uint64) string {
	role := d.role(node, event)
	for _, n := range d.run.Nodes() {
		if n.Name != node && d.role(n.Name, event) == role {
			return ""
		}
	}
	return role
}

// leads reports whether a server with this role decides for others.
func leads(role string) bool { return role == "leader" || role == "primary" }

// words returns the words of a text without punctuation.
func words(text string) []string {
	return strings.FieldsFunc(text, func(r rune) bool { return strings.ContainsRune(" ,.:;()='", r) })
}

// contains reports whether a message contains this value of a key, or an operation that writes it. The
// value nil counts only if the message names the key.
func contains(body any, key string, v checker.Value) bool {
	if raw, is := body.([]byte); is { // of a program
		words := tokens(string(raw))
		return !v.IsNil() && slices.Contains(words, key) && slices.Contains(words, v.String())
	}
	if text, is := jsonOf(body); is { // its keys are numbers, so only a value that is no key and no ID of a message can be found
		const digits = 4
		return len(v.String()) >= digits && slices.Contains(tokens(text), v.String()) && !strings.Contains(text, `"msg_id":`+v.String())
	}
	return (!v.IsNil() || names(body, key)) && within(reflect.ValueOf(body), func(x reflect.Value) answer {
		if !x.CanInterface() {
			return inside
		}
		if o, is := x.Interface().(interface{ Operation() workload.Op }); is {
			op := o.Operation()
			return sure(op.Key == key && op.Name != "read" && written(op.Name, op.Input) == v)
		}
		return isValue(x, v)
	})
}

func tokens(text string) []string {
	return strings.FieldsFunc(text, func(r rune) bool { return !unicode.IsLetter(r) && !unicode.IsDigit(r) })
}

// jsonOf returns the body of a message of Maelstrom. It reports whether the message is one.
func jsonOf(body any) (string, bool) {
	m, is := body.(interface {
		fmt.Stringer
		TraceName() string
	})
	if !is {
		return "", false
	}
	text := m.String()
	return text, strings.HasPrefix(text, "{") && json.Valid([]byte(text))
}

// messageName returns the name of a message for a sentence. Bytes and plain values have none.
func messageName(e *sim.Event) string {
	if _, is := jsonOf(e.Body); is {
		return strconv.Quote(record.Name(e.Body))
	}
	if name := record.Name(e.Body); name != "" && unicode.IsUpper(rune(name[0])) {
		return name
	}
	if e.Answer {
		return "its answer"
	}
	return "a message"
}

// returns reports whether an answer contains this value, which can be nil.
func returns(body any, v checker.Value) bool {
	return within(reflect.ValueOf(body), func(x reflect.Value) answer { return isValue(x, v) })
}

func isValue(x reflect.Value, v checker.Value) answer {
	if x.Type() != reflect.TypeFor[checker.Value]() || !x.CanInterface() {
		return inside
	}
	return sure(x.Interface() == v)
}

// written returns the value that an operation leaves behind.
func written(name string, input checker.Value) checker.Value {
	if pair, ok := input.Elems(); ok && name == "cas" && len(pair) == 2 {
		return pair[1]
	}
	return input
}

// names reports whether a message contains a text or a number.
func names(body any, text string) bool {
	return within(reflect.ValueOf(body), func(x reflect.Value) answer {
		switch {
		case x.Kind() == reflect.String:
			return sure(x.String() == text)
		case x.CanInt():
			return sure(fmt.Sprint(x.Int()) == text)
		case x.CanUint():
			return sure(fmt.Sprint(x.Uint()) == text)
		}
		return inside
	})
}

// field reports whether a message has a field with a name and a number, in any case of letters.
func field(body any, name, number string) bool {
	return within(reflect.ValueOf(body), func(x reflect.Value) answer {
		if x.Kind() != reflect.Struct {
			return inside
		}
		for i := range x.NumField() {
			if f := x.Field(i); f.CanUint() && strings.EqualFold(x.Type().Field(i).Name, name) {
				return sure(fmt.Sprint(f.Uint()) == number)
			}
		}
		return inside
	})
}

// together reports whether a part of a message has two numbers side by side, such as the index and the term of an
// entry.
func together(body any, a, b string) bool {
	return within(reflect.ValueOf(body), func(x reflect.Value) answer {
		if x.Kind() != reflect.Struct {
			return inside
		}
		found := map[string]bool{}
		for i := range x.NumField() {
			if f := x.Field(i); f.CanUint() {
				found[fmt.Sprint(f.Uint())] = true
			}
		}
		if found[a] && found[b] {
			return yes
		}
		return inside
	})
}

// changes reports whether a message has a new value, or a part that most messages of its kind lack.
func changes(body any) bool {
	return within(reflect.ValueOf(body), func(x reflect.Value) answer {
		switch {
		case x.Type() == reflect.TypeFor[checker.Value]() && x.CanInterface():
			return sure(!x.Interface().(checker.Value).IsNil())
		case x.Kind() == reflect.Pointer:
			return sure(!x.IsNil())
		}
		return inside
	})
}

// answer says whether a part of a message is the one wanted.
type answer int

const (
	no     answer = iota // nor is anything inside it
	yes                  //
	inside               // look inside it
)

func sure(is bool) answer {
	if is {
		return yes
	}
	return no
}

// within reports whether a part of a message is the one wanted.
func within(message reflect.Value, wanted func(reflect.Value) answer) bool {
	const deep = 8 // some messages contain a request with its process, and so the whole world
	var search func(x reflect.Value, deep int) bool
	search = func(x reflect.Value, deep int) bool {
		if !x.IsValid() || deep == 0 {
			return false
		}
		if a := wanted(x); a != inside {
			return a == yes
		}
		switch x.Kind() {
		case reflect.Pointer, reflect.Interface:
			return search(x.Elem(), deep-1)
		case reflect.Struct:
			for i := range x.NumField() {
				if search(x.Field(i), deep-1) {
					return true
				}
			}
		case reflect.Slice:
			for i := 0; i < x.Len() && x.Type().Elem().Kind() != reflect.Uint8; i++ {
				if search(x.Index(i), deep-1) {
					return true
				}
			}
		}
		return false
	}
	return search(message, deep)
}

// opaque reports whether a message contains bytes in which the value could hide: many, such as a snapshot, or its text.
func opaque(body any, value checker.Value) bool {
	const many = 100
	if _, is := jsonOf(body); is {
		return true
	}
	return within(reflect.ValueOf(body), func(x reflect.Value) answer {
		if x.Kind() == reflect.Slice && x.Type().Elem().Kind() == reflect.Uint8 {
			return sure(x.Len() > many || bytes.Contains(x.Bytes(), []byte(value.String())))
		}
		return inside
	})
}
