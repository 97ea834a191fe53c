package museum

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/orrery-sim/orrery/nodes"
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
    - {means: given, of: longest-outage, value: 4s, band: 3s-6s}
    - {means: control, of: failed during 10s-12s, value: 0%, band: 0%-5%}
    - {means: fitted, of: longest-outage, value: 4s, band: 3s-6s, fitted: true}
    - {means: differs, of: longest-outage, value: 1m, band: 50s-70s}
`
	s, err := scenarios.Parse("outage.yaml", []byte(file), func(string) (*scenarios.System, []string) { return echo.System, nil })
	if err != nil {
		t.Fatal(err)
	}
	r, err := Run(nil, s, oneSeed(t))
	if err != nil || len(r.Numbers) != 4 {
		t.Fatalf("%+v, %v, expected four numbers", r, err)
	}
	for _, n := range r.Numbers {
		if n.Verdict != n.Means {
			t.Errorf("%+v is %s, expected %s", n.Measured, n.Verdict, n.Means)
		}
	}
}

func oneSeed(t *testing.T) Sweep {
	return func(s *scenarios.Scenario, each func(*scenarios.Report)) error {
		_, err := scenarios.Sweep{Scenario: s, From: 1, To: 1, Each: each}.Run(t.Context())
		return err
	}
}

// TestInputs replays outages whose files do not admit that their numbers were chosen.
func TestInputs(t *testing.T) {
	const published = "\npublished: {incident: x, year: 2000, source: x, kind: told, fitted: x, numbers: [{means: x, %s}]}"
	const app = "users: {db.read: 31/s}\nservices: {db: {concurrency: 1, read: [12200us]}}\n"
	for _, c := range []struct{ file, number, input string }{
		{app + "faults: ['at 1s for 9s: errors 40% db']\nrun: 11s", "of: failed during faults, value: 40%, band: 30%-50%", "errors 40% db"},
		{app + "faults: ['at 1s for 4s: kill db']\nrun: 9s", "of: failed during faults, value: 100%, band: 95%-100%", "everything fail"},
		{
			app + "defaults: {replicas: 2, tries: 2}\nknobs: {defaults.timeout: 400ms}\nfaults: ['at 1s for 4s: crash db-1']\nrun: 6s",
			"of: max, value: 450ms, band: 400ms-500ms", "the knob defaults.timeout",
		},
		{ // a metastable failure outlasts its fault, so this is a prediction
			app + "defaults: {timeout: 3s, tries: 5, budget: none, backoff: 0s}\nworkload: {timeout: 20s}\n" +
				"faults: ['at 2s for 20s: slow 5x db']\nrun: 45s", "of: failed during 35s-45s, value: 100%, band: 90%-100%", "",
		},
	} {
		path := filepath.Join(t.TempDir(), "outage.yaml")
		if err := os.WriteFile(path, []byte("scenario: outage\n"+c.file+fmt.Sprintf(published, c.number)), 0o600); err != nil {
			t.Fatal(err)
		}
		s, err := nodes.All.Load(path)
		if err != nil {
			t.Fatal(err)
		}
		r, err := Run(nil, s, oneSeed(t))
		if err != nil {
			t.Fatal(err)
		}
		if n := r.Numbers[0]; !strings.HasSuffix(n.Input, c.input) || (n.Verdict == Predicted) != (c.input == "") {
			t.Errorf("%s: %+v is %s from %q, expected %q", c.number, n.Measured, n.Verdict, n.Input, c.input)
		}
	}
}

// TestAdmittedInputs takes the mark fitted from two exhibits. The command must still not call their numbers predicted.
func TestAdmittedInputs(t *testing.T) {
	for _, name := range []string{"devices/google-2025-small", "dns/aws-2025"} {
		s, err := nodes.All.Load(name)
		if err != nil {
			t.Fatal(err)
		}
		s.Published.Cure = ""
		for i := range s.Published.Numbers {
			s.Published.Numbers[i].Fitted = false
		}
		r, err := Run(nil, s, oneSeed(t))
		if err != nil {
			t.Fatal(err)
		}
		for _, n := range r.Numbers {
			if n.Verdict != Given {
				t.Errorf("%s: %s is %s", name, n.Means, n.Verdict)
			}
		}
	}
}
