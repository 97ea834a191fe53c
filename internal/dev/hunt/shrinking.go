//go:build unix

package main

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"log"
	"time"

	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/scenarios/shrink"
)

// writeShrunk shrinks the first failure of each mutant, and prints the table of docs/project/track-record.md.
func (h hunter) writeShrunk(out io.Writer, names []string) error {
	const fewFaults = 6
	list, err := targets(names)
	if err != nil {
		return err
	}
	h.finds = 1
	lines := log.New(out, "", 0)
	lines.Print("| mutant | seed | check | faults before | after | runs | CPU-seconds | without the mutant |")
	lines.Print("|---|--:|---|--:|--:|--:|--:|---|")
	small, all := 0, 0
	for _, m := range list {
		r, err := h.shrinkFirst(m)
		if err != nil {
			return fmt.Errorf("%s: %w", m, err)
		}
		if r == nil {
			lines.Printf("| %s | none in %v | | | | | | |", m, h.limit)
			continue
		}
		lines.Printf("| %s | %d | %s | %d | %d | %d | %.1f | %s |",
			m, r.seed, r.Check, r.Before.Faults, r.After.Faults, r.Runs, r.took.Seconds(), cmp.Or(r.control, "no failure"))
		if all++; r.After.Faults <= fewFaults && r.took <= time.Minute && r.control == "" {
			small++
		}
	}
	lines.Printf("\n%d of %d failures shrink to at most %d faults within a CPU-minute, and still need their mutant.",
		small, all, fewFaults)
	return nil
}

// shrunk is a measured result of the shrinker.
type shrunk struct {
	*shrink.Result
	seed    uint64
	took    time.Duration
	control string // the check that the result fails without the mutant, or ""
}

// shrinkFirst returns nil if the storm does not find the mutant in time.
func (h hunter) shrinkFirst(m target) (*shrunk, error) {
	storm, err := m.system.Scenario(m.storm)
	if err != nil {
		return nil, err
	}
	res, err := h.hunt(storm, m.mutant, new(actions))
	if err != nil || len(res.found) == 0 {
		return nil, err
	}
	r, began := &shrunk{seed: res.found[0].seed}, h.clock()
	config := shrink.Config{Scenario: withoutMutantKnobs(storm), Options: scenarios.Options{Seed: r.seed, Mutant: m.mutant}}
	if r.Result, err = shrink.Run(context.Background(), config); err != nil {
		return nil, err
	}
	r.took = h.clock() - began
	r.control, _, err = failure(r.Scenario, scenarios.Options{Seed: r.Scenario.DefaultSeed(), Mutant: scenarios.NoMutant}, new(actions))
	return r, err
}
