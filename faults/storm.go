package faults

import (
	"cmp"
	"fmt"
	"math/bits"
	"slices"
	"strings"
	"time"

	"github.com/orrery-sim/orrery/internal/base/suggest"
	"github.com/orrery-sim/orrery/sim"
)

// Storm draws a random schedule of faults from the seed, within a budget.
//
// Each seed uses a random subset of the fault families, because some bugs show only if
// other kinds of faults are absent (Groce, Zhang, Eide, Chen and Regehr, "Swarm Testing",
// ISSTA 2012). Low seeds draw few faults and higher seeds more, so the first seed that
// fails tends to be easy to understand.
type Storm struct {
	Budget   Budget
	Families []string // the names of the families to use; nil uses all that the budget allows
	Roles    []string // the roles that faults can select, besides servers by name; nil uses all roles

	MinFaults, MaxFaults     int           // the number of faults
	MinDuration, MaxDuration time.Duration // how long each fault lasts

	// Dense adds several interrupting faults a second, of 1 ms to MaxDuration, many of them right after a message or a
	// disk operation. Only half of the seeds then have the faults above. See [Plan.AddStorm]; Draw ignores it.
	// If the budget lets all servers be down, the nodes of the listed Roles count as servers too.
	// If Roles are listed, a third of the seeds consists of failovers of the first.
	Dense bool

	// Commands are the commands of an [Operator] that the storm gives if Families is nil.
	Commands []string

	// Deprecated: Use MinFaults and MaxFaults. Values here override them.
	Least, Most int
	// Deprecated: Use MinDuration and MaxDuration. Values here override them.
	Shortest, Longest time.Duration
}

// DefaultStorm has the default of every field except the budget.
var DefaultStorm = Storm{MinFaults: 1, MaxFaults: 12, MinDuration: 200 * time.Millisecond, MaxDuration: 4 * time.Second}

// StormError is an impossible value in a field of a storm.
type StormError struct {
	Field string // its name in YAML: "faults", "budget.down"
	Text  string
}

// Error returns the text, without the field.
func (e *StormError) Error() string { return e.Text }

// String renders "1 to 12 faults of 200ms to 4s each, within down minority, loss 20%".
func (s *Storm) String() string {
	s = s.current()
	if s.Dense {
		return fmt.Sprintf("dense: several faults a second, of up to %s each, within %v", durationText(s.MaxDuration), &s.Budget)
	}
	return fmt.Sprintf("%d to %d faults of %s to %s each, within %v",
		s.MinFaults, s.MaxFaults, durationText(s.MinDuration), durationText(s.MaxDuration), &s.Budget)
}

// maxFaults bounds the number of faults in a storm.
const maxFaults = 1000

// Check returns a [StormError] for each value that is impossible in the cluster. The
// storm's faults end at the given time of the run.
func (s *Storm) Check(c Cluster, end time.Duration) []error {
	s = s.current()
	var errs []error
	fail := func(field, format string, args ...any) {
		errs = append(errs, &StormError{field, fmt.Sprintf(format, args...)})
	}
	if s.MinFaults < 1 || s.MaxFaults < s.MinFaults || s.MaxFaults > maxFaults {
		fail("faults", "%d to %d faults, expected a range from 1 to at most %d", s.MinFaults, s.MaxFaults, maxFaults)
	}
	if s.MinDuration < time.Millisecond || s.MaxDuration < s.MinDuration || s.MaxDuration > longest {
		fail("for", "%v to %v, expected a range of durations from 1ms", s.MinDuration, s.MaxDuration)
	} else if end > 0 && s.MinDuration >= end {
		fail("for", "faults last at least %v, but the run is only %v long", s.MinDuration, end)
	}
	s.Budget.check(len(c.Servers()), fail)
	s.checkDisks(c, fail)
	for i, role := range s.Roles {
		if !slices.Contains(c.Roles(), role) {
			fail(fmt.Sprintf("roles.%d", i), "unknown role %q%s", role, suggest.Hint(role, c.Roles()))
		}
	}
	var commands []string
	if o, ok := c.(Operator); ok {
		commands = o.Commands()
	}
	for _, name := range s.Commands {
		if !slices.Contains(commands, name) {
			fail("dense", "unknown command %q%s", name, suggest.Hint(name, commands))
		}
	}
	known := FamilyNames()
	for i, name := range s.Families {
		field := fmt.Sprintf("families.%d", i)
		switch {
		case !slices.Contains(known, name):
			fail(field, "unknown family %q%s", name, cmp.Or(suggest.Hint(name, known), ", expected one of "+strings.Join(known, ", ")))
		case slices.Contains(s.Families[:i], name):
			fail(field, "family %q is listed twice", name)
		}
	}
	if len(errs) == 0 {
		s.checkFamilies(c, fail)
	}
	return errs
}

