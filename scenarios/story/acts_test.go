package story_test

import (
	"strings"
	"testing"

	"github.com/orrery-sim/orrery/internal/dev/effort"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/scenarios/story"
)

// TestMechanisms tells why designs fail that have no bug, and checks every sentence of these stories.
func TestMechanisms(t *testing.T) {
	cases := []struct{ scenario, says string }{
		{"chain/double-spend", "secretly mines a chain"},
		{"cache/stampede-unprotected", "every client that misses k0 reads it"},
		{"cache/avalanche", "entries of the cache have expired"},
		{"cache/penetration", "for keys without a row"},
		{"quorum/slow-clock", "which therefore wins"},
		{"quorum/not-linearizable", ": the check linearizable fails"},
		{"queue/unflushed", "without waiting for any disk"},
		{"zab/paused-holder", "whose session has lost the lock"},
		{"replica/fallback", "stops waiting for replicas"},
		{"txn/causal-reverse", "No order that agrees with real time"},
		{"app/shed-all-critical", "all requests in its full queue are critical"},
		{"app/throttle-recovery", "begins to reject its own calls"},
		{"app/retry-budget-spent", "its retry budget is spent"},
		{"app/ill-checks-all-out", "asks no replica of web"},
		{"app/ejection-overload", "ejects stock-"},
	}
	for _, c := range cases[:effort.Of(3, len(cases))] {
		r, report := recorded(t, c.scenario, scenarios.Options{Seed: 1})
		told := story.Of(r, report)
		if !strings.Contains(told.String(), c.says) {
			t.Errorf("%s: no sentence says %q:\n%s", c.scenario, c.says, told)
		}
		for _, s := range told.Sentences {
			if !holds(r, report, s) {
				t.Errorf("%s: not true at event %d: %s", c.scenario, s.Event, s.Text)
			}
		}
	}
}

// A request that waits at the gate of a replica does not wait for a retry.
func TestWaitBehindOthers(t *testing.T) {
	r, report := recorded(t, "app/hedging-off", scenarios.Options{Seed: 3503})
	told := story.Of(r, report)
	if s := told.Sentences[0]; !strings.Contains(s.Text, "behind other requests") || !holds(r, report, s) {
		t.Error(told)
	}
}

// Of two crashes, the first one after the write has lost it. A correct database would have only the last write before that.
func TestCrashThatLosesAWrite(t *testing.T) {
	told := story.Of(recorded(t, "cache/database-crash", scenarios.Options{Seed: 6622, Mutant: "unsynced"})).String()
	if !strings.Contains(told, "3.00s  db crashes") || !strings.Contains(told, "db restarts without k0=9004") {
		t.Error(told)
	}
}

// TestNothingMisleads has runs in which a true sentence about something else lies near at hand.
func TestNothingMisleads(t *testing.T) {
	for _, c := range []struct {
		scenario, mutant string
		seed             uint64
		says, omits      string
	}{
		{"quorum/sloppy", "", 4995, "counts the answer of the substitute n3", "before n3 has it"}, // n3 is no replica of the key
		{"files/cut-off", "acks-alone", 9945, "n2 acknowledges a write after 1", "group 5"},
		{"shard/grow-crashes", "trusts-double-writes", 8121, "the connection is refused", "in time"},
	}[:effort.Of(1, 3)] {
		told := story.Of(recorded(t, c.scenario, scenarios.Options{Seed: c.seed, Mutant: c.mutant})).String()
		if !strings.Contains(told, c.says) || strings.Contains(told, c.omits) {
			t.Errorf("%s: expected %q, and not %q:\n%s", c.scenario, c.says, c.omits, told)
		}
	}
}

// A failure that the next fault has caused is no aftermath of the one before.
func TestNoAftermathOfTheNextFault(t *testing.T) {
	told := story.Of(recorded(t, "app/rollout-undrained", scenarios.Options{Seed: 3061})).String()
	if strings.Contains(told, "The fault ends") || !strings.Contains(told, "web-1 gets SIGTERM") {
		t.Error(told)
	}
}

