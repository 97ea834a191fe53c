package program

import (
	"regexp"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/orrery-sim/orrery/sim"
)

// printed is an assertion about the lines that a program prints.
type printed struct {
	text    string
	pattern *regexp.Regexp
	never   bool // otherwise, at least once in a sweep
}

func (r *parser) readPrints(n *yaml.Node) {
	if n.Kind != yaml.MappingNode {
		r.fail(n, "prints: expected a mapping, such as {never: [corrupt], sometimes: [compacting]}")
		return
	}
	for i := 0; i+1 < len(n.Content); i += 2 {
		kind := n.Content[i].Value
		if kind != "never" && kind != "sometimes" {
			r.fail(n.Content[i], "prints: unknown field %q, expected never or sometimes", kind)
			continue
		}
		for _, item := range alternatives(n.Content[i+1]) {
			text := r.text(item, kind, "a part of a line, in quotes if it has a colon")
			pattern, err := regexp.Compile(strings.ReplaceAll(regexp.QuoteMeta(text), `\*`, ".*"))
			if err != nil {
				r.fail(item, "%s: %v", kind, err)
			}
			r.prints = append(r.prints, printed{text, pattern, kind == "never"})
		}
	}
}

func (p printed) claim() string {
	if p.never {
		return `no line has "` + p.text + `"`
	}
	return `a line has "` + p.text + `"`
}

// watch declares the assertion, and checks it with each line of a server. It returns the check for a line without an end.
func (p printed) watch(w *sim.World) (unfinished func(n *sim.Node, text string)) {
	var a *sim.Assertion
	if p.never {
		a = w.Always(p.claim())
	} else {
		a = w.Sometimes(p.claim())
	}
	w.OnMoment(func(n *sim.Node, verb, line string) {
		if verb == "log" && !n.Client() {
			a.Check(p.pattern.MatchString(line) != p.never, n.Name(), "printed:", line)
		}
	})
	return func(n *sim.Node, text string) {
		if p.pattern.MatchString(text) { // otherwise the rest of the line decides
			a.Check(!p.never, n.Name(), "printed:", text)
		}
	}
}

// watchPrints declares the assertions of the field prints. It returns their check for a line without an end, or nil.
func (d *deployment) watchPrints(w *sim.World) func(p *sim.Proc, text string) {
	if len(d.prints) == 0 {
		return nil
	}
	var checks []func(*sim.Node, string)
	for _, p := range d.prints {
		checks = append(checks, p.watch(w))
	}
	return func(p *sim.Proc, text string) {
		for _, check := range checks {
			check(p.Node(), text)
		}
	}
}
