package scenarios

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/orrery-sim/orrery/internal/base/textfile/yamlfile"
)

// lesson reads a lesson about a valid scenario.
func (r *reader) lesson(v *yaml.Node, s *Scenario) *Lesson {
	l := &Lesson{}
	measures := s.measures()
	r.fields(v, "a lesson", map[string]func(v *yaml.Node){
		"number":   func(v *yaml.Node) { scan(r, v, &l.Number) },
		"title":    func(v *yaml.Node) { r.text(v, &l.Title) },
		"remember": func(v *yaml.Node) { r.text(v, &l.Remember) },
		"steps": func(v *yaml.Node) {
			for _, item := range r.items(v, "steps") {
				l.Steps = append(l.Steps, r.step(item, s, measures))
			}
		},
	})
	r.required(v, "a lesson", "title", "steps", "remember")
	return l
}

// measures returns the names and units of all measures that a run of the scenario can have, and its checks.
func (s *Scenario) measures() []Measure {
	list := []Measure{allOutages}
	for _, t := range totals {
		list = append(list, t.Measure)
	}
	for _, name := range s.Checks {
		list = append(list, Measure{Name: name, Unit: unitVerdict})
	}
	if run, err := NewRun(s, Options{Seed: 1}); err == nil && s.System.Measure != nil {
		defer run.Close()
		run.guard("the measures", func() { list = append(list, s.System.Measure(run)...) })
	}
	return list
}

// step reads a question with its run.
func (r *reader) step(v *yaml.Node, s *Scenario, measures []Measure) Step {
	st := Step{Right: -1, Options: Options{Seed: s.DefaultSeed()}}
	changed := *s
	changed.Knobs, changed.Faults = Values{}, nil
	inner := &reader{file: r.file, find: r.find, places: map[string]*yaml.Node{"": v}, bad: map[string]bool{}}
	inner.fields(v, "a step", inner.noted("", map[string]func(v *yaml.Node){
		"story":     func(v *yaml.Node) { inner.text(v, &st.Story) },
		"ask":       func(v *yaml.Node) { inner.text(v, &st.Ask) },
		"choices":   func(v *yaml.Node) { inner.choices(v, &st, measures) },
		"answer":    func(v *yaml.Node) { st.Answer = inner.numbered(v, measures) },
		"why":       func(v *yaml.Node) { st.Why = inner.numbered(v, measures) },
		"published": func(v *yaml.Node) { inner.text(v, &st.Published) },
		"knobs":     func(v *yaml.Node) { inner.knobs(v, changed.Knobs) },
		"mutant":    func(v *yaml.Node) { inner.text(v, &st.Options.Mutant) },
		"faults":    func(v *yaml.Node) { inner.faults(v, &changed) },
		"seed":      func(v *yaml.Node) { scan(inner, v, &st.Options.Seed) },
	}))
	inner.required(v, "a step", "ask", "choices", "answer")
	st.Options.Knobs, st.Options.Faults = changed.Knobs, changed.Faults
	for i := range changed.Faults {
		at := inner.places[fmt.Sprintf("faults.%d", i)]
		st.Options.Places = append(st.Options.Places, fmt.Sprintf("%s:%d:%d", r.file, at.Line, at.Column))
	}
	changed.Knobs, changed.Mutant = st.Options.settings(s), st.Options.mutant(s)
	inner.check(&changed)
	r.errs = append(r.errs, inner.errs...)
	return st
}

// choices reads a list of texts. The right one is followed by what the run must show:
//
//	choices:
//	  - Yes, until the network heals
//	  - No, never: stale-reads = 0
func (r *reader) choices(v *yaml.Node, st *Step, measures []Measure) {
	const example = `"No, never: stale-reads = 0"`
	for i, item := range r.items(v, "choices") {
		if item.Kind == yaml.MappingNode && len(item.Content) == 2 {
			if st.Right >= 0 {
				r.fail(item, "a second right choice: only one can say what the run must show")
			}
			st.Right = i
			proof := item.Content[1]
			item = item.Content[0]
			if proof.Kind != yaml.SequenceNode {
				proof = &yaml.Node{Content: []*yaml.Node{proof}}
			}
			for _, claim := range proof.Content {
				st.Proof = append(st.Proof, r.claim(claim, measures))
			}
		}
		var text string
		r.text(item, &text)
		st.Choices = append(st.Choices, text)
	}
	if len(st.Choices) < 2 || st.Right < 0 && len(r.errs) == 0 {
		r.fail(v, "expected two choices or more, and behind the right one what the run must show, such as %s", example)
	}
}

// claim reads a limit for a number of the run.
func (r *reader) claim(v *yaml.Node, measures []Measure) Objective {
	p := objectiveParser{text: []rune(v.Value), measures: measures}
	o := p.parse()
	if e := new(ObjectiveError); errors.As(p.err, &e) {
		r.fail(within(v, e.Column), "%v", p.err)
	}
	return o
}

// numbered reads a text with numbers of the run in braces.
func (r *reader) numbered(v *yaml.Node, measures []Measure) Text {
	var rest string
	r.text(v, &rest)
	var t Text
	for rest != "" {
		words, after, hasNumber := strings.Cut(rest, "{")
		t = append(t, part{words: words})
		if !hasNumber {
			break
		}
		var name string
		name, rest, _ = strings.Cut(after, "}")
		o, err := parseNumber(name, measures)
		if err != nil {
			r.fail(v, "{%s}: %v", name, err)
		}
		t = append(t, part{number: &o})
	}
	return t
}

// items returns the items of a list, which must not be empty.
func (r *reader) items(v *yaml.Node, what string) []*yaml.Node {
	if v.Kind != yaml.SequenceNode || len(v.Content) == 0 {
		r.fail(v, "%s is %s, expected a list", what, yamlfile.Describe(v))
		return nil
	}
	return v.Content
}

// required reports the fields that a mapping lacks.
func (r *reader) required(n *yaml.Node, what string, fields ...string) {
	for i := 0; i+1 < len(n.Content); i += 2 {
		fields = slices.DeleteFunc(fields, func(name string) bool { return name == n.Content[i].Value })
	}
	if n.Kind == yaml.MappingNode && len(fields) > 0 {
		r.fail(n, "%s lacks %s", what, strings.Join(fields, ", "))
	}
}
