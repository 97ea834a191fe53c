package story

import (
	"cmp"
	"slices"
	"sort"
	"time"

	"github.com/orrery-sim/orrery/checker"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/sim"
	"github.com/orrery-sim/orrery/sim/record"
)

// trouble is what a story of failed or slow operations is about. It follows from the report alone. So [Tell] knows
// which part of the run to record, and a player with the whole record tells the same story.
type trouble struct {
	all     []*checker.Operation // in the order of their calls
	ops     []checker.Operation  // a sample of those in the window
	whole   scenarios.Period     // the outage in which they waited, if any
	phase   *scenarios.Phase     // or else the phase in which they failed, if no check names them
	slow    *scenarios.Phase     // or the one in which they were slow
	success *checker.Operation   // the first success after the outage, if any

	window
	unseen int // operations that come after the window
}

// window is the part of a run that a story looks at.
type window struct {
	first, last uint64        // events
	until       time.Duration // the record must go on until then, for the traces of operations; 0 is the end
}

func (w window) has(event uint64) bool { return w.first <= event && event <= w.last }

// troubleOf returns the trouble of a run. It returns nil if there was none, or if the story is about a safety check.
func troubleOf(report *scenarios.Report) *trouble {
	var t *trouble
	switch c := broken(report); {
	case c == nil && report.Outcome() != sim.Crashed:
		if t = greatestHarm(report); len(t.all) == 0 && len(report.Point().Moments) == 0 { // a point tells more than waits
			t = slowness(report)
		}
	case c != nil && isAboutService(c):
		t = offence(report, c.Operations)
	}
	if t == nil || len(t.all) == 0 {
		return nil
	}
	if t.whole.Length() > 0 {
		t.success = firstSuccess(report, t.whole.To)
	}
	t.chooseWindow(report)
	const enough = 50
	t.ops = spread(t.all, enough)
	return t
}

func isAboutService(c *scenarios.Result) bool {
	return c.Check == "progress" || c.Check == "objectives"
}

// greatestHarm returns the longest outage, or a phase in which far more operations failed. The time until the first
// success does not count, because a cluster needs some time to start.
func greatestHarm(report *scenarios.Report) *trouble {
	const few, factor = 5, 4
	started := time.Duration(0)
	if op := firstSuccess(report, 0); op != nil {
		started = time.Duration(op.Return)
	}
	t := &trouble{whole: longestOutage(report, started)}
	t.all = failures(report, func(op *checker.Operation) bool { return waitsIn(op, t.whole) })
	if len(report.Phases) == 0 {
		return t
	}
	worst := slices.MaxFunc(report.Phases, func(a, b scenarios.Phase) int { return a.Unsuccessful() - b.Unsuccessful() })
	if worst.Unsuccessful() <= factor*len(t.all) {
		return t
	}
	failuresOf := func(p scenarios.Phase) []*checker.Operation {
		return failures(report, func(op *checker.Operation) bool {
			return time.Duration(op.Call) >= max(p.From, started) && time.Duration(op.Call) < p.To
		})
	}
	ops := failuresOf(worst)
	if len(ops) < max(few, worst.Operations/100) {
		return t
	}
	calm := report.Phases[0] // no fault is to blame if half as many failed before
	if before := failuresOf(calm); len(before) >= few && 2*len(before)*worst.Operations >= len(ops)*calm.Operations {
		worst, ops = calm, before
	}
	return &trouble{all: ops, phase: &worst}
}

// slowness returns the slowest operations, if a fault has made them ten times as slow as usual. Otherwise it returns nil.
func slowness(report *scenarios.Report) *trouble {
	const factor = 10
	var slowest scenarios.Phase
	var usual time.Duration
	for _, p := range report.Phases {
		if usual = cmp.Or(usual, p.P50); len(p.Faults) > 0 && p.Max > slowest.Max {
			slowest = p
		}
	}
	if slowest.Max <= max(scenarios.Gap, factor*usual) {
		return nil
	}
	t, all := &trouble{slow: &slowest}, report.History().Ops
	for i := range all {
		op, call := &all[i], time.Duration(all[i].Call)
		inPhase := call >= slowest.From && call < slowest.To
		if op.Outcome == checker.OutcomeOK && inPhase && time.Duration(op.Return)-call > slowest.Max/2 {
			t.all = append(t.all, op)
		}
	}
	return t
}

