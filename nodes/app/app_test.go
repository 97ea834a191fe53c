package app

import (
	"fmt"
	"math"
	"strings"
	"testing"
	"time"

	"github.com/orrery-sim/orrery/nodes/cache"
	"github.com/orrery-sim/orrery/nodes/systest"
	"github.com/orrery-sim/orrery/scenarios"
)

func TestSystem(t *testing.T) { systest.Check(t, System) }

func parse(text string) (*scenarios.Scenario, error) {
	return scenarios.Parse("app.yaml", []byte(text), func(name string) (*scenarios.System, []string) {
		if name != System.Name {
			return nil, []string{System.Name}
		}
		return System, []string{System.Name}
	})
}

// execute runs an application with seed 1.
func execute(t *testing.T, text string, knobs scenarios.Values) (*run, *scenarios.Report) {
	t.Helper()
	s, err := parse("scenario: test\nsettle: 0s\n" + text)
	if err != nil {
		t.Fatal(err)
	}
	r, err := scenarios.NewRun(s, scenarios.Options{Seed: 1, Knobs: knobs})
	if err != nil {
		t.Fatal(err)
	}
	defer r.Close()
	report := r.Execute(nil)
	return of(r.Cluster), report
}

func near(t *testing.T, what string, got, want, band float64) {
	t.Helper()
	t.Logf("%s: %.4g, theory %.4g", what, got, want)
	if math.Abs(got-want) > band*want {
		t.Errorf("%s: %.4g, expected %.4g within %.0f%%", what, got, want, 100*band)
	}
}

// The mean wait in a queue with c cores (A. K. Erlang, 1917).
func TestErlangC(t *testing.T) {
	for _, c := range []struct {
		cores int
		load  float64
	}{{1, 0.5}, {1, 0.7}, {4, 0.8}} {
		offered, blocked := c.load*float64(c.cores), 1.
		for i := 1; i <= c.cores; i++ {
			blocked = offered * blocked / (float64(i) + offered*blocked)
		}
		waits := blocked / (1 - c.load*(1-blocked))
		r, _ := execute(t, fmt.Sprintf(`
users: {a.x: %g/s}
services: {a: {cores: %d, timeout: 100s, x: [exponential 1ms]}}
run: %ds`, 1000*offered, c.cores, 40/c.cores), nil)
		mean := float64(r.services[0].stats.waited.Microseconds()) / float64(r.services[0].stats.latency.n)
		near(t, fmt.Sprintf("%d cores, load %v: mean wait in µs", c.cores, c.load), mean, 1000*waits/(float64(c.cores)*(1-c.load)), 0.1)
	}
}

func TestRetriesMultiply(t *testing.T) {
	const layers = `
users: {a.x: 2/s}
defaults: {timeout: 100s, tries: 3, budget: none}
services: {a: {x: [b.x]}, b: {x: [c.x]}, c: {x: [d.x]}, d: {x: [e.x]}, e: {x: [fail]}}
workload: {timeout: 100s}
run: 20s`
	r, report := execute(t, layers, nil)
	near(t, "calls of the fifth layer for each request", float64(r.services[4].stats.Calls)/float64(len(report.History().Ops)), 243, 0.001)
	r, report = execute(t, layers, scenarios.Values{"defaults.budget": "10%"})
	calls := float64(r.services[4].stats.Calls)
	if most := 1.1*1.1*1.1*1.1*1.1*float64(len(report.History().Ops)) + 150; calls > most {
		t.Errorf("%v calls with budgets of 10%%, expected at most %.0f", calls, most)
	}
}

// J. Dean and L. Barroso, "The Tail at Scale", 2013.
func TestTailAtScale(t *testing.T) {
	_, report := execute(t, `
users: {a.x: 50/s}
services: {a: {timeout: 9s, x: [every leaf.x]}, leaf: {replicas: 100, cores: 8, timeout: 9s, x: [1ms, 1% wait 100ms]}}
run: 10s`, nil)
	slow, all := 0., 0.
	for _, op := range report.History().Ops {
		if all++; time.Duration(op.Return-op.Call) > 90*time.Millisecond {
			slow++
		}
	}
	near(t, "share of slow requests", slow/all, 1-math.Pow(0.99, 100), 0.08)
}

