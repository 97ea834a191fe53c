package checker

import (
	"cmp"
	"fmt"
	"slices"
)

// A Stream checks the linearizability of a history while it is being recorded. Use it for runs that
// last for hours. Whenever no operation of a key is pending, the stream computes the possible states
// of the key and forgets the earlier operations. It remembers those with unknown outcome, because
// they may still take effect.
//
//	s := checker.Linearizable{Model: checker.Register}.Stream(checker.Limits{})
//	for op := range finished {
//		s.Add(op)
//		s.Advance(oldest) // when the oldest pending operation was called
//		if s.Violated() {
//			break
//		}
//	}
//	result := s.Result()
//
// The verdict is the same as that of [Linearizable.Check], with one exception. If many writes of a key
// have an unknown outcome, each of them can explain several refused compare-and-sets. The stream ends
// at the first violation.
type Stream struct {
	check  Linearizable
	limits Limits
	batch  int // number of operations after which to check the keys

	now     int64  // all operations called before this time have been added
	waiting []call // operations called at this time or later
	keys    map[string]*streamKey
	order   []*streamKey
	clients map[string]int64 // by client: its latest return with a known outcome
	kept    int              // number of operations that the latest check could not forget

	problems     problemList // of operations that are not possible
	misfits      problemList // of operations that the model does not accept
	strange      []Operation // operations that the model does not have
	transactions bool        // there was a transaction

	tally   *tally
	result  Result
	ended   bool // the result is final
	untimed bool // see History.Untimed
	nemesis []NemesisEvent
}

// operationBytes is about the memory that a stream needs for an operation.
const operationBytes = 512

// Stream returns a stream that checks l. The limit of steps holds for the operations of a key
// between two moments without pending operations. [Limits.Bytes] also limits the memory for
// operations.
func (l Linearizable) Stream(limits Limits) *Stream {
	if l.Model.compile == nil {
		panic("checker: Linearizable without a Model: take one from Models or ModelNamed")
	}
	s := &Stream{check: l, limits: limits.withDefaults(), batch: 4096, now: beforeAll, tally: newTally(l.Model.Name, 0),
		keys: make(map[string]*streamKey), clients: make(map[string]int64),
		result: Result{Check: l.Name(), Model: l.Model.Name, Claim: l.Doc()}}
	if s.result.Reason = l.Model.checkInitial(); s.result.Reason != "" {
		s.ended = true
	}
	return s
}

// Add adds an operation that has ended. Concurrent operations may come in any order.
func (s *Stream) Add(op Operation) {
	if s.ended {
		return
	}
	c := call{op: &op, index: s.result.Operations + s.result.Failed, at: op.Call, ret: op.Return, open: op.Outcome == OutcomeUnknown}
	if c.open {
		c.ret = noEnd
		s.result.Open++
	}
	if op.Outcome == OutcomeFailed {
		s.result.Failed++
	} else {
		s.result.Operations++
	}
	if c.at < s.now {
		s.problems.add(c.index, &op, fmt.Sprintf("called at %d, but added after Advance(%d)", c.at, s.now))
	}
	s.waiting = append(s.waiting, c)
}

// Advance promises that every operation added from now on was called at this time or later. From
// time to time, it checks the operations called before.
func (s *Stream) Advance(to int64) {
	if to <= s.now || s.ended {
		return
	}
	s.now = to
	if len(s.waiting) >= max(s.batch, s.kept) {
		s.settle()
	}
}

// Violated reports whether the stream has found a violation.
func (s *Stream) Violated() bool { return s.result.Verdict == Violated }

// Result returns the verdict on all operations and ends the stream.
func (s *Stream) Result() Result {
	if !s.ended {
		s.now = noEnd
		s.settle()
	}
	if !s.ended {
		s.conclude()
	}
	return s.result
}

// conclude sets the result of a stream without violations.
func (s *Stream) conclude() {
	s.ended = true
	s.result.Keys = len(s.order)
	var gaveUp []undecided
	for _, k := range s.order {
		if k.gaveUp != nil {
			gaveUp = append(gaveUp, *k.gaveUp)
		}
	}
	switch {
	case len(gaveUp) > 0:
		s.result.giveUp(gaveUp, len(s.order))
	case s.result.Operations == s.result.Open:
		s.result = s.result.empty()
	default:
		s.result.Verdict = OK
	}
}

