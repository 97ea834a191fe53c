//go:build !js

// Package cmd is the command line as a library. A program with systems of its own calls
// [Main], and can then run, sweep, shrink, compare, trace and play their scenarios:
//
//	func main() { cmd.Main(scenarios.Catalog{lock.System}) }
package cmd

import (
	"io"
	"path/filepath"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

// command returns the whole program, which writes to out.
func (p program) command(out io.Writer) *cobra.Command {
	name := "orrery" // for completion
	if !strings.Contains(p.name, " ") {
		name = filepath.Base(p.name)
	}
	root := &cobra.Command{
		Use:         name,
		Annotations: map[string]string{cobra.CommandDisplayNameAnnotation: p.name},
		Long: `Orrery tests distributed systems without a cluster. It runs databases, caches and services
in one process on a simulated clock, breaks them, and checks whether any client saw a wrong
answer. Every run repeats exactly from its seed.

Without a command, it opens the player in the terminal.`,
		Example: p.examples(
			example{"run raft/minority-leader", "isolate the leader and report what happened"},
			example{"sweep raft/leader-crash --seeds 1-1000", "look for a seed that fails"},
			example{"compare raft/calm --knob fsync=1ms,9ms", "see what a slower disk costs"},
		),
		SilenceUsage:  true,
		SilenceErrors: true,
		Args:          p.noSubcommand,
		RunE: func(c *cobra.Command, _ []string) error {
			if terminal(c) != nil {
				return c.Help()
			}
			return (&playing{settings: settings{program: p}}).run(c, nil)
		},
	}
	root.SetOut(out)
	root.Version = version()
	root.SetVersionTemplate("orrery {{.Version}}\n")
	root.SetFlagErrorFunc(flagError)
	root.SetHelpFunc(p.help)
	root.AddCommand(p.tuiCommand(), p.lessonCommand(), p.museumCommand(), p.listCommand(), p.explainCommand(), p.runCommand(), p.sweepCommand(), p.proveCommand(),
		p.compareCommand(), p.alertsCommand(), p.incidentsCommand(), p.traceCommand(), p.crashpointsCommand(), p.oddsCommand(), p.shrinkCommand(), p.newCommand(), p.importCommand(), p.vetCommand(), p.checkCommand(), p.siteCommand(),
		p.risksCommand(), p.courseCommand(), p.labCommand(), p.examplesCommand(), p.versionCommand())
	root.SetHelpCommand(&cobra.Command{
		Use:   "help [COMMAND]",
		Short: "explain a command",
		RunE: func(_ *cobra.Command, args []string) error {
			c, _, _ := root.Find(args)
			if c == root {
				if err := p.noSubcommand(root, args); err != nil {
					return err
				}
			}
			return c.Help()
		},
	})
	root.InitDefaultCompletionCmd()
	for _, c := range append(root.Commands(), root) {
		if c.Name() == "completion" {
			c.Short = "print a completion script for bash, zsh, fish or PowerShell"
		}
		c.Short, c.Long = p.renamed(c.Short), p.renamed(c.Long)
		addFormerFlags(c)
		c.Flags().VisitAll(func(f *pflag.Flag) { f.Usage = p.renamed(f.Usage) })
	}
	return root
}

// scenarioNames completes the names of scenarios.
func (p program) scenarioNames(_ *cobra.Command, args []string, _ string) ([]string, cobra.ShellCompDirective) {
	if len(args) > 0 {
		return nil, cobra.ShellCompDirectiveNoFileComp
	}
	var names []string
	for _, s := range p.systems {
		for _, n := range s.ScenarioNames() {
			names = append(names, s.Name+"/"+n)
		}
	}
	return names, cobra.ShellCompDirectiveDefault // a path is good as well
}
