package checker

import (
	"context"
	"fmt"
	"strings"

	"github.com/orrery-sim/orrery/internal/base/words"
)

// A Verdict is the outcome of a check.
type Verdict uint8

// The verdicts. Unknown is the zero Verdict and never counts as ok.
const (
	Unknown  Verdict = iota // a limit was reached, or the history can't be judged
	OK                      // the history satisfies the check
	Violated                // the history certainly violates the check

	// NotTested replaces OK in the report of a run if the check had no chance to fail. The checks
	// of this package return OK for such a history, and no [Result.Chances].
	NotTested
)

var verdictNames = []string{Unknown: "unknown", OK: "ok", Violated: "violated", NotTested: "not tested"}

// String returns ok, violated, unknown or not tested.
func (v Verdict) String() string {
	if int(v) < len(verdictNames) {
		return verdictNames[v]
	}
	return fmt.Sprintf("Verdict(%d)", uint8(v))
}

// MarshalText writes the verdict as String does.
func (v Verdict) MarshalText() ([]byte, error) { return []byte(v.String()), nil }

// A Check decides whether a history keeps a promise. Checks have no state, so one check may judge
// several histories concurrently.
type Check interface {
	Name() string // one word, such as linearizable
	Doc() string  // the promise, in one line
	Check(h History, limits Limits) Result
}

// The default limits of a check. A real history with a thousand operations per key needs a few
// thousand steps.
const (
	DefaultSteps = 10_000_000
	DefaultBytes = 1 << 30
)

// Limits restrict the work of a check. Steps and bytes are counted instead of measured, so the
// verdict is the same on every machine. A check that reaches a limit returns Unknown.
type Limits struct {
	Steps int // maximum steps for each key; a step applies one operation to one state; 0 means DefaultSteps
	Bytes int // maximum memory for visited states; 0 means DefaultBytes

	// VerdictOnly leaves out the explanation of a violation, which takes most of the time.
	// Result.Violation is then nil.
	VerdictOnly bool

	// Context ends the check early. It may be nil.
	Context context.Context
	// Progress is called from time to time during a long search. It may be nil.
	Progress func(Progress)
}

// Progress describes how far a search has got.
type Progress struct {
	Key       string
	Steps     int // steps for this key so far
	Explained int // operations that fit into one order so far
	Of        int // operations of the key that returned
}

// withDefaults sets the limits that are 0 to their defaults.
func (l Limits) withDefaults() Limits {
	if l.Steps <= 0 {
		l.Steps = DefaultSteps
	}
	if l.Bytes <= 0 {
		l.Bytes = DefaultBytes
	}
	return l
}

// atMost returns the limits with at most n steps.
func (l Limits) atMost(n int) Limits {
	l.Steps = min(l.Steps, n)
	return l
}

// canceled reports whether the context has ended.
func (l Limits) canceled() bool { return l.Context != nil && l.Context.Err() != nil }

// A Result is the verdict of one check on one history, with its reasons.
type Result struct {
	Check   string  `json:"check"`           // name of the check
	Model   string  `json:"model,omitempty"` // name of the model, if the check has one
	Claim   string  `json:"claim"`           // what the check claims
	Verdict Verdict `json:"verdict"`

	// Reason explains an unknown verdict. If the history itself has problems, Problems lists them.
	Reason   string   `json:"reason,omitempty"`
	Problems []string `json:"problems,omitempty"`
	Hint     string   `json:"hint,omitempty"` // what to try next

	// InitialFits is the initial value with which a violated history would be ok. It is "any" if
	// the keys need different values. It is empty if no value helps, or if the caller set the
	// initial value.
	InitialFits string `json:"initial_fits,omitempty"`

	// Holds lists the isolation levels that transactions satisfy, from weak to strong.
	Holds []string `json:"holds,omitempty"`

	Operations int `json:"operations"` // number of judged operations: all except the failed ones
	Open       int `json:"open"`       // number of these with unknown outcome
	Failed     int `json:"failed"`     // number of failed operations, which are ignored
	Keys       int `json:"keys"`       // number of keys; each is judged on its own
	Steps      int `json:"steps"`      // steps taken, the same on every machine: see Limits

	// Chances is the number of answers that would have been wrong if a write had been lost or ignored.
	// An OK without any says nothing about the system. Evidence describes them, such as "1,204 reads
	// after 388 writes". It is empty if the check has not counted.
	Chances  int    `json:"chances"`
	Evidence string `json:"evidence,omitempty"`

	// ViolatedKeys lists the violated keys. After the first violation, the other keys are searched
	// with a low limit, so some may be missing. Violation explains the earliest violation.
	ViolatedKeys []string   `json:"violated_keys,omitempty"`
	Violation    *Violation `json:"violation,omitempty"`
}

// title returns the name of the check and the verdict.
func (r Result) title() string {
	name := r.Check
	if r.Model != "" {
		name += "(" + r.Model + ")"
	}
	return name + ": " + r.Verdict.String()
}

// summary describes what was judged, as numbers.
func (r Result) summary() string {
	s := words.Count(r.Operations, "operation")
	if r.Keys > 1 {
		s += ", " + words.Count(r.Keys, "key")
	}
	if r.Open > 0 {
		s += fmt.Sprintf(", %d of unknown outcome", r.Open)
	}
	if r.Failed > 0 {
		s += fmt.Sprintf(", %d failed and left out", r.Failed)
	}
	return s
}

// Report explains the result in plain text: the verdict, the promise, the offending operation, the
// operations that contradict it, and a drawing. The drawing has at most width columns, or 80 if
// width is 0.
func (r Result) Report(width int) string {
	var b strings.Builder
	b.WriteString(r.title() + " (" + r.summary() + ")\n")
	if r.Verdict != OK {
		b.WriteString("claim: " + r.Claim + "\n")
	}
	if r.Reason != "" {
		b.WriteString("reason: " + r.Reason + "\n")
	}
	for _, p := range r.Problems {
		b.WriteString("  " + p + "\n")
	}
	if r.Violation != nil {
		b.WriteString(r.Violation.Explain(width))
	}
	if len(r.ViolatedKeys) > 1 {
		b.WriteString("violated keys: " + listSome(r.ViolatedKeys, 10) + "\n")
	}
	if strongest := strongestLevels(r.Holds); len(strongest) > 0 {
		b.WriteString("strongest isolation that holds: " + strings.Join(strongest, " and ") + "\n")
	}
	if r.Hint != "" {
		b.WriteString("hint: " + r.Hint + "\n")
	}
	return b.String()
}

// String returns the first line of the report.
func (r Result) String() string { return r.title() + " (" + r.summary() + ")" }

// listSome joins the first n names and counts the rest.
func listSome(names []string, n int) string {
	var short []string
	for _, name := range names[:min(n, len(names))] {
		short = append(short, shorten(printable(name), 40))
	}
	text := strings.Join(short, ", ")
	if len(names) > n {
		text += fmt.Sprintf(" and %d more", len(names)-n)
	}
	return text
}

// count sets the numbers of operations and keys in the result.
func (r *Result) count(h History) {
	keys := map[string]bool{}
	for i := range h.Ops {
		switch h.Ops[i].Outcome {
		case OutcomeFailed:
			r.Failed++
			continue
		case OutcomeUnknown:
			r.Open++
		}
		if r.Operations++; i == 0 || h.Ops[i].Key != h.Ops[i-1].Key || h.Ops[i-1].Outcome == OutcomeFailed {
			keys[h.Ops[i].Key] = true
		}
	}
	r.Keys = len(keys)
}
