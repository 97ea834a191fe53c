package app

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/orrery-sim/orrery/checker"
	"github.com/orrery-sim/orrery/faults"
	"github.com/orrery-sim/orrery/nodes/app/policy"
	"github.com/orrery-sim/orrery/nodes/kit"
	"github.com/orrery-sim/orrery/nodes/replica"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/sim"
)

// mutants break the promises in doc.go.
type mutants struct {
	RetriesOnce     bool `breaks:"A1: a caller retries a request marked once although the first try may have had an effect" scenario:"double-payment" check:"at-most-once" seeds:"3"`
	SessionBudgets  bool `breaks:"A2: each session has a retry budget of its own, so together they have no limit" scenario:"retry-budget" check:"retry-budget" seeds:"2" storm:"storm-policies"`
	DrainIgnored    bool `breaks:"A3: a caller sends requests to a replica that is draining" scenario:"rollout" check:"in-rotation" seeds:"2"`
	EjectedStays    bool `breaks:"A3: a caller sends requests to a replica that it has ejected" scenario:"gray-failure" check:"in-rotation" seeds:"3" storm:"storm-policies"`
	ProbesIgnored   bool `breaks:"A4: a caller sends requests to a replica whose health checks fail" scenario:"server-crash" check:"no-dead-server" seeds:"2" knobs:"defaults.outlier=0" storm:"storm-policies"`
	PanicIgnored    bool `breaks:"A3: a caller ignores the panic threshold, and sends all load to the few healthy replicas" scenario:"ill-checks" check:"objectives" seeds:"2"`
	FailuresLeak    bool `breaks:"A5: failed requests count as outstanding forever" scenario:"server-crash" check:"counts" seeds:"2"`
	NeverReadmitted bool `breaks:"A6: an ejected replica never returns" scenario:"gray-failure" check:"readmission" seeds:"3" storm:"storm-policies"`
	Unfair          bool `breaks:"A7: the first replica gets twice its share" scenario:"calm" check:"fair" seeds:"2" knobs:"defaults.balance=round-robin" storm:"storm-policies"`
	BoundIgnored    bool `breaks:"A8: requests for a hot key all go to one replica, even if it is full" scenario:"hot-key" check:"bounded-load" seeds:"2"`
	QueueUnbounded  bool `breaks:"A9: a replica with a full queue accepts more requests" scenario:"overload" check:"queue-limit" seeds:"2"`

	ForgetsInvalidation     bool `breaks:"A11: a write goes to the database, but does not delete the key from the cache" scenario:"fresh" check:"bounded-staleness" seeds:"2"`
	FillsFromReplica        bool `breaks:"A11: the cache is filled from replicas that may lag" scenario:"fresh" check:"bounded-staleness" seeds:"3"`
	AcknowledgesUnconfirmed bool `breaks:"A12: a service acknowledges a write that the database has not confirmed" scenario:"every-tier" check:"end-to-end-durability" seeds:"10"`
	SharesSession           bool `breaks:"A12: concurrent writes of a machine share a database session" scenario:"storm" check:"end-to-end-durability" seeds:"10"`

	TakesInTwoSteps     bool `breaks:"A15: an order reads the stock and then writes it, so two orders can take the same piece" scenario:"flash-sale" check:"not-oversold" seeds:"3"`
	LoserRunsOn         bool `breaks:"A10: after the first answer to a hedged request, the other try is not cancelled" scenario:"hedging" check:"losers-cancelled" seeds:"5"`
	ProbesAll           bool `breaks:"A13: while one call probes a service behind an open circuit breaker, all others pass too" scenario:"breaker" check:"one-probe" seeds:"2"`
	LimitRaces          bool `breaks:"A14: replicas read the shared counter of a rate limit, decide, and then write it" scenario:"limit-shared" check:"shared-limit" seeds:"2"`
	LimitsBlamed        bool `breaks:"a circuit breaker counts rate-limited requests as failures of the service" scenario:"limit-per-customer" check:"objectives" seeds:"2"`
	TrustsExpired       bool `breaks:"A16: a replica does not check whether a certificate has expired" scenario:"certificates" check:"zero-trust" seeds:"2"`
	ShowsOldCertificate bool `breaks:"a replica renews its certificate, but goes on showing the old one" scenario:"certificates" check:"objectives" seeds:"2"`

	KeepsOldAnswer bool `breaks:"A17: a replica caches an answer that was in flight during a purge" scenario:"cdn" check:"purged" seeds:"10"`

	SharesOfRest        bool `breaks:"A18: a share counts only the leftover requests" scenario:"canary" check:"traffic-split" seeds:"2"`
	InstanceIdleAtStart bool `breaks:"A19: a busy new instance counts as idle" scenario:"serverless" check:"one-at-a-time" seeds:"3"`

	StaleCache        bool `breaks:"Kubernetes creates a pod twice, because its cache lacks the new pod" scenario:"kubernetes" check:"rolling-update" seeds:"2"`
	RoundsUp          bool `breaks:"Kubernetes rounds up how many pods a rolling update may take away" scenario:"kubernetes" check:"rolling-update" seeds:"2"`
	ForgetsPod        bool `breaks:"Kubernetes replaces a pod with a stable name while the old one may still run" scenario:"stateful" check:"stable-names" seeds:"2"`
	ForgetsPeak       bool `breaks:"the autoscaler removes pods at the first lull" scenario:"dumbbell" check:"autoscaling" seeds:"2"`
	IgnoresPolicies   bool `breaks:"the autoscaler scales faster than its policies allow" scenario:"dumbbell" check:"autoscaling" seeds:"2"`
	PrioritiesIgnored bool `breaks:"a full queue rejects the newest request, whatever its priority" scenario:"shed-priority" check:"objectives" seeds:"2"`
}

