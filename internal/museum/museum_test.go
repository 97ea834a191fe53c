package museum

import (
	"testing"

	"github.com/orrery-sim/orrery/nodes/echo"
	"github.com/orrery-sim/orrery/scenarios"
)

func TestVerdicts(t *testing.T) {
	const file = `
scenario: outage
system: echo
faults: ["at 2s for 4s: crash n1"]
objectives: [failed < 1% during faults]
run: 8s
published:
  incident: A server is down
  year: 2000
  source: this test
  kind: told
  fitted: The third number.
  numbers:
    - {means: predicted, of: longest-outage, value: 4s, band: 3s-6s}
    - {means: control, of: failed during 10s-12s, value: 0%, band: 0%-5%}
    - {means: fitted, of: longest-outage, value: 4s, band: 3s-6s, fitted: true}
    - {means: differs, of: longest-outage, value: 1m, band: 50s-70s}
`
	s, err := scenarios.Parse("outage.yaml", []byte(file), func(string) (*scenarios.System, []string) { return echo.System, nil })
	if err != nil {
		t.Fatal(err)
	}
	r, err := Run(nil, s, func(s *scenarios.Scenario, each func(*scenarios.Report)) error {
		_, err := scenarios.Sweep{Scenario: s, From: 1, To: 1, Each: each}.Run(t.Context())
		return err
	})
	if err != nil || len(r.Numbers) != 4 {
		t.Fatalf("%+v, %v, expected four numbers", r, err)
	}
	for _, n := range r.Numbers {
		if n.Verdict != n.Means {
			t.Errorf("%+v is %s, expected %s", n.Measured, n.Verdict, n.Means)
		}
	}
}
