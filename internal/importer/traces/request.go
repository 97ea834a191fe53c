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

	awaited map[endpoint]*call // the calls of all stages
}

// call collects all calls from one request to one endpoint.
type call struct {
	to       endpoint
	extents  []extent // one for each visit that makes it, in the order of the request's visits
	stage    int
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
	visit    int           // its index in the request
}

// extentsOf returns the extents of the calls of some visits, by the endpoints that they call.
func extentsOf(visits []*visit) map[endpoint][]extent {
	all := map[endpoint][]extent{}
	for i, v := range visits {
		for _, c := range v.calls {
			from, until := c.began(), c.began()+c.took()
			list := all[c.endpoint]
			if len(list) == 0 || list[len(list)-1].visit != i {
				list = append(list, extent{from: from, to: until, visit: i})
				all[c.endpoint] = list
			}
			x := &list[len(list)-1]
			x.from, x.to, x.sum = min(x.from, from), max(x.to, until), x.sum+c.took()
		}
	}
	return all
}

// learnCalls finds the calls of a request, and puts those that mostly overlap into one stage.
func (q *request) learnCalls() {
	var made []*visit
	for _, v := range q.visits {
		made = append(made, v.calls...)
	}
	extents := extentsOf(q.visits)
	var awaited []*call
	for _, visits := range groupBy(made, endpointOf) {
		c := &call{to: visits[0].endpoint, extents: extents[visits[0].endpoint], visits: visits}
		if c.parallel = c.repeatsOverlap(); c.isAsync() {
			q.async = append(q.async, c)
			continue
		}
		at := slices.IndexFunc(awaited, c.precedes)
		if at < 0 {
			at = len(awaited)
		}
		awaited = slices.Insert(awaited, at, c)
	}
	q.awaited = map[endpoint]*call{}
	for _, c := range awaited {
		last := len(q.stages) - 1
		if last >= 0 && slices.ContainsFunc(q.stages[last], c.overlaps) {
			q.stages[last] = append(q.stages[last], c)
		} else {
			q.stages = append(q.stages, []*call{c})
		}
		q.awaited[c.to], c.stage = c, len(q.stages)-1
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
func mostly(a, b []extent, holds func(a, b extent) bool) bool {
	votes := 0
	for len(a) > 0 && len(b) > 0 {
		switch {
		case a[0].visit < b[0].visit:
			a = a[1:]
		case a[0].visit > b[0].visit:
			b = b[1:]
		case holds(a[0], b[0]):
			a, b, votes = a[1:], b[1:], votes+1
		default:
			a, b, votes = a[1:], b[1:], votes-1
		}
	}
	return votes > 0
}

func (c *call) precedes(other *call) bool {
	return mostly(c.extents, other.extents, func(a, b extent) bool { return a.from < b.from })
}

// overlaps allows for a tenth of the shorter call, by which times can be rounded or clocks differ. Two loops that take
// turns do not overlap: their calls fit into their common time.
func (c *call) overlaps(other *call) bool {
	return mostly(c.extents, other.extents, func(x, y extent) bool {
		busyX, busyY := min(x.sum, x.to-x.from), min(y.sum, y.to-y.from)
		return busyX+busyY-min(busyX, busyY)/10 > max(x.to, y.to)-min(x.from, y.from)
	})
}

// repeatsOverlap reports whether the repetitions of a call took clearly longer than the time that they span.
func (c *call) repeatsOverlap() bool {
	var sum, spanned time.Duration
	for _, x := range c.extents {
		sum, spanned = sum+x.sum, spanned+x.to-x.from
	}
	return sum > spanned+spanned/4
}

// ownTime returns what remains of a visit's time without the stages of its request and the way through the network.
// So the times of the model add up to the recorded ones.
func (q *request) ownTime(v *visit) time.Duration {
	waits := map[*call]time.Duration{} // as the model would have them
	stages := map[int]time.Duration{}
	own := v.took() - 2*Latency
	for _, made := range v.calls {
		c := q.awaited[made.endpoint]
		if c == nil || c.circular {
			continue
		}
		if c.parallel {
			waits[c] = max(waits[c], made.took())
		} else {
			waits[c] += made.took()
		}
		if longer := waits[c] - stages[c.stage]; longer > 0 {
			stages[c.stage], own = waits[c], own-longer
		}
	}
	return max(own, 0)
}

// The time to order the calls of an endpoint grows with the square of their number. So does that for the services of a draft.
const (
	mostTargets  = 1000
	mostServices = 2000
)

// checkWidth refuses traces that are too wide for a model.
func (f *forest) checkWidth() error {
	const hint = "\nhint: export the traces of fewer requests, or take IDs out of the names of services"
	if n := len(groupBy(f.visits, serviceOf)); n > mostServices {
		return fmt.Errorf("the traces have %d services, more than the limit of %d"+hint, n, mostServices)
	}
	for _, visits := range groupBy(f.visits, endpointOf) {
		if n := len(extentsOf(visits)); n > mostTargets {
			service, operation := f.names.texts[serviceOf(visits[0])], f.names.texts[visits[0].endpoint.operation]
			return fmt.Errorf("%s of %s calls %d endpoints, more than the limit of %d"+hint, operation, service, n, mostTargets)
		}
	}
	return nil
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
