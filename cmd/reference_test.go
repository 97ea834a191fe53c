package cmd

import (
	"fmt"
	"go/ast"
	"go/token"
	"go/types"
	"io"
	"path"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/orrery-sim/orrery/checker"
	"github.com/orrery-sim/orrery/cmd/internal/reference"
	"github.com/orrery-sim/orrery/faults"
	"github.com/orrery-sim/orrery/internal/dev/golden"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/sim"
)

// TestReference compares docs/reference and the glossary with the tables behind explain and --help. With -update, it rewrites the pages.
func TestReference(t *testing.T) {
	t.Setenv("COLUMNS", "")
	check := func(file, title string, write func(*manualPage)) {
		t.Run(path.Base(file), func(t *testing.T) {
			p := &manualPage{t: t}
			p.say("<!-- Written by go test ./cmd -run Reference -update. Do not edit. -->\n# %s", title)
			write(p)
			golden.Check(t, strings.TrimSuffix(p.text.String(), "\n"), "../docs/"+file+".md")
		})
	}
	index := "| page | in the terminal |\n|---|---|"
	for _, page := range []struct {
		file, title, command string
		write                func(*manualPage)
	}{
		{"scenario", "Scenario files", "explain scenario", (*manualPage).scenario},
		{"application", "Application files", "explain app", (*manualPage).application},
		{"program", "Program files", "explain program", func(p *manualPage) { p.described("program") }},
		{"faults", "Faults", "explain faults", (*manualPage).faults},
		{"storms", "Storms", "explain storms", (*manualPage).storms},
		{"checks", "Checks and models", "explain checks", (*manualPage).checks},
		{"systems", "Systems, knobs and mutants", "explain systems", (*manualPage).systems},
		{"commands", "Commands", "COMMAND --help", (*manualPage).commands},
		{"exit-codes", "Exit codes", "--help", (*manualPage).exitCodes},
		{"json", "JSON output", "COMMAND --json", (*manualPage).json},
	} {
		check("reference/"+page.file, page.title, page.write)
		index += fmt.Sprintf("\n| [%s](%s.md) | `orrery %s` |", page.title, page.file, page.command)
	}
	check("concepts/glossary", "Glossary", (*manualPage).glossary)
	check("reference/README", "Reference", func(p *manualPage) {
		p.say("These pages say the same as the command. [The index of the manual](../README.md#reference) has more tables.\n\n%s", index)
	})
}

func TestExplainFields(t *testing.T) {
	for term, want := range map[string]string{
		"scenario":      "workload.stages.to",
		"storm.budget":  "clock-drift",
		"workload.zipf": "skew of the keys",
		"settle":        "5s",
	} {
		if code, out, errs := orrery("explain", term); code != 0 || !strings.Contains(out, want) {
			t.Errorf("explain %s: exit code %d, expected 0 and %q in:\n%s%s", term, code, want, out, errs)
		}
	}
}

// parse reads the text of a scenario file.
func (p *manualPage) parse(text string) (*scenarios.Scenario, error) {
	return scenarios.Parse("a.yaml", []byte(text), func(name string) (*scenarios.System, []string) {
		s, _ := installed.systems.System(name) // nil if there is none
		return s, installed.systems.Names()
	})
}

func (p *manualPage) scenario() {
	const example = `scenario: lonely-leader
system: raft
workload: {kind: register, clients: 4}
faults:
  - at 5s for 5s: isolate leader
objectives: [p(95) < 1s for read during faults]
run: 20s`
	if _, err := p.parse(example); err != nil {
		p.t.Error(err)
	}
	p.say("A scenario is one YAML document, which `orrery run FILE` runs. Durations have a unit, as in `150ms` or `1m30s`.")
	p.verbatim(example)
	p.say("Instead of naming a [system](systems.md), it can describe an [application](application.md) or a [program](program.md).")
	p.say("[Faults](faults.md), [storms](storms.md) and [checks](checks.md) have pages of their own.")
	p.fields("")
	p.say("## objectives")
	p.verbatim("METRIC < LIMIT [for OPERATION, KEY or CLIENT] [during PART]")
	var metrics [][]string
	for _, m := range scenarios.Metrics {
		metrics = append(metrics, []string{m.Name, m.Help})
	}
	p.table("metric | meaning", metrics)
	p.say("The comparison can also be `<=`, `=`, `>=` or `>`.")
	p.say("A part of the run is `calm` (before the first fault), `faults`, `after`, or a range such as `5s-10s`.")
	p.say("## Kinds of workloads\n\nSome systems add their own.")
	p.topic("kind | operations", workloadTopic())
}

