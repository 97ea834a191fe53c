package scenarios

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/orrery-sim/orrery/internal/base/suggest"
)

// ObjectiveError is an error in the text of an objective, with its place.
type ObjectiveError struct {
	Column int // in characters, from 0
	Text   string
}

// Error returns the text.
func (e *ObjectiveError) Error() string { return e.Text }

// ParseObjective reads an objective. The error is an [ObjectiveError].
func ParseObjective(text string) (Objective, error) {
	p := objectiveParser{text: []rune(text)}
	o := p.parse()
	if p.err != nil {
		return Objective{}, p.err
	}
	return o, nil
}

// parseNumber reads the name of a number of a run, such as lost-writes or "failed during faults".
func parseNumber(text string, measures []Measure) (Objective, error) {
	p := objectiveParser{text: []rune(text), measures: measures, bare: true}
	return p.parse(), p.err
}

// objectiveParser reads from left to right and keeps the first error.
type objectiveParser struct {
	text     []rune
	at       int
	err      error
	measures []Measure // which can have a limit besides Metrics
	bare     bool      // the text names a number without a limit
}

func (p *objectiveParser) fail(at int, format string, args ...any) {
	if p.err == nil {
		p.err = &ObjectiveError{at, fmt.Sprintf(format, args...)}
	}
}

// word skips blanks and returns the next runes that satisfy is, with their position.
func (p *objectiveParser) word(is func(c rune) bool) (word string, begin int) {
	for p.at < len(p.text) && p.text[p.at] == ' ' {
		p.at++
	}
	begin = p.at
	for p.at < len(p.text) && is(p.text[p.at]) {
		p.at++
	}
	return string(p.text[begin:p.at]), begin
}

func among(runes string) func(c rune) bool {
	return func(c rune) bool { return strings.ContainsRune(runes, c) }
}

func notAmong(runes string) func(c rune) bool {
	return func(c rune) bool { return !strings.ContainsRune(runes, c) }
}

func (p *objectiveParser) parse() Objective {
	var o Objective
	var at int
	o.Metric, at = p.word(notAmong(" (<>="))
	var names []string
	for _, m := range Metrics {
		names = append(names, m.Name)
	}
	for _, m := range p.measures {
		names = append(names, m.Name)
		if m.Name == o.Metric {
			o.measure = Measure{Name: m.Name, Unit: m.Unit}
		}
	}
	if !slices.Contains(names, o.Metric) {
		p.fail(at, "%v", unknown("metric", o.Metric, names))
		return o
	}
	if o.Metric == "p" {
		o.Percent = p.percent()
	}
	if !p.bare {
		p.limit(&o)
	}
	if o.measure.Name != "" {
		if rest, at := p.word(notAmong("")); rest != "" {
			p.fail(at, "%q, expected nothing more: %s is about the whole run", rest, o.Metric)
		}
		return o
	}
	word, at := p.word(notAmong(" "))
	if word == "for" {
		if o.For, at = p.word(notAmong(" ")); o.For == "" {
			p.fail(at, "expected the name of an operation, a key or a client after for")
		}
		word, at = p.word(notAmong(" "))
	}
	if word == "during" {
		o.During = p.part()
	} else if word != "" {
		p.fail(at, "%q, expected nothing more, or during and a part of the run%s", word, suggest.Hint(word, []string{"for", "during"}))
	}
	if rest, at := p.word(notAmong("")); rest != "" {
		p.fail(at, "%q, expected nothing more", rest)
	}
	return o
}

// limit reads "< 500ms", or "holds" behind the name of a check.
func (p *objectiveParser) limit(o *Objective) {
	var at int
	if o.unit() == unitVerdict {
		o.Comparison, at = p.word(notAmong(" "))
		if o.Bound = float64(slices.Index(verdictWords, o.Comparison)); o.Bound < 0 {
			p.fail(at, "%q, expected holds or fails behind the check %s", o.Comparison, o.Metric)
		}
		return
	}
	o.Comparison, at = p.word(among("<>="))
	if !slices.Contains(comparisons, o.Comparison) {
		p.fail(at, "%q, expected one of %s behind %s", o.Comparison, strings.Join(comparisons, ", "), o.measured())
	}
	value, at := p.word(notAmong(" "))
	if p.err == nil {
		o.Bound = p.bound(o, value, at)
	}
}

// percent reads "(95)".
func (p *objectiveParser) percent() float64 {
	_, at := p.word(among("("))
	number, _ := p.word(notAmong(" )<>="))
	closing, _ := p.word(among(")"))
	n, err := strconv.ParseFloat(number, 64)
	if err != nil || closing != ")" || !(n > 0 && n <= 100) {
		p.fail(at, "%q, expected a percentile above 0 and up to 100, such as p(95)", "p("+number+closing)
	}
	return n
}

func (p *objectiveParser) bound(o *Objective, value string, at int) float64 {
	var n float64
	var err error
	expected := "a number such as 100"
	if o.unit() == unitRate {
		expected = "operations per second, such as 100"
	}
	switch o.unit() {
	case UnitTime:
		var d time.Duration
		d, err = time.ParseDuration(value)
		n, expected = float64(d), "a duration such as 500ms"
	case UnitShare:
		number, percent := strings.CutSuffix(value, "%")
		n, err = strconv.ParseFloat(number, 64)
		if percent {
			n /= 100
		}
		expected = "a share such as 0.01 or 1%"
		if !(n <= 1) {
			p.fail(at, "%q, expected %s", value, expected)
		}
	default:
		n, err = strconv.ParseFloat(value, 64)
	}
	if err != nil || !(n >= 0 && n <= float64(longest)) {
		p.fail(at, "%q, expected %s", value, expected)
	}
	return n
}

func (p *objectiveParser) part() Part {
	word, at := p.word(notAmong(" "))
	if slices.Contains(partNames, word) {
		return Part{Name: word}
	}
	from, to, isRange := strings.Cut(word, "-")
	if !isRange {
		p.fail(at, "%v, or times such as 5s-10s", unknown("part of the run", word, partNames))
		return Part{}
	}
	begin, err := time.ParseDuration(from)
	end, err2 := time.ParseDuration(to)
	if err != nil || err2 != nil || begin < 0 || end <= begin {
		p.fail(at, "%q, expected two times of the run, the first before the second, such as 5s-10s", word)
	}
	return Part{From: begin, To: end}
}
