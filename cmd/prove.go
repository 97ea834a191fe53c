//go:build !js

package cmd

import (
	"fmt"
	"io"
	"math"
	"math/rand/v2"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	engine "github.com/orrery-sim/orrery/internal/sweep"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/sim"
)

func (p program) proveCommand() *cobra.Command {
	s := settings{program: p}
	var below, confidence string
	var from uint64
	var workers int
	var asJSON bool
	c := &cobra.Command{
		Use:   "prove SCENARIO",
		Short: "show that a fix holds: run new seeds until failures must be rare",
		Long: `Run a scenario with seeds that nobody has seen, and stop at the first failure. If all runs end ok, the
result says how rare failures must be. By default, 299 runs show with 95% confidence that fewer than
1% of all seeds fail.

The scenario can be a saved failure. Its run must now end ok.`,
		Example: p.examples(
			example{"prove raft/leader-crash", ""},
			example{"prove raft/leader-crash --below 5% --from 1000", "59 runs, from seed 1000 on"},
		),
		Args:              p.scenario,
		ValidArgsFunction: p.scenarioNames,
		RunE: func(c *cobra.Command, args []string) error {
			rate, err := percentage("below", below)
			if err != nil {
				return err
			}
			sure, err := percentage("confidence", confidence)
			if err != nil {
				return err
			}
			scenario, o, err := s.load(args[0])
			if err != nil {
				return err
			}
			if !c.Flags().Changed("from") {
				const first, last = 1_000_000, 1_000_000_000 // sweeps begin with seed 1
				from = first + rand.Uint64N(last-first)
			}
			fixed := *scenario
			fixed.Expect, fixed.Check = sim.OK, ""
			runs := uint64(math.Ceil(math.Log1p(-sure) / math.Log1p(-rate)))
			sweep := scenarios.Sweep{Scenario: &fixed, Options: o, From: from, To: from + runs - 1, Workers: workers, Stop: 1}
			if engine.IsWorker() {
				return engine.Serve(sweep, c.InOrStdin())
			}
			sum, took, err := p.sweep(c, sweep, false, "")
			if err != nil {
				return err
			}
			err = printSummary(c, sum, asJSON, took)
			if !asJSON && sum.Done > 0 {
				writeProof(c.OutOrStdout(), sum, sure, confidence, below)
			}
			return err
		},
	}
	c.Flags().StringVar(&below, "below", "1%", "`RATE` the share of failing seeds to rule out")
	c.Flags().StringVar(&confidence, "confidence", "95%", "`SHARE` the probability with which a higher rate would have shown a failure")
	c.Flags().Uint64Var(&from, "from", 0, "`SEED` the first seed (default: random)")
	registerWorkers(c, &workers)
	s.registerChanges(c)
	c.Flags().BoolVar(&asJSON, "json", false, "print the results as JSON")
	return c
}

// percentage reads a share between 0% and 100%.
func percentage(flag, text string) (float64, error) {
	v, err := strconv.ParseFloat(strings.TrimSuffix(text, "%"), 64)
	const least = 0.0001 // a million runs
	if err != nil || v < least || v > 100-least || !strings.HasSuffix(text, "%") {
		return 0, fmt.Errorf("--%s %s: expected a percentage such as 5%%", flag, text)
	}
	return v / 100, nil
}

// writeProof writes the conclusion. If the rate of failures were p, n runs would all end ok with the probability
// (1-p)^n. So the highest rate that is still possible solves (1-p)^n = 1-confidence. For 95%, it is about 3/n.
func writeProof(out io.Writer, s *scenarios.Summary, sure float64, confidence, below string) {
	if !s.OK() {
		fmt.Fprintf(out, "\nNot fixed: %d of %d new seeds failed.\n", s.Failed, s.Done)
		return
	}
	if uint64(s.Done) <= s.To-s.From { // interrupted
		possible := -math.Expm1(math.Log1p(-sure) / float64(s.Done))
		below = fmt.Sprintf("%.1f%%", math.Ceil(1000*possible)/10)
	}
	fmt.Fprintf(out, "\nWith %s confidence, fewer than %s of all seeds fail.\n", confidence, below)
}
