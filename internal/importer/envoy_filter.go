package importer

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"go.yaml.in/yaml/v3"

	"github.com/orrery-sim/orrery/internal/base/textfile/yamlfile"
)

// envoyFilter is a filter, whose configuration depends on its kind.
type envoyFilter struct {
	Name  yaml.Node
	Typed yaml.Node `yaml:"typed_config"`
	Old   yaml.Node `yaml:"config"`
}

func (f *envoyFilter) config() *yaml.Node {
	switch {
	case !f.Typed.IsZero():
		return &f.Typed
	case !f.Old.IsZero():
		return &f.Old
	}
	return &yaml.Node{Kind: yaml.MappingNode, Line: f.Name.Line}
}

// is reports whether the name or the type of a filter has this end.
func (f *envoyFilter) is(name, kind string) bool {
	written := yamlfile.Field(&f.Typed, "@type")
	return strings.HasSuffix(f.Name.Value, name) || written != nil && strings.HasSuffix(written.Value, "."+kind)
}

// filterConfig has the fields of the filters fault, local_ratelimit and ext_authz.
type filterConfig struct {
	typed    `yaml:",inline"`
	Disabled bool // on one route

	Delay struct {
		Time       span `yaml:"fixed_delay"`
		Percentage fraction
	}
	Abort struct {
		Status     int `yaml:"http_status"`
		Percentage fraction
	}

	Bucket struct {
		Most int  `yaml:"max_tokens"`
		Fill *int `yaml:"tokens_per_fill"`
		Time span `yaml:"fill_interval"`
	} `yaml:"token_bucket"`
	Enabled  *runtimeFraction `yaml:"filter_enabled"`
	Enforced *runtimeFraction `yaml:"filter_enforced"`
	Headers  noEffect         `yaml:"response_headers_to_add"`

	HTTP struct {
		Server struct {
			URI     noEffect
			Cluster string
			Timeout span
		} `yaml:"server_uri"`
		Path     noEffect `yaml:"path_prefix"`
		Request  noEffect `yaml:"authorization_request"`
		Response noEffect `yaml:"authorization_response"`
	} `yaml:"http_service"`
	GRPC struct {
		Envoy struct {
			Cluster string `yaml:"cluster_name"`
		} `yaml:"envoy_grpc"`
		Timeout span
	} `yaml:"grpc_service"`
	Version  noEffect `yaml:"transport_api_version"`
	Optional bool     `yaml:"failure_mode_allow"`
}

type fraction struct {
	Part float64 `yaml:"numerator"`
	Of   string  `yaml:"denominator"`
}

func (f fraction) part() float64 {
	return min(1, f.Part/cmp.Or(map[string]float64{"TEN_THOUSAND": 1e4, "MILLION": 1e6}[f.Of], 100))
}

type runtimeFraction struct {
	Value fraction `yaml:"default_value"`
	Key   noEffect `yaml:"runtime_key"`
}

func (f *runtimeFraction) partOr(missing float64) float64 {
	if f == nil {
		return missing
	}
	return f.Value.part()
}

// httpFilter is a filter that the model has, as it holds for a listener, a host or a route.
type httpFilter struct {
	filterConfig
	name, kind string
	line       int
	zone       string // of its rate limit, if several routes share it
}

// authorization is a call that must succeed before a request is passed on.
type authorization struct {
	cluster  string
	timeout  span
	optional bool
}

// readFilters returns the filters that the model has, and reports the others.
func (d *draft) readFilters(list []envoyFilter) (known []httpFilter, err error) {
	for _, f := range list {
		one := httpFilter{name: f.Name.Value, line: f.config().Line, zone: "listener"}
		for _, kind := range [][2]string{{"fault", "HTTPFault"}, {"local_ratelimit", "LocalRateLimit"}, {"ext_authz", "ExtAuthz"}} {
			if f.is(kind[0], kind[1]) {
				one.kind = kind[0]
			}
		}
		switch {
		case f.is("router", "Router"):
			err = d.decode(f.config(), &typed{}, "Envoy router")
		case one.kind != "":
			err = d.decode(f.config(), &one.filterConfig, "Envoy "+one.kind)
			known = append(known, one)
		default:
			d.leave(f.Name.Line, "the filter %s", f.Name.Value)
		}
		if err != nil {
			return nil, err
		}
	}
	return known, nil
}

// overrideFilters returns the filters of a host or a route, whose own configurations replace those from above.
func (d *draft) overrideFilters(above []httpFilter, own map[string]yaml.Node, zone string) ([]httpFilter, error) {
	filters := slices.Clone(above)
	for _, name := range slices.Sorted(maps.Keys(own)) {
		n := own[name]
		i := slices.IndexFunc(filters, func(f httpFilter) bool { return f.name == name })
		if i < 0 {
			d.omit(n.Line, "Envoy typed_per_filter_config "+name)
			continue
		}
		var config filterConfig
		f := &filters[i]
		if err := d.decode(&n, &config, "Envoy "+f.kind); err != nil {
			return nil, err
		}
		if f.kind == "ext_authz" {
			f.Disabled = config.Disabled
		} else {
			f.filterConfig, f.line, f.zone = config, n.Line, zone
		}
	}
	return filters, nil
}

// applyFilters adds the steps of some filters to a route.
func (d *draft) applyFilters(filters []httpFilter, r *envoyRoute) {
	for _, f := range filters {
		switch {
		case f.Disabled:
		case f.kind == "fault":
			r.way.delay(f.Delay.Percentage.part(), time.Duration(f.Delay.Time))
			r.way.abort(f.Abort.Percentage.part(), f.Abort.Status)
		case f.kind == "local_ratelimit":
			d.localLimit(&f, &r.way)
		case f.HTTP.Server.Cluster+f.GRPC.Envoy.Cluster != "":
			timeout := cmp.Or(f.HTTP.Server.Timeout, f.GRPC.Timeout, span(200*time.Millisecond)) // ext_authz.proto
			r.asks = append(r.asks, authorization{cmp.Or(f.HTTP.Server.Cluster, f.GRPC.Envoy.Cluster), timeout, f.Optional})
			if f.Enabled.partOr(1) < 1 {
				d.omit(f.line, "Envoy ext_authz filter_enabled")
			}
		}
	}
}

// localLimit adds a token bucket. By default, it is neither enabled nor enforced (local_rate_limit.proto).
func (d *draft) localLimit(f *httpFilter, w *way) {
	b, fill := &f.Bucket, valueOr(f.Bucket.Fill, 1)
	switch {
	case b.Most <= 0 || b.Time <= 0:
	case f.Enabled.partOr(0) < 1 || f.Enforced.partOr(0) < 1:
		d.omit(f.line, "Envoy local_ratelimit without 100% in filter_enabled and filter_enforced")
	default:
		step := fmt.Sprintf("{limit: %s, burst: %d", rateText(fill, time.Duration(b.Time)), min(b.Most-1, 1_000_000))
		if f.zone != "" {
			step += ", zone: " + f.zone
		}
		w.before = append(w.before, step+"}")
	}
}
