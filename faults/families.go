package faults

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/orrery-sim/orrery/sim"
)

// Family is a group of related faults. The storm of each seed uses some of the families.
type Family struct {
	Name  string
	Doc   string // what breaks, in a line
	Needs string // the fields of a budget that allow it; empty if it needs none

	variants []variant
}

// variant is one way to break something.
type variant struct {
	allowed func(d *drawer) bool
	draw    func(d *drawer) (Step, usage)
}

// Families lists every family that a storm can use. The order and number of variants
// decide what a seed draws: a variant that is listed twice is twice as likely.
var Families = []Family{
	{"partition", "network partitions: full, partial, or in one direction only", "down", []variant{
		{mayIsolate, func(d *drawer) (Step, usage) { return act("isolate", on(d.pickActive(1))), oneOut }},
		{mayDisconnect, drawPartition},
		{mayDisconnect, drawPartition},
		{mayDisconnect, func(d *drawer) (Step, usage) { return act("cut", d.link()), oneOut }},
		{mayDisconnect, func(d *drawer) (Step, usage) { return act("cut", between(word(rest), "->", d.pickActive(1))), oneOut }},
		{mayDisconnect, func(d *drawer) (Step, usage) { return act("cut", between(d.pickActive(1), "->", word(rest))), oneOut }},
		{mayBridge, drawBridge},
		{mayRing, drawRing},
	}},
	{"link", "packet loss, duplicates, reordering, corruption, latency, or low bandwidth", "loss, delay or bandwidth", []variant{
		{mayLosePackets, drawLoss("loss")},
		{mayLosePackets, drawLoss("duplicate")},
		{mayLosePackets, drawLoss("reorder")},
		{mayLosePackets, drawLoss("corrupt")},
		{mayDelay, drawDelay("delay")},
		{mayDelay, drawDelay("jitter")},
		{mayThrottle, drawBandwidth},
	}},
	{"client", "partitions between clients and servers", "", []variant{
		{hasClients, func(d *drawer) (Step, usage) {
			return act("cut", between(word(all), "->", d.someClients())), usage{clients: 1}
		}},
		{hasClients, func(d *drawer) (Step, usage) {
			return act("cut", between(d.someClients(), "->", word(all))), usage{clients: 1}
		}},
		{hasClients, func(d *drawer) (Step, usage) {
			return act("hold", between(word(all), "->", d.someClients())), usage{clients: 1}
		}},
	}},
	{"crash", "server crashes and restarts", "down", []variant{
		{mayTakeDown, drawOutage("crash")},
		{mayTakeDown, drawOutage("crash")},
		{mayTakeDown, drawOutage("crash")},
		{mayTakeDown, drawOutage("kill")},
		{mayTakeDown, drawOutage("terminate")},
		{mayTakeDown, drawOutage("restart")},
	}},
	{"power", "power loss on several servers at the same instant", "power-loss", []variant{{mayLosePower, drawPowerLoss}}},
	{"pause", "frozen servers or links, which then continue with everything that piled up", "down", []variant{
		{mayTakeDown, drawOutage("pause")},
		{mayTakeDown, func(d *drawer) (Step, usage) {
			servers := d.pickActive(d.number(d.maxDown()))
			return act("clog", on(servers)), usage{out: d.serversOf(servers)}
		}},
		{mayDisconnect, func(d *drawer) (Step, usage) { return act("hold", d.link()), oneOut }},
	}},
	{"slow", "gray failures: slow processors and slow disks", "slow", []variant{
		{maySlow, func(d *drawer) (Step, usage) {
			by := d.factor()
			return act("slow", on(d.pickActive(d.number(len(d.servers)))), by), usage{slowCPU: by.N}
		}},
		{maySlow, func(d *drawer) (Step, usage) {
			by := d.factor()
			return act("disk slow", on(d.pickActive(d.number(len(d.servers)))), by), usage{slowDisk: by.N}
		}},
	}},
	{"clock", "clock skew and clock drift", "clock-drift or clock-jump", []variant{
		{func(d *drawer) bool { return d.Budget.Drift.N > 0 }, drawDrift},
		{mayJump, drawJump("clock jump")},
		{mayJump, drawJump("clock strobe", Amount{Time, int64(10 * time.Millisecond)})},
	}},
	{"disk", "full disks and disk errors, half of the time followed by a power loss", "disk", []variant{
		{mayFailDisks, drawDiskFault("disk full", false)},
		{mayFailDisksAndTakeDown, drawBootFault("disk read-error", "restart")},
		{mayFailDisks, drawDiskFault("disk write-error", true)},
		{mayFailDisks, drawDiskFault("disk sync-error", true)},
		{mayFailDisks, drawDiskFault("disk sync-error", true)},
		{mayFailDisksAndTakeDown, drawBootFault("disk torn-write", "power-loss")},
	}},
	{"damage", "lost disks, bit rot, and syncs that are not durable", "damage", []variant{
		{mayDamageDisks, drawDamage("wipe")},
		{mayDamageDisks, drawDamage("disk bit-rot", Amount{Count, 1})},
		{mayDamageDisks, drawDamage("disk sync-lies")},
	}},
	{"operator", "commands of operators, such as add-member; only if the storm lists this family, or a dense storm's settings allow them", "", []variant{
		{mayCommand, drawCommand},
	}},
}

