package checker

import (
	"errors"
	"fmt"
	"slices"
	"strings"
)

// CheckFor returns the name of the default check for a history: serializable for transactions,
// linearizable for all other operations.
func CheckFor(h History) string {
	if hasTransactions(&h) {
		return Serializable.String()
	}
	return Linearizable{}.Name()
}

// ModelFor returns the simplest model that supports all operations of a history. If there is none,
// the error lists the operations.
func ModelFor(h History) (Model, error) {
	if hasTransactions(&h) {
		return Model{}, errors.New("the operations are transactions, which no model has")
	}
	var names []string
	for i := range h.Ops {
		if op := &h.Ops[i]; !slices.Contains(names, op.Op) {
			names = append(names, op.Op)
		}
	}
	var known *Model // supports the operations, but not all arguments and answers
	for i := range Models {
		m := &Models[i]
		if slices.ContainsFunc(names, func(name string) bool { return !m.knows(name) }) {
			continue
		}
		if _, problems := m.prepare(&h); problems.err() == nil {
			return *m, nil // set and counter both support add and read, but with different answers
		}
		if known == nil {
			known = m
		}
	}
	if known != nil {
		return *known, nil
	}
	return Model{}, fmt.Errorf("no model has all these operations: %s", listSome(names, 10))
}

// strange returns the operations of a history that the model does not support.
func (m *Model) strange(h *History) []string {
	var names []string
	for i := range h.Ops {
		if op := &h.Ops[i]; op.Outcome != OutcomeFailed && !m.knows(op.Op) && !slices.Contains(names, op.Op) {
			names = append(names, op.Op)
		}
	}
	return names
}

// misfit returns the result for a history with operations that the model does not support.
func (r Result) misfit(m *Model, h *History, strange []string) Result {
	known := make([]string, len(m.Operations))
	for i, d := range m.Operations {
		known[i] = d.Name
	}
	r.Reason = fmt.Sprintf("%s has the operations %s, but not %s", m.Name, strings.Join(known, ", "), listSome(strange, 10))
	if better, err := ModelFor(*h); err == nil {
		r.Hint = "the operations are those of the model " + better.Name
	}
	return r
}

// isTransaction reports whether an argument is a list of reads and writes, as in Jepsen's
// transactional workloads: [[:r 1 nil] [:append 2 7]]. The operation is usually called txn. Tests
// of older stores call it read or write.
func isTransaction(argument Value) bool {
	steps, _ := decodeAccesses(argument)
	return len(steps) > 0
}

var stepNames = []string{"r", "w", "append"}

// hasTransactions reports whether the history contains a transaction.
func hasTransactions(h *History) bool {
	return slices.ContainsFunc(h.Ops, func(op Operation) bool {
		return isTransaction(op.Input) || op.Op == "txn" && isTransaction(op.Output)
	})
}
