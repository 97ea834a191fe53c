// Package stalls has what scenarios, the shrinker and stories share about stalls of goroutines: the knob for random stalls,
// and the search for the stall that a failure needs.
package stalls

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/orrery-sim/orrery/checker"
	"github.com/orrery-sim/orrery/faults"
	"github.com/orrery-sim/orrery/sim"
)

// The knob of programs for random stalls.
const (
	Knob = "stalls"
	Off  = "0s"
)

const action = "stall line"

// IsAimed reports whether a fault stalls goroutines at one line.
func IsAimed(f faults.Fault) bool {
	a, ok := f.Step.(faults.Action)
	return ok && a.Name == action
}

// InWholeFile returns an aimed fault that stalls at all lines of its file, until the run ends.
func InWholeFile(f faults.Fault) faults.Fault {
	a := f.Step.(faults.Action)
	a.Word, _, _ = strings.Cut(a.Word, ":")
	f.Step, f.For = a, 0
	return f
}

// Fault returns the fault that stalls all goroutines of a node at a line, for the whole run.
func Fault(node, line string, d time.Duration) faults.Fault {
	target := faults.Target{Groups: []faults.Selection{{{Name: node}}}}
	d = d.Truncate(time.Millisecond) + time.Millisecond
	amounts := []faults.Amount{{Unit: faults.Time, N: int64(d)}}
	return faults.Fault{Step: faults.Action{Name: action, Word: line, Amounts: amounts, Target: target}}
}

// Suspects returns one stall for each line before a failure, the likeliest cause first. The first near of them happened
// during or just before one of the operations that contradict each other. Without any, they happened just before the failure.
// Among these, the server that gave the last answer comes first: if it lacks a write, its own stall has lost it.
func Suspects(all []sim.Stalled, ops []checker.Operation, failed time.Duration) (suspects []sim.Stalled, near int) {
	const justBefore = 20 * time.Millisecond
	wrong := ""
	if len(ops) > 0 {
		wrong = slices.MaxFunc(ops, func(a, b checker.Operation) int { return cmp.Compare(a.Call, b.Call) }).Node
	}
	isNear := func(s sim.Stalled) bool {
		if len(ops) == 0 {
			return s.At+s.For+justBefore >= failed
		}
		return slices.ContainsFunc(ops, func(op checker.Operation) bool {
			lags := s.Node == wrong && op.Node != wrong && s.At-justBefore <= time.Duration(op.Return) // a replica applies it later
			return s.At+s.For+justBefore >= time.Duration(op.Call) && (op.ReturnEvent == 0 || s.Event < op.ReturnEvent || lags)
		})
	}
	var first, rest []sim.Stalled
	for _, s := range all {
		switch {
		case s.At > failed:
		case isNear(s):
			first = append(first, s)
		default:
			rest = append(rest, s)
		}
	}
	rank := func(s sim.Stalled) int {
		if s.Node == wrong {
			return 0
		}
		return 1
	}
	slices.SortStableFunc(first, func(a, b sim.Stalled) int { return cmp.Or(rank(a)-rank(b), cmp.Compare(b.For, a.For)) })
	slices.Reverse(rest)
	seen := map[string]bool{}
	for i, s := range slices.Concat(first, rest) {
		if !seen[s.Line] {
			seen[s.Line], suspects = true, append(suspects, s)
			if i < len(first) {
				near++
			}
		}
	}
	return suspects, near
}

// WithAddition returns the operations of a contradiction. If they are two reads of a set, it appends the addition that only
// the earlier one has. No server has confirmed it, or it would be a part of the contradiction.
func WithAddition(history, ops []checker.Operation) []checker.Operation {
	if len(ops) != 2 || ops[0].Op != "read" || ops[1].Op != "read" {
		return ops
	}
	later, _ := ops[0].Output.Elems()
	earlier, _ := ops[1].Output.Elems()
	for _, op := range history {
		if op.Op == "add" && op.Key == ops[0].Key && slices.Contains(earlier, op.Input) && !slices.Contains(later, op.Input) {
			return append(slices.Clip(ops), op)
		}
	}
	return ops
}

// IsAt reports whether a line is the line or in the file that a fault names. One of the two names can have more folders.
func IsAt(line, named string) bool {
	if !strings.Contains(named, ":") {
		line, _, _ = strings.Cut(line, ":")
	}
	return strings.HasSuffix("/"+line, "/"+named) || strings.HasSuffix("/"+named, "/"+line)
}
