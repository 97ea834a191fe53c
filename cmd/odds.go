//go:build !js

package cmd

import (
	"fmt"
	"io"
	"strings"

	"github.com/spf13/cobra"

	"github.com/orrery-sim/orrery/scenarios"
)

func (p program) oddsCommand() *cobra.Command {
	s := settings{program: p}
	var futures int
	var asJSON bool
	c := &cobra.Command{
		Use:   "odds SCENARIO",
		Short: "find the time at which a failure became inevitable",
		Long: `Find the time at which a failure became inevitable. Orrery branches the run into many
futures at several points. Each future has the same faults, but other latencies, timeouts and
requests. The run was lost at the point where the share of failing futures jumps. The candidate
points are the run's start, faults and milestones. Only points near the jump are tried.`,
		Example: p.examples(
			example{"odds raft/minority-leader --seed 2 --mutant reads-without-quorum", ""},
		),
		Args:              p.scenario,
		ValidArgsFunction: p.scenarioNames,
		RunE: func(c *cobra.Command, args []string) error {
			scenario, o, err := s.loadSeed(c, args[0])
			if err != nil {
				return err
			}
			if futures < 1 {
				return fmt.Errorf("--futures %d: expected 1 or more", futures)
			}
			bar := newProgress(c.ErrOrStderr(), 0)
			odds, err := scenarios.FindOdds(c.Context(), scenario, o, futures, func(runs int) {
				bar.status(func() string { return fmt.Sprintf("%d runs", runs) })
			})
			bar.end()
			if err != nil {
				return err
			}
			if asJSON {
				return writeJSON(c.OutOrStdout(), odds)
			}
			writeOdds(c.OutOrStdout(), odds)
			return nil
		},
	}
	s.registerSeed(c)
	s.registerChanges(c)
	c.Flags().IntVar(&futures, "futures", 30, "`N` how many futures to run from each point")
	c.Flags().BoolVar(&asJSON, "json", false, "print JSON instead of a table")
	return c
}

// writeOdds draws a bar for each moment, and says where the odds rise the most.
func writeOdds(out io.Writer, o *scenarios.Odds) {
	const width, clear = 20, 10 // percent: a smaller rise can be chance
	share := func(c *scenarios.Chance) int { return (200*c.Failed + o.Futures) / (2 * o.Futures) }
	fmt.Fprintf(out, "%s, seed %d: %s fails\n\nfutures that fail too, of %d from each moment\n", o.Scenario, o.Seed, o.Fails, o.Futures)
	top := 1
	for i := range o.Chances {
		c := &o.Chances[i]
		if i > 0 && c.Failed-o.Chances[i-1].Failed > o.Chances[top].Failed-o.Chances[top-1].Failed {
			top = i
		}
		bar := strings.Repeat("#", (c.Failed*width+o.Futures/2)/o.Futures)
		fmt.Fprintf(out, "%8.2fs  %3d%%  %-*s  %s %v\n", c.At.Seconds(), share(c), width, bar, c.Who, c.Moment)
	}
	before, after := &o.Chances[top-1], &o.Chances[top]
	if share(after)-share(before) < clear {
		fmt.Fprintf(out, "\nNo moment decided it: %d%% of all runs with these faults fail.\n", share(&o.Chances[0]))
		return
	}
	fmt.Fprintf(out, "\nDecided between %.2fs and %.2fs: the odds of failing rise from %d%% to %d%%.\n",
		before.At.Seconds(), after.At.Seconds(), share(before), share(after))
}
