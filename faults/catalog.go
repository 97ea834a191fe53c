package faults

import (
	"strings"

	"github.com/orrery-sim/orrery/sim"
)

// Entry describes one kind of [Action].
type Entry struct {
	Name    string // such as "disk full"
	Syntax  string // such as "loss <percentage> <links>"
	Doc     string // what it does, in a few sentences
	Undo    string // what is different after its end, such as "the node boots"; empty if Instant
	Instant bool   // it is over at once, such as restart
	Example string // a complete fault

	// Deprecated: Use Syntax, which has the same text.
	Form string

	// resolve finds the links that the action affects, or why it is impossible in this
	// cluster. It may be nil.
	resolve func(r *resolver, a *resolved) error

	// apply applies the action and returns how to undo it. The error is why it was skipped.
	apply func(a *actionRun) (undo func(), err error)

	// affects is what the action needs to have an effect. It is nil if there is always one.
	affects *subject
}

// Catalog lists all kinds of actions, grouped by what they affect.
var Catalog = withForms([]Entry{
	// The network.
	{
		Name: "partition", Syntax: "partition <nodes> | <nodes>", Example: "at 5s for 5s: partition majority | minority",
		Doc:  "Splits the cluster into two or more groups that cannot reach each other. Nodes in no group, such as clients, still reach everyone: a partial partition.",
		Undo: "the groups reach each other again", resolve: linksBetweenGroups, apply: cut, affects: serverMessages,
	},
	{
		Name: "isolate", Syntax: "isolate <nodes>", Example: "at 5s for 5s: isolate leader",
		Doc:  "Cuts each of the nodes off from the rest of the cluster, such as other servers or a load balancer. Clients still reach them; to cut clients off too, write \"cut leader\".",
		Undo: "the nodes reach the others again", resolve: linksInCluster, apply: cut, affects: serverMessages,
	},
	{
		Name: "bridge", Syntax: "bridge <nodes>", Example: "at 5s for 5s: bridge random 1",
		Doc:  "Splits the other servers into two random halves that cannot reach each other. The bridge nodes reach both halves.",
		Undo: "the halves reach each other again", resolve: splitOthers, apply: cut, affects: otherMessages,
	},
	{
		Name: "majority-ring", Syntax: "majority-ring <nodes>", Example: "at 5s for 5s: majority-ring all",
		Doc:  "Arranges at least 4 nodes in a ring, in the order written. Each node reaches only its nearest neighbours, which form a majority with it. Jepsen calls this majorities-ring.",
		Undo: "all nodes reach each other again", resolve: linksAcrossRing, apply: cut, affects: serverMessages,
	},
	{
		Name: "cut", Syntax: "cut <links>", Example: "at 5s for 250ms every 500ms until 15s: cut leader -> random 1",
		Doc:  "Blocks all messages on the links, including those in flight. Write a -> b for one direction (a one-way partition), a <-> b for both, and a for all links of a. Streams wait, and break after a timeout.",
		Undo: "the links work again", resolve: linksWritten, apply: cut, affects: messages,
	},
	{
		Name: "delay", Syntax: "delay <duration> <links>", Example: "at 5s for 5s: delay 100ms n1 -> n2",
		Doc:  "Adds this latency to all messages.",
		Undo: "the latency is normal again", resolve: linksWritten, apply: degradeLinks(func(a Amount) sim.Link { return sim.Link{Latency: sim.Constant(a.Duration())} }), affects: messages,
	},
	{
		Name: "jitter", Syntax: "jitter <duration> <links>", Example: "at 5s for 5s: jitter 50ms all",
		Doc:  "Adds a random latency up to this value to each message, so that messages overtake each other.",
		Undo: "the latency is normal again", resolve: linksWritten, apply: degradeLinks(func(a Amount) sim.Link { return sim.Link{Latency: sim.Uniform(0, a.Duration())} }), affects: messages,
	},
	{
		Name: "loss", Syntax: "loss <percentage> <links>", Example: "at 5s for 5s: loss 20% all",
		Doc:  "Packet loss: drops this share of the datagrams. Streams resend what is lost, and become slower.",
		Undo: "no packets are lost any more", resolve: linksWritten, apply: degradeLinks(func(a Amount) sim.Link { return sim.Link{Loss: a.Float()} }), affects: messages,
	},
	{
		Name: "duplicate", Syntax: "duplicate <percentage> <links>", Example: "at 5s for 5s: duplicate 10% n1 <-> n2",
		Doc:  "Delivers this share of the datagrams twice.",
		Undo: "each datagram arrives only once", resolve: linksWritten, apply: degradeLinks(func(a Amount) sim.Link { return sim.Link{Duplicate: a.Float()} }), affects: datagrams,
	},
	{
		Name: "reorder", Syntax: "reorder <percentage> <links>", Example: "at 5s for 5s: reorder 25% all",
		Doc:  "Triples the latency of this share of the datagrams, so that later ones overtake them.",
		Undo: "datagrams arrive in order again", resolve: linksWritten, apply: degradeLinks(func(a Amount) sim.Link { return sim.Link{Reorder: a.Float()} }), affects: datagrams,
	},
	{
		Name: "corrupt", Syntax: "corrupt <percentage> <links>", Example: "at 5s for 5s: corrupt 1% n1 -> n2",
		Doc:  "Damages this share of the packets. Checksums notice it, so datagrams are lost and streams resend.",
		Undo: "packets arrive intact again", resolve: linksWritten, apply: degradeLinks(func(a Amount) sim.Link { return sim.Link{Corrupt: a.Float()} }), affects: messages,
	},
	{
		Name: "bandwidth", Syntax: "bandwidth <rate> <links>", Example: "at 5s for 5s: bandwidth 64KB/s n1 -> n2",
		Doc:  "Limits each link to this rate. Messages wait in a queue, in order.",
		Undo: "the limit is lifted, but messages that were queued by then still leave at the low rate", resolve: linksWritten,
		apply: degradeLinks(func(a Amount) sim.Link { return sim.Link{Bandwidth: a.N} }), affects: messages,
	},
	{
		Name: "clog", Syntax: "clog <nodes>", Example: "at 5s for 2s: clog leader",
		Doc:  "Freezes the node's network interface: nothing arrives or leaves, and nothing is lost. FoundationDB calls this clogging.",
		Undo: "all messages that were held back arrive, in order", resolve: allLinks, apply: hold, affects: messages,
	},
	{
		Name: "hold", Syntax: "hold <links>", Example: "at 5s for 2s: hold n1 -> n2",
		Doc:  "Holds back all messages on the links, including those in flight. None is lost.",
		Undo: "all messages that were held back arrive, in order", resolve: linksWritten, apply: hold, affects: messages,
	},
	{
		Name: "drop message", Syntax: "drop message [<nth>] <kind> from <node> to <node>", Example: "at 5s: drop message 3rd Vote from n1 to n2",
		Doc:     "Drops one message, now or as soon as it is sent. A datagram is gone; calls and streams resend after a timeout.",
		Instant: true, apply: dropMessage,
	},
	{
		Name: "deliver message", Syntax: "deliver message [<nth>] <kind> from <node> to <node>",
		Example: "at 5s: deliver message 3rd Vote from n1 to n2",
		Doc:     "Delivers one message now, or as soon as it is sent, even if a link holds it back.",
		Instant: true, apply: deliverMessage,
	},
	{
		Name: "hold message", Syntax: "hold message [<nth>] <kind> from <node> to <node>",
		Example: "at 5s for 2s: hold message 3rd Vote from n1 to n2",
		Doc:     "Holds back one message, now or as soon as it is sent. On a stream, everything sent after it waits too.",
		Undo:    "the message continues, and arrives at once if it is late", apply: holdMessage,
	},
	{
		Name: "lookup-failure", Syntax: "lookup-failure <links>", Example: "at 5s for 5s: lookup-failure n1 -> n2",
		Doc:  "DNS failure: with n1 -> n2, n1 cannot resolve the name of n2. With only n1, that node cannot resolve any name. New calls fail with \"no such host\", and other messages are lost. Replies and open connections still work.",
		Undo: "names can be resolved again", resolve: outgoingLinks, apply: failLookups, affects: lookups,
	},

	// Requests.
	{
		Name: "errors", Syntax: "errors <percentage> <nodes>", Example: "at 5s for 5s: errors 10% leader",
		Doc:  "The node answers this share of the calls with the error \"service unavailable\". Its program does not see these calls.",
		Undo: "the program receives all calls again", apply: failReplies, affects: calls,
	}, {
		Name: "errors first", Syntax: "errors first <count> <nodes>", Example: "at 5s for 5s: errors first 2 n1",
		Doc:  "Makes the node answer exactly this many requests with an error, and then work normally.",
		Undo: "no further request fails", apply: failFirst, affects: calls,
	}, {
		Name: "connections", Syntax: "connections <count> <nodes>", Example: "at 5s for 5s: connections 1 n1",
		Doc:  "The node serves at most this many calls and connections at a time, and refuses others, like a database with a maximum number of connections.",
		Undo: "there is no limit", apply: limitConnections, affects: refusals,
	},
	{
		Name: "request delay", Syntax: "request delay <duration> <requests> <nodes>", Example: "at 5s for 5s: request delay 100ms * n1",
		Doc:  "Delays the named requests by this duration, before the node's program receives them. The name can be a pattern, or * for all requests.",
		Undo: "requests arrive at once again", apply: intercept(func(a *Action) sim.Interception { return sim.Interception{Delay: a.Amounts[0].Duration()} }), affects: calls,
	},
	{
		Name: "request abort", Syntax: "request abort <requests> <nodes>", Example: "at 5s for 5s: request abort * n1",
		Doc:  "Closes the connections of the requests with this name before the node's program receives them. Callers cannot know whether the request was carried out.",
		Undo: "the program receives all requests again", apply: intercept(func(*Action) sim.Interception { return sim.Interception{Abort: true} }), affects: calls,
	},
	{
		Name: "reply abort", Syntax: "reply abort <requests> <nodes>", Example: "at 5s for 5s: reply abort * n1",
		Doc:  "Lets the node's program carry out the requests with this name, but closes their connections instead of answering.",
		Undo: "callers get answers again", apply: intercept(func(*Action) sim.Interception { return sim.Interception{NoReply: true} }), affects: calls,
	},
	{
		Name: "load", Syntax: "load <factor>", Example: "at 5s for 5s: load 5x",
		Doc:  "Multiplies the request rate of the clients: an open loop sends more often, and a closed loop has a shorter think time. Overlapping factors multiply. For stages, write \"(load 2x for 5s) then (load 10x for 10s)\".",
		Undo: "clients send at their normal rate again", resolve: checkWorkload, apply: surge,
	},
	{
		Name: "load ramp", Syntax: "load ramp <factor> over <duration>", Example: "at 5s for 10s: load ramp 5x over 5s",
		Doc:  "Raises the request rate of the clients to this factor over this duration, in 50 equal steps. It then stays there.",
		Undo: "clients send at their normal rate again", resolve: checkWorkload, apply: ramp,
	},

	// Nodes.
	{
		Name: "crash", Syntax: "crash <nodes>", Example: "at 5s for 3s: crash leader",
		Doc:  "Stops the node like a power failure. Its memory is lost, and so is a random part of the data that it had not synced to disk. Others notice only by timeouts.",
		Undo: "the node boots", apply: crash, affects: missed,
	},
	{
		Name: "kill", Syntax: "kill <nodes>", Example: "at 5s for 3s: kill leader",
		Doc:  "Ends the node's program like kill -9, while its machine stays up: connections end, new ones are refused, and no written data is lost.",
		Undo: "the program starts again", apply: kill, affects: missed,
	},
	{
		Name: "disable", Syntax: "disable <nodes>", Example: "at 5s for 3s: disable n1",
		Doc:  "Kills the node's program, and keeps Kubernetes from restarting it, as Chaos Mesh's pod-failure does. Without Kubernetes, it is the same as kill.",
		Undo: "the program may start again", apply: disable, affects: missed,
	},
	{
		Name: "terminate", Syntax: "terminate <nodes>", Example: "at 5s for 3s: terminate leader",
		Doc:  "Sends SIGTERM to the node's program. A program that handles it can finish its work for up to 30 s; others end at once, as with kill.",
		Undo: "the program is killed if it has not finished, and starts again", apply: terminate, affects: missed,
	},
	{
		Name: "out-of-memory", Syntax: "out-of-memory <count> <nodes>", Example: "at 5s for 5s: out-of-memory 1 n1",
		Doc:  "Limits the node's memory to this many requests at a time. If one more arrives, the kernel kills the program, like Linux's OOM killer. A bounded queue can prevent the kill.",
		Undo: "there is enough memory, and a program that was killed starts again", apply: limitMemory, affects: oomKills,
	},
	{
		Name: "power-loss", Syntax: "power-loss <nodes>", Example: "at 5s for 1s: power-loss all",
		Doc:  "Crashes all of the nodes at the same instant, before any of them can notice that another is down.",
		Undo: "the nodes boot", apply: crash, affects: missed,
	},
	{
		Name: "wipe", Syntax: "wipe <nodes>", Example: "at 5s for 3s: wipe n1",
		Doc:  "Crashes the node and erases its disk.",
		Undo: "the node boots with an empty disk", apply: wipe, affects: missed,
	},
	{
		Name: "restart", Syntax: "restart <nodes>", Example: "at 5s every 2s times 3: restart next", Instant: true,
		Doc:   "Crashes the node and boots it at once. A node that is down boots, unless another fault keeps it down.",
		apply: restart,
	},
	{
		Name: "pause", Syntax: "pause <nodes>", Example: "at 5s for 4s: pause leader",
		Doc:  "Freezes the node, as a long garbage collection does. It keeps its memory, while messages and timers wait. A crash ends the pause.",
		Undo: "the node continues, and handles everything that piled up", apply: pause, affects: postponed,
	},
	{
		Name: "slow", Syntax: "slow <factor> <nodes>", Example: "at 5s for 5s: slow 10x leader",
		Doc:  "Makes the node's processor this many times slower: a gray failure. Overlapping factors multiply.",
		Undo: "the processor has its normal speed again", apply: slow, affects: work,
	},
	{
		Name: "cores", Syntax: "cores <count> <nodes>", Example: "at 5s for 5s: cores 1 leader",
		Doc:  "Limits the node to this many cores. If several such faults overlap, the lowest number applies.",
		Undo: "the node has all its cores again", resolve: checkCores, apply: cores, affects: work,
	},
	{
		Name: "stress", Syntax: "stress <count> workers <percentage> <nodes>", Example: "at 5s for 5s: stress 2 workers 80% leader",
		Doc:  "Runs this many workers on the node. Each keeps a core busy for this share of the time, and the node's own work queues behind them.",
		Undo: "the workers stop", resolve: checkWorkers, apply: stress, affects: work,
	},
	{
		Name: "stall", Syntax: "stall <duration> <nodes>", Example: "at 5s for 5s: stall 100ms n1",
		Doc:  "Delays goroutines of a compiled Go program by up to this duration, at random locks, channels and atomic variables. Other goroutines can then overtake them.",
		Undo: "goroutines stall only as the knob stalls says", apply: stall, affects: stalls,
	},
	{
		Name: "stall line", Syntax: "stall line <line> <duration> <nodes>", Example: "at 5s for 5s: stall line main.go:17 5ms n1",
		Doc:  "Delays every goroutine of a compiled Go program by this duration, at the locks, channels and atomic variables on this source line. Without a line number, the fault covers the whole file.",
		Undo: "goroutines pass the line at once", apply: stall, affects: stalls,
	},
	{
		Name: "certificate-expiry", Syntax: "certificate-expiry <nodes>", Example: "at 5s for 5s: certificate-expiry n1",
		Doc:  "Expires the node's certificate. Systems that check certificates reject the node; others ignore it.",
		Undo: "the certificate is renewed", apply: expireCertificate, affects: certificates,
	},

	// Chance.
	{
		Name: "reseed", Syntax: "reseed <number>", Example: "at 5s: reseed 7", Instant: true,
		Doc:   "Changes all random choices from now on, such as latencies, timeouts and the clients' requests. Each number gives another future of the same past. \"orrery odds\" counts how many futures fail.",
		apply: func(a *actionRun) (func(), error) { a.plan.world.Reseed(uint64(a.amount(0).N)); return nil, nil },
	},

	// Commands of operators.
	{
		Name: "do", Syntax: "do <command> <nodes>", Example: "at 5s: do transfer-leadership n2", Instant: true,
		Doc:   "An operator gives the system a command about the node, such as transfer-leadership, add-member or remove-member. \"orrery explain raft\" lists the commands of raft.",
		apply: command,
	},

	// Clocks.
	{
		Name: "clock jump", Syntax: "clock jump <shift> <nodes>", Example: "at 5s for 5s: clock jump 2s n1",
		Doc:  "Clock skew: sets the node's wall clock forward, or back if the value is negative.",
		Undo: "the clock jumps back", apply: jump, affects: clockReads,
	},
	{
		Name: "clock drift", Syntax: "clock drift <drift> <nodes>", Example: "at 5s for 5s: clock drift +50000ppm leader",
		Doc:  "Makes the node's clock run fast by this many parts per million, or slow if the value is negative. Timers are affected too. Overlapping drifts add up.",
		Undo: "the clock has its normal speed again, and the wall clock jumps back by what it gained", apply: drift, affects: timers,
	},
	{
		Name: "clock strobe", Syntax: "clock strobe <shift> every <duration> <nodes>", Example: "at 5s for 1s: clock strobe 200ms every 10ms n2",
		Doc:  "Clock skew that comes and goes: the node's wall clock jumps forth and back at this interval.",
		Undo: "the clock stops jumping", resolve: checkStrobe, apply: strobe, affects: clockReads,
	},

	// Disks.
	{
		Name: "disk slow", Syntax: "disk slow <factor> <nodes>", Example: "at 5s for 10s: disk slow 20x leader",
		Doc:  "Makes all disk operations this many times slower. Overlapping factors multiply.",
		Undo: "the disk has its normal speed again", apply: degradeDisk(func(a Amount) sim.DiskFault { return sim.DiskFault{Slow: a.Float()} }), affects: diskOperations,
	},
	{
		Name: "disk delay", Syntax: "disk delay <duration> <percentage> <nodes>", Example: "at 5s for 5s: disk delay 20ms 50% leader",
		Doc:  "Adds this latency to a share of all reads, writes and syncs. Overlapping latencies add up.",
		Undo: "the disk has its normal speed again", apply: delayDisk, affects: diskOperations,
	},
	{
		Name: "disk full", Syntax: "disk full <nodes>", Example: "at 5s for 5s: disk full n2",
		Doc:  "Fails every write that would make a file longer.",
		Undo: "there is space on the disk again", apply: degradeDisk(func(Amount) sim.DiskFault { return sim.DiskFault{Full: true} }), affects: diskWrites,
	},
	{
		Name: "disk read-error", Syntax: "disk read-error <percentage> <nodes>", Example: "at 5s for 5s: disk read-error 10% n1",
		Doc:  "Fails this share of the reads.",
		Undo: "reads succeed again", apply: degradeDisk(func(a Amount) sim.DiskFault { return sim.DiskFault{ReadError: a.Float()} }), affects: diskReads,
	},
	{
		Name: "disk write-error", Syntax: "disk write-error <percentage> <nodes>", Example: "at 5s for 5s: disk write-error 10% n1",
		Doc:  "Fails this share of the writes. A failed write can leave some of its bytes in the file.",
		Undo: "writes succeed again", apply: degradeDisk(func(a Amount) sim.DiskFault { return sim.DiskFault{WriteError: a.Float()} }), affects: diskWrites,
	},
	{
		Name: "disk sync-error", Syntax: "disk sync-error <percentage> <nodes>", Example: "at 5s for 5s: disk sync-error 10% n1",
		Doc:  "Fails this share of the syncs. As on Linux, the data then counts as written, so the next sync succeeds without writing it.",
		Undo: "syncs succeed again", apply: degradeDisk(func(a Amount) sim.DiskFault { return sim.DiskFault{SyncError: a.Float()} }), affects: diskSyncs,
	},
	{
		Name: "disk read-mistake", Syntax: "disk read-mistake <percentage> <nodes>", Example: "at 5s for 5s: disk read-mistake 10% n1",
		Doc:  "Returns up to 8 wrong bytes in this share of the reads, without an error. The file on disk stays intact.",
		Undo: "reads return the right bytes again", apply: degradeDisk(func(a Amount) sim.DiskFault { return sim.DiskFault{ReadMistake: a.Float()} }), affects: diskReads,
	},
	{
		Name: "disk write-mistake", Syntax: "disk write-mistake <percentage> <nodes>", Example: "at 5s for 5s: disk write-mistake 10% n1",
		Doc:  "Writes up to 8 wrong bytes in this share of the writes, without an error.",
		Undo: "writes are correct again, and bytes that were written wrong stay wrong", apply: degradeDisk(func(a Amount) sim.DiskFault { return sim.DiskFault{WriteMistake: a.Float()} }), affects: diskWrites,
	},
	{
		Name: "disk sync-lies", Syntax: "disk sync-lies <nodes>", Example: "at 5s for 5s: disk sync-lies all",
		Doc:  "Syncs report success without making any data durable.",
		Undo: "syncs make data durable again", apply: degradeDisk(func(Amount) sim.DiskFault { return sim.DiskFault{SyncLies: true} }), affects: diskSyncs,
	},
	{
		Name: "disk torn-write", Syntax: "disk torn-write <percentage> <nodes>", Example: "at 5s for 5s: disk torn-write 50% n1 and crash n1",
		Doc:  "In a crash, some unsynced sectors still reach the disk. This fault tears this share of those sectors: their first bytes are new, and the rest are old.",
		Undo: "no more sectors are torn", apply: degradeDisk(func(a Amount) sim.DiskFault { return sim.DiskFault{Torn: a.Float()} }), affects: powerLosses,
	},
	{
		Name: "disk bit-rot", Syntax: "disk bit-rot <count> <nodes>", Example: "at 5s: disk bit-rot 3 n1", Instant: true,
		Doc:   "Flips this many bits in the synced data of one random file.",
		apply: flipBits,
	},
})

