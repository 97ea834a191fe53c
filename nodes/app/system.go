package app

import (
	"embed"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"go.yaml.in/yaml/v3"

	"github.com/orrery-sim/orrery/checker"
	"github.com/orrery-sim/orrery/internal/importer"
	"github.com/orrery-sim/orrery/nodes/kit"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/scenarios/workload"
	"github.com/orrery-sim/orrery/sim"
)

//go:embed doc.go scenarios
var files embed.FS

// System is an application that the scenario file describes.
var System = func() *scenarios.System {
	s := base()
	s.Fields, s.Describe = []string{"users", "defaults", "services", "kubernetes"}, describe
	s.Import = importer.For(s)
	s.Replaces = scenarios.Catalog{formerService(), formerTiers()}
	s.Place = func(*scenarios.Cluster) { panic("app: the scenario describes no application") }
	return s
}()

// base is the part that all applications have in common.
func base() *scenarios.System {
	return &scenarios.System{
		Name:    "app",
		Doc:     scenarios.DocText(files),
		Nodes:   1,
		Knobs:   defaultKnobs(nil),
		Checks:  checks,
		Mutants: kit.Mutants[mutants](),
		Commands: []scenarios.Command{{Name: "purge", Help: "clears a replica's cached answers", Run: func(_ *scenarios.Cluster, p *sim.Proc) {
			_, _ = sim.Call[any](p, p.Node().Name(), Purge{}, time.Second) // a replica that does not answer keeps nothing
		}}},
		Scenarios: files,
		Connect:   connect,
	}
}

// describe returns the system of an application.
func describe(fields map[string]*yaml.Node) scenarios.Description {
	r, open := read(fields)
	d := scenarios.Description{Errors: r.errors, Warnings: r.warnings, Workload: workload.Defaults}
	if len(r.errors) > 0 {
		return d
	}
	a, s := r.app, base()
	s.Knobs = a.knobs()
	values := scenarios.Values{}
	for _, k := range s.Knobs {
		values[k.Name] = k.Default
	}
	s.Nodes = len(a.servers(values))
	s.MinNodes = s.Nodes
	s.Names = func(_ int, v scenarios.Values) []string { return a.servers(v) }
	s.Checks = slices.Concat(checks, storeChecks(a))
	s.Place = a.place
	s.Validate = func(v scenarios.Values, _ int) error {
		var errs []error
		for _, e := range a.contradictions(v) {
			errs = append(errs, fmt.Errorf("%s: %w", e.service.name, e.err))
		}
		return errors.Join(errs...)
	}
	s.Services = func(r *scenarios.Run) []scenarios.Service { return of(r.Cluster).measure(r.World) }
	if a.written() != nil {
		s.Workloads = []string{"register"}
	}
	const few = 6 // the table of their times has a column for each
	if len(a.services) <= few {
		for _, service := range a.services {
			s.Tiers = append(s.Tiers, service.name)
		}
	}
	s.Kinds = []workload.Kind{{Name: "users", Help: "the requests in the field users", Next: a.next}}
	for _, service := range a.services {
		s.Roles = append(s.Roles, scenarios.Role{Name: service.name, Help: "the replicas of " + service.name, Find: func(c *scenarios.Cluster) []string {
			return started(c, of(c).replicas(service))
		}})
		if service.store != nil && service.of == nil {
			s.Roles = append(s.Roles, storeRoles(service)...)
		}
	}
	d.System, d.Workload.Kind, d.Workload.Keys, d.Workload.Zipf = s, "users", 1000, 1
	d.Workload.Every, d.Workload.Timeout = time.Second, 5*time.Second
	if a.kube != nil {
		a.addKube(s)
		s.Picture = shapes
	}
	load := 0.
	for _, u := range a.users {
		load += u.load
	}
	if open {
		d.Workload.Rate = load
	} else {
		d.Workload.Clients = int(load)
	}
	return d
}

// of returns the application of a run.
func of(c *scenarios.Cluster) *run { return c.State().(*run) }

// knobs returns a knob for each setting of all services and of each service.
func (a *app) knobs() []scenarios.Knob {
	list := defaultKnobs(a.defaults)
	for _, s := range a.services {
		for _, k := range s.knobs {
			given, ok := s.settings[k.Name]
			one := k
			one.Name, one.Help, one.Min, one.Max = "services."+s.name+"."+k.Name, s.name+": "+k.Help, "", ""
			one.Text = func(value string) error { return check(&k, value) }
			if one.Hidden = !ok; ok {
				one.Default = given
			} else if s.store == nil {
				one.Default = inherited
				one.Text = func(value string) error {
					if value == inherited {
						return nil
					}
					return check(&k, value)
				}
			}
			one.Choices = nil
			list = append(list, one)
		}
	}
	list = append(list, a.routeKnobs()...)
	for _, k := range kubeKnobs {
		if a.kube != nil {
			k.Name, k.Default = "kubernetes."+k.Name, a.kube[k.Name]
			list = append(list, k)
		}
	}
	return list
}

