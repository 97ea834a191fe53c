package traces

import (
	"cmp"
	"fmt"
	"slices"
	"time"
)

// enough is the number of visits from which on a pattern is believed.
const enough = 10

// request is a request of the model: the visits of an endpoint, or those of them that make the same calls.
type request struct {
	endpoint
	name   string
	visits []*visit // from which it is learnt
	stages [][]*call
	async  []*call
}

// call collects all calls from one request to one endpoint.
type call struct {
	to       endpoint
	callers  int      // visits that make it
	visits   []*visit // that it causes
	parallel bool     // its repetitions overlap
	circular bool     // it leads back to its caller, so the model leaves it out
}

// learnRequests assigns a request to each visit. It returns the requests in the order of their first visits.
func (f *forest) learnRequests() (requests []*request) {
	for _, visits := range groupBy(f.visits, endpointOf) {
		variants := f.variants(visits[0].endpoint, trustworthy(visits))
		for _, v := range visits {
			v.request = cmp.Or(v.request, variants[0])
		}
		requests = append(requests, variants...)
	}
	for _, q := range requests {
		q.learnCalls()
	}
	return requests
}

// trustworthy returns the visits whose calls are all known, if there are enough of them.
func trustworthy(visits []*visit) []*visit {
	whole := without(visits, func(v *visit) bool { return v.guessed || v.broken })
	if len(whole) >= enough {
		return whole
	}
	if seen := without(visits, func(v *visit) bool { return v.guessed }); len(seen) > 0 {
		return seen
	}
	return visits
}

// variants returns the requests of an endpoint. Steps are drawn independently, but optional calls often come together or
// exclude each other. So with two or more of them, each common set of calls becomes a request, and the rest one more.
func (f *forest) variants(e endpoint, visits []*visit) (list []*request) {
	const mostVariants, leastShare = 4, 20 // a twentieth
	callers := map[endpoint]int{}
	for _, v := range visits {
		for _, to := range v.targets() {
			callers[to]++
		}
	}
	optional := 0
	for _, n := range callers { // order-free: a count
		if n < len(visits) {
			optional++
		}
	}
	groups := groupBy(visits, (*visit).shape)
	slices.SortStableFunc(groups, func(a, b []*visit) int { return len(b) - len(a) })
	var rest []*visit
	for i, group := range groups {
		if optional > 1 && i < mostVariants && len(group) >= max(enough, len(visits)/leastShare) {
			list = append(list, &request{visits: group})
		} else {
			rest = append(rest, group...)
		}
	}
	if len(rest) > 0 {
		list = append(list, &request{visits: rest})
	}
	for i, q := range list {
		if q.endpoint, q.name = e, f.names.texts[e.operation]; i > 0 {
			q.name += fmt.Sprintf("_%d", i+1) // no other name has an underscore
		}
		for _, v := range q.visits {
			v.request = q
		}
	}
	return list
}

// targets returns each endpoint that a visit calls, once.
func (v *visit) targets() (list []endpoint) {
	for _, c := range v.calls {
		if !slices.Contains(list, c.endpoint) {
			list = append(list, c.endpoint)
		}
	}
	return list
}

// shape returns a text that is equal for visits that call the same endpoints.
func (v *visit) shape() string {
	targets := v.targets()
	slices.SortFunc(targets, func(a, b endpoint) int {
		return cmp.Or(cmp.Compare(a.service, b.service), cmp.Compare(a.operation, b.operation))
	})
	return fmt.Sprint(targets)
}

// extent is the time from the first call of an endpoint to its last answer, within one visit.
type extent struct {
	from, to time.Duration
	sum      time.Duration // of the lengths of the calls
}

func (v *visit) extentOf(to endpoint) (x extent, found bool) {
	for _, c := range v.calls {
		if c.endpoint != to {
			continue
		}
		from, until := c.began(), c.began()+c.took()
		if !found {
			x.from, x.to, found = from, until, true
		}
		x = extent{min(x.from, from), max(x.to, until), x.sum + c.took()}
	}
	return x, found
}

