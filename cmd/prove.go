//go:build !js

package cmd

import (
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	engine "github.com/orrery-sim/orrery/cmd/internal/sweep"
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

Only runs that could have failed count: their faults had an effect, and a check judged the answers.
Other seeds are replaced. Each claim of the file, such as a step of a user, a query or an assertion, must
be tested in some run. The result lists the workload, the faults and the checks that it covers.

After a proof of your own programs, Orrery tests whether the scenario can catch bugs. A few more
runs get planted faults: a lost write, a request that runs twice, a stale read, and syncs that do
nothing. The result says which of them the checks noticed. These controls do not change the exit code.

The scenario can be a saved failure. Its seed runs first, and must not fail any more.`,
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
			fixed := *scenario.ForSweep(o)
			fixed.Expect = sim.OK
			if scenario.Expect == sim.Stuck && scenario.Check == "" && slices.Contains(scenario.Checks, "progress") {
				fixed.Check = "progress"
			}
			runs := uint64(math.Ceil(math.Log1p(-sure) / math.Log1p(-rate)))
			sweep := scenarios.Sweep{Scenario: &fixed, Options: o, From: from, To: from + runs - 1, Workers: workers, Stop: 1}
			sweep.Proof = true
			if engine.IsWorker() {
				return engine.Serve(sweep, c.InOrStdin())
			}
			printNotes(c, numberedMoves(scenario, o))
			result := proof{below: below, confidence: confidence, sure: sure}
			if err := result.run(p, c, sweep); err != nil {
				return err
			}
			if asJSON {
				err = writeJSON(c.OutOrStdout(), result)
			} else {
				err = result.write(c.OutOrStdout(), sweep)
			}
			if result.Proved {
				return err
			}
			return ended(c, result.code, err)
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
	if err != nil || math.IsNaN(v) || v < least || v > 100-least || !strings.HasSuffix(text, "%") {
		return 0, fmt.Errorf("--%s %s: expected a percentage such as 5%%", flag, text)
	}
	return v / 100, nil
}
