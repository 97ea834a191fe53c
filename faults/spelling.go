package faults

import (
	"fmt"
	"slices"
	"strings"

	"github.com/orrery-sim/orrery/internal/base/suggest"
	"github.com/orrery-sim/orrery/sim"
)

// A spelling watches a run until some node sends a request that a fault names. Only applications declare their requests.
type spelling struct {
	requestFilter
	action string
}

// watchSpelling begins to look for the requests that a fault names.
func (p *Plan) watchSpelling(f Fault) {
	for _, a := range actions(f.Step) {
		watched := func(s *spelling) bool { return s.pattern == a.Word }
		if a.Word == "*" || !strings.Contains(lookup(a.Name).Syntax, "<requests>") || slices.ContainsFunc(p.spellings, watched) {
			continue
		}
		if app, ok := applicationOf(p.cluster); ok && anyMatches(a.Word, app.Requests()) {
			continue
		}
		if w := p.watcher; w != nil && w.storm != nil && slices.Contains(w.storm.requests, a.Word) {
			continue // it was sent before the fault was added
		}
		s := &spelling{requestFilter{pattern: a.Word}, a.Name}
		p.spellings = append(p.spellings, s)
		var remove func()
		remove = p.world.Observe(sim.ObserverFunc(func(e *sim.Event) {
			if e.Kind == sim.KindSend && !e.Answer && s.match(e.Body) {
				remove()
			}
		}))
	}
}

// misspelt returns a sentence for each request that nobody has sent, although one with almost this name was sent.
// Other names may be right, and belong to rare requests.
func (p *Plan) misspelt() []string {
	var list []string
	for _, s := range p.spellings {
		if meant := suggest.Typo(s.pattern, patternsOf(s.others)); s.matches == 0 && meant != "" {
			list = append(list, fmt.Sprintf("%s: nobody sent a request %q, did you mean %q?", s.action, s.pattern, meant))
		}
	}
	return list
}
