package risks_test

import (
	"context"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/orrery-sim/orrery/cmd/internal/risks"
	"github.com/orrery-sim/orrery/nodes/app"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/sim"
)

const shop = `scenario: shop
users: {web.page: 30/s, web.buy: 10/s}
defaults: {timeout: 300ms}
services:
  web: {timeout: 2s, page: [100us, ads.pick else skip], buy: [100us, pay.charge]}
  ads: {timeout: 20ms, pick: [100us]}
  pay: {replicas: 2, tries: 2, budget: none, charge: [100us]}
  unused: {nothing: [1ms]}
faults: ["at 1s for 30s: crash web"]
run: 40s
`

func search(t *testing.T, text string, only ...string) risks.Search {
	t.Helper()
	path := filepath.Join(t.TempDir(), "s.yaml")
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	s, err := scenarios.Catalog{app.System}.Load(path)
	if err != nil {
		t.Fatal(err)
	}
	return risks.Search{Scenario: s, Options: scenarios.Options{Seed: 1}, Only: only}
}

func rank(t *testing.T, s risks.Search) *risks.Ranking {
	t.Helper()
	r, err := s.Run(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	return r
}

// A dead service fails the share of the requests that need it, for the ten seconds of the fault. Users of web wait
// for two seconds, so the last ones are only slow.
func TestHarmIsTheShareOfUsers(t *testing.T) {
	r := rank(t, search(t, shop, "dead"))
	want := map[string]float64{"crash web": 9, "crash pay": 2.5, "cut web -> pay": 2.5, "crash ads": 0, "cut web -> ads": 0}
	for _, risk := range r.Risks {
		seconds, known := want[risk.Fault]
		if off := risk.Harm.Seconds() - seconds; !known || off < -0.6 || off > 0.6 || seconds == 0 && off != 0 || risk.Stays {
			t.Errorf("%+v, expected a harm of %v s", risk, seconds)
		}
	}
	if len(r.Risks) != len(want) || r.Risks[0].Fault != "crash web" || r.Calm != 0 || r.Status != sim.OK {
		t.Errorf("%+v", r)
	}
	if !slices.Equal(r.NotTested, []string{"no request reached unused"}) {
		t.Errorf("not tested: %v", r.NotTested)
	}
	if want := "--seed 1 --no-faults --fault 'at 5s for 10s: crash web' --for 35s"; !strings.HasSuffix(r.Risks[0].Command, want) {
		t.Errorf("%s, expected %s", r.Risks[0].Command, want)
	}
}

func TestDeadPodsStayDead(t *testing.T) {
	const pods = "scenario: pods\nusers: {web.page: 5/s}\nkubernetes: {machines: 1}\nservices: {web: {page: [1ms]}}"
	if got := rank(t, search(t, pods, "dead")).Risks[0]; got.Fault != "disable web" || got.Harm < 9*time.Second {
		t.Errorf("%+v", got)
	}
}

func TestRetryStormOutlastsItsFault(t *testing.T) {
	const storm = `scenario: storm
users: {db.read: 60/s}
workload: {timeout: 3s}
services:
  db: {timeout: 200ms, tries: 4, budget: none, backoff: 0s, read: [10ms]}
objectives: [failed < 1% during after, throughput > 1000 during 1s-2s]
faults: ["at 1s for 1s: pause db"]
`
	r := rank(t, search(t, storm, "slow"))
	if got := r.Risks[0]; !got.Stays || got.Outlasts != risks.After || got.Harm < 25*time.Second || r.Status != sim.Violated {
		t.Errorf("%+v", r)
	}
	cured := rank(t, search(t, strings.Replace(storm, "tries: 4", "tries: 1, queue: 5", 1), "slow"))
	if got := cured.Risks[0]; got.Stays || got.Harm == 0 || len(cured.Objectives) != 1 {
		t.Errorf("with a short queue and no retries: %+v", cured)
	}
}

func TestNothingTestedIsNotOK(t *testing.T) {
	if r := rank(t, search(t, shop, "unused")); r.Status != sim.Unknown {
		t.Errorf("%+v", r)
	}
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	s := search(t, shop)
	s.Workers, s.Progress = 1, func(done, _ int) {
		if done == 2 {
			cancel()
		}
	}
	if r, err := s.Run(ctx); err != nil || r.Done != 2 || r.Status != sim.Unknown {
		t.Errorf("interrupted: %+v, %v", r, err)
	}
	if _, err := search(t, shop, "pai").Run(t.Context()); err == nil || !strings.Contains(err.Error(), `did you mean "pay"`) {
		t.Errorf("a misspelt service: %v", err)
	}
}
