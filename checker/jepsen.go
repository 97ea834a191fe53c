package checker

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/orrery-sim/orrery/checker/internal/format"
)

// Jepsen records events instead of operations. A process invokes an operation, which later
// completes as :ok, :fail or :info (https://github.com/jepsen-io/history). This file converts
// events from any file format to operations.

// jepsenEvent is one event of a client.
type jepsenEvent struct {
	at      format.Position
	kind    string // invoke, ok, fail or info
	process string
	client  string
	isNamed bool // it has the field :client of WriteEDN
	f       string
	value   Value

	key       string
	hasKey    bool
	output    Value
	hasOutput bool
	time      int64
	hasTime   bool
	index     uint64

	node, err string
}

var jepsenKinds = []string{"invoke", "ok", "fail", "info"}

// jepsenReader matches completions with invocations.
type jepsenReader struct {
	p      *format.Problems
	o      ReadOptions
	events []jepsenEvent
	h      History

	open  map[string]int             // by process: index of its pending operation
	place map[string]format.Position // by process: position of that invocation in the file
	keyed bool
	own   bool  // WriteEDN wrote the file
	count int64 // number of events that belong to an operation
}

// finish converts the events to a history.
func (r *jepsenReader) finish() History {
	r.addInvocations()
	r.h.Untimed = !r.orderTimes()
	if r.h.Untimed {
		r.h.Nemesis = nil
	}
	r.open, r.place = make(map[string]int), make(map[string]format.Position)
	r.keyed = r.isKeyed()
	for i := range r.events {
		e := &r.events[i]
		if r.keyed && !e.hasKey {
			r.splitKey(e)
		}
		if e.kind == "invoke" {
			r.invoke(e)
		} else {
			r.complete(e)
		}
	}
	return r.h
}

// isKeyed reports whether values are pairs of a key and a value.
func (r *jepsenReader) isKeyed() bool {
	if r.o.Keys != KeysAuto {
		return r.o.Keys == KeysAlways
	}
	invocations := 0
	for i := range r.events {
		e := &r.events[i]
		if e.kind != "invoke" || e.hasKey {
			continue
		}
		if invocations++; !looksKeyed(e.f, e.value) {
			return false
		}
	}
	return invocations > 0
}

// looksKeyed reports whether the argument may be a pair of a key and a value.
func looksKeyed(op string, argument Value) bool {
	pair, _ := argument.Elems()
	if len(pair) != 2 || pair[0].IsNil() || pair[0].Kind() == KindList {
		return false
	}
	if op != "cas" {
		return true
	}
	oldNew, _ := pair[1].Elems()
	return len(oldNew) == 2
}

// splitKey splits the value of e into key and value.
func (r *jepsenReader) splitKey(e *jepsenEvent) {
	pair, _ := e.value.Elems()
	if len(pair) == 2 {
		e.key, e.hasKey, e.value = keyText(pair[0]), true, pair[1]
		return
	}
	if e.kind == "invoke" || e.kind == "ok" {
		r.p.Add(e.at, ":value %s, expected [key value]", shorten(e.value.String(), 40))
	}
}

// keyText returns a key as text. The keys :x, "x" and x are the same.
func keyText(v Value) string {
	if text, ok := v.Text(); ok {
		return text
	}
	return strings.TrimPrefix(v.String(), ":")
}

// now returns the time of e, or its position if the history is untimed.
func (r *jepsenReader) now(e *jepsenEvent) int64 {
	r.count++
	if r.h.Untimed {
		return r.count - 1
	}
	return e.time
}

func (r *jepsenReader) invoke(e *jepsenEvent) {
	if i, ok := r.open[e.process]; ok {
		r.p.Add(e.at, "process %s invokes :%s, but its :%s of line %d has not completed",
			shorten(e.process, 40), shorten(e.f, 40), shorten(r.h.Ops[i].Op, 40), r.place[e.process].Line)
	}
	r.open[e.process], r.place[e.process] = len(r.h.Ops), e.at
	r.h.Ops = append(r.h.Ops, Operation{Client: e.client, Op: e.f, Key: e.key, Input: e.value,
		Call: r.now(e), Return: Never, CallEvent: e.index, Node: e.node})
}