// The checks of the application itself.
const (
	atMostOnce      = "at-most-once"
	retryBudget     = "retry-budget"
	inRotation      = "in-rotation"
	noDeadServer    = "no-dead-server"
	counted         = "counts"
	readmission     = "readmission"
	fair            = "fair"
	boundedLoad     = "bounded-load"
	queueLimit      = "queue-limit"
	losersCancelled = "losers-cancelled"
	notOversold     = "not-oversold"
	durability      = "end-to-end-durability"
	oneProbe        = "one-probe"
	sharedLimit     = "shared-limit"
	zeroTrust       = "zero-trust"
	purged          = "purged"
	trafficSplit    = "traffic-split"
	oneAtATime      = "one-at-a-time"
)

var checks = withSubjects([]scenarios.Check{
	againstRepeats(watched(atMostOnce, "a request marked once is carried out at most once")),
	watched(retryBudget, "the retries of a machine stay within its retry budget"),
	watched(inRotation, "a caller sends no requests to replicas that are draining, ejected or unhealthy"),
	{
		Name: noDeadServer, Claim: "a dead replica gets no requests once health checks have had time to notice",
		Watch: func(r *scenarios.Run) {
			w := &of(r.Cluster).watch
			w.enforced = append(w.enforced, noDeadServer)
			w.paused = func() bool {
				return slices.ContainsFunc(r.Faults.Log(), func(e faults.LogEntry) bool { return e.Action.Name == "pause" })
			}
		},
	},
	watched(counted, "a caller knows exactly how many of its requests are outstanding at each replica"),
	{
		Name: readmission, Claim: "an ejected replica gets another chance when its ejection ends",
		Judge: func(r *scenarios.Run) scenarios.Result { return of(r.Cluster).judgeEjections() },
	}, {
		Name: fair, Claim: "with round-robin and random, equal replicas get equal shares of the requests until the first failure",
		Watch: func(r *scenarios.Run) {
			of(r.Cluster).watch.calm = func() bool { return len(r.Faults.Log()) == 0 }
			of(r.Cluster).watch.latency = r.Scenario.Link.Latency.Mean()
		},
		Judge: func(r *scenarios.Run) scenarios.Result { return of(r.Cluster).judgeShares() },
	},
	watched(boundedLoad, "with hash, no replica has more than 1.25 times the average load of a caller"),
	watched(queueLimit, "the queue of a replica never grows beyond its limit"),
	watched(losersCancelled, "after the first answer to a hedged request, no other try begins"),
	watched(notOversold, "no more pieces of a key are taken than there were"),
	{
		Name: durability, Claim: "at the end, the database has every write that users know of, or a later one",
		Chance: "acknowledged write", Count: kit.Succeeded("write"),
		Applies: func(r *scenarios.Run) bool { return r.Workload.Model() == "register" },
		Judge:   func(r *scenarios.Run) scenarios.Result { return of(r.Cluster).judgeWrites(r) },
	},
	watched(oneProbe, "an open circuit breaker lets one call pass at a time"),
	watched(sharedLimit, "replicas that share a rate limit admit no more than it allows"),
	watched(purged, "a replica never answers with what it fetched before it was purged"),
	watched(zeroTrust, "with tls, a replica accepts only callers with a valid certificate"),
	{
		Name: trafficSplit, Claim: "each alternative of a traffic split gets its share of the requests", Added: true,
		Judge: func(r *scenarios.Run) scenarios.Result { return of(r.Cluster).judgeSplits() },
	},
	added(watched(oneAtATime, "an instance of a function works on one request at a time")),
})

