package scenarios_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/orrery-sim/orrery/checker"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/scenarios/workload"
	"github.com/orrery-sim/orrery/sim"
)

const durable = "knobs: {durable: 'yes'}"

func summaryOf(t *testing.T, s scenarios.Sweep) *scenarios.Summary {
	t.Helper()
	sum, err := s.Run(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	return sum
}

func TestLostDataEarnsNoProof(t *testing.T) {
	o := scenarios.Options{Seed: 1, Forget: true}
	if r := reportOf(t, crashOf(t, forgetful(nil), ""), o); !r.Failed("linearizable") {
		t.Fatalf("without a disguise, the store is %s", r.Status)
	}
	for _, way := range disguises {
		t.Run(way.name, func(t *testing.T) {
			s := crashOf(t, forgetful(way.refuses), way.changes)
			if r := reportOf(t, s, o); r.Status != way.outcome {
				t.Errorf("the run is %s, expected %s: %s", r.Status, way.outcome, r.Reason)
			}
			sum := summaryOf(t, scenarios.Sweep{Scenario: s, Options: o, From: 1, To: 5, Workers: 1, Stop: 1, Proof: true})
			seeds := slices.Concat(sum.NotTested, sum.Failures)
			if sum.Outcomes["ok"] >= 5 || len(seeds) == 0 || !strings.Contains(seeds[0].Reason, way.why) {
				t.Errorf("%v, %+v, expected no proof because of %q", sum.Outcomes, seeds[:min(len(seeds), 1)], way.why)
			}
		})
	}
}

func TestRunThatEndsBeforeAnyWriteIsUnknown(t *testing.T) {
	r := reportOf(t, crashOf(t, forgetful(nil), ""), scenarios.Options{Seed: 1, Until: 60 * time.Millisecond})
	if !r.NotTested || r.ExitCode() != sim.Unknown.ExitCode() {
		t.Errorf("%s, exit code %d: %s", r.Status, r.ExitCode(), r.Reason)
	}
}

// withSeeds limits an excuse to some seeds.
func withSeeds(refuses excuse, seeds ...uint64) excuse {
	return func(p *sim.Proc, op workload.Op, known bool) bool {
		return slices.Contains(seeds, p.World().Seed()) && refuses(p, op, known)
	}
}

func TestSweepFailsIfMostSeedsAreNotTested(t *testing.T) {
	s := crashOf(t, forgetful(withSeeds(refusesWrites, 1, 3)), durable)
	for to, ok := range map[uint64]bool{3: false, 4: true} {
		sum := summaryOf(t, scenarios.Sweep{Scenario: s, From: 1, To: to})
		if sum.OK() != ok || sum.Failed != 0 || len(sum.NotTested) != 2 || sum.Outcomes["ok"] != int(to)-2 {
			t.Errorf("%d seeds: %v, ok is %v", to, sum.Outcomes, sum.OK())
		}
	}
}

func TestOneSeedWithUnreadableDataFailsASweep(t *testing.T) {
	s := crashOf(t, forgetful(withSeeds(staysDown, 2)), durable)
	if sum := summaryOf(t, scenarios.Sweep{Scenario: s, From: 1, To: 5}); sum.Failed != 1 {
		t.Error(sum.Outcomes)
	}
}

func TestProofReplacesUntestedSeeds(t *testing.T) {
	s := crashOf(t, forgetful(withSeeds(refusesWrites, 2, 5, 6)), durable)
	sum := summaryOf(t, scenarios.Sweep{Scenario: s, From: 1, To: 5, Workers: 3, Proof: true})
	if sum.Tested != 5 || sum.To != 8 || len(sum.Covers) != 1 || sum.Covers[0].Runs != 5 {
		t.Errorf("%d tested seeds up to %d cover %v", sum.Tested, sum.To, sum.Covers)
	}
}

func TestFixedFailureWhoseSeedTestsNothing(t *testing.T) {
	s := crashOf(t, forgetful(withSeeds(refusesWrites, 1)), durable+"\nseed: 1\ncheck: linearizable\nworkload: {every: 300ms}")
	s.System.Code = "a program, which gets the shortest search"
	r, err := scenarios.Replay(t.Context(), s, scenarios.Options{})
	if err != nil || !r.AsExpected() || r.Seed != 2 {
		t.Errorf("%+v, %v, expected the run of seed 2", r, err)
	}
}

func TestOwnChecksCount(t *testing.T) {
	system := forgetful(func(p *sim.Proc, _ workload.Op, _ bool) bool {
		if p.World().Now() > 2*time.Second && p.World().Chances()["watched"] < 3 {
			p.Chance("watched")
		}
		return false
	})
	system.Roles = []scenarios.Role{{Name: "spare", Find: (*scenarios.Cluster).Servers, Serves: func(scenarios.Values) bool {
		return true
	}}}
	system.Checks = []scenarios.Check{
		{Name: "uncounted"},
		{Name: "watched", Chance: "late reply to a client"},
		{Name: "counted", Chance: "search", Count: func(*scenarios.Run) int { return 1204 }},
		{Name: "idle", Chance: "retry"},
		{Name: "absent", Chance: "purge", Applies: func(*scenarios.Run) bool { return false }},
	}
	s := crashOf(t, system, durable+"\nchecks: [linearizable, progress, uncounted, watched, counted, idle, absent]")
	r := reportOf(t, s, scenarios.Options{Seed: 1})
	var got []string
	for _, c := range r.Checks[2:] {
		got = append(got, c.Verdict.String()+": "+c.Evidence)
	}
	want := []string{"ok: ", "ok: 3 late replies to a client", "ok: 1,204 searches", "not tested: no retry"}
	if !slices.Equal(got, want) || r.Status != "ok" {
		t.Errorf("%s, %q, expected %q", r.Status, got, want)
	}
	if !slices.Equal(r.Untested, []string{"no operation was answered by spare"}) {
		t.Errorf("notes: %q", r.Untested)
	}

	chosen := reportOf(t, crashOf(t, system, "checks: [absent, progress]"), scenarios.Options{Seed: 1})
	if !chosen.NotTested || !slices.Equal(chosen.ChecksWith(checker.NotTested), []string{"absent"}) {
		t.Errorf("a check that the file chooses: %s, %+v", chosen.Status, chosen.Checks)
	}

	for i, c := range system.Checks {
		system.Checks[i] = scenarios.Check{Name: c.Name}
	}
	if plain := reportOf(t, s, scenarios.Options{Seed: 1}); plain.Hash != r.Hash {
		t.Errorf("counting changes the hash from %s to %s", plain.Hash, r.Hash)
	}
}

func TestLostValuesThatReadAsErrorsEarnNoProof(t *testing.T) {
	for _, lost := range []bool{true, false} {
		broken := map[*sim.World]bool{} // by a crash, if the value of k0 is from before it
		system := forgetful(func(p *sim.Proc, op workload.Op, _ bool) bool {
			switch w := p.World(); {
			case op.Key != "k0":
				return false
			case !lost:
				return restarted(p) && w.Now() < 1500*time.Millisecond
			case op.Name == "write":
				broken[w] = !restarted(p)
			}
			return restarted(p) && broken[p.World()]
		})
		s := crashOf(t, system, durable+"\nworkload: {keys: 3, reads: 0.8}")
		err := summaryOf(t, scenarios.Sweep{Scenario: s, From: 1, To: 30, Workers: 1, Proof: true}).Strict()
		if (err != nil) != lost || lost && !strings.Contains(err.Error(), `"not now" until a write replaced`) {
			t.Errorf("lost is %v: %v", lost, err)
		}
	}
}

func TestSearchForSavedFailureNeedsEvidence(t *testing.T) {
	for want, refuses := range map[string]excuse{
		unreadable: withSeeds(staysDown, 9),
		noWrite: func(p *sim.Proc, op workload.Op, known bool) bool {
			return p.World().Seed() > 5 && refusesWrites(p, op, known)
		},
	} {
		s := crashOf(t, forgetful(refuses), durable+"\nseed: 1\ncheck: linearizable\nworkload: {every: 300ms}")
		s.System.Code = "a program, which gets the shortest search"
		r, err := scenarios.Replay(t.Context(), s, scenarios.Options{})
		if err != nil {
			t.Fatal(err)
		}
		if r.AsExpected() || !strings.Contains(r.Reason, want) {
			t.Errorf("%s: %s, expected %q", r.Status, r.Reason, want)
		}
	}
}

func TestKnobDoesNotHideSavedFailure(t *testing.T) {
	s := crashOf(t, forgetful(withSeeds(refusesWrites, 1)), "seed: 1\ncheck: linearizable")
	r, err := scenarios.Replay(t.Context(), s, scenarios.Options{Knobs: scenarios.Values{"excuse": "silence"}})
	if err != nil || !r.Failed("linearizable") {
		t.Errorf("%+v, %v", r, err)
	}
}

func TestMisspeltRequest(t *testing.T) {
	for name, want := range map[string]string{
		"Opp": `request abort: nobody sent a request "Opp", did you mean "Op"?`, "Op": "", "Snapshot": "",
	} {
		s := crashOf(t, forgetful(nil), "faults: ['at 1s for 1ms: request abort "+name+" n1']")
		if r := reportOf(t, s, scenarios.Options{Seed: 1}); r.Reason != want || r.AsExpected() != (want == "") {
			t.Errorf("%s: %s: %s", name, r.Status, r.Reason)
		}
	}
}
