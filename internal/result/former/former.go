// Package former has parts that several packages need to serve the files and scripts of earlier releases.
package former

import (
	"slices"
	"time"

	"github.com/orrery-sim/orrery/checker"
	"github.com/orrery-sim/orrery/scenarios"
)

// MonitorNames is a setting of the system replica that only code can give: the names of its monitors, with spaces between.
const MonitorNames = "monitor names"

// Measures returns the measures of a run, followed by those that its system no longer reports itself.
func Measures(r *scenarios.Report) []scenarios.Measure {
	if r.System != "cache" && r.System != "replica" {
		return r.Measures
	}
	list := slices.Clone(r.Measures)
	if r.Lost != nil {
		list = append(list, scenarios.Measure{
			Name: "lost-writes", Help: "acknowledged writes that are gone at the end", Value: float64(*r.Lost), Unit: "writes",
		})
	}
	called := 0
	for _, phase := range r.Phases {
		called += phase.Operations
	}
	switch h := r.History(); {
	case len(h.Ops) < called: // a long run has forgotten operations
		return list
	case r.System == "cache":
		return append(list, Staleness(h)...)
	default:
		return append(list, writeLatencies(h)...)
	}
}

// Staleness returns measures of the stale reads, or none if the history is not one of registers.
func Staleness(h checker.History) []scenarios.Measure {
	ages, err := checker.Ages(h)
	if err != nil {
		return nil
	}
	s := checker.Summarize(ages)
	share := float64(s.Stale) / float64(max(s.Reads, 1))
	return []scenarios.Measure{
		{Name: "stale-reads", Help: "reads that returned an overwritten value", Value: share, Unit: scenarios.UnitShare},
		scenarios.TimeMeasure("age-p99", "99th percentile of the age of the values that were read", s.P99Age),
		scenarios.TimeMeasure("age-max", "age of the oldest value that was read", s.MaxAge),
		{Name: "versions-behind", Help: "most writes that a read missed", Value: float64(s.MaxBehind), Unit: "versions"},
	}
}

func writeLatencies(h checker.History) []scenarios.Measure {
	var took []time.Duration
	for _, op := range h.Ops {
		if op.Op == "write" && op.Outcome == checker.OutcomeOK {
			took = append(took, time.Duration(op.Return-op.Call))
		}
	}
	slices.Sort(took)
	percentile := func(percent int) time.Duration {
		if len(took) == 0 {
			return 0
		}
		return took[(len(took)*percent+99)/100-1]
	}
	return []scenarios.Measure{
		scenarios.TimeMeasure("write-p50", "median latency of writes", percentile(50)),
		scenarios.TimeMeasure("write-p99", "99th percentile of the latency of writes", percentile(99)),
	}
}
