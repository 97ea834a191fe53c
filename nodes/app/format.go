package app

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"go.yaml.in/yaml/v3"

	"github.com/orrery-sim/orrery/faults"
	"github.com/orrery-sim/orrery/internal/base/suggest"
	"github.com/orrery-sim/orrery/internal/base/textfile/yamlfile"
	"github.com/orrery-sim/orrery/internal/importer/podspec"
	"github.com/orrery-sim/orrery/nodes/kit"
	"github.com/orrery-sim/orrery/scenarios"
)

// app is an application as its file describes it. Runs do not change it.
type app struct {
	services []*service
	users    []user
	defaults scenarios.Values // settings of all services
	kube     scenarios.Values // settings of Kubernetes, or nil without it
}

// service is a service or a store.
type service struct {
	name     string
	index    int
	requests []*request
	settings scenarios.Values // those in the file
	knobs    []scenarios.Knob // all that it can have
	store    *store           // nil unless it is a store
	of       *service         // the database behind a cache, or nil
	to       *request         // processes the events of a queue, or nil
	key      *yaml.Node       // its name in the file
	broken   bool             // it has errors, so some of its requests may be missing
	labels   []podspec.Label  // of its replicas, with their namespace
	former   overrides
}

// request is something that a service can be asked for.
type request struct {
	*service
	name  string // such as stock.count
	once  bool   // it must not be carried out twice
	steps []step
	key   *yaml.Node

	routes []*route // of the steps that have settings

	priority int // 1: critical, -1: sheddable, 0: that of the caller
}

// user is the load of one request.
type user struct {
	*request
	load float64 // requests per second, or users in a closed loop
	kind string  // end of the name of its requests: stranger or ""
}

// reader reads the fields of an application and collects all errors.
type reader struct {
	*app
	errors, warnings []scenarios.Finding
	calls            []placedCall                       // whose requests are not looked up yet
	fields           map[*service]map[string]*yaml.Node // "of" and "to", which name other services
}

type placedCall struct {
	*branch
	by *request
	at *yaml.Node
}

func (r *reader) fail(n *yaml.Node, format string, args ...any) {
	r.errors = append(r.errors, scenarios.Finding{Node: n, Text: fmt.Sprintf(format, args...)})
}

// pairs calls f for each key of a mapping.
func (r *reader) pairs(n *yaml.Node, what string, f func(key, value *yaml.Node)) {
	if n.Kind != yaml.MappingNode {
		r.fail(n, "%s, expected a mapping", what)
		return
	}
	yamlfile.Pairs(n, r.fail, f)
}

// read reads an application. The fields are users, defaults and services.
func read(fields map[string]*yaml.Node) (r *reader, open bool) {
	r = &reader{app: &app{defaults: scenarios.Values{}}, fields: map[*service]map[string]*yaml.Node{}}
	for _, k := range serviceKnobs {
		r.defaults[k.Name] = k.Default
	}
	if n := fields["defaults"]; n != nil {
		r.pairs(n, "defaults", func(key, value *yaml.Node) { r.setting(key, value, serviceKnobs, r.defaults) })
	}
	if n := fields["kubernetes"]; n != nil {
		r.kube = scenarios.Values{}
		for _, k := range kubeKnobs {
			r.kube[k.Name] = k.Default
		}
		r.pairs(n, "kubernetes", func(key, value *yaml.Node) { r.setting(key, value, kubeKnobs, r.kube) })
	}
	if n := fields["services"]; n != nil {
		r.pairs(n, "services", r.service)
	}
	for _, c := range r.calls {
		c.call = r.find(c.target, c.at)
	}
	r.findDatabases()
	r.findConsumers()
	for _, field := range []string{"services", "users"} {
		if fields[field] == nil {
			given := cmp.Or(fields["users"], fields["defaults"], fields["services"], fields["kubernetes"])
			r.fail(given, "field %q is missing, an application needs it", field)
			return r, false
		}
	}
	open = r.readUsers(fields["users"])
	if len(r.errors) == 0 {
		r.validate()
		r.refuseStoreRoutes()
		r.findCircles()
		r.compareTimeouts()
	}
	return r, open
}

