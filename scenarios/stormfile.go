package scenarios

import (
	"strings"
	"time"

	"go.yaml.in/yaml/v3"

	"github.com/orrery-sim/orrery/faults"
	"github.com/orrery-sim/orrery/internal/base/textfile/yamlfile"
)

// storm reads a storm. It leaves out a storm with errors.
func (r *reader) storm(v *yaml.Node, s *Scenario) {
	before := len(r.errs)
	storm := faults.DefaultStorm
	known := map[string]func(v *yaml.Node){
		"budget": func(v *yaml.Node) { r.budget(v, &storm.Budget) },
		"dense": func(v *yaml.Node) {
			if storm.Dense = v.Value == "true"; !storm.Dense && v.Value != "false" {
				r.fail(v, "%s, expected true or false", yamlfile.Describe(v))
			}
		},
		"vary":     func(v *yaml.Node) { r.vary(v, s) },
		"families": func(v *yaml.Node) { r.within("families", func() { r.texts(v, &storm.Families) }) },
		"roles":    func(v *yaml.Node) { r.within("roles", func() { r.texts(v, &storm.Roles) }) },
		"faults":   func(v *yaml.Node) { span(r, v, &storm.MinFaults, &storm.MaxFaults) },
		"for":      func(v *yaml.Node) { span(r, v, &storm.MinDuration, &storm.MaxDuration) },
	}
	r.fields(v, "a storm", r.noted("storm.", known))
	if v.Kind == yaml.MappingNode && r.places["storm.budget"] == nil {
		r.fail(v, `field "budget" is missing: what the system survives, such as {down: minority}`)
	}
	if vary := r.places["storm.vary"]; vary != nil && !storm.Dense {
		r.fail(vary, `only a dense storm varies the world: add "dense: true"`)
	}
	if len(r.errs) == before {
		s.Storm = &storm
	}
}

// vary reads the aspects of the world that the seed draws.
func (r *reader) vary(v *yaml.Node, s *Scenario) {
	var varied []string
	r.within("vary", func() { r.texts(v, &varied) })
	for i, name := range varied {
		if !contains(aspects, name) {
			r.fail(v.Content[i], "%v", unknown("part of a world", name, aspects))
		}
	}
	s.fixed = aspectsWhere(func(aspect string) bool { return !contains(varied, aspect) })
}

// noted wraps the functions so that they store the places of their fields.
func (r *reader) noted(prefix string, known map[string]func(v *yaml.Node)) map[string]func(v *yaml.Node) {
	for name, read := range known { // order-free: into a map
		known[name] = func(v *yaml.Node) {
			r.places[prefix+name] = v
			read(v)
		}
	}
	return known
}

// within reads a part of the current field.
func (r *reader) within(part string, read func()) {
	outer := r.field
	r.field += "." + part
	read()
	r.field = outer
}

func (r *reader) budget(v *yaml.Node, b *faults.Budget) {
	known := map[string]func(v *yaml.Node){}
	for _, f := range b.Fields() {
		known[f.Name] = func(v *yaml.Node) {
			if err := f.Set(v.Value); err != nil {
				r.fail(v, "%v", err)
			}
		}
	}
	r.fields(v, "a budget", r.noted("storm.budget.", known))
}

// span reads "1-12" or "200ms-4s", or one value for both.
func span[T int | time.Duration](r *reader, v *yaml.Node, least, most *T) {
	low, high, ok := strings.Cut(v.Value, "-")
	if !ok {
		high = low
	}
	for _, end := range []struct {
		text string
		into *T
	}{{low, least}, {high, most}} {
		before := len(r.errs)
		part := *v
		part.Value = strings.TrimSpace(end.text)
		if scan(r, &part, end.into); len(r.errs) > before {
			r.errs = r.errs[:before]
			example := "1-12"
			if _, isTime := any(*least).(time.Duration); isTime {
				example = "200ms-4s"
			}
			r.fail(v, "%s, expected a range such as %s", yamlfile.Describe(v), example)
			return
		}
	}
}
