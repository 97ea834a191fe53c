package app

import (
	"cmp"
	"slices"
	"strconv"
	"strings"
	"time"

	"go.yaml.in/yaml/v3"

	"github.com/orrery-sim/orrery/nodes/kit"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/sim"
)

// route has the settings of one step, which the file gives as a mapping such as {call: stock.count, tries: 3}.
type route struct {
	name     string // of its knobs, such as routes.web.page
	action   action // actCall, actLimit or actKeep
	settings scenarios.Values
}

// limitStep has the settings of the step limit.
type limitStep struct {
	Limit      rate     `default:"none" help:"rate of the requests that pass this step in each replica, such as 10/s"`
	Burst      int      `default:"0" min:"0" max:"1000000" help:"requests that may come ahead of the rate; further ones are rejected"`
	DelayAfter count    `default:"any" help:"requests of the burst that pass at once; the others wait until they are due"`
	Per        string   `default:"service" choices:"service key" help:"whether all requests count together or those for each key"`
	Zone       zoneName `default:"none" help:"steps with the same zone count their requests together"`
}

type zoneName string

// UnmarshalText accepts any name.
func (z *zoneName) UnmarshalText(text []byte) error {
	*z = zoneName(text)
	return nil
}

// keepStep has the settings of the step keep.
type keepStep struct {
	Keep     time.Duration `default:"0s" min:"0s" help:"how long the answer of the later steps is kept for a key"`
	Collapse bool          `default:"false" help:"if several requests for a key come at once, one takes the later steps"`
	StaleOn  kinds         `default:"none" help:"failures of a call after which nginx or Envoy answers with an expired answer"`
}

// routeActions are the keys that say what a mapping does.
var routeActions = map[string]action{"call": actCall, "limit": actLimit, "keep": actKeep}

var routeKnobs = map[action][]scenarios.Knob{
	actLimit: kit.Knobs[limitStep](),
	actKeep:  kit.Knobs[keepStep](),
	actCall: slices.DeleteFunc(kit.Knobs[settings](), func(k scenarios.Knob) bool {
		return !slices.Contains(strings.Fields("timeout connect-timeout deadline tries retry-on retry-at retry-for backoff"), k.Name)
	}),
}

// step reads a step of a request: a text, or a mapping with settings. It returns nil after an error.
func (r *reader) step(q *request, n *yaml.Node) step {
	if n.Kind == yaml.MappingNode {
		return r.route(q, n)
	}
	if n.Kind != yaml.ScalarNode {
		r.fail(n, "%s: expected a step such as 5ms or stock.count", q.name)
		return nil
	}
	s, err := parseStep(n.Value)
	if err != nil {
		r.fail(n, "%s: %v", q.name, err)
	}
	return s
}

func (r *reader) route(q *request, n *yaml.Node) step {
	on := &route{name: "routes." + q.name, settings: scenarios.Values{}}
	for i := 0; i < len(n.Content); i += 2 {
		on.action = cmp.Or(on.action, routeActions[n.Content[i].Value])
	}
	if on.action == 0 {
		r.fail(n, "%s: expected a step such as 5ms or stock.count, or a mapping with call, limit or keep", q.name)
		return nil
	}
	number := 1
	for _, other := range q.routes {
		number += boolInt(other.action == on.action)
	}
	if number > 1 {
		on.name += "." + strconv.Itoa(number)
	}
	q.routes = append(q.routes, on)
	s := step{{action: on.action, chance: 1, times: 1}}
	r.pairs(n, q.name, func(key, value *yaml.Node) {
		switch {
		case key.Value != "call" || on.action != actCall:
			r.setting(key, value, routeKnobs[on.action], on.settings)
		case value.Kind != yaml.ScalarNode || !strings.Contains(value.Value, "."):
			r.fail(value, "%s: expected a call such as stock.count", q.name)
			s = nil
		default:
			s = r.step(q, value)
		}
	})
	s.each(func(b *branch) { b.route = on })
	return s
}

// refuseStoreRoutes reports settings of calls to stores, whose clients have their own.
func (r *reader) refuseStoreRoutes() {
	for _, c := range r.calls {
		if c.route != nil && c.call.store != nil {
			r.fail(c.at, "%s: a call to a store has no settings, expected them in the store %s", c.by.name, c.call.service.name)
		}
	}
}

// routeKnobs returns a knob for each setting of each step that is a mapping.
func (a *app) routeKnobs() (list []scenarios.Knob) {
	for _, s := range a.services {
		for _, q := range s.requests {
			for _, on := range q.routes {
				for _, k := range routeKnobs[on.action] {
					list = append(list, on.knob(q, k))
				}
			}
		}
	}
	return list
}

func (on *route) knob(q *request, k scenarios.Knob) scenarios.Knob {
	given, isGiven := on.settings[k.Name]
	return scenarios.Knob{
		Name: on.name + "." + k.Name, Help: q.name + ": " + k.Help, Default: cmp.Or(given, inherited), Hidden: !isGiven,
		Text: func(value string) error {
			if value == inherited {
				return nil
			}
			return check(&k, value)
		},
	}
}