// learnCalls finds the calls of a request, and puts those that mostly overlap into one stage.
func (q *request) learnCalls() {
	var made []*visit
	for _, v := range q.visits {
		made = append(made, v.calls...)
	}
	var awaited []*call
	for _, visits := range groupBy(made, endpointOf) {
		callers := groupBy(visits, func(v *visit) *visit { return v.caller })
		c := &call{to: visits[0].endpoint, callers: len(callers), visits: visits}
		if c.parallel = q.repeatsOverlap(c); c.isAsync() {
			q.async = append(q.async, c)
			continue
		}
		at := slices.IndexFunc(awaited, func(other *call) bool { return q.precedes(c, other) })
		if at < 0 {
			at = len(awaited)
		}
		awaited = slices.Insert(awaited, at, c)
	}
	for _, c := range awaited {
		last := len(q.stages) - 1
		if last >= 0 && slices.ContainsFunc(q.stages[last], func(other *call) bool { return q.overlap(c, other) }) {
			q.stages[last] = append(q.stages[last], c)
		} else {
			q.stages = append(q.stages, []*call{c})
		}
	}
}

// isAsync reports whether most callers ended clearly before the answer.
func (c *call) isAsync() bool {
	n := 0
	for _, v := range c.visits {
		if v.async || v.began()+v.took() > v.caller.length+v.took()/10 {
			n++
		}
	}
	return 2*n > len(c.visits)
}

// mostly reports whether a relation holds in most of the visits that make both calls.
func (q *request) mostly(a, b *call, holds func(a, b extent) bool) bool {
	votes := 0
	for _, v := range q.visits {
		x, hasA := v.extentOf(a.to)
		y, hasB := v.extentOf(b.to)
		switch {
		case !hasA || !hasB:
		case holds(x, y):
			votes++
		default:
			votes--
		}
	}
	return votes > 0
}

func (q *request) precedes(a, b *call) bool {
	return q.mostly(a, b, func(a, b extent) bool { return a.from < b.from })
}

// overlap allows for a tenth of the shorter call, by which times can be rounded or clocks differ. Two loops that take
// turns do not overlap: their calls fit into their common time.
func (q *request) overlap(a, b *call) bool {
	return q.mostly(a, b, func(x, y extent) bool {
		busyX, busyY := min(x.sum, x.to-x.from), min(y.sum, y.to-y.from)
		return busyX+busyY-min(busyX, busyY)/10 > max(x.to, y.to)-min(x.from, y.from)
	})
}

// repeatsOverlap reports whether the repetitions of a call took clearly longer than the time that they span.
func (q *request) repeatsOverlap(c *call) bool {
	var sum, spanned time.Duration
	for _, v := range q.visits {
		x, _ := v.extentOf(c.to)
		sum, spanned = sum+x.sum, spanned+x.to-x.from
	}
	return sum > spanned+spanned/4
}

// ownTime returns what remains of a visit's time without the stages of its request and the way through the network.
// So the times of the model add up to the recorded ones.
func (q *request) ownTime(v *visit) time.Duration {
	own := v.took() - 2*Latency
	for _, stage := range q.stages {
		var longest time.Duration
		for _, c := range stage {
			if !c.circular {
				longest = max(longest, c.waitOf(v))
			}
		}
		own -= longest
	}
	return max(own, 0)
}

// waitOf returns the time that a visit would wait for this call in the model.
func (c *call) waitOf(v *visit) (wait time.Duration) {
	for _, made := range v.calls {
		switch {
		case made.endpoint != c.to:
		case c.parallel:
			wait = max(wait, made.took())
		default:
			wait += made.took()
		}
	}
	return wait
}

// breakCircles marks the calls that lead back to an endpoint on their way. A model cannot know when recursion ends.
func (f *forest) breakCircles(requests []*request) (notes []string) {
	const visiting, done = 1, 2
	calls := map[endpoint][]*call{}
	for _, q := range requests {
		calls[q.endpoint] = slices.Concat(calls[q.endpoint], slices.Concat(q.stages...), q.async)
	}
	state := map[endpoint]int{}
	var follow func(e endpoint)
	follow = func(e endpoint) {
		state[e] = visiting
		for _, c := range calls[e] {
			switch state[c.to] {
			case 0:
				follow(c.to)
			case visiting:
				c.circular = true
				notes = append(notes, fmt.Sprintf("the call from %s to %s that closes a circle, which counts as own time",
					f.names.texts[e.service], f.names.texts[c.to.service]))
			}
		}
		state[e] = done
	}
	for _, q := range requests {
		if state[q.endpoint] == 0 {
			follow(q.endpoint)
		}
	}
	return slices.Compact(notes)
}