// fields adds the table of a mapping, and a section for each mapping in it.
func (p *manualPage) fields(path string) {
	var rows [][]string
	for _, f := range reference.Inside(path) {
		rows = append(rows, []string{f.Name(), f.Default, f.Help})
	}
	if path != "" && rows != nil {
		p.say("## %s", path)
	}
	p.table("field | default | meaning", rows)
	for _, f := range reference.Inside(path) {
		if f.Path != "storm" { // it has a page of its own
			p.fields(f.Path)
		}
	}
}

// described adds the manual of a system that scenario files describe. It must show each field of the system.
func (p *manualPage) described(name string, moreFields ...string) *scenarios.System {
	s, err := installed.systems.System(name)
	if err != nil {
		p.t.Fatal(err)
	}
	for _, field := range slices.Concat(s.Fields, moreFields) {
		if !strings.Contains(s.Doc, field+":") {
			p.t.Errorf("the parser accepts %q: show it in nodes/%s/doc.go", field+":", name)
		}
	}
	p.say("Such a file is a [scenario file](scenario.md) with more fields: `%s`.", strings.Join(s.Fields, "`, `"))
	p.doc(strings.Replace(s.Doc, "Package ", "The system ", 1))
	return s
}

// serviceKeys returns the keys of a service that are no settings, such as "is". The parser has a switch for them.
func (p *manualPage) serviceKeys() (keys []string) {
	for n := range ast.Preorder(p.source("../nodes/app/format.go")) {
		choice, ok := n.(*ast.SwitchStmt)
		if !ok || choice.Tag == nil || types.ExprString(choice.Tag) != "key.Value" {
			continue
		}
		for _, clause := range choice.Body.List {
			for _, value := range clause.(*ast.CaseClause).List {
				if text, ok := value.(*ast.BasicLit); ok && text.Kind == token.STRING {
					keys = append(keys, strings.Trim(text.Value, `"`))
				}
			}
		}
	}
	if keys == nil {
		p.t.Error("the parser of applications has no switch over the keys of a service")
	}
	return keys
}

// application takes all settings from the knobs of parsed files, so none can be missing.
func (p *manualPage) application() {
	app := p.described("app", p.serviceKeys()...)
	p.say("## Settings of a service\n\nWrite them in a service, or in `defaults`.")
	p.knobs(app.Knobs, "defaults.")

	const file = "scenario: a\nusers: {web.get: 1/s}\nkubernetes: {}\n" +
		"services: {web: {get: [1ms]}, db: {is: database}, store: {is: %s}}"
	knobs := func(kind string) []scenarios.Knob {
		s, err := p.parse(fmt.Sprintf(file, kind+map[string]string{"cache": ", of: db", "queue": ", to: web.get"}[kind]))
		if err != nil {
			p.t.Fatal(err)
		}
		return s.System.Knobs
	}
	p.say("## Settings of Kubernetes")
	p.knobs(knobs("database"), "kubernetes.")
	_, err := p.parse(fmt.Sprintf(file, "unknown"))
	_, kinds, _ := strings.Cut(fmt.Sprint(err), "expected one of ")
	for kind := range strings.SplitSeq(kinds, ", ") {
		p.store(kind, knobs(kind))
	}
}

