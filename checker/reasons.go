package checker

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/orrery-sim/orrery/internal/base/words"
)

// The functions below look for a single operation that contradicts the last one. They compare it
// with every call that could matter, so every reason they give is true. If they find no such
// operation, the explanation only lists the core.

// had describes a call that returned, such as "write 9 by client 1 had completed at 5.1s".
func (c *contradiction) had(h *History, x *call) string {
	verb := answered(x.op)
	if verb == "was refused" {
		verb = "been refused"
	}
	return fmt.Sprintf("%s by %s had %s at %s", shorten(phrase(x.op), 40), clientName(x.op.Client), verb, h.moment(x.op.Return, c.last.op.Return))
}

// before returns the calls of the core that had returned before the last call was made, latest
// first.
func (c *contradiction) before() []*call {
	var found []*call
	for _, x := range c.core {
		if x.ret < c.last.at {
			found = append(found, x)
		}
	}
	slices.SortStableFunc(found, func(a, b *call) int { return cmp.Compare(b.ret, a.ret) })
	return found
}

// allBefore reports whether all these calls had returned before the time at.
func allBefore(calls []*call, at int64) bool {
	return !slices.ContainsFunc(calls, func(x *call) bool { return x.open || x.ret >= at })
}

// leaves returns the value of a register right after the call, if the call took effect. It returns
// false if this value is unknown.
func leaves(c *call) (Value, bool) {
	switch c.op.Op {
	case "read", "get":
		return c.op.Output, true
	case "write", "put":
		return c.op.Input, true
	case "cas":
		return c.list[1], c.open || !refused(c)
	}
	return Nil, false
}

// saw returns the value of a register right before the call, if the call took effect. It returns
// false if this value is unknown.
func saw(c *call) (Value, bool) {
	switch c.op.Op {
	case "read", "get":
		return c.op.Output, true
	case "cas":
		return c.list[0], c.open || !refused(c)
	}
	return Nil, false
}

func explainRegister(h *History, c *contradiction) (but string, by *call) {
	value, ok := saw(c.last)
	if !ok || len(c.matching(func(x *call) bool { return x.op.Op == "append" })) > 0 {
		return "", nil
	}
	writers := c.matching(func(x *call) bool {
		switch x.op.Op {
		case "write", "put":
			return x.op.Input == value
		case "cas":
			return x.list[1] == value
		}
		return false
	})
	start := c.model.initial
	initial := start.any || value == start.value || c.last.op.Op == "get" && value.text == start.value.text
	text := shorten(value.String(), 40)
	if len(writers) == 0 && !initial {
		return c.sourceless(h, value, "written")
	}
	for _, x := range c.before() {
		left, known := leaves(x)
		if known && left != value && allBefore(writers, x.at) {
			return c.had(h, x) + " and nothing wrote " + text + " after it", x
		}
	}
	if len(writers) == 0 {
		if x := c.otherInitial(value); x != nil {
			return c.had(h, x) + " and nothing had written either value", x
		}
	}
	if initial {
		writers = append(writers, nil) // the initial value counts as a write
	}
	return explainSwap(h, c, value, len(writers))
}

// sourceless explains a value that no successful operation wrote. If a failed operation would have
// written it, this is an aborted read.
func (c *contradiction) sourceless(h *History, value Value, verb string) (but string, by *call) {
	for i := range h.Ops {
		op := &h.Ops[i]
		if op.Outcome != OutcomeFailed || op.Key != c.last.op.Key || op.Call > c.last.ret {
			continue
		}
		pair, _ := op.Input.Elems()
		if op.Input == value && op.Op != "remove" || op.Op == "cas" && len(pair) == 2 && pair[1] == value {
			x := &call{op: op, index: i, at: op.Call, ret: op.Return}
			return c.had(h, x) + " (aborted read)", x
		}
	}
	return "nothing had " + verb + " " + shorten(value.String(), 40) + " by then", nil
}

// otherInitial returns a call of the core that saw another value which was never written. Only one
// of the two can be the initial value.
func (c *contradiction) otherInitial(value Value) *call {
	for _, x := range c.core {
		seen, ok := saw(x)
		if ok && seen != value && !slices.ContainsFunc(c.calls, func(w call) bool {
			left, writes := leaves(&w)
			return writes && w.op.Op != "read" && left == seen
		}) {
			return x
		}
	}
	return nil
}

// explainSwap checks whether more compare-and-sets replaced a value than the register can have held
// it.
func explainSwap(h *History, c *contradiction, value Value, held int) (but string, by *call) {
	takes := func(x *call) bool {
		from, done := saw(x)
		return x.op.Op == "cas" && !x.open && done && from == value && x.list[1] != value
	}
	others := c.matching(takes)
	if !takes(c.last) || len(others) < held {
		return "", nil
	}
	x := others[len(others)-1]
	return c.had(h, x) + " and the value was " + shorten(value.String(), 40) + " only " + words.Times(held), x
}

// explainKV looks for text that is missing from the answer although no put replaced it.
func explainKV(h *History, c *contradiction) (but string, by *call) {
	if but, by := explainRegister(h, c); but != "" || c.last.op.Op != "get" {
		return but, by
	}
	puts := c.matching(func(x *call) bool { return x.op.Op == "put" })
	answer := c.last.op.Output.text
	for _, x := range c.before() {
		lost := x.op.Op == "append" && !strings.Contains(answer, x.op.Input.text) ||
			x.op.Op == "get" && !strings.HasPrefix(answer, x.op.Output.text)
		if lost && allBefore(puts, x.at) {
			return c.had(h, x) + " and nothing replaced the text after it", x
		}
	}
	return "", nil
}

