package app

import (
	"os"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/orrery-sim/orrery/checker"
	"github.com/orrery-sim/orrery/internal/importer"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/sim"
)

// parts are the texts for the words in capitals of a file in testdata/proxies.
type parts map[string]string

func configuration(t *testing.T, file string, own parts) string {
	t.Helper()
	text, err := os.ReadFile("testdata/proxies/" + file)
	if err != nil {
		t.Fatal(err)
	}
	return regexp.MustCompile(`\b[A-Z]{4,}\b`).ReplaceAllStringFunc(string(text), func(word string) string { return own[word] })
}

// drafted returns the users and services of the draft for a configuration.
func drafted(t *testing.T, file, text string) string {
	t.Helper()
	draft, err := importer.Texts(nil, map[string][]byte{file: []byte(text)})
	if err != nil {
		t.Fatal(err)
	}
	_, application, _ := strings.Cut(string(draft), "\nusers:")
	application, _, _ = strings.Cut(application, "\nfaults:")
	return "users:" + application + "\n"
}

// window is what users saw of their requests that began within some time.
type window struct {
	all, failed float64
	slowest     time.Duration
}

func (w window) share() float64 { return w.failed / w.all }

func seen(report *scenarios.Report, request string, from, to time.Duration) (w window) {
	for _, op := range report.History().Ops {
		if at := time.Duration(op.Call); at < from || at >= to || !strings.HasSuffix(op.Op, request) {
			continue
		}
		if w.all++; op.Outcome != checker.OutcomeOK {
			w.failed++
		} else {
			w.slowest = max(w.slowest, time.Duration(op.Return-op.Call))
		}
	}
	return w
}

// behaviour is a configuration, a fault, and the share of the requests that must fail between two seconds.
type behaviour struct {
	name        string
	parts       parts
	fault       string
	from, to    float64
	least, most float64

	request string // the end of its name; "" is all
	serve   string // replaces the steps of app.serve
	also    func(r *run, w window) bool
}

func (b behaviour) test(t *testing.T, file string) {
	t.Run(b.name, func(t *testing.T) {
		text := drafted(t, file, configuration(t, file, b.parts))
		if b.serve != "" {
			text = strings.ReplaceAll(text, "serve: [1ms]", "serve: ["+b.serve+"]")
		}
		if b.fault != "" {
			text += "faults: [" + b.fault + "]\n"
		}
		from, to := time.Duration(b.from*float64(time.Second)), time.Duration(b.to*float64(time.Second))
		r, report := execute(t, text+"run: "+(to+6*time.Second).String(), nil)
		w := seen(report, b.request, from, to)
		if w.all < 5 || w.share() < b.least || w.share() > b.most || b.also != nil && !b.also(r, w) {
			t.Errorf("%+v, expected a share of %v to %v\n%s", w, b.least, b.most, text)
		}
		if len(report.Breaches()) > 0 {
			t.Errorf("rules broken: %v", report.Breaches())
		}
	})
}

func serviceNamed(r *run, name string) *deployed { return r.services[r.named[name+".serve"].index] }

const (
	lone     = "server a;"
	two      = "server a; server b;"
	tolerant = "server a max_fails=0; server b max_fails=0;"
)

