//go:build !js

package cmd

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/orrery-sim/orrery/cmd/internal/museum"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/sim/record"
)

func (p program) museumCommand() *cobra.Command {
	var seeds string
	var workers int
	var asJSON bool
	c := &cobra.Command{
		Use:   "museum [SCENARIO...]",
		Short: "replay published outages, and compare the numbers",
		Long: `Replay outages that others have described, and print their numbers beside the measured ones: the median
of all seeds, and the range if they differ. The last column is the same number with the cure. Without
a name, replay all.

The runs are models of the pattern behind an outage, not of the systems that failed. Some settings were
chosen so that a number fits. Such numbers are marked, and prove nothing. A number that a run without
faults also meets is marked as a control. A number that follows from an input, such as the length of
a fault, is marked as given.`,
		Example: p.examples(
			example{"museum --seeds 20", ""},
			example{"museum replica/redis-2013", "one of them"},
		),
		ValidArgsFunction: func(*cobra.Command, []string, string) (names []string, _ cobra.ShellCompDirective) {
			list, _ := p.exhibits(nil)
			for _, s := range list {
				names = append(names, s.FullName())
			}
			return names, cobra.ShellCompDirectiveDefault
		},
		RunE: func(c *cobra.Command, args []string) error {
			list, err := p.exhibits(args)
			if err != nil {
				return err
			}
			from, to, err := seedRange(seeds)
			if err != nil {
				return err
			}
			runs := scenarios.Sweep{From: from, To: to, Workers: workers}
			var replayed []*museum.Replay
			for _, s := range list {
				r, err := museum.Run(p.systems, s, sweepWithProgress(c, runs))
				if err != nil {
					return err
				}
				if replayed = append(replayed, r); !asJSON {
					writeReplay(c.OutOrStdout(), r)
				}
			}
			if asJSON {
				return writeJSON(c.OutOrStdout(), replayed)
			}
			writeVerdicts(c.OutOrStdout(), replayed)
			return nil
		},
	}
	registerSeeds(c, &seeds, &workers)
	seeds = "1-5"
	c.Flags().Lookup("seeds").DefValue = seeds
	c.Flags().BoolVar(&asJSON, "json", false, "print the numbers as JSON")
	return c
}

// exhibits returns the scenarios with these names, or all that have published numbers.
func (p program) exhibits(names []string) (list []*scenarios.Scenario, err error) {
	if len(names) == 0 {
		list, err = p.systems.Scenarios()
		list = slices.DeleteFunc(list, func(s *scenarios.Scenario) bool { return s.Published == nil })
		slices.SortStableFunc(list, func(a, b *scenarios.Scenario) int { return cmp.Compare(a.Published.Year, b.Published.Year) })
		return list, err
	}
	for _, name := range names {
		s, err := p.systems.Load(name)
		if err != nil {
			return nil, err
		}
		if s.Published == nil {
			return nil, fmt.Errorf("%s has no published numbers\nhint: orrery museum replays all scenarios that have some", name)
		}
		list = append(list, s)
	}
	return list, nil
}

// sweepWithProgress returns a function that runs a scenario with the seeds of runs.
func sweepWithProgress(c *cobra.Command, runs scenarios.Sweep) museum.Sweep {
	return func(s *scenarios.Scenario, each func(*scenarios.Report)) error {
		bar := newProgress(c.ErrOrStderr(), runs.To-runs.From+1)
		defer bar.end()
		runs.Scenario, runs.Each = s, each
		runs.Progress = func(sum *scenarios.Summary) { bar.update(uint64(sum.Done), " of "+s.FullName()) }
		if _, err := runs.Run(c.Context()); err != nil {
			return err
		}
		return c.Context().Err()
	}
}

func writeReplay(out io.Writer, r *museum.Replay) {
	fmt.Fprintf(out, "%d: %s (%s)\n", r.Year, r.Incident, r.Scenario)
	fmt.Fprintf(out, "  source  %s (%s)\n", r.Source, r.Kind)
	indent := strings.Repeat(" ", 10)
	fmt.Fprintf(out, "  fitted  %s\n", wrap(r.Fitted, screenWidth()-len(indent), indent))
	if r.Second != 1 {
		fmt.Fprintf(out, "  time    a second of the run stands for %gs\n", r.Second)
	}
	if r.Cure != "" {
		fmt.Fprintf(out, "  cure    %s\n", r.Cure)
	}
	rows := [][]string{{"", "published", "accepted", "measured", "cured", "number"}}
	for _, n := range r.Numbers {
		if n.Input != "" {
			n.Means += " (follows from " + n.Input + ")"
		}
		accepted := n.Number.Text(n.Band[0]) + "-" + n.Number.Text(n.Band[1])
		rows = append(rows, []string{n.Verdict, n.Number.Text(n.Published), accepted, spreadText(n.Measured, n.Number), spreadText(n.Cured, n.Number), n.Means})
	}
	if r.Cure == "" {
		for i := range rows {
			rows[i] = slices.Delete(rows[i], 4, 5)
		}
	}
	var b strings.Builder
	writeRows(&b, rows)
	fmt.Fprintf(out, "\n%s\n", b.String())
}

// spreadText returns the median, and the range if it matters.
func spreadText(s *museum.Spread, n *scenarios.Number) string {
	if s == nil {
		return "unknown"
	}
	const matters = 0.05 // of the median
	if s.Most-s.Least <= float64(matters*s.Median) {
		return n.Text(s.Median)
	}
	return fmt.Sprintf("%s (%s-%s)", n.Text(s.Median), n.Text(s.Least), n.Text(s.Most))
}

// writeVerdicts counts the numbers that agree.
func writeVerdicts(out io.Writer, list []*museum.Replay) {
	count := map[string]int{}
	for _, r := range list {
		for _, n := range r.Numbers {
			count[n.Verdict]++
		}
	}
	if len(list) == 0 {
		fmt.Fprintln(out, "No scenario has published numbers.")
		return
	}
	all := count[museum.Predicted] + count[museum.Control] + count[museum.Given] + count[museum.Fitted] + count[museum.Differs]
	given := ""
	if count[museum.Given] > 0 {
		given = fmt.Sprintf(", %d given", count[museum.Given])
	}
	fmt.Fprintf(out, "%s: %d predicted, %s%s, %d fitted, %d not met\n", record.Count(all, "number"),
		count[museum.Predicted], record.Count(count[museum.Control], "control"), given, count[museum.Fitted], count[museum.Differs])
}