// FamilyNames returns the names of all families.
func FamilyNames() []string {
	var names []string
	for i := range Families {
		names = append(names, Families[i].Name)
	}
	return names
}

func familyNamed(name string) *Family {
	for i := range Families {
		if Families[i].Name == name {
			return &Families[i]
		}
	}
	panic(fmt.Sprintf("faults: there is no family %q", name)) // Storm.Check rejects unknown names
}

// commands returns all commands only if the storm lists the family, since not every system survives them in any order.
func (d *drawer) commands() []string {
	if o, ok := d.cluster.(Operator); ok && slices.Contains(d.Storm.Families, "operator") {
		return o.Commands()
	}
	return d.Commands
}

func mayCommand(d *drawer) bool { return len(d.commands()) > 0 }

func drawCommand(d *drawer) (Step, usage) {
	a := act("do", on(d.pickActive(1)))
	a.Word = sim.Pick(d.rand, d.commands())
	return a, usage{}
}

// Helpers to write actions and their targets.

func act(name string, target Target, amounts ...Amount) Action {
	return Action{Name: name, Amounts: amounts, Target: target}
}

func on(nodes Selection) Target { return Target{Groups: []Selection{nodes}} }

func between(a Selection, sep string, b Selection) Target {
	return Target{Groups: []Selection{a, b}, Sep: sep}
}

func word(name string) Selection { return Selection{{Name: name}} }

// oneOut is the usage of a fault that makes one server unavailable. Which one is not
// known before the run.
var oneOut = usage{out: serverSet{unknown: 1}}

// serversOf is what a selection by pick can hit at most.
func (d *drawer) serversOf(s Selection) serverSet {
	var set serverSet
	for _, t := range s {
		if t.Name == active && !t.isDrawn() {
			set.names = append(set.names, d.servers...)
		} else if t.isDrawn() {
			set.unknown += t.Random
		} else {
			set.names = append(set.names, strings.TrimSuffix(t.Name, "&"+active))
		}
	}
	return set
}

// some picks between 1 and limit servers. Few are more likely than many, except that all
// servers are picked a quarter of the time, if the limit allows it.
func (d *drawer) some(limit int) Selection {
	return d.pick(d.number(limit))
}

// number draws how many servers a fault hits.
func (d *drawer) number(limit int) int {
	limit = min(limit, len(d.servers))
	n := 1
	if limit == len(d.servers) && d.rand.Bool(0.25) {
		return limit
	}
	for n < limit && d.rand.Bool(0.5) {
		n++
	}
	return n
}

