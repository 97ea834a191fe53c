package museum

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/orrery-sim/orrery/faults"
	"github.com/orrery-sim/orrery/scenarios"
)

// experiment is a changed scenario that shows whether numbers follow from an input.
type experiment struct {
	input    string
	scenario *scenarios.Scenario
	follows  func(n *scenarios.Number, before, after float64) bool
	optional bool // the system may refuse the change
}

// markGiven takes the verdict Predicted from the numbers that follow from an input.
func (r *Replay) markGiven(s *scenarios.Scenario, runs Sweep) error {
	for _, e := range experiments(s) {
		if !r.predicts() {
			break
		}
		measured, err := spreads(e.scenario, s.Published.Numbers, runs)
		if err != nil && (!e.optional || errors.Is(err, context.Canceled)) {
			return fmt.Errorf("%s, with a change of %s: %w", s.FullName(), e.input, err)
		}
		for i, m := range measured {
			if n := &r.Numbers[i]; n.Verdict == Predicted && m != nil && e.follows(n.Number, n.Measured.Median, m.Median) {
				n.Verdict, n.Input = Given, e.input
			}
		}
	}
	return nil
}

// halves reports whether at least half of a number is proportional to an input that was halved. A number that falls much
// further has passed a threshold, and that is the work of the model.
func halves(_ *scenarios.Number, before, after float64) bool {
	return before > 0 && after >= float64(0.35*before) && after <= float64(0.75*before)
}

// staysTotal reports whether a share is 100% in both runs.
func staysTotal(n *scenarios.Number, before, after float64) bool {
	return n.Text(1) == "100%" && min(before, after) >= 0.99
}

// experiments returns the changes that are tried: one input at a time is halved, and the run ends with its faults.
func experiments(s *scenarios.Scenario) []experiment {
	shorter, early := unjudged(s), unjudged(s)
	early.Run = 0
	for i, f := range s.Faults {
		w := &shorter.Faults[i].When
		w.At, w.For, w.Every = w.At/2, w.For/2, w.Every/2
		early.Run = max(early.Run, f.At+f.For)
		if f.Every > 0 || f.After != (faults.Condition{}) {
			early.Run = s.Run // its end is not known
		}
	}
	followsTimes := func(n *scenarios.Number, before, after float64) bool {
		lastsAsLong := func(f faults.Fault) bool { return f.For > 0 && n.Agrees(float64(f.For)*s.Published.Second.Seconds()) }
		return halves(n, before, after) || after < before && slices.ContainsFunc(s.Faults, lastsAsLong)
	}
	list := []experiment{{"the times of the faults", shorter, followsTimes, false}}
	if early.Run > 0 && early.Run < s.Run {
		list = append(list, experiment{"faults that let everything fail", early, staysTotal, true})
	}
	for i, f := range s.Faults {
		if step, err := faults.ParseStep(halved(f.Step.String())); err == nil && step.String() != f.Step.String() {
			weaker := unjudged(s)
			weaker.Faults[i].Step = step
			list = append(list, experiment{"the fault " + f.Step.String(), weaker, halves, true})
		}
	}
	for _, name := range slices.Sorted(maps.Keys(s.Knobs)) {
		if half := halved(s.Knobs[name]); half != s.Knobs[name] {
			turned := unjudged(s)
			turned.Knobs = maps.Clone(s.Knobs)
			turned.Knobs[name] = half
			list = append(list, experiment{"the knob " + name, turned, halves, true})
		}
	}
	return list
}

// unjudged returns a copy of a scenario without its checks, which can refer to the faults.
func unjudged(s *scenarios.Scenario) *scenarios.Scenario {
	c := *s
	c.Faults = slices.Clone(s.Faults)
	c.Objectives, c.Checks, c.Check = nil, nil, ""
	return &c
}

var word = regexp.MustCompile(`\S+`)

// halved halves the durations and percentages in a text.
func halved(text string) string {
	return word.ReplaceAllStringFunc(text, func(word string) string {
		if d, err := time.ParseDuration(word); err == nil && d > 0 {
			return (d / 2).String()
		}
		digits, isShare := strings.CutSuffix(word, "%")
		if share, err := strconv.ParseFloat(digits, 64); err == nil && isShare {
			return strconv.FormatFloat(share/2, 'f', -1, 64) + "%"
		}
		return word
	})
}
