package checker

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
)

// A Violation explains why a history fails a check. It names the first operation whose answer has
// no explanation, and the operations that contradict it.
type Violation struct {
	Key   string   // the key of the object
	Op    Involved // the offending operation
	Why   string   // one sentence: what the operation did, and what that contradicts
	Could []Value  // answers that would have been possible instead, if there are only a few

	// Contradicts lists the operations that together rule the answer out, ordered by call. The list
	// is minimal unless finding a shorter one would take too long.
	Contradicts []Involved

	// Anomaly names the anomaly of transactions, such as "G1c (circular information flow)". If the
	// transactions depend on each other in a cycle, Cycle lists these dependencies.
	Anomaly string
	Cycle   []Dependency
	Keys    []string // on which the anomaly rests

	history *History
	near    []Involved     // other operations around that time, the nearest first
	found   *contradiction // what to draw
}

// Involved is an operation together with its index in the history.
type Involved struct {
	Index int
	Operation
}

// MarshalJSON writes the content of Explain as JSON fields.
func (v *Violation) MarshalJSON() ([]byte, error) {
	return json.Marshal(struct {
		Key         string       `json:"key"`
		Operation   Involved     `json:"operation"`
		Why         string       `json:"why"`
		Could       []Value      `json:"could,omitempty"`
		Contradicts []Involved   `json:"contradicts"`
		Anomaly     string       `json:"anomaly,omitempty"`
		Cycle       []Dependency `json:"cycle,omitempty"`
		Nemesis     string       `json:"nemesis,omitempty"`
		Lanes       string       `json:"lanes"`
	}{v.Key, v.Op, v.Why, v.Could, v.Contradicts, v.Anomaly, v.Cycle, v.nemesis(), v.Lanes(0)})
}

// MarshalJSON writes the index and the fields of the operation.
func (i Involved) MarshalJSON() ([]byte, error) {
	line, err := i.Operation.MarshalJSON()
	if err != nil {
		return nil, err
	}
	return append(fmt.Appendf(nil, `{"index":%d,`, i.Index), line[1:]...), nil
}

const (
	// maxContradicts is the maximum number of operations that an explanation lists.
	maxContradicts = 8
	// maxNear is the maximum number of other operations in a drawing.
	maxNear = 16
)

func explain(h *History, c *contradiction) *Violation {
	c.limits = c.limits.atMost(max(explainSteps, 8*len(c.calls)))
	essential := c.reduce()
	but, by := c.model.explain(h, essential)
	core := essential.core
	if but != "" && len(core) > maxContradicts {
		core = slices.DeleteFunc([]*call{by}, func(x *call) bool { return x == nil })
	}
	if but == "" {
		but, by = essential.genericReason(h)
	}
	if by != nil && !slices.ContainsFunc(core, func(x *call) bool { return x.op == by.op }) {
		core = append(slices.Clip(core), by) // such as the failed write of a value that was read
	}
	v := &Violation{Key: c.last.op.Key, Op: involved(c.last), Why: h.subject(c.last.op, by) + ", but " + but,
		Could: c.possibleAnswers(), Contradicts: []Involved{}, near: c.near(core), history: h, found: essential}
	for _, x := range core {
		v.Contradicts = append(v.Contradicts, involved(x))
	}
	return v
}

func involved(c *call) Involved { return Involved{c.index, *c.op} }

// refusable reports whether the operation returns false if it is refused.
func refusable(op string) bool { return op == "cas" || op == "acquire" || op == "release" }

// answered describes the outcome of an operation with a verb.
func answered(op *Operation) string {
	done, isBool := op.Output.Bool()
	switch {
	case op.Outcome == OutcomeFailed:
		return "failed"
	case refusable(op.Op) && isBool && !done:
		return "was refused"
	case refusable(op.Op):
		return "succeeded"
	case op.Op == "read" || op.Op == "get" || op.Op == "dequeue" || op.Op == "add-and-get" || isBool:
		return "returned " + shorten(op.Output.String(), 40)
	}
	return "completed"
}

