package checker

import (
	"cmp"
	"regexp"
	"slices"
	"time"
)

// In Jepsen's files, the order of the lines is the order of the events. Times are approximate: see realtime-graph in
// elle.core. Only in a file from WriteEDN are they exact, so that events at the same time are concurrent.

const (
	// missingTime is what jepsen.history writes for an event without a time.
	missingTime = -1
	// mostCorrection is how far a time may be behind that of an earlier line before all times count as useless.
	mostCorrection = int64(100 * time.Millisecond)
	// exactTimes is the comment that WriteEDN writes if a history needs it and has no Meta.
	exactTimes = `; "times" "exact"`
)

// ownComment matches the beginning of a file to which WriteEDN has written comments.
var ownComment = regexp.MustCompile(`^; "(\\.|[^"\\\n])*" "`)

// orderTimes corrects the times of the events, so that they have the order of the lines. It reports false if the
// file has no usable times.
func (r *jepsenReader) orderTimes() bool {
	if len(r.events) == 0 || slices.ContainsFunc(r.events, func(e jepsenEvent) bool { return !e.hasTime }) {
		return false
	}
	if r.own && slices.IsSortedFunc(r.events, func(a, b jepsenEvent) int { return cmp.Compare(a.time, b.time) }) {
		return true
	}
	first, allEqual := r.events[0].time, len(r.events) > 1
	earliest, afterReturn := first, false
	for i := range r.events {
		e := &r.events[i]
		if afterReturn && e.kind == "invoke" {
			earliest++
		}
		if e.time == missingTime || e.time >= Never-mostCorrection || e.time+mostCorrection < earliest {
			return false
		}
		allEqual = allEqual && e.time == first
		e.time = max(e.time, earliest)
		earliest, afterReturn = e.time, e.kind != "invoke"
	}
	return !allEqual
}

// needsExactTimes reports whether orderTimes could change the times of these events, which are sorted.
func needsExactTimes(events []ednEvent) bool {
	for i, e := range events {
		if e.at == missingTime || e.at >= Never-mostCorrection || i > 0 && e.at == events[i-1].at {
			return true
		}
	}
	return false
}

// addInvocations completes Elle's short form, which has only the completions of transactions. Each transaction
// happens at its line. In any other file, a missing invocation is an error.
func (r *jepsenReader) addInvocations() {
	if slices.ContainsFunc(r.events, func(e jepsenEvent) bool { return e.kind == "invoke" }) {
		return
	}
	var all []jepsenEvent
	for _, e := range r.events {
		if _, ok := decodeAccesses(e.value); ok {
			call := e
			call.kind = "invoke"
			all = append(all, call)
		}
		all = append(all, e)
	}
	r.events = all
}

// repeatsArgument reports whether the :value of a completion is the argument again.
func repeatsArgument(op string) bool {
	return slices.Contains([]string{"write", "put", "cas", "append", "add", "remove", "enqueue"}, op)
}

// isAnswerTo reports whether a completion may belong to a call. [Isolation] compares the steps of transactions.
func (e *jepsenEvent) isAnswerTo(op *Operation) bool {
	switch {
	case e.kind != "ok" || e.hasOutput || e.value == op.Input:
		return true
	case e.value.IsNil():
		steps, _ := decodeAccesses(op.Input)
		return !slices.ContainsFunc(steps, isRead)
	}
	return !repeatsArgument(op.Op) || e.value.Kind() != op.Input.Kind() || isTransaction(op.Input)
}
