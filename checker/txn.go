package checker

import (
	"fmt"
	"slices"
	"strings"
)

// access is one read or write of a transaction.
type access struct {
	kind  string // r, w or append
	key   string
	value Value
	list  []Value // the elements that a read of a list returned
}

func (s access) String() string {
	text := map[string]string{"r": "read", "w": "write", "append": "append"}[s.kind] + " "
	if s.kind == "r" {
		return text + printable(s.key) + " " + shorten(s.value.String(), 24)
	}
	return text + shorten(s.value.String(), 24) + " to " + printable(s.key)
}

// accesses decodes the reads and writes of a transaction.
func accesses(v Value) []access {
	all, _ := decodeAccesses(v)
	return all
}

// txn is a transaction that took effect, or may have.
type txn struct {
	op      *Operation // nil if the history lacks this transaction, and only a value that it wrote is known
	index   int        // index of op in the history
	steps   []access
	session int // number of its session, counted from 1; 0 if it has none
	place   int // position in its session, counted from 1
	reads   []txnRead
}

// txnRead is the version of a key that a transaction read. Reads of a transaction's own writes are
// omitted.
type txnRead struct {
	key     string
	writer  int
	version int // for lists: number of elements that were read
}

// txnKey is a key and the transactions that wrote it.
type txnKey struct {
	name    string
	number  int
	isList  bool
	writers []int       // all transactions that wrote the key, without duplicates
	order   []int       // for lists: the writer of each element of list
	unread  []int       // writers whose position is unknown: of a register, or of list elements that no read returned
	list    []Value     // the longest list that any read returned
	longest txnEvidence // the read that returned list
	places  map[Value]int

	isSet, isAppended bool   // a transaction has :w or :append for it
	lastText          string // of a list that was read, see elements
	lastList          []Value
}

// txnEvidence identifies a step of a transaction.
type txnEvidence struct{ txn, step int }

type keyValue struct {
	key   string
	value Value
}

// txnHistory is a history of transactions, prepared for checking their isolation.
type txnHistory struct {
	h       *History
	txns    []txn
	keys    []*txnKey
	byKey   map[string]*txnKey
	source  map[keyValue]txnEvidence // the write of each value
	failed  map[keyValue]int         // failed operations, by the values they would have written
	wrong   []txnFault               // anomalies that are visible without a cycle
	initial int                      // index of the transaction that stands for the initial state; those after it are phantoms
	phantom map[keyValue]int         // placeholders for transactions that the history lacks, by value
}

// txnFault is an anomaly that one read or two reads prove.
type txnFault struct {
	name string
	text string
	ops  []int  // indices in the history, the offending one first
	key  string // about which it is, or ""
}

// collectTransactions decodes all transactions. One with an unknown outcome counts only if a read
// returned one of its writes. The error lists the problems that prevent a verdict.
func collectTransactions(h *History) (*txnHistory, error) {
	t := &txnHistory{h: h, byKey: map[string]*txnKey{}, source: map[keyValue]txnEvidence{}, failed: map[keyValue]int{}, phantom: map[keyValue]int{}}
	t.txns = make([]txn, 0, len(h.Ops)+1)
	p := &problemList{}
	seen := map[keyValue]bool{}
	decoded := make([][]access, len(h.Ops))
	for i := range h.Ops {
		op := &h.Ops[i]
		steps, ok := t.decode(i)
		if !ok {
			p.add(i, op, "expected a transaction such as [[:r 1 nil] [:append 2 7]]")
		}
		decoded[i] = steps
		for at, s := range steps {
			k := t.noteKind(s)
			if !isRead(s) && k.isSet && k.isAppended {
				p.add(i, op, "key "+printable(k.name)+" gets both :w and :append, expected a register or a list")
			}
			if !isRead(s) || op.Outcome != OutcomeOK {
				continue
			}
			if !k.isAppended {
				seen[keyValue{s.key, s.value}] = true
			}
			var added []Value
			steps[at].list, added = k.elements(s.value)
			for _, e := range added {
				seen[keyValue{s.key, e}] = true
			}
		}
	}
	if err := p.err(); err != nil {
		return t, err
	}
	for i := range h.Ops {
		t.addOperation(p, i, decoded[i], seen)
	}
	if err := p.err(); err != nil {
		return t, err
	}
	t.numberSessions()
	return t, nil
}

