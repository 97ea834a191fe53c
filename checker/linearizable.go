package checker

import (
	"cmp"
	"fmt"
	"slices"
	"sort"

	"github.com/orrery-sim/orrery/internal/base/words"
)

// Linearizable checks that every operation took effect at one instant between its call and its
// return. In the order of these instants, the model must give the same answers (Herlihy and Wing,
// "Linearizability: a correctness condition for concurrent objects", 1990). Each key is checked on
// its own, which is sufficient (section 3.2, locality).
//
// The initial value is nil unless [Model.StartingAt] sets another one. If it was not set and the
// history is violated, the check also tries other initial values. If an operation is wrong with
// every initial value, the explanation names it. Otherwise, [Result.InitialFits] contains the
// initial value that the history needs.
//
// For registers, queues, sets and locks, the check takes about O(n log n) steps if every written
// value is new. Sets from which elements are removed need a short search. All other histories need a
// search, which can take exponential time in the number of concurrent operations: see [Limits].
type Linearizable struct {
	Model Model
}

// Name returns "linearizable".
func (Linearizable) Name() string { return "linearizable" }

// Doc returns the check's promise in one line.
func (l Linearizable) Doc() string {
	return "every operation takes effect at one moment between its call and its return"
}

// Check judges h. The verdict is Unknown if [History.Validate] rejects h, if h does not fit the
// model, or if no operation succeeded.
func (l Linearizable) Check(h History, limits Limits) Result {
	if l.Model.compile == nil {
		panic("checker: Linearizable without a Model: take one from Models or ModelNamed")
	}
	res := Result{Check: l.Name(), Model: l.Model.Name, Claim: l.Doc()}
	if err := h.Validate(); err != nil {
		return res.unjudged("the history is not possible", err)
	}
	if what := l.Model.checkInitial(); what != "" {
		res.Reason = what
		return res
	}
	if hasTransactions(&h) {
		res.Reason = "the operations are transactions, not single reads and writes"
		return res
	}
	calls, problems := l.Model.prepare(&h)
	if err := problems.err(); err != nil {
		if strange := l.Model.strange(&h); len(strange) > 0 {
			return res.misfit(&l.Model, &h, strange)
		}
		return res.unjudged("the history does not fit the model", err)
	}
	if res.count(h); res.Operations == res.Open {
		return res.empty()
	}
	newTally(l.Model.Name, 0).addAll(h.Ops).report(&res)
	l.judge(&h, calls, limits, &res)
	return res
}

// empty returns the result for a history in which no operation succeeded.
func (r Result) empty() Result {
	r.Reason = "the history has no operations"
	if r.Operations+r.Failed > 0 {
		r.Reason = "no operation of the history succeeded"
	}
	return r
}

// unjudged returns the result for a history that can't be judged because of the problems in err.
func (r Result) unjudged(reason string, err error) Result {
	r.Reason = reason
	for _, e := range unwrap(err) {
		r.Problems = append(r.Problems, e.Error())
	}
	return r
}

func unwrap(err error) []error {
	if joined, ok := err.(interface{ Unwrap() []error }); ok {
		return joined.Unwrap()
	}
	return []error{err}
}

// afterwardSteps limits the search of the remaining keys after one key is known to be violated.
// They can't change the verdict any more.
const afterwardSteps = 100_000

// A finding is the result of searching all keys.
type finding struct {
	first     *contradiction // the earliest contradiction, nil if there is none
	violated  [][]call
	undecided []undecided
	steps     int
}

// undecided is a key whose search reached a limit.
type undecided struct {
	key        string
	reason     string
	outOfSteps bool
	explained  int // number of operations that fit into one order
	of         int // number of operations that returned
}

// search looks for a linear order of each part, which holds the calls of one key. It first searches
// all keys with a low limit. Only if that finds no violation, it spends more steps on the undecided
// keys.
func (m *Model) search(parts [][]call, limits Limits) finding {
	f := m.searchOnce(parts, limits.atMost(afterwardSteps))
	if len(f.undecided) == 0 || len(f.violated) > 0 || limits.Steps <= afterwardSteps {
		return f
	}
	var hard [][]call
	for _, part := range parts {
		if slices.ContainsFunc(f.undecided, func(u undecided) bool { return u.key == part[0].op.Key }) {
			hard = append(hard, part)
		}
	}
	again := m.searchOnce(hard, limits)
	again.steps += f.steps
	return again
}

func (m *Model) searchOnce(parts [][]call, limits Limits) finding {
	var f finding
	for _, part := range parts {
		s := search{model: m, calls: part, limits: limits}
		verdict := s.run()
		f.steps += s.steps
		switch verdict {
		case Unknown:
			f.undecided = append(f.undecided, undecided{part[0].op.Key, s.reason, s.steps >= s.limits.Steps, s.explained, len(byReturn(part))})
		case Violated:
			f.violated = append(f.violated, part)
			if limits.VerdictOnly {
				return f
			}
			f.first = earliest(f.first, m, part, limits.atMost(4*s.steps+explainSteps))
			limits = limits.atMost(afterwardSteps)
		}
	}
	return f
}

