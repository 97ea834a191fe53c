//go:build !js

package cmd

import (
	"errors"
	"fmt"
	"io"
	"os"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"github.com/orrery-sim/orrery/cmd/internal/chart"
	"github.com/orrery-sim/orrery/scenarios/compare"
	"github.com/orrery-sim/orrery/sim"
)

func (p program) compareCommand() *cobra.Command {
	s := settings{program: p}
	var seeds, csv, plot string
	var workers int
	var asJSON bool
	c := &cobra.Command{
		Use:   "compare SCENARIO... --knob NAME=VALUE,VALUE...",
		Short: "run scenarios with different settings, side by side",
		Long: `Run scenarios with different settings, and show verdicts, latencies, messages, fsyncs, outages, stale
reads and lost writes side by side. Every combination runs with the same seeds. Latencies cover
all runs together. Outages and ages are the longest of any run, and other numbers are means.
The text above the table mentions only differences that the spread of the seeds does not
explain. A name without a system, such as partition, selects the scenario with that name in every
system. The exit code is 0 even if checks fail.`,
		Example: p.examples(
			example{"compare raft/minority-leader --knob reads=quorum,lease,local", "what consistent reads cost"},
			example{"compare partition --seeds 20", "the same partition on every store"},
			example{"compare replica/failover --knob ack=async,sync --plot costs.svg", "with a chart"},
		),
		Args:              p.scenarios,
		ValidArgsFunction: p.scenarioNames,
		RunE: func(c *cobra.Command, args []string) error {
			if plot != "" {
				if err := chart.CheckName(plot); err != nil {
					return err
				}
			}
			cmp, err := comparison(&s, seeds, args)
			if err != nil {
				return err
			}
			var notes []string
			for _, v := range cmp.Variants {
				notes = append(notes, numberedMoves(v.Scenario, v.Options)...)
			}
			printNotes(c, notes)
			cmp.Workers = workers
			bar := newProgress(c.ErrOrStderr(), cmp.Runs())
			cmp.Progress = func(runs uint64, _ func() *compare.Table) { bar.update(runs, "") }
			table, err := cmp.Run(c.Context())
			bar.end()
			if err != nil {
				return err
			}
			return printTable(c, table, asJSON, csv, plot)
		},
	}
	registerSeeds(c, &seeds, &workers)
	s.registerChanges(c)
	s.registerUntil(c)
	c.Flags().Lookup("knob").Usage = "`NAME=VALUES` a setting and the values to compare, such as fsync=1ms,9ms, or only its name; can be repeated"
	c.Flags().BoolVar(&asJSON, "json", false, "print JSON instead of a table")
	c.Flags().StringVar(&csv, "csv", "", "`FILE` write the table as CSV, too")
	c.Flags().StringVar(&plot, "plot", "", "`FILE` draw bar charts, as .svg or .png")
	return c
}

// comparison compares the knobs that have several values, and sets the others.
func comparison(s *settings, seeds string, names []string) (compare.Comparison, error) {
	var axes []compare.Axis
	var fixed []string
	for _, k := range s.knobs {
		a, err := compare.ParseAxis(k)
		if !strings.Contains(k, "=") {
			a, err = compare.Axis{Knob: k}, nil // its values depend on the scenario
		}
		if err != nil {
			return compare.Comparison{}, fmt.Errorf("--knob %w", err)
		}
		if len(a.Values) != 1 {
			axes = append(axes, a)
		} else {
			fixed = append(fixed, k)
		}
	}
	s.knobs = fixed
	from, to, err := seedRange(seeds)
	if err != nil {
		return compare.Comparison{}, err
	}
	var variants []compare.Variant
	for _, name := range s.everywhere(names) {
		scenario, o, err := s.load(name)
		if err != nil {
			return compare.Comparison{}, err
		}
		variants = append(variants, compare.Variant{Scenario: scenario, Options: o})
	}
	for i := range axes {
		if axes[i].Values == nil {
			if axes[i], err = compare.Suggest(variants[0], axes[i].Knob); err != nil {
				return compare.Comparison{}, fmt.Errorf("--knob: %w", err)
			}
		}
	}
	variants, err = compare.Cross(variants, axes...)
	return compare.Comparison{Variants: variants, From: from, To: to}, err
}

// everywhere replaces a name without a system, such as partition, by the scenarios with this name.
func (s *settings) everywhere(names []string) (full []string) {
	for _, name := range names {
		found := s.systems.Named(name)
		for _, scenario := range found {
			full = append(full, scenario.FullName())
		}
		if found == nil {
			full = append(full, name)
		}
	}
	return full
}

// printTable prints the table and writes it to files.
func printTable(c *cobra.Command, t *compare.Table, asJSON bool, csv, plot string) error {
	write := func(w io.Writer) error { return t.WriteText(w, screenWidth()) }
	if asJSON {
		write = t.WriteJSON
	}
	err := write(c.OutOrStdout())
	if csv != "" {
		err = errors.Join(err, writeFile(csv, t.WriteCSV))
	}
	if plot != "" {
		err = errors.Join(err, writeFile(plot, func(w io.Writer) error { return chart.Write(w, plot, t) }))
	}
	code := 0
	if c.Context().Err() != nil {
		code = sim.Unknown.ExitCode()
	}
	return ended(c, code, err)
}

// screenWidth is the number of characters per line.
func screenWidth() int {
	const usual, least = 100, 40
	if n, err := strconv.Atoi(strings.TrimSpace(os.Getenv("COLUMNS"))); err == nil && n >= least {
		return n
	}
	return usual
}
