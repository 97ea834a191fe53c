package app

import (
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/orrery-sim/orrery/checker"
	"github.com/orrery-sim/orrery/internal/result/former"
	"github.com/orrery-sim/orrery/nodes/cache"
	"github.com/orrery-sim/orrery/nodes/jobs"
	"github.com/orrery-sim/orrery/nodes/queue"
	"github.com/orrery-sim/orrery/nodes/raft"
	"github.com/orrery-sim/orrery/nodes/replica"
	"github.com/orrery-sim/orrery/nodes/saga"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/scenarios/workload"
	"github.com/orrery-sim/orrery/sim"
)

// store is a system that can be a part of an application.
type store struct {
	system   *scenarios.System
	requests []string // operations of its workload
	checks   []string // those of the system that hold for a part of a larger system
}

// stores are the kinds of stores, by their name in the file.
var stores = map[string]*store{
	"cache": {cache.System, []string{"read", "write"}, []string{"bounded-staleness"}},
	"database": {replica.System, []string{"read", "write", "take"}, []string{
		"one-primary-per-epoch", "same-history", "same-state", "persistence", "acknowledged-writes", "fenced", "convergence",
	}},
	"jobs":  {jobs.System, []string{"report", "recommend"}, []string{"exact", "processed"}},
	"queue": {queue.System, []string{"send"}, []string{"acknowledged-events", "processed"}},
	"raft": {raft.System, []string{"read", "write", "take"}, []string{
		"one-leader-per-term", "log-matching", "leader-completeness", "state-machine-safety", "persistence", "acknowledged-writes", "catch-up",
	}},
	"saga": {saga.System, []string{"buy", "look"}, []string{"atomic", "once", "ends"}},
}

func (s *store) is(kind string) bool { return s != nil && s == stores[kind] }

// knobs returns the settings of such a part. They hide those of its system that have the same name.
func (s *store) knobs() []scenarios.Knob {
	list := slices.Clone(storeKnobs)
	if s.system.MinNodes > 1 || s.is("jobs") {
		replicas := &list[slices.IndexFunc(list, func(k scenarios.Knob) bool { return k.Name == "replicas" })]
		replicas.Default, replicas.Min = strconv.Itoa(s.system.Nodes), strconv.Itoa(max(1, s.system.MinNodes))
	}
	for _, k := range s.system.Knobs {
		k.Draw = nil                               // a storm tests the application as its file describes it
		if s.is("queue") && k.Name == "delivery" { // exactly-once needs a database for the results
			k.Default, k.Choices = "at-least-once", []string{"at-most-once", "at-least-once"}
		}
		if !slices.ContainsFunc(storeKnobs, func(own scenarios.Knob) bool { return own.Name == k.Name }) {
			list = append(list, k)
		}
	}
	return list
}

func storeNames() []string { return slices.Sorted(maps.Keys(stores)) }

// part is a store in a run.
type part struct {
	*scenarios.Cluster
	*run
	connect func(p *sim.Proc) workload.Session
	pools   map[string]*sessions // by machine
	history *history
}

// history has the operations on a database, directly or through caches, for the checks of the caches.
type history struct {
	ops    []checker.Operation
	kept   bool  // there is a cache
	writes int64 // that got a value of their own
}

// sessions are the connections of one machine to a store. A crash of the machine closes them.
type sessions struct {
	boot int
	idle []workload.Session
}

// placeStore adds the servers of a store to the world.
func (r *run) placeStore(s *deployed, knobs scenarios.Values) {
	system := s.store.system
	if r.FillsFromReplica && s.store.is("database") {
		knobs["reads"] = "any"
	}
	for _, k := range storeKnobs {
		delete(knobs, k.Name) // the system's own has another meaning
	}
	s.part = &part{run: r, Cluster: r.cluster.Part(s.name, system, s.names, knobs), pools: map[string]*sessions{}, history: &history{}}
	if s.former.monitors != nil {
		s.part.Values[former.MonitorNames] = strings.Join(s.former.monitors, " ")
	}
	switch {
	case s.of != nil:
		cache.Place(s.part.Cluster, behind{r.services[s.of.index]})
	case s.to != nil:
		queue.Place(s.part.Cluster, r.deliver(s.to))
	default:
		system.Place(s.part.Cluster)
	}
	s.part.history.kept = s.store.is("queue") || s.store.is("jobs") // their checks need the operations
	s.part.connect = func(p *sim.Proc) workload.Session { return system.Connect(s.part.Cluster, p) }
}