// defaultKnobs returns the knobs for all services. The values can be nil.
func defaultKnobs(values scenarios.Values) []scenarios.Knob {
	list := slices.Clone(serviceKnobs)
	for i := range list {
		k := &list[i]
		if v, ok := values[k.Name]; ok {
			k.Default = v
		}
		k.Name = "defaults." + k.Name
	}
	return list
}

// next draws a request, each as often as the field users says.
func (a *app) next(c *workload.Client) workload.Op {
	all := 0.
	for _, u := range a.users {
		all += u.load
	}
	left, i := float64(c.Rand.Float64()*all), 0
	for ; i < len(a.users)-1 && left >= a.users[i].load; i++ {
		left -= a.users[i].load
	}
	return workload.Op{Name: a.users[i].name + a.users[i].kind, Key: c.Key()}
}

// session is a user. The users on one machine share its clients, and so their retry budgets.
type session struct {
	*run
	callers
}

func connect(c *scenarios.Cluster, p *sim.Proc) workload.Session {
	r := of(c)
	if r.SessionBudgets {
		return session{r, make(callers, len(r.services))}
	}
	return session{r, r.callersOf(p, "")}
}

// Do implements workload.Session.
func (s session) Do(p *sim.Proc, op workload.Op, timeout time.Duration) (checker.Value, checker.Outcome) {
	name, isStranger := strings.CutSuffix(op.Name, stranger)
	if isStranger {
		s.callers = s.callersOf(p, stranger)
	}
	q := s.named[name]
	if q == nil { // the workload register
		q = s.named[s.app.users[0].service.name+"."+op.Name]
	}
	c := s.to(p, s.run, q)
	c.stranger = isStranger
	value, err := c.call(p, q, Call{Request: q.name, Key: op.Key, Value: op.Input}, deadline{at: p.Elapsed() + timeout})
	p.SetErr(err)
	switch {
	case isStranger && err == ErrNoCertificate:
		return checker.String("refused"), checker.OutcomeOK
	case err == nil:
		return value, checker.OutcomeOK
	case op.Name == "read" || nothingDone(err) || op.Name != "write" && isFailure(err):
		return checker.Nil, checker.OutcomeFailed
	}
	return checker.Nil, checker.OutcomeUnknown
}

// measure returns the measures of each service.
func (r *run) measure(w *sim.World) []scenarios.Service {
	var list []scenarios.Service
	for _, s := range r.services {
		x := &s.stats
		share := func(name, help string, part, all float64) scenarios.Measure {
			m := scenarios.Measure{Name: name, Help: help, Unit: scenarios.UnitShare}
			if all > 0 {
				m.Value = part / all
			}
			return m
		}
		count := func(name, help string, n int) scenarios.Measure {
			return scenarios.Measure{Name: name, Help: help, Value: float64(n)}
		}
		used, available := s.cpuTime(w)
		list = append(list, scenarios.Service{Name: s.name, Measures: []scenarios.Measure{
			share("busy", "share of the time in which its cores worked", used.Seconds(), available.Seconds()),
			scenarios.TimeMeasure("waits", "mean time that a request waited for a core or in the queue", x.waited/time.Duration(max(1, x.latency.n))),
			scenarios.TimeMeasure("p50", "median latency of the requests that it answered, also too late", x.latency.quantile(50)),
			scenarios.TimeMeasure("p99", "99th percentile of this latency", x.latency.quantile(99)),
			count("calls", "calls, with retries", x.Calls),
			share("failed", "share of the calls that failed", float64(x.Failed), float64(x.Calls)),
			count("retries", "calls after a failed one", x.Retries),
			count("hedges", "calls to a second replica before the first had answered", x.Hedges),
			count("shed", "requests rejected because the queue was full", x.Shed),
			count("limited", "requests rejected by the rate limit", x.Limited),
			count("expired", "requests dropped because their deadline had passed", x.Expired),
			count("broken", "calls not made because the circuit breaker was open", x.Broken),
			count("throttled", "calls not made because the service had rejected too many", x.Throttled),
			share("kept", "requests answered without being carried out again", float64(x.Kept), float64(x.latency.n)),
			count("cold", "requests that waited for a new instance of a function", x.Cold),
			count("fallbacks", "steps that failed and were replaced", x.Fallbacks),
		}})
	}
	return list
}