// The mean latency with the better of two random replicas, in multiples of the work (M. Mitzenmacher,
// "The Power of Two Choices in Randomized Load Balancing", 2001).
func TestTwoChoices(t *testing.T) {
	const text = `
users: {a.x: 1800/s}
workload: {clients: 1}
services: {a: {replicas: 20, timeout: 9s, x: [exponential 10ms]}}
run: 10s`
	for balance, want := range map[string]float64{"two-choices": 2.61, "random": 10} {
		r, _ := execute(t, text, scenarios.Values{"defaults.balance": balance})
		x := &r.services[0].stats
		busy, _ := r.services[0].cpuTime(r.cluster.World())
		near(t, balance+": mean latency in multiples of the work", float64((x.waited+busy).Milliseconds())/float64(10*x.latency.n), want, 0.2)
	}
}

// An entry that is read r times a second and lives for T is in the cache with probability rT/(1+rT).
func TestCacheHits(t *testing.T) {
	r, _ := execute(t, `
users: {c.read: 500/s}
workload: {keys: 500}
services: {c: {is: cache, of: d, ttl: 2s, jitter: "0"}, d: {is: database}}
run: 20s`, nil)
	sum, want := 0., 0.
	for i := 1; i <= 500; i++ {
		sum += 1 / float64(i)
	}
	for i := 1; i <= 500; i++ {
		p := 1 / float64(i) / sum
		want += p * 1000 * p / (1 + 1000*p)
	}
	hits := r.services[0].part.State().(*cache.Tier).Count.HitRate
	near(t, "hit rate", float64(hits.Part)/float64(hits.Of), want, 0.05)
}

// A backlog drains at the rate of the capacity that the normal load leaves free.
func TestBacklogDrains(t *testing.T) {
	_, report := execute(t, `
users: {a.x: 300/s}
services: {a: {timeout: 100s, x: [1ms]}}
workload: {timeout: 100s}
faults: [at 2s for 2s: load 8x]
run: 10s`, nil)
	const capacity, normal, peak = 1000, 300, 8 * 300
	drained := 0.
	for _, op := range report.History().Ops {
		if op.Return-op.Call > int64(50*time.Millisecond) {
			drained = max(drained, float64(op.Return)/1e9)
		}
	}
	near(t, "seconds until the backlog is gone", drained-4, 2*(peak-capacity)/float64(capacity-normal), 0.1)
}

// A saved run contains its application, so it repeats without any other file.
func TestSavedRun(t *testing.T) {
	const text = "scenario: x\nusers: {a.x: 50/s}\nservices: {a: {x: [1ms, b.read]}, b: {is: database}} # two\nrun: 1s"
	s, err := parse(text)
	if err != nil {
		t.Fatal(err)
	}
	var hashes []string
	for _, knobs := range []scenarios.Values{{"services.a.replicas": "2", "services.b.ack": "async"}, nil} {
		r, err := scenarios.NewRun(s, scenarios.Options{Seed: 3, Knobs: knobs})
		if err != nil {
			t.Fatal(err)
		}
		hashes = append(hashes, r.Execute(nil).Hash)
		r.Close()
		if s, err = parse(string(r.Saved().YAML())); err != nil {
			t.Fatal(err)
		}
	}
	if hashes[0] != hashes[1] {
		t.Errorf("hashes %s", hashes)
	}
}

