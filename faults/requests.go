package faults

import (
	"fmt"
	"slices"
	"strings"
	"unicode"

	"github.com/orrery-sim/orrery/internal/base/suggest"
	"github.com/orrery-sim/orrery/sim"
)

// application is the state of a cluster whose requests are known before the run.
type application interface {
	// Requests returns their names, such as stock.count.
	Requests() []string
	// Unreachable reports whether no request of a user leads to the node. It may still get health checks.
	Unreachable(n *sim.Node) bool
}

func applicationOf(c Cluster) (app application, ok bool) {
	if holder, has := c.(interface{ State() any }); has {
		app, ok = holder.State().(application)
	}
	return app, ok
}

// checkRequests rejects a pattern that matches no request of an application. The messages within its stores have no
// dot in their names, and most begin with a capital. Only the run shows whether those exist.
func (a Action) checkRequests(c Cluster) *Error {
	app, ok := applicationOf(c)
	if !ok || !strings.Contains(lookup(a.Name).Syntax, "<requests>") {
		return nil
	}
	known := app.Requests()
	if anyMatches(a.Word, known) {
		return nil
	}
	hint := requestHint(a.Word, known)
	if !strings.Contains(a.Word, ".") && (hint == "" || strings.IndexFunc(a.Word, unicode.IsUpper) == 0) {
		return nil
	}
	return &Error{
		Word: a.Word, Text: fmt.Sprintf("%s: unknown request %q%s", a.Name, a.Word, hint), Hint: "requests are " + brief(known),
	}
}

func anyMatches(pattern string, requests []string) bool {
	return slices.ContainsFunc(requests, func(name string) bool { return matchesRequest(pattern, name) })
}

// requestHint suggests a pattern that matches one of the requests.
func requestHint(pattern string, requests []string) string {
	return suggest.Hint(pattern, patternsOf(requests))
}

// patternsOf returns the usual ways to select the requests.
func patternsOf(requests []string) []string {
	patterns := slices.Clone(requests)
	for _, name := range requests {
		if service, short, ok := strings.Cut(name, "."); ok {
			patterns = append(patterns, short, service+".*")
		}
	}
	return patterns
}

// requestFilter selects the requests of one action, and remembers what passed it.
type requestFilter struct {
	pattern string
	matches uint64
	others  []string // names, until the first match
}

func (f *requestFilter) match(request any) bool {
	const most = 100
	name := sim.TraceName(request)
	if matchesRequest(f.pattern, name) {
		f.matches++
		return true
	}
	if f.matches == 0 && len(f.others) < most && !slices.Contains(f.others, name) {
		f.others = append(f.others, name)
	}
	return false
}

// whyIdle explains a filter that saw only other requests.
func (f *requestFilter) whyIdle() string {
	return fmt.Sprintf("no request was called %q, only %s%s", f.pattern, brief(f.others), requestHint(f.pattern, f.others))
}