func watched(name, claim string) scenarios.Check {
	return scenarios.Check{Name: name, Claim: claim, Watch: func(r *scenarios.Run) {
		w := &of(r.Cluster).watch
		w.enforced = append(w.enforced, name)
	}}
}

func added(c scenarios.Check) scenarios.Check {
	c.Added = true
	return c
}

// watch sees the application from outside, for the checks.
type watch struct {
	enforced  []string
	calm      func() bool     // there was no fault yet
	paused    func() bool     // a machine was paused, and may send requests before it checks its replicas
	latency   time.Duration   // the mean of a link
	begun     map[uint64]bool // requests marked once, by their ID
	retries   map[pair]int
	requests  map[pair]int
	cancelled map[Cancel]scenarios.Earlier
	probes    map[*policy.Breaker]scenarios.Earlier // the last time that a call passed a breaker that was not closed
	admitted  map[string]*passed
	taken     map[string]scenarios.Earlier // pieces of a stock
	callers   []*caller
	tallies   map[*branch]tally // of the alternatives
}

// pair is a machine that calls a service.
type pair struct {
	machine string
	service int
}

func newWatch() watch {
	return watch{
		calm: func() bool { return false }, paused: func() bool { return false }, begun: map[uint64]bool{}, retries: map[pair]int{}, requests: map[pair]int{},
		cancelled: map[Cancel]scenarios.Earlier{}, probes: map[*policy.Breaker]scenarios.Earlier{}, admitted: map[string]*passed{}, taken: map[string]scenarios.Earlier{},
		tallies: map[*branch]tally{},
	}
}

func (w *watch) fail(p *sim.Proc, check, format string, args ...any) {
	if slices.Contains(w.enforced, check) {
		p.Fail(check, format, args...)
	}
}

// begins is called when a replica begins to carry out a request.
func (w *watch) begins(p *sim.Proc, t *task) {
	grace := max(25*time.Millisecond, 4*w.latency) // for the message to arrive
	if len(w.cancelled) > 0 {
		if at, ok := w.cancelled[Cancel{t.ID, t.Try}]; ok && p.World().Now()-at.At > grace && w.calm() {
			w.fail(p, losersCancelled, "%s begins a try of %s that is not needed since %v", p.Node().Name(), t.request.name, at)
		}
	}
	if !t.request.once {
		return
	}
	p.Chance(atMostOnce)
	if w.begun[t.ID] {
		w.fail(p, atMostOnce, "%s carries out %s %s a second time", p.Node().Name(), t.request.name, t.Key)
	}
	w.begun[t.ID] = true
}

