package scrape

import (
	"strconv"
	"time"

	"github.com/orrery-sim/orrery/internal/base/inventory"
)

const (
	meshTotal = "istio_requests_total"
	meshTime  = "istio_request_duration_milliseconds"
	gateway   = "istio-ingressgateway" // through which clients call
)

var meshNames = append(histogramNames(meshTime), meshTotal)

// meshBuckets are the defaults of Envoy.
var meshBuckets = newHistogram(time.Millisecond,
	0.5, 1, 5, 10, 25, 50, 100, 250, 500, 1000, 2500, 5000, 10_000, 30_000, 60_000, 300_000, 600_000, 1_800_000, 3_600_000)

// callKey names a counter in the proxy beside a node, or in the gateway.
type callKey struct {
	proxy           string
	inbound         bool
	source, service string
	status          int
	flag            string
}

// called counts a call. A try counts only if the proxy of its replica can have seen it.
func (s *Scraper) called(c inventory.Call) {
	key := callKey{proxy: c.From, source: s.about.Resource(c.From).Service, service: c.Service, status: c.Status, flag: c.Flag}
	if s.run.World.Lookup(c.From).Client() {
		key.proxy, key.source = gateway, gateway
	}
	if c.To != "" {
		key.proxy, key.inbound = c.To, true
		if l := s.targets[c.To].at(s.ticks - 1); s.cuts[[2]string{c.From, c.To}] || l != nil && !l.hosted {
			return
		}
	}
	s.calls.add(key, s.ticks, meshBuckets, c.Took)
}

// readMesh adds Istio's standard metrics. A proxy outlives the restarts of the program beside it.
func (s *Scraper) readMesh(r *Result) {
	if !s.meshed {
		return
	}
	e := r.exporter(s.every, meshNames)
	e.allow("response_code", "0", "200", "429", "500", "502", "503", "504")
	e.allow("response_flags", "-", "DC", "UC", "UF", "UH", "UO", "UT")
	for _, key := range s.calls.keys {
		reporter, from, in := "source", r.namespace(key.source), r.namespace(key.service)
		if key.inbound {
			reporter = "destination"
		}
		if key.source == gateway {
			from = "istio-system"
		}
		own := in
		if !key.inbound {
			own = from
		}
		to := meshBuckets.open(e, meshTime, meshTotal, []string{
			"job", "envoy-stats", "instance", key.proxy, "pod", key.proxy, "namespace", own, "reporter", reporter, "request_protocol", "http",
			"source_workload", key.source, "source_app", key.source, "source_canonical_service", key.source, "source_workload_namespace", from,
			"destination_workload", key.service, "destination_app", key.service, "destination_canonical_service", key.service,
			"destination_service_name", key.service, "destination_service", key.service + "." + in + ".svc.cluster.local",
			"destination_workload_namespace", in, "destination_service_namespace", in,
			"response_code", strconv.Itoa(key.status), "response_flags", key.flag,
		})
		meshBuckets.write(to, *s.calls.steps[key], s.ticks, 1, func(tick int) bool {
			l := s.targets[key.proxy].at(tick)
			return key.proxy == gateway || l != nil && l.listed && l.hosted
		})
	}
}
