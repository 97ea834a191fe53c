package importer

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"
)

// The parts of a Gateway and of an HTTPRoute that the model uses.
type (
	gatewaySpec struct {
		Selector, Addresses noEffect
		Class               noEffect `yaml:"gatewayClassName"`
		Servers             []struct{ Name, Port, Hosts noEffect }
		Listeners           []struct {
			Name, Port, Protocol, Hostname noEffect
			Routes                         noEffect `yaml:"allowedRoutes"`
		}
	}
	httpRoute struct {
		Hostnames noEffect
		Parents   []objectName `yaml:"parentRefs"`
		Rules     []yaml.Node
	}
	httpRule struct {
		Name    noEffect
		Matches []struct {
			Path struct {
				Type  noEffect
				Value string
			}
			Headers []struct {
				Name        string
				Type, Value noEffect
			}
			Method noEffect
			Query  noEffect `yaml:"queryParams"`
		}
		Backends []struct {
			objectName `yaml:",inline"`
			Weight     *float64
		} `yaml:"backendRefs"`
		Timeouts struct{ Request span }
		Filters  []struct {
			Type     noEffect
			Request  noEffect `yaml:"requestHeaderModifier"`
			Response noEffect `yaml:"responseHeaderModifier"`
			Rewrite  noEffect `yaml:"urlRewrite"`
			Mirror   struct {
				Backend objectName `yaml:"backendRef"`
				Percent *float64
			} `yaml:"requestMirror"`
		}
	}
	// objectName names another object.
	objectName struct {
		Name, Kind  string
		Group, Port noEffect
		Section     noEffect `yaml:"sectionName"`
	}
)

// readHTTPRoute reads the newer form of a VirtualService.
func (d *draft) readHTTPRoute(n *yaml.Node, name string) (apply func(), err error) {
	h, err := specOf[httpRoute](d, n, "HTTPRoute")
	var hosts, gateways []string
	for _, p := range h.Parents {
		if p.Kind == "Service" { // which needs a mesh
			hosts, gateways, d.proxies.meshed = append(hosts, p.Name), append(gateways, "mesh"), true
		} else {
			gateways = append(gateways, "gateway")
		}
	}
	var rules []*rule
	for _, one := range h.Rules {
		var r httpRule
		err = cmp.Or(err, d.decode(&one, &r, "HTTPRoute rule"))
		rules = append(rules, r.rule(one.Line))
	}
	return func() { d.virtualService(name, hosts, gateways, rules) }, err
}

func (r *httpRule) rule(line int) *rule {
	one := &rule{Timeout: r.Timeouts.Request, line: line}
	for _, m := range r.Matches {
		to := match{URI: map[string]string{"prefix": m.Path.Value}, Headers: map[string]noEffect{}}
		for _, h := range m.Headers {
			to.Headers[h.Name] = noEffect{}
		}
		one.Match = append(one.Match, to)
	}
	for _, b := range r.Backends {
		one.Route = append(one.Route, destination{Destination: place{Host: b.Name}, Weight: valueOr(b.Weight, 1)})
	}
	for _, f := range r.Filters {
		one.Mirrors = append(one.Mirrors, mirror{place{Host: f.Mirror.Backend.Name}, &part{Value: valueOr(f.Mirror.Percent, 100)}})
	}
	return one
}

// openGateway adds the gateway through which users get to services with routes or policies, unless other services call these.
func (d *draft) openGateway(hasUsers bool) {
	called := d.called()
	for _, v := range d.virtual {
		isCalled := v.inside != nil && called[v.inside.to[0].unit]
		for _, r := range v.routes {
			switch {
			case hasUsers && (v.outside || !isCalled):
				d.gateway().route(cmp.Or(strings.Trim(r.name, "/"), v.name), r.way)
			case isCalled && r.way != v.inside:
				const why = "because nothing says which calls between services match"
				d.left = append(d.left, printable(fmt.Sprintf("%s: %s: the route for %s, %s", r.at, v.name, r.name, why)))
			}
		}
	}
	for _, w := range d.proxies.ruled {
		called = d.called()
		if hasUsers && !slices.ContainsFunc(w.to, func(s share) bool { return called[s.unit] }) {
			d.gateway().route(w.to[0].unit.name, w)
		}
	}
	called = d.called()
	for _, w := range d.proxies.routed {
		for _, s := range w.to {
			if !called[s.unit] && !slices.Contains(d.proxies.idle, s.unit) && hasUsers {
				d.proxies.idle = append(d.proxies.idle, s.unit)
				d.left = append(d.left, "users of "+s.unit.name+", because no route gives it a share")
			}
		}
	}
}

func (d *draft) gateway() *unit {
	if d.proxies.gateway == nil {
		u := d.invent("gateway")
		u.set("replicas", "1", "a guess")
		if d.proxies.meshed {
			u.set("proxy", "istio", "")
		} else {
			u.set("proxy", "envoy", "a guess: the files do not say which program the gateway is")
		}
		d.proxies.gateway, d.entries[u.name] = u, ""
	}
	return d.proxies.gateway
}

// door returns the service and the request that users call on a way. Only a gateway can divide their requests, and
// apply the policies of a mesh.
func (d *draft) door(name string, w *way) (*unit, string) {
	u := w.to[0].unit
	isRuled := slices.ContainsFunc(d.proxies.ruled, func(ruled *way) bool { return ruled.has(u) })
	if len(w.to) == 1 && len(w.before)+len(w.mirror)+len(w.policy) == 0 && !isRuled {
		return u, u.requests()[0]
	}
	return d.gateway(), d.gateway().route(name, w)
}