// Most failures of this run come before its first success, and have another error than the later ones.
func TestMostIsEarned(t *testing.T) {
	told := story.Of(recorded(t, "app/storm-policies", scenarios.Options{Seed: 5, Mutant: "probes-ignored"})).String()
	if !strings.Contains(told, "After the start, most failed operations") {
		t.Error(told)
	}
}

// A circuit breaker can open when a rate limit has rejected a call, without blaming that call.
func TestNoBreachWithoutABug(t *testing.T) {
	if _, report := recorded(t, "app/limit-local", scenarios.Options{Seed: 2832}); len(report.Breaches()) > 0 {
		t.Error(report.Breaches()[0].Text)
	}
}

// acts are the wrong acts behind some known bugs, as their stories name them.
var acts = map[string]string{
	"app/failures-leak":               "goes on counting its failed request",
	"shard/grows-across-regions":      "although it may only take those of its own",
	"cache/waits-forever":             "instead of giving that up after 1s",
	"devices/waits-forever":           "instead of asking again",
	"lease/compares-clocks":           "because it compares its own clock",
	"paxos/spare-waits":               "n2, a spare, hears of no leader and only waits",
	"queue/beats-between-batches":     "it has sent no heartbeat",
	"quorum/forgets-own-writes":       "on a stale read without its own 42000",
	"quorum/shares-substitute":        "as a substitute for one more replica",
	"schema/changes-unit":             "new takes the stored price 1000 for cents",
	"training/saves-late":             "the checkpoint of step 12, which arrives late",
	"zab/commits-inherited":           "n3 commits its log up to entry 148 as soon as it leads",
	"zab/counts-old-entries":          "n3 commits entry 342 of an older epoch",
	"zab/refuses-winner":              "n3 refuses to follow n2",
	"zab/strands-followers":           "no copy of its state",
	"commit/tells-early":              "before that decision is on its disk",
	"quorum/acknowledges-from-memory": "Neither is on its disk yet",
	"replica/counts-divergent-log":    "as an acknowledgement up to entry",
	"search/ignores-rivals":           "does not learn its term",
	"txn/forgets-reads":               "explains the results of",
	"zab/ignores-tokens":              "although it has seen the newer token",
	"zab/forgets-tokens":              "forgets them after its restart",
	"zab/leaves-orphans":              "Such a key blocks that lock",
	"bank/pays-anew":                  "asks for it again with a new ID",
	"cache/shares-across-writes":      "n2 caches the row of k26 that it asked for at 0.79s, although it learned of a write of k26",
	"chain/stubborn":                  "stays with its own",
	"devices/answers-early":           "although device 15 has not carried it out",
	"dns/ignores-age":                 "dns replaces plan 14 by plan 5 of n1, which is older",
	"files/acks-alone":                "n2 acknowledges a write after 1 of the 3 disks of group 0",
	"files/copies-primary":            "damaged data from the primary n6",
	"files/ignores-intervals":         "goes on as the primary of group 4 in epoch 2",
	"outbox/marks-first":              "relay notes that it has sent change",
	"outbox/sends-in-parallel":        "relay has brought k19.0=6005 to index after k19.0=9008",
	"paxos/accepts-old-ballots":       "accepts entry 313 of ballot 6 from n2, although it has promised ballot 14",
	"replica/ignores-divergence":      "although their logs differ after entry",
	"region/keeps-tail":               "eu should copy the orders of us, but keeps 9 others",
	"region/not-fenced":               "eu sells, although its lease ended",
	"saga/notes-late":                 "orders had asked payment to serve order 29005 without a note",
	"schema/overwrites-others":        "for new, which has only read revision",
	"search/promotes-any-copy":        "n3 makes n2 the primary",
	"training/forgets-momentum":       "without the momentum",
	"training/forgets-position":       "with example 0, although 960",
}
