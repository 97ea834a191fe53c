package course

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/sim"
)

// repair asks for settings with which all seeds pass, within a budget.
type repair struct {
	Goal, Text string
	Scenario   string
	Budget     int
	Choices    []choice
	Why        string // shown when it is solved
}

// choice is a setting. It begins at its first option.
type choice struct {
	Name    string
	Options []struct {
		Label string
		Cost  int
		Knobs scenarios.Values
	}
}

// Seeds is the number of seeds that must pass.
const Seeds = 20

// settings returns the knobs of some picks, and their cost.
func (r *repair) settings(picks []int) (knobs scenarios.Values, cost int) {
	knobs = scenarios.Values{}
	for i, c := range r.Choices {
		maps.Copy(knobs, c.Options[picks[i]].Knobs)
		cost += c.Options[picks[i]].Cost
	}
	return knobs, cost
}

func (c *Course) showRepair(ctx context.Context, v *View, ch *chapter, s State, partial func(*View)) error {
	r := &ch.Fix
	v.Title, v.Text = "Fix it: "+r.Goal, paragraphs(r.Text)
	picks := make([]int, len(r.Choices))
	for i := range min(len(picks), len(s.Picks)) {
		picks[i] = min(max(s.Picks[i], 0), len(r.Choices[i].Options)-1)
	}
	for i, choice := range r.Choices {
		row := Row{Line: Line{Text: choice.Name}}
		for j, option := range choice.Options {
			other := slices.Clone(picks)
			other[i] = j
			action := goTo(fmt.Sprintf("%s (%d)", option.Label, option.Cost), State{Chapter: ch.Name, Step: fixStep, Picks: other})
			action.Chosen = j == picks[i]
			row.Actions = append(row.Actions, action)
		}
		v.Rows = append(v.Rows, row)
	}
	knobs, cost := r.settings(picks)
	v.Seeds = make([]Mark, Seeds)
	if cost > r.Budget {
		v.say(Bad, "These settings cost %d, and your budget is %d.", cost, r.Budget)
		return nil
	}
	v.say("", "These settings cost %d of %d. The cost of each is in brackets.", cost, r.Budget)
	v.add(goTo(fmt.Sprintf("Run %d seeds", Seeds), State{Chapter: ch.Name, Step: fixStep, Picks: picks, Tested: true}))
	if !s.Tested {
		return nil
	}
	failed, err := c.trySeeds(ctx, v, r.Scenario, knobs, partial)
	switch {
	case err != nil:
		return err
	case failed == nil:
		v.say(Good, "All %d seeds pass. %s", Seeds, paragraphs(r.Why)[0])
		v.Earns, v.First = []string{ch.key(fixStep)}, len(v.Rows)
	default:
		failures := len(slices.DeleteFunc(slices.Clone(v.Seeds), func(m Mark) bool { return m == Good }))
		v.say(Bad, "%d of %d seeds fail. Seed %d: %s.", failures, Seeds, failed.Seed, failed.Reason)
		last := &v.Rows[len(v.Rows)-1]
		play := &Play{Name: ch.Name + "-fix", Text: r.Scenario, Seed: failed.Seed, Knobs: knobs}
		last.Actions = append(last.Actions, Action{Label: fmt.Sprintf("Open seed %d in the player", failed.Seed), Play: play})
	}
	return nil
}

// trySeeds marks each seed of the view, and returns the first run that is not ok.
func (c *Course) trySeeds(
	ctx context.Context, v *View, text string, knobs scenarios.Values, partial func(*View),
) (*scenarios.Report, error) {
	s, err := c.parse(text)
	if err != nil {
		return nil, err
	}
	var failed *scenarios.Report
	for i := range v.Seeds {
		unfinished := *v
		unfinished.Seeds = slices.Clone(v.Seeds)
		partial(&unfinished)
		report, err := scenarios.Execute(ctx, s, scenarios.Options{Seed: uint64(i + 1), Knobs: knobs})
		if err != nil {
			return nil, err
		}
		if v.Seeds[i] = Good; report.Outcome() != sim.OK {
			v.Seeds[i] = Bad
		}
		if v.Seeds[i] == Bad && failed == nil {
			failed = report
		}
	}
	return failed, nil
}
