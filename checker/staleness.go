package checker

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"sort"
	"time"

	"github.com/orrery-sim/orrery/internal/base/words"
)

// BoundedStaleness checks how stale reads are. No read may return a value that was overwritten more
// than MaxAge ago, or that is more than MaxBehind versions old. [Ages] defines both measures. Each
// key is checked on its own.
type BoundedStaleness struct {
	MaxAge    time.Duration // 0 allows only values that may still be the newest
	MaxBehind int           // 0 means no limit
}

// Name returns "bounded-staleness".
func (BoundedStaleness) Name() string { return "bounded-staleness" }

// Doc returns the check's promise in one line.
func (b BoundedStaleness) Doc() string {
	s := fmt.Sprintf("no read returns a value that was overwritten more than %v before the read", b.MaxAge)
	if b.MaxBehind > 0 {
		s += ", or by more than " + words.Count(b.MaxBehind, "version")
	}
	return s
}

// An Age is the staleness of one read.
type Age struct {
	Read   int           // the index of the read in the history
	Age    time.Duration // time since the value was overwritten; 0 if it may have been the newest
	Behind int           // number of newer versions when the read was called

	// By is the index of the first write that overwrote the value. It is set only if Age is above
	// 0.
	By int

	// Never reports that the value had not been written yet when the read returned it. Age and
	// Behind are then 0.
	Never bool

	old *edition // the version that was read
	by  *edition // the first version that overwrote it
}

// Ages returns the staleness of every successful read, ordered by the reads' calls. The history
// must contain only read, write and cas of registers that start as nil. No two writes of a key may
// have the same value.
//
// The age of a read is the time between the overwriting of its value and the call of the read. A
// history does not show when exactly a write took effect, so Ages returns the smallest age that the
// history proves:
//   - A write has taken effect when it is acknowledged or when a read returns its value, whichever
//     comes first. A write with unknown outcome whose value was never read proves nothing.
//   - A write w overwrites a value v if w was called after v had taken effect. Concurrent writes do
//     not count against each other, because either may be the later one.
//   - The age counts from the moment when the first such w had taken effect. Behind counts all such
//     writes that had taken effect when the read was called.
//
// An age above 0 therefore proves that the read is not linearizable. The largest age is a lower
// bound for the Δ of Δ-atomicity (Golab, Li and Shah, "Analyzing Consistency Properties for Fun and
// Profit", PODC 2011, section 3). Age and Behind correspond to t-visibility and k-staleness by
// Bailis et al. ("Probabilistically Bounded Staleness for Practical Partial Quorums", VLDB 2012,
// section 3), measured for every read.
//
// If the history does not meet these conditions, has no times, or is rejected by
// [History.Validate], Ages returns an error that lists the problems.
func Ages(h History) ([]Age, error) {
	if err := h.Validate(); err != nil {
		return nil, err
	}
	if h.Untimed {
		return nil, fmt.Errorf("the history has no times, only an order")
	}
	t := timelines{h: &h, byKey: map[string]*timeline{}}
	if err := t.prepare(); err != nil {
		return nil, err
	}
	var ages []Age
	for _, i := range t.reads {
		ages = append(ages, t.byKey[h.Ops[i].Key].age(&h, i))
	}
	slices.SortStableFunc(ages, func(a, b Age) int { return cmp.Compare(h.Ops[a.Read].Call, h.Ops[b.Read].Call) })
	return ages, nil
}

// Staleness summarizes the ages of all reads.
type Staleness struct {
	Reads     int
	Stale     int           // reads that returned an overwritten value
	MaxAge    time.Duration // the largest age
	P99Age    time.Duration // 99th percentile
	MaxBehind int
	P99Behind int
}

// Summarize summarizes ages. Its percentiles use the nearest rank.
func Summarize(ages []Age) Staleness {
	s := Staleness{Reads: len(ages)}
	if len(ages) == 0 {
		return s
	}
	by := make([]time.Duration, len(ages))
	behind := make([]int, len(ages))
	for i, a := range ages {
		by[i], behind[i] = a.Age, a.Behind
		if a.Age > 0 {
			s.Stale++
		}
	}
	slices.Sort(by)
	slices.Sort(behind)
	last, p99 := len(ages)-1, (len(ages)*99+99)/100-1
	s.MaxAge, s.P99Age, s.MaxBehind, s.P99Behind = by[last], by[p99], behind[last], behind[p99]
	return s
}

// Check judges h. If [Ages] returns an error, the verdict is Unknown and the result lists the
// problems.
func (b BoundedStaleness) Check(h History, _ Limits) Result {
	res := Result{Check: b.Name(), Claim: b.Doc()}
	ages, err := Ages(h)
	if err != nil {
		return res.unjudged("the history does not tell how old values are", err)
	}
	res.count(h)
	res.Steps, res.Verdict = res.Operations, OK
	grace := int64(b.MaxAge)
	if b.MaxBehind > 0 {
		grace = 0
	}
	newTally(Register.Name, grace).addAll(h.Ops).report(&res)
	b.judge(&h, ages, &res)
	return res
}

func (b BoundedStaleness) judge(h *History, ages []Age, res *Result) {
	var first *Age
	violated := map[string]bool{}
	for i := range ages {
		a := &ages[i]
		if !a.Never && a.Age <= b.MaxAge && (b.MaxBehind <= 0 || a.Behind <= b.MaxBehind) {
			continue
		}
		violated[h.Ops[a.Read].Key] = true
		if first == nil || h.Ops[a.Read].Return < h.Ops[first.Read].Return {
			first = a
		}
	}
	if first == nil {
		return
	}
	for key := range violated { // sorted below
		res.ViolatedKeys = append(res.ViolatedKeys, key)
	}
	slices.SortFunc(res.ViolatedKeys, compareNatural)
	res.Verdict, res.Violation = Violated, first.explain(h)
}

