package checker

import (
	"container/heap"
	"fmt"
	"slices"
	"sort"
)

// A Level is an isolation level for transactions.
type Level uint8

// The isolation levels, from weak to strong. Most levels include all weaker ones. But snapshot
// isolation and repeatable read do not include each other. Causal and Prefix respect the order of
// sessions. The stronger levels except StrictSerializable ignore it, unless [Isolation] asks for
// it.
//
// ReadUncommitted, ReadCommitted, RepeatableRead, Serializable and StrictSerializable forbid the
// anomalies defined by Adya ("Weak consistency", 1999). ReadCommitted also forbids reading an older
// version after a newer one. ReadCommitted, ReadAtomic, Causal, Prefix and SnapshotIsolation follow
// Biswas and Enea, "On the complexity of checking transactional consistency", OOPSLA 2019.
const (
	ReadUncommitted    Level = iota // no dirty writes
	ReadCommitted                   // no reads of aborted or unfinished transactions
	CutIsolation                    // also: a transaction reads each key from one transaction only
	ReadAtomic                      // also: it sees all writes of another transaction or none
	Causal                          // also: it sees everything that those transactions had seen
	Prefix                          // also: it sees all transactions up to one moment
	SnapshotIsolation               // a transaction reads a snapshot; if two concurrent ones write the same key, one fails
	RepeatableRead                  // no cycle of reads and writes of single keys
	Serializable                    // the transactions could have run one after the other
	StrictSerializable              // the same, in an order that agrees with real time
)

var levelNames = []string{"read-uncommitted", "read-committed", "cut-isolation", "read-atomic", "causal", "prefix",
	"snapshot-isolation", "repeatable-read", "serializable", "strict-serializable"}

var levelDocs = []string{
	"no transaction overwrites writes of an unfinished one",
	"no transaction reads from an aborted or unfinished one, or an older version after a newer one",
	"a transaction reads each key from one transaction only",
	"a transaction sees all writes of another one, or none",
	"a transaction that sees another one also sees all that it had seen",
	"every transaction sees all others up to one moment",
	"every transaction reads a snapshot, and no two concurrent ones write the same key",
	"no anomaly on single keys shows that transactions overlapped",
	"the transactions could have run one after the other",
	"the transactions could have run one after the other, in the order of real time",
}

// String returns the name of the level, such as snapshot-isolation.
func (l Level) String() string {
	if int(l) < len(levelNames) {
		return levelNames[l]
	}
	return fmt.Sprintf("Level(%d)", uint8(l))
}

// Levels lists every isolation level, from weak to strong.
func Levels() []Level {
	levels := make([]Level, len(levelNames))
	for i := range levels {
		levels[i] = Level(i)
	}
	return levels
}

// Isolation checks that transactions are isolated from each other. A transaction is an operation
// whose argument lists its reads and writes in Jepsen's format. Its answer repeats this list with
// the values that were read:
//
//	[[:r x nil] [:append y 3]]   [[:r x [1 2]] [:append y 3]]
//
// A write is either :append, which appends to a list, or :w, which sets a register. All values
// written to a key must be different. Lists show the order of their versions, so every level takes
// about O(n log n) steps. Registers do not show this order. From Prefix on, the check must search
// for it, which can take exponential time. If that takes too long, the verdict is Unknown.
type Isolation struct {
	Level Level
	// Sessions also requires that the order of transactions agrees with the order in which each
	// client ran them. Causal, Prefix and StrictSerializable always require this.
	Sessions bool
}

// Name returns the name of the level. If Sessions adds a requirement, the name starts with
// strong-session-.
func (i Isolation) Name() string {
	if i.Sessions && i.Level != Causal && i.Level != Prefix && i.Level != StrictSerializable {
		return "strong-session-" + i.Level.String()
	}
	return i.Level.String()
}

// Doc returns the promise of the level in one line.
func (i Isolation) Doc() string { return levelDocs[i.Level] }

// Check judges h. The result also lists the levels that the history satisfies.
func (i Isolation) Check(h History, limits Limits) Result {
	res := Result{Check: i.Name(), Claim: i.Doc()}
	if err := h.Validate(); err != nil {
		return res.unjudged("the history is not possible", err)
	}
	t, err := collectTransactions(&h)
	if err != nil {
		return res.unjudged("the transactions cannot be told apart", err)
	}
	if res.count(h); res.Operations == res.Open {
		return res.empty()
	}
	res.Keys = len(t.keys)
	t.countReads(&res)
	t.connect()
	limits = limits.withDefaults()
	strict, steps := t.isStrictlySerializable(limits)
	res.Steps = steps
	for _, level := range Levels() {
		j := judgement{verdict: OK}
		if !strict {
			j = t.judge(Isolation{level, i.Sessions}, limits)
		}
		res.Steps += j.steps
		if j.verdict == OK {
			res.Holds = append(res.Holds, level.String())
		}
		if level == StrictSerializable && j.verdict == Violated && i.Level == Serializable && res.Verdict == OK {
			res.Hint = "the history is serializable, but not strictly serializable: " + t.explain(j).Why
		}
		if level == i.Level {
			res.Verdict, res.Reason = j.verdict, j.reason
			if j.verdict == Violated && !limits.VerdictOnly {
				res.Violation = t.explain(j)
			}
		}
	}
	return res
}

