package traces

import (
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
)

// attributes are the tags of a span or of its process, by OpenTelemetry's and OpenTracing's semantic conventions.
type attributes map[string]scalar

func (a attributes) first(keys ...string) string {
	for _, key := range keys {
		if value := a[key]; value != "" {
			return string(value)
		}
	}
	return ""
}

// instance returns what tells the replicas of a service apart.
func (a attributes) instance() string {
	return a.first("k8s.pod.name", "service.instance.id", "host.name", "hostname", "ip")
}

// databases are the values of db.system that can name a service.
var databases = strings.Fields("cassandra clickhouse cockroachdb couchbase dynamodb elasticsearch mariadb memcached mongodb mssql " +
	"mysql neo4j opensearch oracle postgresql redis spanner valkey")

// peer returns the service that a client span calls.
func (a attributes) peer() string {
	if service := a.first("peer.service", "service.peer.name"); service != "" {
		return service
	}
	system := strings.ToLower(a.first("db.system.name", "db.system", "db.type"))
	if system == "" || slices.Contains(databases, system) {
		return system
	}
	return "database"
}

// sampled returns the probability with which a trace was kept, or 0 if the attributes do not say.
func (a attributes) sampled() float32 {
	number := func(text string) float64 {
		x, _ := strconv.ParseFloat(text, 64) // 0 is unknown
		return x
	}
	p := number(a.first("sampling.probability"))
	switch sampler := a.first("sampler.type"); {
	case sampler == "const":
		p = 1
	case sampler == "probabilistic":
		p = number(a.first("sampler.param"))
	case a["SampleRate"] != "":
		p = 1 / number(a.first("SampleRate"))
	}
	if !(p >= 1e-9 && p <= 1) {
		return 0
	}
	return float32(p)
}

// threshold is the rejection threshold in the trace state: "TraceState: Probability Sampling" of OpenTelemetry.
var threshold = regexp.MustCompile(`(?:^|,)\s*ot=(?:[^,]*;)?th:([0-9a-f]{1,14})(?:[;,]|$)`)

// sampledByState returns the probability that a W3C trace state gives, or 0.
func sampledByState(state string) float32 {
	m := threshold.FindStringSubmatch(state)
	if m == nil {
		return 0
	}
	rejected, _ := strconv.ParseUint(m[1], 16, 64) // the pattern allows only such numbers
	return float32(1 - float64(rejected)/float64(uint64(1)<<(4*len(m[1]))))
}

// describeSpan fills in what the name and the attributes say.
func (r *Reader) describeSpan(s *span, operation string, a attributes) {
	if route := a.first("http.route"); route != "" && !strings.Contains(operation, "/") {
		operation += " " + route // a template, which the conventions put into the name
	}
	s.operation = r.names.add(operationName(operation))
	if s.kind == client || s.kind == producer {
		s.peer = r.names.add(a.peer())
	}
	if s.sampled == 0 {
		s.sampled = a.sampled()
	}
	s.failed = s.failed || a["otel.status_code"] == "ERROR"
}

// micros converts microseconds. The result is negative if the number is bad.
func micros(v scalar) time.Duration {
	const most = 9e15
	if n := v.integer(); n < most {
		return time.Duration(n) * time.Microsecond
	}
	return -1
}
