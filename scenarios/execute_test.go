package scenarios_test

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/orrery-sim/orrery/nodes/echo"
	"github.com/orrery-sim/orrery/scenarios"
)

func TestExecuteEndsWithItsContext(t *testing.T) {
	s, err := scenarios.Catalog{echo.System}.Load("echo/calm")
	if err != nil {
		t.Fatal(err)
	}
	whole, err := scenarios.Execute(t.Context(), s, scenarios.Options{Seed: 1})
	if err != nil || whole.Status != "ok" {
		t.Fatalf("a whole run: %+v, %v", whole, err)
	}

	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	interrupt := func(r *scenarios.Run) { r.World.At(time.Second, "interrupt", cancel) }
	part, err := scenarios.Execute(ctx, s, scenarios.Options{Seed: 1, Observe: interrupt})
	if !errors.Is(err, context.Canceled) || part.Status == "ok" || part.Events >= whole.Events {
		t.Errorf("an interrupted run is %s after %d of %d events: %v", part.Status, part.Events, whole.Events, err)
	}

	if report, err := scenarios.Execute(t.Context(), s, scenarios.Options{Mutant: "no-such"}); report != nil || err == nil {
		t.Errorf("an unknown mutant: %v, %v", report, err)
	}
}
