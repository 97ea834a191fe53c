package deploy

import (
	"fmt"
	"net/url"
	"slices"
	"strings"

	"github.com/orrery-sim/orrery/internal/base/inventory"
	"github.com/orrery-sim/orrery/nodes/program/internal/collector"
	"github.com/orrery-sim/orrery/nodes/program/internal/wasm"
	"github.com/orrery-sim/orrery/sim"
)

// A program with the exporter of OpenTelemetry has a collector on its own node, in every run. So looking at spans changes nothing.

// spansLabel is on the nodes with a collector.
const spansLabel = "spans"

// spanDefaults come after the variables of the user, which override them. By default, spans would wait 5 s for their export, and
// a crash or the end of the run would lose most.
var spanDefaults = []string{"OTEL_EXPORTER_OTLP_INSECURE=true", "OTEL_BSP_SCHEDULE_DELAY=100"}

// hasSpans reports whether a program of the user has the exporter. Third-party servers do not count: theirs is off by default.
func (s *Source) hasSpans() bool { return s.isOwn() && s.code != nil && s.code.HasSpans }

// exports has the watchers that receive the spans of a run.
type exports struct {
	possible bool
	watchers []func(inventory.Export)
}

var _ inventory.Traced = (*Running)(nil)

// WatchExports implements inventory.Traced.
func (r *Running) WatchExports(see func(inventory.Export)) bool {
	r.exports.watchers = append(r.exports.watchers, see)
	return r.exports.possible
}

// withCollector returns a boot function that runs a program beside a collector.
func (r *Running) withCollector(server string, code *wasm.Program, o wasm.Options) func(*sim.Proc) {
	r.exports.possible = true
	o.Env, o.Hosts = slices.Concat(o.Env, spanDefaults), slices.Clip(o.Hosts)
	for _, name := range slices.Concat(r.collectors, endpointHosts(o.Env)) {
		taken := slices.ContainsFunc(o.Hosts, func(h wasm.Host) bool { return h.Name == name })
		if !taken && name != "localhost" && !slices.Contains(r.cluster.Servers(), name) {
			o.Hosts = append(o.Hosts, wasm.Host{Name: name, Node: server})
		}
	}
	return func(p *sim.Proc) {
		own := o
		own.Listening = collector.Start(p, r.export).Vacate
		code.Boot(own)(p)
	}
}

// endpointHosts returns the hosts to which some variables send spans.
func endpointHosts(env []string) (hosts []string) {
	for _, variable := range env {
		name, value, _ := strings.Cut(variable, "=")
		if name != "OTEL_EXPORTER_OTLP_ENDPOINT" && name != "OTEL_EXPORTER_OTLP_TRACES_ENDPOINT" {
			continue
		}
		if !strings.Contains(value, "//") {
			value = "//" + value
		}
		if address, err := url.Parse(value); err == nil && hostName.MatchString(address.Hostname()) {
			hosts = append(hosts, address.Hostname())
		}
	}
	return hosts
}

func (r *Running) export(p *sim.Proc, e inventory.Export) {
	skew := p.Now().Sub(sim.Epoch) - p.World().Now()
	e.Node, e.Start = p.Node().Name(), r.Date.Add(skew)
	for _, see := range r.exports.watchers {
		see(r.maskExport(e))
	}
}

// TraceParent returns the header of W3C Trace Context for a request that a client is about to send, or "" if the server has no spans.
func TraceParent(p *sim.Proc, server string) string {
	if n := p.World().Lookup(server); n == nil || n.Label(spansLabel) == "" {
		return ""
	}
	id := sim.Digest(fmt.Sprint(p.Node().Name(), " ", p.World().Events())) | 1
	return fmt.Sprintf("%s%016x-%016[2]x-01", inventory.TraceParent, id)
}