// validate checks the size of the application, and the settings of its stores together.
func (r *reader) validate() {
	const most = 1000
	values := scenarios.Values{}
	for _, k := range r.knobs() {
		values[k.Name] = k.Default
	}
	if n := len(r.servers(values)); n > most {
		r.fail(r.services[0].key, "the services have %d replicas together, expected at most %d", n, most)
	}
	for _, e := range r.contradictions(values) {
		r.fail(e.service.key, "%s: %v", e.service.name, e.err)
	}
}

// contradiction is an error in the knobs of a store that concerns several of them.
type contradiction struct {
	service *service
	err     error
}

func (a *app) contradictions(knobs scenarios.Values) (list []contradiction) {
	for _, s := range a.services {
		if s.store == nil || s.store.system.Validate == nil {
			continue
		}
		is, own := a.resolve(s, knobs)
		if err := s.store.system.Validate(own, is.Replicas); err != nil {
			list = append(list, contradiction{s, err})
		}
	}
	return list
}

// setting reads the value of a knob into values.
func (r *reader) setting(key, value *yaml.Node, known []scenarios.Knob, into scenarios.Values) {
	i := slices.IndexFunc(known, func(k scenarios.Knob) bool { return k.Name == key.Value })
	switch {
	case i < 0:
		var names []string
		for _, k := range known {
			names = append(names, k.Name)
		}
		hint := suggest.Hint(key.Value, names)
		if _, err := parseStep(value.Value); hint == "" && value.Kind == yaml.ScalarNode && err == nil {
			r.fail(value, "%s: a request is a list of steps: [%s]", key.Value, value.Value)
			return
		}
		if hint == "" {
			hint = ", expected one of " + strings.Join(names, ", ")
		}
		r.fail(key, "unknown setting %q%s (a request is a list of steps, such as [5ms])", key.Value, hint)
	case value.Kind != yaml.ScalarNode:
		r.fail(value, "%s, expected one value", key.Value)
	default:
		if err := check(&known[i], value.Value); err != nil {
			r.fail(value, "%s: %v", key.Value, err)
			return
		}
		into[key.Value] = value.Value
	}
}

// check is the check of a knob, whose error does not name the knob.
func check(k *scenarios.Knob, value string) error {
	err := k.Check(value)
	if err == nil {
		return nil
	}
	return errors.New(strings.TrimPrefix(err.Error(), "knob "+k.Name+": "))
}

// service reads a service: a list is a request, anything else a setting.
func (r *reader) service(key, value *yaml.Node) {
	s := &service{name: key.Value, index: len(r.services), settings: scenarios.Values{}, knobs: serviceKnobs, key: key}
	if !faults.IsName(s.name) || !isTarget.MatchString(s.name+".x") {
		r.fail(key, "a service cannot be called %q, expected a name such as stock", s.name)
	}
	if i := strings.LastIndex(s.name, "-"); strings.Trim(s.name[i+1:], "0123456789") == "" {
		r.fail(key, "a service cannot be called %q, because replicas have such names", s.name)
	}
	r.services = append(r.services, s)
	errs := len(r.errors)
	defer func() { s.broken = len(r.errors) > errs }()
	var own []*yaml.Node // without "is", "of" and "to"
	r.fields[s] = map[string]*yaml.Node{}
	r.pairs(value, s.name, func(key, value *yaml.Node) {
		switch key.Value {
		case "is":
			if s.store = stores[value.Value]; s.store == nil {
				r.fail(value, "unknown kind of store %q, expected one of %s", value.Value, strings.Join(storeNames(), ", "))
			}
		case "of", "to":
			r.fields[s][key.Value] = value
		default:
			if !r.readLabels(s, key, value) {
				own = append(own, key, value)
			}
		}
	})
	if s.store != nil {
		r.readStore(s, own)
		return
	}
	for i := 0; i < len(own); i += 2 {
		if own[i+1].Kind == yaml.SequenceNode {
			s.requests = append(s.requests, r.request(s, own[i], own[i+1]))
		} else {
			r.setting(own[i], own[i+1], s.knobs, s.settings)
		}
	}
}

func (r *reader) readStore(s *service, fields []*yaml.Node) {
	s.knobs = s.store.knobs()
	for _, name := range s.store.requests {
		s.requests = append(s.requests, &request{service: s, name: s.name + "." + name, key: s.key})
	}
	for i := 0; i < len(fields); i += 2 {
		r.setting(fields[i], fields[i+1], s.knobs, s.settings)
	}
}