// TestRealNginx compares the rules without a clock with nginx itself.
func TestNginx(t *testing.T) {
	cache := "proxy_cache pages; proxy_cache_valid 200 1s;"
	for _, b := range []behaviour{
		{name: "a lone server is never set aside", parts: parts{"UPSTREAM": lone}, fault: "at 2s for 1s: kill app", from: 3.1, to: 10},
		{name: "two servers are set aside", parts: parts{"UPSTREAM": two}, fault: "at 2s for 1s: kill app", from: 3, to: 12, least: 1, most: 1},
		{name: "for ten seconds", parts: parts{"UPSTREAM": two}, fault: "at 2s for 1s: kill app", from: 13, to: 16},
		{name: "a status is passed on", parts: parts{"UPSTREAM": two}, fault: "at 2s for 8s: errors 100% app-1",
			from: 2, to: 10, least: 0.48, most: 0.52},
		{name: "and ejects nobody", parts: parts{"UPSTREAM": two}, serve: "1ms, 10% fail", to: 60, least: 0.07, most: 0.13},
		{name: "no retries", parts: parts{"UPSTREAM": tolerant, "LOCATION": "proxy_next_upstream off;"}, fault: "at 2s for 8s: kill app-1",
			from: 2, to: 10, least: 0.48, most: 0.52},
		{name: "an inherited timeout", parts: parts{"UPSTREAM": two, "HTTP": "proxy_read_timeout 300ms;"}, fault: "at 2s for 8s: pause app-1",
			from: 2, to: 10},
		{name: "a timeout of a lone server", parts: parts{"UPSTREAM": lone, "HTTP": "proxy_read_timeout 1s;"},
			fault: "at 1s for 5s: request delay 2s app.serve app", from: 1, to: 5.9, least: 1, most: 1},
		{name: "one limit for all", to: 20, least: 0.78, most: 0.87,
			parts: parts{"UPSTREAM": two, "HTTP": "limit_req_zone $server_port zone=all:1m rate=2r/s;", "LOCATION": "limit_req zone=all;"}},
		{name: "a burst waits", to: 20, least: 0.4, most: 0.56,
			parts: parts{"UPSTREAM": two, "HTTP": "limit_req_zone all zone=all:1m rate=5r/s; limit_req zone=all burst=5;"},
			also: func(_ *run, w window) bool {
				return w.slowest > 900*time.Millisecond && w.slowest < 1020*time.Millisecond
			}},
		{name: "a backup", parts: parts{"UPSTREAM": two + "server c backup;", "LOCATION": "proxy_next_upstream_tries 2;"},
			fault: "at 2s for 15s: kill app-1 app-2", from: 2, to: 17, most: 0.03},
		{name: "names are looked up at the start", parts: parts{"UPSTREAM": two}, fault: "at 1s for 8s: lookup-failure nginx -> app", to: 9},
		{name: "a connect timeout", parts: parts{"UPSTREAM": two, "LOCATION": "proxy_connect_timeout 200ms;"}, fault: "at 1s for 8s: crash app-1",
			from: 1.1, to: 9, also: func(_ *run, w window) bool {
				return w.slowest > 200*time.Millisecond && w.slowest < 220*time.Millisecond
			}},
		{name: "a read timeout does not end a connect", parts: parts{"UPSTREAM": two, "LOCATION": "proxy_read_timeout 200ms;"},
			fault: "at 1s for 20s: crash app-1", from: 1.1, to: 9, least: 0.48, most: 0.52},
		{name: "no cache without proxy_cache", parts: parts{"UPSTREAM": lone, "LOCATION": "proxy_cache_valid 200 10m;"},
			fault: "at 9s for 5s: kill app", from: 9, to: 13.9, least: 1, most: 1},
		{name: "a cache expires", parts: parts{"UPSTREAM": lone, "LOCATION": cache}, fault: "at 20s for 9s: kill app",
			from: 22, to: 29, least: 1, most: 1},
		{name: "stale answers", parts: parts{"UPSTREAM": lone, "LOCATION": cache + "proxy_cache_use_stale error;"},
			fault: "at 20s for 9s: kill app", from: 22, to: 29, least: 0.2, most: 0.7},
		{name: "0 tries are any number", parts: parts{"UPSTREAM": two, "LOCATION": "proxy_next_upstream_tries 0; proxy_read_timeout 1d;"},
			fault: "at 2s for 5s: kill app-1", from: 2, to: 7},
		{name: "no try after the time for retries", fault: "at 2s for 8s: pause app-1", from: 2, to: 9, least: 0.48, most: 0.52,
			parts: parts{"UPSTREAM": tolerant, "LOCATION": "proxy_read_timeout 300ms; proxy_next_upstream_timeout 200ms;"}},
	} {
		b.test(t, "nginx.conf")
	}
}

