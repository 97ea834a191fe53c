package story

import (
	"slices"
	"strings"

	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/sim/record"
)

// Timeline returns the faults and milestones of a recorded run as sentences.
func Timeline(run *record.Run, report *scenarios.Report) []scenarios.Sentence {
	d := &draft{run: run, report: report}
	begun := faultsOf(report, nil)
	var list []scenarios.Sentence
	for _, m := range report.Timeline {
		text := m.Who + " " + m.Text + "."
		if m.Fault != nil {
			i := slices.IndexFunc(begun, func(f *fault) bool { return f.Event == m.Event })
			switch {
			case m.Fault.Undo:
				text = "The fault ends: " + m.Fault.Text + "."
			case i >= 0:
				text = d.effect(begun[i])
			default:
				continue // it was skipped
			}
		}
		list = append(list, scenarios.Sentence{At: m.At, Event: m.Event, Text: text})
	}
	return list
}

// Outline returns at most six sentences of a [Timeline], for a run that has no story. It prefers the first sentence of each
// kind, such as the first crash and the first election.
func Outline(timeline []scenarios.Sentence) []scenarios.Sentence {
	var d draft
	seen := map[string]int{}
	for _, s := range timeline {
		const opening = 3 // words that give the kind
		all := words(scenarios.Alike(s.Text))
		kind := strings.Join(all[:min(len(all), opening)], " ")
		d.told = append(d.told, weighted{Sentence: s, weight: -seen[kind]})
		seen[kind]++
	}
	return d.best()
}
