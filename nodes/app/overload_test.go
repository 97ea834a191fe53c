package app

import (
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/orrery-sim/orrery/nodes/app/policy"
	"github.com/orrery-sim/orrery/scenarios"
)

// Each row of the tables in docs/failures/overload.md is a scenario, measured as it is and after a change of
// its text.
func TestOverloadChapter(t *testing.T) {
	for _, c := range []struct{ scenario, measured, old, new string }{
		{"limit-per-customer", "failed for k2", "limit: 50/s", "limit: none"},
		{"shed-priority", "failed for web.buy", "sheddable", "critical"},
		{"throttle", "throughput during 2s-6s", "throttle: 2", "throttle: 0"},
		{"breaker", "p(90) during faults", "breaker: 10%", "breaker: none"},
		{"retry-budget", "failed during 15s-20s", "budget: 10%", "budget: none"},
		{"hedging", "p(99)", "hedge: 40ms", "hedge: 0s"},
		{"gray-failure", "failed during faults", "outlier: 3", "outlier: 0"},

		{"limit-local", "failed for k2", "limit-scope: replica", "limit-scope: shared"},
		{"throttle-recovery", "failed during 12s-20s", "throttle: 2", "throttle: 0"},
		{"breaker-one-shard", "failed during faults", "breaker: 10%", "breaker-per: replica, breaker: 10%"},
		{"fallback-overload", "p(95) for web.buy", "else catalog.top", "else skip"},
		{"retry-budget-spent", "failed during faults", "budget: 10%", "budget: 50%"},
		{"hedging-overload", "failed during 12s-15s", "budget: none", "budget: 20%"},
		{"ejection-overload", "failed during 12s-20s", "outlier: 5", "outlier: 0"},
		{"fast-errors", "failed during faults", "balance: least-connections", "outlier: 5"},
	} {
		text, err := files.ReadFile("scenarios/" + c.scenario + ".yaml")
		if err != nil {
			t.Fatal(err)
		}
		if !strings.Contains(string(text), c.old) {
			t.Fatalf("%s does not contain %q", c.scenario, c.old)
		}
		is := measure(t, string(text), c.measured)
		other := measure(t, strings.ReplaceAll(string(text), c.old, c.new), c.measured)
		change, _, _ := strings.Cut(c.new, ",")
		chapterShows(t, c.scenario, fmt.Sprintf("| %s | %s | `%s` |", is, other, change))
	}
}

// 1,000 requests arrive at the end of one window, and 1,000 at the start of the next.
func TestWindowBoundary(t *testing.T) {
	for name, want := range map[string]int{"fixed-window": 200, "sliding-window": 100, "gcra": 100, "token-bucket": 100} { // order-free
		l, got := policy.NewLimits(policy.Limiters[name](policy.Rate{Requests: 100, Per: time.Second, Burst: 100})), 0
		for i := range 2000 {
			if l.Admit("client", 999*time.Millisecond+time.Duration(i/1000)*time.Millisecond) {
				got++
			}
		}
		if got != want {
			t.Errorf("%s admits %d requests, expected %d", name, got, want)
		}
		chapterShows(t, name, fmt.Sprintf("| %d |", want))
	}
}

// chapterShows checks that the chapter has a table row with this name in it and this end.
func chapterShows(t *testing.T, name, end string) {
	t.Helper()
	chapter, err := os.ReadFile("../../docs/failures/overload.md")
	if err != nil {
		t.Fatal(err)
	}
	for line := range strings.SplitSeq(string(chapter), "\n") {
		if strings.Contains(line, "`"+name+"`") && strings.HasSuffix(line, end) {
			return
		}
	}
	t.Errorf("docs/failures/overload.md has no row with `%s` that ends with %s", name, end)
}

// measure runs a scenario with seed 1 and returns a metric such as "failed for k2", for people.
func measure(t *testing.T, text, metric string) string {
	t.Helper()
	s, err := parse(text)
	if err != nil {
		t.Fatal(err)
	}
	name, where, _ := strings.Cut(metric, " ")
	bound := " < 0 " // is never met, so the check reports the value
	if strings.HasPrefix(name, "p(") {
		bound = " < 0s "
	}
	objective, err := scenarios.ParseObjective(name + bound + where)
	if err != nil {
		t.Fatal(err)
	}
	s.Objectives = []scenarios.Objective{objective}
	run, err := scenarios.NewRun(s, scenarios.Options{Seed: 1})
	if err != nil {
		t.Fatal(err)
	}
	defer run.Close()
	for _, c := range run.Execute(nil).Checks {
		if _, value, ok := strings.Cut(c.Reason, ": was "); ok && c.Check == "objectives" {
			value, _, _ = strings.Cut(value, " in ")
			return value
		}
	}
	t.Fatalf("%s was not measured", metric)
	return ""
}
