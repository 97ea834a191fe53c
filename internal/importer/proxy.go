package importer

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
)

// proxies are the configurations of nginx and Envoy, which wait until all other services are known, and the state of a mesh.
type proxies struct {
	nginx     []*nginxFile
	included  []string // files that others include
	listeners []*listener
	clusters  []*cluster

	gateway *unit
	made    []*unit // because a proxy names them
	meshed  bool    // all pods have a sidecar of Istio
	ruled   []*way  // to the hosts of DestinationRules
	routed  []*way  // to all pods of the hosts that have routes
	idle    []*unit // no route gives them a share, so users do not call them
}

// placeProxies adds nginx and Envoy in front of the other services.
func (d *draft) placeProxies() error {
	err := d.placeNginx()
	d.placeEnvoy()
	if d.proxies.meshed && len(d.units) == 0 && d.spans.Empty() {
		d.left = append(d.left, "objects of Istio without routes and policies for a host: import them together with the workloads")
	}
	return err
}

// source notes a file from which the draft comes.
func (d *draft) source(file string) {
	if !slices.Contains(d.sources, file) {
		d.sources = append(d.sources, file)
	}
}

// invent adds a unit that only the configuration of a proxy knows.
func (d *draft) invent(name string) *unit {
	u := &unit{name: serviceName(name)}
	for i := 2; d.way(u.name) != nil || !canNameService(u.name); i++ {
		u.name = serviceName(name) + strconv.Itoa(i)
	}
	u.set("replicas", "1", "")
	d.proxies.made = append(d.proxies.made, u)
	return d.add(u)
}

// described returns the way to a host, if a Compose file or a manifest describes it.
func (d *draft) described(host string, from *unit) *way {
	if !isHostName.MatchString(host) {
		return nil
	}
	name := d.find(strings.Split(strings.TrimSuffix(host, "."), "."), from)
	if name == "" || slices.Contains(d.proxies.made, d.way(name).to[0].unit) {
		return nil
	}
	return cmp.Or(d.services[name], d.way(name))
}

var isHostName = regexp.MustCompile(`^[A-Za-z][\w-]*(\.[\w-]+)*\.?$`)

// proxyUnit returns the unit that runs a proxy, and adds one if no file describes it. Without a telling name, it is the
// service that depends only on hosts of the proxy.
func (d *draft) proxyUnit(name, program string, hosts []string) *unit {
	var behind []*unit
	for _, host := range hosts {
		if w := d.described(host, &unit{}); w != nil {
			behind = append(behind, w.to[0].unit)
		}
	}
	for _, test := range []func(u *unit) bool{
		func(u *unit) bool { return u.name == serviceName(name) },
		func(u *unit) bool { return strings.Contains(u.name, program) || u.name == "proxy" },
		func(u *unit) bool {
			return len(u.calls) > 0 && !slices.ContainsFunc(u.calls, func(to string) bool { return !slices.Contains(behind, d.unit(to)) })
		},
	} {
		found := slices.DeleteFunc(slices.Clone(d.units), func(u *unit) bool {
			return !test(u) || u.is != "" || u.load != "" || u.has("proxy") || slices.Contains(slices.Concat(behind, d.proxies.made), u)
		})
		if len(found) == 1 {
			found[0].set("proxy", program, "a guess: this service runs "+d.file)
			return found[0]
		}
	}
	u := d.invent(name)
	u.set("proxy", program, "")
	if len(d.units) > len(d.proxies.made) {
		d.leave(1, "which of the services runs this file: here it is the new service %s", u.name)
	}
	return u
}

// has reports whether a unit has a setting.
func (u *unit) has(key string) bool {
	return slices.ContainsFunc(u.settings, func(s setting) bool { return s.key == key })
}

// group is the servers behind a proxy: an upstream of nginx, or a cluster of Envoy.
type group struct {
	way    way
	counts []int // the number of replicas behind each server, or nil if the servers do not correspond to replicas
}

