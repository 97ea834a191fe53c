package traces

import (
	"cmp"
	"slices"
	"strings"
	"time"
)

// endpoint is an operation of a service.
type endpoint struct{ service, operation name }

// visit is what one service did for one request: a span, and its descendants in the same service.
type visit struct {
	*span
	endpoint
	caller  *visit
	calls   []*visit
	outer   *span // the caller's span for this call, or nil
	async   bool  // the caller does not wait for it
	guessed bool  // only the caller's span shows it, so its own calls are unknown
	broken  bool  // its trace lacks calls

	shift     time.Duration // corrects its start to the clock of the caller, if outer is nil
	recording *recording    // nil if its root is missing
	weight    float64       // the number of requests for which it stands
	request   *request
}

// took returns the time that the caller waited, including the network. Clocks that differ do not change it.
func (v *visit) took() time.Duration {
	if v.outer != nil && !v.async {
		return v.outer.length
	}
	return v.length
}

// began returns the start on the caller's clock, counted from the caller's start.
func (v *visit) began() time.Duration {
	if v.outer != nil {
		return v.outer.start - v.caller.start
	}
	return v.start + v.shift - v.caller.start
}

func (v *visit) hasFailed() bool { return v.failed || v.outer != nil && v.outer.failed }

// forest has the visits of all traces. Callers come before their calls.
type forest struct {
	*Reader
	visits []*visit
	unmet  []unmet
}

// unmet is a client span without a span of the service that it called.
type unmet struct {
	*span
	by *visit
}

// grow divides the spans into visits.
func (r *Reader) grow() *forest {
	f := &forest{Reader: r}
	slices.SortFunc(r.spans, func(a, b span) int {
		return cmp.Or(cmp.Compare(a.trace, b.trace), cmp.Compare(a.start, b.start), cmp.Compare(a.id, b.id), cmp.Compare(a.kind, b.kind))
	})
	for rest := r.spans; len(rest) > 0; {
		n := 1
		for n < len(rest) && rest[n].trace == rest[0].trace {
			n++
		}
		f.addTrace(rest[:n])
		rest = rest[n:]
	}
	return f
}

// addTrace adds the visits of one trace.
func (f *forest) addTrace(spans []span) {
	children, tops, count := f.link(spans)
	type pending struct {
		*span
		parent *span
		within *visit
	}
	var stack []pending
	for _, top := range tops {
		stack = append(stack, pending{span: top})
	}
	for ; len(stack) > 0; count-- {
		p := stack[len(stack)-1]
		stack = stack[:len(stack)-1]
		below := children[p.span]
		switch isCall := p.kind == client || p.kind == producer; {
		case p.within == nil || p.service != p.parent.service || p.kind == consumer:
			p.within = f.addVisit(p.span, p.parent, p.within, len(children[p.parent]) == 1)
		case isCall && len(below) == 0:
			f.unmet = append(f.unmet, unmet{p.span, p.within})
		}
		for _, child := range slices.Backward(below) {
			stack = append(stack, pending{child, p.span, p.within})
		}
	}
	if count > 0 {
		f.damage.note(circular, spans[0].trace)
	}
}

// addVisit begins a visit with a span. Only a client span with one child measures the call of that child.
func (f *forest) addVisit(s, parent *span, caller *visit, onlyChild bool) *visit {
	v := &visit{span: s, endpoint: endpoint{s.service, f.shortName(s)}, caller: caller}
	if caller != nil {
		v.async = s.kind == consumer || parent.kind == producer
		if parent != caller.span && onlyChild && (parent.kind == client || parent.kind == producer) {
			v.outer = parent
		}
		caller.calls = append(caller.calls, v)
	}
	f.visits = append(f.visits, v)
	return v
}

// shortName returns the operation of a span without the name of its service in front.
func (f *forest) shortName(s *span) name {
	rest, found := strings.CutPrefix(f.names.texts[s.operation], f.names.texts[s.service]+"-")
	if !found || rest[0] <= '9' {
		return s.operation
	}
	return f.names.add(rest)
}

// link returns the children of each usable span, the spans without a known parent, and the number of usable spans.
// In Zipkin, a client and its server can share one ID.
func (f *forest) link(spans []span) (children map[*span][]*span, tops []*span, count int) {
	type half struct {
		id     uint64
		server bool
	}
	byID := make(map[half]*span, len(spans))
	usable := make([]*span, 0, len(spans))
	for i := range spans {
		s := &spans[i]
		switch key := (half{s.id, s.kind == server}); {
		case s.id == 0 || s.service == 0 || s.start < 0 || s.length < 0 || s.length > maxLength:
			f.damage.note(badSpan, s.trace)
		case byID[key] != nil:
			f.damage.note(repeatedSpan, s.trace)
		default:
			byID[key] = s
			usable = append(usable, s)
		}
	}
	children = map[*span][]*span{}
	for _, s := range usable {
		parent := cmp.Or(byID[half{s.parent, true}], byID[half{s.parent, false}])
		if shared := byID[half{s.id, false}]; s.kind == server && shared != nil {
			parent = shared
		}
		if parent == nil {
			tops = append(tops, s)
		} else {
			children[parent] = append(children[parent], s)
		}
	}
	return children, tops, len(usable)
}

// maxLength is the length of the longest span that is believed.
const maxLength = 24 * time.Hour

// groupBy divides visits by a key. The groups are in the order of their first visits.
func groupBy[Key comparable](visits []*visit, key func(*visit) Key) (groups [][]*visit) {
	indexes := map[Key]int{}
	for _, v := range visits {
		k := key(v)
		i, known := indexes[k]
		if !known {
			i, indexes[k] = len(groups), len(groups)
			groups = append(groups, nil)
		}
		groups[i] = append(groups[i], v)
	}
	return groups
}

func endpointOf(v *visit) endpoint { return v.endpoint }

func serviceOf(v *visit) name { return v.endpoint.service }

func requestOf(v *visit) *request { return v.request }

// without returns a copy of the visits that lacks some.
func without(visits []*visit, unwanted func(*visit) bool) []*visit {
	return slices.DeleteFunc(slices.Clone(visits), unwanted)
}