// findDatabases finds the databases behind caches.
func (r *reader) findDatabases() {
	for _, s := range r.services {
		isCache := s.store.is("cache")
		switch at := r.fields[s]["of"]; {
		case at == nil && isCache:
			r.fail(s.key, "%s: a cache needs a database behind it, such as of: products", s.name)
		case at != nil && !isCache:
			r.fail(at, "%s: only a cache can be of a database", s.name)
		case at != nil:
			if q := r.find(at.Value+".write", at); q != nil && (q.store == nil || q.store.is("cache")) {
				r.fail(at, "%s is no database", at.Value)
			} else if q != nil {
				s.of = q.service
			}
		}
	}
}

// findConsumers finds the requests that process the events of queues.
func (r *reader) findConsumers() {
	for _, s := range r.services {
		isQueue := s.store.is("queue")
		switch at := r.fields[s]["to"]; {
		case at == nil && isQueue:
			r.fail(s.key, "%s: a queue needs a request that processes its events, such as to: orders.ship", s.name)
		case at != nil && !isQueue:
			r.fail(at, "%s: only a queue sends its events to a request", s.name)
		case at != nil:
			s.to = r.find(at.Value, at)
		}
	}
}

// request reads a list of steps. The words once, critical and sheddable stand before them.
func (r *reader) request(s *service, key, value *yaml.Node) *request {
	q := &request{service: s, name: s.name + "." + key.Value, key: key}
	if !isTarget.MatchString(q.name) {
		r.fail(key, "a request cannot be called %q, expected a name such as count", key.Value)
	}
	steps := value.Content
	for len(steps) > 0 && q.mark(steps[0].Value) {
		steps = steps[1:]
	}
	for _, n := range steps {
		step := r.step(q, n)
		q.steps = append(q.steps, step)
		step.each(func(b *branch) {
			if b.target != "" {
				r.calls = append(r.calls, placedCall{b, q, n})
			}
		})
	}
	return q
}

// mark reads a word that stands before the steps. It returns false for any other.
func (q *request) mark(word string) bool {
	switch word {
	case "once":
		q.once = true
	case "critical":
		q.priority = 1
	case "sheddable":
		q.priority = -1
	default:
		return false
	}
	return true
}

// inherited is the value of a service's knob that has the value of defaults.
const inherited = "default"

// values returns the settings of a service in a run with these knobs, or in the file.
func (a *app) values(s *service, run scenarios.Values) scenarios.Values {
	return a.valuesFor(s, noProxy, run)
}

// valuesFor is like values, for the calls that a proxy makes to the service.
func (a *app) valuesFor(s *service, by proxy, run scenarios.Values) scenarios.Values {
	v := scenarios.Values{}
	for _, k := range serviceKnobs {
		own, all := s.settings[k.Name], a.defaults[k.Name]
		if run != nil {
			own, all = run["services."+s.name+"."+k.Name], run["defaults."+k.Name]
		}
		if v[k.Name] = own; own == "" || own == inherited {
			v[k.Name] = cmp.Or(proxyDefaults[by][k.Name], all)
		}
	}
	return v
}

// written returns the database that the workload register writes to: users call the requests read and
// write of one service. It returns nil if there are no such requests.
func (a *app) written() *service {
	called := map[string]*request{}
	for _, q := range a.users[0].service.requests {
		called[q.name[len(q.service.name)+1:]] = q
	}
	if called["read"] == nil {
		return nil
	}
	var find func(q *request) *service
	find = func(q *request) (found *service) {
		switch {
		case q == nil || q.store != nil && !strings.HasSuffix(q.name, ".write"):
		case q.of != nil:
			return q.of
		case q.store != nil:
			return q.service
		default:
			q.each(func(b *branch) {
				if s := find(b.call); found == nil {
					found = s
				}
			})
		}
		return found
	}
	return find(called["write"])
}

