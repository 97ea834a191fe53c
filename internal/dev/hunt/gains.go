//go:build unix

package main

import (
	"fmt"
	"math"

	"github.com/orrery-sim/orrery/sim/record"
)

// gains compares two searches, over the mutants that took the earlier one more than a second.
type gains struct {
	factors []float64 // by which a failure comes sooner; a search without any counts with the time that it spent
	neither int       // further mutants, which both searches miss
}

func (g *gains) add(before, now result) {
	switch {
	case before.seconds() <= 1:
	case len(before.found)+len(now.found) == 0:
		g.neither++
	default:
		g.factors = append(g.factors, before.seconds()/now.seconds())
	}
}

func (g gains) String() string {
	sum := 0.0
	for _, x := range g.factors {
		sum += math.Log(x)
	}
	mean := func(n int) float64 { return math.Exp(sum / float64(n)) }
	are := "are"
	if len(g.factors) == 1 {
		are = "is"
	}
	return fmt.Sprintf("The %s that took more than a second before %s found %.1f times sooner (geometric mean).\n"+
		"Both searches miss %d more. With these as a factor of 1, the mean is %.1f.",
		record.Count(len(g.factors), "mutant"), are, mean(len(g.factors)), g.neither, mean(len(g.factors)+g.neither))
}
