//go:build !js

package cmd

import (
	"fmt"
	"slices"
	"strings"

	"github.com/orrery-sim/orrery/checker"
	"github.com/orrery-sim/orrery/cmd/internal/reference"
	"github.com/orrery-sim/orrery/faults"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/scenarios/workload"
)

// topic is a kind of things that can be explained, such as faults.
type topic struct {
	name, about string
	entries     []entry
}

// entry is one thing that can be explained. Several may have the same name: many systems
// have a knob called fsync.
type entry struct {
	name, line string
	explain    func(b *strings.Builder)
}

func (t *topic) add(name, line string, explain func(b *strings.Builder)) {
	t.entries = append(t.entries, entry{name, line, explain})
}

// topics returns everything that can be explained by name, except scenarios.
func (p program) topics() []topic {
	systems := topic{name: "systems", about: "what you can run"}
	mutants := topic{name: "mutants", about: "injected bugs that a check must catch (--mutant NAME)"}
	knobs := topic{name: "knobs", about: "settings of a system (--knob NAME=VALUE)"}
	for _, s := range p.systems {
		systems.add(s.Name, s.Claim(), func(b *strings.Builder) { explainSystem(b, s) })
		for _, m := range s.Mutants {
			mutants.add(m.Name, s.Name+": "+m.Breaks, func(b *strings.Builder) { p.explainMutant(b, s, &m) })
		}
		for _, k := range s.Knobs {
			knobs.add(k.Name, s.Name+": "+k.Help, func(b *strings.Builder) {
				fmt.Fprintf(b, "%s, a knob of %s: %s%s\ndefault: %s\n", k.Name, s.Name, k.Help, knobRange(&k), k.Default)
			})
		}
	}
	checks := topic{name: "checks", about: "what must hold in a run"}
	for _, c := range p.checks() {
		checks.add(c.Name, c.Claim, func(b *strings.Builder) { fmt.Fprintf(b, "%s, a check: %s\n", c.Name, c.Claim) })
	}
	return []topic{glossaryTopic(), systems, faultTopic(), stormTopic(), checks, workloadTopic(), modelTopic(), mutants, knobs, fieldTopic()}
}

const glossary = "glossary"

// glossaryTopic lists the words. Its entries have no function, because explain writes a definition before all other texts.
func glossaryTopic() topic {
	t := topic{name: glossary, about: "the words of reports and of the manual"}
	for _, w := range reference.Glossary {
		t.add(w.Name, w.Meaning, nil)
	}
	return t
}

func fieldTopic() topic {
	t := topic{name: "scenario", about: "the fields of a scenario file. The systems app and program add their own"}
	for _, f := range reference.Fields {
		t.add(f.Path, f.Summary(), func(b *strings.Builder) {
			fmt.Fprintln(b, wrap(f.Path+", a field of scenario files: "+f.Summary(), screenWidth(), ""))
			var rows [][]string
			for _, inner := range reference.Inside(f.Path) {
				rows = append(rows, []string{inner.Name(), inner.Summary()})
			}
			writeRows(b, rows)
		})
	}
	return t
}

func faultTopic() topic {
	t := topic{name: "faults", about: `what can break (--fault "at 5s for 3s: isolate leader")`}
	for _, e := range faults.Catalog {
		t.add(e.Name, e.Example, func(b *strings.Builder) {
			fmt.Fprintf(b, "%s\n\n%s\n", e.Syntax, e.Doc)
			if e.Undo != "" {
				fmt.Fprintf(b, "When it ends, %s.\n", e.Undo)
			}
			fmt.Fprintf(b, "\nexample: %s\n", e.Example)
		})
	}
	return t
}

func stormTopic() topic {
	t := topic{name: "storms", about: "random faults within a budget; \"dense: true\" aims and combines them. The seed chooses from these families"}
	for _, f := range faults.Families {
		line := f.Doc
		if f.Needs != "" {
			line += fmt.Sprintf(" (budget: %s)", f.Needs)
		}
		t.add(f.Name, line, func(b *strings.Builder) { fmt.Fprintf(b, "%s, a family of faults in storms: %s\n", f.Name, line) })
	}
	return t
}

func workloadTopic() topic {
	t := topic{name: "workloads", about: "what clients do"}
	for _, k := range workload.Kinds {
		t.add(k.Name, k.Help, func(b *strings.Builder) { fmt.Fprintf(b, "%s, a workload: %s\n", k.Name, k.Help) })
	}
	return t
}

func modelTopic() topic {
	t := topic{name: "models", about: "which answers are correct, for the check linearizable"}
	for _, m := range checker.Models {
		t.add(m.Name, m.Doc, func(b *strings.Builder) {
			fmt.Fprintf(b, "%s, a model: %s\n", m.Name, m.Doc)
			for _, op := range m.Operations {
				fmt.Fprintf(b, "  %-12s %s\n", op.Name, op.Doc)
			}
		})
	}
	return t
}

// checks lists the checks that all systems have, and then the checks of each system.
func (p program) checks() []scenarios.Check {
	list := slices.Clone(scenarios.Common)
	for _, s := range p.systems {
		list = append(list, s.Checks...)
	}
	return list
}

