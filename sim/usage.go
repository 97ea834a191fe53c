package sim

import "time"

// Use is something that a node does and that a fault can affect.
type Use uint8

// The uses that the kernel counts.
const (
	DiskRead  Use = iota
	DiskWrite     // changes of names and sizes are writes too
	DiskSync
	CPUWork   // a call of [Proc.Work]
	ClockRead // a call of [Proc.Now]
	Boot
	PowerLoss
	FailedLookup      // see [Node.FailLookup]
	FallibleCall      // a call that arrived during [Node.FailReplies] or [Node.FailFirst]
	CertificateCheck  // a call of [Node.CertificateExpired]
	RefusedConnection // see [Node.LimitConnections]
	OutOfMemory       // see [Node.LimitMemory]
	Arrival           // of a message
	DatagramArrival   // of a message that could be duplicated or reordered
	MissedArrival     // of a message while the node was down or paused
	DriftedTimer      // a timer or timeout that was set while the clock had a drift
	GoroutineStall    // see [Proc.Stalled]
	numUses
)

// Usage is how often a node did something, and when it last did. If a count does not change
// during a fault, the fault had nothing to affect.
type Usage struct {
	Count uint64
	Last  time.Duration
}

func (u *Usage) add(now int64) {
	u.Count++
	u.Last = time.Duration(now)
}

// Usage returns the usage since the node was added.
func (n *Node) Usage(u Use) Usage { return n.usage[u] }

func (n *Node) use(u Use) { n.usage[u].add(n.w.now) }

// Busy reports whether a process uses the device.
func (d *Disk) Busy() bool { return d.users > 0 }

func useOf(verb string) Use {
	switch verb {
	case "read":
		return DiskRead
	case "sync":
		return DiskSync
	}
	return DiskWrite
}

// Impaired returns how many messages the faults on a directed link could affect so far. Datagrams
// is how many of them could be duplicated or reordered.
func (w *World) Impaired(from, to string) (messages, datagrams uint64) {
	l := w.links[linkKey(w.mustLookup(from), w.mustLookup(to))]
	if l == nil {
		return 0, 0
	}
	return l.messages, l.datagrams
}

func (l *link) count(e *pending) {
	l.messages++
	if e.flags&flagStream == 0 {
		l.datagrams++
	}
}

// Heard returns how many messages from another node have arrived, and when the last one did. In worlds
// with more than 256 nodes, it knows only those from the first 256.
func (n *Node) Heard(from *Node) Usage {
	if int(from.id) >= len(n.heard) {
		return Usage{}
	}
	return n.heard[from.id]
}

// mostHeard is the number of senders that each node counts separately. Without a limit, 10,000 nodes that
// all talk to each other would take 1.6 GB.
const mostHeard = 256

// hear counts a message that has arrived.
func (n *Node) hear(from int32, flags uint8) {
	now := n.w.now
	n.usage[Arrival].add(now)
	if flags&flagStream == 0 {
		n.usage[DatagramArrival].add(now)
	}
	if from >= mostHeard {
		return
	}
	for int(from) >= len(n.heard) {
		n.heard = append(n.heard, Usage{})
	}
	n.heard[from].add(now)
}
