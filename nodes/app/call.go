package app

import (
	"cmp"
	"errors"
	"math"
	"strconv"
	"time"

	"github.com/orrery-sim/orrery/checker"
	"github.com/orrery-sim/orrery/nodes/app/kube"
	"github.com/orrery-sim/orrery/nodes/app/policy"
	"github.com/orrery-sim/orrery/nodes/kit"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/sim"
)

// callers are the clients of one machine, one for each service, by its index. All requests of the
// machine share them, and so their retry budgets and circuit breakers.
type callers []*caller

const reserve = 10 // retries that a caller may make at once

// caller calls the replicas of one service as its settings say.
type caller struct {
	*run
	*deployed
	*settings // of the service, as they hold for this caller
	proxy     proxy
	rand      *sim.Rand
	pool      *pool
	view      *kube.View        // with Kubernetes: what the machine knows of the replicas
	breakers  []*policy.Breaker // by replica: each its own, or all the same
	throttle  *policy.Throttle  // nil without one
	gate      *policy.Gate      // its connections, or nil if there is no limit
	stranger  bool              // it has no certificate
	budget    *policy.Budget

	calling, retrying int // calls in progress, and those of them that retry

	// Only the former systems change these:
	reserve      int
	bound        float64 // of the load with hash, for the check
	probeTimeout time.Duration
	backoff      func(p *sim.Proc, try int, deadline time.Duration) bool // replaces the pause before a retry

	// For the checks:
	home     string // its machine, since the last restart
	born     time.Duration
	lastUsed time.Duration // on its own clock
	picked   []int         // by replica, until something was disturbed

	disturbed bool  // there was a fault, a retry or an unhealthy replica
	last      int   // the replica that it has chosen last
	twice     []any // the replica that it first chose twice in a row, and when
}

// to returns the client for the service of a request.
func (c callers) to(p *sim.Proc, r *run, q *request) *caller { return c.through(p, r, q, noProxy) }

// through is like to, on a machine whose calls a proxy makes.
func (c callers) through(p *sim.Proc, r *run, q *request, by proxy) *caller {
	at := &c[q.index]
	if *at == nil {
		*at = newCaller(p, r, r.services[q.index], by)
	}
	return *at
}

func newCaller(p *sim.Proc, r *run, s *deployed, by proxy) *caller {
	boot := strconv.Itoa(p.Node().Incarnation()) // the IDs of requests must not repeat after a restart
	c := &caller{run: r, deployed: s, settings: r.approaches.calls[approach{s, by, nil}], proxy: by}
	c.rand = p.Rand("call " + s.name + " boot " + boot)
	if s.store != nil {
		return c
	}
	c.pool = newPool(s.names, c.Weights, c.Balance, c.rand)
	if r.kube != nil {
		c.view = r.kube.ViewOf(p.Node().Name())
	}
	c.pool.panicBelow, c.pool.mutants = float64(c.Panic), r.mutants
	if c.Outlier > 0 && by != nginx {
		c.pool.ejection = ejectAfter(c.Outlier)
		c.pool.base, c.pool.interval = c.EjectFor, min(c.EjectEvery, c.EjectFor)
		c.pool.share, c.pool.strict = float64(c.EjectMost), !c.EjectOne
	}
	c.home, c.born = p.Node().Name()+" "+boot, p.World().Now()
	r.watch.callers = append(r.watch.callers, c)
	if c.Budget > 0 {
		c.budget = &policy.Budget{Share: float64(c.Budget), Reserve: reserve}
	}
	if c.Throttle > 0 {
		c.throttle = policy.NewThrottle(c.Throttle)
	}
	if c.Connections != unlimited {
		c.gate = &policy.Gate{Concurrency: int(c.Connections), Queue: int(c.Pending)}
	}
	c.reserve, c.bound, c.probeTimeout = reserve, hashBound, cmp.Or(c.ProbeTimeout, c.Probe/2)
	if by != noProxy {
		c.becomeProxy()
	}
	if s.former.tune != nil {
		s.former.tune(c)
	}
	c.inject()
	c.watchReplicas(p)
	return c
}

// watchReplicas begins to watch the replicas that the caller does not know yet.
func (c *caller) watchReplicas(p *sim.Proc) {
	for _, to := range c.pool.endpoints[len(c.breakers):] {
		b := c.newBreaker()
		if to.number > 0 && c.BreakerPer == "service" {
			b = c.breakers[0]
		}
		c.breakers, c.picked = append(c.breakers, b), append(c.picked, 0)
		if c.Probe > 0 {
			to.fall, to.rise = cmp.Or(to.fall, c.ProbeFails), cmp.Or(to.rise, c.ProbePasses)
			p.Go("probe", func(p *sim.Proc) { c.probe(p, to) })
		}
	}
}

