package importer

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/orrery-sim/orrery/internal/base/textfile/yamlfile"
)

// The parts of a cluster of Envoy that the model uses (cluster.proto).
type (
	clusterConfig struct {
		typed   `yaml:",inline"`
		Name    string
		Kind    string    `yaml:"type"`
		Family  noEffect  `yaml:"dns_lookup_family"`
		Policy  string    `yaml:"lb_policy"`
		Connect span      `yaml:"connect_timeout"`
		HTTP2   yaml.Node `yaml:"http2_protocol_options"`
		Options map[string]struct {
			typed    `yaml:",inline"`
			Explicit struct {
				HTTP1 struct{}  `yaml:"http_protocol_options"`
				HTTP2 *struct{} `yaml:"http2_protocol_options"`
			} `yaml:"explicit_http_config"`
		} `yaml:"typed_extension_protocol_options"`
		Hosts   []envoyAddress // before version 3
		Members struct {
			Name      noEffect `yaml:"cluster_name"`
			Endpoints []struct {
				Priority int
				List     []struct {
					Endpoint struct{ Address envoyAddress }
					Weight   int `yaml:"load_balancing_weight"`
				} `yaml:"lb_endpoints"`
			}
		} `yaml:"load_assignment"`
		Common struct {
			Panic *struct{ Value float64 } `yaml:"healthy_panic_threshold"`
		} `yaml:"common_lb_config"`
		Outlier *outlierConfig `yaml:"outlier_detection"`
		Checks  []struct {
			Interval, Timeout span
			Fails             int      `yaml:"unhealthy_threshold"`
			Passes            int      `yaml:"healthy_threshold"`
			HTTP              noEffect `yaml:"http_health_check"`
			GRPC              noEffect `yaml:"grpc_health_check"`
		} `yaml:"health_checks"`
		Breakers struct{ Thresholds []thresholds } `yaml:"circuit_breakers"`
	}
	envoyAddress struct {
		Socket struct {
			Address  string
			Port     noEffect `yaml:"port_value"`
			Protocol noEffect
		} `yaml:"socket_address"`
		Pipe noEffect
	}
	outlierConfig struct {
		Errors           *int `yaml:"consecutive_5xx"`
		Enforcing        *int `yaml:"enforcing_consecutive_5xx"`
		Gateway          *int `yaml:"consecutive_gateway_failure"`
		EnforcingGateway int  `yaml:"enforcing_consecutive_gateway_failure"`
		EnforcingRate    *int `yaml:"enforcing_success_rate"`
		Interval         span
		Time             span `yaml:"base_ejection_time"`
		Most             *int `yaml:"max_ejection_percent"`
		One              bool `yaml:"always_eject_one_host"`
	}
	thresholds struct {
		Priority    string
		Connections *int     `yaml:"max_connections"`
		Requests    *int     `yaml:"max_requests"`
		Pending     *int     `yaml:"max_pending_requests"`
		Retries     *int     `yaml:"max_retries"`
		Track       noEffect `yaml:"track_remaining"`
		Budget      *struct {
			Percent *struct{ Value float64 } `yaml:"budget_percent"`
		} `yaml:"retry_budget"`
	}
)

// cluster is a group of servers of Envoy.
type cluster struct {
	clusterConfig
	group   // once a route leads to it
	file    string
	line    int
	hosts   []string
	weights []int // 0 has a lower priority
}

// balancers are the algorithms of Envoy and Istio.
var balancers = map[string]string{
	"ROUND_ROBIN": "round-robin", "LEAST_REQUEST": "two-choices", "LEAST_CONN": "two-choices", "RANDOM": "random",
	"RING_HASH": "hash", "MAGLEV": "hash",
}

func (d *draft) cluster(n *yaml.Node) error {
	c := &cluster{file: d.file, line: n.Line}
	if err := d.decode(n, &c.clusterConfig, "Envoy cluster"); err != nil {
		return err
	}
	for _, host := range c.Hosts {
		c.hosts, c.weights = append(c.hosts, host.Socket.Address), append(c.weights, 1)
	}
	for _, group := range c.Members.Endpoints {
		for _, e := range group.List {
			weight := max(1, e.Weight)
			if group.Priority > 0 {
				weight = 0
			}
			c.hosts, c.weights = append(c.hosts, e.Endpoint.Address.Socket.Address), append(c.weights, weight)
		}
	}
	if slices.Contains(c.weights, 0) {
		line := yamlfile.Field(n, "load_assignment")
		d.leave(cmp.Or(line, n).Line, "the gradual failover of %s: here lower priorities get requests only if no other server is healthy", c.Name)
	}
	d.proxies.clusters = append(d.proxies.clusters, c)
	return nil
}