// judgement is the verdict for one level.
type judgement struct {
	verdict Verdict
	reason  string
	steps   int
	fault   *txnFault
	cycle   []hop
}

// faultLevels contains, for each anomaly of a single read, the weakest level that forbids it.
var faultLevels = map[string]Level{
	foreignAnswer: ReadUncommitted, duplicateElement: ReadUncommitted, incompatibleOrder: ReadUncommitted, garbageRead: ReadCommitted,
	abortedRead: ReadCommitted, intermediateRead: ReadCommitted, futureRead: ReadCommitted, internalRead: CutIsolation,
}

func (t *txnHistory) judge(i Isolation, limits Limits) judgement {
	for n := range t.wrong {
		if f := &t.wrong[n]; faultLevels[f.name] <= i.Level {
			return judgement{verdict: Violated, fault: f}
		}
	}
	if i.Level >= CutIsolation {
		if f := t.twoVersions(); f != nil {
			return judgement{verdict: Violated, fault: f}
		}
	}
	g := t.baseGraph()
	sessions := i.Sessions || i.Level == Causal || i.Level == Prefix || i.Level == StrictSerializable
	if sessions {
		t.addSessions(g)
	}
	complete := true
	if i.Level >= ReadCommitted && (i.Level < Prefix || t.hasRegisters()) { // lists show the order of writes
		complete = t.addSeen(g, i.Level, sessions)
	}
	rule := anyCycle
	switch i.Level {
	case ReadUncommitted:
		rule = onlyWrites
	case ReadCommitted, CutIsolation, ReadAtomic, Causal:
		rule = noAntiDependency
	case Prefix:
		rule = rwAfterRead
	case SnapshotIsolation:
		rule = separateRW
	case StrictSerializable:
		g = t.addRealTime(g)
	}
	j := judgement{steps: len(g)}
	j.cycle = g.cycle(rule)
	if j.cycle == nil && i.Level < CutIsolation && t.hasRegisters() { // above, an internal inconsistency shows it
		t.addOverwrites(g)
		j.cycle = g.cycle(onlyWrites)
	}
	if j.cycle != nil {
		j.verdict = Violated
		return j
	}
	if i.Level == Causal && !complete {
		j.reason = "the history has too many sessions and transactions to follow what each had seen"
		return j
	}
	if j.verdict = OK; i.Level >= Prefix {
		t.orderWrites(g, rule, limits, &j)
	}
	return j
}

// twoVersions finds a transaction that read the same key from two different transactions.
func (t *txnHistory) twoVersions() *txnFault {
	for i := range t.initial {
		first := map[string]txnRead{}
		for _, r := range t.txns[i].reads {
			if f, ok := first[r.key]; ok && f != r {
				return &txnFault{"non-repeatable read", fmt.Sprintf("%s read %s from %s and then from %s",
					t.name(i), printable(r.key), t.name(f.writer), t.name(r.writer)), []int{t.txns[i].index}, r.key}
			}
			first[r.key] = r
		}
	}
	return nil
}

// addSeen adds the order of writes that follows from reads. Suppose a transaction has seen one
// writer of a key, but reads the key from another. Then the other writer must be the later one. The
// levels differ in what a transaction has seen:
//   - ReadCommitted and CutIsolation: the transactions of its earlier reads.
//   - ReadAtomic: all transactions that it reads from and, if sessions count, those earlier in its
//     session.
//   - Causal and stronger levels: also everything that these transactions had seen.
//
// It reports false if the history is too large for that.
func (t *txnHistory) addSeen(g txnGraph, level Level, sessions bool) bool {
	add := func(reader int, r txnRead, seen int) {
		if seen != r.writer && seen != reader {
			g.add(seen, txnEdge{to: int32(r.writer), kind: edgeSeen, key: t.byKey[r.key], by: int32(reader)})
		}
	}
	if level >= Causal {
		return t.addCausal(sessions, add)
	}
	writes := func(i int, key string) bool {
		return slices.ContainsFunc(t.txns[i].steps, func(s access) bool { return s.kind != "r" && s.key == key })
	}
	previous := make([]int, len(t.txns))
	if level == ReadAtomic && sessions {
		for _, list := range t.sessions() {
			for at := 1; at < len(list); at++ {
				previous[list[at]] = list[at-1] + 1
			}
		}
	}
	for i := range t.initial {
		reads := t.txns[i].reads
		for at, r := range reads {
			seen := reads
			if level < ReadAtomic {
				seen = reads[:at]
			}
			for _, s := range seen {
				if writes(s.writer, r.key) {
					add(i, r, s.writer)
				}
			}
			for p := previous[i]; p > 0; p = previous[p-1] {
				if writes(p-1, r.key) {
					add(i, r, p-1)
					break
				}
			}
		}
	}
	return true
}

