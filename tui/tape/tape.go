// Package tape runs a scenario in the background and records it for the player. It adds to the record
// of the events what only the scenario knows: operations, faults, milestones and the report.
package tape

import (
	"slices"
	"sort"
	"sync"
	"sync/atomic"
	"time"

	"github.com/orrery-sim/orrery/checker"
	"github.com/orrery-sim/orrery/faults"
	"github.com/orrery-sim/orrery/internal/view/scene"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/sim"
	"github.com/orrery-sim/orrery/sim/record"
)

// Tape is a scenario's run and its record. It can be read while the run goes on.
type Tape struct {
	*record.Run
	scenario *scenarios.Scenario
	length   time.Duration // of the run, if it does not end early
	options  scenarios.Options
	budget   int
	done     chan struct{}
	scene    atomic.Pointer[scene.Scene]

	mu     sync.Mutex // guards all below; the record has its own lock
	ops    []checker.Operation
	open   []int // indices in ops of operations in flight
	marks  []Mark
	active []active
	known  periods // of active
	end    time.Duration
	report *scenarios.Report
	err    error
	ended  bool
}

// active is the list of active faults from an event on.
type active struct {
	event uint64
	at    time.Duration
	list  []faults.Effect
}

// View is the cluster after an event, with the active faults.
type View struct {
	record.View
	Forces []faults.Effect
}

// At returns the cluster after an event, or after the last event if there is none with this number.
func (t *Tape) At(number uint64) *View {
	v := &View{View: *t.Run.At(number)}
	t.mu.Lock()
	defer t.mu.Unlock()
	i := sort.Search(len(t.active), func(i int) bool { return t.active[i].event > v.Event })
	if i > 0 {
		v.Forces = t.active[i-1].list
	}
	return v
}

// Trace returns the spans of an operation, as [record.Run.Trace] does. The active faults are marked at its
// start.
func (t *Tape) Trace(operation uint64) (spans []*record.Span, complete bool) {
	spans, complete = t.Run.Trace(operation)
	for _, s := range spans {
		if s.ID == operation {
			var marks []record.Mark
			for _, f := range t.At(operation).Forces {
				marks = append(marks, record.Mark{At: s.Start, Event: operation, Name: "in force: " + f.Text})
			}
			s.Marks = append(marks, s.Marks...)
		}
	}
	return spans, complete
}

// Scenario returns the scenario.
func (t *Tape) Scenario() *scenarios.Scenario { return t.scenario }

// Scene returns the numbers of the run, for the screens of the player. While the run goes on, they lag a little.
func (t *Tape) Scene() *scene.Scene { return t.scene.Load() }

// Options returns the options of the run.
func (t *Tape) Options() scenarios.Options { return t.options }

// Wait waits until the run has ended or was stopped.
func (t *Tape) Wait() { <-t.done }

// Progress is the progress of the run.
type Progress struct {
	Events uint64
	At     time.Duration // of the last event
	End    time.Duration // when the run will end, approximately
	Ended  bool
	Report *scenarios.Report
	Err    error // why there is no report, or why dropped events cannot be recorded again
}

// Progress returns the progress of the run.
func (t *Tape) Progress() Progress {
	t.mu.Lock()
	defer t.mu.Unlock()
	at := max(t.Now(), t.end)
	end := t.length
	if t.ended {
		end = at
	}
	p := Progress{Events: t.Events(), At: at, End: max(end, at), Ended: t.ended, Report: t.report, Err: t.err}
	if p.Err == nil {
		p.Err = t.Run.Err()
	}
	return p
}

// Operations returns the operations that clients had called up to an event. Those that had not returned
// by then are open.
func (t *Tape) Operations(upTo uint64) []checker.Operation {
	t.mu.Lock()
	defer t.mu.Unlock()
	n := sort.Search(len(t.ops), func(i int) bool { return t.ops[i].CallEvent > upTo })
	ops := make([]checker.Operation, n)
	copy(ops, t.ops)
	for i := range ops {
		reopen(&ops[i], upTo)
	}
	return ops
}

// OperationAt returns the operation with this call, as it was after an event.
func (t *Tape) OperationAt(call, upTo uint64) (op checker.Operation, ok bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	i := sort.Search(len(t.ops), func(i int) bool { return t.ops[i].CallEvent >= call })
	if call == 0 || i == len(t.ops) || t.ops[i].CallEvent != call {
		return op, false
	}
	op = t.ops[i]
	reopen(&op, upTo)
	return op, true
}

// EachOperation calls visit for each operation from an index on, in the order of the calls, forward or
// backward, until visit returns false. visit must not call methods of the tape, and not change op.
func (t *Tape) EachOperation(from int, forward bool, visit func(i int, op *checker.Operation) bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	for i := from; i >= 0 && i < len(t.ops); {
		if !visit(i, &t.ops[i]) {
			return
		}
		if forward {
			i++
		} else {
			i--
		}
	}
}

// OperationsBy returns the number of operations called up to a time.
func (t *Tape) OperationsBy(at time.Duration) int {
	t.mu.Lock()
	defer t.mu.Unlock()
	return sort.Search(len(t.ops), func(i int) bool { return t.ops[i].Call > int64(at) })
}

// reopen returns an operation to its state after an event.
func reopen(op *checker.Operation, upTo uint64) {
	if op.ReturnEvent > upTo || op.ReturnEvent == 0 {
		op.Output, op.Outcome, op.Return, op.ReturnEvent = checker.Nil, checker.OutcomeUnknown, checker.Never, 0
	}
}

// updateOperations copies new operations, and the results of those in flight.
func (t *Tape) updateOperations(run *scenarios.Run) {
	all := run.Workload.Ops()
	still := t.open[:0]
	for _, i := range t.open {
		if all[i].ReturnEvent == 0 {
			still = append(still, i)
		}
		t.ops[i] = all[i]
	}
	t.open = still
	for i := len(t.ops); i < len(all); i++ {
		t.ops = append(t.ops, all[i])
		if all[i].ReturnEvent == 0 {
			t.open = append(t.open, i)
		}
	}
}

// copyFrom copies what another tape knows up to the last event of the record.
func (t *Tape) copyFrom(base *Tape) {
	upTo := t.Copied()
	if upTo == 0 {
		return
	}
	for _, m := range base.marks {
		if m.Event <= upTo && m.Kind != MarkViolation && m.Kind != MarkEnd { // these belong to the end of the other run
			t.marks = append(t.marks, m)
		}
	}
	t.active = slices.Clone(base.active[:sort.Search(len(base.active), func(i int) bool { return base.active[i].event > upTo })])
	n := sort.Search(len(base.ops), func(i int) bool { return base.ops[i].CallEvent > upTo })
	t.ops = slices.Clone(base.ops[:n])
	for i := range t.ops {
		if reopen(&t.ops[i], upTo); t.ops[i].ReturnEvent == 0 {
			t.open = append(t.open, i)
		}
	}
}

// interrupted is the reason with which a stopped run ends.
const interrupted = "interrupted"

var _ sim.Observer = (*recorder)(nil)