func (p program) explainMutant(b *strings.Builder, s *scenarios.System, m *scenarios.Mutant) {
	fmt.Fprintf(b, "%s, a mutant of %s: an injected bug that a check must catch\n  %s\n", m.Name, s.Name, m.Breaks)
	fmt.Fprintf(b, "  %s catches it: %s sweep %s/%s --mutant %s --seeds %d\n", m.Check, p.name, s.Name, m.Scenario, m.Name, m.Seeds)
}

// explainSystem writes a system's documentation, and then its parts.
// worldRows lists the values that dense storms draw, and the conditions of the promises.
func worldRows(s *scenarios.System) (rows [][]string) {
	add := func(name string, values any) {
		if list := strings.Fields(strings.Trim(fmt.Sprint(values), "[]")); len(list) > 0 {
			rows = append(rows, []string{name, strings.Join(slices.Compact(list), ", ")})
		}
	}
	add("nodes", s.Worlds.Nodes)
	add("latency", s.Worlds.Latencies)
	add("kind", s.Worlds.Workloads)
	for _, k := range s.Knobs {
		add(k.Name, k.Draw)
	}
	for _, p := range s.Worlds.Promises {
		rows = append(rows, []string{p.Check, "holds only if " + p.If})
	}
	return rows
}

func explainSystem(b *strings.Builder, s *scenarios.System) {
	doc := strings.TrimPrefix(strings.TrimSpace(s.Doc), "Package ")
	for line := range strings.Lines(doc) {
		if title, ok := strings.CutPrefix(line, "# "); ok {
			line = strings.ToUpper(title)
		}
		b.WriteString(strings.ReplaceAll(line, "\t", "  "))
	}
	b.WriteByte('\n')
	section := func(title string, rows [][]string) {
		if len(rows) > 0 {
			fmt.Fprintf(b, "\n%s\n\n", title)
			writeRows(b, rows)
		}
	}
	var checks, knobs, mutants, roles, commands, list [][]string
	for _, c := range slices.Concat(scenarios.Common, s.Checks) {
		checks = append(checks, []string{c.Name, c.Claim})
	}
	for _, k := range s.Knobs {
		knobs = append(knobs, []string{k.Name, k.Default, k.Help + knobRange(&k)})
	}
	for _, m := range s.Mutants {
		mutants = append(mutants, []string{m.Name, fmt.Sprintf("%s. Caught by %s in %s", m.Breaks, m.Check, m.Scenario)})
	}
	for _, r := range s.Roles {
		roles = append(roles, []string{r.Name, r.Help})
	}
	for _, c := range s.Commands {
		commands = append(commands, []string{c.Name, c.Help})
	}
	for _, name := range s.ScenarioNames() {
		if sc, err := s.Scenario(name); err == nil {
			list = append(list, []string{s.Name + "/" + name, sc.Shows + expectation(sc)})
		}
	}
	section("CHECKS", checks)
	section("WORLDS OF DENSE STORMS", worldRows(s))
	section("KNOBS (with their defaults)", knobs)
	section("MUTANTS (injected bugs that a check must catch)", mutants)
	section("ROLES (names for servers in faults)", roles)
	section("COMMANDS (of operators, as in \"at 5s: do add-member n4\")", commands)
	section("SCENARIOS", list)
}

// knobRange is the range of a knob in parentheses, behind its help.
func knobRange(k *scenarios.Knob) string {
	if text := k.Range(); text != "" {
		return " (" + text + ")"
	}
	return ""
}

func (p program) explainScenario(b *strings.Builder, s *scenarios.Scenario) {
	fmt.Fprintf(b, "%s\n%s\n\n", s.FullName(), s.Shows)
	row := func(name string, values ...string) {
		for _, v := range values {
			fmt.Fprintf(b, "%-9s %s\n", name, v)
			name = ""
		}
	}
	if len(s.Tags) > 0 {
		row("tags", strings.Join(s.Tags, ", "))
	}
	servers := "1 server"
	if s.Nodes != 1 {
		servers = fmt.Sprintf("%d servers", s.Nodes)
	}
	row("system", s.System.Name+", "+servers)
	var changed []string
	for _, k := range s.System.Knobs {
		if v, ok := s.Knobs[k.Name]; ok {
			changed = append(changed, k.Name+"="+v)
		}
	}
	if len(changed) > 0 {
		row("knobs", strings.Join(changed, " "))
	}
	row("workload", s.Workload.Summary())
	var lines []string
	for _, f := range s.Faults {
		lines = append(lines, f.String())
	}
	row("faults", lines...)
	if s.Storm != nil {
		row("storm", s.Storm.String())
	}
	row("checks", wrap(strings.Join(s.Checks, ", "), screenWidth()-10, strings.Repeat(" ", 10)))
	row("lasts", fmt.Sprintf("%v, then %v without faults", s.Run, s.Settle))
	row("expected", s.Expect.String())
	if s.Published != nil {
		row("source", s.Published.Source)
	}
	fmt.Fprintf(b, "\nTo run it: %s run %s\n", p.name, s.Argument())
}
