package importer

import (
	"cmp"
	"slices"
	"strconv"
	"strings"
	"time"

	"go.yaml.in/yaml/v3"
)

// The parts of an Envoy configuration that matter here. Before version 3 of its API, some had other places.
type (
	envoyConfig struct {
		Static struct {
			Listeners []yaml.Node
			Clusters  []yaml.Node
		} `yaml:"static_resources"`
		Listeners []yaml.Node // as people abbreviate it
		Clusters  []yaml.Node
		Resources []yaml.Node // of a file to which dynamic_resources points
	}
	listener struct {
		Name    string
		Address yaml.Node
		Chains  []struct {
			Socket struct {
				Config tlsContext `yaml:"typed_config"`
			} `yaml:"transport_socket"`
			TLS     *tlsContext `yaml:"tls_context"` // before version 3
			Filters []struct {
				Config httpManager `yaml:"typed_config"`
				Old    httpManager `yaml:"config"`
			}
		} `yaml:"filter_chains"`
	}
	tlsContext struct {
		Require bool `yaml:"require_client_certificate"`
	}
	httpManager struct {
		Cluster string      // of a filter for any protocol
		Filters []yaml.Node `yaml:"http_filters"`
		Routes  struct {
			Hosts []struct {
				Routes []struct {
					Match struct{ Prefix, Path string }
					Route struct {
						Cluster string
						Timeout string
						Retry   struct {
							Tries *int `yaml:"num_retries"`
						} `yaml:"retry_policy"`
						Weighted struct {
							Clusters []weighted
						} `yaml:"weighted_clusters"`
						Mirrors []struct{ Cluster string } `yaml:"request_mirror_policies"`
					}
				}
			} `yaml:"virtual_hosts"`
		} `yaml:"route_config"`
	}
	weighted struct {
		Name   string
		Weight int
	}
	filter struct {
		Name   string
		Config struct {
			Delay struct {
				Time       string `yaml:"fixed_delay"`
				Percentage fraction
			}
			Abort  struct{ Percentage fraction }
			Bucket struct {
				Most int    `yaml:"max_tokens"`
				Fill *int   `yaml:"tokens_per_fill"`
				Time string `yaml:"fill_interval"`
			} `yaml:"token_bucket"`
		} `yaml:"typed_config"`
	}
	fraction struct {
		Part int    `yaml:"numerator"`
		Of   string `yaml:"denominator"`
	}
	cluster struct {
		Name    string
		Policy  string      `yaml:"lb_policy"`
		Hosts   []yaml.Node // before version 3
		Members struct {
			Endpoints []struct {
				List     []yaml.Node `yaml:"lb_endpoints"`
				Priority int
				Weight   int `yaml:"load_balancing_weight"`
			}
		} `yaml:"load_assignment"`
		Outlier *struct {
			Errors *int   `yaml:"consecutive_5xx"`
			Time   string `yaml:"base_ejection_time"`
		} `yaml:"outlier_detection"`
		Checks   []struct{ Interval string } `yaml:"health_checks"`
		Breakers struct {
			Thresholds []struct {
				Connections *int `yaml:"max_connections"`
				Requests    *int `yaml:"max_requests"`
				Pending     *int `yaml:"max_pending_requests"`
			}
		} `yaml:"circuit_breakers"`
	}
)

// envoy reads a configuration of Envoy: its listeners with their routes, and its clusters.
func (d *draft) envoy(n *yaml.Node) error {
	var c envoyConfig
	if err := n.Decode(&c); err != nil {
		return err
	}
	for _, n := range c.Resources {
		var r struct {
			Type string `yaml:"@type"`
		}
		switch err := n.Decode(&r); {
		case err == nil && strings.HasSuffix(r.Type, ".Cluster"):
			c.Clusters = append(c.Clusters, n)
		case err == nil && strings.HasSuffix(r.Type, ".Listener"):
			c.Listeners = append(c.Listeners, n)
		case n.Kind == yaml.MappingNode: // else it is a list of files, of Kustomize
			d.leave(n.Line, "%s", r.Type)
		}
	}
	for _, n := range append(c.Static.Clusters, c.Clusters...) {
		var x cluster
		if err := n.Decode(&x); err != nil {
			return err
		}
		d.cluster(&x, &n)
	}
	for _, n := range append(c.Static.Listeners, c.Listeners...) {
		var x listener
		if err := n.Decode(&x); err != nil {
			return err
		}
		d.listener(&x, &n)
	}
	return nil
}

// balancers are the algorithms of Envoy and Istio.
var balancers = map[string]string{
	"ROUND_ROBIN": "round-robin", "LEAST_REQUEST": "two-choices", "RANDOM": "random", "RING_HASH": "hash", "MAGLEV": "hash",
}

// outliers sets when a replica is ejected. Missing values have the defaults of Envoy.
func (u *unit) outliers(errors *int, pause string) {
	most := 5
	if errors != nil {
		most = *errors
	}
	u.set("outlier", strconv.Itoa(most), "")
	u.set("eject-for", cmp.Or(pause, "30s"), "")
}

// connections limits how many requests a caller may have in progress. With HTTP/2, none can wait.
func (u *unit) connections(http1, http2, pending *int) {
	switch {
	case http1 != nil && (http2 == nil || *http1 <= *http2):
		u.set("connections", strconv.Itoa(max(1, *http1)), "")
		if pending != nil {
			u.set("pending", strconv.Itoa(*pending), "")
		}
	case http2 != nil:
		u.set("connections", strconv.Itoa(max(1, *http2)), "")
		u.set("pending", "0", "")
	}
}

