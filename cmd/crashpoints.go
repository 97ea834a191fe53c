//go:build !js

package cmd

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/orrery-sim/orrery/cmd/internal/crashpoints"
	"github.com/orrery-sim/orrery/sim"
	"github.com/orrery-sim/orrery/sim/record"
)

func (p program) crashpointsCommand() *cobra.Command {
	s := settings{program: p}
	var node string
	c := &cobra.Command{
		Use:   "crashpoints SCENARIO",
		Short: "cut the power at each disk operation in turn",
		Long: `Repeat one run with a power loss after each disk operation of a server in turn: each creation, write,
truncation, sync, rename and removal. Power is also cut just before each sync completes, and when
the run ends. The server boots 10ms later. The seed decides which unsynced data survives, so other
seeds can find more.
--for shortens the run. Ctrl-C prints the results so far.`,
		Example:           p.examples(example{"crashpoints echo/calm --for 1s --mutant unsynced", ""}),
		Args:              p.scenario,
		ValidArgsFunction: p.scenarioNames,
		RunE: func(c *cobra.Command, args []string) error {
			scenario, o, err := s.loadSeed(c, args[0])
			if err != nil {
				return err
			}
			printNotes(c, scenario.Notes(o))
			search, err := crashpoints.New(c.Context(), scenario, o, node)
			if err != nil {
				return err
			}
			head := fmt.Sprintf("%s, seed %d: a power loss of %s at each of %s",
				scenario.FullName(), o.Seed, search.Node, record.Count(len(search.Points), "point"))
			return tryCrashpoints(c, search, head)
		},
	}
	s.registerSeed(c)
	s.registerChanges(c)
	c.Flags().DurationVar(&s.length, "for", 0, "`TIME` run for this virtual time, such as 1s, instead of that of the scenario")
	c.Flags().StringVar(&node, "node", "", "`NAME` the server that loses power, if there are several")
	return c
}

// tryCrashpoints prints the outcomes of all points, and the first failures.
func tryCrashpoints(c *cobra.Command, search *crashpoints.Search, head string) error {
	const mostShown = 3
	var failures, untested []string
	outcomes, worst := map[string]int{}, sim.OK
	bar := newProgress(c.ErrOrStderr(), uint64(len(search.Points)))
	for i, point := range search.Points {
		report, err := search.Try(c.Context(), point)
		if c.Context().Err() != nil {
			outcomes["not tried"] = len(search.Points) - i
			break
		} else if err != nil {
			bar.end()
			return err
		}
		name, text := report.Status, fmt.Sprintf("\n%s: %s\n  %s", point.Text, report.Reason, report.Command)
		switch {
		case report.NotTested:
			name, untested = "not tested", append(untested, text)
		case report.Outcome() != sim.OK:
			if failures = append(failures, text); worst == sim.OK || worst == sim.Unknown {
				worst = report.Outcome()
			}
		}
		outcomes[name]++
		bar.update(uint64(i+1), fmt.Sprintf(", %d failed", len(failures)))
	}
	bar.end()
	lines := []string{head}
	for _, name := range slices.Sorted(maps.Keys(outcomes)) {
		lines = append(lines, fmt.Sprintf("  %d %s", outcomes[name], name))
	}
	lines = append(lines, failures[:min(len(failures), mostShown)]...)
	lines = append(lines, untested[:min(len(untested), 1)]...)
	switch _, err := fmt.Fprintln(c.OutOrStdout(), strings.Join(lines, "\n")); {
	case err != nil:
		return err
	case worst != sim.OK:
		return exit(worst.ExitCode())
	case c.Context().Err() != nil || 2*len(untested) > len(search.Points):
		return exit(sim.Unknown.ExitCode())
	}
	return nil
}
