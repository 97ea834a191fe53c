package faults

import (
	"slices"
	"time"

	"github.com/orrery-sim/orrery/sim"
)

// interruption is a kind of fault that a dense storm aims at the node of a moment, or at its peer.
type interruption struct {
	family   string
	shortest time.Duration
	allowed  func(d *drawer) bool
	draw     aimer
	sequel   func(d *denseStorm, o occurrence, f Fault) // plans what follows the fault; may be nil
}

// aimer returns a fault around an occurrence, or nil if it would have nothing to affect.
type aimer func(d *denseStorm, o occurrence) (Step, usage)

// A server loses its memory in the shortest crash, but links and disks need time to meet something.
const (
	blink   = time.Millisecond
	awhile  = 50 * time.Millisecond
	timeout = time.Second // others must notice the fault, so it is never brief
)

// interruptions are all kinds. A kind that is listed twice is twice as likely.
var interruptions = []interruption{
	{"crash", blink, mayTakeDown, stopNode("crash"), nil},
	{"crash", blink, mayTakeDown, stopNode("crash"), nil},
	{"crash", blink, mayTakeDown, stopNode("kill"), nil},
	{"crash", blink, mayIsolate, atPeer(stopNode("crash")), nil},
	{"power", blink, mayLosePower, losePower, nil},
	{"pause", awhile, mayTakeDown, stopNode("pause"), nil},
	{"partition", awhile, mayIsolate, stopNode("isolate"), nil},
	{"partition", awhile, mayIsolate, splitOffPair, nil},
	{"partition", awhile, mayIsolate, blockOutgoing("cut"), nil},
	{"partition", awhile, mayIsolate, blockPeer("cut", "<->"), nil},
	{"pause", awhile, mayIsolate, blockPeer("hold", "->"), nil},
	{"pause", awhile, mayIsolate, blockOutgoing("hold"), nil},
	{"pause", awhile, mayIsolate, holdIncoming, nil},
	{"client", awhile, hasClients, blockClient, nil},
	{"slow", awhile, maySlow, stallDisk, nil},
	{"disk", awhile, mayFailDisks, failDisk, crashAfter},
	{"partition", timeout, mayShift, holdMinority, shiftMajority},
	{"operator", blink, mayCommand, giveCommand, nil},
}

func outOf(names ...string) usage { return usage{out: serverSet{names: names}} }

func stopNode(action string) aimer {
	return func(_ *denseStorm, o occurrence) (Step, usage) { return act(action, on(word(o.node))), outOf(o.node) }
}

// peerOf returns the other server of a message, or else a running server that the node has sent to, or "".
func (d *denseStorm) peerOf(o occurrence) string {
	peers := slices.DeleteFunc(d.serversExcept(o.node), func(name string) bool {
		return !d.world.Lookup(name).Up() || name != o.peer && !d.hasSent(o.node, name)
	})
	switch {
	case len(peers) == 0:
		return ""
	case slices.Contains(peers, o.peer):
		return o.peer
	}
	return sim.Pick(d.rand, peers)
}

func atPeer(draw aimer) aimer {
	return func(d *denseStorm, o occurrence) (Step, usage) {
		if o.node = d.peerOf(o); o.node == "" {
			return nil, usage{}
		}
		return draw(d, o)
	}
}

// losePower hits the node, and as many others as the budget allows.
func losePower(d *denseStorm, o occurrence) (Step, usage) {
	n := d.Budget.PowerLoss.Of(len(d.servers))
	hit := append([]string{o.node}, d.shuffled(d.serversExcept(o.node))[:n-1]...)
	target := named(hit)
	if n == len(d.servers) && n == len(d.cluster.Servers()) { // the word leaves out the nodes of addRoleNodes
		target = word(all)
	}
	return act("power-loss", on(target)), usage{out: serverSet{names: hit}, powerLoss: true}
}

func splitOffPair(d *denseStorm, o occurrence) (Step, usage) {
	pair := []string{o.node, d.peerOf(o)}
	others := d.serversExcept(pair...)
	if pair[1] == "" || len(others) == 0 {
		return nil, usage{}
	}
	if len(others) < len(pair) {
		pair, others = others, pair
	}
	return act("partition", between(named(pair), "|", named(others))), outOf(pair...)
}

func blockPeer(action, arrow string) aimer {
	return func(d *denseStorm, o occurrence) (Step, usage) {
		peer := d.peerOf(o)
		if peer == "" {
			return nil, usage{}
		}
		return act(action, between(word(o.node), arrow, word(peer))), outOf(o.node)
	}
}

func blockOutgoing(action string) aimer {
	return func(d *denseStorm, o occurrence) (Step, usage) {
		if d.peerOf(o) == "" {
			return nil, usage{}
		}
		return act(action, between(word(o.node), "->", named(d.serversExcept(o.node)))), outOf(o.node)
	}
}

