package program

import (
	"strings"
	"testing"

	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/scenarios/story"
)

// TestStatusIsTheError misspells a path. The report shows the status, and its story does not blame the fault.
func TestStatusIsTheError(t *testing.T) {
	load(t)
	s, err := parse(`
scenario: misspelt
program: ./testdata/probe
replicas: 1
args: [serve]
http: {read: "GET :8080/helo", write: "PUT :8080/helo {value}"}
workload: {clients: 2, keys: 1, every: 40ms}
faults: ["at 500ms for 10ms: pause n1"]
checks: [linearizable]
run: 1s
settle: 1s
`)
	if err != nil {
		t.Fatal(err)
	}
	r, err := scenarios.NewRun(s, scenarios.Options{Seed: 1})
	if err != nil {
		t.Fatal(err)
	}
	defer r.Close()
	report := r.Execute(nil)
	if len(report.Errors) != 1 || report.Errors[0].Error != "HTTP status 404" || report.Errors[0].Example != "404 page not found" {
		t.Errorf("errors: %v", report.Errors)
	}
	told, err := story.Tell(t.Context(), s, r.Options, report)
	if err != nil || !strings.Contains(told.String(), "404 page not found") || strings.Contains(told.String(), "paused") {
		t.Errorf("%v\n%s", err, told)
	}
}
