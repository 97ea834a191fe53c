package checker

import (
	"cmp"
	"fmt"
	"slices"
	"sort"

	"github.com/orrery-sim/orrery/internal/base/words"
)

// Session checks one of the four session guarantees of Terry, Demers, Petersen, Spreitzer, Theimer
// and Welch, "Session Guarantees for Weakly Consistent Replicated Data" (PDIS 1994), section 3. The
// history must consist of reads and writes of registers. A session is the sequence of all
// operations of one client.
//
// The paper defines the guarantees by the writes that each server has received. A history shows
// only the answers of clients. So the check looks for an order of each key's writes in which every
// answer keeps the guarantee. If there is no such order, the guarantee is violated. For each read
// that returned a version V, two rules restrict the order:
//   - V must not come before any version F that the guarantee requires the read to see.
//     [ReadYourWrites] and the other guarantees each define F.
//   - The order agrees with real time, as if one primary accepted all writes: V comes before F if V
//     had taken effect before the write of F was called. A version has taken effect when its write
//     is acknowledged or when a read returns it, whichever comes first. The initial value nil comes
//     before all others.
//
// Each value identifies one version, so no two writes of a key may have the same value. A write
// with unknown outcome counts from the first read that returns it. Until then, it gives its session
// no guarantee. Failed operations and reads with unknown outcome are ignored.
//
// Only proven violations count. If versions were written concurrently and no read shows their
// order, any order is allowed.
type Session struct {
	name, doc string

	// least returns the versions that a read must see at least.
	least func(s *sessions, read int) []floor
}

// ReadYourWrites guarantees that a read sees all earlier writes of its session (section 3.1). F is
// the session's last acknowledged write of the key.
var ReadYourWrites = Session{"read-your-writes", "a client sees its own earlier writes, or newer values", readYourWrites}

// MonotonicReads guarantees that a read sees all writes that earlier reads of its session have seen
// (section 3.2). F is the version returned by the session's previous read of the key.
var MonotonicReads = Session{"monotonic-reads", "a client never reads an older value than before", monotonicReads}

// MonotonicWrites guarantees that the writes of a session take effect in the same order everywhere
// (section 3.4). If a client has read a write, it must also see the writer's earlier acknowledged
// writes. F is the last of them on the key.
//
// A history does not show which server answered. The check therefore also reports a client that
// reads from an up-to-date server and then from a stale one. If monotonic-reads holds, the cause is
// the order of the writes.
var MonotonicWrites = Session{"monotonic-writes", "a client that sees a write also sees the writer's earlier writes", monotonicWrites}

// WritesFollowReads guarantees that a write takes effect after all writes that its session had read
// before (section 3.3). For example, nobody sees an answer without its question. If a client has
// read a write, it must also see every version that the writer had read before. F is each such
// version of the key. As with [MonotonicWrites], switching to a stale server also violates this
// check.
var WritesFollowReads = Session{"writes-follow-reads", "a client that sees a write also sees what the writer had read before it", writesFollowReads}

// Sessions lists the four session guarantees.
var Sessions = []Session{ReadYourWrites, MonotonicReads, MonotonicWrites, WritesFollowReads}

// Name returns the name of the guarantee, such as "read-your-writes".
func (c Session) Name() string { return c.name }

// Doc returns the guarantee in one line.
func (c Session) Doc() string { return c.doc }

// Check judges h. The verdict is Unknown, with a list of problems, if [History.Validate] rejects h
// or if h has operations other than read and write. It is also Unknown if a value does not identify
// one version.
func (c Session) Check(h History, limits Limits) Result {
	if c.least == nil {
		panic("checker: the zero Session: take one from Sessions")
	}
	res := Result{Check: c.name, Claim: c.doc}
	if err := h.Validate(); err != nil {
		return res.unjudged("the history is not possible", err)
	}
	s := &sessions{h: &h, limit: limits.withDefaults().Steps}
	if err := s.prepare(); err != nil {
		return res.unjudged("the versions that were read cannot be told", err)
	}
	res.count(h)
	res.Keys = len(s.keys)
	c.judge(s, &res)
	res.Steps = s.steps
	return res
}

// judge checks each key and explains the earliest violation.
func (c Session) judge(s *sessions, res *Result) {
	counting := func(s *sessions, read int) []floor {
		floors := c.least(s, read)
		if slices.ContainsFunc(floors, func(f floor) bool { return f.version != 0 }) {
			res.Chances++
		}
		return floors
	}
	if !s.observe(counting) {
		res.Reason = fmt.Sprintf("step limit %d reached for what the reads must have had", s.limit)
		return
	}
	res.Verdict, res.Evidence = OK, words.Amount(res.Chances, "read")+" that had to see a write"
	var first *regression
	for _, k := range s.keys {
		s.spent = 0
		if r := s.contradicted(k); r != nil {
			res.ViolatedKeys = append(res.ViolatedKeys, k.name)
			if first == nil || s.returns(r.read) < s.returns(first.read) {
				first = r
			}
		}
		if s.steps += s.spent; s.spent > s.limit {
			res.Verdict, res.Reason = Unknown, fmt.Sprintf("step limit %d reached", s.limit)
		}
	}
	if first != nil {
		res.Verdict, res.Reason = Violated, ""
		res.Violation = s.explain(c.name, first)
	}
}

