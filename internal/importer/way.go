package importer

import (
	"bytes"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/orrery-sim/orrery/faults"
)

// way is how a request gets from its caller to the units behind a name.
type way struct {
	before []string      // steps of the caller, such as 10% fail
	slow   time.Duration // of these
	mirror []share       // these get copies, whose answers nobody waits for
	to     []share

	asks     []*way    // calls after the steps before, such as one that authorizes the request
	after    []string  // steps just before the call, such as a cache
	policy   []setting // of the call
	optional bool      // the caller goes on if the call fails
}

// set adds a setting to the policy, or replaces the one with this key.
func (w *way) set(key, value, why string) {
	w.policy = append(slices.DeleteFunc(w.policy, func(s setting) bool { return s.key == key }), setting{key, value, why})
}

// value returns a setting of the policy, or "".
func (w *way) value(key string) string {
	if i := slices.IndexFunc(w.policy, func(s setting) bool { return s.key == key }); i >= 0 {
		return w.policy[i].value
	}
	return ""
}

// has reports whether a unit gets requests or copies on this way.
func (w *way) has(u *unit) bool {
	return slices.ContainsFunc(slices.Concat(w.to, w.mirror), func(s share) bool { return s.unit == u })
}

// alwaysFails reports whether the caller aborts all requests.
func (w *way) alwaysFails() bool {
	return slices.ContainsFunc(w.before, func(step string) bool { return strings.HasPrefix(step, "fail") })
}

// share is a unit that gets a part of the requests.
type share struct {
	unit *unit
	part float64 // 1 for all
}

// steps returns the steps of a caller.
func (w *way) steps() []string {
	steps := slices.Clone(w.before)
	for _, ask := range w.asks {
		steps = append(steps, ask.steps()...)
	}
	for _, s := range w.mirror {
		if s.part >= leastShare {
			steps = append(steps, percent(s.part)+"async "+s.unit.call())
		}
	}
	return append(append(steps, w.after...), w.call())
}

// call returns the step that calls the units, with its policy.
func (w *way) call() string {
	var calls []string
	for i, s := range w.to {
		chance := ""
		if i < len(w.to)-1 {
			chance = percent(min(s.part, 1-leastShare))
		}
		calls = append(calls, chance+s.unit.call())
	}
	call := strings.Join(calls, " or ")
	if w.optional {
		call += " else skip"
	}
	if len(w.policy) == 0 {
		return call
	}
	for _, s := range w.policy {
		call += ", " + s.key + ": " + s.value
	}
	return "{call: " + call + "}"
}

// delay adds a delay before a part of the requests, and abort lets a part of them fail.
func (w *way) delay(part float64, t time.Duration) {
	if t = min(t, time.Hour); t > 0 && part >= leastShare {
		w.before, w.slow = append(w.before, percent(part)+"wait "+timeText(t)), w.slow+t
	}
}

func (w *way) abort(part float64, status int) {
	step := "fail"
	if status >= 400 && status < 600 {
		step += " " + strconv.Itoa(status)
	}
	if part >= leastShare {
		w.before = append(w.before, percent(part)+step)
	}
}

// leastShare is the smallest chance that a draft shows.
const leastShare = 1e-6

// percent returns a chance as it stands before a step. It rounds down, so that the chances of a split stay below 100%.
func percent(part float64) string {
	if part >= 1 {
		return ""
	}
	const noise = 1e-6
	return strconv.FormatFloat(max(1, math.Floor(float64(part*1e6)+noise))/1e4, 'f', -1, 64) + "% "
}

// call returns the name of the unit's first request.
func (u *unit) call() string {
	return u.name + "." + u.requests()[0]
}

// weigh makes a way from the weights of some units, or returns nil if all are 0.
func weigh(weights []share) *way {
	w, all := &way{}, 0.
	weights = slices.DeleteFunc(slices.Clone(weights), func(s share) bool { return !(s.part > 0 && s.part < 1e18) })
	for _, s := range weights {
		all += s.part
	}
	for _, s := range weights {
		i := slices.IndexFunc(w.to, func(other share) bool { return other.unit == s.unit })
		if i < 0 && s.part/all >= 2*leastShare {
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

// route is a path of a proxy.
type route struct {
	name string
	at   string // where it stands
	way  *way
}

// write writes the request of a route, with a line for each step if it is long.
func (r route) write(b *bytes.Buffer) {
	const why, widest = "    # the CPU time is a guess", 90
	steps := r.way.steps()
	if line := strings.Join(steps, ", "); len(line) <= widest {
		fmt.Fprintf(b, "    %s: [100us, %s]%s\n", r.name, line, why)
	} else {
		fmt.Fprintf(b, "    %s:\n      - 100us%s\n      - %s\n", r.name, why, strings.Join(steps, "\n      - "))
	}
}

// requestName returns the name of the request for a path.
func requestName(path string) string {
	if strings.Trim(path, "/ ") == "" {
		return "root"
	}
	return serviceName(path)
}

// otherKeys are keys of a service that a proxy can still get, or that mean something else than a request of users.
var otherKeys = strings.Fields(`is of to health labels namespace timeout deadline tries backoff balance weights allow keepalive
	connections pending probe outlier panic`)

// route adds a path to a proxy, and returns the name of its request.
func (u *unit) route(path string, w *way) string {
	first := requestName(path)
	if u.has(first) || slices.Contains(otherKeys, first) {
		first += "-path"
	}
	for i, name := 2, first; ; i++ {
		at := slices.IndexFunc(u.routes, func(r route) bool { return r.name == name })
		if at < 0 {
			u.routes = append(u.routes, route{name: name, way: w})
		}
		if at < 0 || slices.Equal(u.routes[at].way.steps(), w.steps()) {
			return name
		}
		name = first + strconv.Itoa(i) // the same path of another server
	}
}

// canNameService reports whether faults can name a service so.
func canNameService(name string) bool { return faults.IsName(name) && name != "certificates" }

// resolve finds the ways of all calls, without circles.
func (d *draft) resolve() {
	for _, u := range d.units {
		for _, r := range slices.Clone(u.routes) {
			if slices.ContainsFunc(append([]*way{r.way}, r.way.asks...), func(w *way) bool { return w.leadsTo(u, map[*unit]bool{}) }) {
				u.routes = slices.DeleteFunc(u.routes, func(other route) bool { return other.name == r.name })
				d.left = append(d.left, "the route "+r.name+" of "+u.name+", which would close a circle")
			}
		}
	}
	for _, u := range d.units {
		var calls []string
		for _, name := range u.calls {
			w := d.way(name)
			if w != nil && u.is == "" && w.to[0].unit != u && w.leadsTo(u, map[*unit]bool{}) {
				d.left = append(d.left, "the call from "+u.name+" to "+name+", which would close a circle")
			}
			isSame := func(other *way) bool { return other.to[0].unit == w.to[0].unit }
			if w == nil || w.leadsTo(u, map[*unit]bool{}) || slices.ContainsFunc(u.ways, isSame) {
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
		list = append(append(list, r.way.asks...), r.way)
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
