package faults

import (
	"slices"
	"time"

	"github.com/orrery-sim/orrery/sim"
)

// A companion plans a further fault around an interruption. Independent faults seldom meet at the right node and time.
type companion func(d *denseStorm, o occurrence, f Fault)

// companions are all kinds. A kind that is listed twice is more likely.
var companions = []companion{divideClients, divideClients, jumpClock, rebootOthers, crashAtEnd, isolateSuccessor}

// drawCompound makes the storm one of fewer and longer interruptions, which have companions.
func (d *denseStorm) drawCompound() {
	partial := d.allowedOf(partialFailures)
	if len(partial) == 0 {
		return
	}
	d.interruptions = d.interruptions[:min(len(d.interruptions), d.rand.IntN(3))]
	d.allowed = append(d.allowed, partial...)
	for range 2 {
		d.interruptions = append(d.interruptions, sim.Pick(d.rand, partial))
	}
	for _, c := range companions {
		if d.rand.Bool(0.5) {
			d.companions = append(d.companions, c)
		}
	}
	d.brief, d.inTurn = 0.2, d.rand.Bool(0.7)
}

// accompany plans most of the seed's companions for an interruption.
func (d *denseStorm) accompany(o occurrence, f Fault, kind *interruption) {
	for _, c := range d.companions {
		if f.For > 0 && kind != d.alone && d.rand.Bool(0.75) {
			d.appoint(d.world.Now(), func() { c(d, o, f) })
		}
	}
	if d.inTurn {
		d.quietUntil = f.At + f.For
	}
	if d.isFailover() {
		d.restAfter(f)
	}
}

// injectUntil adds a fault that begins at once, if the storm uses its family.
func (d *denseStorm) injectUntil(end time.Duration, family string, step Step, uses usage) {
	if at := d.soon(0); at < end && d.usesFamily(family) {
		d.inject(Fault{When: When{At: at, For: end - at}, Step: step}, uses)
	}
}

// early draws a time in the first quarter of a fault.
func (d *denseStorm) early(f Fault) time.Duration { return f.At + d.logUniform(f.For/16, f.For/4) }

// divideClients leaves half of the clients with the node, and sends the rest to the other servers.
func divideClients(d *denseStorm, o occurrence, f Fault) {
	if len(d.clients) < 2 || d.peerOf(o) == "" {
		return
	}
	half := len(d.clients) / 2
	d.injectUntil(f.At+f.For, "client", Parallel{
		act("lookup-failure", between(named(d.clients[:half]), "->", word(o.node))),
		act("lookup-failure", between(named(d.clients[half:]), "->", named(d.serversExcept(o.node)))),
	}, usage{clients: 1})
}

// muteNode loses what the node sends, from a little later on. So the two directions fail and heal at different times.
func muteNode(d *denseStorm, o occurrence, f Fault) {
	d.appoint(d.early(f), func() {
		if step, uses := blockOutgoing("cut")(d, o); step != nil && d.world.Lookup(o.node).Up() {
			d.injectUntil(f.At+f.For+awhile, "partition", step, uses)
		}
	})
}

// jumpClock lets the other servers see deadlines pass before the node does.
func jumpClock(d *denseStorm, o occurrence, f Fault) {
	d.appoint(d.early(f), func() {
		if others := d.running(d.serversExcept(o.node)); len(others) > 0 && mayJump(d.drawer) {
			step := act("clock jump", on(named(others)), Amount{Shift, int64(d.Budget.Jump)})
			d.injectUntil(f.At+f.For+awhile, "clock", step, usage{jump: d.Budget.Jump})
		}
	})
}

// rebootOthers lets the other servers forget what they have promised the node.
func rebootOthers(d *denseStorm, o occurrence, f Fault) {
	if d.rand.Bool(0.5) {
		d.appoint(d.early(f), func() {
			for _, name := range d.groupBeside(o.node) {
				d.reboot(name)
			}
		})
	}
}

// crashAtEnd restarts the node before it has caught up.
func crashAtEnd(d *denseStorm, o occurrence, f Fault) {
	d.appoint(f.At+f.For+d.rand.Duration(-f.For/8, f.For/16), func() { d.reboot(o.node) })
}

// isolateSuccessor cuts off the server that has taken over, just as the node returns.
func isolateSuccessor(d *denseStorm, o occurrence, f Fault) {
	d.appoint(f.At+f.For, func() {
		if next := d.victim(); next != o.node && slices.Contains(d.servers, next) && d.peerOf(occurrence{node: next}) != "" {
			d.injectUntil(d.world.Now()+f.For/2, "partition", act("isolate", on(word(next))), outOf(next))
		}
	})
}

func (d *denseStorm) running(names []string) []string {
	return slices.DeleteFunc(names, func(name string) bool { return !d.world.Lookup(name).Up() })
}

// groupBeside draws other servers: those of a role, such as all monitors, or a random number.
func (d *denseStorm) groupBeside(node string) []string {
	others := d.shuffled(d.serversExcept(node))
	if len(d.roles) > 0 {
		role := d.cluster.Role(sim.Pick(d.rand, d.roles))
		group := slices.DeleteFunc(slices.Clone(others), func(name string) bool { return !slices.Contains(role, name) })
		if len(group) > 1 {
			return group
		}
	}
	if len(others) == 0 {
		return nil
	}
	return others[:1+d.rand.IntN(len(others))]
}