// judge searches all keys and explains the earliest violation.
func (l Linearizable) judge(h *History, calls []call, limits Limits, res *Result) {
	parts := partition(calls)
	limits = limits.withDefaults()
	found := l.Model.search(parts, limits)
	res.Steps = found.steps
	for _, part := range found.violated {
		res.ViolatedKeys = append(res.ViolatedKeys, part[0].op.Key)
	}
	switch {
	case limits.VerdictOnly && len(found.violated) > 0:
		res.Verdict = Violated
	case found.first != nil:
		res.Verdict = Violated
		if l.Model.anyInitial && !l.Model.initial.stated {
			found.first = l.doubtInitial(parts, found, limits.atMost(afterwardSteps), res)
		}
		res.Violation = explain(h, found.first)
	case len(found.undecided) > 0:
		res.giveUp(found.undecided, len(parts))
	default:
		res.Verdict = OK
	}
}

// giveUp explains why there is no verdict, how far the search got and what the user can do.
func (r *Result) giveUp(keys []undecided, all int) {
	first := keys[0]
	r.Reason = first.reason
	if all > 1 {
		names := make([]string, len(keys))
		for i, k := range keys {
			names[i] = k.key
		}
		r.Reason += " for " + words.Count(len(keys), "key") + ": " + listSome(names, 10)
	}
	r.Reason += fmt.Sprintf("; %d of %s fit together", first.explained, words.Count(first.of, "operation"))
	if all > 1 {
		r.Reason += " for " + shorten(printable(first.key), 40)
	}
	r.Hint = "record a shorter history, or write every value only once, which needs no search"
	if first.outOfSteps {
		r.Hint = "allow more steps, " + r.Hint
	}
}

// doubtInitial returns the earliest contradiction that exists with any initial value. If there is
// none, it returns the one found with the initial value nil, and sets the initial value that the
// history needs.
func (l Linearizable) doubtInitial(parts [][]call, found finding, limits Limits, res *Result) *contradiction {
	free := l.Model.StartingAnywhere()
	certain := free.search(found.violated, limits)
	switch {
	case certain.first == nil:
	case certain.first.last.index == found.first.last.index:
		return found.first // the explanation is better with a known initial value
	default:
		return certain.first
	}
	if !found.first.hasSource() {
		res.InitialFits = l.fit(parts, found.violated, limits)
	}
	if res.InitialFits != "" {
		res.Hint = initialHint(res.InitialFits)
	}
	return found.first
}

// partition groups calls by key. Keys are in natural order, and the calls of each key are sorted by
// time. If there is only one key, the result shares the calls.
func partition(calls []call) [][]call {
	index := make(map[string]int)
	var sizes []int
	places := make([]int, len(calls)) // by call: the index of its part
	for i := range calls {
		key := calls[i].op.Key
		if i > 0 && key == calls[i-1].op.Key {
			places[i] = places[i-1]
		} else if k, ok := index[key]; ok {
			places[i] = k
		} else {
			places[i] = len(sizes)
			index[key] = len(sizes)
			sizes = append(sizes, 0)
		}
		sizes[places[i]]++
	}
	parts := make([][]call, len(sizes))
	if len(parts) == 1 {
		parts[0], places = calls, nil
	}
	for i, k := range places {
		if parts[k] == nil {
			parts[k] = make([]call, 0, sizes[k])
		}
		parts[k] = append(parts[k], calls[i])
	}
	for _, part := range parts {
		slices.SortStableFunc(part, func(a, b call) int { return cmp.Compare(a.at, b.at) })
	}
	slices.SortFunc(parts, func(a, b []call) int { return compareNatural(a[0].op.Key, b[0].op.Key) })
	return parts
}

// earliest returns the contradiction in part, or best if that is earlier. If the limits are too low
// to find a contradiction, it returns best.
func earliest(best *contradiction, model *Model, part []call, limits Limits) *contradiction {
	returned := byReturn(part)
	violated := func(k int) bool { return searchCalls(model, prefix(part, returned, k), limits) == Violated }
	most := len(returned)
	if best != nil {
		most = sort.Search(most, func(i int) bool { return part[returned[i]].ret >= best.last.ret })
		if most == 0 || !violated(most) {
			return best
		}
	}
	// If a history has a linear order, so has each of its beginnings. So a binary search finds the
	// shortest beginning without one.
	shortest := 1 + sort.Search(most-1, func(i int) bool { return violated(i + 1) })
	c := &contradiction{model: model, calls: prefix(part, returned, shortest), limits: limits}
	index := part[returned[shortest-1]].index
	c.last = &c.calls[slices.IndexFunc(c.calls, func(x call) bool { return x.index == index })]
	return c
}

// byReturn returns the indices of the calls that returned, sorted by return time.
func byReturn(part []call) []int {
	returned := make([]int, 0, len(part))
	for i := range part {
		if !part[i].open {
			returned = append(returned, i)
		}
	}
	slices.SortStableFunc(returned, func(a, b int) int { return cmp.Compare(part[a].ret, part[b].ret) })
	return returned
}

// prefix returns the calls made before the first k returns. Calls that return later get an unknown
// outcome.
func prefix(part []call, returned []int, k int) []call {
	end := part[returned[k-1]].ret
	calls := make([]call, 0, len(part))
	for _, c := range part {
		if c.at <= end {
			calls = append(calls, c)
		}
	}
	later := make(map[int]bool, len(returned)-k)
	for _, i := range returned[k:] {
		later[part[i].index] = true
	}
	for i := range calls {
		if later[calls[i].index] {
			calls[i].open, calls[i].ret = true, noEnd
		}
	}
	return calls
}

func searchCalls(model *Model, calls []call, limits Limits) Verdict {
	s := search{model: model, calls: calls, limits: limits}
	return s.run()
}
