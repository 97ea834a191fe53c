package faults

import (
	"cmp"
	"math/bits"
	"slices"
	"time"

	"github.com/orrery-sim/orrery/sim"
)

// denseStorm draws faults while the run goes on. So it can aim them at moments, and draws none without a target.
//
// It adds no events of its own, and its faults name their nodes. A run that gets the same faults before it
// starts therefore has the same events.
type denseStorm struct {
	*drawer
	plan  *Plan
	known map[string]bool // the nodes that existed at the start: a saved run can name only these

	allowed  []*interruption // by the budget and the families
	misses   int             // draws in a row that found nothing to affect
	requests []string        // names of the calls between servers so far

	// The seed draws these once.
	interruptions []*interruption
	rate          float64       // faults per second
	aimed         float64       // the share of them that follows a moment
	brief         float64       // the share of them that lasts less than a tenth of longest
	longest       time.Duration // of an interruption
	patience      int           // interruptions in a row without a successful operation, before the storm rests
	background    []*Family     // of the sparse storm underneath
	companions    []companion
	mishaps       []*interruption // in a seed of maintenance
	inTurn        bool            // an interruption begins only after the last has ended

	aim
	failovers
	agenda []appointment // sorted by time

	// A system that never recovers has no new data to lose, so there are times without new interruptions.
	hasServed  bool          // without any recorded operation, the storm cannot see a recovery
	unanswered int           // interruptions since the last successful operation
	restUntil  time.Duration // or until an operation succeeds
	quietUntil time.Duration // so that a planned series of faults can unfold
}

// appointment is something that the storm does after the first event from a time on.
type appointment struct {
	at time.Duration
	do func()
}

// AddStorm starts a dense storm that ends at a time of the run. [Storm.Check] must have accepted it.
func (p *Plan) AddStorm(s *Storm, end time.Duration) {
	s = s.current()
	now := p.world.Now()
	if !s.Dense || end <= now {
		panic("faults: AddStorm needs a dense storm that ends in the future")
	}
	d := &denseStorm{drawer: s.drawer(p.cluster, end), plan: p, known: map[string]bool{}}
	d.rand = p.world.Rand("dense storm", now.String())
	if earlier := p.watch().storm; earlier != nil {
		d.drawn = earlier.drawn // damage and recovery still count
	}
	for _, n := range p.world.Nodes() {
		d.known[n.Name()] = true
	}
	d.addRoleNodes()
	d.drawCharacter()
	if len(s.Roles) > 0 && p.world.Rand("failover storm", now.String()).Bool(1./3) {
		d.drawFailovers()
	} else if d.mayMaintain() && p.world.Rand("maintenance storm", now.String()).Bool(1./3) {
		d.drawMaintenance()
	} else if p.world.Rand("compound storm", now.String()).Bool(0.5) {
		d.drawCompound()
	}
	p.watch().storm = d
	d.interruptLater()
	if d.isFailover() || d.isMaintenance() {
		return
	}
	if len(d.interruptions) == 0 || d.rand.Bool(0.5) {
		d.planBackground()
	}
	if d.usesFamily("client") && d.rand.Bool(0.5) {
		d.appoint(now+d.rand.Duration((end-now)/16, (end-now)/4), d.pinClients)
	}
}

// Drawn returns the faults that dense storms have drawn so far. In place of the storms, they give the same run.
func (p *Plan) Drawn() Schedule {
	return slices.SortedStableFunc(slices.Values(p.drawn), func(a, b Fault) int { return cmp.Compare(a.At, b.At) })
}

// addRoleNodes treats the nodes of the listed roles as servers, such as the database behind a cache. That needs a
// budget without a limit on servers that are down: a minority of more nodes could be a majority of the servers.
func (d *denseStorm) addRoleNodes() {
	if d.Budget.Down != AllServers {
		return
	}
	for _, role := range d.Roles {
		for _, name := range d.cluster.Role(role) {
			if !slices.Contains(d.servers, name) && !slices.Contains(d.clients, name) {
				d.servers = append(slices.Clip(d.servers), name)
			}
		}
	}
}

// drawCharacter draws what distinguishes the storms of different seeds.
func (d *denseStorm) drawCharacter() {
	d.allowed = d.allowedOf(interruptions)
	for n := sim.Pick(d.rand, []int{2, 4, 12}); n > 0 && len(d.allowed) > 0; n-- {
		d.interruptions = append(d.interruptions, sim.Pick(d.rand, d.allowed))
	}
	d.rate = sim.Pick(d.rand, []float64{2, 4, 8})
	d.aimed = sim.Pick(d.rand, []float64{0.4, 0.8})
	d.brief = sim.Pick(d.rand, []float64{0.3, 0.6, 0.9})
	d.longest = d.MaxDuration >> d.rand.IntN(2)
	d.patience = sim.Pick(d.rand, []int{2, 4, maxFaults})
	if now := d.world.Now(); d.rand.Bool(0.75) { // the other seeds also disturb the first start
		d.restUntil = now + (d.end-now)/8
	}
	d.aim = aim{salt: d.rand.Uint64(), oneIn: sim.Pick(d.rand, []uint64{1, 3, 8}), last: map[uint64]time.Duration{}}
}

