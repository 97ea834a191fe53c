package app

import (
	"runtime"
	"strings"
	"testing"

	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/sim"
)

// TestEndlessQueue overloads a service. Its requests wait without goroutines, until the limit stops the run.
func TestEndlessQueue(t *testing.T) {
	for settings, queue := range map[string]string{
		"cores: 1":       "requests wait for a core at web-1",
		"receive: 5ms":   "requests wait for a core at web-1",
		"concurrency: 2": "requests wait for their turn at web-1",
	} {
		s, err := parse("scenario: t\nusers: {web.page: 2000/s}\nrun: 10s\n" +
			"services: {web: {replicas: 1, timeout: 20ms, page: [10ms], " + settings + "}}")
		if err != nil {
			t.Fatal(err)
		}
		r, err := scenarios.NewRun(s, scenarios.Options{Seed: 1, MaxWaiting: 3000})
		if err != nil {
			t.Fatal(err)
		}
		before := runtime.NumGoroutine()
		report := r.Execute(nil)
		if more := runtime.NumGoroutine() - before; more > 300 {
			t.Errorf("%s: %d goroutines", settings, more)
		}
		named := strings.Contains(report.Reason, queue) && strings.Contains(report.Reason, "--max-waiting")
		if report.Outcome() != sim.Unknown || !named || !strings.Contains(report.Command, "--max-waiting 3000") {
			t.Errorf("%s: %s: %s\n%s", settings, report.Status, report.Reason, report.Command)
		}
		r.Close()
	}
}