// store adds the settings in which a store of an application differs from its system.
func (p *manualPage) store(kind string, knobs []scenarios.Knob) {
	const prefix = "services.store."
	name := kind
	if kind == "database" {
		name = "replica"
	}
	system, err := installed.systems.System(name)
	if err != nil {
		p.t.Fatal(err)
	}
	for _, own := range system.Knobs {
		if !slices.ContainsFunc(knobs, func(k scenarios.Knob) bool { return k.Name == prefix+own.Name }) {
			p.t.Errorf("a store with is: %s lacks the knob %s of its system", kind, own.Name)
		}
		knobs = slices.DeleteFunc(knobs, func(k scenarios.Knob) bool { return k.Name == prefix+own.Name && k.Default == own.Default })
	}
	p.say("## Settings with `is: %s`", kind)
	p.say("This store has [the knobs of the system `%s`](systems.md#%[1]s). These settings are new, or have other defaults:", name)
	p.knobs(knobs, prefix)
}

// knobs adds the table of the knobs whose names have a prefix.
func (p *manualPage) knobs(knobs []scenarios.Knob, prefix string) {
	var rows [][]string
	for _, k := range knobs {
		if name, ok := strings.CutPrefix(k.Name, prefix); ok {
			rows = append(rows, []string{name, k.Default, strings.TrimPrefix(k.Help, "store: ") + knobRange(&k)})
		}
	}
	p.table("knob | default | meaning", rows)
}

func (p *manualPage) faults() {
	p.say("A fault is a line such as `at 5s for 3s: crash leader`, in the field `faults` or after `--fault`.")
	p.sections("../faults/doc.go", "When a fault happens", "Storms")
	p.say("## Catalog")
	for _, e := range faults.Catalog {
		p.say("### %s\n\n`%s`, as in `%s`", e.Name, e.Syntax, e.Example)
		text := e.Doc
		if e.Undo != "" {
			text += " When the fault ends, " + e.Undo + "."
		}
		p.say("%s", plainMarkdown.Replace(text))
	}
}

func (p *manualPage) storms() {
	p.say("A storm draws a schedule of [faults](faults.md) from the seed. The faults never exceed its budget, even where they overlap.")
	p.verbatim("storm:\n  budget: {down: minority, power-loss: all, loss: 20%}")
	p.fields("storm")
	p.say("## Families")
	p.topic("family | faults", stormTopic())
}

func (p *manualPage) checks() {
	section := func(title string, checks []scenarios.Check) {
		var rows [][]string
		for _, c := range checks {
			rows = append(rows, []string{c.Name, c.Claim})
		}
		if rows != nil {
			p.say("## %s", title)
			p.table("check | claim", rows)
		}
	}
	p.say("The field `checks` of a scenario can name the checks of all systems, and those of the scenario's own system.")
	section("All systems", scenarios.Common)
	for _, s := range installed.systems {
		section(s.Name, s.Checks)
	}
	var ofHistories []scenarios.Check
	var inSessions []string
	for _, c := range historyChecks(checker.Model{}) {
		name, _, _ := strings.Cut(c.Name(), "(")
		if level, ok := strings.CutPrefix(name, "strong-session-"); ok {
			inSessions = append(inSessions, "`"+level+"`")
			continue
		}
		ofHistories = append(ofHistories, scenarios.Check{Name: name, Claim: c.Doc()})
	}
	section("Recorded histories: `orrery check --check NAME`", ofHistories)
	p.say("`strong-session-LEVEL` also respects the order of each client's transactions. The levels are %s.", strings.Join(inSessions, ", "))
	p.say("## Models\n\nA model says which answers are correct, for the check `linearizable`.")
	for _, m := range checker.Models {
		p.say("`%s`: %s", m.Name, plainMarkdown.Replace(m.Doc))
		var rows [][]string
		for _, op := range m.Operations {
			rows = append(rows, []string{op.Name, op.Doc})
		}
		p.table("operation | meaning", rows)
	}
}