func (d *denseStorm) allowedOf(kinds []interruption) (allowed []*interruption) {
	for i := range kinds {
		if x := &kinds[i]; d.usesFamily(x.family) && x.allowed(d.drawer) {
			allowed = append(allowed, x)
		}
	}
	return allowed
}

func (s *Storm) usesFamily(name string) bool {
	return s.Families == nil || slices.Contains(s.Families, name)
}

func (d *denseStorm) appoint(at time.Duration, do func()) {
	i := len(d.agenda)
	for i > 0 && d.agenda[i-1].at > at {
		i--
	}
	d.agenda = slices.Insert(d.agenda, i, appointment{at, do})
}

// served notes that an operation of a client has succeeded.
func (d *denseStorm) served() { d.hasServed, d.unanswered, d.restUntil = true, 0, 0 }

func (d *denseStorm) afterEvent() {
	for now := d.world.Now(); len(d.agenda) > 0 && d.agenda[0].at <= now && now < d.end; {
		do := d.agenda[0].do
		d.agenda = d.agenda[1:]
		do()
	}
}

// interruptLater plans the next interruption at a random time.
func (d *denseStorm) interruptLater() {
	if len(d.interruptions) == 0 {
		return
	}
	mean := time.Duration(float64(time.Second) / float64(d.rate*(1-d.aimed)))
	d.appoint(d.world.Now()+d.rand.Duration(1, 2*mean), func() {
		d.interrupt(occurrence{node: d.victim()}, When{At: d.soon(d.logUniform(time.Microsecond, longestLag))})
		d.interruptLater()
	})
}

// longestLag is the longest time from drawing a fault to its beginning.
const longestLag = 50 * time.Millisecond

// victim draws a server: half of the time one with a role.
func (d *denseStorm) victim() string {
	if len(d.roles) > 0 && d.rand.Bool(0.5) {
		if names := d.cluster.Role(sim.Pick(d.rand, d.roles)); len(names) > 0 {
			return sim.Pick(d.rand, names)
		}
	}
	return sim.Pick(d.rand, d.servers)
}

// interrupt adds one of the seed's interruptions around a node, if one has a target and fits the budget.
func (d *denseStorm) interrupt(o occurrence, when When) {
	if d.world.Now() < max(d.quietUntil, d.restUntil) || !slices.Contains(d.servers, o.node) || !d.world.Lookup(o.node).Up() {
		return
	}
	if d.isFailover() {
		d.depose(o, when)
		return
	}
	if d.inTurn && len(d.roles) > 0 { // there are few turns, so most go to the server with the first role
		if names := d.cluster.Role(d.roles[0]); len(names) > 0 && !slices.Contains(names, o.node) && d.rand.Bool(0.8) {
			return
		}
	}
	d.strike(o, when, d.interruptions)
}

// strike adds an interruption of one of some kinds, even while the storm rests.
func (d *denseStorm) strike(o occurrence, when When, kinds []*interruption) {
	const tries = 3
	for range tries {
		x := sim.Pick(d.rand, kinds)
		step, uses := x.draw(d, o)
		if step == nil {
			d.miss()
			continue
		}
		d.misses = 0
		when.For = d.logUniform(d.longest/10, d.longest)
		if x.shortest == timeout {
			when.For = d.rand.Duration(d.longest/4, d.longest)
		} else if d.rand.Bool(d.brief) {
			when.For = d.logUniform(min(x.shortest, d.longest/10), d.longest/10)
		}
		if d.inject(Fault{When: when, Step: step}, uses) {
			f := d.drawn[len(d.drawn)-1].fault
			d.accompany(o, f, x)
			if x.sequel != nil {
				d.appoint(d.world.Now(), func() { x.sequel(d, o, f) })
			}
			if d.unanswered++; d.unanswered >= d.patience && d.hasServed {
				d.restUntil = d.world.Now() + d.MaxDuration
			}
			return
		}
	}
}

// miss replaces a kind of interruption if the seed has only kinds without a target, such as disk faults without a disk.
func (d *denseStorm) miss() {
	const most = 9
	if d.misses++; d.misses >= most {
		d.interruptions[0] = sim.Pick(d.rand, d.allowed)
	}
}

