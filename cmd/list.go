//go:build !js

package cmd

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/orrery-sim/orrery/internal/base/suggest"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/sim"
)

func (p program) listCommand() *cobra.Command {
	return &cobra.Command{
		Use:   "list [TERM]",
		Short: "list systems and scenarios, or search them",
		Long: `List all systems and their scenarios. With a term, list the scenarios that have it in their name,
tags or description. Scenarios marked (violated) show a guarantee that the system breaks.`,
		Example: p.examples(
			example{"list raft", "the scenarios of a system"},
			example{"list stale read", "scenarios in which clients read stale data"},
		),
		ValidArgsFunction: func(*cobra.Command, []string, string) ([]string, cobra.ShellCompDirective) {
			return append(p.systems.Names(), p.tags()...), cobra.ShellCompDirectiveNoFileComp
		},
		RunE: func(c *cobra.Command, args []string) error {
			term := strings.Join(args, " ")
			found, err := p.search(term)
			if err != nil {
				return err
			}
			if len(found) == 0 {
				return fmt.Errorf("no scenario is about %q%s\nhint: orrery list shows all", term, suggest.Hint(term, p.tags()))
			}
			writeSystems(c.OutOrStdout(), found)
			if term == "" {
				fmt.Fprintf(c.OutOrStdout(), "\nTo run one: %s run %s\n", p.name, found[0].FullName())
			}
			return nil
		},
	}
}

// search returns the scenarios of the system with that name, or those that match a term.
// An empty term matches all.
func (p program) search(term string) ([]*scenarios.Scenario, error) {
	system, _ := p.systems.System(term)
	var found []*scenarios.Scenario
	systems := p.systems
	if slices.Contains(systems, system) {
		systems = scenarios.Catalog{system}
	} else if system != nil { // another system has replaced it, so its name is also a term
		systems = append(slices.Clone(systems), system)
	}
	for _, s := range systems {
		for _, name := range s.ScenarioNames() {
			sc, err := s.Scenario(name)
			if err != nil {
				return nil, err
			}
			if s == system || sc.Matches(term) {
				found = append(found, sc)
			}
		}
	}
	return found, nil
}

// tags lists the tags of all scenarios.
func (p program) tags() []string {
	all, _ := p.search("")
	var tags []string
	for _, s := range all {
		tags = append(tags, s.Tags...)
	}
	slices.Sort(tags)
	return slices.Compact(tags)
}

// writeSystems writes the scenarios under the names of their systems.
func writeSystems(out io.Writer, list []*scenarios.Scenario) {
	width := 0
	for _, s := range list {
		width = max(width, len(s.Name))
	}
	system := ""
	for _, s := range list {
		if s.System.Name != system { // each application has a System of its own
			system = s.System.Name
			fmt.Fprintf(out, "%s: %s\n", system, strings.TrimSuffix(s.System.Claim(), "."))
		}
		fmt.Fprintf(out, "  %-*s  %s%s\n", width, s.Name, s.Shows, expectation(s))
	}
}

// expectation marks a scenario that does not end well.
func expectation(s *scenarios.Scenario) string {
	if s.Expect == sim.OK {
		return ""
	}
	return " (" + s.Expect.String() + ")"
}