// pickActive selects n servers, or those of them that the fault can affect when it begins.
func (d *drawer) pickActive(n int) Selection {
	if n < len(d.servers) && d.rand.Bool(0.5) {
		return Selection{{Random: n, Name: active}}
	}
	return d.activeOf(d.pick(n))
}

// activeOf selects those of the servers that the fault can affect when it begins.
func (d *drawer) activeOf(servers Selection) Selection {
	if len(servers) == len(d.servers) {
		return word(active)
	}
	list := slices.Clone(servers)
	for i := range list {
		list[i].Name += "&" + active
	}
	return list
}

// pick selects n servers. Half of the time one of them is selected by its role, unless
// all servers are picked.
func (d *drawer) pick(n int) Selection {
	var picked Selection
	if len(d.roles) > 0 && n < len(d.servers) && d.rand.Bool(0.5) {
		picked = append(picked, Term{Random: 1, Name: sim.Pick(d.rand, d.roles)}) // several servers can have the role
	}
	return append(picked, named(d.pickNamed(n-len(picked)))...)
}

// pickNamed draws n servers by name. Half of the time it prefers the servers that the
// previous fault hit.
func (d *drawer) pickNamed(n int) []string {
	names := d.shuffled(d.servers)
	if d.previous != nil && d.rand.Bool(0.5) {
		slices.SortStableFunc(names, func(a, b string) int { return d.wasHit(b) - d.wasHit(a) })
	}
	d.hit = append(d.hit, names[:n]...)
	return names[:n]
}

func (d *drawer) shuffled(names []string) []string {
	list := make([]string, len(names))
	for i, j := range d.rand.Perm(len(names)) {
		list[i] = names[j]
	}
	return list
}

// wasHit is 1 for servers that the previous fault hit.
func (d *drawer) wasHit(name string) int {
	if slices.Contains(d.previous.hit, name) {
		return 1
	}
	return 0
}

// link draws a link between two servers, in one direction or both.
func (d *drawer) link() Target {
	arrow := "->"
	if d.rand.Bool(1. / 3) {
		arrow = "<->"
	}
	a, b := d.pickActive(1), Selection{{Random: 1, Name: active}}
	if d.rand.Bool(0.5) {
		return between(a, arrow, b)
	}
	return between(b, arrow, a)
}

// links draws the links that a fault degrades: all, those of one server, or a single one.
func (d *drawer) links() Target {
	switch n := d.rand.IntN(4); {
	case n == 0 && len(d.servers) > 1 && d.serversTalk():
		return d.link()
	case n == 1:
		return on(d.pickActive(1))
	}
	return on(word(active))
}

// maxDown is how many servers may be unavailable.
func (d *drawer) maxDown() int { return d.Budget.Down.Of(len(d.servers)) }

func mayTakeDown(d *drawer) bool { return d.maxDown() > 0 }

func mayIsolate(d *drawer) bool { return d.maxDown() > 0 && len(d.servers) >= 2 }

func mayDisconnect(d *drawer) bool { return mayIsolate(d) && d.serversTalk() }

// serversTalk reports whether servers send each other messages, as far as the world shows.
func (d *drawer) serversTalk() bool {
	return !d.hasRun() || slices.ContainsFunc(d.servers, func(a string) bool {
		return slices.ContainsFunc(d.servers, func(b string) bool {
			return a != b && d.world.Lookup(a).Heard(d.world.Lookup(b)).Count > 0
		})
	})
}

func drawPartition(d *drawer) (Step, usage) {
	minority := d.pickActive(1 + d.rand.IntN(min(d.maxDown(), len(d.servers)/2)))
	return act("partition", between(minority, "|", word(rest))), usage{out: d.serversOf(minority)}
}

// bridgeOut is how many servers a bridge disconnects: the smaller half of the others.
func bridgeOut(servers int) int { return (servers - 1) / 2 }

func mayBridge(d *drawer) bool {
	return len(d.servers) >= 3 && bridgeOut(len(d.servers)) <= d.maxDown() && d.serversTalk()
}