// logUniform draws a duration of which each order of magnitude is about equally likely.
func (d *denseStorm) logUniform(least, most time.Duration) time.Duration {
	bound := most >> d.rand.IntN(max(bits.Len64(uint64(most/least))-1, 1))
	return d.rand.Duration(bound/2, bound)
}

// soon returns a beginning after a lag. It avoids the times of other faults, and whole milliseconds, which scenarios
// and checks use: events with equal times could have another order in a saved run.
func (d *denseStorm) soon(lag time.Duration) time.Duration {
	at := (d.world.Now() + lag).Truncate(time.Microsecond) + time.Microsecond
	for at%time.Millisecond == 0 || slices.ContainsFunc(d.plan.timers, func(t *timer) bool { return t.due == at }) {
		at += time.Microsecond
	}
	return at
}

// inject schedules a fault, shortened to the end of the storm. It reports whether time and budget allowed it.
func (d *denseStorm) inject(f Fault, uses usage) bool {
	if f.After.isZero() && d.world.Current() != 0 {
		panic("faults: a timed fault is drawn within an event, so it would have another cause in a saved run")
	}
	if f.For = min(max(f.For, time.Millisecond), d.end-f.At).Truncate(time.Millisecond); f.For <= 0 {
		return false
	}
	if isInstant(f.Step) {
		f.For = 0
	}
	d.drawn = slices.DeleteFunc(d.drawn, func(old drawnFault) bool {
		return old.end+d.Budget.Recover < d.world.Now() && old.uses.damage.size() == 0
	})
	drawn := drawnFault{fault: f, uses: uses, begin: f.At, end: f.At + f.For}
	if !d.fits(&drawn) {
		return false
	}
	d.drawn = append(d.drawn, drawn)
	d.plan.drawn = append(d.plan.drawn, f)
	d.plan.schedule(f)
	return true
}

// planBackground plans the faults of a sparse storm, for what does not interrupt: clocks, packet loss, slowness.
func (d *denseStorm) planBackground() {
	d.background = d.someFamilies()
	for range d.MinFaults + d.rand.IntN(d.MaxFaults-d.MinFaults+1) {
		d.appoint(d.rand.Duration(d.world.Now(), d.end), d.addBackground)
	}
}

func (d *denseStorm) addBackground() {
	const tries = 5
	for range tries {
		variants := d.variants(sim.Pick(d.rand, d.background))
		if len(variants) == 0 {
			continue
		}
		d.hit = nil
		step, uses := sim.Pick(d.rand, variants).draw(d.drawer)
		when := When{At: d.soon(0), For: d.duration(d.end)}
		if step = d.withNames(step); step != nil && d.inject(Fault{When: when, Step: step}, uses) {
			return
		}
	}
}

// withNames returns a step of a family with the nodes that it selects now, or nil if it finds no running ones.
func (d *denseStorm) withNames(step Step) Step {
	switch s := step.(type) {
	case Action:
		found, err := newResolver(d.cluster, d.rand).resolve(s)
		isGone := func(name string) bool { return !d.known[name] || !d.world.Lookup(name).Up() }
		if err == nil && !slices.ContainsFunc(slices.Concat(found.groups...), isGone) {
			return found.action
		}
	case Timed:
		if s.Step = d.withNames(s.Step); s.Step != nil {
			return s
		}
	case Parallel:
		for i := range s {
			if s[i] = d.withNames(s[i]); s[i] == nil {
				return nil
			}
		}
		return s
	}
	return nil
}

// pinClients lets some clients stay with one server until the storm ends. Clients that follow the leader never see
// what a deposed leader answers. Their calls to other servers fail at once, and one client always stays free.
func (d *denseStorm) pinClients() {
	if len(d.clients) < 2 {
		return
	}
	for _, client := range d.shuffled(d.clients)[:1+d.rand.IntN(len(d.clients)-1)] {
		used := slices.DeleteFunc(slices.Clone(d.servers), func(server string) bool { return !d.hasSent(client, server) })
		if len(used) > 1 {
			others := named(d.serversExcept(sim.Pick(d.rand, used)))
			step := act("lookup-failure", between(word(client), "->", others))
			d.inject(Fault{When: When{At: d.soon(0), For: d.end}, Step: step}, usage{})
		}
	}
}

func (d *denseStorm) hasSent(from, to string) bool {
	return d.world.Lookup(to).Heard(d.world.Lookup(from)).Count > 0
}

func (d *denseStorm) serversExcept(names ...string) []string {
	return slices.DeleteFunc(slices.Clone(d.servers), func(name string) bool { return slices.Contains(names, name) })
}
