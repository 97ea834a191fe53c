package scene

import (
	"cmp"
	"math/bits"
	"slices"
	"time"
)

// tally sums up calls. Its size has a limit, however many there are.
type tally struct {
	calls, errors, retries int
	latencies              []bin // sorted
	reasons                []reason
	failed, slowest        []Request // samples
}

// bin counts latencies that differ by at most 3%.
type bin struct {
	index, count int32
	longest      time.Duration
}

// reason counts one error.
type reason struct {
	text  string
	count int
}

const (
	mostReasons = 16
	mostSamples = 4 // of each kind
)

// count counts a call, without keeping it as a sample.
func (t *tally) count(r *Request) {
	t.calls++
	if r.Retry {
		t.retries++
	}
	if r.Error != "" {
		t.errors++
		t.addReason(reason{r.Error, 1})
	}
	const exact = 6 // leading bits
	shift := max(bits.Len64(uint64(r.Took))-exact, 0)
	t.addBin(bin{int32(shift<<exact) + int32(r.Took>>shift), 1, r.Took})
}

// add counts a call, and keeps it if it is one of the first that failed, or one of the slowest others.
func (t *tally) add(r *Request) {
	t.count(r)
	switch {
	case r.Error != "":
		isNew := !slices.ContainsFunc(t.failed, func(other Request) bool { return other.Error == r.Error })
		if len(t.failed) < mostSamples || isNew && len(t.failed) < 2*mostSamples {
			t.failed = append(t.failed, *r)
		}
	case len(t.slowest) < mostSamples:
		t.slowest = append(t.slowest, *r)
	default:
		fastest := &t.slowest[0]
		for i := range t.slowest {
			if t.slowest[i].Took < fastest.Took {
				fastest = &t.slowest[i]
			}
		}
		if r.Took > fastest.Took {
			*fastest = *r
		}
	}
}

func (t *tally) addBin(b bin) {
	i, found := slices.BinarySearchFunc(t.latencies, b.index, func(x bin, index int32) int { return int(x.index - index) })
	if !found {
		t.latencies = slices.Insert(t.latencies, i, b)
		return
	}
	t.latencies[i].count += b.count
	t.latencies[i].longest = max(t.latencies[i].longest, b.longest)
}

func (t *tally) addReason(r reason) {
	for i := range t.reasons {
		if t.reasons[i].text == r.text {
			t.reasons[i].count += r.count
			return
		}
	}
	if len(t.reasons) < mostReasons {
		t.reasons = append(t.reasons, r)
	}
}

// merge adds the counts of another tally, which can be nil. It leaves out the samples.
func (t *tally) merge(other *tally) {
	if other == nil {
		return
	}
	t.calls += other.calls
	t.errors += other.errors
	t.retries += other.retries
	for _, b := range other.latencies {
		t.addBin(b)
	}
	for _, r := range other.reasons {
		t.addReason(r)
	}
}

// percentile returns the longest latency in the bin of the nearest rank.
func (t *tally) percentile(percent int) time.Duration {
	left := (t.calls*percent + 99) / 100
	for _, b := range t.latencies {
		if left -= int(b.count); left <= 0 {
			return b.longest
		}
	}
	return 0
}

// commonest returns the most frequent error.
func (t *tally) commonest() reason {
	if len(t.reasons) == 0 {
		return reason{}
	}
	return slices.MaxFunc(t.reasons, func(a, b reason) int { return cmp.Compare(a.count, b.count) })
}

// numbers returns the numbers of a tally for a period of some length.
func (t *tally) numbers(length time.Duration) Numbers {
	n := Numbers{Calls: t.calls, Errors: t.errors, Retries: t.retries, P50: t.percentile(50), P99: t.percentile(99)}
	n.Error = t.commonest().text
	if length > 0 {
		n.Rate = float64(t.calls) / length.Seconds()
	}
	return n
}

// purpose says why a call is made. Health checks and polls would hide what clients get. So a service or an arrow
// shows only its calls with the first purpose that it has.
type purpose uint8

const (
	forClient  purpose = iota
	background         // such as a health check, or a consumer that stores an event
	oneWay             // a message without an answer; only arrows count it
	purposes
)

// tallies has a tally for each purpose that occurs.
type tallies [purposes]*tally

func (t *tallies) of(p purpose) *tally {
	if t[p] == nil {
		t[p] = &tally{}
	}
	return t[p]
}

// interval is what was measured in one interval. It does not change once the interval is over.
type interval struct {
	offered int
	clients tally
	nodes   []cell    // by the index of the node; nodes that came later are missing
	arrows  []tallies // by the index of the arrow, likewise
}

// cell is one node in one interval.
type cell struct {
	calls           tallies
	used, available time.Duration // CPU time
	queue           int
}

// at returns an element of a list, which grows if it is too short.
func at[T any](list *[]T, index int) *T {
	if missing := index + 1 - len(*list); missing > 0 {
		*list = append(*list, make([]T, missing)...)
	}
	return &(*list)[index]
}

// joined returns one interval for two.
func joined(a, b *interval) *interval {
	sum := &interval{offered: a.offered + b.offered}
	for _, part := range []*interval{a, b} {
		sum.clients.join(&part.clients)
		for i := range part.nodes {
			from, to := &part.nodes[i], at(&sum.nodes, i)
			to.calls.join(&from.calls)
			to.used, to.available, to.queue = to.used+from.used, to.available+from.available, max(to.queue, from.queue)
		}
		for i := range part.arrows {
			at(&sum.arrows, i).join(&part.arrows[i])
		}
	}
	return sum
}

func (t *tallies) join(other *tallies) {
	for p, part := range other {
		if part != nil {
			t.of(purpose(p)).join(part)
		}
	}
}

// join is merge with the samples.
func (t *tally) join(other *tally) {
	t.merge(other)
	t.failed = append(t.failed, other.failed...)
	t.failed = t.failed[:min(len(t.failed), 2*mostSamples)]
	t.slowest = append(t.slowest, other.slowest...)
	slices.SortStableFunc(t.slowest, func(a, b Request) int { return cmp.Compare(b.Took, a.Took) })
	t.slowest = t.slowest[:min(len(t.slowest), mostSamples)]
}