// addCausal adds the order of writes for Causal and stronger levels. For each session, it only
// tracks the latest transaction that was seen.
func (t *txnHistory) addCausal(sessions bool, add func(reader int, r txnRead, seen int)) bool {
	g := make(txnGraph, len(t.txns))
	for i := range t.initial {
		for _, r := range t.txns[i].reads {
			g.add(r.writer, txnEdge{to: int32(i), kind: edgeWR})
		}
	}
	// Without session order, every transaction counts as a separate session.
	var lanes [][]int
	if sessions {
		t.addSessions(g)
		lanes = t.sessions()
	}
	lane, place := make([]int, len(t.txns)), make([]int, len(t.txns))
	for n, list := range lanes {
		for at, i := range list {
			lane[i], place[i] = n, at+1
		}
	}
	for i := range t.initial {
		if place[i] == 0 {
			lane[i], place[i] = len(lanes), 1
			lanes = append(lanes, []int{i})
		}
	}
	const maxCells = 1 << 26
	if len(lanes)*t.initial > maxCells {
		return false
	}
	writers := map[string]map[int][]int{} // by key and lane, in session order
	for _, list := range lanes {
		for _, i := range list {
			for _, s := range t.txns[i].steps {
				if s.kind != "r" {
					if writers[s.key] == nil {
						writers[s.key] = map[int][]int{}
					}
					writers[s.key][lane[i]] = append(writers[s.key][lane[i]], i)
				}
			}
		}
	}
	clocks := make([][]int32, len(t.txns))
	for _, i := range g.topological(func(a, b int) bool { return a < b }) {
		if i >= t.initial {
			continue
		}
		if clocks[i] == nil {
			clocks[i] = make([]int32, len(lanes))
		}
		for _, r := range t.txns[i].reads {
			for n, list := range writers[r.key] { // order-free: edges are compared by length
				last := sort.Search(len(list), func(at int) bool { return place[list[at]] > int(clocks[i][n]) }) - 1
				if last >= 0 {
					add(i, r, list[last])
				}
			}
		}
		clocks[i][lane[i]] = int32(place[i])
		for _, e := range g[i] {
			if clocks[e.to] == nil {
				clocks[e.to] = make([]int32, len(lanes))
			}
			for n, at := range clocks[i] {
				clocks[e.to][n] = max(clocks[e.to][n], at)
			}
		}
	}
	return true
}

// topological returns the nodes in an order that agrees with the edges. If several nodes may come
// next, less decides. Nodes on cycles are omitted.
func (g txnGraph) topological(less func(a, b int) bool) []int {
	waits := make([]int, len(g))
	for _, edges := range g {
		for _, e := range edges {
			waits[e.to]++
		}
	}
	ready := &nodeHeap{less: less}
	for i, n := range waits {
		if n == 0 {
			heap.Push(ready, i)
		}
	}
	order := make([]int, 0, len(g))
	for ready.Len() > 0 {
		i := heap.Pop(ready).(int)
		order = append(order, i)
		for _, e := range g[i] {
			if waits[e.to]--; waits[e.to] == 0 {
				heap.Push(ready, int(e.to))
			}
		}
	}
	return order
}

type nodeHeap struct {
	nodes []int
	less  func(a, b int) bool
}

func (h *nodeHeap) Len() int           { return len(h.nodes) }
func (h *nodeHeap) Less(i, j int) bool { return h.less(h.nodes[i], h.nodes[j]) }
func (h *nodeHeap) Swap(i, j int)      { h.nodes[i], h.nodes[j] = h.nodes[j], h.nodes[i] }
func (h *nodeHeap) Push(x any)         { h.nodes = append(h.nodes, x.(int)) }
func (h *nodeHeap) Pop() any {
	last := h.nodes[len(h.nodes)-1]
	h.nodes = h.nodes[:len(h.nodes)-1]
	return last
}

// included lists, for each level, the next weaker levels that it includes. Causal and Prefix
// respect sessions. Among the stronger levels, only StrictSerializable does.
var included = map[Level][]Level{
	ReadCommitted: {ReadUncommitted}, ReadAtomic: {ReadCommitted}, Causal: {ReadAtomic},
	Prefix: {Causal}, SnapshotIsolation: {ReadAtomic}, RepeatableRead: {ReadAtomic}, Serializable: {SnapshotIsolation, RepeatableRead},
	StrictSerializable: {Serializable, Prefix},
}

// strongestLevels returns the levels that no other level in the list includes. It never returns cut
// isolation, because few people know it. It returns read committed instead.
func strongestLevels(names []string) []string {
	weaker := map[string]bool{CutIsolation.String(): true}
	for l := StrictSerializable; l > ReadUncommitted; l-- {
		if slices.Contains(names, l.String()) || weaker[l.String()] {
			for _, w := range included[l] {
				weaker[w.String()] = true
			}
		}
	}
	return slices.DeleteFunc(slices.Clone(names), func(name string) bool { return weaker[name] })
}