// outcomeAccesses returns the steps of a transaction, with the values read if they are known.
func outcomeAccesses(op *Operation) []access {
	if op.Outcome == OutcomeOK && isTransaction(op.Output) {
		return accesses(op.Output)
	}
	return accesses(op.Input)
}

func (t *txnHistory) noteKind(s access) *txnKey {
	k := t.byKey[s.key]
	if k == nil {
		k = &txnKey{name: s.key, number: len(t.keys)}
		t.byKey[s.key] = k
		t.keys = append(t.keys, k)
	}
	k.isSet, k.isAppended = k.isSet || s.kind == "w", k.isAppended || s.kind == "append"
	k.isList = !k.isSet && (k.isList || k.isAppended || s.value.Kind() == KindList)
	return k
}

func (t *txnHistory) addOperation(p *problemList, i int, all []access, seen map[keyValue]bool) {
	op := &t.h.Ops[i]
	if op.Outcome != OutcomeOK {
		all = slices.DeleteFunc(all, isRead)
	}
	if op.Outcome == OutcomeFailed {
		for _, s := range all {
			t.failed[keyValue{s.key, s.value}] = i
		}
		return
	}
	if op.Outcome == OutcomeUnknown && !slices.ContainsFunc(all, func(s access) bool { return seen[keyValue{s.key, s.value}] }) {
		return // it may never have taken effect
	}
	n := len(t.txns)
	t.txns = append(t.txns, txn{op: op, index: i, steps: all})
	for at, s := range all {
		if s.kind == "r" {
			continue
		}
		v := keyValue{s.key, s.value}
		if first, twice := t.source[v]; twice {
			p.add(i, op, fmt.Sprintf("%s, as operation %d does; expected each write of a key to have a value of its own", s, t.txns[first.txn].index))
		}
		t.source[v] = txnEvidence{n, at}
		if k := t.byKey[s.key]; !slices.Contains(k.writers[max(0, len(k.writers)-1):], n) {
			k.writers = append(k.writers, n)
		}
	}
}

func (t *txnHistory) numberSessions() {
	order := make([]int, len(t.txns))
	for i := range order {
		order[i] = i
	}
	slices.SortStableFunc(order, func(a, b int) int { return int(min(1, max(-1, t.txns[a].op.Call-t.txns[b].op.Call))) })
	numbers, length := map[string]int{}, map[string]int{}
	for _, i := range order {
		x := &t.txns[i]
		if x.op.Outcome != OutcomeOK { // if the outcome is unknown, it may take effect after the client's next transactions
			continue
		}
		if numbers[x.op.Client] == 0 {
			numbers[x.op.Client] = len(numbers) + 1
		}
		length[x.op.Client]++
		x.session, x.place = numbers[x.op.Client], length[x.op.Client]
	}
}

// writerOf returns the transaction that wrote a value. If the history has none, writerOf adds a
// placeholder. Excerpts of long histories need this, because they contain reads of values that were
// written earlier.
func (t *txnHistory) writerOf(v keyValue) int {
	if s, ok := t.source[v]; ok {
		return s.txn
	}
	n, ok := t.phantom[v]
	if !ok {
		n = len(t.txns)
		t.phantom[v] = n
		t.txns = append(t.txns, txn{index: -1})
	}
	return n
}

func (t *txnHistory) hasRegisters() bool {
	return slices.ContainsFunc(t.keys, func(k *txnKey) bool { return !k.isList })
}

// name returns the name of a transaction in explanations: T and the index of its operation.
func (t *txnHistory) name(i int) string {
	x := &t.txns[i]
	switch {
	case i == t.initial:
		return "the initial state"
	case x.op == nil:
		return "an earlier transaction"
	}
	return fmt.Sprintf("T%d", x.index)
}

// text returns the steps of a transaction, separated by commas.
func (x *txn) text() string {
	parts := make([]string, len(x.steps))
	for i, s := range x.steps {
		parts[i] = s.String()
	}
	return strings.Join(parts, ", ")
}
