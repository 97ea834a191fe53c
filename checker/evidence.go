package checker

import (
	"cmp"
	"slices"

	"github.com/orrery-sim/orrery/internal/base/words"
)

// A tally counts the answers that could have contradicted a model. Each follows an acknowledged
// change of its key, so it would be wrong if the store had lost that change. For a lock, each
// attempt to take it from its holder counts.
type tally struct {
	model string // the name of one of Models, or "" if the meaning of the operations is unknown
	grace int64  // time after a change in which an answer may ignore it

	changed map[string]int64  // by key: when the first change was acknowledged
	holder  map[string]string // by lock
	chances int
	writes  int
}

func newTally(model string, grace int64) *tally {
	if !slices.ContainsFunc(Models, func(m Model) bool { return m.Name == model }) {
		model = ""
	}
	return &tally{model: model, grace: grace, changed: map[string]int64{}, holder: map[string]string{}}
}

// addAll adds operations that can have any order.
func (t *tally) addAll(ops []Operation) *tally {
	sorted := make([]*Operation, len(ops))
	for i := range ops {
		sorted[i] = &ops[i]
	}
	if byCall := func(a, b *Operation) int { return cmp.Compare(a.Call, b.Call) }; !slices.IsSortedFunc(sorted, byCall) {
		slices.SortStableFunc(sorted, byCall)
	}
	for _, op := range sorted {
		t.add(op)
	}
	return t
}

// add adds the next operation in the order of the calls.
func (t *tally) add(op *Operation) {
	if t.model == "lock" {
		t.addToLock(op)
		return
	}
	if op.Outcome != OutcomeOK {
		return
	}
	reads, writes := t.effects(op)
	first, changed := t.changed[op.Key]
	if reads && changed && op.Call-first > t.grace {
		t.chances++
	}
	if writes {
		t.writes++
		if !changed || op.Return < first {
			t.changed[op.Key] = op.Return
		}
	}
}

// effects reports whether the answer to a successful operation shows the state, and whether it stores something.
func (t *tally) effects(op *Operation) (reads, writes bool) {
	if t.model == "" {
		return true, true
	}
	switch op.Op {
	case "read", "get", "dequeue":
		return true, false
	case "cas", "add-and-get":
		return true, op.Output != Bool(false)
	case "add", "remove":
		return op.Output.kind == KindBool, op.Output != Bool(false)
	}
	return false, true
}

func (t *tally) addToLock(op *Operation) {
	holder, held := t.holder[op.Key]
	if op.Op == "release" {
		if holder == op.Client && op.Outcome != OutcomeFailed {
			delete(t.holder, op.Key)
		}
		return
	}
	if held && holder != op.Client {
		t.chances++
	}
	if op.Outcome == OutcomeOK && op.Output != Bool(false) {
		t.holder[op.Key] = op.Client
	}
}

// report sets the evidence of a result.
func (t *tally) report(r *Result) {
	r.Chances = t.chances
	switch {
	case t.model == "lock":
		r.Evidence = words.Amount(t.chances, "request") + " for a lock that another client held"
	case t.model == "":
		r.Evidence = words.Amount(t.chances, "answer") + " after an earlier operation"
	case t.writes == 0:
		r.Evidence = "no write succeeded"
	case t.grace > 0:
		r.Evidence = words.Amount(t.chances, "read") + " long enough after " + words.Amount(t.writes, "write")
	default:
		r.Evidence = words.Amount(t.chances, "read") + " after " + words.Amount(t.writes, "write")
	}
}

// countReads sets the evidence for an isolation level: the reads of keys that have more than one version.
func (t *txnHistory) countReads(r *Result) {
	written, writes := map[string]bool{}, 0
	for _, x := range t.txns {
		for _, s := range x.steps {
			if s.kind != "r" {
				written[s.key] = true
				writes++
			}
		}
	}
	for _, x := range t.txns {
		if x.op == nil || x.op.Outcome != OutcomeOK {
			continue
		}
		for _, s := range x.steps {
			if s.kind == "r" && written[s.key] {
				r.Chances++
			}
		}
	}
	r.Evidence = words.Amount(r.Chances, "read") + " of keys with " + words.Amount(writes, "write")
	if writes == 0 {
		r.Evidence = "no write succeeded"
	}
}