func (r *jepsenReader) complete(e *jepsenEvent) {
	i, ok := r.open[e.process]
	if !ok {
		if e.kind == "info" { // :info without an invocation is only a note
			r.h.Skipped++
			return
		}
		r.p.Add(e.at, "process %s completes :%s as :%s without an invocation",
			shorten(e.process, 40), shorten(e.f, 40), e.kind)
		return
	}
	op := &r.h.Ops[i]
	delete(r.open, e.process)
	op.Return, op.ReturnEvent, op.Error = r.now(e), e.index, e.err
	if e.node != "" {
		op.Node = e.node
	}
	switch {
	case e.f != op.Op:
		r.p.Add(e.at, "process %s completes :%s, but line %d invokes :%s",
			shorten(e.process, 40), shorten(e.f, 40), r.place[e.process].Line, shorten(op.Op, 40))
	case e.hasKey && e.key != op.Key:
		r.p.Add(e.at, "process %s completes :%s of key %s, but line %d invokes it of key %s", shorten(e.process, 40),
			shorten(e.f, 40), shorten(e.key, 40), r.place[e.process].Line, shorten(op.Key, 40))
	case !r.own && !e.isNamed && !e.isAnswerTo(op):
		r.p.Add(e.at, "process %s completes :%s with :value %s, but line %d invokes it with %s: this is not the answer to that call",
			shorten(e.process, 40), shorten(e.f, 40), shorten(e.value.String(), 40),
			r.place[e.process].Line, shorten(op.Input.String(), 40))
	}
	op.complete(e)
}

// complete sets the outcome of the operation. A :fail without :output did not take effect. A :fail
// with :output false is a successful operation that was refused.
func (op *Operation) complete(e *jepsenEvent) {
	switch {
	case e.kind == "info":
		op.Outcome = OutcomeUnknown
	case e.kind == "fail" && !e.hasOutput:
		op.Outcome = OutcomeFailed
	default:
		op.Outcome = OutcomeOK
		op.Output = usualOutput(op, e.value)
		if e.hasOutput {
			op.Output = e.output
		}
	}
}

// answers reports whether Jepsen stores the operation's answer in the :value of its completion. For
// other operations, :value repeats the argument.
func answers(op string) bool {
	return op == "read" || op == "get" || op == "dequeue" || op == "add-and-get"
}

// usualOutput returns the output that the :value of an :ok implies.
func usualOutput(op *Operation, value Value) Value {
	if !answers(op.Op) && value == op.Input {
		return Nil
	}
	return value
}

// record converts a map to an event. It counts the events of the nemesis as skipped.
func (r *jepsenReader) record(n format.Node) {
	for n.Kind == format.Tagged { // #jepsen.history.Op{...}
		n = n.Kids[0]
	}
	if n.Kind == format.Vector || n.Kind == format.List {
		for _, kid := range n.Kids {
			r.record(kid)
		}
		return
	}
	if n.Kind != format.Map {
		r.p.Add(n.At, "%s, expected a map of an operation", shorten(formText(&n), 40))
		return
	}
	fieldName := format.Keyword
	if r.o.Format == FormatJepsenJSON {
		fieldName = format.String
	}
	fields := make(map[string]*format.Node, len(n.Kids)/2)
	for i := 0; i+1 < len(n.Kids); i += 2 {
		name := &n.Kids[i]
		if name.Kind != fieldName {
			continue
		}
		if fields[name.Text] != nil {
			r.p.Add(name.At, ":%s for the second time", shorten(name.Text, 40))
		}
		fields[name.Text] = &n.Kids[i+1]
	}
	if process := fields["process"]; process != nil && process.Name() == "nemesis" {
		r.h.Skipped++
		r.nemesis(fields)
		return
	}
	r.event(fields, n.At)
}

// event adds the event of a client, unless its fields have problems.
func (r *jepsenReader) event(fields map[string]*format.Node, at format.Position) {
	e := jepsenEvent{at: at}
	known := r.p.Count()
	e.fill(fields, func(at format.Position, text string) { r.p.Add(at, "%s", text) })
	if r.p.Count() == known {
		r.events = append(r.events, e)
	}
}

// nemesis records an event of the nemesis if its time is known.
func (r *jepsenReader) nemesis(fields map[string]*format.Node) {
	f, at := fields["f"], fields["time"]
	if f == nil || f.Name() == "" || at == nil || at.Kind != format.Int {
		return
	}
	text := f.Name()
	if n := fields["value"]; n != nil && n.Kind != format.Nil && n.Depth() <= maxEDNValue {
		text += " " + formText(n)
	}
	r.h.Nemesis = append(r.h.Nemesis, NemesisEvent{at.Num, text})
}