// deliver returns what the consumers of a queue do with an event: they call a request.
func (r *run) deliver(to *request) queue.Handler {
	return func(p *sim.Proc, e queue.Event) error {
		_, err := r.callersOf(p, "").to(p, r, to).call(p, to, Call{Request: to.name, Key: e.Key}, deadline{})
		return err
	}
}

// ask carries out a request to a store.
func (s *deployed) ask(p *sim.Proc, c Call, until deadline) (checker.Value, error) {
	if strings.HasSuffix(c.Request, ".take") {
		return checker.Nil, s.take(p, c.Key, until)
	}
	h := s.part.history
	op := workload.Op{Name: c.Request[len(s.name)+1:], Key: c.Key}
	if op.Name != "read" {
		if op.Input = c.Value; op.Input.IsNil() {
			h.writes++
			op.Input = checker.Int(h.writes)
		}
	}
	i, began := len(h.ops), p.World().Now()
	if h.kept {
		h.ops = append(h.ops, checker.Operation{
			Client: strconv.Itoa(i), Op: op.Name, Key: op.Key, Input: op.Input,
			Call: int64(began), CallEvent: p.World().Current(), Return: checker.Never,
		})
	}
	to := s
	if s.of != nil && op.Name == "write" && s.part.ForgetsInvalidation {
		to = s.part.services[s.of.index]
	}
	value, outcome := to.do(p, op, until.limit(s.Timeout, p.Elapsed()))
	if outcome == checker.OutcomeUnknown && s.part.AcknowledgesUnconfirmed {
		outcome = checker.OutcomeOK
	}
	if h.kept {
		done := &h.ops[i]
		done.Output, done.Outcome, done.Return = value, outcome, int64(p.World().Now())
		done.ReturnEvent = p.World().Current()
	}
	return value, storeError(outcome)
}

// take removes one piece from the stock of a key.
func (s *deployed) take(p *sim.Proc, key string, until deadline) error {
	timeout := until.limit(s.Timeout, p.Elapsed())
	took, outcome := checker.Bool(true), checker.OutcomeOK
	if s.part.TakesInTwoSteps {
		taken, read := s.do(p, workload.Op{Name: "read", Key: key}, timeout)
		if outcome = read; outcome == checker.OutcomeOK {
			count, _ := taken.Int()
			if took = checker.Bool(count < int64(s.pieces)); count < int64(s.pieces) {
				_, outcome = s.do(p, workload.Op{Name: "write", Key: key, Input: checker.Int(count + 1)}, timeout)
				s.part.watch.takes(p, s, key, count+1)
			}
		}
	} else {
		took, outcome = s.do(p, workload.Op{Name: "take", Key: key, Input: checker.Int(int64(s.pieces))}, timeout)
	}
	if yes, _ := took.Bool(); outcome == checker.OutcomeOK && !yes {
		return ErrSoldOut
	} else if outcome == checker.OutcomeOK {
		s.part.watch.sells(p, s, key)
	}
	return storeError(outcome)
}

// do carries out an operation with a session of the machine.
func (s *deployed) do(p *sim.Proc, op workload.Op, timeout time.Duration) (checker.Value, checker.Outcome) {
	machine, boot := p.Node().Name(), p.Node().Incarnation()
	pool := s.part.pools[machine]
	if pool == nil || pool.boot != boot {
		pool = &sessions{boot: boot}
		s.part.pools[machine] = pool
	}
	var session workload.Session
	if last := len(pool.idle) - 1; last >= 0 {
		session, pool.idle = pool.idle[last], pool.idle[:last]
	} else {
		session = s.part.connect(p)
	}
	if s.part.SharesSession {
		pool.idle = append(pool.idle, session)
	}
	began := p.Elapsed()
	value, outcome := session.Do(p, op, timeout)
	if outcome != checker.OutcomeUnknown && !s.part.SharesSession { // else the session may still be in use
		pool.idle = append(pool.idle, session)
	}
	s.stats.latency.add(p.Elapsed() - began)
	s.stats.Calls++
	if outcome != checker.OutcomeOK {
		s.stats.Failed++
	}
	return value, outcome
}