// groupOf finds the units behind the hosts of a group, or adds one.
func (d *draft) groupOf(name string, hosts []string, from *unit, line int) group {
	var found []*way
	for _, host := range hosts {
		if w := d.described(host, from); w != nil && w.to[0].unit != from {
			found = append(found, w)
		}
	}
	if w := d.described(serviceName(name), from); found == nil && w != nil && w.to[0].unit != from {
		return group{way: way{to: w.to}}
	}
	var units []*unit
	for _, w := range found {
		if !slices.Contains(units, w.to[0].unit) {
			units = append(units, w.to[0].unit)
		}
	}
	isPlain := !slices.ContainsFunc(units, func(u *unit) bool { return !u.composed || u.is != "" || u.has("proxy") })
	switch {
	case found == nil:
	case len(found) == len(hosts) && len(units) == 1:
		return group{way: way{to: found[0].to}}
	case len(units) == len(hosts) && isPlain && d.spans.Empty():
		return d.merge(name, units)
	case len(found) == len(hosts):
		d.leave(line, "the weights of the servers of %s, and failover between them, because they are different services", name)
		var to []share
		for _, w := range found {
			to = append(to, w.to...)
		}
		return group{way: *weigh(to)}
	default:
		d.leave(line, "that %s is one of the servers of %s, because no file describes the others", units[0].name, name)
	}
	u := d.invent(name)
	u.set("replicas", strconv.Itoa(max(1, len(hosts))), "")
	return group{way{to: []share{{u, 1}}}, slices.Repeat([]int{1}, len(hosts))}
}

// merge replaces services of Compose, such as web1 and web2, by one service whose replicas they are.
func (d *draft) merge(name string, units []*unit) group {
	d.units = slices.DeleteFunc(d.units, func(u *unit) bool { return slices.Contains(units, u) })
	all := d.invent(name)
	d.proxies.made = d.proxies.made[:len(d.proxies.made)-1]
	all.settings, all.why = units[0].settings, units[0].why
	b, total := group{way: way{to: []share{{all, 1}}}}, 0
	var names []string
	for _, u := range units {
		b.counts, total, names = append(b.counts, u.replicas()), total+u.replicas(), append(names, u.name)
		all.calls, all.addresses = append(all.calls, u.calls...), append(all.addresses, u.addresses...)
		delete(d.entries, u.name)
		d.aliases[u.name] = all.name
		for alias, to := range d.aliases { // order-free: each by itself
			if to == u.name {
				d.aliases[alias] = all.name
			}
		}
	}
	all.set("replicas", strconv.Itoa(total), "the services "+strings.Join(names, ", "))
	return b
}

// set adds a setting to the units of a group. A store has no such settings.
func (b group) set(key, value, why string) {
	for _, s := range b.way.to {
		if s.unit.is == "" {
			s.unit.set(key, value, why)
		}
	}
}

// setEach adds a setting with a value for each server, unless all have the usual one.
func (b group) setEach(key string, values []string, usual, why string) {
	if !slices.ContainsFunc(values, func(v string) bool { return v != usual }) {
		return
	}
	var each []string
	for i, n := range b.counts {
		each = append(each, slices.Repeat(values[i:i+1], n)...)
	}
	switch {
	case key != "weights" && (each == nil || len(slices.Compact(slices.Clone(each))) == 1):
		b.set(key, values[0], why)
	case len(each) > 1:
		b.set(key, strings.Join(each, ","), why)
	}
}

// weightTexts returns weights within the limit of the setting. The weight 0 stays.
func weightTexts(weights []int) (texts []string) {
	const most = 1000
	largest := float64(slices.Max(append([]int{most}, weights...)))
	for _, w := range weights {
		texts = append(texts, strconv.Itoa(max(min(w, 1), int(float64(w)*most/largest))))
	}
	return texts
}

// timeText returns a time without the zeros of 1h0m0s. A very long time is 0s, which means no limit.
func timeText(t time.Duration) string {
	if t > 5000*time.Hour {
		return "0s"
	}
	text := t.String()
	if t >= time.Minute && t%time.Minute == 0 {
		text = strings.TrimSuffix(text, "0s")
	}
	if t >= time.Hour && t%time.Hour == 0 {
		text = strings.TrimSuffix(text, "0m")
	}
	return text
}

