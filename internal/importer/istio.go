package importer

import (
	"cmp"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strconv"
	"strings"

	"go.yaml.in/yaml/v3"
)

// What matters here of Istio's objects, and of an HTTPRoute of Kubernetes.
type (
	virtualService struct {
		Hosts, Gateways []string
		HTTP, TCP, TLS  []rule
	}
	rule struct {
		Match   []match
		Route   []destination
		Timeout string
		Retries struct {
			Attempts *int
			Timeout  string `yaml:"perTryTimeout"`
		}
		Fault struct {
			Delay struct {
				part `yaml:",inline"`
				Time string `yaml:"fixedDelay"`
			}
			Abort part
		}
		Mirror     place
		MirrorPart *part `yaml:"mirrorPercentage"`
		Mirrors    []struct {
			Destination place
			Part        *part `yaml:"percentage"`
		}

		node yaml.Node
	}
	match struct {
		URI     map[string]string
		Headers map[string]map[string]string
	}
	destination struct {
		Destination place
		Weight      int
	}
	place struct{ Host, Subset string }

	httpRoute struct {
		Parents []struct{ Kind string } `yaml:"parentRefs"`
		Rules   []yaml.Node
	}
	httpRule struct {
		Matches []struct {
			Path    struct{ Value string }
			Headers []struct{ Name, Value string }
		}
		Backends []struct {
			Name   string
			Weight *int
		} `yaml:"backendRefs"`
		Timeouts struct{ Request string }
		Filters  []struct {
			Mirror struct {
				Backend struct{ Name string } `yaml:"backendRef"`
				Percent *float64
			} `yaml:"requestMirror"`
		}
	}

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
		Balancer struct {
			Simple string
			Hash   yaml.Node `yaml:"consistentHash"`
		} `yaml:"loadBalancer"`
		Outlier *struct {
			Errors *int   `yaml:"consecutive5xxErrors"`
			Old    *int   `yaml:"consecutiveErrors"`
			Time   string `yaml:"baseEjectionTime"`
		} `yaml:"outlierDetection"`
		Pool struct {
			TCP struct {
				Connections *int `yaml:"maxConnections"`
			}
			HTTP struct {
				Pending  *int `yaml:"http1MaxPendingRequests"`
				Requests *int `yaml:"http2MaxRequests"`
			}
		} `yaml:"connectionPool"`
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

// UnmarshalYAML implements [yaml.Unmarshaler]. It keeps the lines.
func (r *rule) UnmarshalYAML(n *yaml.Node) error {
	type plain rule
	err := n.Decode((*plain)(r))
	r.node = *n
	return err
}

// part is a share in percent, which has the form {value: 10} or, in old files, {percent: 10}.
type part struct {
	Value      float64
	Percent    float64
	Percentage struct{ Value float64 }
}

func (p part) share() float64 { return cmp.Or(p.Value, p.Percent, p.Percentage.Value) / 100 }

// virtual is a service with routes of its own. Other services take one of them, a gateway has all.
type virtual struct {
	name    string
	routes  []route
	inside  *way // that other services take, or nil
	outside bool // users get there through a gateway
}

func decode[T any](n *yaml.Node) (T, error) {
	var o struct{ Spec T }
	err := n.Decode(&o)
	return o.Spec, err
}

// istio reads an object that says how requests travel. It returns false if it is of another kind.
func (d *draft) istio(o *object, n *yaml.Node) (isKnown bool, err error) {
	var apply func()
	switch o.Kind {
	case "VirtualService":
		v, e := decode[virtualService](n)
		err, apply = e, func() { d.virtualService(&v, o.Metadata.Name) }
	case "HTTPRoute":
		r, e := decode[httpRoute](n)
		err, apply = e, func() { d.httpRoute(&r, o.Metadata.Name) }
	case "DestinationRule":
		r, e := decode[destinationRule](n)
		for _, s := range r.Subsets {
			d.subsets[hostName(r.Host)+" "+s.Name] = s.Labels
		}
		err, apply = e, func() {
			d.policy(&r.Policy, place{r.Host, ""}, n.Line)
			for _, s := range r.Subsets {
				d.policy(&s.Policy, place{r.Host, s.Name}, n.Line)
			}
		}
	case "Gateway":
		return true, nil // its routes say more
	case "PeerAuthentication":
		a, e := decode[peerAuthentication](n)
		err, apply = e, func() {
			for _, u := range d.units {
				if u.is == "" && a.TLS.Mode == "STRICT" && a.Selector.has(u) {
					u.set("tls", "true", o.Kind)
				}
			}
		}
	case "AuthorizationPolicy":
		a, e := decode[authorizationPolicy](n)
		err, apply = e, func() { d.authorize(&a, n.Line) }
	default:
		return false, nil
	}
	file := d.file
	d.later = append(d.later, func() { d.file = file; apply() })
	return true, err
}

// has reports whether it selects a unit. Without labels, it selects all.
func (s *selector) has(u *unit) bool { return len(s.Labels) == 0 || u.selected(s.Labels) }

// hostName returns the name of a service, which can be given as orders.default.svc.cluster.local.
func hostName(host string) string {
	short, _, _ := strings.Cut(host, ".")
	return serviceName(short)
}

// pods returns the way to a subset of a service. If no file describes the service, its name is all there is to know.
func (d *draft) pods(to place, line int) *way {
	name := hostName(to.Host)
	all := d.services[name]
	if u := d.unit(name); all == nil && u != nil {
		all = &way{to: []share{{u, 1}}}
	} else if all == nil {
		all = d.guess(name)
	}
	if to.Subset == "" {
		return all
	}
	labels := d.subsets[name+" "+to.Subset]
	some := slices.DeleteFunc(slices.Clone(all.to), func(s share) bool { return !s.unit.selected(labels) })
	if len(some) == 0 {
		d.leave(line, "%s has no pods in the subset %s, so its requests go to all", to.Host, to.Subset)
		return all
	}
	return weigh(some)
}

// guess adds a unit for each subset of a service that no file describes.
func (d *draft) guess(service string) *way {
	var pods []share
	for _, key := range slices.Sorted(maps.Keys(d.subsets)) {
		if host, subset, _ := strings.Cut(key, " "); host == service {
			pods = append(pods, share{d.add(&unit{name: serviceName(service + "-" + subset), labels: d.subsets[key]}), 1})
		}
	}
	if pods == nil {
		pods = []share{{d.add(&unit{name: service}), 1}}
	}
	for _, s := range pods {
		s.unit.set("replicas", "1", "a guess: the files only name it")
	}
	d.services[service] = weigh(pods)
	return d.services[service]
}

func (d *draft) virtualService(v *virtualService, name string) {
	x := virtual{name: name, outside: slices.ContainsFunc(v.Gateways, func(g string) bool { return g != "mesh" })}
	for _, r := range slices.Concat(v.HTTP, v.TCP, v.TLS) {
		d.leaveKeys(&r.node, "name", "match", "route", "timeout", "retries", "fault", "mirror", "mirrors", "mirrorPercentage", "rewrite", "headers", "corsPolicy")
		w, path := d.follow(&r), "/"
		if w == nil {
			continue
		}
		if len(r.Match) > 0 {
			path = r.Match[0].path()
		}
		x.routes = append(x.routes, route{name: path, at: fmt.Sprintf("%s:%d", d.file, r.node.Line), way: w})
		if x.inside == nil || path == "/" {
			x.inside = w
		}
	}
	if len(v.Gateways) > 0 && !slices.Contains(v.Gateways, "mesh") {
		x.inside = nil
	}
	if x.inside != nil {
		for _, host := range v.Hosts {
			d.routes[hostName(host)] = x.inside
		}
	}
	d.virtual = append(d.virtual, x)
}

// path returns the path or the header of a match.
func (m *match) path() string {
	for _, uri := range m.URI { // order-free: there is one
		return uri
	}
	for _, key := range slices.Sorted(maps.Keys(m.Headers)) {
		for _, value := range m.Headers[key] { // order-free: there is one
			return key + " " + value
		}
	}
	return "/"
}

// follow returns the way of a rule's requests, and sets how callers wait for them.
func (d *draft) follow(r *rule) *way {
	var to []share
	for _, one := range r.Route {
		if len(r.Route) == 1 {
			one.Weight = 100
		}
		for _, s := range d.pods(one.Destination, r.node.Line).to {
			to = append(to, share{s.unit, float64(s.part * float64(one.Weight))})
		}
	}
	w := weigh(to)
	if w == nil {
		return nil
	}
	w.delay(r.Fault.Delay.share(), r.Fault.Delay.Time)
	w.abort(r.Fault.Abort.share())
	mirror := func(to place, p *part) {
		if to.Host != "" && (p == nil || p.share() > 0) {
			for _, s := range d.pods(to, r.node.Line).to {
				if p != nil {
					s.part = float64(s.part * p.share())
				}
				w.mirror = append(w.mirror, s)
			}
		}
	}
	mirror(r.Mirror, r.MirrorPart)
	for _, m := range r.Mirrors {
		mirror(m.Destination, m.Part)
	}
	for _, s := range w.to {
		s.unit.setTime("deadline", r.Timeout, "of its route")
		s.unit.setTime("timeout", cmp.Or(r.Retries.Timeout, r.Timeout), "")
		if n := r.Retries.Attempts; n != nil {
			s.unit.set("tries", strconv.Itoa(*n+1), "")
		}
	}
	return w
}

// httpRoute reads the newer form of a VirtualService.
func (d *draft) httpRoute(h *httpRoute, name string) {
	v := virtualService{Gateways: []string{"gateway"}}
	for _, p := range h.Parents {
		if p.Kind == "Service" {
			v.Gateways = nil
		}
	}
	for _, n := range h.Rules {
		var r httpRule
		if err := n.Decode(&r); err != nil {
			d.leave(n.Line, "%v", err)
			continue
		}
		d.leaveKeys(&n, "name", "matches", "backendRefs", "timeouts", "filters")
		one := rule{Timeout: r.Timeouts.Request, node: yaml.Node{Line: n.Line}}
		for _, m := range r.Matches {
			to := match{URI: map[string]string{}, Headers: map[string]map[string]string{}}
			if m.Path.Value != "" {
				to.URI["prefix"] = m.Path.Value
			}
			for _, h := range m.Headers {
				to.Headers[h.Name] = map[string]string{"exact": h.Value}
			}
			one.Match = append(one.Match, to)
		}
		for _, b := range r.Backends {
			weight := 1
			if b.Weight != nil {
				weight = *b.Weight
			}
			one.Route = append(one.Route, destination{place{b.Name, ""}, weight})
		}
		for _, f := range r.Filters {
			if one.Mirror.Host = cmp.Or(f.Mirror.Backend.Name, one.Mirror.Host); f.Mirror.Percent != nil {
				one.MirrorPart = &part{Value: *f.Mirror.Percent}
			}
		}
		v.HTTP = append(v.HTTP, one)
	}
	d.virtualService(&v, name)
}

// openGateway adds the gateway through which users get to services with routes, unless other services call these.
func (d *draft) openGateway(hasUsers bool) {
	called := d.called()
	for _, v := range d.virtual {
		isCalled := v.inside != nil && called[v.inside.to[0].unit]
		for _, r := range v.routes {
			switch {
			case hasUsers && (v.outside || !isCalled):
				d.gateway().route(cmp.Or(strings.Trim(r.name, "/"), v.name), "", r.way)
			case isCalled && r.way != v.inside:
				d.left = append(d.left, fmt.Sprintf("%s: %s: the route for %s, because nothing says which calls between services match", r.at, v.name, r.name))
			}
		}
	}
}

func (d *draft) gateway() *unit {
	d.entries["gateway"] = ""
	u := d.unit("gateway")
	if u == nil {
		u = d.add(&unit{name: "gateway"})
		u.set("replicas", "1", "")
		u.set("timeout", "1m", "a guess: how long users wait")
	}
	return u
}

// door returns the service and the request that users call on a way. Only a gateway can divide their requests.
func (d *draft) door(name string, w *way) (*unit, string) {
	if u := w.to[0].unit; len(w.to) == 1 && len(w.before)+len(w.mirror) == 0 {
		return u, u.requests()[0]
	}
	u := d.gateway()
	u.route(name, "", w)
	return u, u.routes[len(u.routes)-1].name
}

func (d *draft) policy(p *trafficPolicy, to place, line int) {
	balance := balancers[p.Balancer.Simple]
	if !p.Balancer.Hash.IsZero() {
		balance = "hash"
	}
	if reflect.ValueOf(*p).IsZero() {
		return // else a subset without a policy would have to exist
	}
	for _, s := range d.pods(to, line).to {
		if balance != "" {
			s.unit.set("balance", balance, "")
		}
		s.unit.connections(p.Pool.TCP.Connections, p.Pool.HTTP.Requests, p.Pool.HTTP.Pending)
		if o := p.Outlier; o != nil {
			s.unit.outliers(cmp.Or(o.Errors, o.Old), o.Time)
		}
	}
}

// authorize lets only the callers of a policy use the services that it selects.
func (d *draft) authorize(a *authorizationPolicy, line int) {
	if a.Action != "" && a.Action != "ALLOW" {
		d.leave(line, "AuthorizationPolicy: action %s", a.Action)
		return
	}
	for _, u := range d.units {
		if u.is != "" || !a.Selector.has(u) {
			continue
		}
		u.set("tls", "true", "AuthorizationPolicy")
		if u.allowed == nil {
			u.allowed = []string{}
		}
		for _, r := range a.Rules {
			if len(r.From) == 0 {
				u.allowed = append(u.allowed, "any")
			}
			for _, from := range r.From {
				for _, name := range from.Source.Principals {
					u.allowed = append(u.allowed, d.identity(name[strings.LastIndex(name, "/")+1:]))
				}
			}
		}
	}
}

// identity returns the name of the service that runs with an account of Kubernetes.
func (d *draft) identity(account string) string {
	if account == "*" {
		return "any"
	}
	if i := slices.IndexFunc(d.units, func(u *unit) bool { return u.account == account }); i >= 0 {
		return d.units[i].name
	}
	return "gateway,users" // they call instead of a service that no file describes
}