// queues is called when a request begins to wait in a replica.
func (w *watch) queues(p *sim.Proc, s *server) {
	if s.Queue != unlimited && s.gate.Waiting() >= int(s.Queue) {
		p.Chance(queueLimit)
	}
	if waiting := s.gate.Waiting(); s.Queue != unlimited && waiting > int(s.Queue) {
		w.fail(p, queueLimit, "%s has %d requests in its queue, expected at most %d", p.Node().Name(), waiting, s.Queue)
	}
}

// asks is called for each request of a caller, retried for each retry.
func (w *watch) asks(p *sim.Proc, c *caller) {
	if c.Budget > 0 {
		w.requests[pair{p.Node().Name(), c.index}]++
	}
}

func (w *watch) retried(p *sim.Proc, c *caller) {
	if c.Budget == 0 {
		return
	}
	at := pair{p.Node().Name(), c.index}
	p.Chance(retryBudget)
	w.retries[at]++
	most := float64(c.reserve*p.Node().Incarnation()) + float64(float64(c.Budget)*float64(w.requests[at]))
	if retries := w.retries[at]; float64(retries) > most {
		format, args := "%s has made %d retries for %d requests to %s, but its retry budget allows %.0f", []any{at.machine, retries, w.requests[at], c.name, math.Floor(most)}
		if n := w.budgets(c); n > 1 {
			format, args = format+": %d sessions there have a budget each", append(args, n)
		}
		w.fail(p, retryBudget, format, args...)
	}
}

// chooses is called when a caller has chosen a replica for a request. A retry avoids the replicas that
// it has already tried.
func (w *watch) chooses(p *sim.Proc, c *caller, to *endpoint, isRetry bool) {
	c.lastUsed = p.Elapsed()
	if c.Balance == "shard" { // there is no choice
		return
	}
	live, healthy, total, avoided := 0, 0, 0, false
	for _, r := range c.pool.endpoints {
		if r.absent {
			continue
		}
		live += boolInt(!r.draining)
		healthy += boolInt(!r.draining && !r.down && !r.ejected)
		avoided = avoided || r.draining || r.ejected
		total += r.inFlight
	}
	if c.disturbed = c.disturbed || isRetry || healthy < len(c.pool.endpoints) || !w.calm(); !c.disturbed {
		if c.picked[to.number]++; c.last == to.number && c.twice == nil {
			c.twice = []any{p.Node().Name(), to.name, scenarios.Now(p, "chooses "+to.name+" twice in a row")}
		}
		c.last = to.number
	}
	if panics := float64(healthy) < float64(float64(c.Panic)*float64(live)) || live == 0; panics {
		return
	}
	died, now := c.died[to.number], p.World().Now()
	fails := time.Duration(cmp.Or(to.fall, fall) + 1) // the probes, and the time until the first
	longDead := func(died time.Duration) bool {
		return died > 0 && now-max(died, c.born) > fails*(c.Probe+c.ProbeTimeout)
	}
	if avoided {
		p.Chance(inRotation)
	}
	if c.Probe > 0 && slices.ContainsFunc(c.died, longDead) && !w.paused() {
		p.Chance(noDeadServer)
	}
	switch {
	case to.draining:
		w.fail(p, inRotation, "%s sent a request to %s, although it has known since %v that %s is draining", p.Node().Name(), to.name, to.left, to.name)
	case to.ejected:
		w.fail(p, inRotation, "%s sent a request to %s, which it had ejected at %v", p.Node().Name(), to.name, to.out)
	case c.Probe > 0 && longDead(died) && !w.paused():
		w.fail(p, noDeadServer, "%s sent a request to %s, which has been dead for %v. Its last %d health checks there have failed",
			p.Node().Name(), to.name, (now - died).Round(time.Millisecond), max(0, -to.probes))
	case c.Balance == "hash" && !isRetry:
		most := int(math.Ceil(float64(c.bound*float64(total+1)) / float64(max(1, healthy))))
		if total+1 > most {
			p.Chance(boundedLoad)
		}
		if to.inFlight+1 > most {
			idle := slices.MinFunc(c.pool.endpoints, func(a, b *endpoint) int { return a.inFlight - b.inFlight })
			w.fail(p, boundedLoad, "%s sends one more request to %s. Now %d of its %d outstanding requests are there, expected at most %d, and %d at %s",
				p.Node().Name(), to.name, to.inFlight+1, total+1, most, idle.inFlight, idle.name)
		}
	}
}