// values adds the route's settings to others. It takes them from the knobs of a run, or from the file if run is nil.
func (on *route) values(others, run scenarios.Values) scenarios.Values {
	for _, k := range routeKnobs[on.action] {
		value := on.settings[k.Name]
		if run != nil {
			value = run[on.name+"."+k.Name]
		}
		if value != "" && value != inherited {
			others[k.Name] = value
		}
	}
	return others
}

// calledWith returns the settings for the calls to a service. Each comes from the route, else from the service,
// else from the caller's proxy, else from the field defaults. The route and the knobs of the run can be nil.
func (a *app) calledWith(s *service, by proxy, on *route, run scenarios.Values) settings {
	values := a.valuesFor(s, by, run)
	if on != nil {
		on.values(values, run)
	}
	is := kit.Settings[settings](values)
	is.Timeout = cmp.Or(is.Timeout, never)
	return is
}

func (a *app) proxyOf(s *service) proxy { return proxy(a.values(s, nil)["proxy"]) }

// patiences returns for each service the shortest time for which its callers wait for a try.
func (r *reader) patiences() map[*service]time.Duration {
	shortest := map[*service]time.Duration{}
	add := func(s *service, by proxy, on *route) {
		is := r.calledWith(s, by, on, nil)
		if by != noProxy && is.Deadline > 0 {
			is.Timeout = min(is.Timeout, is.Deadline)
		}
		shortest[s] = min(cmp.Or(shortest[s], never), is.Timeout)
	}
	for _, u := range r.users {
		add(u.service, noProxy, nil)
	}
	for _, c := range r.calls {
		add(c.call.service, r.proxyOf(c.by.service), c.route)
	}
	for _, s := range r.services {
		if shortest[s] == 0 {
			add(s, noProxy, nil)
		}
	}
	return shortest
}

// approach is one of the ways in which a service is called.
type approach struct {
	to *deployed
	by proxy
	on *route // or nil
}

// approaches has the settings of each approach and route of a run.
type approaches struct {
	calls  map[approach]*settings
	inUse  []approach // of the calls in the file, in its order
	limits map[*route]limitStep
	keeps  map[*route]keepStep
}

// resolveRoutes finds the settings of all calls and routes.
func (r *run) resolveRoutes(knobs scenarios.Values) {
	all := &r.approaches
	*all = approaches{calls: map[approach]*settings{}, limits: map[*route]limitStep{}, keeps: map[*route]keepStep{}}
	add := func(a approach, isUsed bool) {
		if isUsed && !slices.Contains(all.inUse, a) {
			all.inUse = append(all.inUse, a)
		}
		if a.to.store != nil || a.by == noProxy && a.on == nil {
			all.calls[a] = &a.to.settings
		} else if all.calls[a] == nil {
			all.calls[a] = new(r.calledWith(a.to.service, a.by, a.on, knobs))
		}
	}
	for _, u := range r.app.users {
		add(approach{r.services[u.index], noProxy, nil}, true)
	}
	for _, s := range r.services {
		add(approach{s, noProxy, nil}, false)
		for _, q := range s.requests {
			q.each(func(b *branch) {
				switch {
				case b.action == actLimit:
					all.limits[b.route] = kit.Settings[limitStep](b.route.values(scenarios.Values{}, knobs))
				case b.action == actKeep:
					all.keeps[b.route] = kit.Settings[keepStep](b.route.values(scenarios.Values{}, knobs))
				case b.call != nil:
					add(approach{r.services[b.call.index], s.proxy(), nil}, false)
					add(approach{r.services[b.call.index], s.proxy(), b.route}, true)
				}
			})
		}
	}
}

// asCalled returns each service once for each approach to it, with the settings of that approach.
func (r *run) asCalled() (list []*deployed) {
	for _, s := range r.services {
		before := len(list)
		for _, a := range r.approaches.inUse {
			if a.to == s {
				one := *s
				one.settings, one.calledBy = *r.approaches.calls[a], a.by
				list = append(list, &one)
			}
		}
		if len(list) == before {
			list = append(list, s)
		}
	}
	return list
}

// zone identifies the requests that a step limit counts together.
type zone struct {
	own  *route // if the step has no zone
	name zoneName
	key  string
}

// limit is nginx's leaky bucket (src/http/modules/ngx_http_limit_req_module.c).
func (t *task) limit(p *sim.Proc, on *route) error {
	l := t.approaches.limits[on]
	if l.Limit.Requests == 0 {
		return nil
	}
	z := zone{name: l.Zone}
	if l.Zone == "none" {
		z.own = on
	}
	if l.Per == "key" {
		z.key = t.Key
	}
	interval := l.Limit.Per / time.Duration(l.Limit.Requests)
	ahead := max(0, t.due[z]-p.Elapsed())
	if ahead > time.Duration(l.Burst)*interval {
		t.stats.Limited++
		return ErrLimited
	}
	t.due[z] = p.Elapsed() + ahead + interval
	if l.DelayAfter != unlimited && int(l.DelayAfter) < l.Burst {
		if wait := ahead - time.Duration(l.DelayAfter)*interval; wait > 0 {
			p.Sleep(wait)
		}
	}
	return nil
}