// settle gives the operations called before now to their keys and checks these.
func (s *Stream) settle() {
	slices.SortStableFunc(s.waiting, func(a, b call) int {
		return cmp.Or(cmp.Compare(a.at, b.at), compareBool(!a.open, !b.open), cmp.Compare(a.op.Return, b.op.Return))
	})
	n, _ := slices.BinarySearchFunc(s.waiting, s.now, func(c call, now int64) int { return cmp.Compare(c.at, now) })
	for i := range n {
		s.distribute(&s.waiting[i])
	}
	s.waiting = slices.Clone(s.waiting[n:])
	if s.rejects() {
		return
	}
	if s.result.Operations > s.result.Open {
		s.tally.report(&s.result)
	}
	for client, last := range s.clients { // order-free: each is independent
		if last <= s.now {
			delete(s.clients, client)
		}
	}
	var violated []*streamKey
	for _, k := range s.order {
		if k.gaveUp == nil && k.advance(s.now, s.limits, &s.result.Steps) == Violated {
			violated = append(violated, k)
		}
	}
	if len(violated) > 0 {
		s.explain(violated)
		return
	}
	s.limitMemory()
	if s.limits.Progress != nil {
		all := s.result.Operations
		s.limits.Progress(Progress{Steps: s.result.Steps, Explained: all - s.kept, Of: all})
	}
}

// distribute validates an operation and gives it to its key.
func (s *Stream) distribute(c *call) {
	validateOperation(&s.problems, c.index, c.op)
	if last, ok := s.clients[c.op.Client]; ok && last > c.at {
		s.problems.add(c.index, c.op, "called before the previous operation of the same client had returned")
	}
	if !c.open {
		s.clients[c.op.Client] = c.ret
	}
	s.transactions = s.transactions || isTransaction(c.op.Input)
	s.tally.add(c.op)
	k := s.keys[c.op.Key]
	if k == nil {
		k = &streamKey{name: c.op.Key, recent: period{pasts: []past{{model: s.check.Model}}, since: beforeAll}}
		s.keys[c.op.Key] = k
		s.order = append(s.order, k)
	}
	switch m := &s.check.Model; {
	case k.gaveUp != nil:
	case c.op.Outcome == OutcomeFailed:
		k.recent.failed = append(k.recent.failed, *c)
	case !m.knows(c.op.Op):
		s.strange = append(s.strange, *c.op)
	default:
		if what := m.accept(c); what != "" {
			s.misfits.add(c.index, c.op, what)
		}
		k.recent.calls = append(k.recent.calls, *c)
	}
}

// rejects ends the stream if an operation can't be judged.
func (s *Stream) rejects() bool {
	impossible, misfit := s.problems.err(), s.misfits.err()
	switch {
	case impossible != nil:
		s.result = s.result.unjudged("the history is not possible", impossible)
	case s.transactions:
		s.result.Reason = "the operations are transactions, not single reads and writes"
	case len(s.strange) > 0:
		h := History{Ops: s.strange}
		s.result = s.result.misfit(&s.check.Model, &h, s.check.Model.strange(&h))
	case misfit != nil:
		s.result = s.result.unjudged("the history does not fit the model", misfit)
	default:
		return false
	}
	s.ended = true
	return true
}

// limitMemory gives up the largest key if the operations need too much memory.
func (s *Stream) limitMemory() {
	s.kept = 0
	size := len(s.waiting)
	var largest *streamKey
	for _, k := range s.order {
		s.kept += k.kept()
		size += k.kept() + len(k.earlier.calls)
		if largest == nil || k.kept() > largest.kept() {
			largest = k
		}
	}
	if size > s.limits.Bytes/operationBytes {
		largest.giveUp(fmt.Sprintf("memory limit of %d MiB reached", s.limits.Bytes>>20), 0, len(largest.recent.calls))
	}
}