func TestErrors(t *testing.T) {
	for _, c := range []struct{ text, want string }{
		{`a: {x: [orders.y]}`, `6:11: service "orders" does not exist, expected one of web, a`},
		{`stock: {x: [stokc.x]}`, `6:15: service "stokc" does not exist, did you mean "stock"?`},
		{`a: {x: [web.pgae]}`, `6:11: request "web.pgae" does not exist, did you mean "web.page"?`},
		{`a: {x: [1ms], timeuot: 1s}`, `6:17: unknown setting "timeuot", did you mean "timeout"?`},
		{`a: {x: [1ms], timeout: 100}`, `6:26: timeout: "100" is not a duration, such as 1s`},
		{`a: {x: [5]}`, `6:11: a.x: "5" is neither work such as 5ms nor a request such as stock.count`},
		{`q: {is: queue}`, `6:3: q: a queue needs a request that processes its events, such as to: orders.ship`},
		{`q: {is: queue, to: web.pgae}`, `6:22: request "web.pgae" does not exist, did you mean "web.page"?`},
		{`q: {is: queue, to: web.page, delivery: exactly-once}`, `6:42: delivery: "exactly-once" is not one of at-most-once, at-least-once`},
		{`a: {x: [1ms], limit: 5}`, `6:24: limit: "5", expected a rate such as 400/s`},
		{`a: {x: [1ms], x: [2ms]}`, `6:17: x is given twice`},
		{`c: {is: cache}`, `6:3: c: a cache needs a database behind it`},
		{`c: {is: cache, of: web}`, `6:22: request "web.write" does not exist`},
		{`c: {is: kafka}`, `6:11: unknown kind of store "kafka", expected one of cache, database, jobs, queue, raft, saga`},
		{`a: {y: 5ms}`, `6:10: y: a request is a list of steps: [5ms]`},
		{`a-1: {x: [1ms]}`, `6:3: a service cannot be called "a-1", because replicas have such names`},
		{`a: {replicas: 1000, x: [1ms]}`, `5:3: the services have 1001 replicas together, expected at most 1000`},
		{`d: {is: database, replicas: 1}`, `6:3: d: knob k: semisync waits for 1 replica, but there are only 0`},
		{`all: {x: [1ms]}`, `6:3: a service cannot be called "all"`},
		{`d: {is: database, ack: syn}`, `6:26: ack: "syn" is not one of async, semisync, sync`},
		{"a: {x: [b.x]}\n  b: {x: [a.x]}", `6:7: requests call each other in a circle: a.x -> b.x -> a.x`},
		{"a: {x: [1ms]}\nfaults: [at 5s: crash b]", `7:23: `},
	} {
		text := "scenario: test\nusers:\n  web.page: 5/s\nservices:\n  web: {page: [1ms]}\n  " + c.text
		s, err := parse(text)
		if err == nil { // a run finds the errors in faults
			_, err = scenarios.NewRun(s, scenarios.Options{})
		}
		if err == nil || !strings.HasPrefix(err.Error(), "app.yaml:"+c.want) {
			t.Errorf("%s\n%v\nexpected %s", c.text, err, c.want)
		}
	}
	for value, want := range map[string]string{"5": "such as 120/s", "5 users, a.y: 5/s": "the same unit", "2000 users": "at most 999"} {
		if _, err := parse("scenario: test\nusers: {a.x: " + value + "}\nservices: {a: {x: [1ms], y: [1ms]}}"); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v\nexpected %s", value, err, want)
		}
	}
}

func TestWarnings(t *testing.T) {
	s, err := parse(`
scenario: test
users: {a.x: 5/s}
services:
  a: {x: [b.x, c.x, async b.x]}
  b: {timeout: 400ms, tries: 3, x: [1ms]}
  c: {timeout: 400ms, tries: 3, deadline: 900ms, x: [1ms]}`)
	want := "[app.yaml:5:11: a.x may wait 1.2s for b.x (3 tries of 400ms), but its own callers give up after 1s]"
	if err != nil || fmt.Sprint(s.Warnings) != want {
		t.Errorf("%v, %v\nexpected %s", s.Warnings, err, want)
	}
}