// lookup finds an entry by its name, or returns nil.
func lookup(name string) *Entry {
	for i := range Catalog {
		if Catalog[i].Name == name {
			return &Catalog[i]
		}
	}
	return nil
}

// part is one word of a syntax: a literal word, an amount, or the target.
type part struct {
	literal  string
	isAmount bool
	unit     Unit
	shape    shape

	isWord    bool
	isMessage bool
}

// grammar splits the syntax behind the name.
func (e *Entry) grammar() []part {
	syntax := strings.TrimPrefix(e.Syntax, e.Name)
	if strings.Contains(syntax, "|") {
		return []part{{shape: groups}}
	}
	if strings.HasSuffix(e.Name, " message") {
		return []part{{isMessage: true}}
	}
	var parts []part
	for _, word := range strings.Fields(syntax) {
		name, isParameter := strings.CutPrefix(strings.TrimSuffix(word, ">"), "<")
		unit, isAmount := unitNamed(name)
		switch {
		case !isParameter:
			parts = append(parts, part{literal: word})
		case isAmount:
			parts = append(parts, part{isAmount: true, unit: unit})
		case name == "requests", name == "command", name == "line":
			parts = append(parts, part{isWord: true})
		default:
			parts = append(parts, part{shape: shape(name)})
		}
	}
	return parts
}

// shape returns the shape of the entry's target. It is empty if the entry has none.
func (e *Entry) shape() shape {
	parts := e.grammar()
	return parts[len(parts)-1].shape
}

// shape is the form of an action's target.
type shape string

const (
	nodes  shape = "nodes"
	links  shape = "links"
	groups shape = "groups"
)

// seps returns the marks that can separate the groups of a target.
func (s shape) seps() []string {
	switch s {
	case links:
		return []string{"->", "<->"}
	case groups:
		return []string{"|"}
	}
	return nil
}

func (s shape) example() string {
	return map[shape]string{nodes: `"n1", "leader" or "random 2"`, links: `"n1 -> n2"`, groups: `"majority | minority"`}[s]
}
