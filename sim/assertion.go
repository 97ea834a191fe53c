package sim

import (
	"fmt"
	"strings"
	"unicode"
)

// Assertion is a claim in simulated code. Create it while you build the world, and check it where it applies.
// Sweeps then know it even if that line never runs, and list it as never reached.
//
// Its name is "always " or "sometimes " and the claim, without colons. [World.Chances] has its count under this
// name. Counting is no event, so it does not change the run.
type Assertion struct {
	w      *World
	name   string
	always bool
}

// Always declares a claim that must hold each time it is checked. Equal claims are one assertion.
func (w *World) Always(claim string) *Assertion {
	return &Assertion{w: w, name: w.declare("always", claim), always: true}
}

// Sometimes declares a claim that should hold at least once in a sweep, such as "a follower truncates its log".
// It shows whether the faults reach a rare path, and never fails a run.
func (w *World) Sometimes(claim string) *Assertion {
	return &Assertion{w: w, name: w.declare("sometimes", claim)}
}

func (w *World) declare(kind, claim string) (name string) {
	words := strings.FieldsFunc(claim, func(r rune) bool { return r == ':' || r == ' ' || !unicode.IsPrint(r) })
	if len(words) == 0 {
		panic(fmt.Sprintf("sim: the claim of an assertion is %q, expected a sentence", claim))
	}
	if w.chances == nil {
		w.chances = map[string]int{}
	}
	name = kind + " " + strings.Join(words, " ")
	if _, known := w.chances[name]; !known {
		w.chances[name] = 0
	}
	return name
}

// Check records whether the claim holds now. If it must always hold and does not, the run ends as after [Proc.Fail],
// and the report shows the details.
func (a *Assertion) Check(holds bool, details ...any) {
	if p := a.w.running; p != nil && p.crashed() { // a deferred function, which a real crash would not run
		return
	}
	if holds || a.always {
		a.w.Chance(a.name)
	}
	switch {
	case holds || !a.always:
	case len(details) == 0:
		a.w.Fail(a.name, "it does not hold")
	default:
		a.w.Fail(a.name, "%s", strings.TrimSuffix(fmt.Sprintln(details...), "\n"))
	}
}
