package importer

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	"go.yaml.in/yaml/v3"

	"github.com/orrery-sim/orrery/internal/base/textfile/yamlfile"
)

// The parts of an Envoy configuration that the model uses. Before version 3 of its API, some had other places.
type (
	envoyConfig struct {
		Static struct {
			Listeners, Clusters []yaml.Node
			Secrets             noEffect
		} `yaml:"static_resources"`
		Listeners, Clusters []yaml.Node // as people abbreviate it
		Resources           yaml.Node   // of a file to which dynamic_resources points
		Admin, Node         noEffect
		Version             noEffect `yaml:"version_info"`
	}
	listenerConfig struct {
		typed     `yaml:",inline"`
		Name      string
		Address   yaml.Node
		Direction noEffect `yaml:"traffic_direction"`
		Chains    []struct {
			Name   noEffect
			Match  noEffect `yaml:"filter_chain_match"` // each route has its own users
			Socket struct {
				Name   noEffect
				Config tlsContext `yaml:"typed_config"`
			} `yaml:"transport_socket"`
			TLS     *tlsContext `yaml:"tls_context"` // before version 3
			Filters []envoyFilter
		} `yaml:"filter_chains"`
	}
	typed struct {
		Type   noEffect `yaml:"@type"`
		Prefix noEffect `yaml:"stat_prefix"`
		Log    noEffect `yaml:"access_log"`
	}
	tlsContext struct {
		typed   `yaml:",inline"`
		Keys    noEffect `yaml:"common_tls_context"`
		Require bool     `yaml:"require_client_certificate"`
	}
	// headerChanges are fields of all levels of a route configuration.
	headerChanges struct {
		Name           noEffect
		AddRequest     noEffect `yaml:"request_headers_to_add"`
		AddResponse    noEffect `yaml:"response_headers_to_add"`
		RemoveRequest  noEffect `yaml:"request_headers_to_remove"`
		RemoveResponse noEffect `yaml:"response_headers_to_remove"`
	}
	httpManager struct {
		typed   `yaml:",inline"`
		Codec   noEffect `yaml:"codec_type"`
		Remote  noEffect `yaml:"use_remote_address"`
		ID      noEffect `yaml:"generate_request_id"`
		Tracing noEffect
		Idle    *span         `yaml:"stream_idle_timeout"`
		Filters []envoyFilter `yaml:"http_filters"`
		Routes  struct {
			headerChanges `yaml:",inline"`
			Hosts         []virtualHost `yaml:"virtual_hosts"`
		} `yaml:"route_config"`
	}
	virtualHost struct {
		headerChanges `yaml:",inline"`
		Domains       noEffect
		Retry         *retryPolicy         `yaml:"retry_policy"`
		Filters       map[string]yaml.Node `yaml:"typed_per_filter_config"`
		Routes        []struct {
			headerChanges `yaml:",inline"`
			Match         yaml.Node // it only names the route
			Decorator     noEffect
			Route         routeAction
			Filters       map[string]yaml.Node `yaml:"typed_per_filter_config"`
		}
	}
	routeAction struct {
		Cluster  string
		Weighted struct {
			Clusters []weighted
			Total    noEffect `yaml:"total_weight"`
		} `yaml:"weighted_clusters"`
		Timeout *span
		Retry   *retryPolicy `yaml:"retry_policy"`
		Hash    []yaml.Node  `yaml:"hash_policy"`
		Mirrors []struct {
			Cluster string
			Part    *runtimeFraction `yaml:"runtime_fraction"`
		} `yaml:"request_mirror_policies"`

		Prefix   noEffect `yaml:"prefix_rewrite"`
		Regex    noEffect `yaml:"regex_rewrite"`
		Host     noEffect `yaml:"host_rewrite_literal"`
		AutoHost noEffect `yaml:"auto_host_rewrite"`
	}
	weighted struct {
		Name   string
		Weight float64
	}
	retryPolicy struct {
		On       string `yaml:"retry_on"`
		Retries  *int   `yaml:"num_retries"`
		Timeout  span   `yaml:"per_try_timeout"`
		Statuses []int  `yaml:"retriable_status_codes"`
		Backoff  struct {
			Base span `yaml:"base_interval"`
		} `yaml:"retry_back_off"`
		Hosts []struct {
			Name   string
			Config typed `yaml:"typed_config"`
		} `yaml:"retry_host_predicate"`
	}
	tcpProxy struct {
		typed    `yaml:",inline"`
		Cluster  string
		Weighted struct{ Clusters []weighted } `yaml:"weighted_clusters"`
		Tries    int                           `yaml:"max_connect_attempts"`
	}
)

// span is a time of Envoy or Istio, such as 0.25s or {seconds: 1}.
type span time.Duration

