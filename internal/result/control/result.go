package control

import (
	"cmp"
	"fmt"

	"github.com/orrery-sim/orrery/internal/base/words"
)

// Outcome says what a control has shown about the checks.
type Outcome string

// Only Noticed and Missed say something about the checks.
const (
	Noticed      Outcome = "noticed"
	Missed       Outcome = "missed"
	Harmless     Outcome = "harmless"
	Unclear      Outcome = "unclear"
	NoHit        Outcome = "no hit"
	NotTried     Outcome = "not tried"
	Inapplicable Outcome = "does not apply"
)

// Result says whether the checks of a proof noticed one kind of planted fault.
type Result struct {
	Name      string  `json:"name"`             // for programs: lost-write, runs-twice, stale-read or no-sync
	Target    string  `json:"target,omitempty"` // the request that got the fault, as the scenario writes it
	Outcome   Outcome `json:"outcome"`          // noticed, missed, harmless, unclear, no hit, not tried or does not apply
	Check     string  `json:"check,omitempty"`  // that noticed it
	Runs      int     `json:"runs"`
	Hits      int     `json:"hits"`             // faults that took effect, without harmless ones
	Unless    string  `json:"unless,omitempty"` // if it is missed: why the service may have undone the faults
	Statement string  `json:"statement"`
}

func (t *trial) result(interrupted bool) Result {
	r := Result{Name: t.Name, Target: t.Target, Check: t.noticedBy, Runs: t.runs, Hits: t.hits}
	at := ""
	if t.Target != "" {
		at = " at " + t.Target
	}
	say := func(o Outcome, format string, args ...any) { r.Outcome, r.Statement = o, fmt.Sprintf(format, args...) }
	switch {
	case t.Plant == nil:
		say(Inapplicable, "It did not plant %s: %s.", t.Fault, t.Skip)
	case t.noticedBy != "":
		say(Noticed, "It noticed %s%s: the check %s failed.", t.Fault, at, t.noticedBy)
	case t.spoiled != "":
		say(Unclear, "No check of data noticed %s%s, but %s.", t.Fault, at, t.spoiled)
	case interrupted && !t.isSettled():
		say(NotTried, "It was interrupted before it had tried %s%s.", t.Fault, at)
	case t.runs == 0:
		say(NotTried, "It had no run left for %s%s.", t.Fault, at)
	case t.hits > 0:
		r.Unless = t.unless
		say(Missed, "It would not have noticed %s%s. No check failed after %s%s, in %s%s.", t.Fault, clause(", unless ", t.unless),
			words.Count(t.hits, "such fault"), at, words.Count(t.hitRuns, "run"), clause(": ", t.note))
	case t.untested:
		say(Unclear, "The runs with %s%s tested nothing.", t.Fault, at)
	case t.harmless > 0:
		say(Harmless, "No check noticed %s%s, but it should do no harm%s.", t.Fault, at, clause(": ", t.note))
	default:
		say(NoHit, "It could not plant %s%s, in %s: %s.", t.Fault, at, words.Count(t.runs, "run"), cmp.Or(t.note, "they tested nothing"))
	}
	return r
}

// clause returns a text with the words that join it to a sentence, or "".
func clause(joint, text string) string {
	if text == "" {
		return ""
	}
	return joint + text
}
