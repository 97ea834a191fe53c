package importer

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"go.yaml.in/yaml/v3"
)

// The parts of a VirtualService that the model uses.
type (
	virtualService struct {
		Hosts, Gateways []string
		HTTP, TCP, TLS  []yaml.Node
	}
	rule struct {
		Name, Rewrite, Headers noEffect
		CORS                   noEffect `yaml:"corsPolicy"`

		Match   []match
		Route   []destination
		Timeout span
		Retries *struct {
			Attempts int
			Timeout  span   `yaml:"perTryTimeout"`
			On       string `yaml:"retryOn"`
			Backoff  span
			Others   *bool `yaml:"retryIgnorePreviousHosts"`
		}
		Fault struct {
			Delay struct {
				part `yaml:",inline"`
				Time span `yaml:"fixedDelay"`
			}
			Abort struct {
				part   `yaml:",inline"`
				Status int `yaml:"httpStatus"`
			}
		}
		Mirror     place
		MirrorPart *part `yaml:"mirrorPercentage"`
		Mirrors    []mirror

		line  int
		isTCP bool
	}
	mirror struct {
		Destination place
		Part        *part `yaml:"percentage"`
	}
	// match only names a route, which gets its own users. The values of headers can be secrets.
	match struct {
		URI                map[string]string
		Headers            map[string]noEffect
		Name, Port, Method noEffect
		Authority, Scheme  noEffect
		Query              noEffect `yaml:"queryParams"`
		Case               noEffect `yaml:"ignoreUriCase"`
		SNI                noEffect `yaml:"sniHosts"`
	}
	destination struct {
		Destination place
		Weight      float64
		Headers     noEffect
	}
	place struct {
		Host, Subset string
		Port         noEffect
	}
)

// part is a share in percent, which has the form {value: 10} or, in old files, {percent: 10}.
type part struct {
	Value      float64
	Percent    float64
	Percentage struct{ Value float64 }
}

func (p part) share() float64 { return min(1, cmp.Or(p.Value, p.Percent, p.Percentage.Value)/100) }

// virtual is a service with routes of its own. Other services take one of them, a gateway has all.
type virtual struct {
	name    string
	routes  []route
	inside  *way // that other services take, or nil
	outside bool // users get there through a gateway
}

// specOf decodes the spec of an object, and reports the fields that its type lacks.
func specOf[T any](d *draft, n *yaml.Node, kind string) (*T, error) {
	var o struct {
		Version                noEffect `yaml:"apiVersion"`
		Kind, Metadata, Status noEffect
		Spec                   T
	}
	return &o.Spec, d.decode(n, &o, kind)
}

// istio reads an object that says how requests travel. It returns false if it is of another kind.
func (d *draft) istio(o *object, n *yaml.Node) (isKnown bool, err error) {
	var apply func()
	switch name, namespace := o.Metadata.Name, o.Metadata.Namespace; o.Kind {
	case "VirtualService":
		apply, err = d.readVirtualService(n, name)
	case "HTTPRoute":
		apply, err = d.readHTTPRoute(n, name)
	case "DestinationRule":
		apply, err = d.readDestinationRule(n)
	case "PeerAuthentication":
		apply, err = d.readPeerAuthentication(n, namespace)
	case "AuthorizationPolicy":
		apply, err = d.readAuthorizationPolicy(n, namespace)
	case "Gateway": // its routes say more
		apply = func() {}
		_, err = specOf[gatewaySpec](d, n, o.Kind)
	default:
		return false, nil
	}
	if err == nil {
		d.proxies.meshed = d.proxies.meshed || !strings.HasPrefix(o.APIVersion, "gateway.networking.k8s.io/")
		d.later = append(d.later, d.inFile(apply))
	}
	return true, err
}

func (d *draft) readVirtualService(n *yaml.Node, name string) (apply func(), err error) {
	v, err := specOf[virtualService](d, n, "VirtualService")
	var rules []*rule
	for i, one := range slices.Concat(v.HTTP, v.TCP, v.TLS) {
		r := &rule{line: one.Line, isTCP: i >= len(v.HTTP)}
		rules, err = append(rules, r), cmp.Or(err, d.decode(&one, r, "VirtualService route"))
		for _, to := range r.Route { // until a DestinationRule says more, a subset has only a name
			if key := hostName(to.Destination.Host) + " " + to.Destination.Subset; to.Destination.Subset != "" && d.subsets[key] == nil {
				d.subsets[key] = map[string]string{"subset": to.Destination.Subset}
			}
		}
	}
	return func() { d.virtualService(name, v.Hosts, v.Gateways, rules) }, err
}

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
	add := func(name string, labels map[string]string) {
		u := d.invent(name)
		u.set("replicas", "1", "a guess: the files only name it")
		u.labels, pods = labels, append(pods, share{u, 1})
	}
	for _, key := range slices.Sorted(maps.Keys(d.subsets)) {
		if host, subset, _ := strings.Cut(key, " "); host == service {
			add(service+"-"+subset, d.subsets[key])
		}
	}
	if pods == nil {
		add(service, nil)
	}
	d.services[service] = weigh(pods)
	return d.services[service]
}