// checkFamilies reports families of which the budget or the cluster allows no fault.
func (s *Storm) checkFamilies(c Cluster, fail func(field, format string, args ...any)) {
	d := s.drawer(c, 0)
	for i, name := range s.Families {
		if f := familyNamed(name); len(d.variants(f)) == 0 {
			fail(fmt.Sprintf("families.%d", i), "the budget or the cluster allows no fault of family %s (budget: %s)", name, cmp.Or(f.Needs, "nothing"))
		}
	}
	if len(d.families()) == 0 {
		fail("budget", "the budget allows no fault")
	}
}

// drawer draws the faults of one storm.
type drawer struct {
	*Storm
	cluster Cluster
	world   *sim.World
	servers []string
	clients []string
	roles   []string
	rand    *sim.Rand
	end     time.Duration // of the storm
	drawn   []drawnFault

	// Of the fault that is being drawn.
	previous *drawnFault // an earlier fault that it follows closely, or nil
	hit      []string    // the servers that it selects by name
}

// drawnFault is a fault of the storm and the part of the budget that it uses.
type drawnFault struct {
	fault      Fault
	uses       usage
	hit        []string
	begin, end time.Duration // from the first to the last repetition
}

func (s *Storm) drawer(c Cluster, end time.Duration) *drawer {
	w := c.World()
	d := &drawer{Storm: s.current(), cluster: c, world: w, servers: c.Servers(), roles: s.Roles, rand: w.Rand("storm", ""), end: end}
	if d.roles == nil {
		d.roles = c.Roles()
	}
	for _, n := range w.Nodes() {
		if n.Client() {
			d.clients = append(d.clients, n.Name())
		}
	}
	return d
}

// Draw returns the storm of the world's seed, in the order in which its faults begin. All
// of them end by the given time of the run.
//
// The schedule depends only on the storm, the seed, that time, the names of servers, clients
// and roles, and what the servers have done so far: if the cluster has run for a second, the
// storm has no fault that would have had no effect on them. It has at least one fault if Check
// finds no error, and fewer than intended if the budget is too small for them.
func (s *Storm) Draw(c Cluster, end time.Duration) Schedule {
	d := s.drawer(c, end)
	families := d.someFamilies()
	for range d.size() {
		d.add(families, 10)
	}
	if len(d.drawn) == 0 { // these families have nothing that the system would notice
		d.add(d.families(), 100)
	}
	slices.SortStableFunc(d.drawn, func(a, b drawnFault) int { return int(a.begin/time.Millisecond - b.begin/time.Millisecond) })
	var schedule Schedule
	for i := range d.drawn {
		schedule = append(schedule, d.drawn[i].fault)
	}
	return schedule
}

// add draws one fault, if one fits in a number of tries.
func (d *drawer) add(families []*Family, tries int) {
	for range tries {
		if d.try(families) {
			return
		}
	}
}

// size draws the number of faults. Its upper bound grows with the binary length of the
// seed: seed 1 draws few, and all seeds from 32 on draw up to MaxFaults.
func (d *drawer) size() int {
	const digits = 6
	length := min(bits.Len64(d.world.Seed()), digits)
	most := d.MinFaults + (d.MaxFaults-d.MinFaults)*length/digits
	return d.MinFaults + d.rand.IntN(most-d.MinFaults+1)
}

// families returns the families of which the budget and the cluster allow some fault.
func (d *drawer) families() []*Family {
	var list []*Family
	for i := range Families {
		f := &Families[i]
		if (d.Families == nil || slices.Contains(d.Families, f.Name)) && len(d.variants(f)) > 0 {
			list = append(list, f)
		}
	}
	return list
}

// someFamilies draws the number of families first, then which. Small subsets are therefore
// as likely as large ones.
func (d *drawer) someFamilies() []*Family {
	list := d.families()
	d.rand.Shuffle(len(list), func(i, j int) { list[i], list[j] = list[j], list[i] })
	return list[:1+d.rand.IntN(len(list))]
}

// variants returns the variants of a family that the budget and the cluster allow.
func (d *drawer) variants(f *Family) []*variant {
	var list []*variant
	for i := range f.variants {
		if v := &f.variants[i]; v.allowed(d) {
			list = append(list, v)
		}
	}
	return list
}

// try draws one fault and adds it if it fits into the budget.
//
// Two thirds of the faults follow an earlier one closely, and often hit the same servers: a
// system that is still recovering is more likely to fail.
func (d *drawer) try(families []*Family) bool {
	d.previous, d.hit = nil, nil
	const chance = 2. / 3
	if len(d.drawn) > 0 && d.rand.Bool(chance) {
		d.previous = &d.drawn[d.rand.IntN(len(d.drawn))]
	}
	variant := sim.Pick(d.rand, d.variants(sim.Pick(d.rand, families)))
	step, uses := variant.draw(d)
	duration := d.duration(d.end)
	if !d.mayAffect(step, duration) {
		return false
	}
	f := drawnFault{fault: Fault{Step: step}, uses: uses, hit: d.hit}
	total := d.repeat(&f.fault.When, duration)
	f.begin = d.begin(d.end - total)
	f.fault.At, f.end = f.begin, f.begin+total
	if isInstant(step) {
		f.end -= duration
	} else {
		f.fault.For = duration
	}
	if !d.fits(&f) {
		return false
	}
	d.drawn = append(d.drawn, f)
	return true
}