func drawBridge(d *drawer) (Step, usage) {
	return act("bridge", on(Selection{{Random: 1, Name: active}})), usage{out: serverSet{unknown: bridgeOut(len(d.servers))}}
}

// ringOut is how many servers a majority ring disconnects: all except a group of
// neighbours that reach each other.
func ringOut(servers int) int { return servers - 1 - (servers/2+1)/2 }

func mayRing(d *drawer) bool {
	return len(d.servers) >= 4 && ringOut(len(d.servers)) <= d.maxDown() && d.serversTalk()
}

func drawRing(d *drawer) (Step, usage) {
	return act("majority-ring", on(word(active))), usage{out: serverSet{unknown: ringOut(len(d.servers))}}
}

func hasClients(d *drawer) bool { return len(d.clients) > 0 }

// someClients selects 1 or 2 clients that exchange messages when the fault begins.
func (d *drawer) someClients() Selection {
	return Selection{{Random: 1 + d.rand.IntN(len(d.clients)), AtMost: true, Name: clients + "&" + active}}
}

// drawOutage draws a fault during which its servers do not answer.
func drawOutage(name string) func(d *drawer) (Step, usage) {
	return func(d *drawer) (Step, usage) {
		servers := d.some(d.maxDown())
		return act(name, on(servers)), usage{out: d.serversOf(servers)}
	}
}

func mayLosePower(d *drawer) bool { return d.Budget.PowerLoss.Of(len(d.servers)) > 0 }

// drawPowerLoss hits as many servers as the budget allows, half of the time.
func drawPowerLoss(d *drawer) (Step, usage) {
	n := d.Budget.PowerLoss.Of(len(d.servers))
	if d.rand.Bool(0.5) {
		n = 1 + d.rand.IntN(n)
	}
	if n == len(d.servers) {
		return act("power-loss", on(word(all))), usage{out: serverSet{names: d.servers}, powerLoss: true}
	}
	servers := d.pick(n)
	return act("power-loss", on(servers)), usage{out: d.serversOf(servers), powerLoss: true}
}

// upTo draws a multiple of step, at most limit. The ranges limit/2 to limit, limit/4 to
// limit/2 and limit/8 to limit/4 are equally likely.
func (d *drawer) upTo(limit, step int64) int64 {
	if limit <= step {
		return limit
	}
	const halvings = 3
	bound := max(limit>>d.rand.IntN(halvings)/step, 1)
	return step * (bound - d.rand.Int64N((bound+1)/2))
}

func mayLosePackets(d *drawer) bool { return d.Budget.Loss.N > 0 }

func drawLoss(name string) func(d *drawer) (Step, usage) {
	return func(d *drawer) (Step, usage) {
		const onePercent = 10_000
		rate := Amount{Percent, d.upTo(d.Budget.Loss.N, onePercent)}
		return act(name, d.links(), rate), usage{loss: rate.N}
	}
}

func mayDelay(d *drawer) bool { return d.Budget.Delay > 0 }

func drawDelay(name string) func(d *drawer) (Step, usage) {
	return func(d *drawer) (Step, usage) {
		by := d.upTo(int64(d.Budget.Delay), int64(time.Millisecond))
		return act(name, d.links(), Amount{Time, by}), usage{delay: time.Duration(by)}
	}
}

func mayThrottle(d *drawer) bool { return d.Budget.Bandwidth.N > 0 }

func drawBandwidth(d *drawer) (Step, usage) {
	const widest = 16 // times the lowest rate that the budget allows
	rate := min(d.Budget.Bandwidth.N*int64(1+d.rand.IntN(widest)), units[Rate].most)
	return act("bandwidth", d.links(), Amount{Rate, rate}), usage{}
}

func maySlow(d *drawer) bool { return d.Budget.Slow.N > 0 }

