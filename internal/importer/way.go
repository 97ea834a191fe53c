package importer

import (
	"slices"
	"strconv"
	"strings"
	"time"
)

// way is how a request gets from its caller to the units behind a name.
type way struct {
	before []string      // steps of the caller, such as 10% fail
	slow   time.Duration // of these
	mirror []share       // these get copies, whose answers nobody waits for
	to     []share
}

// share is a unit that gets a part of the requests.
type share struct {
	unit *unit
	part float64 // 1 for all
}

// steps returns the steps of a caller.
func (w *way) steps() []string {
	var calls []string
	for i, s := range w.to {
		chance := ""
		if i < len(w.to)-1 {
			chance = percent(s.part)
		}
		calls = append(calls, chance+s.unit.call())
	}
	steps := slices.Clone(w.before)
	for _, s := range w.mirror {
		steps = append(steps, percent(s.part)+"async "+s.unit.call())
	}
	return append(steps, strings.Join(calls, " or "))
}

// delay adds a delay before a part of the requests, and abort lets a part of them fail.
func (w *way) delay(part float64, text string) {
	if t, err := time.ParseDuration(text); err == nil && part > 0 {
		w.before, w.slow = append(w.before, percent(part)+"wait "+text), t
	}
}

func (w *way) abort(part float64) {
	if part > 0 {
		w.before = append(w.before, percent(part)+"fail")
	}
}

// percent returns a chance as it stands before a step.
func percent(part float64) string {
	if part >= 1 {
		return ""
	}
	return strconv.FormatFloat(float64(part*100), 'g', 4, 64) + "% "
}

// call returns the name of the unit's first request.
func (u *unit) call() string {
	return u.name + "." + u.requests()[0]
}

// weigh makes a way from the weights of some units, or returns nil if all are 0.
func weigh(weights []share) *way {
	w, all := &way{}, 0.
	for _, s := range weights {
		all += s.part
	}
	for _, s := range weights {
		i := slices.IndexFunc(w.to, func(other share) bool { return other.unit == s.unit })
		if i < 0 && s.part > 0 {
			i = len(w.to)
			w.to = append(w.to, share{s.unit, 0})
		}
		if i >= 0 {
			w.to[i].part += s.part / all
		}
	}
	if len(w.to) == 0 {
		return nil
	}
	return w
}

// way returns the way to a name, or nil if nothing has that name.
func (d *draft) way(name string) *way {
	if w := d.routes[name]; w != nil {
		return w
	}
	if w := d.services[name]; w != nil {
		return w
	}
	if u := d.unit(name); u != nil {
		return &way{to: []share{{u, 1}}}
	}
	return nil
}

// route is a path of a proxy. Until all units are known, there is only the name to which it leads.
type route struct {
	name, to string
	at       string // where it stands
	way      *way
}

// requestName returns the name of the request for a path.
func requestName(path string) string {
	if strings.Trim(path, "/ ") == "" {
		return "root"
	}
	return serviceName(path)
}

// route adds a path to a proxy. It leads to a name, or has a way already.
func (u *unit) route(path, to string, w *way) {
	name := requestName(path)
	for i, first := 2, name; ; i++ {
		at := slices.IndexFunc(u.routes, func(r route) bool { return r.name == name })
		if at < 0 {
			u.routes = append(u.routes, route{name: name, to: to, way: w})
			return
		}
		if w == nil && u.routes[at].to == to {
			return
		}
		name = first + strconv.Itoa(i) // the same path of another server
	}
}

// resolve finds the ways of all calls, without circles.
func (d *draft) resolve() {
	for _, u := range d.units {
		for i := range u.routes {
			if r := &u.routes[i]; r.way == nil {
				r.way = d.way(r.to)
			}
		}
		u.routes = slices.DeleteFunc(u.routes, func(r route) bool { return r.way == nil || r.way.leadsTo(u, map[*unit]bool{}) })
	}
	for _, u := range d.units {
		var calls []string
		for _, name := range u.calls {
			w := d.way(name)
			if w != nil && u.is == "" && w.to[0].unit != u && w.leadsTo(u, map[*unit]bool{}) {
				d.left = append(d.left, "the call from "+u.name+" to "+name+", which would close a circle")
			}
			if w == nil || w.leadsTo(u, map[*unit]bool{}) || slices.ContainsFunc(u.ways, func(other *way) bool { return other.to[0].unit == w.to[0].unit }) {
				continue
			}
			calls, u.ways = append(calls, name), append(u.ways, w)
		}
		u.calls = calls
	}
}

// leadsTo reports whether a request on this way can get to a unit, perhaps through others that were not seen yet.
func (w *way) leadsTo(to *unit, seen map[*unit]bool) bool {
	return slices.ContainsFunc(w.to, func(s share) bool {
		if s.unit == to || seen[s.unit] {
			return s.unit == to
		}
		seen[s.unit] = true
		return slices.ContainsFunc(s.unit.all(), func(w *way) bool { return w.leadsTo(to, seen) })
	})
}

// all returns the ways of a unit's calls and routes.
func (u *unit) all() []*way {
	list := slices.Clone(u.ways)
	for _, r := range u.routes {
		if r.way != nil {
			list = append(list, r.way)
		}
	}
	return list
}

// called returns the units that others call.
func (d *draft) called() map[*unit]bool {
	called := map[*unit]bool{}
	for _, u := range d.units {
		for _, w := range u.all() {
			for _, s := range slices.Concat(w.to, w.mirror) {
				called[s.unit] = true
			}
		}
	}
	return called
}
