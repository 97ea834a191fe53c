package scenarios_test

import (
	"encoding/json"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/sim"
)

// claiming returns a correct store with two claims. Clients try the second in each run, and only one seed tests it.
func claiming(t *testing.T, tests uint64) *scenarios.Scenario {
	t.Helper()
	system := forgetful(nil)
	system.Evidence = func(r *scenarios.Run) scenarios.Evidence {
		rare := scenarios.Claim{Name: "rare", Reason: "it failed", Tried: true}
		if r.Options.Seed == tests {
			rare.Chances = 2
		}
		return scenarios.Evidence{Claims: []scenarios.Claim{{Name: "common", Chances: 1}, rare}}
	}
	return crashOf(t, system, durable)
}

func TestClaimThatWasTriedInVainIsNotOK(t *testing.T) {
	r := reportOf(t, claiming(t, 0), scenarios.Options{Seed: 1})
	var text strings.Builder
	if err := r.WriteText(&text); err != nil {
		t.Fatal(err)
	}
	isListed := strings.Contains(text.String(), "\n  rare: it failed\n")
	if !r.NotTested || r.Reason != "not tested: rare: it failed" || r.Strict() == nil || !isListed {
		t.Errorf("the report is\n%s", &text)
	}
}

func TestOneSeedTestsAClaimForAll(t *testing.T) {
	sweep := scenarios.Sweep{Scenario: claiming(t, 3), From: 1, To: 4, Workers: 1, Proof: true}
	resumed := sweep
	sweep.Found = func(r scenarios.Seed) { // as from a journal or another process, in reverse
		text, err := json.Marshal(r)
		resumed.Done = append([]scenarios.Seed{{}}, resumed.Done...)
		if err != nil || json.Unmarshal(text, &resumed.Done[0]) != nil {
			t.Errorf("seed %d does not survive JSON: %v", r.Seed, err)
		}
	}
	want := []scenarios.Claim{{Name: "common", Chances: 4, Runs: 4}, {Name: "rare", Chances: 2, Runs: 1}}
	for _, s := range []*scenarios.Sweep{&sweep, &resumed} {
		sum := summaryOf(t, *s)
		if !sum.OK() || sum.Strict() != nil || sum.Outcomes[scenarios.PartlyTested] != 3 || !reflect.DeepEqual(sum.Claims, want) {
			t.Errorf("outcomes %v, claims %+v, --strict: %v", sum.Outcomes, sum.Claims, sum.Strict())
		}
	}
}

func TestSweepFailsIfNoSeedTestsAClaim(t *testing.T) {
	sum := summaryOf(t, scenarios.Sweep{Scenario: claiming(t, 0), From: 1, To: 3, Workers: 1})
	if err := sum.Strict(); sum.OK() || err == nil || err.Error() != "--strict: no seed tested rare: it failed" {
		t.Errorf("outcomes %v, --strict: %v", sum.Outcomes, err)
	}
}

func TestUnreachedAssertionEarnsNoProof(t *testing.T) {
	s := withProbe(t, "", asserting)
	err := summaryOf(t, scenarios.Sweep{Scenario: s, From: 1, To: 2, Workers: 1, Proof: true}).Strict()
	if err == nil || !strings.Contains(err.Error(), "always dead code: it was never reached") {
		t.Errorf("--strict: %v", err)
	}
}

func TestRequiredCheckIsAClaimFromTheStartOfTheClients(t *testing.T) {
	system := forgetful(nil)
	system.Checks = append(system.Checks, scenarios.Check{Name: "asked", Claim: "it holds", Chance: "look", Required: true})
	place := system.Place
	system.Place = func(c *scenarios.Cluster) {
		place(c)
		c.World().Chance("asked")
	}
	r := reportOf(t, crashOf(t, system, durable), scenarios.Options{Seed: 1}) // its field checks has only linearizable
	want := []scenarios.Claim{{Name: "asked", Check: "asked", Reason: "no look"}}
	if r.Outcome() != sim.OK || r.Strict() == nil || !reflect.DeepEqual(r.Claims, want) {
		t.Errorf("%s, with the claims %+v", r.Status, r.Claims)
	}
}

// A new field must say whether it claims something. If so, a run without evidence for it must not pass a proof.
func TestEveryFieldIsClaimOrSetting(t *testing.T) {
	const (
		settings = "scenario shows tags system nodes knobs labels link workload run start settle seed mutant orrery identity format " +
			"lesson published"
		// Faults without an effect fail --strict, an objective without operations is unknown, and Run.doubt has the rest.
		claims = "faults storm objectives checks check expect"
	)
	system := forgetful(nil)
	find := func(string) (*scenarios.System, []string) { return system, nil }
	_, err := scenarios.Parse("a.yaml", []byte("scenario: a\nsystem: forgetful\nqqqqqqqq: 0"), find)
	if err == nil {
		t.Fatal("the parser accepts any field")
	}
	m := regexp.MustCompile(`expected one of (.*)`).FindStringSubmatch(err.Error())
	if m == nil {
		t.Fatalf("the error lists no fields: %v", err)
	}
	for field := range strings.SplitSeq(m[1], ", ") {
		if !slices.Contains(strings.Fields(settings+" "+claims), field) {
			t.Errorf("the field %s must be either a claim with its chances or a setting: see Run.evidence", field)
		}
	}
}
