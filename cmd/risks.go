//go:build !js

package cmd

import (
	"fmt"
	"io"
	"slices"
	"strings"
	"text/tabwriter"

	"github.com/spf13/cobra"

	"github.com/orrery-sim/orrery/cmd/internal/risks"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/sim"
	"github.com/orrery-sim/orrery/sim/record"
)

func (p program) risksCommand() *cobra.Command {
	s := settings{program: p}
	var search risks.Search
	var top int
	var asJSON bool
	c := &cobra.Command{
		Use:   "risks SCENARIO",
		Short: "rank what breaks an application first",
		Long: `Make each service and each call of an application dead, slow and failing in turn, and raise
the load. Rank these experiments by their harm to users, and mark those whose harm outlasts the
fault. The scenario's own faults are left out.

Each experiment must meet the scenario's safety checks and objectives, except objectives with a time
range. Otherwise the exit code is 1. Ctrl-C prints the results so far.`,
		Example: p.examples(
			example{"risks app/shop", "try everything"},
			example{"risks shop.yaml --only one-dead", "does it survive the loss of any replica?"},
		),
		Args:              p.scenario,
		ValidArgsFunction: p.scenarioNames,
		RunE: func(c *cobra.Command, args []string) (err error) {
			if search.Scenario, search.Options, err = s.loadSeed(c, args[0]); err != nil {
				return err
			}
			printNotes(c, search.Scenario.Notes(search.Options))
			bar := newProgress(c.ErrOrStderr(), 0)
			search.Progress = func(done, all int) {
				if bar.total = uint64(all); done > 0 {
					bar.update(uint64(done), "")
				}
			}
			ranking, err := search.Run(c.Context())
			bar.end()
			if err != nil {
				return err
			}
			if asJSON {
				err = writeJSON(c.OutOrStdout(), ranking)
			} else {
				err = writeRisks(c.OutOrStdout(), ranking, top)
			}
			if err == nil && ranking.Status != sim.OK {
				return exit(ranking.Status.ExitCode())
			}
			return err
		},
	}
	s.registerSeed(c)
	c.Flags().StringArrayVar(&s.knobs, "knob", nil, "`NAME=VALUE` change a setting of the application; can be repeated")
	c.Flags().StringSliceVar(&search.Only, "only", nil,
		"`WORDS` try only these services, and only these kinds: dead, one-dead, slow, failing, load")
	c.Flags().Var((*count)(&top), "top", "`N` how many experiments the table shows (default 10)")
	registerWorkers(c, &search.Workers)
	c.Flags().BoolVar(&asJSON, "json", false, "print all experiments as JSON")
	return c
}

// writeRisks prints the experiments with the greatest harm, and all that outlast their fault or are not ok.
func writeRisks(out io.Writer, r *risks.Ranking, top int) error {
	if top == 0 {
		top = 10
	}
	fmt.Fprintf(out, "%s, seed %d: %s, each with a fault of %v\n", r.Scenario, r.Seed, record.Count(r.Done, "experiment"), risks.Length)
	if r.Done < r.Planned {
		fmt.Fprintf(out, "interrupted before %d others\n", r.Planned-r.Done)
	}
	if r.Calm > 0 {
		fmt.Fprintf(out, "without a fault, %s of the requests fail\n", riskShare(r.Calm))
	}
	var shown []risks.Risk
	smaller, harmless := 0, 0
	for i, risk := range r.Risks {
		switch {
		case risk.Reason != "" || risk.Outlasts > 0 || risk.Harm > 0 && i < top:
			shown = append(shown, risk)
		case risk.Harm > 0:
			smaller++
		default:
			harmless++
		}
	}
	if err := writeRiskTable(out, shown); err != nil {
		return err
	}
	fmt.Fprintf(out, "\nnot shown: %d with less harm, %d without harm (--top or --json shows more)\n", smaller, harmless)
	for _, line := range r.NotTested {
		fmt.Fprintf(out, "not tested: %s\n", line)
	}
	if len(r.Objectives) == 0 {
		fmt.Fprintln(out, "objectives: none, so no harm fails this command")
	} else {
		fmt.Fprintf(out, "objectives: %s\n", strings.Join(r.Objectives, "; "))
	}
	fmt.Fprintf(out, "\n%s", r.Outcome)
	if i := slices.IndexFunc(r.Risks, func(risk risks.Risk) bool { return risk.Outcome == r.Outcome && risk.Reason != "" }); i >= 0 {
		fmt.Fprintf(out, ": %s: %s", r.Risks[i].Fault, r.Risks[i].Reason)
	}
	fmt.Fprintln(out)
	return nil
}

func writeRiskTable(out io.Writer, list []risks.Risk) error {
	if len(list) == 0 {
		return nil
	}
	w := tabwriter.NewWriter(out, 0, 0, 2, ' ', 0)
	fmt.Fprint(w, "\n\tharm\tfailed\tslow\tfault\tafter the fault\n")
	for i, risk := range list {
		after := "recovers"
		if risk.Stays {
			after = fmt.Sprintf("DOES NOT RECOVER in %v", risks.After)
		} else if risk.Outlasts > 0 {
			after = fmt.Sprintf("harm lasts %v more", risk.Outlasts)
		}
		fmt.Fprintf(w, "%2d\t%.1fs\t%s\t%s\t%s\t%s\n", i+1, risk.Harm.Seconds(), riskShare(risk.Failed), riskShare(risk.Slow), risk.Fault, after)
	}
	if err := w.Flush(); err != nil {
		return err
	}
	fmt.Fprint(out, "(harm: the length of a total outage that fails as many requests; a slow request counts half)\n\n")
	for i, risk := range list {
		fmt.Fprintf(out, "%2d  %s\n", i+1, risk.Command)
		if risk.Reason != "" {
			fmt.Fprintf(out, "    %s: %s\n", risk.Outcome, risk.Reason)
		}
	}
	return nil
}

func riskShare(share float64) string {
	if share == 0 {
		return "-"
	}
	return scenarios.Measure{Value: share, Unit: scenarios.UnitShare}.Text()
}
