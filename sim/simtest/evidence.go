package simtest

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/orrery-sim/orrery/checker"
	"github.com/orrery-sim/orrery/faults"
	"github.com/orrery-sim/orrery/internal/base/assertion"
	"github.com/orrery-sim/orrery/internal/base/escape"
	"github.com/orrery-sim/orrery/internal/search/testflags"
	"github.com/orrery-sim/orrery/sim/record"
)

var strict = testflags.Strict

// evidence is what the checks of some seeds have tested.
type evidence struct {
	chances  map[string]int // by check
	untested uint64         // number of seeds in which no check had a chance to fail
	vain     uint64         // those of them in which the clients tried to give it one
	first    *T             // the lowest untested seed

	hit    faults.Hit // by the storms, without the lists of actions
	missed uint64     // number of seeds whose storms had no effect

	assertions map[string]int // how often each was reached

	waited  uint64 // number of seeds in which a moment never came
	waiting *T     // the lowest of them
}

// weigh counts the chances of all checks of a seed, and notes why there was none.
func (t *T) weigh() {
	t.chances = map[string]int{}
	for _, w := range t.worlds {
		if w.plan != nil {
			t.missed = append(t.missed, w.plan.Missed()...)
			for _, h := range w.plan.Hits() {
				t.hit.Add(h)
			}
		}
		t.assertions = assertion.Add(t.assertions, w.Chances())
		for check, n := range w.Chances() { // order-free: sums
			if n > 0 && !assertion.IsSometimes(check) {
				t.chances[check] += n
			}
		}
	}
	for _, l := range t.logs {
		if l.result.Chances > 0 {
			t.chances[l.result.Check] += l.result.Chances
		}
	}
	if len(t.chances) == 0 && len(t.logs) > 0 {
		t.untested = t.logs[0].result.Evidence
	}
}

// isOneSided reports whether the clients did not even try both to change something and to observe it.
// Such a log serves stories and the player, and the test has other assertions.
func (l *Log) isOneSided() bool {
	ops := l.History().Ops
	if l.model.Name == checker.Lock.Name {
		return !slices.ContainsFunc(ops, func(op checker.Operation) bool { return op.Client != ops[0].Client })
	}
	changes := func(op checker.Operation) bool { return !isRead(op) }
	return !slices.ContainsFunc(ops, isRead) || !slices.ContainsFunc(ops, changes)
}

func isRead(op checker.Operation) bool {
	return op.Op == "read" || op.Op == "get" || op.Op == "dequeue"
}

// unreadable returns a text if writes were acknowledged, but all reads since the faults were undone have failed:
// those of all keys, or those of one key while the servers answered others.
func (l *Log) unreadable() string {
	const few = 4 // reads that can fail while the servers start
	if len(l.t.worlds) != 1 || l.t.outage {
		return ""
	}
	stored, read := map[string]bool{}, map[string]bool{}
	failures, refused := 0, map[string]int{}
	for _, op := range l.History().Ops {
		switch ok := op.Outcome == checker.OutcomeOK; {
		case !isRead(op):
			if ok {
				stored[op.Key] = !op.Input.IsNil()
			}
		case op.Call < int64(l.t.worlds[0].healed) || op.Return == checker.Never:
		case ok:
			read[op.Key] = true
		case len(read) == 0:
			failures++
		case stored[op.Key] && op.Op != "dequeue": // an empty queue may be an error
			refused[op.Key]++
		}
	}
	const text = "acknowledged data could never be read again: the last %d reads%s failed\n" +
		"hint: if the outage is intended, call AllowOutage"
	if len(stored) > 0 && len(read) == 0 && failures > few {
		return fmt.Sprintf(text, failures, "")
	}
	for _, key := range slices.Sorted(maps.Keys(refused)) {
		if !read[key] && refused[key] > few {
			return fmt.Sprintf(text, refused[key], " of "+key)
		}
	}
	return ""
}

func (e *evidence) add(t *T) {
	if e.chances == nil {
		e.chances = map[string]int{}
	}
	for check, n := range t.chances { // order-free: sums
		e.chances[check] += n
	}
	e.assertions = assertion.Add(e.assertions, t.assertions)
	e.hit.Add(faults.Hit{Actions: t.hit.Actions, Met: t.hit.Met})
	if t.hit.Actions+len(t.hit.Skipped) > 0 && t.hit.Actions == len(t.hit.Idle) {
		e.missed++
	}
	if len(t.missed) > 0 && !t.Failed() {
		if e.waited++; e.waiting == nil || t.seed < e.waiting.seed {
			e.waiting = t
		}
	}
	if t.untested == "" || t.Failed() {
		return
	}
	e.untested++
	if *strict || !t.outage && slices.ContainsFunc(t.logs, func(l *Log) bool { return !l.isOneSided() }) {
		e.vain++
	}
	if e.first == nil || t.seed < e.first.seed {
		e.first = t
	}
}

// verdict describes the evidence of some seeds. They fail if most were not tested.
func (e *evidence) verdict(seeds uint64) (text string, fails bool) {
	var lines []string
	for _, check := range slices.Sorted(maps.Keys(e.chances)) {
		lines = append(lines, fmt.Sprintf("%s: %s to fail", check, record.Count(e.chances[check], "chance")))
	}
	unreached := assertion.Unreached(e.assertions)
	for _, name := range unreached {
		lines = append(lines, "never reached: "+name)
	}
	if e.hit.Actions > 0 {
		lines = append(lines, "faults: "+e.hit.String())
	}
	if e.missed > 0 {
		lines = append(lines, fmt.Sprintf("not tested: no fault had an effect in %d of %d seeds", e.missed, seeds))
	}
	if t := e.waiting; t != nil {
		lines = append(lines, fmt.Sprintf("not tested: %d of %d seeds, such as seed %d: %s", e.waited, seeds, t.seed, t.missed[0]))
	}
	if t := e.first; t != nil {
		lines = append(lines,
			fmt.Sprintf("not tested: %d of %d seeds, such as seed %d: %s", e.untested, seeds, t.seed, t.untested),
			"hint: let clients read what they have written, or count the chances of your own checks with World.Chance",
			fmt.Sprintf("reproduce: %s -sim.seed=%d", t.test.command, t.seed))
	}
	weak := 2*e.missed > seeds || len(unreached) > 0
	return escape.Text(strings.Join(lines, "\n")), 2*max(e.vain, e.waited) > seeds || *strict && weak
}
