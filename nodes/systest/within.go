package systest

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"math"
	"time"

	"github.com/orrery-sim/orrery/internal/result/budget"
	"github.com/orrery-sim/orrery/scenarios"
)

var within = flag.Duration("systest.within", 0, "run further seeds of each system for this time, such as 60s")

// sweepWithin gives each scenario an equal part of some time, for the seeds after those of [Exams].
func sweepWithin(ctx context.Context, s *scenarios.System, total time.Duration, logf func(string, ...any)) error {
	if total <= 0 {
		return fmt.Errorf("-systest.within=%v: expected a positive time such as 60s", total)
	}
	list, err := scenarios.Catalog{s}.Scenarios()
	if err != nil {
		return err
	}
	var errs []error
	done := 0
	for _, sc := range list {
		sweep := scenarios.Sweep{Scenario: sc, From: Seeds() + 1, To: math.MaxInt64, Stop: 3}
		sum, err := budget.Limit(sweep, max(total/time.Duration(len(list)), 1)).Run(ctx)
		if err != nil {
			return err
		}
		done += sum.Done
		errs = append(errs, sum.CheckTested())
		logf("%s: %d further seeds, %d failed", sc.FullName(), sum.Done, sum.Failed)
		for _, f := range sum.Failures {
			errs = append(errs, fmt.Errorf("%s, seed %d, %s, expected %s: %s\nreproduce: %s",
				sc.FullName(), f.Seed, f.Outcome, sum.Expected, f.Reason, f.Command))
		}
	}
	if done == 0 {
		return fmt.Errorf("-systest.within=%v: no seed ended in this time", total)
	}
	return errors.Join(errs...)
}
