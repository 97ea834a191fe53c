package scene

import (
	"maps"
	"math"
	"regexp"
	"slices"
	"time"

	"github.com/orrery-sim/orrery/faults"
	"github.com/orrery-sim/orrery/internal/base/textfile/yamledit"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/sim/record"
)

// Plan is everything that a run depends on.
type Plan struct {
	Scenario *scenarios.Scenario
	Options  scenarios.Options
}

func (p Plan) faults() faults.Schedule { return slices.Concat(p.Scenario.Faults, p.Options.Faults) }

var moveText = regexp.MustCompile(`\b(deliver|hold|drop) message [0-9]`)

// Moves returns the faults of the scenario and of the options that deliver, hold or drop a single message.
func (p Plan) Moves() faults.Schedule {
	return slices.DeleteFunc(p.faults(), func(f faults.Fault) bool { return !moveText.MatchString(f.Step.String()) })
}

// Displaced returns the moves of a run that could hit other messages after a change. A move names its message by the number of
// an event. That number only holds while everything before the move is the same. So both players leave these moves out of the
// new run, and say so with [LeftOut].
func Displaced(before, after Plan) faults.Schedule {
	moves := before.Moves()
	if len(moves) == 0 || !sameWorld(before, after) {
		return moves
	}
	differ := min(firstOwn(before.faults(), after.faults()), firstOwn(after.faults(), before.faults()))
	return slices.DeleteFunc(moves, func(f faults.Fault) bool { return f.At <= differ })
}

// LeftOut says that a number of displaced moves is left out, and why.
func LeftOut(moves int) string {
	return record.Count(moves, "move") + " left out, since messages get new numbers"
}

// Has reports whether a schedule has a fault.
func Has(schedule faults.Schedule, f faults.Fault) bool { return indexOf(schedule, f) >= 0 }

func indexOf(schedule faults.Schedule, f faults.Fault) int {
	text := f.String()
	return slices.IndexFunc(schedule, func(other faults.Fault) bool { return other.String() == text })
}

// sameWorld reports whether two runs can differ only in their faults, or after these have ended.
func sameWorld(a, b Plan) bool {
	x, y := a.Options, b.Options
	if x.Seed != y.Seed || x.Mutant != y.Mutant || x.For != y.For || !maps.Equal(x.Knobs, y.Knobs) || !slices.Equal(x.Labels, y.Labels) {
		return false
	}
	return a.Scenario == b.Scenario || yamledit.Same(string(a.Scenario.YAML()), string(b.Scenario.YAML()),
		"scenario", "shows", "tags", "faults", "objectives", "settle", "expect", "seed", "check", "orrery", "identity", "format")
}

// firstOwn returns the first time at which a schedule does something that another one does not. Two faults that differ only in
// how long they last do the same until one of them ends.
func firstOwn(schedule, other faults.Schedule) time.Duration {
	first := time.Duration(math.MaxInt64)
	for _, f := range schedule {
		if i := indexOf(other, f); i >= 0 {
			other = slices.Delete(slices.Clone(other), i, i+1) // a fault can be there twice
			continue
		}
		isTwin := func(g faults.Fault) bool {
			lasts := g.For
			g.For = f.For
			return lasts != f.For && g.String() == f.String()
		}
		if !slices.ContainsFunc(other, isTwin) {
			first = min(first, f.At)
		} else if f.For > 0 {
			first = min(first, f.At+f.For)
		}
	}
	return first
}