// UnmarshalYAML implements [yaml.Unmarshaler].
func (s *span) UnmarshalYAML(n *yaml.Node) error {
	t, err := time.ParseDuration(n.Value)
	if n.Kind == yaml.MappingNode {
		var parts struct{ Seconds, Nanos int32 }
		err = n.Decode(&parts)
		t = time.Duration(parts.Seconds)*time.Second + time.Duration(parts.Nanos)
	}
	if err != nil || t < 0 {
		return fmt.Errorf("line %d: expected a time such as 0.25s", n.Line)
	}
	*s = span(t)
	return nil
}

func (s span) String() string { return timeText(time.Duration(s)) }

// listener is a listener of Envoy, whose routes name their clusters.
type listener struct {
	name, file string
	line       int
	secret     bool // it wants certificates
	routes     []*envoyRoute
}

type envoyRoute struct {
	path    string
	line    int
	way     way // without its units
	to      []weighted
	mirrors []weighted
	asks    []authorization
	hashes  bool
}

var (
	camelCase = regexp.MustCompile(`^[a-z][a-z0-9]*([A-Z][a-z0-9]*)+$`)
	wordStart = regexp.MustCompile(`[A-Z]|5xx`)
	listKeys  = strings.Fields(`listeners filter_chains filters http_filters virtual_hosts routes endpoints lb_endpoints
		thresholds health_checks`)
)

// normalize rewrites two forms that Envoy also accepts: keys such as numRetries, and one mapping in the place of a list.
func normalize(n *yaml.Node) {
	for i, child := range n.Content {
		normalize(child)
		if n.Kind != yaml.MappingNode || i%2 == 0 {
			continue
		}
		key := n.Content[i-1]
		if camelCase.MatchString(key.Value) || key.Value == "consecutive5xx" {
			key.Value = strings.ToLower(wordStart.ReplaceAllString(key.Value, "_$0"))
		}
		if child.Kind == yaml.MappingNode && slices.Contains(listKeys, key.Value) {
			n.Content[i] = &yaml.Node{Kind: yaml.SequenceNode, Line: child.Line, Content: []*yaml.Node{child}}
		}
	}
}

// envoy reads a configuration of Envoy: its listeners with their routes, and its clusters.
func (d *draft) envoy(n *yaml.Node) error {
	var c envoyConfig
	normalize(n)
	if err := n.Decode(&c); err != nil {
		return err
	}
	for _, n := range c.Resources.Content {
		switch kind := yamlfile.Field(n, "@type"); {
		case kind == nil: // it is not of Envoy
		case strings.HasSuffix(kind.Value, ".Cluster"):
			c.Clusters = append(c.Clusters, *n)
		case strings.HasSuffix(kind.Value, ".Listener"):
			c.Listeners = append(c.Listeners, *n)
		default:
			d.leave(n.Line, "%s", kind.Value)
		}
	}
	clusters, listeners := append(c.Static.Clusters, c.Clusters...), append(c.Static.Listeners, c.Listeners...)
	if len(clusters)+len(listeners) == 0 || yamlfile.Field(n, "current-context") != nil { // kubectl's file has clusters too
		return nil
	}
	err := d.decode(n, &envoyConfig{}, "Envoy")
	for i := 0; i < len(clusters) && err == nil; i++ {
		err = d.cluster(&clusters[i])
	}
	for i := 0; i < len(listeners) && err == nil; i++ {
		err = d.listener(&listeners[i])
	}
	return err
}

func (d *draft) listener(n *yaml.Node) error {
	var c listenerConfig
	if err := d.decode(n, &c, "Envoy listener"); err != nil {
		return err
	}
	l := &listener{name: cmp.Or(c.Name, "envoy"), file: d.file, line: n.Line}
	if c.Address.Kind == yaml.ScalarNode {
		d.leave(c.Address.Line, "the address has the form of an old version: now it is socket_address: {address, port_value}")
	}
	for _, chain := range c.Chains {
		if chain.TLS != nil {
			d.leave(n.Line, "tls_context has the place of an old version: now it is the typed_config of transport_socket")
		}
		l.secret = l.secret || chain.Socket.Config.Require || chain.TLS != nil && chain.TLS.Require
		for _, f := range chain.Filters {
			var err error
			switch config := f.config(); {
			case f.is("http_connection_manager", "HttpConnectionManager") || yamlfile.Field(config, "route_config") != nil:
				err = d.httpRoutes(l, config)
			case f.is("tcp_proxy", "TcpProxy") || yamlfile.Field(config, "cluster") != nil:
				err = d.tcpRoute(l, config)
			default:
				d.leave(cmp.Or(f.Name.Line, n.Line), "the filter %s", f.Name.Value)
			}
			if err != nil {
				return err
			}
		}
	}
	d.proxies.listeners = append(d.proxies.listeners, l)
	return nil
}