// place finds the units of a cluster, once, and gives them its settings.
func (d *draft) place(c *cluster, from *unit) {
	if c.way.to != nil {
		return
	}
	d.file = c.file
	d.source(c.file)
	if c.group = d.groupOf(c.Name, c.hosts, from, c.line); len(c.hosts) == 0 {
		d.leave(c.line, "the servers of %s, which Envoy learns while it runs", c.Name)
	} else if c.counts == nil && (d.kubernetes || strings.EqualFold(c.Kind, "LOGICAL_DNS")) {
		d.leave(c.line, "whether Envoy sees one address of %s, or each replica as it does here", c.Name)
	}
	c.setEach("weights", weightTexts(c.weights), "1", "0 has a lower priority")
	balance := balancers[strings.ToUpper(c.Policy)]
	switch {
	case balance == "hash":
		c.set("balance", "random", "a hash needs a route with hash_policy")
	case balance != "":
		c.set("balance", balance, "")
	case c.Policy != "":
		d.leave(c.line, "lb_policy %s", c.Policy)
	}
	if (balance == "hash" || balance == "random") && slices.Max(append(c.weights, 1)) > 1 {
		d.leave(c.line, "the weights of %s with %s", c.Name, c.Policy)
	}
	if c.Connect > 0 {
		c.set("connect-timeout", c.Connect.String(), "")
	}
	if p := c.Common.Panic; p != nil {
		c.set("panic", percentText(p.Value), "healthy_panic_threshold")
	}
	if o := c.Outlier; o != nil {
		if d.outliers(c.group, o, c.line); len(c.hosts) >= 5 && valueOr(o.EnforcingRate, 100) > 0 {
			d.leave(c.line, "the ejection from %s by success rate", c.Name)
		}
	}
	c.breakers()
	if len(c.Checks) > 0 {
		check := c.Checks[0]
		c.set("probe", check.Interval.String(), "")
		c.set("probe-timeout", check.Timeout.String(), "")
		c.set("probe-fails", strconv.Itoa(max(1, min(check.Fails, 1000))), "")
		c.set("probe-passes", strconv.Itoa(max(1, min(check.Passes, 1000))), "")
	}
}

func valueOr[T any](given *T, missing T) T {
	if given == nil {
		return missing
	}
	return *given
}

// percentText returns a share for a setting in which 0 is "none".
func percentText(percent float64) string {
	if !(percent >= 0.01) {
		return "none"
	}
	return strconv.FormatFloat(min(percent, 100), 'f', -1, 64) + "%"
}

// countText returns a number within the limits of a setting.
func countText(n, least int) string { return strconv.Itoa(max(least, min(n, 1<<30))) }

// breakers reads the circuit breakers, which are 1024 by default (circuit_breaker.proto).
func (c *cluster) breakers() {
	i := slices.IndexFunc(c.Breakers.Thresholds, func(t thresholds) bool { return !strings.EqualFold(t.Priority, "HIGH") })
	if i < 0 {
		return
	}
	t, isHTTP2 := c.Breakers.Thresholds[i], !c.HTTP2.IsZero()
	for _, o := range c.Options { // order-free: any
		isHTTP2 = isHTTP2 || o.Explicit.HTTP2 != nil
	}
	const usual = 1024
	if isHTTP2 && t.Requests != nil {
		c.connections(0, max(1, *t.Requests), nil)
	} else if !isHTTP2 && cmp.Or(t.Connections, t.Requests, t.Pending) != nil {
		c.connections(max(1, valueOr(t.Connections, usual)), max(1, valueOr(t.Requests, usual)), t.Pending)
	}
	switch {
	case t.Budget != nil && t.Budget.Percent != nil:
		c.set("parallel-retries", percentText(max(0.01, t.Budget.Percent.Value)), "retry_budget")
	case t.Budget != nil:
		c.set("parallel-retries", "20%", "retry_budget")
	case t.Retries != nil:
		c.set("parallel-retries", countText(*t.Retries, 0), "max_retries")
	}
}

// connections limits the requests that a caller has in progress; 0 is no limit. Requests wait for a connection, but fail at
// the limit of requests.
func (b group) connections(connections, requests int, pending *int) {
	switch {
	case connections > 0 && (requests <= 0 || connections <= requests):
		b.set("connections", countText(connections, 1), "")
		if pending != nil {
			b.set("pending", countText(*pending, 0), "")
		}
	case requests > 0:
		b.set("connections", countText(requests, 1), "the limit of requests")
		b.set("pending", "0", "")
	}
}

// outliers sets when a replica is ejected (outlier_detection.proto).
func (d *draft) outliers(b group, o *outlierConfig, line int) {
	errors, gateway, enforcing := valueOr(o.Errors, 5), valueOr(o.Gateway, 5), valueOr(o.Enforcing, 100)
	if enforcing%100 != 0 || o.EnforcingGateway%100 != 0 {
		d.omit(line, "ejections that are enforced only in part: here all are")
	}
	if enforcing <= 0 {
		errors = 0
	}
	if o.EnforcingGateway > 0 && gateway > 0 && (errors <= 0 || gateway < errors) {
		if errors > 0 {
			d.omit(line, "the ejection after consecutive 5xx, beside the earlier one after gateway errors")
		}
		errors = gateway
		b.set("eject-on", conditions["gateway-error"], "")
	}
	if errors <= 0 {
		return
	}
	b.set("outlier", countText(errors, 1), "")
	if o.Time > 0 {
		b.set("eject-for", max(min(o.Time, longestSpan), shortestSpan).String(), "")
	}
	if o.Interval > 0 {
		b.set("eject-every", max(min(o.Interval, longestSpan), shortestSpan).String(), "")
	}
	if o.One {
		b.set("eject-one", "true", "always_eject_one_host")
	}
	for _, s := range b.way.to {
		most, why := valueOr(o.Most, 10), ""
		if most*s.unit.replicas() < 100 && !o.One {
			why = "less than one replica, so none is ever ejected"
		}
		group{way: way{to: []share{s}}}.set("eject-most", percentText(float64(most)), why)
	}
}

// The limits of a time that must not be 0.
const shortestSpan, longestSpan span = 1e6, 1000 * 3600e9