// passes is called when a circuit breaker lets a call pass.
func (w *watch) passes(p *sim.Proc, c *caller, b *policy.Breaker) {
	if b.State == policy.Closed {
		return
	}
	p.Chance(oneProbe)
	if last, ok := w.probes[b]; ok && p.World().Now()-last.At < b.Sleep {
		w.fail(p, oneProbe, "%s has an open circuit breaker for %s, but lets a call pass %v after the one at %v",
			p.Node().Name(), c.name, (p.World().Now() - last.At).Round(time.Millisecond), last)
	}
	w.probes[b] = scenarios.Now(p, "lets a call pass its open circuit breaker, to see if "+c.name+" works again")
}

// passed is the number of requests of a client that a shared rate limit has let pass.
type passed struct {
	since time.Duration
	count int
}

// admits is called when a shared rate limit lets a request pass.
func (w *watch) admits(p *sim.Proc, s *server, client string) {
	counter := p.World().Lookup(s.counter(s.name)) // which forgets everything in a crash
	now, at := p.World().Now(), fmt.Sprint(s.name, " ", counter.Incarnation(), " ", client)
	if w.admitted[at] == nil {
		w.admitted[at] = &passed{since: now}
	}
	a := w.admitted[at]
	p.Chance(sharedLimit)
	a.count++
	extra := 1 + float64(float64(s.Burst)*float64(s.Limit.Requests))
	if strings.HasSuffix(s.Limiter, "window") { // the first and the last one can both be full
		extra = float64(2 * s.Limit.Requests)
	}
	most := extra + float64(float64(s.Limit.Requests)*float64(now-a.since)/float64(s.Limit.Per))
	if float64(a.count) > most {
		about := ""
		if client != "" {
			about = "for " + client + " "
		}
		w.fail(p, sharedLimit, "%d requests %shave passed the shared rate limit of %s within %v, expected at most %d",
			a.count, about, s.name, (now - a.since).Round(time.Millisecond), int(most))
	}
}

// sends is called when a request is sent to a replica, hears when its answer has arrived or is late.
func (w *watch) sends(p *sim.Proc, to *endpoint) {
	p.Chance(counted)
	if to.inFlight++; to.outstanding != to.inFlight {
		w.fail(p, counted, "%s counts %d outstanding requests at %s, but there are %d since %v", p.Node().Name(), to.outstanding, to.name, to.inFlight, to.heard)
	}
}

func (w *watch) hears(p *sim.Proc, to *endpoint) {
	to.inFlight--
	to.heard = scenarios.Now(p, "")
	w.notices(p, to)
}

// notices is called when a replica may have been ejected or readmitted.
func (w *watch) notices(p *sim.Proc, to *endpoint) {
	switch {
	case !to.ejected:
		if to.out.At != 0 {
			p.Chance(readmission)
		}
		to.out = scenarios.Earlier{}
	case to.out.At == 0:
		to.out = scenarios.Now(p, "ejects "+to.name)
	}
}

