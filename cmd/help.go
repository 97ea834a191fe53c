//go:build !js

package cmd

import (
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/orrery-sim/orrery/internal/base/words"
	"github.com/orrery-sim/orrery/scenarios"
)

// commandGroups is how help lists the commands.
var commandGroups = []struct {
	title string
	names []string
}{
	{"Find a bug, and prove its fix", []string{"run", "sweep", "shrink", "prove"}},
	{"Bring your own", []string{"new", "import", "vet", "check"}},
	{"Find the cause of a failure", []string{"tui", "trace", "odds"}},
	{"Run experiments", []string{"compare", "crashpoints", "risks", "alerts", "incidents"}},
	{"Look things up", []string{"list", "explain", "examples"}},
	{"Learn and teach", []string{"course", "lesson", "lab", "museum", "site"}},
	{"Other", []string{"completion", "version"}},
}

const groupAnnotation = "group"

// flagGroup puts the flags that register defines under a heading of their own in the help.
func flagGroup(c *cobra.Command, title string, register func(f *pflag.FlagSet)) {
	group := pflag.NewFlagSet(title, pflag.ContinueOnError)
	group.SortFlags = false
	register(group)
	group.VisitAll(func(f *pflag.Flag) { f.Annotations = map[string][]string{groupAnnotation: {title}} })
	c.Flags().AddFlagSet(group)
}

// help prints what a command does, how it is used, its subcommands, flags and examples.
func (p program) help(c *cobra.Command, _ []string) {
	var b strings.Builder
	text := c.Long
	if text == "" {
		text = strings.ToUpper(c.Short[:1]) + c.Short[1:] + "."
	}
	usage := c.UseLine()
	if !c.HasParent() {
		usage = p.name + " [COMMAND]"
	}
	fmt.Fprintf(&b, "%s\n\nUsage: %s\n", paragraphs(text), usage)
	if c.HasParent() {
		writeFlags(&b, c)
	} else {
		writeCommands(&b, c)
	}
	if c.Example != "" {
		fmt.Fprintf(&b, "\nExamples\n%s\n", c.Example)
	}
	if !c.HasParent() {
		fmt.Fprintf(&b, "\n%s COMMAND --help explains a command.\n"+
			"Exit codes: 0 as expected, 1 violated, 2 unknown, 3 stuck, 4 crashed, 64 error.\n", p.name)
	}
	fmt.Fprint(c.OutOrStdout(), b.String())
}

func writeCommands(b *strings.Builder, root *cobra.Command) {
	for _, g := range commandGroups {
		fmt.Fprintf(b, "\n%s\n", g.title)
		for _, name := range g.names {
			c, _, _ := root.Find([]string{name})
			fmt.Fprintf(b, "  %-11s %s\n", c.Name(), c.Short)
		}
	}
}

// writeFlags writes the flags in the order of their definition, under their headings.
func writeFlags(b *strings.Builder, c *cobra.Command) {
	titles := []string{"Flags"}
	rows := map[string][][]string{}
	c.Flags().SortFlags = false
	c.Flags().VisitAll(func(f *pflag.Flag) {
		title := titles[0]
		if t := f.Annotations[groupAnnotation]; t != nil {
			title = t[0]
		}
		if !slices.Contains(titles, title) {
			titles = append(titles, title)
		}
		if f.Name != "help" && !f.Hidden {
			rows[title] = append(rows[title], flagRow(f))
		}
	})
	for _, t := range titles {
		if rows[t] != nil {
			fmt.Fprintf(b, "\n%s\n", t)
			writeRows(b, rows[t])
		}
	}
}

// flagRow is a flag with its value, and its help with the default. The help of a flag that
// has a value begins with the name of the value: "`FILE` write a report".
func flagRow(f *pflag.Flag) []string {
	value, text := pflag.UnquoteUsage(f)
	name := "--" + f.Name
	if f.Shorthand != "" {
		name = "-" + f.Shorthand + ", " + name
	}
	if rest, ok := strings.CutPrefix(text, value+" "); ok && value != "" {
		name, text = name+" "+value, rest
	}
	if !slices.Contains([]string{"", "0", "0s", "false", "[]"}, f.DefValue) {
		text += " (default " + strings.Trim(f.DefValue, "[]") + ")"
	}
	return []string{name, text}
}

// example is a command line for the help, without the program's name.
type example struct{ line, does string }

// examples formats examples. Their scenarios come from the built-in systems. A program
// without these shows its own scenarios, and leaves out lines with settings of a system.
func (p program) examples(list ...example) string {
	own := ""
	if i := slices.IndexFunc(p.systems, func(s *scenarios.System) bool { return len(s.ScenarioNames()) > 0 }); i >= 0 {
		own = p.systems[i].Name + "/" + p.systems[i].ScenarioNames()[0]
	}
	var shown []example
	width := 0
	for _, e := range list {
		for _, word := range strings.Fields(e.line) {
			system, name, isScenario := strings.Cut(word, "/")
			if !isScenario || name == "" || strings.Contains(system, ".") { // k8s/ is a folder, example.com/db an import path
				continue
			}
			// Every command formats its examples, so do not read the scenario.
			if s, err := p.systems.System(system); err != nil || !slices.Contains(s.ScenarioNames(), name) {
				e.line = strings.Replace(e.line, word, own, 1)
				if own == "" || strings.Contains(e.line, "=") || strings.Contains(e.line, "--why") {
					e.line = ""
				}
			}
		}
		if e.line != "" {
			shown = append(shown, e)
			width = max(width, len(e.line))
		}
	}
	var b strings.Builder
	for _, e := range shown {
		line := fmt.Sprintf("  %s %-*s  %s", p.name, width, e.line, e.does)
		b.WriteString(strings.TrimRight(line, " ") + "\n")
	}
	return strings.TrimRight(b.String(), "\n")
}

// paragraphs wraps a text to the width of the screen. It does not change tables, which are indented
// or below a title.
func paragraphs(text string) string {
	list := strings.Split(strings.TrimSpace(text), "\n\n")
	for i, part := range list {
		if !strings.Contains(part, "\n  ") {
			list[i] = wrap(part, screenWidth(), "")
		}
	}
	return strings.Join(list, "\n\n")
}

// wrap breaks a text into lines of at most width characters, and begins all but the first
// with the indent.
func wrap(text string, width int, indent string) string {
	return strings.Join(words.Wrap(text, width), "\n"+indent)
}