func (c *caller) newBreaker() *policy.Breaker {
	return &policy.Breaker{Trip: policy.Trip(c.Breaker), Sleep: c.BreakerSleep, ProbesAll: c.ProbesAll}
}

// inject breaks the pool if the run has such a mutant.
func (c *caller) inject() {
	switch {
	case c.PanicIgnored:
		c.pool.panicBelow = 0
	case c.NeverReadmitted:
		c.pool.base, c.pool.longest = math.MaxInt64, math.MaxInt64
	case c.Unfair:
		c.pool.endpoints[0].weight *= 2
	case c.BoundIgnored:
		if h, ok := c.pool.picker.(*boundedHash); ok {
			h.bound = math.MaxInt32
		}
	}
}

// deadline is when a caller stops waiting, on its own clock. The zero deadline is never.
type deadline struct {
	at   time.Duration
	sent bool // the services below learn of it
}

// limit shortens a timeout to the time that is left, which is at least 1 ns.
func (d deadline) limit(timeout, now time.Duration) time.Duration {
	if d.at == 0 {
		return timeout
	}
	return max(1, min(timeout, d.at-now))
}

func (d deadline) orNever() time.Duration {
	if d.at == 0 {
		return math.MaxInt64
	}
	return d.at
}

// call asks a replica, and others if it fails, within the limits of the policies.
func (c *caller) call(p *sim.Proc, q *request, m Call, until deadline) (checker.Value, error) {
	return c.callOn(p, nil, q, m, until)
}

// callOn is like call, with the settings of a route, which can be nil.
func (c *caller) callOn(p *sim.Proc, on *route, q *request, m Call, until deadline) (checker.Value, error) {
	if c.store != nil {
		return c.ask(p, m, until)
	}
	began := p.World().Now()
	value, err := c.tries(p, q, m, c.terms(p, on, until))
	c.report(p, "", began, err)
	return value, err
}

// terms are the limits of one call.
type terms struct {
	*settings // of its route
	until     deadline
	began     time.Duration
}

func (c *caller) terms(p *sim.Proc, on *route, until deadline) terms {
	if on == nil {
		return terms{c.settings, until, p.Elapsed()}
	}
	return terms{c.approaches.calls[approach{c.deployed, c.proxy, on}], until, p.Elapsed()}
}

// tries sends the tries of a call to a service that is no store.
func (c *caller) tries(p *sim.Proc, q *request, m Call, how terms) (checker.Value, error) {
	if own := how.began + how.Deadline; how.Deadline > 0 {
		how.until.sent = how.until.sent || c.proxy == noProxy // a proxy keeps its deadline to itself
		how.until.at = min(own, how.until.orNever())
	}
	m.ID = c.rand.Uint64()
	retry := kit.Retry{Backoff: how.Backoff, Max: c.proxy.longestPause(how.Backoff), FullJitter: true}
	retry.Begin()
	c.budget.Earn()
	c.watch.asks(p, c)
	retrying := 0 // 1 after the first try
	c.calling++
	defer func() { c.calling, c.retrying = c.calling-1, c.retrying-retrying }()
	unsafe := false // an earlier try may have had an effect that must not be repeated
	var tried []*endpoint
	for try := 1; ; try++ {
		earlier := len(tried)
		value, err := c.try(p, q, &m, how, &tried)
		unsafe = unsafe || err != nil && q.once && !c.proxy.repeats(err) && !c.RetriesOnce
		again := err != nil && !unsafe && c.wantsRetry(p, how, try, err)
		if c.proxy == nginx && len(tried) > earlier {
			c.freePeer(tried[earlier], p.Elapsed(), err, again)
			c.watch.notices(p, tried[earlier])
		}
		if !again || !c.ParallelRetries.allows(c.retrying-retrying, c.calling-1) {
			return value, err
		}
		if !c.budget.Spend() {
			c.watch.lacksBudget(p, c)
			return value, err
		}
		c.retrying, retrying = c.retrying+1-retrying, 1
		if !c.pause(p, &retry, try, how.until) {
			return value, err
		}
		c.stats.Retries++
		c.watch.retried(p, c)
	}
}

