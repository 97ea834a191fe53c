package importer

import (
	"cmp"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"
)

// The parts of Istio's policies that the model uses.
type (
	destinationRule struct {
		Host    string
		Policy  trafficPolicy `yaml:"trafficPolicy"`
		Subsets []struct {
			Name   string
			Labels map[string]string
			Policy trafficPolicy `yaml:"trafficPolicy"`
		}
	}
	trafficPolicy struct {
		Balancer *struct {
			Simple string
			Hash   yaml.Node `yaml:"consistentHash"`
		} `yaml:"loadBalancer"`
		Outlier *struct {
			Errors   *int `yaml:"consecutive5xxErrors"`
			Gateway  int  `yaml:"consecutiveGatewayErrors"`
			Interval span
			Time     span    `yaml:"baseEjectionTime"`
			Most     int     `yaml:"maxEjectionPercent"`
			Healthy  float64 `yaml:"minHealthPercent"`
		} `yaml:"outlierDetection"`
		Pool *struct {
			TCP struct {
				Connections int  `yaml:"maxConnections"`
				Connect     span `yaml:"connectTimeout"`
			}
			HTTP struct {
				Pending  int `yaml:"http1MaxPendingRequests"`
				Requests int `yaml:"http2MaxRequests"`
				Retries  int `yaml:"maxRetries"`
				Reuse    int `yaml:"maxRequestsPerConnection"`
			}
		} `yaml:"connectionPool"`
		Budget *struct{ Percent *float64 } `yaml:"retryBudget"`
	}

	selector struct {
		Labels map[string]string `yaml:"matchLabels"`
	}
	peerAuthentication struct {
		Selector selector
		TLS      struct{ Mode string } `yaml:"mtls"`
	}
	authorizationPolicy struct {
		Selector selector
		Action   string
		Rules    []struct {
			From []struct {
				Source struct{ Principals []string }
			}
		}
	}
)

func (d *draft) readDestinationRule(n *yaml.Node) (apply func(), err error) {
	r, err := specOf[destinationRule](d, n, "DestinationRule")
	for _, s := range r.Subsets {
		d.subsets[hostName(r.Host)+" "+s.Name] = s.Labels
	}
	return func() {
		hasPolicy := r.Policy != trafficPolicy{}
		for _, s := range r.Subsets {
			hasPolicy = hasPolicy || s.Policy != trafficPolicy{}
		}
		if strings.Contains(r.Host, "*") && hasPolicy {
			d.leave(n.Line, "DestinationRule for the hosts %s", r.Host)
		} else if hasPolicy {
			d.destinationRule(r, n.Line)
		}
	}, err
}

// destinationRule gives each unit of a host its policy. Each part of a subset's policy replaces that part of the host's.
func (d *draft) destinationRule(r *destinationRule, line int) {
	all := d.pods(place{Host: r.Host}, line)
	d.proxies.ruled = append(d.proxies.ruled, all)
	for _, to := range all.to {
		p := r.Policy
		for _, s := range r.Subsets {
			if own := s.Policy; to.unit.selected(s.Labels) {
				p.Balancer, p.Outlier = cmp.Or(own.Balancer, p.Balancer), cmp.Or(own.Outlier, p.Outlier)
				p.Pool, p.Budget = cmp.Or(own.Pool, p.Pool), cmp.Or(own.Budget, p.Budget)
			}
		}
		if to.unit.is != "" {
			d.leave(line, "DestinationRule for the store %s", to.unit.name)
		} else {
			d.policy(&p, group{way: way{to: []share{to}}}, line)
		}
	}
}

