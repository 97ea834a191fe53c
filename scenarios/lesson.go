package scenarios

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/orrery-sim/orrery/checker"
)

// Lesson teaches one thing with a few runs of its scenario. Each step asks before it shows.
type Lesson struct {
	Number   int // its place among the lessons
	Title    string
	Steps    []Step
	Remember string // the sentence to take home
}

// Step is a question that a run answers.
type Step struct {
	Story     string // what the reader must know to answer
	Ask       string
	Choices   []string
	Right     int         // the index of the right choice
	Proof     []Objective // what the run shows if that choice is right
	Answer    Text
	Why       Text
	Published string // a number from the literature to stand beside the answer, with its address, or ""

	Options Options // of the run, with its seed
}

// Text is a text with numbers of a run, such as "{lost-writes} writes are lost".
type Text []part

type part struct {
	words  string
	number *Objective // without a limit, or nil
}

// Shown is what a run says about a step.
type Shown struct {
	Answer string `json:"answer"`
	Number string `json:"number"` // the first number in Answer, or ""
	Why    string `json:"why,omitempty"`
	Failed string `json:"failed,omitempty"` // why the run does not prove the right choice, or ""
}

// Judge returns what a run with the options of the step shows.
func (s *Step) Judge(r *Report) Shown {
	n := r.numbers()
	shown := Shown{Answer: n.fill(s.Answer), Why: n.fill(s.Why)}
	if i := slices.IndexFunc(s.Answer, func(p part) bool { return p.number != nil }); i >= 0 {
		shown.Number = n.text(s.Answer[i].number)
	}
	for _, o := range s.Proof {
		if value, known := n.value(&o); !known || !o.met(value) {
			shown.Failed = fmt.Sprintf("%s: it was %s", o, n.text(&o))
			break
		}
	}
	return shown
}

// numbers finds the numbers of a run that a lesson names.
type numbers struct {
	report   *Report
	measures []Measure
}

// allOutages is a measure that only texts about single runs use. The longest outage says more about the mean run.
var allOutages = Measure{Name: "all-outages", Help: "time in which operations failed and none succeeded", Unit: UnitTime}

// numbers returns the measures of a run, and the verdicts of its checks.
func (r *Report) numbers() *numbers {
	n := &numbers{r, append(r.Totals(), r.Measures...)}
	outage := allOutages
	outage.Value = float64(r.Outage)
	n.measures = append(n.measures, outage)
	for _, c := range r.Checks {
		switch c.Verdict {
		case checker.OK, checker.NotTested:
			n.measures = append(n.measures, Measure{Name: c.Check, Value: verdictHolds})
		case checker.Violated:
			n.measures = append(n.measures, Measure{Name: c.Check, Value: verdictFails})
		}
	}
	return n
}

func (n *numbers) value(o *Objective) (value float64, known bool) {
	if o.measure.Name != "" {
		for _, m := range n.measures {
			if m.Name == o.measure.Name {
				return m.Value, true
			}
		}
		return 0, false
	}
	f := n.report.parts().fare(n.report.history.Ops, o.For, o.During)
	if f.length == 0 || len(f.ops) == 0 || o.unit() == UnitTime && len(f.latencies) == 0 {
		return 0, false
	}
	return f.value(o), true
}

func (n *numbers) text(o *Objective) string {
	value, known := n.value(o)
	switch {
	case !known:
		return "unknown"
	case value == 0 && o.unit() == UnitTime:
		return "0s" // reports show a dash
	}
	return o.text(value)
}

func (n *numbers) fill(t Text) string {
	var b strings.Builder
	for _, p := range t {
		if p.number != nil {
			p.words = n.text(p.number)
		}
		b.WriteString(p.words)
	}
	return b.String()
}

// parts divides a finished run at the times at which its faults began and ended.
func (r *Report) parts() stretches {
	var marks []mark
	for _, p := range r.Phases {
		if p.From > 0 || len(p.Faults) > 0 {
			marks = append(marks, mark{p.From, p.Faults})
		}
	}
	return divide(marks, cmp.Or(r.loadEnd, r.At))
}
