package simtest

import (
	"slices"
	"strconv"

	"github.com/orrery-sim/orrery/checker"
	"github.com/orrery-sim/orrery/sim"
	"github.com/orrery-sim/orrery/sim/record"
)

// Log records the operations of clients and their results. At the end of the body, the test fails
// unless they are linearizable, see [checker.Linearizable].
type Log struct {
	t     *T
	model checker.Model
	ops   []int    // indices into the operations of the test
	busy  []string // clients with an operation in flight

	result checker.Result // after the body
}

// Record starts a log. The model is the name of one of [checker.Models], such as
// "register", "queue" or "lock"; its documentation lists the operations.
func (t *T) Record(model string) *Log {
	t.Helper()
	m, err := checker.ModelNamed(model)
	if err != nil {
		t.Fatal(err)
	}
	l := &Log{t: t, model: m}
	t.logs = append(t.logs, l)
	return l
}

// Do calls the function do and records the call as one operation on a key. Input is the operation's
// argument, or nil. Arguments and results can be anything that [checker.ValueOf] converts.
//
// An error means that the operation may or may not have taken effect, unless [sim.NothingDone]
// returns true for it. Do returns the results of the function.
func (l *Log) Do(p *sim.Proc, op, key string, input any, do func() (any, error)) (any, error) {
	client := p.Name()
	for n := 2; slices.Contains(l.busy, client); n++ { // a client is sequential: checkers rely on it
		client = p.Name() + "." + strconv.Itoa(n)
	}
	l.busy = append(l.busy, client)
	arg := checker.ValueOf(input)
	text := op + " " + key
	if !arg.IsNil() {
		text += " " + arg.String()
	}
	l.ops = append(l.ops, len(l.t.ops))
	var output any
	var err error
	record.Do(p, &l.t.ops, checker.Operation{Client: client, Op: op, Key: key, Input: arg}, text, func(o *checker.Operation) {
		if output, err = do(); err == nil {
			o.Output = checker.ValueOf(output)
		}
		o.Outcome = record.OutcomeOf(err)
	})
	l.busy = slices.DeleteFunc(l.busy, func(c string) bool { return c == client })
	return output, err
}

// History returns the operations recorded so far.
func (l *Log) History() checker.History {
	h := checker.History{Ops: make([]checker.Operation, len(l.ops))}
	for i, op := range l.ops {
		h.Ops[i] = l.t.ops[op]
	}
	return h
}

// check orders the operations by their events. By their times alone, a read would be concurrent with the
// write that the same client has just finished. Times explain a violation better, if they show it too.
func (l *Log) check() checker.Result {
	check, h := checker.Linearizable{Model: l.model}, l.History()
	if len(l.t.worlds) != 1 || slices.ContainsFunc(h.Ops, func(op checker.Operation) bool { return op.CallEvent == 0 }) {
		return check.Check(h, checker.Limits{}) // these events have no common order
	}
	h.Untimed = true
	for i := range h.Ops {
		op := &h.Ops[i]
		op.Call = int64(op.CallEvent)
		if op.Return != checker.Never {
			op.Return = int64(op.ReturnEvent)
		}
	}
	exact := check.Check(h, checker.Limits{})
	if exact.Verdict == checker.OK {
		return exact
	}
	if timed := check.Check(l.History(), checker.Limits{}); timed.Verdict == checker.Violated || exact.Verdict == checker.Unknown {
		return timed
	}
	return exact
}

// timed returns an operation of a violation as it was recorded.
func (l *Log) timed(op checker.Operation) checker.Operation {
	same := func(x checker.Operation) bool { return x.CallEvent == op.CallEvent && x.Client == op.Client }
	if i := slices.IndexFunc(l.t.ops, same); i >= 0 {
		return l.t.ops[i]
	}
	return op
}

// judge returns a report if the operations are not linearizable, or if that cannot be decided. Wrong are
// the operation with the first wrong answer, and those that contradict it.
func (l *Log) judge() (report string, wrong []checker.Operation) {
	const width = 100
	result := l.check()
	l.result = result
	if result.Verdict == checker.OK {
		return "", nil
	}
	if v := result.Violation; v != nil {
		wrong = append(wrong, l.timed(v.Op.Operation))
		for _, op := range v.Contradicts {
			wrong = append(wrong, l.timed(op.Operation))
		}
	}
	return result.Report(width), wrong
}
