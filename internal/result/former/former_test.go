//nolint:staticcheck // it tests deprecated names
package former_test

import (
	"encoding/json"
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/orrery-sim/orrery/faults"
	"github.com/orrery-sim/orrery/nodes/echo"
	"github.com/orrery-sim/orrery/nodes/replica"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/scenarios/compare"
)

func execute(s *scenarios.Scenario, o scenarios.Options) (*scenarios.Run, *scenarios.Report) {
	run := must(scenarios.NewRun(s, o))
	defer run.Close()
	return run, run.Execute(nil)
}

func TestFormerFaultsRunLikeParsedOnes(t *testing.T) {
	s := must(echo.System.Scenario("calm"))
	built := faults.Fault{When: faults.When{At: time.Second}, What: must(faults.ParseWhat("crash n1 for 1s"))}
	run, got := execute(s, scenarios.Options{Faults: faults.Schedule{built}})
	_, want := execute(s, scenarios.Options{Faults: faults.Schedule{faults.MustParse("at 1s: crash n1 for 1s")}})
	if got.Hash != want.Hash || run.Saved().Faults[0].Step == nil {
		t.Errorf("hash %s, expected %s; saved %v", got.Hash, want.Hash, run.Saved().Faults)
	}
}

func TestFormerFieldsOfASystem(t *testing.T) {
	few, unsound := *echo.System, *echo.System
	few.Least = 2
	unsound.Sound = func(scenarios.Values, int) error { return errors.New("unsound") }
	for want, system := range map[string]*scenarios.System{"expected 2 to": &few, "unsound": &unsound} {
		if _, err := system.Scenario("calm"); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%v, expected %s", err, want)
		}
	}
}

func TestFormerFieldsOfAReport(t *testing.T) {
	s, o := must(echo.System.Scenario("restarts")), scenarios.Options{Seed: 1, Mutant: "unsynced"}
	_, r := execute(s, o)
	if err := r.ShowAround(s, o); err != nil || len(r.Around) != 13 || r.Around[6][0] != '>' {
		t.Errorf("%v: %q", err, r.Around)
	}
	for _, p := range r.Phases {
		if p.Asked != p.Operations {
			t.Errorf("asked %d of %d operations", p.Asked, p.Operations)
		}
	}
}

func TestFormerKeysOfAComparison(t *testing.T) {
	s := must(replica.System.Scenario("calm"))
	c := compare.Comparison{Scenario: s, Axes: []compare.Axis{{Knob: "ack", Values: []string{"async", "sync"}}}, From: 1, To: 1}
	var got struct {
		Scenario, Expected string
		Columns            []struct {
			Knobs     []string
			Asked, OK int
			Failed    *int
			P50       int `json:"p50_ns"`
			Measures  []struct{ Name string }
		}
	}
	if err := json.Unmarshal(must(json.Marshal(must(c.Run(t.Context())))), &got); err != nil {
		t.Fatal(err)
	}
	_, r := execute(s, scenarios.Options{Seed: 1, Knobs: scenarios.Values{"ack": "sync"}})
	sync := got.Columns[1]
	if got.Scenario != "replica/calm" || got.Expected != "ok" || sync.Knobs[0] != "ack=sync" || sync.Failed == nil ||
		sync.Asked != len(r.History().Ops) || sync.OK != sync.Asked || sync.P50 <= got.Columns[0].P50 ||
		sync.Measures[len(sync.Measures)-1].Name != "write-p99" {
		t.Errorf("%+v", got)
	}
}