// edition is one version of a key.
type edition struct {
	asked int64 // when its write was called
	there int64 // latest time at which it took effect; noEnd if nothing proves that it did
	write int   // index of its write, -1 for the initial value
	seen  int   // index of the operation whose return proves that it took effect, -1 if none
}

// timeline holds all versions of one key.
type timeline struct {
	editions []*edition // ordered by the calls of their writes
	of       map[Value]*edition
	soonest  []*edition // soonest[i] is the version in editions[i:] that took effect first
}

// timelines groups a history by key.
type timelines struct {
	h     *History
	byKey map[string]*timeline
	reads []int // successful reads
}

func (t *timelines) at(key string) *timeline {
	line := t.byKey[key]
	if line == nil {
		first := &edition{asked: math.MinInt64, there: math.MinInt64, write: -1, seen: -1}
		line = &timeline{of: map[Value]*edition{Nil: first}}
		t.byKey[key] = line
	}
	return line
}

func (t *timelines) prepare() error {
	p := &problemList{}
	for i := range t.h.Ops {
		op := &t.h.Ops[i]
		if op.Outcome == OutcomeFailed {
			continue
		}
		line, value := t.at(op.Key), op.Input
		switch op.Op {
		case "cas":
			pair, ok := value.Elems()
			if !ok || len(pair) != 2 {
				p.add(i, op, "expected a list [old new]")
				continue
			}
			if done, known := op.Output.Bool(); known && !done {
				continue
			}
			value = pair[1]
			fallthrough
		case "write":
			if _, twice := line.of[value]; twice {
				p.add(i, op, "the key had this value before, expected each write of a key to have one of its own")
			}
			e := &edition{asked: op.Call, there: noEnd, write: i, seen: -1}
			if op.Outcome == OutcomeOK {
				e.there, e.seen = op.Return, i
			}
			line.of[value] = e
			line.editions = append(line.editions, e)
		case "read":
			if op.Outcome == OutcomeOK {
				t.reads = append(t.reads, i)
			}
		default:
			p.add(i, op, "ages are those of values that are read and written, expected read, write or cas")
		}
	}
	for _, i := range t.reads {
		op := &t.h.Ops[i]
		if e := t.at(op.Key).of[op.Output]; e != nil && op.Return < e.there {
			e.there, e.seen = op.Return, i
		}
	}
	for _, line := range t.byKey { // in any order: each is independent
		line.order()
	}
	return p.err()
}

func (l *timeline) order() {
	slices.SortStableFunc(l.editions, func(a, b *edition) int { return cmp.Compare(a.asked, b.asked) })
	l.soonest = slices.Clone(l.editions)
	for i := len(l.soonest) - 2; i >= 0; i-- {
		if l.soonest[i+1].there < l.soonest[i].there {
			l.soonest[i] = l.soonest[i+1]
		}
	}
}

// age measures how stale a read was.
func (l *timeline) age(h *History, read int) Age {
	op := &h.Ops[read]
	a := Age{Read: read, old: l.of[op.Output]}
	if a.old == nil || a.old.asked > op.Return {
		a.Never = true
		return a
	}
	later := sort.Search(len(l.editions), func(i int) bool { return l.editions[i].asked > a.old.there })
	if later == len(l.editions) || l.soonest[later].there >= op.Call {
		return a
	}
	a.by = l.soonest[later]
	a.By, a.Age = a.by.write, time.Duration(op.Call-a.by.there)
	for _, e := range l.editions[later:] {
		if e.asked >= op.Call {
			break
		}
		if e.there < op.Call {
			a.Behind++
		}
	}
	return a
}

// explain describes what the read returned and when that value had been overwritten.
func (a *Age) explain(h *History) *Violation {
	op := &h.Ops[a.Read]
	v := &Violation{Key: op.Key, Op: Involved{a.Read, *op}, Contradicts: []Involved{}, history: h}
	if a.Never {
		v.Why = h.subject(op, nil) + ", but nothing had written " + shorten(op.Output.String(), 40) + " by then"
	} else {
		by := &h.Ops[a.by.seen]
		v.Why = fmt.Sprintf("%s, which had been overwritten for %v and by %s when it was called: %s by %s %s at %s", h.subject(op, &call{op: by}),
			rounded(int64(a.Age)), words.Count(a.Behind, "version"), shorten(phrase(by), 40), clientName(by.Client), "had "+answered(by), h.moment(by.Return, op.Return))
		for _, i := range slices.Compact(slices.Sorted(slices.Values([]int{a.old.write, a.old.seen, a.by.write, a.by.seen}))) {
			if i >= 0 && i != a.Read {
				v.Contradicts = append(v.Contradicts, Involved{i, h.Ops[i]})
			}
		}
	}
	v.found = involvedOnly(h, v)
	return v
}

// involvedOnly converts the operations of a violation to a contradiction of a register, so that
// they can be drawn.
func involvedOnly(h *History, v *Violation) *contradiction {
	c := &contradiction{model: &Register}
	for _, x := range append(slices.Clone(v.Contradicts), v.Op) {
		op := &h.Ops[x.Index]
		one := call{op: op, index: x.Index, at: op.Call, ret: op.Return, open: op.Outcome == OutcomeUnknown}
		if one.open {
			one.ret = noEnd
		}
		c.calls = append(c.calls, one)
	}
	c.last = &c.calls[len(c.calls)-1]
	return c
}