// subject returns the first half of the sentence that describes a violation. The second half may
// name another call.
func (h *History) subject(op *Operation, other *call) string {
	var beside []int64
	if other != nil {
		beside = append(beside, other.op.Return)
	}
	of := ""
	if op.Key != "" {
		of = " of " + printable(op.Key)
	}
	return fmt.Sprintf("%s%s by %s %s at %s", shorten(phrase(op), 40), of, clientName(op.Client),
		answered(op), h.moment(op.Return, beside...))
}

// Explain describes the violation in plain text. It lists the operations involved, with their
// times, and draws them in at most width columns.
func (v *Violation) Explain(width int) string {
	var b strings.Builder
	b.WriteString(v.Why + "\n")
	if v.Anomaly != "" {
		b.WriteString(v.drawCycle())
		if event := v.nemesis(); event != "" {
			b.WriteString("last nemesis event: " + event + "\n")
		}
		return b.String()
	}
	if len(v.Could) > 0 {
		texts := make([]string, len(v.Could))
		for i, a := range v.Could {
			texts[i] = shorten(a.String(), 40)
		}
		b.WriteString("it could have returned " + strings.Join(texts, " or ") + "\n")
	}
	b.WriteString("offending operation:\n  " + v.history.line(v.Op) + "\n")
	if event := v.nemesis(); event != "" {
		b.WriteString("last nemesis event: " + event + "\n")
	}
	if len(v.Contradicts) > 0 {
		b.WriteString("contradicts:\n")
	}
	for i, x := range v.Contradicts {
		if i == maxContradicts && len(v.Contradicts) > maxContradicts+1 {
			fmt.Fprintf(&b, "  and %d more\n", len(v.Contradicts)-i)
			break
		}
		b.WriteString("  " + v.history.line(x) + "\n")
	}
	b.WriteString(v.Lanes(width))
	return b.String()
}

// nemesis describes the last event of the nemesis before the offending operation returned. It
// returns "" if there was none.
func (v *Violation) nemesis() string {
	var last *NemesisEvent
	for i := range v.history.Nemesis {
		if e := &v.history.Nemesis[i]; e.At <= v.Op.Return && (last == nil || e.At >= last.At) {
			last = e
		}
	}
	if last == nil {
		return ""
	}
	what := "this operation"
	if v.Anomaly != "" {
		what = nodeName(v.Op.Index)
	}
	return fmt.Sprintf("%s, %v before %s returned", shorten(printable(last.Text), 60), rounded(v.Op.Return-last.At), what)
}

// line describes an operation with its index, its times and its events.
func (h *History) line(x Involved) string {
	s := fmt.Sprintf("operation %d: %s by %s ", x.Index, shorten(phrase(&x.Operation), 40), clientName(x.Client))
	if x.Node != "" {
		s += "on " + shorten(printable(x.Node), 40) + " "
	}
	if x.Outcome == OutcomeUnknown {
		s += "has an unknown outcome"
	} else {
		s += answered(&x.Operation)
	}
	if x.Error != "" {
		s += " (" + shorten(printable(x.Error), 40) + ")"
	}
	s += ", " + h.interval(&x.Operation)
	switch {
	case x.ReturnEvent != 0:
		s += fmt.Sprintf(" (events %d to %d)", x.CallEvent, x.ReturnEvent)
	case x.CallEvent != 0:
		s += fmt.Sprintf(" (event %d)", x.CallEvent)
	}
	return s
}

func (h *History) interval(op *Operation) string {
	if op.Return == Never {
		return h.moment(op.Call) + " and still open"
	}
	if h.Untimed {
		return fmt.Sprintf("positions %d to %d", op.Call, op.Return)
	}
	return h.moment(op.Call, op.Return) + " to " + h.moment(op.Return, op.Call)
}
