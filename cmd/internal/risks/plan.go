package risks

import (
	"fmt"
	"slices"
	"strings"

	"github.com/orrery-sim/orrery/internal/base/suggest"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/sim"
)

// experiment is one fault.
type experiment struct {
	target  string
	service string // that it breaks, or to which it breaks a call
	kind    string
	action  string
}

// kinds are all kinds of experiments.
var kinds = []string{"dead", "one-dead", "slow", "failing", "load"}

// graph is who called whom in a run.
type graph struct {
	calls    []call                     // the caller "" is a user
	replicas map[string]map[string]bool // the nodes of each service that got a call from outside it
	arePods  bool                       // Kubernetes restarts them
}

type call struct{ from, to string }

// watch records the calls of a run.
func (g *graph) watch(r *scenarios.Run) {
	g.replicas = map[string]map[string]bool{}
	service := func(name string) string {
		if n := r.World.Lookup(name); n != nil {
			return n.Label("service")
		}
		return ""
	}
	r.World.Observe(sim.ObserverFunc(func(e *sim.Event) {
		if e.Kind != sim.KindSend || e.Call == 0 || e.Answer {
			return
		}
		c := call{service(e.Node), service(e.Peer)}
		if c.to == "" || c.to == c.from || c.from == "" && !r.World.Lookup(e.Node).Client() {
			return
		}
		if !slices.Contains(g.calls, c) {
			g.calls = append(g.calls, c)
		}
		if g.replicas[c.to] == nil {
			g.replicas[c.to] = map[string]bool{}
		}
		g.replicas[c.to][e.Peer] = true
		g.arePods = g.arePods || r.World.Lookup(e.Peer).Supervised()
	}))
}

// plan returns the chosen experiments, and a line for each chosen service that no request has reached.
func (g *graph) plan(calm *scenarios.Report, only []string) (plan []experiment, unreached []string, err error) {
	var services []string
	for _, s := range calm.Services {
		services = append(services, s.Name)
	}
	var chosenKinds, chosenServices []string
	for _, word := range only {
		switch {
		case slices.Contains(kinds, word):
			chosenKinds = append(chosenKinds, word)
		case slices.Contains(services, word):
			chosenServices = append(chosenServices, word)
		default:
			return nil, nil, fmt.Errorf("--only: unknown word %q%s\nhint: kinds are %s; services are %s", word,
				suggest.Hint(word, slices.Concat(kinds, services)), strings.Join(kinds, ", "), strings.Join(services, ", "))
		}
	}
	for _, name := range services {
		if g.replicas[name] == nil && matches(chosenServices, name) {
			unreached = append(unreached, "no request reached "+name)
		}
	}
	plan = slices.DeleteFunc(g.experiments(services), func(e experiment) bool {
		return !matches(chosenKinds, e.kind) || !matches(chosenServices, e.service)
	})
	return plan, unreached, nil
}

// matches reports whether a word is chosen. Without a choice, all are.
func matches(chosen []string, word string) bool {
	return len(chosen) == 0 || slices.Contains(chosen, word)
}

// experiments returns all experiments.
func (g *graph) experiments(services []string) (list []experiment) {
	for _, name := range services {
		if g.replicas[name] == nil {
			continue
		}
		add := func(kind, action string) { list = append(list, experiment{name, name, kind, action}) }
		if g.arePods { // after a crash, they would be back at once
			add("dead", "disable "+name)
		} else {
			add("dead", "crash "+name)
		}
		if len(g.replicas[name]) > 1 {
			add("one-dead", "crash random 1 of "+name)
		}
		add("slow", "slow 10x "+name)
		add("failing", "errors 30% "+name)
	}
	for _, c := range g.calls {
		if c.from == "" {
			continue
		}
		link := c.from + " -> " + c.to
		add := func(kind, action string) { list = append(list, experiment{link, c.to, kind, action}) }
		add("dead", "cut "+link)
		add("slow", "delay 500ms "+link)
		add("failing", "lookup-failure "+link)
	}
	for _, factor := range []string{"2x", "4x", "8x"} {
		list = append(list, experiment{"users", "", "load", "load " + factor})
	}
	return list
}
