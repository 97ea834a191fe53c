package budget

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/orrery-sim/orrery/nodes/echo"
	"github.com/orrery-sim/orrery/scenarios"
)

// slow needs 700 ms for a seed, except for the seed that never ends.
type slow struct{ hangs uint64 }

func (w slow) Close() {}

func (w slow) Run(ctx context.Context, seed uint64) (scenarios.Seed, bool) {
	ends := time.After(700 * time.Millisecond)
	if seed == w.hangs {
		ends = nil
	}
	select {
	case <-ctx.Done():
		return scenarios.Seed{}, false
	case <-ends:
		return scenarios.Seed{Seed: seed, Outcome: "ok"}, true
	}
}

func TestLimit(t *testing.T) {
	calm, err := echo.System.Scenario("calm")
	if err != nil {
		t.Fatal(err)
	}
	for hangs, want := range map[uint64]struct{ ok, unknown int }{0: {85, 0}, 1: {0, 0}, 4: {3, 1}} {
		synctest.Test(t, func(t *testing.T) { // its clock is virtual
			s := scenarios.Sweep{Scenario: calm, From: 1, To: 1000, Workers: 1}
			s.Worker = func() (scenarios.Worker, error) { return slow{hangs}, nil }
			sum, err := Limit(s, time.Minute).Run(t.Context())
			if err != nil || sum.Outcomes["ok"] != want.ok || sum.Failed != want.unknown {
				t.Errorf("seed %d hangs: %v, %+v", hangs, err, sum)
			}
		})
	}
}