// hasRun reports whether the world has run long enough to show what the system does.
func (d *drawer) hasRun() bool { return d.world.Now() >= time.Second }

// mayAffect reports whether each action of a step will probably affect the servers that it selects, as far
// as the world shows: they did something often enough to do it again during the action.
func (d *drawer) mayAffect(s Step, duration time.Duration) bool {
	if !d.hasRun() {
		return true
	}
	for _, a := range actions(s) {
		u := lookup(a.Name).affects
		if !u.isOptional() {
			continue
		}
		for _, t := range slices.Concat(a.Target.Groups...) {
			const times = 3
			if time.Duration(u.most(d.world, d.selectable(t)))*duration < times*d.world.Now() {
				return false
			}
		}
	}
	return true
}

// selectable returns the servers that a term can select.
func (d *drawer) selectable(t Term) []string {
	name := strings.TrimSuffix(t.Name, "&"+active)
	switch {
	case slices.Contains(d.roles, name):
		return d.cluster.Role(name)
	case slices.Contains(d.servers, name):
		return []string{name}
	}
	return d.servers
}

// begin draws when a fault begins: up to 2 s after the previous fault began or, twice as
// likely, ended.
func (d *drawer) begin(latest time.Duration) time.Duration {
	t := d.rand.Duration(0, latest)
	if d.previous != nil {
		const soon, halvings = 2 * time.Second, 5
		t = sim.Pick(d.rand, []time.Duration{d.previous.begin, d.previous.end, d.previous.end}) + d.rand.Duration(0, soon>>d.rand.IntN(halvings))
	}
	return min(t, latest).Truncate(time.Millisecond)
}

// repeat draws whether a fault repeats, if the storm is long enough for it. It returns the
// time from the first beginning to the last end.
//
// The budget counts a repeated fault as one long fault. The pauses leave time to recover,
// since the next repetition can hit other servers.
func (d *drawer) repeat(w *When, duration time.Duration) time.Duration {
	const chance, most = 0.25, 5
	if !d.rand.Bool(chance) {
		return duration
	}
	every := duration + d.Budget.Recover + d.duration(d.MaxDuration)
	for n := 2 + d.rand.IntN(most-1); n > 1; n-- {
		if total := time.Duration(n-1)*every + duration; total <= d.end {
			w.Every, w.Times = every, n
			return total
		}
	}
	return duration
}

// duration draws how long a fault lasts. Short faults are as likely as long ones: the upper
// bound is MaxDuration, its half, its quarter or its eighth.
func (d *drawer) duration(limit time.Duration) time.Duration {
	const halvings = 4
	bound := max(min(d.MaxDuration, limit)>>d.rand.IntN(halvings), d.MinDuration)
	return max(d.rand.Duration(d.MinDuration, bound).Truncate(time.Millisecond), time.Millisecond)
}

// fits reports whether the fault and those drawn before stay within the budget at every
// instant. Only two kinds of instants matter: the beginning of each fault, when usage grows,
// and the end of the recovery from each power loss, when the budget shrinks.
func (d *drawer) fits(f *drawnFault) bool {
	all := append(slices.Clone(d.drawn), *f)
	var instants []time.Duration
	for i := range all {
		instants = append(instants, all[i].begin)
		if all[i].uses.powerLoss {
			instants = append(instants, all[i].recovered(d.Budget.Recover)...)
		}
	}
	return !slices.ContainsFunc(instants, func(t time.Duration) bool {
		var sum usage
		for i := range all {
			uses := all[i].at(t, d.Budget.Recover)
			sum.add(&uses)
		}
		return !d.Budget.allows(&sum, len(d.servers))
	})
}

// recovered returns the instant after the servers have recovered, for each repetition.
func (f *drawnFault) recovered(recovery time.Duration) []time.Duration {
	var list []time.Duration
	for i := range max(f.fault.Times, 1) {
		list = append(list, f.begin+time.Duration(i)*f.fault.Every+f.fault.For+recovery+1)
	}
	return list
}

// at returns what the fault uses at an instant. It returns the same between two repetitions as
// during them, except that a power loss has ended.
func (f *drawnFault) at(t, recovery time.Duration) usage {
	uses := usage{damage: f.uses.damage} // it counts for the whole run
	switch {
	case t < f.begin:
	case t <= f.end:
		uses = f.uses
		if f.fault.Every > 0 && (t-f.begin)%f.fault.Every > f.fault.For+recovery {
			uses.powerLoss = false
		}
	case t <= f.end+recovery:
		uses.out, uses.powerLoss = f.uses.out, f.uses.powerLoss
	}
	return uses
}