// fill sets the fields of the event from those of a map.
func (e *jepsenEvent) fill(fields map[string]*format.Node, problem func(at format.Position, text string)) {
	fillShortForm(fields)
	need := func(name string) *format.Node {
		n := fields[name]
		if n == nil {
			problem(e.at, "no :"+name+" in the map")
			return &format.Node{At: e.at}
		}
		return n
	}
	process := formValue(need("process"))
	e.process = process.String()
	e.client = keyText(process)
	if n := fields["client"]; n != nil && n.Kind == format.String && n.Text != "" {
		e.client, e.isNamed = n.Text, true
	}
	if n := need("type"); fields["type"] != nil {
		e.kind = strings.ToLower(strings.TrimPrefix(n.Name(), ":"))
		if !slices.Contains(jepsenKinds, e.kind) {
			problem(n.At, fmt.Sprintf(":type %s, the nearest is :%s; expected :invoke, :ok, :fail or :info",
				shorten(formText(n), 40), nearest(e.kind, jepsenKinds)))
		}
	}
	if n := need("f"); fields["f"] != nil {
		if e.f = n.Name(); e.f == "" {
			problem(n.At, ":f "+shorten(formText(n), 40)+", expected what was asked, as a keyword")
		}
	}
	e.fillNumbers(fields, problem)
	for _, name := range []string{"value", "output"} {
		if n := fields[name]; n != nil && n.Depth() > maxEDNValue {
			problem(n.At, fmt.Sprintf(":%s nested deeper than %d", name, maxEDNValue))
			return
		}
	}
	if n := fields["value"]; n != nil {
		e.value = pairValue(n)
	}
	if n := fields["output"]; n != nil {
		e.output, e.hasOutput = formValue(n), true
	}
	if n := fields["node"]; n != nil && n.Kind != format.Nil {
		e.node = keyText(formValue(n))
	}
	if n := fields["error"]; n != nil && n.Kind != format.Nil {
		e.err = keyText(formValue(n))
	}
	if n := fields["key"]; n != nil && n.Kind != format.Nil {
		e.key, e.hasKey = keyText(formValue(n)), true
	}
}

// fillShortForm adds the fields that Elle lets a transaction leave out.
func fillShortForm(fields map[string]*format.Node) {
	value := fields["value"]
	if value == nil || fields["f"] != nil && fields["process"] != nil {
		return
	}
	if _, ok := decodeAccesses(formValue(value)); ok {
		fields["f"] = cmp.Or(fields["f"], &format.Node{Kind: format.Keyword, Text: "txn"})
		fields["process"] = cmp.Or(fields["process"], &format.Node{Kind: format.Int})
	}
}

func (e *jepsenEvent) fillNumbers(fields map[string]*format.Node, problem func(at format.Position, text string)) {
	if n := fields["time"]; n != nil && n.Kind != format.Nil {
		at, ok := wholeNumber(formValue(n))
		if !ok {
			problem(n.At, ":time "+shorten(formText(n), 40)+", expected nanoseconds as a whole number")
		}
		e.time, e.hasTime = at, true
	}
	if n := fields["index"]; n != nil && n.Kind == format.Int && n.Num >= 0 {
		e.index = uint64(n.Num)
	}
}

// wholeNumber returns the integer that v holds. Some programs write 1.7e18 or 5.0.
func wholeNumber(v Value) (n int64, ok bool) {
	if n, ok := v.Int(); ok {
		return n, true
	}
	text, fraction, _ := strings.Cut(v.text, ".")
	if n, err := strconv.ParseInt(text, 10, 64); err == nil && strings.Trim(fraction, "0") == "" {
		return n, v.kind == KindOther
	}
	f, err := strconv.ParseFloat(v.text, 64)
	return int64(f), err == nil && v.kind == KindOther && f == math.Trunc(f) && math.Abs(f) < 1<<63
}

// processNumber returns the client's name as a process number, if it is one.
func processNumber(client string) (int64, bool) {
	n, err := strconv.ParseInt(client, 10, 32)
	return n, err == nil && n >= 0 && strconv.FormatInt(n, 10) == client
}
