//go:build !js

package cmd

import (
	"encoding/json"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/orrery-sim/orrery/cmd/internal/reference"
	"github.com/orrery-sim/orrery/faults"
	"github.com/orrery-sim/orrery/internal/base/suggest"
	"github.com/orrery-sim/orrery/scenarios"
)

func (p program) explainCommand() *cobra.Command {
	return &cobra.Command{
		Use:   "explain [TERM]",
		Short: "explain a system, scenario, fault, check, or any term",
		Long: `Explain a word of the glossary, or a system, scenario, fault, check, knob, mutant, workload, model, or field
of a scenario file. For any other term, list the scenarios that show it. Without a term, list everything that has an explanation.`,
		Example: p.examples(
			example{"explain dense", "what a word means"},
			example{"explain raft", "what a system promises and survives"},
			example{"explain isolate", "what a fault does"},
			example{"explain scenario", "the fields of a scenario file"},
			example{"explain thundering herd", "scenarios that show it"},
		),
		ValidArgsFunction: func(*cobra.Command, []string, string) ([]string, cobra.ShellCompDirective) {
			return p.terms(), cobra.ShellCompDirectiveNoFileComp
		},
		RunE: func(c *cobra.Command, args []string) error {
			var b strings.Builder
			if err := p.explain(&b, strings.Join(args, " ")); err != nil {
				return err
			}
			_, err := io.WriteString(c.OutOrStdout(), b.String())
			return err
		},
	}
}

// terms lists everything that explain knows by name.
func (p program) terms() []string {
	var names []string
	for _, t := range p.topics() {
		names = append(names, t.name)
		for _, e := range t.entries {
			names = append(names, e.name)
		}
	}
	names = append(names, p.tags()...)
	slices.Sort(names)
	return slices.Compact(names)
}

// explain writes the definition of a term, all other help texts about it, and the scenarios that show it.
func (p program) explain(b *strings.Builder, term string) error {
	topics := p.topics()
	if term == "" {
		p.writeTopics(b, topics)
		return nil
	}
	word, isWord := reference.Define(term)
	isTopic := slices.ContainsFunc(topics, func(t topic) bool { return strings.EqualFold(t.name, term) })
	if isWord && (!isTopic || strings.EqualFold(word.Name, term)) { // a topic such as faults has a heading of its own
		fmt.Fprintf(b, "%s\nThe manual says more: docs/%s\n", wrap(word.Name+": "+word.Meaning, screenWidth(), ""), word.Page)
	}
	return p.explainName(b, topics, term)
}

// explainName adds all help texts about the things with a name. It is an error if b is still empty then.
func (p program) explainName(b *strings.Builder, topics []topic, term string) error {
	start := b.Len()
	if s, err := p.systems.Load(term); err == nil {
		separate(b)
		p.explainScenario(b, s)
		return nil
	}
	for _, t := range topics {
		if strings.EqualFold(t.name, term) {
			separate(b)
			writeTopic(b, &t)
			return nil
		}
		if t.name == glossary {
			continue // explain has written the definition
		}
		for _, e := range t.entries {
			if strings.EqualFold(e.name, term) || t.name == "faults" && slices.Contains(faults.NamesFor(term), e.name) {
				separate(b)
				e.explain(b)
			}
		}
	}
	if s, _ := p.systems.System(strings.ToLower(term)); slices.Contains(p.systems, s) {
		return nil // its scenarios are listed already
	} else if s != nil { // another system has replaced it
		separate(b)
		explainSystem(b, s)
	}
	found, err := p.search(term)
	if err != nil {
		return err
	}
	if b.Len() > 0 { // then only those that name it as their topic
		found = slices.DeleteFunc(found, func(s *scenarios.Scenario) bool {
			return !slices.ContainsFunc(s.Tags, func(tag string) bool { return strings.Contains(strings.ToLower(tag), strings.ToLower(term)) })
		})
	}
	if len(found) > 0 {
		const most = 12
		separate(b)
		fmt.Fprintf(b, "Scenarios about %s\n\n", term)
		writeSystems(b, found[:min(len(found), most)])
		if more := len(found) - most; more > 0 {
			fmt.Fprintf(b, "... and %d more: %s list %s\n", more, p.name, term)
		}
	}
	for _, s := range p.systems { // a field of a scenario file, such as maelstrom
		if b.Len() == start && slices.Contains(s.Fields, term) {
			return p.explainName(b, topics, s.Name)
		}
	}
	if b.Len() == 0 {
		return fmt.Errorf("nothing is called %q%s\nhint: orrery explain lists all terms", term, suggest.Hint(term, p.terms()))
	}
	return nil
}

func separate(b *strings.Builder) {
	if b.Len() > 0 {
		b.WriteByte('\n')
	}
}

// writeTopics lists all topics, with as many of their entries as fit into a few lines.
func (p program) writeTopics(b *strings.Builder, topics []topic) {
	for _, t := range topics {
		var names []string
		for _, e := range t.entries {
			if !slices.Contains(names, e.name) {
				names = append(names, e.name)
			}
		}
		const most = 12
		if more := len(names) - most; more > 0 {
			names = append(names[:most], fmt.Sprintf("and %d more", more))
		}
		const indent = "             "
		fmt.Fprintf(b, "%-11s  %s\n%s%s\n", t.name, t.about, indent, wrap(strings.Join(names, ", "), screenWidth()-len(indent), indent))
	}
	fmt.Fprintf(b, "\n%s\n", p.examples(
		example{"explain dense", "what a word means"},
		example{"explain faults", "all faults"},
		example{"explain raft/minority-leader", "a scenario"},
		example{"explain split brain", "scenarios that show it"},
	))
}

// writeTopic lists the entries of a topic, a line each.
func writeTopic(b *strings.Builder, t *topic) {
	fmt.Fprintf(b, "%s: %s.\n\n", strings.ToUpper(t.name[:1])+t.name[1:], t.about)
	var rows [][]string
	for _, e := range t.entries {
		rows = append(rows, []string{e.name, e.line})
	}
	writeRows(b, rows)
}

// writeJSON writes a value as indented JSON.
func writeJSON(out io.Writer, value any) error {
	e := json.NewEncoder(out)
	e.SetIndent("", "  ")
	return e.Encode(value)
}

// writeRows writes a table. The last column is wrapped to the width of the screen.
func writeRows(b *strings.Builder, rows [][]string) {
	if len(rows) == 0 {
		return
	}
	last := len(rows[0]) - 1
	widths := make([]int, last)
	for _, row := range rows {
		for i := range widths {
			widths[i] = max(widths[i], len(row[i]))
		}
	}
	for _, row := range rows {
		line := "  "
		for i, w := range widths {
			line += fmt.Sprintf("%-*s  ", w, row[i])
		}
		const least = 30
		room := max(screenWidth()-len(line), least)
		fmt.Fprintf(b, "%s%s\n", line, wrap(row[last], room, strings.Repeat(" ", len(line))))
	}
}