// tcpRoute reads a proxy for any protocol. It sends nothing twice, and waits as long as its client (tcp_proxy.proto).
func (d *draft) tcpRoute(l *listener, n *yaml.Node) error {
	var c tcpProxy
	err := d.decode(n, &c, "Envoy tcp_proxy")
	r := &envoyRoute{path: "/", line: n.Line, to: destinations(c.Cluster, c.Weighted.Clusters)}
	r.way.set("deadline", "0s", "TCP")
	if c.Tries > 1 {
		r.way.set("tries", triesText(c.Tries), "max_connect_attempts")
		r.way.set("retry-on", "refused unreachable", "")
	}
	l.routes = append(l.routes, r)
	return err
}

func destinations(only string, several []weighted) []weighted {
	if only != "" {
		return []weighted{{only, 1}}
	}
	return several
}

func (d *draft) httpRoutes(l *listener, n *yaml.Node) error {
	var c httpManager
	if err := d.decode(n, &c, "Envoy"); err != nil {
		return err
	}
	all, err := d.readFilters(c.Filters)
	if err != nil {
		return err
	}
	for i, host := range c.Routes.Hosts {
		ofHost, err := d.overrideFilters(all, host.Filters, fmt.Sprint("host", i+1))
		if err != nil {
			return err
		}
		for _, one := range host.Routes {
			filters, err := d.overrideFilters(ofHost, one.Filters, "")
			if err != nil {
				return err
			}
			r := &envoyRoute{path: "/", line: cmp.Or(one.Match.Line, n.Line)}
			for _, key := range []string{"prefix", "path", "path_separated_prefix"} {
				if path := yamlfile.Field(&one.Match, key); path != nil {
					r.path = path.Value
				}
			}
			d.applyFilters(filters, r)
			if c.Idle != nil {
				r.way.set("timeout", c.Idle.String(), "stream_idle_timeout")
			}
			one.Route.Retry = cmp.Or(one.Route.Retry, host.Retry)
			if d.routeAction(&one.Route, r); len(r.to) > 0 {
				l.routes = append(l.routes, r)
			}
		}
	}
	return nil
}

// routeAction reads where a route leads, and its timeouts and retries (route_components.proto).
func (d *draft) routeAction(a *routeAction, r *envoyRoute) {
	r.to, r.hashes = destinations(a.Cluster, a.Weighted.Clusters), len(a.Hash) > 0
	for _, m := range a.Mirrors {
		if part := m.Part.partOr(1); part > 0 && m.Cluster != "" {
			r.mirrors = append(r.mirrors, weighted{m.Cluster, part})
		}
	}
	if a.Timeout != nil {
		r.way.set("deadline", a.Timeout.String(), "timeout of its route, for all tries")
	}
	p := a.Retry
	if p == nil {
		return
	}
	if p.Timeout > 0 {
		r.way.set("timeout", p.Timeout.String(), "per_try_timeout")
	}
	if p.Retries == nil {
		r.way.set("tries", "2", "num_retries is 1 by default")
	} else {
		r.way.set("tries", triesText(min(*p.Retries, 100)+1), "")
	}
	r.way.set("retry-on", d.retryOn(p.On, p.Statuses, r.line), "")
	if p.Backoff.Base > 0 {
		r.way.set("backoff", (p.Backoff.Base / 2).String(), "the mean of a pause below base_interval")
	}
	for _, predicate := range p.Hosts {
		if strings.HasSuffix(predicate.Name, "previous_hosts") {
			r.way.set("retry-at", "other", "previous_hosts")
		} else {
			d.omit(r.line, "Envoy retry_host_predicate "+predicate.Name)
		}
	}
}

// conditions are the kinds of failures for each word of retry_on (source/common/router/retry_state_impl.cc).
var conditions = map[string]string{
	"5xx":                  "refused unreachable reset timeout 5xx",
	"gateway-error":        "refused unreachable reset timeout 502 503 504",
	"reset":                "refused unreachable reset timeout",
	"connect-failure":      "refused unreachable",
	"reset-before-request": "refused unreachable",
	"retriable-4xx":        "409",
	"refused-stream":       "", // no replica refuses a stream of HTTP/2
	"":                     "",
}

// retryOn returns the kinds of failures for the conditions of Envoy.
func (d *draft) retryOn(list string, statuses []int, line int) string {
	var kinds []string
	for word := range strings.SplitSeq(list, ",") {
		word = strings.TrimSpace(word)
		known, isKnown := conditions[word]
		kinds = append(kinds, strings.Fields(known)...)
		if word == "retriable-status-codes" {
			for _, status := range statuses {
				if status >= 400 && status < 600 {
					kinds = append(kinds, fmt.Sprint(status))
				}
			}
		} else if !isKnown {
			d.omit(line, "retries on "+word)
		}
	}
	return kindsText(kinds)
}
