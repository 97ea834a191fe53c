package app

import (
	"maps"
	"slices"

	"github.com/orrery-sim/orrery/sim"
)

// Requests returns the names of all requests, so that package faults can refuse a misspelt one.
func (r *run) Requests() []string { return slices.Sorted(maps.Keys(r.named)) }

// Unreachable reports whether a node belongs to a service that no request of a user leads to. A fault there tests nothing.
func (r *run) Unreachable(n *sim.Node) bool {
	seen := reach{map[*request]bool{}, map[string]bool{}}
	for _, u := range r.app.users {
		seen.request(u.request)
	}
	name := n.Label("service")
	return !seen.services[name] && slices.ContainsFunc(r.app.services, func(s *service) bool { return s.name == name })
}

// reach collects the requests and services that some requests can lead to.
type reach struct {
	requests map[*request]bool
	services map[string]bool
}

func (r reach) request(q *request) {
	if q == nil || r.requests[q] {
		return
	}
	r.requests[q] = true
	for s := q.service; s != nil; s = s.of {
		r.services[s.name] = true
	}
	r.request(q.to)
	for _, other := range q.requests {
		if other.name == q.service.name+".health" {
			r.request(other)
		}
	}
	for _, step := range q.steps {
		for _, b := range step {
			r.branch(b)
		}
	}
}

func (r reach) branch(b *branch) {
	if b != nil {
		r.request(b.call)
		r.branch(b.orElse)
		r.branch(b.or)
	}
}
