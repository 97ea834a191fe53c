package web

import (
	"context"
	"errors"

	"github.com/orrery-sim/orrery/scenarios"
)

// Request is what a page asks the simulator for: one of its fields is set.
type Request struct {
	Run     *Ask        `json:"run,omitempty"`     // parts of the record, then an [End]
	Seed    *Ask        `json:"seed,omitempty"`    // only the outcome, a [scenarios.Seed]
	Compare *Comparison `json:"compare,omitempty"` // a [Compared] after each round of runs
}

// answer answers a request. It calls send with results that are there before the end.
func (r Request) answer(systems scenarios.Catalog, send func(part any)) (any, error) {
	switch {
	case r.Run != nil:
		s, o, err := r.Run.load(systems)
		if err != nil {
			return nil, err
		}
		return Record(s, o, func(p Part) { send(p) })
	case r.Seed != nil:
		s, o, err := r.Seed.load(systems)
		if err != nil {
			return nil, err
		}
		report, err := scenarios.Execute(context.Background(), s, o)
		if err != nil {
			return nil, err
		}
		return scenarios.Seed{Seed: o.Seed, Outcome: report.Status, Failed: !report.AsExpected(), Reason: report.Reason}, nil
	case r.Compare != nil:
		return r.Compare.run(systems, send)
	}
	return nil, errors.New("an empty request")
}
