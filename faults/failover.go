package faults

import (
	"slices"
	"time"

	"github.com/orrery-sim/orrery/sim"
)

// A storm that lists roles spends a third of its seeds on failovers. Other seeds keep a system down for most of the run,
// and seldom see a deposed leader beside its successor. These seeds depose the holder of the first role, wait until the
// system works again, and repeat that.

// failovers is the state of such a seed.
type failovers struct {
	lastSent map[uint64]time.Duration // by server and kind of message; nil in other seeds
	ambushes []ambush
	alone    *interruption // a kind without companions
}

// ambush waits for the unusual messages of servers, with which they begin or end a role.
type ambush struct {
	until  time.Duration
	spring func(o occurrence) (done bool)
}

// takeovers are the ways to lose a role. A kind that is listed twice is twice as likely.
var takeovers = []interruption{
	{"partition", timeout, mayIsolate, stopNode("isolate"), nil},
	{"partition", timeout, mayIsolate, stopNode("isolate"), nil},
	{"partition", timeout, mayIsolate, cutGroup, nil},
	{"pause", timeout, mayIsolate, holdIncoming, muteNode},
	{"pause", timeout, mayTakeDown, stopNode("pause"), nil},
	{"crash", blink, mayTakeDown, stopNode("crash"), nil},
	{"crash", blink, mayTakeDown, stopNode("crash"), nil},
	{"operator", blink, mayCommand, commandOther, deafenOnReaction},
	{"operator", blink, mayCommand, commandOther, deafenOnReaction},
}

// shift is one more way. It has no companions, because it divides the clients and restarts a server by itself.
var shift = interruption{"partition", timeout, mayShift, holdMinority, shiftMajority}

// takeoverCompanions join the companions of other seeds.
var takeoverCompanions = []companion{turnClockBack, turnClockBack, strikeSuccessor, stallOther}

func (d *denseStorm) isFailover() bool { return d.lastSent != nil }

// drawFailovers makes the storm one of failovers, if its budget allows any.
func (d *denseStorm) drawFailovers() {
	allowed := d.allowedOf(takeovers)
	if d.usesFamily(shift.family) && shift.allowed(d.drawer) {
		allowed, d.alone = append(allowed, &shift, &shift), &shift
	}
	if len(allowed) == 0 {
		return
	}
	d.allowed, d.interruptions = allowed, nil
	for range 3 {
		d.interruptions = append(d.interruptions, sim.Pick(d.rand, allowed))
	}
	d.companions = []companion{divideClients}
	for _, c := range slices.Concat(takeoverCompanions, companions) {
		if d.rand.Bool(1. / 3) {
			d.companions = append(d.companions, c)
		}
	}
	d.rate, d.brief, d.longest, d.patience, d.inTurn = 8, 1, d.MaxDuration, 1, true
	d.restUntil, d.lastSent = d.world.Now()+d.MaxDuration, map[uint64]time.Duration{}
	if mayJump(d.drawer) && d.rand.Bool(1./3) {
		d.appoint(d.world.Now(), d.skewClocks)
	}
}

// skewClocks sets some clocks ahead and the others back, for the whole storm.
func (d *denseStorm) skewClocks() {
	order := d.running(d.shuffled(d.servers))
	if len(order) < 2 {
		return
	}
	ahead := 1 + d.rand.IntN(len(order)-1)
	d.injectUntil(d.end, "clock", Parallel{
		act("clock jump", on(named(order[:ahead])), Amount{Shift, int64(d.Budget.Jump)}),
		act("clock jump", on(named(order[ahead:])), Amount{Shift, -int64(d.Budget.Jump)}),
	}, usage{jump: d.Budget.Jump})
}

// depose interrupts the holder of the role, at a moment of any server.
func (d *denseStorm) depose(o occurrence, when When) {
	holders := d.running(slices.DeleteFunc(slices.Clone(d.cluster.Role(d.roles[0])), func(name string) bool {
		return !slices.Contains(d.servers, name)
	}))
	if len(holders) == 0 {
		return
	}
	if !slices.Contains(holders, o.node) {
		o = occurrence{node: sim.Pick(d.rand, holders), peer: o.node}
	}
	d.strike(o, when, d.interruptions)
}

// restAfter lets the system recover from a fault: the next one waits for an operation that succeeds after its end.
func (d *denseStorm) restAfter(f Fault) {
	d.appoint(f.At+f.For, func() { d.restUntil = d.world.Now() + d.MaxDuration })
}

// noteSent passes a message to the ambushes, if its sender has sent none of its kind for a while.
func (d *denseStorm) noteSent(o occurrence) {
	const unusualAfter = 500 * time.Millisecond
	now, kind := d.world.Now(), kindOf(o, uint64(slices.Index(d.servers, o.node)))
	last, known := d.lastSent[kind]
	d.lastSent[kind] = now
	if len(d.ambushes) == 0 || known && now-last < unusualAfter {
		return
	}
	d.appoint(now, func() {
		waiting := d.ambushes
		d.ambushes = nil // an ambush can add the next
		for _, a := range waiting {
			if now < a.until && !a.spring(o) {
				d.ambushes = append(d.ambushes, a)
			}
		}
	})
}

// commandOther gives a command about another server, such as the one that shall take over.
func commandOther(d *denseStorm, o occurrence) (Step, usage) {
	return atPeer(giveCommand)(d, o)
}

// deafenOnReaction holds the messages to the node as soon as it acts on a command, so it does not learn the result.
func deafenOnReaction(d *denseStorm, o occurrence, f Fault) {
	d.quietUntil = f.At + d.longest/8
	deafness := []*interruption{{"pause", timeout, mayIsolate, holdIncoming, nil}}
	if !d.usesFamily("pause") {
		return
	}
	d.ambushes = append(d.ambushes, ambush{d.quietUntil, func(sent occurrence) bool {
		if sent.node != o.node || d.world.Now() < f.At {
			return false
		}
		d.strike(sent, When{At: d.soon(0)}, deafness)
		return true
	}})
}

// strikeSuccessor interrupts the next holder of the role in its first moments, before the others have its log.
func strikeSuccessor(d *denseStorm, o occurrence, f Fault) {
	d.ambushes = append(d.ambushes, ambush{f.At + f.For + d.longest, func(sent occurrence) bool {
		if sent.node == o.node || !slices.Contains(d.cluster.Role(d.roles[0]), sent.node) {
			return false
		}
		if d.rand.Bool(2. / 3) {
			d.strike(sent, When{At: d.soon(d.logUniform(100*time.Microsecond, longestLag))}, d.interruptions)
		}
		return true
	}})
}

// turnClockBack lets the node see its deadlines pass after the other servers do.
func turnClockBack(d *denseStorm, o occurrence, f Fault) {
	d.appoint(f.At, func() {
		if mayJump(d.drawer) && d.world.Lookup(o.node).Up() {
			step := act("clock jump", on(word(o.node)), Amount{Shift, -int64(d.Budget.Jump)})
			d.injectUntil(f.At+f.For, "clock", step, usage{jump: d.Budget.Jump})
		}
	})
}

// stallOther slows the disk of a server that may take over, so that its messages overtake its writes.
func stallOther(d *denseStorm, o occurrence, f Fault) {
	if other := d.peerOf(o); other != "" && maySlow(d.drawer) && d.rand.Bool(0.5) {
		if step, uses := stallDisk(d, occurrence{node: other}); step != nil {
			d.injectUntil(f.At+f.For, "slow", step, uses)
		}
	}
}