// factor draws a whole number above 1, if the budget allows one.
func (d *drawer) factor() Amount {
	const one = 1000
	if d.Budget.Slow.N < 2*one {
		return d.Budget.Slow
	}
	return Amount{Factor, one + d.upTo(d.Budget.Slow.N-one, one)}
}

func (d *drawer) sign() int64 { return int64(1 - 2*d.rand.IntN(2)) }

func drawDrift(d *drawer) (Step, usage) {
	const step = 1_000_000 // 1000 parts per million
	size := d.upTo(d.Budget.Drift.N, step)
	rate := Amount{PPM, max(d.sign()*size, units[PPM].least)}
	return act("clock drift", on(d.some(len(d.servers))), rate), usage{drift: size}
}

func mayJump(d *drawer) bool { return d.Budget.Jump > 0 }

func drawJump(name string, more ...Amount) func(d *drawer) (Step, usage) {
	return func(d *drawer) (Step, usage) {
		size := d.upTo(int64(d.Budget.Jump), int64(time.Millisecond))
		amounts := append([]Amount{{Shift, d.sign() * size}}, more...)
		return act(name, on(d.pickActive(d.number(len(d.servers)))), amounts...), usage{jump: time.Duration(size)}
	}
}

func mayFailDisks(d *drawer) bool { return d.Budget.Disk.Of(len(d.servers)) > 0 }

// drawDiskFault draws a disk fault, with an error rate if it has one. Half of the time
// the servers lose power soon after. That exposes code which ignored the disk's errors:
// everything that was not synced is lost.
func drawDiskFault(name string, hasRate bool) func(d *drawer) (Step, usage) {
	return func(d *drawer) (Step, usage) {
		servers := d.some(d.Budget.Disk.Of(len(d.servers)))
		fault := act(name, on(d.activeOf(servers)), d.errorRate(hasRate)...)
		if len(servers) > d.maxDown() || d.rand.Bool(0.5) {
			return fault, usage{disk: d.serversOf(servers)}
		}
		return d.thenOutage("power-loss", servers, fault)
	}
}

func mayFailDisksAndTakeDown(d *drawer) bool { return mayFailDisks(d) && mayTakeDown(d) }

// drawBootFault draws a disk fault that matters only when a server loses power or boots, so the
// outage always follows.
func drawBootFault(name, outage string) func(d *drawer) (Step, usage) {
	return func(d *drawer) (Step, usage) {
		servers := named(d.pickNamed(d.number(min(d.Budget.Disk.Of(len(d.servers)), d.maxDown())))) // a role can move
		return d.thenOutage(outage, servers, act(name, on(d.activeOf(servers)), d.errorRate(true)...))
	}
}

// thenOutage adds an outage of the same servers soon after a disk fault.
func (d *drawer) thenOutage(name string, servers Selection, fault Action) (Step, usage) {
	wait := max(d.rand.Duration(d.MinDuration/4, d.MinDuration).Truncate(time.Millisecond), time.Millisecond)
	hit := d.serversOf(servers)
	return Parallel{fault, Timed{After: Trigger{Time: wait}, Step: act(name, on(servers))}}, usage{disk: hit, out: hit}
}

func (d *drawer) errorRate(hasRate bool) []Amount {
	if !hasRate {
		return nil
	}
	const onePercent = 10_000
	return []Amount{{Percent, onePercent * sim.Pick(d.rand, []int64{1, 5, 20, 50})}}
}

func mayDamageDisks(d *drawer) bool { return d.Budget.Damage.Of(len(d.servers)) > 0 }

// drawDamage selects the server by name. Damage is permanent, and a role could select a
// different server each time the fault repeats.
func drawDamage(name string, amounts ...Amount) func(d *drawer) (Step, usage) {
	return func(d *drawer) (Step, usage) {
		server := d.pickNamed(1)
		uses := usage{damage: serverSet{names: server}}
		if name == "wipe" {
			uses.out = uses.damage
		}
		return act(name, on(named(server)), amounts...), uses
	}
}
