package app

import (
	"errors"
	"fmt"
	"math"
	"strconv"
	"strings"
	"time"

	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/sim"
)

// proxy is the program that makes the calls of a service.
type proxy string

const (
	noProxy proxy = "none"
	nginx   proxy = "nginx"
	envoy   proxy = "envoy"
	istio   proxy = "istio" // a sidecar, which is Envoy with other defaults
)

func (x proxy) isEnvoy() bool { return x == envoy || x == istio }

// isServer reports whether the service is the proxy itself, and no program with a sidecar. It then looks names up
// ahead of its requests.
func (x proxy) isServer() bool { return x == nginx || x == envoy }

// proxyDefaults replace the field defaults for the calls of a proxy. The settings of the callee replace them in turn.
var proxyDefaults = map[proxy]scenarios.Values{
	// Files of nginx, in src/http.
	nginx: with(noPolicies, scenarios.Values{
		// modules/ngx_http_proxy_module.c, ngx_http_proxy_merge_loc_conf. Since 1.29.7, connections are kept alive.
		"timeout": "60s", "connect-timeout": "60s", "keepalive": "false", "retry-on": "refused unreachable reset timeout",
		// ngx_http_upstream.c, ngx_http_upstream_next: at once, and until each server has had its try.
		"tries": "100", "backoff": "0s",
		// ngx_http_upstream_round_robin.c
		"balance": "round-robin", "max-fails": "1", "fail-timeout": "10s", "panic": "none",
	}),
	// Files of Envoy's API, in envoy/config and envoy/extensions.
	envoy: with(envoyDefaults, scenarios.Values{
		// route_components.proto: timeout, retry_policy and retry_host_predicate. http_connection_manager.proto: stream_idle_timeout.
		"deadline": "15s", "tries": "1", "retry-on": envoy5xx, "retry-at": "any", "timeout": "5m",
		// cluster.proto
		"connect-timeout": "5s", "balance": "round-robin", "panic": "50%",
		// circuit_breaker.proto
		"connections": "1024", "pending": "1024", "parallel-retries": "3",
	}),
	// Files of Istio, in pilot/pkg/networking/core. It turns off the timeouts and circuit breakers of Envoy.
	istio: with(envoyDefaults, scenarios.Values{
		// route/retry/retry.go, DefaultPolicy. Before 1.24, it also retried 503.
		"timeout": "0s", "tries": "3", "retry-on": "refused unreachable",
		// cluster_traffic_policy.go, and connectTimeout of MeshConfig
		"connect-timeout": "10s", "balance": "two-choices", "panic": "none",
	}),
}

// noPolicies turn off what a proxy does only on request, or never.
var noPolicies = scenarios.Values{
	"deadline": "0s", "retry-for": "0s", "retry-at": "other", "budget": "none", "parallel-retries": "any", "hedge": "0s",
	"connections": "any", "pending": "any", "keepalive": "true", "throttle": "0.0", "breaker": "none", "probe": "0s", "outlier": "0",
}

// envoy5xx are the failures that Envoy counts as 5xx (source/common/router/retry_state_impl.cc, wouldRetryFromReset).
const envoy5xx = "refused unreachable reset timeout 5xx"

var envoyDefaults = with(noPolicies, scenarios.Values{
	// route_components.proto, retry_back_off: a pause is random, and the first is below 25 ms.
	"backoff": "12.5ms",
	// outlier_detection.proto
	"eject-on": envoy5xx, "eject-for": "30s", "eject-every": "10s", "eject-most": "10%", "eject-one": "false",
})

// with fills the gaps in own from base, and returns own.
func with(base, own scenarios.Values) scenarios.Values {
	for name, value := range base { // order-free: each name by itself
		if own[name] == "" {
			own[name] = value
		}
	}
	return own
}

// never replaces a timeout of 0s, which means no limit.
const never = 10_000 * time.Hour

// becomeProxy adapts a new caller to the habits of its proxy that are not settings.
func (c *caller) becomeProxy() {
	c.bound, c.pool.hashBound = math.MaxInt32, math.MaxInt32 // a key stays with its replica, whatever the load
	c.pool.picker = c.pool.newPicker(c.pool.endpoints)
	if c.proxy.isEnvoy() {
		c.pool.interval, c.pool.longest = c.EjectEvery, max(c.pool.longest, c.EjectFor)
	}
}

// longestPause returns the limit of the mean pause between tries. Envoy's is max_interval in route_components.proto.
func (x proxy) longestPause(first time.Duration) time.Duration {
	if x.isEnvoy() {
		return 10 * first
	}
	return time.Second
}

// repeats reports whether a request marked once may be sent again after an error. For nginx, it is a POST request
// (ngx_http_upstream_next). Envoy does not look at the method.
func (x proxy) repeats(err error) bool {
	if x == nginx {
		return kindOf(err) == kindRefused || kindOf(err) == kindUnreachable
	}
	return x.isEnvoy() || nothingDone(err)
}

// answer returns what a service answers after a call has failed. nginx and Envoy pass a status on, and have their own
// for the other failures. Any other program answers 500, also behind a sidecar.
func (x proxy) answer(err, answer error) error {
	if err == nil || !x.isServer() {
		return answer
	}
	var failure *Failure
	if !errors.As(answer, &failure) {
		panic("app: a failed call without a Failure")
	}
	cause := kindOf(err)
	if errors.Is(err, ErrNoReplica) {
		cause = kindRefused
	}
	status := cause.status()
	switch {
	case status != 0:
	case cause == kindTimeout || cause == kindUnreachable && x == nginx:
		status = 504
	case x == nginx:
		status = 502
	default:
		status = 503
	}
	return &statusError{failure, status, cause}
}

// exchange sends a message and waits for its answer. Without a timeout for the connection, one timeout covers both.
func exchange[T any](p *sim.Proc, to string, message any, limits sim.CallLimits) (T, error) {
	if limits.Connect == 0 {
		limits.Total = min(limits.Total, limits.Answer)
		if !limits.NewConnection && !limits.KnownAddress {
			return sim.Call[T](p, to, message, limits.Total)
		}
		limits.Connect = limits.Total
	}
	return sim.CallWithin[T](p, to, message, limits)
}

// parallel limits the retries that a caller has in progress, like the circuit breakers of Envoy.
type parallel struct {
	most  count
	share percent // of the calls in progress, if it is not 0
}

// UnmarshalText reads a number, a percentage or "any".
func (l *parallel) UnmarshalText(text []byte) error {
	*l = parallel{most: 3} // circuit_breaker.proto, min_retry_concurrency
	read := l.most.UnmarshalText
	if strings.HasSuffix(string(text), "%") {
		read = l.share.UnmarshalText
	}
	if read(text) != nil {
		return fmt.Errorf("%s, expected a whole number, a percentage such as 20%%, or any", strconv.Quote(string(text)))
	}
	return nil
}

// allows reports whether one more retry may begin.
func (l parallel) allows(retries, calls int) bool {
	return l.most == unlimited || retries < max(int(l.most), int(float64(l.share)*float64(calls)))
}
