//go:build !js

package cmd

import (
	"fmt"
	"io"
	"maps"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	engine "github.com/orrery-sim/orrery/cmd/internal/sweep"
	"github.com/orrery-sim/orrery/internal/result/control"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/sim"
	"github.com/orrery-sim/orrery/sim/record"
)

// proof is the result of orrery prove.
type proof struct {
	*scenarios.Summary
	Proved    bool   `json:"proved"`
	Statement string `json:"statement"`
	Saved     string `json:"saved_seed,omitempty"` // how it ended

	Controls []control.Result `json:"controls,omitempty"` // planted faults; only after a proof, for systems that offer them

	below, confidence string  // as the user wrote them
	sure              float64 // the confidence
	took              time.Duration
	code              int
}

// run runs the saved seed, if there is one, and then the new seeds.
func (pr *proof) run(p program, c *cobra.Command, sweep scenarios.Sweep) (err error) {
	if seed := sweep.Scenario.Seed; seed != nil {
		saved := sweep
		saved.From, saved.To, saved.Proof = *seed, *seed, false
		if pr.Summary, pr.took, err = p.sweep(c, saved, engine.Config{}); err != nil {
			return err
		}
		pr.Saved = fmt.Sprintf("seed %d: %s", *seed, strings.Join(outcomes(pr.Summary), ""))
		if pr.Failed > 0 {
			pr.Statement, pr.code = fmt.Sprintf("Not fixed: the saved seed %d still fails.", *seed), worstCode(pr.Summary)
			return nil
		}
	}
	if pr.Summary, pr.took, err = p.sweep(c, sweep, engine.Config{}); err != nil {
		return err
	}
	pr.conclude(int(sweep.To-sweep.From+1), c.Context().Err() != nil)
	if r := pr.Replacement; r != nil && pr.Proved {
		pr.Statement += fmt.Sprintf(" This says nothing about %s, which did not run.", r.Asked)
	}
	if pr.Proved {
		pr.Controls = runControls(c, sweep, pr.Summary)
	}
	return nil
}

// conclude sets the statement. If the rate of failures were p, n runs would all end ok with the probability
// (1-p)^n. So the highest rate that is still possible solves (1-p)^n = 1-confidence. For 95%, it is about 3/n.
func (pr *proof) conclude(needed int, interrupted bool) {
	seeds := "all seeds"
	if pr.Tested < pr.Done {
		seeds = "the tested seeds"
	}
	if r := pr.Replacement; r != nil { // the statement is what people and scripts read, so it must not pass for one about another file
		seeds += " of " + r.Runs
	}
	pr.code = sim.Unknown.ExitCode()
	unseen := pr.tooOftenUnseen(needed)
	switch strict := pr.Strict(); {
	case pr.Failed > 0:
		pr.Statement, pr.code = fmt.Sprintf("Not fixed: %d of %d new seeds failed.", pr.Failed, pr.Done), worstCode(pr.Summary)
	case strict != nil:
		pr.Statement = "No proof: " + strings.TrimPrefix(strict.Error(), "--strict: ")
	case unseen != nil:
		pr.Statement = fmt.Sprintf("No proof: the check %s could not see everything in %d of %s, and all of those may have failed.",
			unseen.Check, unseen.Unseen, record.Count(pr.Done, "run"))
	case pr.Tested >= needed:
		pr.Statement = fmt.Sprintf("With %s confidence, fewer than %s of %s fail.", pr.confidence, pr.below, seeds)
		pr.Proved, pr.code = true, 0
	case interrupted && pr.Tested > 0:
		pr.Statement = fmt.Sprintf("Interrupted. With %s confidence, fewer than %.1f%% of %s fail.",
			pr.confidence, math.Ceil(1000*pr.bound(pr.Tested))/10, seeds)
	default:
		pr.Statement = fmt.Sprintf("No proof: %d of %s could have failed, and it needs %d.",
			pr.Tested, record.Count(pr.Done, "run"), needed)
	}
}

// bound returns the highest rate of failures that some passing runs leave possible.
func (pr *proof) bound(runs int) float64 { return -math.Expm1(math.Log1p(-pr.sure) / float64(runs)) }

// tooOftenUnseen returns a claim whose unseen runs alone exceed the bound, or nil. The code that blinds a check can be the
// code that breaks it, so other runs cannot stand in for those.
func (pr *proof) tooOftenUnseen(needed int) *scenarios.Claim {
	for _, c := range pr.Claims {
		if float64(c.Unseen) > pr.bound(needed)*float64(pr.Done) {
			return &c
		}
	}
	return nil
}

// write prints the runs, the statement, and what it covers.
func (pr *proof) write(out io.Writer, sweep scenarios.Sweep) error {
	var b strings.Builder
	writeSummary(&b, pr.Summary, pr.took)
	fmt.Fprintf(&b, "\n%s\n", pr.Statement)
	if pr.Proved {
		b.WriteString("This covers only:\n")
		writeRows(&b, pr.scope(sweep.Options.Extend(sweep.Scenario), sweep.Options))
		writeControls(&b, pr.Controls)
	} else {
		for _, note := range pr.Notes { // a service that does not run can be the reason
			fmt.Fprintf(&b, "  note: %s\n", note)
		}
	}
	_, err := io.WriteString(out, b.String())
	return err
}

// scope returns a table of the conditions and the checks that the statement is about.
func (pr *proof) scope(s *scenarios.Scenario, o scenarios.Options) [][]string {
	rows := [][]string{{"workload", s.WorkloadText()}}
	section := func(title string, lines []string) {
		for _, line := range lines {
			rows, title = append(rows, []string{title, line}), ""
		}
	}
	var faults, checks []string
	for line := range strings.Lines(s.Faults.String() + "\n" + o.Faults.String()) {
		if line = strings.TrimSpace(line); line != "" {
			faults = append(faults, line)
		}
	}
	if s.Storm != nil {
		faults = append(faults, fmt.Sprintf("storms, with %s in all runs", record.Count(pr.Actions, "fault")))
	}
	if len(faults) == 0 {
		faults = []string{"none"}
	}
	for _, c := range pr.Covers {
		chances := record.Count(c.Chances, "chance") + " to fail"
		if c.Chances == 0 {
			chances = "chances not counted"
		}
		checks = append(checks, fmt.Sprintf("%s: %s, in %d of %s", c.Check, chances, c.Runs, record.Count(pr.Tested, "run")))
	}
	section("faults", faults)
	section("checks", checks)
	if len(pr.Claims) > 0 {
		rarest := slices.MinFunc(pr.Claims, func(a, b scenarios.Claim) int { return a.Runs - b.Runs })
		section("claims", []string{fmt.Sprintf("%d, each tested in at least %s", len(pr.Claims), record.Count(rarest.Runs, "run"))})
	}
	var blindSpots []string
	for _, text := range slices.Sorted(maps.Keys(pr.Untested)) {
		if pr.Untested[text] == pr.Tested {
			blindSpots = append(blindSpots, text)
		}
	}
	for _, c := range pr.Claims {
		if c.Unseen > 0 {
			blindSpots = append(blindSpots, fmt.Sprintf("%s could not see everything in %s", c.Name, record.Count(c.Unseen, "run")))
		}
	}
	section("not shown", blindSpots)
	if pr.Saved != "" {
		section("saved run", []string{pr.Saved})
	}
	section("notes", pr.Notes)
	return rows
}