func (w *watch) cancels(p *sim.Proc, loser Cancel) {
	if w.calm() {
		p.Chance(losersCancelled)
	}
	w.cancelled[loser] = scenarios.Now(p, "has its answer, and no longer needs the other try")
}

// sells is called when a piece of a key was taken.
func (w *watch) sells(p *sim.Proc, s *deployed, key string) {
	s.sold[key]++
	if s.sold[key] == s.pieces {
		p.Chance(notOversold)
	}
	if sold := s.sold[key]; sold > s.pieces {
		w.fail(p, notOversold, "%s has sold %d pieces of %s, but there were only %d", s.name, sold, key, s.pieces)
	}
}

// judgeWrites compares the writes of the workload register with the database at the end.
func (r *run) judgeWrites(run *scenarios.Run) scenarios.Result {
	if run.Workload.Model() != "register" {
		return scenarios.Result{Verdict: checker.OK} // the operations are requests, not writes
	}
	s := r.services[r.written().index]
	group, ok := s.part.State().(*replica.Group)
	if !ok {
		return scenarios.Result{Verdict: checker.Unknown, Reason: "only the writes of a database (replica) can be checked"}
	}
	if group.Primary() == "" {
		return scenarios.Result{Verdict: checker.Unknown, Reason: "there is no primary at the end, so its data cannot be checked"}
	}
	losses, err := kit.Losses(run, group.Value)
	return kit.JudgeLosses(s.name, group.Primary(), losses, err)
}

// judgeEjections finds replicas whose ejection should have ended, at callers that still use the service.
func (r *run) judgeEjections() scenarios.Result {
	for _, c := range r.watch.callers {
		for _, to := range c.pool.endpoints {
			end := to.changed + time.Duration(to.ejections)*c.EjectFor + 2*c.pool.interval
			if to.ejected && c.lastUsed > end {
				return scenarios.Violated("%s ejected %s at %v, and still does not use it %v after the ejection should have ended",
					to.out.Who, to.name, to.out, (c.lastUsed - end).Round(time.Millisecond))
			}
		}
	}
	return scenarios.Result{Verdict: checker.OK}
}

// judgeShares compares the replicas of each service. Round robin is exact for each caller. Random choices
// have a binomial spread, of which five standard deviations are allowed. Other algorithms follow the load.
func (r *run) judgeShares() scenarios.Result {
	judged, seen := 0, map[[2]string]bool{}
	for _, s := range r.asCalled() {
		if s.store != nil || r.kube != nil || !s.sharesEqually() || seen[[2]string{s.name, s.Balance}] {
			continue
		}
		seen[[2]string{s.name, s.Balance}] = true
		picked, total, callers, twice := make([]int, len(s.names)), 0, 0, []any(nil)
		for _, c := range r.watch.callers {
			if c.service == s.service && c.Balance == s.Balance {
				if callers++; twice == nil {
					twice = c.twice
				}
				for i, n := range c.picked {
					picked[i] += n
					total += n
				}
			}
		}
		share := 1 / float64(len(s.names))
		expected := float64(share * float64(total))
		slack := float64(callers)
		if s.Balance != "round-robin" {
			slack += float64(5 * math.Sqrt(float64(expected*(1-share))))
		}
		if float64(total)-expected > slack { // else one replica could have got all
			judged += total
		}
		for i, n := range picked {
			if math.Abs(float64(n)-expected) > slack {
				format, args := "%s got %d of %d requests, expected %.1f ± %.1f", []any{s.names[i], n, total, expected, slack}
				if s.Balance == "round-robin" && twice != nil {
					format, args = format+": %s chose %s twice in a row at %v", append(args, twice...)
				}
				return scenarios.Violated(format, args...)
			}
		}
	}
	return scenarios.Result{Verdict: checker.OK}.Counted(judged, subjects[fair].chance)
}

func againstRepeats(c scenarios.Check) scenarios.Check {
	c.Repeats = true
	return c
}