// wantsRetry reports whether the settings of a call ask for another try after an error.
func (c *caller) wantsRetry(p *sim.Proc, how terms, try int, err error) bool {
	switch {
	case try >= how.Tries, errors.Is(err, ErrBroken), errors.Is(err, ErrThrottled):
		return false
	case c.proxy != noProxy && errors.Is(err, ErrNoReplica), c.proxy == nginx && try >= c.pool.present():
		return false
	case how.RetryFor > 0 && p.Elapsed()-how.began >= how.RetryFor:
		return false
	}
	return how.RetryOn.isAny() || how.RetryOn.has(kindOf(err)) // the first test saves the costly kindOf
}

// pause waits after a failed try. It returns false if no time is left for another.
func (c *caller) pause(p *sim.Proc, retry *kit.Retry, try int, until deadline) bool {
	if c.backoff != nil {
		return c.backoff(p, try, until.orNever())
	}
	return retry.Wait(p, c.rand, until.orNever())
}

// choose selects a replica, if possible none that was tried, and counts a request there. It returns nil if there is none.
func (c *caller) choose(p *sim.Proc, key string, tried []*endpoint) *endpoint {
	var to *endpoint
	if c.proxy == nginx {
		to = c.choosePeer(key, p.Elapsed(), tried)
	} else if to = c.pool.choose(key, p.Elapsed(), tried...); to == nil {
		c.watch.gives(p, c)
	}
	if to == nil {
		return nil
	}
	c.watch.chooses(p, c, to, len(tried) > 0)
	c.watch.sends(p, to)
	return to
}

// try asks one replica, or two if the first is slow to answer.
func (c *caller) try(p *sim.Proc, q *request, m *Call, how terms, tried *[]*endpoint) (checker.Value, error) {
	if c.throttle != nil && !c.throttle.Allow(p.Elapsed(), c.rand) {
		c.stats.Throttled++
		c.remark(p, "begins to reject its own calls of "+c.name+", because its throttle remembers too many that were not accepted")
		return checker.Nil, ErrThrottled
	}
	if c.gate != nil {
		if !c.gate.Wait(p, m.Priority) {
			c.stats.Broken++
			return checker.Nil, ErrBroken
		}
		defer c.gate.Leave()
		if c.proxy != noProxy && p.Elapsed() >= how.until.orNever() { // which is no fault of a replica
			return checker.Nil, sim.ErrTimeout
		}
	}
	c.follow(p)
	avoid := *tried
	if how.RetryAt == "any" {
		avoid = nil
	}
	to := c.choose(p, m.Key, avoid)
	if to == nil {
		return checker.Nil, ErrNoReplica
	}
	*tried = append(*tried, to)
	m.Try++
	ask := c.one
	if c.Hedge > 0 && !q.once {
		ask = c.hedged
	}
	return ask(p, *m, to, how)
}

// follow learns from Kubernetes which replicas there are.
func (c *caller) follow(p *sim.Proc) {
	if c.view != nil && c.pool.follow(c.names, c.view.Endpoints[c.name]) {
		c.watchReplicas(p)
	}
}

// one asks a certain replica. The request already counts as outstanding there.
func (c *caller) one(p *sim.Proc, m Call, to *endpoint, how terms) (checker.Value, error) {
	began, breaker := p.Elapsed(), c.breakers[to.number]
	if !breaker.Allow(began) {
		c.stats.Broken++
		c.pool.done(to, began, began, rejected)
		c.watch.hears(p, to)
		return checker.Nil, ErrBroken
	}
	c.watch.passes(p, c, breaker)
	if how.until.sent {
		m.Left = max(1, how.until.at-began)
	}
	sent := p.World().Now()
	answer, err := c.send(p, to, m, sim.CallLimits{
		Connect: how.ConnectTimeout, Answer: how.Timeout, Total: how.until.limit(math.MaxInt64/4, began), NewConnection: !c.Keepalive,
		KnownAddress: c.proxy.isServer(),
	})
	c.report(p, to.name, sent, err)
	c.pool.done(to, began, p.Elapsed(), c.outcome(err))
	c.watch.hears(p, to)
	if to.ejected {
		c.cluster.Remark(scenarios.Subject{}, to.out)
	}
	was := breaker.State
	breaker.Record(began, p.Elapsed(), c.blames(err))
	c.watch.opens(p, c, was, breaker.State, err)
	if c.throttle != nil && (err == nil || isFailure(err)) {
		c.throttle.Accepted(p.Elapsed())
	}
	if err != nil && c.FailuresLeak {
		c.cluster.Breach(p, "%s goes on counting its failed request to %s as outstanding", p.Node().Name(), to.name)
		to.outstanding++
	}
	if answer.Draining {
		c.drains(p, to)
	}
	c.stats.Calls++
	if err != nil {
		c.stats.Failed++
	}
	return answer.Value, err
}

