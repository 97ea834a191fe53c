package tui

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"

	"github.com/orrery-sim/orrery/internal/view/scene"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/tui/screen"
)

// settings offers to change the settings of one service, or else all settings with the seed and the mutant.
// The setting that probably matters most comes first, then the stated ones.
func (m *Model) settings(service string) {
	script := m.run().Script()
	all, err := scene.Settings(script.Base(), script.Options())
	if err != nil {
		m.Fail(err)
		return
	}
	best, _ := scene.WorthComparing(all, m.run().Tape().Scene())
	title, list := "settings", m.seedAndMutant()
	isOwn := func(x scene.Setting) bool { return x.Service == service }
	if service != "" && slices.ContainsFunc(all, isOwn) {
		title, list = "settings of "+service, nil
		all = slices.DeleteFunc(all, func(x scene.Setting) bool { return !isOwn(x) })
	}
	rank := func(x scene.Setting) int {
		return slices.Index([]bool{x.Name == best.Name, x.Stated, x.Common, x.Service == "", true}, true)
	}
	slices.SortStableFunc(all, func(a, b scene.Setting) int { return rank(a) - rank(b) })
	for _, x := range all {
		name := x.Name
		if service != "" && isOwn(x) {
			name = x.Label
		}
		list = append(list, screen.Command{Name: name + " = " + x.Value, Help: x.Help, Do: func() { m.turn(x) }})
	}
	m.Choose(title, list)
}

func (m *Model) seedAndMutant() []screen.Command {
	script := m.run().Script()
	seed := strconv.FormatUint(script.Seed, 10)
	list := []screen.Command{{Name: "seed = " + seed, Help: "determines everything random in the run", Do: func() {
		m.Ask("seed", seed, "a whole number", func(text string) error {
			_, err := strconv.ParseUint(text, 10, 64)
			if err != nil {
				return fmt.Errorf("seed %q: expected a whole number from 0 to 18446744073709551615", text)
			}
			return nil
		}, func(text string) {
			script.Seed, _ = strconv.ParseUint(text, 10, 64) // checked above
			m.Change(script, "seed "+text)
		})
	}}}
	if len(script.Scenario.System.Mutants) > 0 {
		mutant := cmp.Or(script.Mutant, script.Scenario.Mutant, scenarios.NoMutant)
		list = append(list, screen.Command{Name: "mutant = " + mutant, Help: "an injected bug that a check must catch", Do: m.mutants})
	}
	return list
}

// mutants lists the mutants of the system.
func (m *Model) mutants() {
	script := m.run().Script()
	change := func(name string) func() {
		return func() {
			script.Mutant = name
			m.Change(script, "mutant "+name)
		}
	}
	list := []screen.Command{{Name: scenarios.NoMutant, Help: "the system as it should be", Do: change(scenarios.NoMutant)}}
	for _, u := range script.Scenario.System.Mutants {
		list = append(list, screen.Command{Name: u.Name, Help: "breaks: " + u.Breaks, Do: change(u.Name)})
	}
	m.Choose("mutant", list)
}

// turn offers values for a setting, and takes one that is typed. The present value is selected.
func (m *Model) turn(x scene.Setting) {
	set := func(value string) screen.Command {
		if value == x.Value {
			return screen.Command{Name: value, Help: "the present value", Do: func() {}}
		}
		return screen.Command{Name: value, Do: func() { m.Change(m.run().Script().Turn(x.Name, value), x.Name+"="+value) }}
	}
	d := &dialog{title: x.Name, text: x.Help, line: &input{}, hint: "search"}
	for _, value := range x.Choices {
		d.entries = append(d.entries, set(value))
	}
	if !x.Closed {
		d.hint, d.literal = "choose, or type another value", true
		d.typed = func(text string) (screen.Command, error) {
			script := m.run().Script().Turn(x.Name, text)
			_, err := script.Base().Settings(script.Options())
			return set(text), err
		}
	}
	m.show(d)
	d.list.Selected = slices.Index(x.Choices, x.Value)
}
