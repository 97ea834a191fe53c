package importer

import (
	"slices"
	"strings"
)

// placeEnvoy adds the listeners, and the units behind their routes. Listeners of one file share a unit, unless they have names
// of their own and no other file describes the unit.
func (d *draft) placeEnvoy() {
	var previous *listener
	var u *unit
	for _, l := range d.proxies.listeners {
		d.file = l.file
		d.source(l.file)
		isDescribed := u != nil && !slices.Contains(d.proxies.made, u)
		if previous == nil || previous.file != l.file || previous.secret != l.secret || !isDescribed && previous.name != l.name {
			u, previous = d.proxyUnit(l.name, "envoy", d.hostsOf(l)), l
		}
		if u.secret = l.secret; l.secret {
			u.set("tls", "true", "require_client_certificate")
		}
		for _, r := range l.routes {
			if w := d.connect(l, r, u); w != nil {
				u.route(r.path, w)
			}
		}
		if len(u.routes) == 0 {
			d.leave(l.line, "%s has no route, so it answers itself", u.name)
		} else {
			u.calls, u.addresses = nil, nil // the routes know better
		}
	}
	for _, c := range d.proxies.clusters {
		switch d.file = c.file; {
		case len(d.proxies.listeners) == 0:
			d.leave(c.line, "the rules of Envoy for %s, because no file has its listener", c.Name)
			d.place(c, &unit{})
		case c.way.to == nil:
			d.leave(c.line, "the cluster %s: no route of the model leads to it", c.Name)
		}
	}
}

// hostsOf returns the hosts of the clusters in the file of a listener, or of all clusters if it has none.
func (d *draft) hostsOf(l *listener) []string {
	var own, all []string
	for _, c := range d.proxies.clusters {
		if all = append(all, c.hosts...); c.file == l.file {
			own = append(own, c.hosts...)
		}
	}
	if own == nil {
		return all
	}
	return own
}

// connect returns the way of a route, or nil if its clusters are missing.
func (d *draft) connect(l *listener, r *envoyRoute, from *unit) *way {
	find := func(name string) *cluster {
		named := slices.DeleteFunc(slices.Clone(d.proxies.clusters), func(c *cluster) bool { return c.Name != name })
		if len(named) == 0 {
			d.leave(r.line, "%s: the cluster %s does not exist", from.name, name)
			return nil
		}
		c := named[max(0, slices.IndexFunc(named, func(c *cluster) bool { return c.file == l.file }))]
		d.place(c, from)
		d.file = l.file
		return c
	}
	shares := func(list []weighted, hashes bool) (to []share) {
		for _, one := range list {
			if c := find(one.Name); c != nil {
				if hashes && balancers[strings.ToUpper(c.Policy)] == "hash" {
					c.set("balance", "hash", "of the keys of the workload")
				}
				for _, s := range c.way.to {
					to = append(to, share{s.unit, float64(s.part * one.Weight)})
				}
			}
		}
		return to
	}
	to := weigh(shares(r.to, r.hashes))
	if to == nil {
		return nil
	}
	w := r.way
	w.to, w.mirror = to.to, shares(r.mirrors, false)
	for _, a := range r.asks {
		if c := find(a.cluster); c != nil {
			ask := &way{to: c.way.to, optional: a.optional}
			ask.set("deadline", a.timeout.String(), "timeout of ext_authz")
			w.asks = append(w.asks, ask)
		}
	}
	return &w
}