// hedged also asks a second replica if the first does not answer in time, and returns the first answer
// (J. Dean and L. Barroso, "The Tail at Scale", CACM 56(2), 2013).
func (c *caller) hedged(p *sim.Proc, m Call, first *endpoint, how terms) (checker.Value, error) {
	type result struct {
		try   int
		value checker.Value
		err   error
	}
	results := sim.NewChan[result](2)
	ask := func(to *endpoint, m Call) {
		p.Go("try", func(p *sim.Proc) {
			value, err := c.one(p, m, to, how)
			results.Send(p, result{m.Try, value, err})
		})
	}
	ask(first, m)
	got, err := results.RecvTimeout(p, c.Hedge)
	if err == nil {
		return got.value, got.err
	}
	second := c.pool.choose(m.Key, p.Elapsed(), first)
	if second == nil || second == first && c.former.program == nil || !c.budget.Spend() {
		if second != nil {
			second.outstanding--
		}
		got, _ = results.Recv(p)
		return got.value, got.err
	}
	c.stats.Hedges++
	c.watch.retried(p, c)
	hedge := m
	hedge.Try = m.Try + hedgeTry
	c.watch.sends(p, second)
	ask(second, hedge)
	if got, _ = results.Recv(p); got.err != nil {
		got, _ = results.Recv(p) // the other may still succeed
		return got.value, got.err
	}
	loser, to := Cancel{m.ID, hedge.Try}, second
	if got.try == hedge.Try {
		loser, to = Cancel{m.ID, m.Try}, first
	}
	c.watch.cancels(p, loser)
	if !c.LoserRunsOn {
		p.Send(to.name, loser)
	}
	return got.value, nil
}

// hedgeTry is added to the number of a try for its hedge.
const hedgeTry = 1000

// probe checks the health of a replica for as long as the caller lives.
func (c *caller) probe(p *sim.Proc, to *endpoint) {
	for p.Sleep(c.rand.Duration(0, c.Probe)); ; {
		began := p.Elapsed()
		answer, err := exchange[Answer](p, to.name, Probe{}, sim.CallLimits{
			Answer: c.probeTimeout, Total: c.probeTimeout, KnownAddress: c.proxy.isServer(),
		})
		to.probed(err == nil)
		if c.proxy.isEnvoy() && kindOf(err).status() != 0 { // health_check.proto, unhealthy_threshold
			to.down = true
		}
		if answer.Draining {
			c.drains(p, to)
		}
		p.Sleep(began + c.Probe - p.Elapsed())
	}
}

// drains stops sending requests to a replica that is about to stop. By the time it gets requests again,
// it has probably restarted. A proxy does not understand the notice.
func (c *caller) drains(p *sim.Proc, to *endpoint) {
	if !to.draining && c.proxy == noProxy {
		to.draining, to.left = true, scenarios.Now(p, "learns that "+to.name+" is draining")
		p.After(2*c.Drain, func(*sim.Proc) { to.draining = false })
	}
}

// every asks all replicas at the same time.
func (c *caller) every(p *sim.Proc, on *route, m Call, until deadline) error {
	g, how := sim.NewGroup[checker.Value](p), c.terms(p, on, until)
	if c.follow(p); c.pool.present() == 0 {
		return ErrNoReplica
	}
	m.ID = c.rand.Uint64()
	for _, to := range c.pool.endpoints {
		if to.absent {
			continue
		}
		to.outstanding++
		c.watch.sends(p, to)
		m.Try++
		one := m
		g.Go("every", func(p *sim.Proc) (checker.Value, error) { return c.one(p, one, to, how) })
	}
	_, err := g.All()
	return err
}

// blames reports whether a circuit breaker counts an error. A request beyond the rate limit is the
// caller's own fault.
func (c *caller) blames(err error) bool {
	return judge(err) == failed || err == ErrOverloaded || err == ErrLimited && c.LimitsBlamed
}

// outcome returns what an error says about the replica, by the setting eject-on.
func (c *caller) outcome(err error) outcome {
	switch {
	case c.EjectOn.isAny():
		return judge(err)
	case err != nil && c.EjectOn.has(kindOf(err)):
		return failed
	}
	return answered
}

// judge returns what an error says about the replica.
func judge(err error) outcome {
	switch err {
	case nil:
		return answered
	case ErrOverloaded, ErrLimited, ErrTooLate, ErrCancelled:
		return rejected
	}
	return failed
}
