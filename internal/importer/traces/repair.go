package traces

import (
	"fmt"
	"maps"
	"slices"
)

// completeCalls turns client spans without a server span into calls. Other traces tell whom such a span calls, or its
// attributes do. It returns a line about the spans for which neither does.
func (f *forest) completeCalls() (notes []string) {
	type site struct{ service, operation, peer name }
	targets, ambiguous := map[site]endpoint{}, map[site]bool{}
	traced := map[name]bool{}
	for _, v := range f.visits {
		traced[v.endpoint.service] = true
		if o := v.outer; o != nil {
			at := site{o.service, o.operation, o.peer}
			if old, known := targets[at]; known && old != v.endpoint {
				ambiguous[at] = true
			}
			targets[at] = v.endpoint
		}
	}
	unknown := map[string]int{}
	for _, u := range f.unmet {
		at := site{u.service, u.operation, u.peer}
		to, known := targets[at]
		switch {
		case known && !ambiguous[at]:
		case !known && u.peer != 0 && !traced[u.peer]:
			to = endpoint{u.peer, f.names.add("serve")}
		default:
			u.by.broken = u.by.broken || known
			unknown[f.names.texts[u.service]]++
			continue
		}
		v := f.addVisit(u.span, u.span, u.by, true)
		v.endpoint, v.guessed = to, true
	}
	for _, service := range slices.Sorted(maps.Keys(unknown)) {
		const note = "calls of %s that reach no traced service (%d), which count as its own time"
		notes = append(notes, fmt.Sprintf(note, service, unknown[service]))
	}
	return notes
}

// findEntries returns the visits with which users' requests begin, and marks the traces that lack spans. A span with an
// unknown parent is an entry only if no trace shows who calls it: its parent is then outside, such as a load balancer.
func (f *forest) findEntries() (entries []*visit) {
	called, rooted := map[endpoint]bool{}, map[int32]bool{}
	for _, v := range f.visits {
		if v.caller != nil {
			called[v.endpoint] = true
		} else if v.parent == 0 {
			rooted[v.trace] = true
		}
	}
	broken, fragments := map[int32]bool{}, map[*visit]bool{}
	for _, v := range f.visits {
		switch {
		case v.caller != nil:
		case v.parent == 0 || !called[v.endpoint] && !rooted[v.trace] && v.kind != client:
			entries = append(entries, v)
		default:
			broken[v.trace], fragments[v] = true, true
			f.damage.note(orphan, v.trace)
		}
	}
	for _, v := range f.visits {
		v.broken = v.broken || broken[v.trace]
	}
	f.visits = without(f.visits, func(v *visit) bool { return fragments[v] && !called[v.endpoint] })
	return entries
}

// maxEndpoints is the number of endpoints of one service. Names with IDs in them would be without end.
const maxEndpoints = 20

// mergeRare gives the rare endpoints of a service with too many the name "other".
func (f *forest) mergeRare() (notes []string) {
	for _, visits := range groupBy(f.visits, serviceOf) {
		endpoints := groupBy(visits, endpointOf)
		if len(endpoints) <= maxEndpoints {
			continue
		}
		slices.SortStableFunc(endpoints, func(a, b []*visit) int { return len(b) - len(a) })
		kept := 0
		for kept < maxEndpoints-1 && len(endpoints[kept]) >= enough {
			kept++
		}
		for _, v := range slices.Concat(endpoints[kept:]...) {
			v.endpoint.operation = f.names.add("other")
		}
		service := f.names.texts[serviceOf(visits[0])]
		notes = append(notes, fmt.Sprintf("the names of %d rare endpoints of %s, which are the one request other", len(endpoints)-kept, service))
	}
	return notes
}