func (p *manualPage) systems() {
	p.say("A knob is a setting (`--knob NAME=VALUE`). A mutant is an injected bug that a check must catch (`--mutant NAME`).")
	p.say("A label such as R8 names the promise that a mutant breaks. `orrery explain SYSTEM` lists these, and describes the protocol.")
	for _, s := range installed.systems {
		p.say("## %s\n\n`%[1]s`: %s", s.Name, plainMarkdown.Replace(s.Claim()))
		if names := s.ScenarioNames(); len(names) > 0 {
			p.verbatim(wrap("scenarios: "+strings.Join(names, ", "), screenWidth(), "  "))
		}
		if s.Name == "app" {
			p.say("Its knobs are [the settings of a service](application.md#settings-of-a-service), such as `defaults.tries`.")
		} else {
			p.knobs(s.Knobs, "")
		}
		var mutants, roles, commands, kinds [][]string
		for _, m := range s.Mutants {
			mutants = append(mutants, []string{m.Name, m.Breaks, m.Check, m.Scenario})
		}
		for _, r := range s.Roles {
			roles = append(roles, []string{r.Name, r.Help})
		}
		for _, c := range s.Commands {
			commands = append(commands, []string{"do " + c.Name, c.Help})
		}
		for _, k := range s.Kinds {
			kinds = append(kinds, []string{k.Name, k.Help})
		}
		p.table("mutant | bug | caught by | in scenario", mutants)
		p.table("role in faults | servers", roles)
		p.table("command in faults | meaning", commands)
		p.table("workload | operations", kinds)
	}
}

func (p *manualPage) commands() {
	code, out, errs := orrery("--help")
	if code != 0 {
		p.t.Errorf("--help: %s", errs)
	}
	p.verbatim(out)
	commands := slices.DeleteFunc(installed.command(io.Discard).Commands(), func(c *cobra.Command) bool { return c.Hidden })
	shared := sharedFlags(commands)
	p.say("## Shared flags")
	p.table("flag | meaning", shared)
	for _, c := range commands {
		var names []string
		c.Flags().VisitAll(func(f *pflag.Flag) {
			if !f.Hidden && containsRow(shared, flagRow(f)) {
				names = append(names, "`--"+f.Name+"`")
				f.Hidden = true
			}
		})
		var help strings.Builder
		c.SetOut(&help)
		installed.help(c, nil)
		p.say("## %s", c.Name())
		p.verbatim(help.String())
		if names != nil {
			p.say("[Shared flags](#shared-flags): %s.", strings.Join(names, ", "))
		}
	}
}

// sharedFlags returns the rows of help that at least three commands have.
func sharedFlags(commands []*cobra.Command) (shared [][]string) {
	users := map[string]int{}
	for _, c := range commands {
		c.Flags().VisitAll(func(f *pflag.Flag) {
			if f.Hidden || f.Name == "help" {
				return
			}
			row := flagRow(f)
			key := strings.Join(row, " ")
			users[key]++
			if users[key] == 3 {
				shared = append(shared, row)
			}
		})
	}
	slices.SortFunc(shared, slices.Compare)
	return shared
}

func containsRow(rows [][]string, row []string) bool {
	return slices.ContainsFunc(rows, func(other []string) bool { return slices.Equal(other, row) })
}

func (p *manualPage) exitCodes() {
	meanings := map[sim.Status]string{
		sim.OK:       "The run ended as its scenario expects, or the command did its work.",
		sim.Violated: "A check failed, or a run that should fail ended as ok.",
		sim.Unknown:  "No verdict, and no pass: the checks tested nothing or reached a limit, or the run was interrupted.",
		sim.Stuck:    "Clients wait for ever, time does not advance, or a process never yields.",
		sim.Crashed:  "Simulated code panicked, or Orrery itself did. The message says which.",
	}
	var rows [][]string
	for s := sim.OK; s <= sim.Crashed; s++ {
		rows = append(rows, []string{fmt.Sprint(s.ExitCode()), s.String(), meanings[s]})
	}
	rows = append(rows, []string{fmt.Sprint(failed), "error", "A flag or a file is wrong, or an output cannot be written."})
	p.table("code | name | meaning", rows)
	p.say("With `expect: violated` in its scenario, a violated run exits with 0.")
	p.say("A sweep exits with the code of its worst unexpected outcome. `--json` does not change the code.")
}