func TestEnvoy(t *testing.T) {
	const (
		pause   = "at 2s for 8s: pause app-1"
		errors  = "at 2s for 8s: errors 100% app-1"
		delay   = "at 1s for 9s: request delay 1s app.serve app"
		report  = "{match: {prefix: /report}, route: {cluster: app, timeout: 30s}},"
		guard   = "{name: envoy.filters.http.ext_authz, typed_config: {grpc_service: {envoy_grpc: {cluster_name: guard}}"
		bucket  = "{name: local_ratelimit, typed_config: {token_bucket: {max_tokens: 2, tokens_per_fill: 2, fill_interval: 1s}"
		all     = "{default_value: {numerator: 100}}"
		another = "retry_host_predicate: [{name: envoy.retry_host_predicates.previous_hosts}]"
	)
	for _, b := range []behaviour{
		{name: "no retries by default", fault: "at 2s for 8s: kill app-1", from: 2, to: 10, least: 0.48, most: 0.52},
		{name: "a timeout for each try", parts: parts{"ACTION": "retry_policy: {retry_on: 5xx, num_retries: 3, per_try_timeout: 0.1s}"},
			fault: pause, from: 2, to: 10, most: 0.15},
		{name: "the timeout covers all tries", parts: parts{"ACTION": "timeout: 1s, retry_policy: {retry_on: 5xx, num_retries: 2}"},
			fault: pause, from: 2, to: 8.9, least: 0.48, most: 0.52},
		{name: "one retry by default", parts: parts{"ACTION": "retry_policy: {retry_on: 5xx}"}, fault: "at 2s for 8s: kill app-1",
			from: 2, to: 10, least: 0.01, most: 0.15},
		{name: "at another server", parts: parts{"ACTION": "retry_policy: {retry_on: 5xx, " + another + "}"}, fault: errors, from: 2, to: 10},
		{name: "a status is no connect failure", parts: parts{"ACTION": "retry_policy: {retry_on: connect-failure}"}, fault: errors,
			from: 2, to: 10, least: 0.48, most: 0.52},
		{name: "a slow route", parts: parts{"ROUTES": report, "ACTION": "timeout: 0.2s"}, fault: delay, from: 1, to: 9, request: "report"},
		{name: "a fast route", parts: parts{"ROUTES": report, "ACTION": "timeout: 0.2s"}, fault: delay, from: 1, to: 9, request: "root",
			least: 1, most: 1},
		{name: "weights", parts: parts{"FIRST": "load_balancing_weight: 9", "ACTION": "timeout: 0s"}, fault: errors,
			from: 2, to: 10, least: 0.88, most: 0.92},
		{name: "10% of two servers is none", parts: parts{"CLUSTER": "outlier_detection: {}"}, fault: errors,
			from: 5, to: 10, least: 0.48, most: 0.52},
		{name: "an ejection", parts: parts{"CLUSTER": "outlier_detection: {max_ejection_percent: 50}"}, fault: errors, from: 5, to: 10},
		{name: "three retries at a time", parts: parts{"ACTION": "retry_policy: {retry_on: 5xx, per_try_timeout: 1s}"},
			fault: "at 0s for 20s: request delay 2s app.serve app", from: 1, to: 9, least: 1, most: 1,
			also: func(r *run, _ window) bool { n := serviceNamed(r, "app").stats.Retries; return n > 30 && n <= 51 }},
		{name: "a status fails a health check at once", fault: errors, from: 3.1, to: 10,
			parts: parts{"CLUSTER": "health_checks: [{interval: 1s, timeout: 1s, unhealthy_threshold: 9, healthy_threshold: 1}]"}},
		{name: "authorization", parts: parts{"FILTERS": guard + "}},"}, fault: "at 2s for 8s: pause guard", from: 2, to: 9, least: 1, most: 1},
		{name: "failure_mode_allow", parts: parts{"FILTERS": guard + ", failure_mode_allow: true}},"}, fault: "at 2s for 8s: pause guard",
			from: 2, to: 9},
		{name: "a rate limit is off by default", parts: parts{"FILTERS": bucket + "}},"}, to: 9},
		{name: "a rate limit", parts: parts{"FILTERS": bucket + ", filter_enabled: " + all + ", filter_enforced: " + all + "}},"},
			to: 20, least: 0.75, most: 0.85},
	} {
		b.test(t, "envoy.yaml")
	}
}

func TestIstio(t *testing.T) {
	const retries = "retries: {attempts: 3, retryOn: 5xx}"
	eject := parts{"POLICY": "outlierDetection: {consecutive5xxErrors: 1, baseEjectionTime: 1m, maxEjectionPercent: 100}"}
	for _, b := range []behaviour{
		{name: "no timeout", fault: "at 1s for 5s: request delay 1500ms app.serve app", from: 1, to: 9},
		{name: "failed connections are retried", fault: "at 2s for 1s: kill app-1 app-2", from: 2.01, to: 5},
		{name: "the program looks names up", fault: "at 1s for 9s: lookup-failure gateway -> app", from: 1.1, to: 8, least: 1, most: 1},
		{name: "a status is not", fault: "at 0s for 20s: errors 50% app", to: 20, least: 0.4, most: 0.6},
		{name: "no limit of retries", parts: parts{"RULE": retries}, fault: "at 0s for 60s: errors 50% app", to: 60, least: 0.04, most: 0.09},
		{name: "a storm", parts: parts{"RULE": retries}, fault: "at 0s for 20s: request abort app.serve app", to: 10, least: 1, most: 1,
			also: func(r *run, w window) bool { return float64(serviceNamed(r, "app").stats.Calls) >= 4*w.all }},
		{name: "retries without attempts", parts: parts{"RULE": "retries: {retryOn: 5xx}"}, fault: "at 0s for 20s: errors 50% app",
			to: 20, least: 0.4, most: 0.6},
		{name: "all pods are ejected", parts: eject, fault: "at 2s for 3s: errors 100% app", from: 5, to: 62, least: 1, most: 1},
		{name: "for a minute", parts: eject, fault: "at 2s for 3s: errors 100% app", from: 71, to: 75},
		{name: "two pods are ejected", parts: eject, fault: "at 1s for 8s: request abort app.serve app-1 app-2", from: 1, to: 9, most: 1,
			also: func(_ *run, w window) bool { return w.failed == 2 }},
	} {
		b.test(t, "istio.yaml")
	}
}