func holdIncoming(d *denseStorm, o occurrence) (Step, usage) {
	if d.peerOf(o) == "" {
		return nil, usage{}
	}
	return act("hold", between(named(d.serversExcept(o.node)), "->", word(o.node))), outOf(o.node)
}

// blockClient loses the answers to a client, or lets its requests arrive late.
func blockClient(d *denseStorm, o occurrence) (Step, usage) {
	client := o.peer
	if !slices.Contains(d.clients, client) {
		client = sim.Pick(d.rand, d.clients)
	}
	switch {
	case !d.hasSent(client, o.node):
		return nil, usage{}
	case d.rand.Bool(0.5):
		return act("hold", between(word(client), "->", word(o.node))), usage{clients: 1}
	}
	return act("cut", between(word(o.node), "->", word(client))), usage{clients: 1}
}

func giveCommand(d *denseStorm, o occurrence) (Step, usage) {
	a := act("do", on(word(o.node)))
	a.Word = sim.Pick(d.rand, d.commands())
	return a, usage{}
}

func (d *denseStorm) usesDisk(node string) bool {
	written := d.world.Lookup(node).Usage(sim.DiskWrite)
	return written.Count > 0 && d.world.Now()-written.Last < time.Second
}

func stallDisk(d *denseStorm, o occurrence) (Step, usage) {
	if !d.usesDisk(o.node) {
		return nil, usage{}
	}
	return act("disk slow", on(word(o.node)), d.Budget.Slow), usage{slowDisk: d.Budget.Slow.N}
}

func failDisk(d *denseStorm, o occurrence) (Step, usage) {
	if !d.usesDisk(o.node) {
		return nil, usage{}
	}
	action := sim.Pick(d.rand, []string{"disk sync-error", "disk sync-error", "disk write-error"})
	half := Amount{Percent, units[Percent].most / 2}
	return act(action, on(word(o.node)), half), usage{disk: serverSet{names: []string{o.node}}}
}

// crashAfter takes the power from a node whose disk fails. Only that shows whether it has ignored an error.
func crashAfter(d *denseStorm, o occurrence, f Fault) {
	d.appoint(f.At+d.rand.Duration(f.For/2, f.For), func() { d.reboot(o.node) })
}

func (d *denseStorm) reboot(node string) {
	if d.usesFamily("crash") && d.world.Lookup(node).Up() {
		d.inject(Fault{When: When{At: d.soon(0), For: blink}, Step: act("crash", on(word(node)))}, outOf(node))
	}
}

func mayShift(d *drawer) bool { return len(d.servers) >= 3 && d.maxDown() >= bridgeOut(len(d.servers)) }

// holdMinority holds the messages between the largest minority and the other servers. The first of these is the
// server with the first role, such as the leader, or else the node.
func holdMinority(d *denseStorm, o occurrence) (Step, usage) {
	if len(d.roles) > 0 {
		if names := d.cluster.Role(d.roles[0]); len(names) == 1 && slices.Contains(d.servers, names[0]) {
			o = occurrence{node: names[0]}
		}
	}
	if d.peerOf(o) == "" {
		return nil, usage{}
	}
	order := append([]string{o.node}, d.shuffled(d.serversExcept(o.node))...)
	many, few := order[:len(order)/2+1], order[len(order)/2+1:]
	return act("hold", between(named(few), "<->", named(many))), outOf(few...)
}

// shiftMajority lets the minority become the majority when its messages are released: one server changes sides, and
// mostly restarts. Two quorums then share only this server, and safety rests on what it remembers. Some clients
// never reach the old side, so both sides get requests.
func shiftMajority(d *denseStorm, _ occurrence, f Fault) {
	many := d.serversOf(f.Step.(Action).Target.Groups[1]).names
	old, pivot := many[:len(many)-1], many[len(many)-1]
	length := d.logUniform(d.longest/10, d.longest)
	d.quietUntil = f.At + f.For + length/2
	if len(d.clients) > 1 && d.usesFamily("client") {
		some := d.clients[:len(d.clients)/2]
		step := act("lookup-failure", between(named(some), "->", named(many)))
		d.inject(Fault{When: When{At: d.soon(0), For: f.For + length}, Step: step}, usage{clients: 1})
	}
	at := func(offset time.Duration) time.Duration { return d.soon(max(f.At+f.For+offset-d.world.Now(), 0)) }
	split := act("partition", between(named(old), "|", named(d.serversExcept(old...))))
	if !d.inject(Fault{When: When{At: at(-2 * blink), For: length}, Step: split}, outOf(old...)) {
		d.inject(Fault{When: When{At: at(d.Budget.Recover), For: length}, Step: split}, outOf(old...))
	}
	if d.usesFamily("crash") && d.rand.Bool(0.75) {
		d.inject(Fault{When: When{At: at(-2 * blink), For: blink}, Step: act("crash", on(word(pivot)))}, outOf(pivot))
	}
}