// sessions is a history prepared for the checks of this file.
type sessions struct {
	h        *History
	keys     []*keyVersions // in natural order
	byName   map[string]*keyVersions
	clients  []string         // ordered by their first successful operations
	ordered  map[string][]int // by client: its successful operations, in order
	place    []int            // by operation: its position in ordered
	lanes    map[lane][]int
	glimpses map[int][]glimpse // by read; nil until first needed
	limit    int               // maximum steps for each key
	spent    int               // steps for the current key
	steps    int               // steps for all keys
}

// exhausted reports whether finding the required versions took too many steps. Then there is no
// verdict.
func (s *sessions) exhausted() bool { return s.steps > s.limit*len(s.keys) }

// version is one write of a key, or its initial value.
type version struct {
	op    int   // the write, or -1 for the initial value
	asked int64 // when the write was called
	there int64 // when it had surely taken effect; noEnd if that is not known
}

// keyVersions holds the versions and reads of one key.
type keyVersions struct {
	name     string
	versions []version // the first is the initial value nil
	numbers  map[Value]int
	reads    []int // successful reads, ordered by their returns
	floors   map[int][]floor
	final    []version // versions after all reads have returned
}

// tells reports whether it is new information that one version precedes another. It is not if real
// time already proves it.
func (k *keyVersions) tells(before, after int) bool {
	return before != after && before != 0 && k.final[before].there >= k.final[after].asked
}

// floor is a version that a read must see at least, and the reason.
type floor struct {
	version int
	why     []int // the operations that prove it
}

// prepare groups the operations by key and session, and numbers the versions.
func (s *sessions) prepare() error {
	p := &problemList{}
	s.byName, s.ordered, s.place = map[string]*keyVersions{}, map[string][]int{}, make([]int, len(s.h.Ops))
	s.lanes = map[lane][]int{}
	for i := range s.h.Ops {
		op := &s.h.Ops[i]
		if op.Outcome == OutcomeFailed {
			continue
		}
		k := s.key(op.Key)
		if op.Op == "write" {
			_, twice := k.numbers[op.Input]
			if op.Input.IsNil() || twice {
				p.add(i, op, "the value was there before, expected each write of a key to have one of its own")
			}
			k.numbers[op.Input] = len(k.versions)
			k.versions = append(k.versions, version{i, op.Call, noEnd})
		} else if op.Op != "read" {
			p.add(i, op, "sessions are judged by reads and writes alone")
		}
		if op.Outcome == OutcomeOK {
			if s.ordered[op.Client] == nil {
				s.clients = append(s.clients, op.Client)
			}
			s.ordered[op.Client] = append(s.ordered[op.Client], i)
		}
	}
	for i := range s.h.Ops {
		if op := &s.h.Ops[i]; op.Op == "read" && op.Outcome == OutcomeOK {
			k := s.key(op.Key)
			n, known := k.numbers[op.Output]
			if !known || op.Return < k.versions[n].asked {
				p.add(i, op, fmt.Sprintf("nothing had written the answer %s by then", shorten(op.Output.String(), 40)))
			}
			k.reads = append(k.reads, i)
		}
	}
	s.sort()
	err := p.err()
	for _, k := range s.keys {
		if err == nil && len(k.reads) > 0 {
			k.final = s.upTo(k, len(k.reads))
		}
	}
	return err
}

func (s *sessions) key(name string) *keyVersions {
	k := s.byName[name]
	if k == nil {
		const always = -1 << 63
		k = &keyVersions{name: name, versions: []version{{-1, always, always}}, numbers: map[Value]int{Nil: 0}, floors: map[int][]floor{}}
		s.byName[name] = k
		s.keys = append(s.keys, k)
	}
	return k
}

func (s *sessions) sort() {
	slices.SortFunc(s.keys, func(a, b *keyVersions) int { return compareNatural(a.name, b.name) })
	for _, k := range s.keys {
		slices.SortStableFunc(k.reads, func(a, b int) int { return cmp.Compare(s.returns(a), s.returns(b)) })
	}
	for _, list := range s.ordered { // order-free: each is independent
		slices.SortStableFunc(list, func(a, b int) int {
			return cmp.Or(cmp.Compare(s.h.Ops[a].Call, s.h.Ops[b].Call), cmp.Compare(s.returns(a), s.returns(b)))
		})
		for at, i := range list {
			s.place[i] = at
			op := &s.h.Ops[i]
			l := lane{op.Client, op.Op, op.Key}
			s.lanes[l] = append(s.lanes[l], i)
		}
	}
}