func (d *draft) virtualService(name string, hosts, gateways []string, rules []*rule) {
	x := virtual{name: name, outside: slices.ContainsFunc(gateways, func(g string) bool { return g != "mesh" })}
	isSettled := false // a route takes all remaining requests
	for _, r := range rules {
		w, path := d.follow(r), "/"
		if w == nil {
			continue
		}
		if len(r.Match) > 0 {
			path = r.Match[0].path()
		}
		x.routes = append(x.routes, route{name: path, at: fmt.Sprintf("%s:%d", d.file, r.line), way: w})
		if x.inside == nil || path == "/" && !isSettled {
			x.inside = w
		}
		isSettled = isSettled || len(r.Match) == 0
	}
	if len(gateways) > 0 && !slices.Contains(gateways, "mesh") {
		x.inside = nil
	}
	if x.inside != nil {
		for _, host := range hosts {
			d.routes[hostName(host)] = x.inside
		}
	}
	d.virtual = append(d.virtual, x)
}

// path returns the path of a match, or the name of its header.
func (m *match) path() string {
	if uri := cmp.Or(m.URI["exact"], m.URI["prefix"], m.URI["regex"]); uri != "" && (uri != "/" || len(m.Headers) == 0) {
		return uri
	}
	return append(slices.Sorted(maps.Keys(m.Headers)), "/")[0]
}

// follow returns the way of a rule's requests, or nil if it passes none on.
func (d *draft) follow(r *rule) *way {
	var to []share
	for _, one := range r.Route {
		if len(r.Route) == 1 {
			one.Weight = 100
		}
		d.proxies.routed = append(d.proxies.routed, d.pods(place{Host: one.Destination.Host}, r.line))
		for _, s := range d.pods(one.Destination, r.line).to {
			to = append(to, share{s.unit, float64(s.part * one.Weight)})
		}
	}
	w := weigh(to)
	if w == nil {
		return nil
	}
	w.delay(r.Fault.Delay.share(), time.Duration(r.Fault.Delay.Time))
	w.abort(r.Fault.Abort.share(), r.Fault.Abort.Status)
	for _, m := range append([]mirror{{r.Mirror, r.MirrorPart}}, r.Mirrors...) {
		if part := valueOr(m.Part, part{Value: 100}).share(); m.Destination.Host != "" && part > 0 {
			for _, s := range d.pods(m.Destination, r.line).to {
				w.mirror = append(w.mirror, share{s.unit, float64(s.part * part)})
			}
		}
	}
	if r.Timeout > 0 {
		w.set("deadline", r.Timeout.String(), "timeout of its route, for all tries")
	}
	d.retries(r, w)
	return w
}

// retries reads the retries of a rule (ConvertPolicy in pilot/pkg/networking/core/route/retry/retry.go).
func (d *draft) retries(r *rule, w *way) {
	p := r.Retries
	switch {
	case r.isTCP:
		w.set("tries", "1", "TCP")
		return
	case p == nil:
		return
	case p.Attempts <= 0:
		w.set("tries", "1", "retries without attempts")
		return
	}
	w.set("tries", triesText(min(p.Attempts, 100)+1), "")
	if p.Timeout > 0 {
		w.set("timeout", p.Timeout.String(), "perTryTimeout")
	}
	if p.On != "" {
		words, statuses := []string{"retriable-status-codes"}, []int(nil)
		for word := range strings.SplitSeq(p.On, ",") {
			if status, err := strconv.Atoi(strings.TrimSpace(word)); err == nil {
				statuses = append(statuses, status)
			} else {
				words = append(words, word)
			}
		}
		w.set("retry-on", d.retryOn(strings.Join(words, ","), statuses, r.line), "")
	}
	if p.Backoff > 0 {
		w.set("backoff", (p.Backoff / 2).String(), "the mean of a pause below backoff")
	}
	if !valueOr(p.Others, true) {
		w.set("retry-at", "any", "retryIgnorePreviousHosts")
	}
}
