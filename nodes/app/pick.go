package app

import (
	"cmp"
	"math"
	"slices"
	"time"

	"github.com/orrery-sim/orrery/nodes/kit"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/sim"
)

// A pool is one caller's view of the replicas of a service: which are healthy, how busy they are and
// how fast they answer. It balances the caller's requests over them.
type pool struct {
	endpoints []*endpoint
	picker
	ejection
	panicBelow float64 // if less than this share is healthy, all replicas are used (Envoy: 0.5); 0: never
	hashBound  float64 // of the algorithm hash

	healthy []*endpoint // the last result of rotation
	mutants

	in        []string // with Kubernetes: the names of the endpoints that exist
	follows   bool     // there is such a list
	newPicker func(all []*endpoint) picker
}

// An endpoint is what a caller knows of one replica.
type endpoint struct {
	name        string
	absent      bool // Kubernetes does not list it
	greeted     bool // there was a TLS handshake
	number      int
	weight      int  // relative capacity
	backup      bool // it gets requests only if no other replica is healthy
	credit      int  // of round robin
	outstanding int  // requests without an answer yet
	inFlight    int  // the same, counted by the checks
	sent        int  // requests so far, counted by the balancer of a former system
	latency     average
	health
	peer peer

	heard, left, out scenarios.Earlier // for the checks: when the last request ended, it began to drain, or was ejected
}

// newPool returns a pool with the algorithm of this name, one of pickers. Weights may be nil: then
// all replicas have the same capacity. No replica is ejected unless the pool gets an ejection.
func newPool(names []string, weights []int, algorithm string, rand *sim.Rand) *pool {
	p := &pool{panicBelow: 0.5, hashBound: hashBound}
	p.newPicker = func(all []*endpoint) picker {
		chosen := pickers[algorithm](all, rand)
		if h, ok := chosen.(*boundedHash); ok {
			h.bound = p.hashBound
		}
		return chosen
	}
	p.add(names)
	for i, weight := range weights[:min(len(weights), len(names))] {
		p.endpoints[i].weight, p.endpoints[i].backup = max(1, weight), weight == 0
	}
	p.picker = p.newPicker(p.endpoints)
	return p
}

// add adds the replicas that the pool does not have yet.
func (p *pool) add(names []string) {
	first := len(p.endpoints)
	for i, name := range names[first:] {
		p.endpoints = append(p.endpoints, &endpoint{name: name, number: first + i, weight: 1})
	}
}

// follow uses only the replicas in a list. It reports whether there are new ones. All that ever existed are
// in names.
func (p *pool) follow(names, in []string) (more bool) {
	if p.follows && slices.Equal(in, p.in) {
		return false
	}
	p.follows = true
	owners, isSharded := p.picker.(shards)
	if p.in, more = in, len(names) > len(p.endpoints); more {
		p.add(names)
		p.picker = p.newPicker(p.endpoints)
	}
	for _, r := range p.endpoints {
		r.absent = !slices.Contains(in, r.name)
	}
	if isSharded {
		p.picker = owners.handOver(p.endpoints)
	}
	return more
}

// choose selects a replica for a request, if possible none of those to avoid, and counts the request
// as outstanding. Only the algorithm hash uses the key. It returns nil if no replica is in the rotation.
func (p *pool) choose(key string, now time.Duration, avoid ...*endpoint) *endpoint {
	in := p.rotation(now)
	if len(avoid) > 0 {
		fresh := slices.DeleteFunc(slices.Clone(in), func(r *endpoint) bool { return slices.Contains(avoid, r) })
		if len(fresh) > 0 {
			in = fresh
		}
	}
	if len(in) == 0 {
		return nil
	}
	r := p.pick(key, now, in)
	r.outstanding++
	return r
}

// done records the result of a request that choose has counted. Rejections are quick, so their latency
// does not count.
func (p *pool) done(r *endpoint, began, now time.Duration, result outcome) {
	r.outstanding--
	if result != rejected {
		r.latency.observe(now-began, now)
	}
	p.judge(p.endpoints, r, now, result)
}

// An outcome is the result of a request, as far as policies care.
type outcome uint8

const (
	answered outcome = iota // also with an error that is the caller's fault, such as an unknown product
	failed                  // an error of the service, or no answer in time
	rejected                // the service was too busy and did nothing
)

// A picker selects a replica for a request. There is at least one to select from, in order of their
// numbers.
type picker interface {
	pick(key string, now time.Duration, in []*endpoint) *endpoint
}

// pickers are the algorithms, by the name they have in the file.
var pickers = map[string]func(all []*endpoint, rand *sim.Rand) picker{
	"round-robin":       func([]*endpoint, *sim.Rand) picker { return roundRobin{} },
	"random":            func(_ []*endpoint, rand *sim.Rand) picker { return random{rand} },
	"least-connections": func([]*endpoint, *sim.Rand) picker { return leastConnections{} },
	"two-choices":       func(_ []*endpoint, rand *sim.Rand) picker { return twoChoices{rand, (*endpoint).load} },
	"peak-ewma":         func(_ []*endpoint, rand *sim.Rand) picker { return twoChoices{rand, (*endpoint).expected} },
	"hash":              func(all []*endpoint, _ *sim.Rand) picker { return newBoundedHash(all) },
	"shard":             func(all []*endpoint, _ *sim.Rand) picker { return shards(all) },
}

// roundRobin is nginx's smooth weighted round robin (since 1.3.1). Every replica gains its weight.
// The one with the most credit is picked, and pays what all have gained. With weights 5, 1 and 1 the
// order is a a b a c a a; with equal weights the replicas take turns.
type roundRobin struct{}

