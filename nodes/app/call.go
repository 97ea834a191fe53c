package app

import (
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
	rand     *sim.Rand
	pool     *pool
	view     *kube.View        // with Kubernetes: what the machine knows of the replicas
	breakers []*policy.Breaker // by replica: each its own, or all the same
	throttle *policy.Throttle  // nil without one
	gate     *policy.Gate      // its connections, or nil if there is no limit
	stranger bool              // it has no certificate
	retry    kit.Retry
	budget   *policy.Budget

	// Only the former systems change these:
	reserve      int
	bound        float64 // of the load with hash, for the check
	probeTimeout time.Duration
	backoff      func(p *sim.Proc, try int, deadline time.Duration) bool // replaces retry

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
func (c callers) to(p *sim.Proc, r *run, q *request) *caller {
	at := &c[q.index]
	if *at == nil {
		*at = newCaller(p, r, r.services[q.index])
	}
	return *at
}

func newCaller(p *sim.Proc, r *run, s *deployed) *caller {
	boot := strconv.Itoa(p.Node().Incarnation()) // the IDs of requests must not repeat after a restart
	c := &caller{run: r, deployed: s, rand: p.Rand("call " + s.name + " boot " + boot)}
	if s.store != nil {
		return c
	}
	c.pool = newPool(s.names, s.Weights, s.Balance, c.rand)
	if r.kube != nil {
		c.view = r.kube.ViewOf(p.Node().Name())
	}
	c.pool.panicBelow, c.pool.mutants = float64(s.Panic), r.mutants
	if s.Outlier > 0 {
		c.pool.ejection = ejectAfter(s.Outlier)
		c.pool.base, c.pool.interval = s.EjectFor, min(c.pool.interval, s.EjectFor)
	}
	c.home, c.born = p.Node().Name()+" "+boot, p.World().Now()
	r.watch.callers = append(r.watch.callers, c)
	const longest = time.Second
	c.retry = kit.Retry{Backoff: s.Backoff, Max: longest, FullJitter: true}
	if s.Budget > 0 {
		c.budget = &policy.Budget{Share: float64(s.Budget), Reserve: reserve}
	}
	if s.Throttle > 0 {
		c.throttle = policy.NewThrottle(s.Throttle)
	}
	if s.Connections != unlimited {
		c.gate = &policy.Gate{Concurrency: int(s.Connections), Queue: int(s.Pending)}
	}
	c.reserve, c.bound, c.probeTimeout = reserve, hashBound, s.Probe/2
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
	if c.store != nil {
		return c.ask(p, m, until)
	}
	began := p.World().Now()
	value, err := c.tries(p, q, m, until)
	c.report(p, "", began, err)
	return value, err
}

// tries sends the tries of a call to a service that is no store.
func (c *caller) tries(p *sim.Proc, q *request, m Call, until deadline) (checker.Value, error) {
	if own := p.Elapsed() + c.Deadline; c.Deadline > 0 {
		if until.sent = true; until.at == 0 || own < until.at {
			until.at = own
		}
	}
	m.ID = c.rand.Uint64()
	retry := c.retry
	retry.Begin()
	c.budget.Earn()
	c.watch.asks(p, c)
	unsure := false // an earlier try may have had an effect
	var tried []*endpoint
	for try := 1; ; try++ {
		value, err := c.try(p, q, &m, until, &tried)
		if err == nil || err == ErrBroken || err == ErrThrottled {
			return value, err
		}
		unsure = unsure || !nothingDone(err)
		if try == c.Tries || q.once && unsure && !c.RetriesOnce || !c.budget.Spend() || !c.pause(p, &retry, try, until) {
			return value, err
		}
		c.stats.Retries++
		c.watch.retried(p, c)
	}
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
	to := c.pool.choose(key, p.Elapsed(), tried...)
	if to == nil {
		c.watch.gives(p, c)
		return nil
	}
	c.watch.chooses(p, c, to, len(tried) > 0)
	c.watch.sends(p, to)
	return to
}

// try asks one replica, or two if the first is slow to answer.
func (c *caller) try(p *sim.Proc, q *request, m *Call, until deadline, tried *[]*endpoint) (checker.Value, error) {
	if c.throttle != nil && !c.throttle.Allow(p.Elapsed(), c.rand) {
		c.stats.Throttled++
		return checker.Nil, ErrThrottled
	}
	if c.gate != nil {
		if !c.gate.Wait(p, m.Priority) {
			c.stats.Broken++
			return checker.Nil, ErrBroken
		}
		defer c.gate.Leave()
	}
	if c.view != nil && c.pool.follow(c.names, c.view.Endpoints[c.name]) {
		c.watchReplicas(p)
	}
	to := c.choose(p, m.Key, *tried)
	if to == nil {
		return checker.Nil, ErrNoReplica
	}
	*tried = append(*tried, to)
	m.Try++
	ask := c.one
	if c.Hedge > 0 && !q.once {
		ask = c.hedged
	}
	return ask(p, *m, to, until)
}

// one asks a certain replica. The request already counts as outstanding there.
func (c *caller) one(p *sim.Proc, m Call, to *endpoint, until deadline) (checker.Value, error) {
	began, breaker := p.Elapsed(), c.breakers[to.number]
	if !breaker.Allow(began) {
		c.stats.Broken++
		c.pool.done(to, began, began, rejected)
		c.watch.hears(p, to)
		return checker.Nil, ErrBroken
	}
	c.watch.passes(p, c, breaker)
	if until.sent {
		m.Left = max(1, until.at-began)
	}
	sent := p.World().Now()
	answer, err := c.send(p, to, m, until.limit(c.Timeout, began))
	c.report(p, to.name, sent, err)
	c.pool.done(to, began, p.Elapsed(), judge(err))
	c.watch.hears(p, to)
	was := breaker.State
	breaker.Record(began, p.Elapsed(), c.blames(err))
	c.watch.opens(p, c, was, breaker.State, err)
	if c.throttle != nil && (err == nil || isFailure(err)) {
		c.throttle.Accepted(p.Elapsed())
	}
	if err != nil && c.FailuresLeak {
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
func (c *caller) hedged(p *sim.Proc, m Call, first *endpoint, until deadline) (checker.Value, error) {
	type result struct {
		try   int
		value checker.Value
		err   error
	}
	results := sim.NewChan[result](2)
	ask := func(to *endpoint, m Call) {
		p.Go("try", func(p *sim.Proc) {
			value, err := c.one(p, m, to, until)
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
		answer, err := sim.Call[Answer](p, to.name, Probe{}, c.probeTimeout)
		to.probed(err == nil)
		if answer.Draining {
			c.drains(p, to)
		}
		p.Sleep(began + c.Probe - p.Elapsed())
	}
}

// drains stops sending requests to a replica that is about to stop. By the time it gets requests again,
// it has probably restarted.
func (c *caller) drains(p *sim.Proc, to *endpoint) {
	if !to.draining {
		to.draining, to.left = true, scenarios.Now(p, "learns that "+to.name+" is draining")
		p.After(2*c.Drain, func(*sim.Proc) { to.draining = false })
	}
}

// every asks all replicas at the same time.
func (c *caller) every(p *sim.Proc, m Call, until deadline) error {
	g := sim.NewGroup[checker.Value](p)
	m.ID = c.rand.Uint64()
	for _, to := range c.pool.endpoints {
		to.outstanding++
		c.watch.sends(p, to)
		m.Try++
		one := m
		g.Go("every", func(p *sim.Proc) (checker.Value, error) { return c.one(p, one, to, until) })
	}
	_, err := g.All()
	return err
}

// blames reports whether a circuit breaker counts an error. A request beyond the rate limit is the
// caller's own fault.
func (c *caller) blames(err error) bool {
	return judge(err) == failed || err == ErrOverloaded || err == ErrLimited && c.LimitsBlamed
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