// nginx sends a POST request only once. Envoy repeats it.
func TestProxiesAndOnce(t *testing.T) {
	for program, repeats := range map[string]bool{"nginx": false, "envoy": true} {
		_, report := execute(t, `
users: {edge.buy: 10/s}
services:
  edge: {proxy: `+program+`, timeout: 0s, buy: [{call: shop.buy, tries: 2, timeout: 100ms}]}
  shop: {replicas: 2, buy: [once, 20% wait 1s]}
run: 5s`, nil)
		if twice := report.Outcome() == sim.Violated; twice != repeats {
			t.Errorf("%s: %v", program, report.Outcome())
		}
	}
}

// A proxy answers with its own status also if it asks every replica.
func TestProxyAsksEveryReplica(t *testing.T) {
	const text = `
users: {outer.x: 20/s}
services:
  outer: {proxy: envoy, timeout: 0s, x: [{call: inner.x, tries: 2, retry-on: 502}]}
  inner: {proxy: nginx, x: [every app.x]}
  app: {replicas: 2, x: [fail 503]}
run: 2s`
	for on, retries := range map[string]bool{"500": false, "503": true} {
		r, _ := execute(t, text, scenarios.Values{"routes.outer.x.retry-on": on})
		if got := r.services[1].stats.Retries; got > 0 != retries {
			t.Errorf("retry-on %s: %d retries", on, got)
		}
	}
}

// A proxy passes a status on, and a route is a knob.
func TestChainOfProxies(t *testing.T) {
	const text = `
users: {outer.x: 20/s}
services:
  outer: {proxy: envoy, timeout: 0s, x: [{call: inner.x, tries: 2, retry-on: 502}]}
  inner: {proxy: nginx, x: [app.x]}
  app: {x: [fail 503]}
run: 2s`
	for on, retries := range map[string]bool{"502": false, "500": false, "503": true} {
		r, _ := execute(t, text, scenarios.Values{"routes.outer.x.retry-on": on})
		if got := r.services[1].stats.Retries; got > 0 != retries {
			t.Errorf("retry-on %s: %d retries", on, got)
		}
	}
}

func TestBadRoutes(t *testing.T) {
	for step, want := range map[string]string{
		"{timeout: 1s}":                  "a mapping with call, limit or keep",
		"{call: 5ms}":                    "expected a call",
		"{call: b.x, timeuot: 2s}":       `did you mean "timeout"`,
		"{call: b.x, retry-on: slow}":    "expected any, none, or some of refused",
		"{call: db.read, tries: 2}":      "a call to a store has no settings",
		"{limit: 5/s, call: b.x}":        `call`,
		"{limit: 5/s, burst: 10%}":       "burst",
		"fail 200":                       "a status such as 503",
		"{call: b.y}":                    `"b.y" does not exist`,
		"{keep: 1s, stale-on: any, x: }": `unknown setting "x"`,
	} {
		_, err := parse("scenario: a\nusers: {a.x: 1/s}\nservices: {a: {x: [" + step + "]}, b: {x: [1ms]}, db: {is: database}}")
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v, expected %s", step, err, want)
		}
	}
}

// Each name in the defaults of a proxy is a setting, with a valid value.
func TestProxyDefaults(t *testing.T) {
	for program, defaults := range proxyDefaults {
		valid := 0
		for _, k := range serviceKnobs {
			if value, ok := defaults[k.Name]; ok && k.Check(value) == nil {
				valid++
			}
		}
		if valid != len(defaults) {
			t.Errorf("%s: %d of %d defaults are valid", program, valid, len(defaults))
		}
	}
}

// After a rolling update, calls to all replicas and to shards reach only the new pods.
func TestCallsFollowPods(t *testing.T) {
	_, report := execute(t, `
users: {a.all: 10/s, a.one: 10/s}
kubernetes: {machines: 2}
services:
  a: {timeout: 3s, all: [every b.x], one: [b.x]}
  b: {replicas: 2, balance: shard, x: [1ms]}
faults: ["at 1s: do deploy b"]
run: 30s`, nil)
	if w := seen(report, "", 20*time.Second, 29*time.Second); w.all == 0 || w.failed > 0 {
		t.Errorf("%+v", w)
	}
}