// rateText returns a rate such as 10/s, in the smallest unit that gives a whole number.
func rateText(requests int, per time.Duration) string {
	const most = 1_000_000
	n, unit := float64(requests)*float64(time.Second)/float64(per), "s"
	for _, next := range []string{"m", "h"} {
		if n != float64(int(n)) && n < most/60 {
			n, unit = float64(n*60), next
		}
	}
	return fmt.Sprintf("%d/%s", max(1, int(min(most, n+0.5))), unit)
}

// triesText returns a number of tries within the limit of the setting.
func triesText(tries int) string { return strconv.Itoa(max(1, min(tries, 100))) }

// settle completes the settings of proxies, once all calls are known.
func (d *draft) settle() {
	var ways []*way
	for _, u := range d.units {
		ways = append(ways, u.all()...)
	}
	called := d.called()
	hasUsers := func(u *unit) bool {
		_, isEntry := d.entries[u.name]
		return isEntry || !called[u] && !slices.Contains(d.proxies.idle, u)
	}
	d.dropStorePolicies(ways)
	hoist(ways, hasUsers)
	for _, u := range d.units {
		if d.needsSidecar(u) && len(u.all()) > 0 {
			u.set("proxy", "istio", "its sidecar")
		}
		isDoor := hasUsers(u) || slices.ContainsFunc(d.units, func(from *unit) bool { return from.load != "" && from.callsUnit(u) })
		if u.has("proxy") && isDoor && !u.has("timeout") {
			u.set("timeout", "0s", "only the workload limits how long users wait")
		}
	}
}

func (d *draft) needsSidecar(u *unit) bool {
	return d.proxies.meshed && u.is == "" && !u.has("proxy") && u.labels["sidecar.istio.io/inject"] != "false"
}

func (u *unit) callsUnit(to *unit) bool {
	return slices.ContainsFunc(u.all(), func(w *way) bool { return w.has(to) })
}

// onlyProxiesCall reports whether several described services stand behind proxies, and none of them calls another.
func (d *draft) onlyProxiesCall() bool {
	services := slices.DeleteFunc(slices.Clone(d.units), func(u *unit) bool {
		return len(u.routes) > 0 || u.load != "" || slices.Contains(d.proxies.made, u)
	})
	return len(services) > 1 && !slices.ContainsFunc(services, func(u *unit) bool { return len(u.ways) > 0 })
}

// settleForTraces is like settle, for a draft whose calls come from traces. Such calls have no routes.
func (d *draft) settleForTraces() {
	var ways []*way
	for _, u := range d.units {
		if ways = append(ways, u.all()...); d.needsSidecar(u) {
			u.set("proxy", "istio", "its sidecar")
		}
	}
	for _, v := range d.virtual {
		for _, r := range v.routes {
			ways = append(ways, r.way)
		}
	}
	d.dropStorePolicies(ways)
	hoist(ways, func(*unit) bool { return false })
	for _, w := range ways {
		if len(w.policy)+len(w.before)+len(w.after) > 0 {
			d.left = append(d.left, "the own settings of a route to "+w.to[0].unit.name+", because traces do not say which calls take it")
		}
	}
}

func (d *draft) dropStorePolicies(ways []*way) {
	for _, w := range ways {
		if i := slices.IndexFunc(w.to, func(s share) bool { return s.unit.is != "" }); i >= 0 && w.policy != nil {
			d.left = append(d.left, "the timeouts and retries of a route to the store "+w.to[i].unit.name)
			w.policy = nil
		}
	}
}

// hoist moves each setting on which all routes to a service agree into that service.
func hoist(ways []*way, hasUsers func(*unit) bool) {
	differs := map[*way][]setting{}
	for _, w := range ways {
		for _, s := range w.policy {
			isOwn := func(to share) bool {
				return hasUsers(to.unit) || slices.ContainsFunc(ways, func(other *way) bool {
					return other.has(to.unit) && other.value(s.key) != s.value
				})
			}
			if slices.ContainsFunc(w.to, isOwn) {
				if !slices.Contains(differs[w], s) {
					differs[w] = append(differs[w], s)
				}
				continue
			}
			for _, to := range w.to {
				to.unit.set(s.key, s.value, s.why)
			}
		}
	}
	for _, w := range ways {
		w.policy = differs[w]
	}
}