func (roundRobin) pick(_ string, _ time.Duration, in []*endpoint) *endpoint {
	best, total := in[0], 0
	for _, r := range in {
		r.credit += r.weight - r.peer.penalty
		total += r.weight - r.peer.penalty
		r.peer.penalty = max(0, r.peer.penalty-1)
		if r.credit > best.credit {
			best = r
		}
	}
	best.credit -= total
	return best
}

// random picks any replica.
type random struct{ rand *sim.Rand }

func (r random) pick(_ string, _ time.Duration, in []*endpoint) *endpoint {
	return sim.Pick(r.rand, in)
}

// leastConnections picks the replica with the fewest outstanding requests for its weight. If several
// have equally few, they take turns.
type leastConnections struct{ roundRobin }

func (l leastConnections) pick(key string, now time.Duration, in []*endpoint) *endpoint {
	var best []*endpoint
	for _, r := range in {
		if len(best) > 0 {
			c := cmp.Compare(r.outstanding*best[0].weight, best[0].outstanding*r.weight) // exact, unlike quotients
			if c > 0 {
				continue
			}
			if c < 0 {
				best = best[:0]
			}
		}
		best = append(best, r)
	}
	return l.roundRobin.pick(key, now, best)
}

// twoChoices picks the less loaded of two random replicas (Mitzenmacher, "The Power of Two Choices in
// Randomized Load Balancing", IEEE TPDS 12(10), 2001).
type twoChoices struct {
	rand *sim.Rand
	load func(r *endpoint, now time.Duration) float64
}

func (t twoChoices) pick(_ string, now time.Duration, in []*endpoint) *endpoint {
	if len(in) == 1 {
		return in[0]
	}
	i, j := t.rand.IntN(len(in)), t.rand.IntN(len(in)-1)
	if j >= i {
		j++
	}
	if t.load(in[j], now) < t.load(in[i], now) {
		return in[j]
	}
	return in[i]
}

func (r *endpoint) load(time.Duration) float64 { return float64(r.outstanding) / float64(r.weight) }

// expected is the latency that one more request would see (Finagle's PeakEwma): the average, for each
// outstanding request and itself. The average fades, so a slow replica is tried again later.
func (r *endpoint) expected(now time.Duration) float64 {
	const unknown = float64(time.Minute) // it has requests, but has not answered any
	if r.latency.value == 0 && r.outstanding > 0 {
		return unknown + float64(r.outstanding)
	}
	faded := float64(r.latency.value * r.latency.weight(now))
	return float64(faded * float64(r.outstanding+1))
}

// An average is a moving average of latencies, in nanoseconds. A sample above it replaces it at once,
// so callers react to bad news faster than to good news.
type average struct {
	value float64
	at    time.Duration // of the last sample

	halfLife time.Duration // 0 is the default
	smooth   bool          // a sample above it counts like any other
}

func (a *average) observe(sample, now time.Duration) {
	old, first := a.weight(now), a.value == 0
	a.at = now
	a.value = float64(a.value*old) + float64(float64(sample)*(1-old))
	if first || !a.smooth {
		a.value = max(a.value, float64(sample))
	}
}

// weight is how much the average still counts. By default it halves every 7 s, which is close to Finagle's decay
// time of 10 s. Between, it is linear, and so equal on all machines.
func (a *average) weight(now time.Duration) float64 {
	halfLife := cmp.Or(a.halfLife, 7*time.Second)
	age := min(max(now-a.at, 0), 1000*halfLife)
	part := float64(age%halfLife) / float64(halfLife)
	return math.Ldexp(1-float64(part/2), -int(age/halfLife))
}

// boundedHash is consistent hashing with bounded loads (Mirrokni, Thorup and Zadimoghaddam, SODA 2018).
// Requests with the same key go to the same replica, unless it has more than 1.25 times the average
// number of outstanding requests. Then they go to the next one on the ring.
type boundedHash struct {
	all     []*endpoint
	numbers map[string]int
	owners  kit.Placement
	bound   float64
}

const hashBound = 1.25

func newBoundedHash(all []*endpoint) *boundedHash {
	h := &boundedHash{all: all, numbers: map[string]int{}, bound: hashBound}
	var names []string
	for _, r := range all {
		h.numbers[r.name] = r.number
		names = append(names, r.name)
	}
	h.owners = kit.Ring(names, 100)
	return h
}

func (h *boundedHash) pick(key string, _ time.Duration, in []*endpoint) *endpoint {
	total := 1 // with this request
	for _, r := range in {
		total += r.outstanding
	}
	most := int(math.Ceil(float64(h.bound*float64(total)) / float64(len(in))))
	for _, n := range []int{1, len(h.all)} { // most keys are on their first node
		for _, name := range h.owners(key, n) {
			if r := h.all[h.numbers[name]]; r.outstanding < most && slices.Contains(in, r) {
				return r
			}
		}
	}
	panic("app: all replicas have more requests than the average")
}

// shards are replicas that each have a part of the keys. No other replica can answer, healthy or not.
type shards []*endpoint

func (s shards) pick(key string, _ time.Duration, _ []*endpoint) *endpoint {
	return s[kit.Hash(key)%uint64(len(s))]
}

// handOver gives the keys of absent replicas to new ones.
func (s shards) handOver(all []*endpoint) shards {
	s = slices.Clone(s)
	for _, r := range all {
		if i := slices.IndexFunc(s, func(owner *endpoint) bool { return owner.absent }); i >= 0 && !r.absent && !slices.Contains(s, r) {
			s[i] = r
		}
	}
	return s
}
