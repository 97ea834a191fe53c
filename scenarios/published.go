package scenarios

import (
	"slices"
	"strings"
	"time"

	"go.yaml.in/yaml/v3"

	"github.com/orrery-sim/orrery/internal/base/textfile/yamlfile"
)

// Published compares a scenario with an outage or an experiment that others have described. The scenario is a
// model of the pattern behind it, not of their system.
type Published struct {
	Incident string // what happened, as a title
	Year     int
	Source   string        // the address of the description
	Kind     string        // how its authors got their numbers, one of publishedKinds
	Fitted   string        // which settings were chosen to meet which number, in a sentence
	Cure     string        // the name of a scenario with the same fault that does no harm, or ""
	Second   time.Duration // how long a second of the run stands for
	Numbers  []Number
}

// publishedKinds say how far to trust a source.
var publishedKinds = []string{"measured", "idealised", "told"}

// Number is a published number, and where to find it in a run.
type Number struct {
	Means     string // in words
	Value     float64
	Low, High float64 // the values that agree with it
	Fitted    bool    // some setting was chosen to meet it, so it proves nothing

	of     Objective // without a limit
	second time.Duration
}

// Of returns the number of a run, or false if the run does not have it.
func (n *Number) Of(r *Report) (value float64, known bool) {
	value, known = r.numbers().value(&n.of)
	if n.of.unit() == UnitTime {
		value = float64(value * n.second.Seconds())
	}
	return value, known
}

// Agrees reports whether a measured value is close enough to the published one.
func (n *Number) Agrees(value float64) bool { return n.Low <= value && value <= n.High }

// Text returns a value for people, such as 2h47m or 56%.
func (n *Number) Text(value float64) string {
	d := time.Duration(value)
	switch {
	case n.of.unit() != UnitTime:
		return n.of.text(value)
	case d == 0:
		return "0s"
	case d < time.Minute:
		return short(d)
	case d < time.Hour:
		return durationText(d.Round(time.Second))
	}
	return durationText(d.Round(time.Minute))
}

// published reads the numbers of others about a valid scenario.
func (r *reader) published(v *yaml.Node, s *Scenario) *Published {
	p := &Published{Second: time.Second}
	numbers := &yaml.Node{}
	r.fields(v, "published", map[string]func(v *yaml.Node){
		"incident": func(v *yaml.Node) { r.text(v, &p.Incident) },
		"year":     func(v *yaml.Node) { scan(r, v, &p.Year) },
		"source":   func(v *yaml.Node) { r.text(v, &p.Source) },
		"kind": func(v *yaml.Node) {
			if r.text(v, &p.Kind); !slices.Contains(publishedKinds, p.Kind) {
				r.fail(v, "%v", unknown("kind of source", p.Kind, publishedKinds))
			}
		},
		"fitted": func(v *yaml.Node) { r.text(v, &p.Fitted) },
		"cure":   func(v *yaml.Node) { r.text(v, &p.Cure) },
		"second": func(v *yaml.Node) {
			if scan(r, v, &p.Second); p.Second <= 0 {
				r.fail(v, "%s, expected how long a second of the run stands for, such as 1m", yamlfile.Describe(v))
			}
		},
		"numbers": func(v *yaml.Node) { numbers = v },
	})
	r.required(v, "published", "incident", "year", "source", "kind", "fitted", "numbers")
	if numbers.Line == 0 {
		return p
	}
	measures := slices.DeleteFunc(s.measures(), func(m Measure) bool { return m.Unit == unitVerdict })
	for _, item := range r.items(numbers, "numbers") {
		p.Numbers = append(p.Numbers, r.number(item, measures, p.Second))
	}
	return p
}

// number reads one published number.
func (r *reader) number(v *yaml.Node, measures []Measure, second time.Duration) Number {
	n, before := Number{second: second}, len(r.errs)
	value, band := &yaml.Node{}, &yaml.Node{}
	r.fields(v, "a number", map[string]func(v *yaml.Node){
		"means": func(v *yaml.Node) { r.text(v, &n.Means) },
		"of": func(v *yaml.Node) {
			var err error
			if n.of, err = parseNumber(v.Value, measures); err != nil {
				r.fail(v, "%v", err)
			}
		},
		"value": func(v *yaml.Node) { value = v },
		"band":  func(v *yaml.Node) { band = v },
		"fitted": func(v *yaml.Node) {
			if n.Fitted = v.Value == "true"; !n.Fitted && v.Value != "false" {
				r.fail(v, "%s, expected true or false", yamlfile.Describe(v))
			}
		},
	})
	r.required(v, "a number", "means", "of", "value", "band")
	if len(r.errs) > before {
		return n
	}
	n.Value = r.bound(value, value.Value, &n.of)
	low, high, isRange := strings.Cut(band.Value, "-")
	if !isRange {
		r.fail(band, "%s, expected two values with a - between them, such as %[2]s-%[2]s", yamlfile.Describe(band), value.Value)
		return n
	}
	n.Low, n.High = r.bound(band, low, &n.of), r.bound(band, high, &n.of)
	if !n.Agrees(n.Value) && len(r.errs) == before {
		r.fail(band, "the band %s does not contain the value %s", band.Value, value.Value)
	}
	return n
}

// bound reads a value in the unit of a number.
func (r *reader) bound(v *yaml.Node, text string, of *Objective) float64 {
	p := objectiveParser{}
	value := p.bound(of, text, 0)
	if p.err != nil {
		r.fail(v, "%v", p.err)
	}
	return value
}