// policy follows pilot/pkg/networking/core/cluster_traffic_policy.go, in which 0 means that a limit is not set.
func (d *draft) policy(p *trafficPolicy, b group, line int) {
	switch lb := p.Balancer; {
	case lb == nil:
	case !lb.Hash.IsZero():
		b.set("balance", "hash", "of the keys of the workload")
		b.set("retry-at", "any", "a retry keeps its hash")
	case balancers[lb.Simple] != "":
		b.set("balance", balancers[lb.Simple], "")
	case lb.Simple != "":
		d.omit(line, "DestinationRule loadBalancer "+lb.Simple)
	}
	if pool := p.Pool; pool != nil {
		var pending *int
		if pool.HTTP.Pending > 0 {
			pending = &pool.HTTP.Pending
		}
		b.connections(pool.TCP.Connections, pool.HTTP.Requests, pending)
		if pool.TCP.Connect > 0 {
			b.set("connect-timeout", pool.TCP.Connect.String(), "")
		}
		if pool.HTTP.Retries > 0 {
			b.set("parallel-retries", countText(pool.HTTP.Retries, 1), "maxRetries")
		}
		if pool.HTTP.Reuse == 1 {
			b.set("keepalive", "false", "maxRequestsPerConnection")
		} else if pool.HTTP.Reuse > 1 {
			d.omit(line, "DestinationRule maxRequestsPerConnection above 1")
		}
	}
	if p.Budget != nil {
		b.set("parallel-retries", percentText(max(0.01, valueOr(p.Budget.Percent, 20))), "retryBudget")
	}
	if o := p.Outlier; o != nil {
		d.outliers(b, &outlierConfig{
			Errors: o.Errors, Gateway: &o.Gateway, EnforcingGateway: 100, Interval: o.Interval, Time: o.Time, Most: new(cmp.Or(o.Most, 10)),
		}, line)
		if o.Healthy > 0 {
			b.set("panic", percentText(o.Healthy), "minHealthPercent")
		}
	}
}

// selectedBy returns the services that a policy in a namespace selects. Without labels, it selects all.
func (d *draft) selectedBy(s selector, namespace string) []*unit {
	return slices.DeleteFunc(slices.Clone(d.units), func(u *unit) bool {
		isThere := namespace == "istio-system" || sameNamespace(u.namespace, namespace)
		return u.is != "" || !isThere || len(s.Labels) > 0 && !u.selected(s.Labels)
	})
}

func (d *draft) readPeerAuthentication(n *yaml.Node, namespace string) (apply func(), err error) {
	a, err := specOf[peerAuthentication](d, n, "PeerAuthentication")
	return func() {
		if a.TLS.Mode != "STRICT" {
			d.omit(n.Line, "PeerAuthentication that is not STRICT")
			return
		}
		for _, u := range d.selectedBy(a.Selector, namespace) {
			u.set("tls", "true", "PeerAuthentication")
		}
	}, err
}

func (d *draft) readAuthorizationPolicy(n *yaml.Node, namespace string) (apply func(), err error) {
	a, err := specOf[authorizationPolicy](d, n, "AuthorizationPolicy")
	return func() {
		if a.Action != "" && a.Action != "ALLOW" {
			d.leave(n.Line, "AuthorizationPolicy: action %s", a.Action)
			return
		}
		for _, u := range d.selectedBy(a.Selector, namespace) {
			d.authorize(a, u)
		}
	}, err
}

// authorize lets only the callers of a policy use a service. A source without principals lets all pass.
func (d *draft) authorize(a *authorizationPolicy, u *unit) {
	u.set("tls", "true", "AuthorizationPolicy")
	if u.allowed == nil {
		u.allowed = []string{}
	}
	for _, r := range a.Rules {
		if len(r.From) == 0 {
			u.allowed = append(u.allowed, "any")
		}
		for _, from := range r.From {
			if len(from.Source.Principals) == 0 {
				u.allowed = append(u.allowed, "any")
			}
			for _, name := range from.Source.Principals {
				u.allowed = append(u.allowed, d.identity(name[strings.LastIndex(name, "/")+1:]))
			}
		}
	}
}

// identity returns the names of the services that run with an account of Kubernetes.
func (d *draft) identity(account string) string {
	if account == "*" {
		return "any"
	}
	var names []string
	for _, u := range d.units {
		if u.account == account {
			names = append(names, u.name)
		}
	}
	return cmp.Or(strings.Join(names, ","), "gateway,users") // they call instead of a service that no file describes
}