// storeError is the error of a read or a write.
func storeError(outcome checker.Outcome) error {
	switch outcome {
	case checker.OutcomeOK:
		return nil
	case checker.OutcomeFailed:
		return sim.ErrRefused
	}
	return sim.ErrTimeout
}

// behind is a store behind a cache.
type behind struct{ *deployed }

// Read implements cache.Store. A key that was never written is a row with the value nil.
func (b behind) Read(p *sim.Proc, key string, timeout time.Duration) (cache.Row, error) {
	value, outcome := b.do(p, workload.Op{Name: "read", Key: key}, timeout)
	if outcome != checker.OutcomeOK {
		return cache.Row{}, sim.ErrTimeout
	}
	return cache.Row{Value: value, Found: true}, nil
}

// Write implements cache.Store. If the session retries, the write still takes effect once.
func (b behind) Write(p *sim.Proc, u cache.Update, timeout time.Duration) error {
	_, outcome := b.do(p, workload.Op{Name: "write", Key: u.Key, Input: u.Value}, timeout)
	return storeError(outcome)
}

// storeChecks returns the checks of all stores. Those with the same name are one check.
func storeChecks(a *app) []scenarios.Check {
	var list []scenarios.Check
	for _, s := range a.services {
		if s.store == nil {
			continue
		}
		for i := range s.store.system.Checks {
			c := &s.store.system.Checks[i]
			if slices.Contains(s.store.checks, c.Name) && !slices.ContainsFunc(list, func(other scenarios.Check) bool { return other.Name == c.Name }) {
				list = append(list, a.storeCheck(c))
			}
		}
	}
	return list
}

// storeCheck returns a check of all stores that have a check of this name.
func (a *app) storeCheck(c *scenarios.Check) scenarios.Check {
	all := scenarios.Check{Name: c.Name, Claim: c.Claim, AtEnd: c.AtEnd, Chance: c.Chance, Liveness: c.Liveness}
	all.Watch = func(r *scenarios.Run) {
		a.eachStore(r, c.Name, func(_ string, c *scenarios.Check, r *scenarios.Run) {
			if c.Watch != nil {
				c.Watch(r)
			}
		})
	}
	all.Judge = func(r *scenarios.Run) (worst scenarios.Result) {
		worst.Verdict = checker.OK
		a.eachStore(r, c.Name, func(store string, c *scenarios.Check, r *scenarios.Run) {
			if worst.Verdict == checker.Violated {
				return
			}
			res := scenarios.Result{Verdict: checker.OK}
			if c.Judge != nil {
				res = c.Judge(r)
			}
			if res.Chances == nil && c.Count != nil {
				res = res.Counted(c.Count(r), c.Chance)
			}
			if res.Verdict != checker.OK {
				worst, worst.Reason = res, store+": "+res.Reason
			} else if worst.Verdict == checker.OK {
				addChances(&worst, store, res)
			}
		})
		return worst
	}
	return all
}

// eachStore calls f for each store that has a check of this name, with the run as that check sees it.
func (a *app) eachStore(r *scenarios.Run, check string, f func(store string, c *scenarios.Check, r *scenarios.Run)) {
	for _, s := range of(r.Cluster).services {
		if s.store == nil || !slices.Contains(s.store.checks, check) {
			continue
		}
		checks := s.store.system.Checks
		if i := slices.IndexFunc(checks, func(c scenarios.Check) bool { return c.Name == check }); i >= 0 {
			f(s.name, &checks[i], r.OfPart(s.part.Cluster, func() []checker.Operation { return s.part.history.ops }))
		}
	}
}

// storeRoles returns the roles inside a store, such as stock-primary.
func storeRoles(s *service) (list []scenarios.Role) {
	for _, role := range s.store.system.Roles {
		if s.to != nil && role.Name == "database" {
			continue // the consumers of this queue call a service instead
		}
		find := role.Find
		role.Name, role.Help = s.name+"-"+role.Name, s.name+": "+role.Help
		role.Find = func(c *scenarios.Cluster) []string { return find(of(c).services[s.index].part.Cluster) }
		role.Serves = nil // users are answered by services, not by stores
		list = append(list, role)
	}
	return list
}
