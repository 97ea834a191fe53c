package systest

import (
	"strings"
	"testing"
	"time"

	"github.com/orrery-sim/orrery/nodes/echo"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/sim"
)

func TestWithin(t *testing.T) {
	broken := *echo.System
	broken.Place = func(c *scenarios.Cluster) {
		echo.System.Place(c)
		c.World().Node("bug", func(*sim.Proc) { panic("the bug") })
	}
	for total, want := range map[time.Duration]string{time.Hour: "the bug", 1: "no seed ended", -1: "expected a positive time"} {
		if err := sweepWithin(t.Context(), &broken, total, t.Logf); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("within %v: %v", total, err)
		}
	}
}