// offence returns the trouble of the operations that a check names. It is the longest outage, if half of them
// waited in it. The check may have named only late failures, which can have other reasons than the rest.
func offence(report *scenarios.Report, ops []checker.Operation) *trouble {
	longest := longestOutage(report, 0)
	waited, allFailed := 0, true
	var named []*checker.Operation
	for i := range ops {
		named = append(named, &ops[i])
		if waitsIn(&ops[i], longest) {
			waited++
		}
		allFailed = allFailed && ops[i].Outcome != checker.OutcomeOK
	}
	if waited == 0 || 2*waited < len(ops) {
		return &trouble{all: named}
	}
	all := failures(report, func(op *checker.Operation) bool { return waitsIn(op, longest) })
	if !allFailed || len(all) == 0 {
		all = named
	}
	return &trouble{all: all, whole: longest}
}

func longestOutage(report *scenarios.Report, from time.Duration) (longest scenarios.Period) {
	for _, p := range report.Outages {
		if p.From >= from && p.Length() > longest.Length() {
			longest = p
		}
	}
	return longest
}

func waitsIn(op *checker.Operation, p scenarios.Period) bool {
	return time.Duration(op.Call) < p.To && time.Duration(op.Return) > p.From
}

// failures returns the matching operations that returned without success.
func failures(report *scenarios.Report, match func(op *checker.Operation) bool) (list []*checker.Operation) {
	all := report.History().Ops
	for i := range all {
		if op := &all[i]; op.Outcome != checker.OutcomeOK && op.Return != checker.Never && match(op) {
			list = append(list, op)
		}
	}
	return list
}

// firstSuccess returns the first operation that succeeded from a time on, or nil.
func firstSuccess(report *scenarios.Report, from time.Duration) (first *checker.Operation) {
	all := report.History().Ops
	for i := range all {
		op := &all[i]
		if op.Outcome == checker.OutcomeOK && time.Duration(op.Return) >= from && (first == nil || op.Return < first.Return) {
			first = op
		}
	}
	return first
}

// spread returns at most n operations, at equal distances.
func spread(ops []*checker.Operation, n int) []checker.Operation {
	sample := make([]checker.Operation, min(n, len(ops)))
	for i := range sample {
		sample[i] = *ops[i*len(ops)/len(sample)]
	}
	return sample
}

// chooseWindow sets the window, and removes the operations outside of it. Recording takes twice the time of a run and
// far more memory, so the window is the beginning of the trouble. A failure that faults have caused gets the whole
// run, to tell whether it outlasts them.
func (t *trouble) chooseWindow(report *scenarios.Report) {
	const (
		smallest, largest = 10_000, 50_000 // events
		cheap             = 150_000
		share             = 8 // the window is at most this part of the run
		margin            = time.Second
	)
	failed := report.Outcome() != sim.OK || t.whole.Length() > 0 && t.success == nil
	if failed && (report.Events <= cheap || report.Actions > 0 && report.Events <= record.Budget) {
		t.window = window{first: 1, last: report.Events}
		return
	}
	oldest := t.all[0]
	begin := time.Duration(oldest.Call)
	if t.whole.Length() > 0 {
		begin = min(begin, t.whole.From)
	}
	limit := cmp.Or(oldest.ReturnEvent, oldest.CallEvent) + min(max(report.Events/share, smallest), largest)
	all := len(t.all)
	t.all = slices.DeleteFunc(t.all, func(op *checker.Operation) bool { return max(op.CallEvent, op.ReturnEvent) > limit })
	t.unseen = all - len(t.all)
	t.first = eventBefore(report, begin-margin)
	include := func(op *checker.Operation) {
		t.last = max(t.last, cmp.Or(op.ReturnEvent, report.Events))
		t.until = max(t.until, min(time.Duration(op.Return), report.At)+margin)
	}
	for _, op := range t.all {
		include(op)
	}
	if t.success != nil && t.success.ReturnEvent <= limit {
		include(t.success)
	}
}

// eventBefore returns an event shortly before a time: the call of an operation, or else the first event.
func eventBefore(report *scenarios.Report, at time.Duration) uint64 {
	ops := report.History().Ops
	if i := sort.Search(len(ops), func(i int) bool { return time.Duration(ops[i].Call) > at }); i > 0 {
		return max(ops[i-1].CallEvent, 1)
	}
	return 1
}