// find returns the request with a name such as stock.count.
func (r *reader) find(name string, at *yaml.Node) *request {
	service, _, _ := strings.Cut(name, ".")
	var services, requests []string
	if len(r.services) == 0 {
		return nil // another error says why
	}
	for _, s := range r.services {
		if s.name == service && s.broken {
			return nil
		}
		services = append(services, s.name)
		for _, q := range s.requests {
			if q.name == name {
				return q
			}
			if s.name == service {
				requests = append(requests, q.name)
			}
		}
	}
	known, what := services, "service "+strconv.Quote(service)
	if slices.Contains(services, service) {
		known, what = requests, "request "+strconv.Quote(name)
		service = name
	}
	hint := suggest.Hint(service, known)
	if hint == "" {
		hint = ", expected one of " + strings.Join(known, ", ")
	}
	r.fail(at, "%s does not exist%s", what, hint)
	return nil
}

// readUsers reads who uses the application: rates such as 120/s, or numbers such as "50 users". It
// reports whether these are rates.
func (r *reader) readUsers(n *yaml.Node) (open bool) {
	r.pairs(n, "users", func(key, value *yaml.Node) {
		for text := range strings.SplitSeq(value.Value, " and ") {
			number, isStranger := strings.CutSuffix(text, stranger)
			number, isRate := strings.CutSuffix(number, "/s")
			number, isClosed := strings.CutSuffix(number, " users")
			load, err := strconv.ParseFloat(number, 64)
			switch {
			case err != nil || isRate == isClosed || !(load > 0 && load <= 1e6):
				r.fail(value, "%s: %q, expected a rate such as 120/s, or a number such as 50 users", key.Value, value.Value)
				return
			case len(r.users) > 0 && isRate != open:
				r.fail(value, "%s: %q, expected the same unit for all users", key.Value, value.Value)
				return
			}
			open = isRate
			q := r.find(key.Value, key)
			if q == nil {
				return
			}
			kind := ""
			if isStranger {
				kind = stranger
			}
			r.users = append(r.users, user{q, load, kind})
		}
	})
	const most = 999 // clients of a run
	total := 0.
	for _, u := range r.users {
		total += u.load
	}
	if !open && total > most {
		r.fail(n, "%.0f users, expected at most %d: describe more users by their rate, such as 200/s", total, most)
	}
	return open
}

// findCircles reports requests that call themselves through others. Calls for which nobody waits may.
func (r *reader) findCircles() {
	const visiting, done = 1, 2
	state := map[*request]int{}
	var path []string
	var visit func(q *request)
	visit = func(q *request) {
		path = append(path, q.name)
		switch state[q] {
		case visiting:
			r.fail(q.key, "requests call each other in a circle: %s", strings.Join(path[slices.Index(path, q.name):], " -> "))
		case 0:
			state[q] = visiting
			q.each(func(b *branch) {
				if b.call != nil && b.action != actAsync {
					visit(b.call)
				}
			})
			state[q] = done
		}
		path = path[:len(path)-1]
	}
	for _, s := range r.services {
		for _, q := range s.requests {
			visit(q)
		}
	}
}

// compareTimeouts warns of calls that may last longer than their callers wait.
func (r *reader) compareTimeouts() {
	warned, patiences := map[[2]*service]bool{}, r.patiences()
	for _, c := range r.calls {
		caller, callee := c.by.service, c.call.service
		by, patience := r.proxyOf(caller), patiences[caller]
		longest, why := time.Duration(0), ""
		if callee.store != nil {
			longest = kit.Settings[storeSettings](callee.settings).Timeout
		} else {
			s := r.calledWith(callee, by, c.route, nil)
			if by == nginx {
				s.Tries = min(s.Tries, s.Replicas)
			}
			if longest = time.Duration(s.Tries) * s.Timeout; s.Tries > 1 {
				why = fmt.Sprintf(" (%d tries of %v)", s.Tries, s.Timeout)
			}
			if s.Deadline > 0 && s.Deadline < longest {
				longest, why = s.Deadline, " (its deadline)"
			}
		}
		wait := longest.String()
		if longest >= never {
			wait, why = "without limit", ""
		}
		if pair := [2]*service{caller, callee}; patience < never && c.action != actAsync && longest > patience && !warned[pair] {
			warned[pair] = true
			r.warnings = append(r.warnings, scenarios.Finding{Node: c.at, Text: fmt.Sprintf(
				"%s may wait %s for %s%s, but its own callers give up after %v", c.by.name, wait, c.target, why, patience)})
		}
	}
}