func (s *sessions) returns(i int) int64 { return s.h.Ops[i].Return }

// seen returns the version that a read returned.
func (s *sessions) seen(read int) int {
	op := &s.h.Ops[read]
	return s.byName[op.Key].numbers[op.Output]
}

// before returns the operations that the same client had completed before this one.
func (s *sessions) before(i int) []int {
	op := &s.h.Ops[i]
	list := s.ordered[op.Client]
	if op.Outcome == OutcomeOK {
		return list[:s.place[i]]
	}
	return list[:sort.Search(len(list), func(n int) bool { return s.returns(list[n]) > op.Call })]
}

// lane identifies the operations of one kind that a client made on one key.
type lane struct{ client, op, key string }

// did returns the client's operations of one kind on a key that precede another operation of the
// same client.
func (s *sessions) did(op, key string, before int) []int {
	list := s.lanes[lane{s.h.Ops[before].Client, op, key}]
	end := len(s.before(before))
	return list[:sort.Search(len(list), func(n int) bool { return s.place[list[n]] >= end })]
}

// latest returns the last write that did returns, and those that returned at the very moment when it was
// called. Real time proves all others to be older.
func (s *sessions) latest(key string, before int) []int {
	list := s.did("write", key, before)
	n := len(list) - 1
	for n > 0 && s.returns(list[n-1]) >= s.h.Ops[list[len(list)-1]].Call {
		n--
	}
	return list[max(n, 0):]
}

// written returns the version that a write created.
func (s *sessions) written(write int) int {
	op := &s.h.Ops[write]
	return s.byName[op.Key].numbers[op.Input]
}

func readYourWrites(s *sessions, read int) []floor {
	var floors []floor
	for _, w := range s.latest(s.h.Ops[read].Key, read) {
		floors = append(floors, floor{s.written(w), []int{w}})
	}
	return floors
}

func monotonicReads(s *sessions, read int) []floor {
	if list := s.did("read", s.h.Ops[read].Key, read); len(list) > 0 {
		r := list[len(list)-1]
		return []floor{{s.seen(r), []int{r}}}
	}
	return nil
}

// glimpse is a write, and the read that showed it to a client.
type glimpse struct{ write, read int }

// shown returns, for each session, its latest write that the client had seen before this read.
func (s *sessions) shown(read int) []glimpse {
	if s.glimpses == nil {
		s.glimpses = map[int][]glimpse{}
		for _, client := range s.clients {
			s.look(s.ordered[client])
		}
	}
	return s.glimpses[read]
}

// look fills in glimpses for the operations of one client.
func (s *sessions) look(list []int) {
	var now []glimpse
	for _, r := range list {
		if s.h.Ops[r].Op != "read" {
			continue
		}
		s.glimpses[r] = now
		v := s.seen(r)
		if v == 0 || s.exhausted() {
			continue
		}
		w := s.byName[s.h.Ops[r].Key].versions[v].op
		at := slices.IndexFunc(now, func(g glimpse) bool { return s.h.Ops[g.write].Client == s.h.Ops[w].Client })
		switch {
		case at < 0:
			now = append(slices.Clip(now), glimpse{w, r})
		case s.h.Ops[w].Call > s.h.Ops[now[at].write].Call:
			now = slices.Clone(now)
			now[at] = glimpse{w, r}
		}
		s.steps += len(now)
	}
}

func monotonicWrites(s *sessions, read int) []floor {
	var floors []floor
	for _, g := range s.shown(read) {
		s.steps++
		for _, w := range s.latest(s.h.Ops[read].Key, g.write) {
			floors = append(floors, floor{s.written(w), []int{w, g.write, g.read}})
		}
	}
	return floors
}

// writesFollowReads returns a floor for every version that the writer had read. It stops where real
// time already proves the order.
func writesFollowReads(s *sessions, read int) []floor {
	var floors []floor
	k := s.byName[s.h.Ops[read].Key]
	for _, g := range s.shown(read) {
		known := map[int]bool{}
		for _, r := range slices.Backward(s.did("read", k.name, g.write)) {
			s.steps++
			if s.returns(r) < k.final[s.seen(read)].asked {
				break
			}
			if v := s.seen(r); !known[v] {
				known[v] = true
				floors = append(floors, floor{v, []int{r, g.write, g.read}})
			}
		}
	}
	return floors
}