// registerAnswers proposes the initial value and the values written last.
func registerAnswers(c *contradiction) []Value {
	if c.last.op.Op != "read" {
		return nil
	}
	writers := c.others()
	slices.SortStableFunc(writers, func(a, b *call) int { return cmp.Compare(b.ret, a.ret) })
	var answers []Value
	if !c.model.initial.any {
		answers = append(answers, c.model.initial.value)
	}
	for _, x := range writers {
		if x.op.Op == "read" || len(answers) > maxAnswers {
			continue
		}
		if v, _ := leaves(x); !slices.Contains(answers, v) {
			answers = append(answers, v)
		}
	}
	return answers
}

func explainCounter(h *History, c *contradiction) (but string, by *call) {
	if !judgesSum(c.last.op) {
		return "", nil
	}
	value, _ := c.last.op.Output.Int()
	least, most := counterBounds(c)
	switch {
	case value >= least && value <= most:
	case least == most:
		return fmt.Sprintf("the sum was %d by then", least), nil
	default:
		return fmt.Sprintf("the sum was between %d and %d by then", least, most), nil
	}
	if len(c.matching(func(x *call) bool { return addend(x.op) < 0 })) > 0 {
		return "", nil
	}
	for _, x := range c.before() {
		if seen, _ := x.op.Output.Int(); judgesSum(x.op) && seen > value {
			return c.had(h, x) + " and nothing was subtracted", x
		}
	}
	return "", nil
}

// about returns all calls of this operation with this argument, except the offending one.
func (c *contradiction) about(op string, value Value) []*call {
	return c.matching(func(x *call) bool { return x.op.Op == op && x.op.Input == value })
}

func explainSet(h *History, c *contradiction) (but string, by *call) {
	if c.last.op.Op != "read" {
		return "", nil
	}
	for _, e := range c.last.list {
		if len(c.about("add", e)) == 0 {
			return c.sourceless(h, e, "added")
		}
	}
	for _, x := range c.before() {
		if but, by := againstRead(h, c, x); but != "" {
			return but, by
		}
	}
	return "", nil
}

// againstRead looks for an element on which x and the last read disagree, although nothing added or
// removed it in between.
func againstRead(h *History, c *contradiction, x *call) (but string, by *call) {
	in := func(e Value) bool { return slices.Contains(c.last.list, e) }
	elements, isIn := []Value{x.op.Input}, true
	switch x.op.Op {
	case "remove":
		isIn = false
	case "read":
		elements = x.list
	}
	undo, verb := "remove", "removed"
	if !isIn {
		undo, verb = "add", "added"
	}
	for _, e := range elements {
		if in(e) != isIn && allBefore(c.about(undo, e), x.at) {
			return c.had(h, x) + " and nothing " + verb + " " + shorten(e.String(), 40) + " after it", x
		}
	}
	return "", nil
}

func explainQueue(h *History, c *contradiction) (but string, by *call) {
	if c.last.op.Op != "dequeue" {
		return "", nil
	}
	value := c.last.op.Output
	text := shorten(value.String(), 40)
	takers := func(v Value) []*call {
		return c.matching(func(x *call) bool { return x.op.Op == "dequeue" && !x.open && x.op.Output == v })
	}
	sources, taken := c.about("enqueue", value), takers(value)
	switch {
	case value.IsNil():
	case len(sources) == 0:
		return c.sourceless(h, value, "enqueued")
	case len(taken) >= len(sources):
		x := taken[len(taken)-1]
		return c.had(h, x) + " and " + text + " was enqueued " + words.Times(len(sources)), x
	}
	if len(c.matching(func(x *call) bool { return x.op.Op == "dequeue" && x.open })) > 0 {
		return "", nil
	}
	for _, x := range c.core {
		ahead := x.op.Op == "enqueue" && x.ret < c.last.at && len(takers(x.op.Input)) == 0
		for _, s := range sources {
			ahead = ahead && x.ret < s.at
		}
		if ahead {
			return c.had(h, x) + " and nothing had taken " + shorten(x.op.Input.String(), 40) + " out", x
		}
	}
	if held := coverEmpty(c); value.IsNil() && len(held) > 0 {
		texts := make([]string, len(held))
		for i, v := range held {
			texts[i] = shorten(v.String(), 40)
		}
		return "the queue was never empty during the call: it held " + listSome(texts, 5), nil
	}
	return "", nil
}

func explainLock(h *History, c *contradiction) (but string, by *call) {
	client := c.last.op.Client
	asked := func(client, op string) []*call {
		return c.matching(func(x *call) bool { return x.op.Client == client && x.op.Op == op })
	}
	switch lockKind(c.last) {
	case opRelease:
		if len(asked(client, "acquire")) == 0 {
			return clientName(client) + " had never asked for it", nil
		}
	case opAcquire:
		acquired := c.matching(func(x *call) bool { return lockKind(x) == opAcquire && !x.open })
		slices.SortStableFunc(acquired, func(a, b *call) int { return cmp.Compare(b.ret, a.ret) })
		for _, x := range acquired {
			if allBefore(asked(x.op.Client, "release"), x.at) {
				return c.had(h, x) + " and " + stillHolds(h, x, c.last), x
			}
		}
	}
	return "", nil
}

// stillHolds explains why the client of the acquire has the lock, although it may have tried to
// release it.
func stillHolds(h *History, acquire, last *call) string {
	client := clientName(acquire.op.Client)
	for i := range h.Ops {
		op := &h.Ops[i]
		if op.Outcome == OutcomeFailed && op.Op == "release" && op.Client == acquire.op.Client && op.Key == acquire.op.Key &&
			op.Call >= acquire.op.Return && op.Return <= last.op.Return {
			return client + " still held the lock: its release had failed at " + h.moment(op.Return, last.op.Return)
		}
	}
	return client + " had not asked to release it"
}