func (d *draft) cluster(c *cluster, n *yaml.Node) {
	u := d.add(&unit{name: serviceName(c.Name)})
	weights := slices.Repeat([]string{"1"}, len(c.Hosts))
	for _, e := range c.Members.Endpoints {
		weight := strconv.Itoa(max(1, e.Weight))
		if e.Priority > 0 {
			weight = "0"
		}
		weights = append(weights, slices.Repeat([]string{weight}, len(e.List))...)
	}
	u.set("replicas", strconv.Itoa(max(1, len(weights))), "")
	if slices.ContainsFunc(weights, func(w string) bool { return w != "1" }) {
		u.set("weights", strings.Join(weights, ","), "0 has a lower priority")
	}
	d.leaveKeys(n, "@type", "name", "type", "lb_policy", "hosts", "load_assignment", "outlier_detection", "health_checks", "circuit_breakers", "connect_timeout", "typed_extension_protocol_options", "http2_protocol_options")
	u.set("balance", cmp.Or(balancers[strings.ToUpper(c.Policy)], "round-robin"), "")
	u.set("timeout", "15s", "Envoy's default")
	if c.Outlier != nil {
		u.outliers(c.Outlier.Errors, c.Outlier.Time)
	}
	for _, t := range c.Breakers.Thresholds[:min(1, len(c.Breakers.Thresholds))] {
		u.connections(t.Connections, t.Requests, t.Pending)
	}
	if len(c.Checks) > 0 {
		u.set("probe", cmp.Or(c.Checks[0].Interval, "10s"), "")
	}
}

func (d *draft) listener(l *listener, n *yaml.Node) {
	name := cmp.Or(l.Name, "envoy")
	for i := 2; d.unit(serviceName(name)) != nil; i++ {
		name = cmp.Or(l.Name, "envoy") + "-listener" + strconv.Itoa(i)
	}
	u := d.add(&unit{name: serviceName(name)})
	u.set("replicas", "1", "")
	u.set("timeout", "1m", "a guess: how long users wait")
	d.leaveKeys(n, "@type", "name", "address", "filter_chains", "traffic_direction")
	if l.Address.Kind == yaml.ScalarNode {
		d.leave(l.Address.Line, "the address %s has the form of an old version: now it is socket_address: {address, port_value}", l.Address.Value)
	}
	for _, chain := range l.Chains {
		if chain.TLS != nil {
			d.leave(n.Line, "tls_context has the place of an old version: now it is the typed_config of transport_socket")
		}
		if u.secret = chain.Socket.Config.Require || chain.TLS != nil && chain.TLS.Require; u.secret {
			u.set("tls", "true", "require_client_certificate")
		}
		for _, f := range chain.Filters {
			if to := cmp.Or(f.Config.Cluster, f.Old.Cluster); to != "" {
				u.route("/", serviceName(to), nil)
			}
			faults := d.filters(u, append(f.Config.Filters, f.Old.Filters...))
			for _, host := range append(f.Config.Routes.Hosts, f.Old.Routes.Hosts...) {
				for _, r := range host.Routes {
					clusters := r.Route.Weighted.Clusters
					if r.Route.Cluster != "" {
						clusters = []weighted{{r.Route.Cluster, 1}}
					}
					var to []share
					for _, c := range clusters {
						if to = append(to, share{d.unit(serviceName(c.Name)), float64(c.Weight)}); to[len(to)-1].unit == nil {
							d.leave(n.Line, "%s: the cluster %s does not exist", u.name, c.Name)
							to = to[:len(to)-1]
						}
					}
					w := weigh(to)
					if w == nil {
						continue
					}
					w.before, w.slow = faults.before, faults.slow
					for _, m := range r.Route.Mirrors {
						if to := d.unit(serviceName(m.Cluster)); to != nil {
							w.mirror = append(w.mirror, share{to, 1})
						}
					}
					u.route(cmp.Or(r.Match.Prefix, r.Match.Path), "", w)
					for _, s := range w.to {
						s.unit.setTime("timeout", r.Route.Timeout, "of its route")
						if r.Route.Retry.Tries != nil {
							s.unit.set("tries", strconv.Itoa(*r.Route.Retry.Tries+1), "")
						}
					}
				}
			}
		}
	}
	if len(u.routes) == 0 {
		d.leave(n.Line, "%s has no route, so it answers itself", u.name)
	}
	d.entries[u.name] = ""
}

// filters reads the filters that a request passes, and returns the steps of those that delay or abort it.
func (d *draft) filters(u *unit, list []yaml.Node) (faults way) {
	for _, n := range list {
		var f filter
		err := n.Decode(&f)
		switch {
		case strings.HasSuffix(f.Name, "router"):
		case err == nil && strings.HasSuffix(f.Name, "fault"):
			faults.delay(f.Config.Delay.Percentage.part(), f.Config.Delay.Time)
			faults.abort(f.Config.Abort.Percentage.part())
		case err == nil && strings.HasSuffix(f.Name, "local_ratelimit") && f.Config.Bucket.Most > 0:
			b, fill := &f.Config.Bucket, 1
			if b.Fill != nil {
				fill = *b.Fill
			}
			every, _ := time.ParseDuration(b.Time)
			limit, unit := int(time.Duration(fill)*time.Hour/max(every, time.Millisecond)), "/h"
			if limit%3600 == 0 {
				limit, unit = limit/3600, "/s"
			}
			limit = max(1, limit)
			u.set("limit", strconv.Itoa(limit)+unit, "token_bucket")
			u.set("burst", strconv.Itoa(max(1, 100*b.Most/limit))+"%", "")
		default:
			d.leave(n.Line, "the filter %s", f.Name)
		}
	}
	return faults
}

func (f fraction) part() float64 {
	of := map[string]float64{"TEN_THOUSAND": 1e4, "MILLION": 1e6}[f.Of]
	return float64(f.Part) / cmp.Or(of, 100)
}
