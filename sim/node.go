package sim

import (
	"fmt"
	"slices"
	"strings"
)

// Node is a machine with its own clock, cores and disk. It runs processes and can crash:
// then its memory is lost, but its disk survives. Most methods are for code outside the
// cluster, such as faults and tests. A process may also call them, even to crash its own node.
type Node struct {
	// The fields that most events use come first, to share cache lines.
	clock       clock
	w           *World
	id          int32  // index in World.nodes
	incarnation uint32 // grows with every boot and every crash; odd while the node is up
	site        int32
	client      bool
	up          bool
	paused      bool
	refuses     bool      // the machine is up, but its program has ended
	terminating bool      // the program has got SIGTERM
	supervised  bool      // something in the cluster restarts its program
	drawAt      int64     // time of the latest network draw
	draws       uint64    // number of draws at that time
	busyUntil   int64     // when the last byte in the queue of its network card leaves
	postponed   []pending // events that were due while the node was paused
	inlineProc  *Proc     // the Proc of handlers and timers
	inbox       Port      // the default port

	name        string
	errorRate   float64 // share of calls that get an injected error, from all impairments
	proxies     []*Interception
	boot        func(p *Proc)
	first, last *Proc // its processes, oldest first
	ports       []*Port

	cpu     cpu
	disk    *Disk
	labels  []Field
	fields  func() []Field
	streams map[string]*Rand // by purpose, see Proc.Rand

	onTerminate func(p *Proc)
	conns       []*Conn // open connections, and some that have ended
	pools       map[address]*pool
	lastPool    *pool
	disabled    int    // see Disable
	powerLoss   uint64 // number of the event of its latest power loss

	mostConns   int             // 0 if there is no limit
	memory      int             // for calls; 0 if there is no limit
	serving     map[uint64]bool // calls that it has not answered, if there was a limit when they arrived
	impairments []*Impairment
	stalls      []*Stall
	repliesAt   int64  // time of the latest call that could get an injected error
	replies     uint64 // number of such calls at that time
	usage       [numUses]Usage
	heard       []Usage // messages by the id of their sender
}

// Field is a name and a value: part of the state that a node shows, or an attribute of a span.
type Field struct{ Name, Value string }

func (w *World) addNode(name string, boot func(p *Proc), client bool) *Node {
	if name == "" || strings.ContainsAny(name, ":| \t\r\n") {
		panic(fmt.Sprintf("sim: node name %q must not be empty or contain a colon, a bar or white space", name))
	}
	if w.byName[name] != nil {
		panic(fmt.Sprintf("sim: there is already a node named %q", name))
	}
	if boot == nil {
		panic(fmt.Sprintf("sim: node %q has no boot function", name))
	}
	n := &Node{w: w, id: int32(len(w.nodes)), name: name, boot: boot, client: client, drawAt: -1}
	n.inbox = Port{node: n, isDefault: true}
	n.cpu.cores, n.cpu.speed = w.config.Cores, 1
	w.nodes, w.names = append(w.nodes, n), append(w.names, name)
	w.byName[name] = n
	for _, p := range w.isolated {
		p.isolateFrom(n)
	}
	n.start()
	return n
}

// Name returns the name of the node.
func (n *Node) Name() string { return n.name }

// World returns the world of the node.
func (n *Node) World() *World { return n.w }

// Client reports whether the node was added by [World.Client].
func (n *Node) Client() bool { return n.client }

// Up reports whether the node is up. Paused nodes are up.
func (n *Node) Up() bool { return n.up }

// Paused reports whether the node is paused.
func (n *Node) Paused() bool { return n.paused }

// Incarnation returns how often the node has booted.
func (n *Node) Incarnation() int { return int(n.incarnation+1) / 2 }

func (n *Node) start() {
	w := n.w
	n.countCPU()
	n.up, n.refuses = true, false
	n.incarnation++
	n.use(Boot)
	before := w.cause
	w.cause = w.emit(&fact{kind: KindBoot, node: n, cause: before, arg: uint64(n.Incarnation())})
	p := w.spawn(n, n.name, n.boot)
	if n.client {
		p.client = true
		w.clients++
	}
	for _, i := range n.impairments {
		i.startWorkers()
	}
	w.cause = before
}

// Crash stops the node like a power failure. Its processes end, and its memory and all
// unsynced data are lost. Other nodes get no notice. Crashing a node that is down does nothing.
func (n *Node) Crash() {
	if n.reachable() {
		n.crash()
		n.endCaller()
	}
}

func (n *Node) crash() {
	n.powerLoss = n.w.number + 1
	n.endProgram("")
	n.refuses, n.conns = false, nil
	n.use(PowerLoss)
	if n.disk != nil {
		n.disk.crash()
	}
}

// endProgram ends all processes, and the memory of the program is lost. The text is empty for a
// power loss.
func (n *Node) endProgram(how string) {
	w := n.w
	f := fact{kind: KindCrash, node: n, cause: w.cause, arg: uint64(n.Incarnation()), text: how}
	if how != "" {
		f.sum = hashString(how)
	}
	w.emit(&f)
	if !n.up {
		return // power fails after the program has ended
	}
	n.countCPU()
	n.up, n.paused, n.terminating = false, false, false
	n.incarnation++
	n.fields = nil // before killAll, whose events a recorder sees
	n.killAll()
	n.inlineProc = nil
	n.inbox = Port{node: n, isDefault: true}
	for i := range n.postponed {
		delete(w.sends, n.postponed[i].cause)
	}
	clear(n.serving)
	n.ports, n.postponed, n.streams, n.onTerminate = nil, nil, nil, nil
	n.pools, n.lastPool = nil, nil
	n.cpu.reset(w)
}

// endCaller ends the running process if it belongs to the crashed incarnation of n.
func (n *Node) endCaller() {
	if n.w.watch.hung {
		return // the hanging goroutine still uses the world
	}
	if p := n.w.running; p != nil && p.node == n && !p.handler && p.crashed() {
		n.w.kill(p)
	}
}

// killAll ends the processes of the crashed incarnation, except the running one. It starts over
// after each, because deferred functions can restart the node and so start new processes.
func (n *Node) killAll() {
	for !n.w.watch.hung {
		p := n.first
		for p != nil && (p == n.w.running || p.killed || !p.crashed()) {
			p = p.younger
		}
		if p == nil {
			return
		}
		n.w.kill(p)
		n.w.watch.noProgress.Store(false) // each process has as much time as an event
	}
}

// Restart boots the node, unless it is disabled. If it is up, it crashes first.
func (n *Node) Restart() {
	if n.up {
		n.crash()
	}
	if !n.up && n.disabled == 0 && !n.w.watch.hung { // a deferred function can have restarted it
		n.start()
	}
	n.endCaller()
}

// Pause stops the node like a stopped process or a long garbage collection. It keeps its
// memory. Messages, timers and work wait until [Node.Resume]. Messages that have arrived by
// then are not lost, even if their link is cut.
func (n *Node) Pause() {
	if !n.up || n.paused {
		return
	}
	n.countCPU()
	n.paused = true
	if !n.cpu.quota.isThrottled() {
		n.cpu.pause()
	}
	n.w.emit(&fact{kind: KindPause, node: n, cause: n.w.cause})
}

// Resume continues a paused node. Events that were due during the pause now happen at once, in
// their original order. Interrupted work continues where it stopped.
func (n *Node) Resume() {
	if !n.paused {
		return
	}
	w := n.w
	n.countCPU()
	n.paused = false
	before := w.cause
	w.cause = w.emit(&fact{kind: KindResume, node: n, cause: before})
	if !n.cpu.quota.isThrottled() {
		n.cpu.resume()
	}
	if n.cpu.quota != nil {
		n.cpu.quota.enforce()
	}
	if len(n.postponed) != 0 {
		w.fireAfter(0, n, 0)
	}
	w.cause = before
}

// fire handles the first postponed event. The next one follows a nanosecond later, because
// events with equal times would be shuffled.
func (n *Node) fire(w *World, _ uint64) {
	if n.paused || len(n.postponed) == 0 {
		return
	}
	e := n.postponed[0]
	if n.postponed = n.postponed[1:]; len(n.postponed) != 0 {
		w.fireAfter(1, n, 0)
	}
	p := e.proc
	if e.kind == doWake {
		p = w.wakeUp(p, e.cause)
	} else {
		p = w.dispatch(&e)
	}
	if p != nil {
		w.resumeProc(p)
	}
}

// postpone stores an event that is due while the node is paused.
func (n *Node) postpone(e pending) { n.postponed = append(n.postponed, e) }

// cancelPostponed removes the matching postponed events and reports whether there were any.
func (n *Node) cancelPostponed(match func(e pending) bool) bool {
	before := len(n.postponed)
	n.postponed = slices.DeleteFunc(n.postponed, match)
	return len(n.postponed) != before
}

// addProc adds a process to the list of the node. The list keeps the order of creation, so that
// a crash ends processes in a reproducible order.
func (n *Node) addProc(p *Proc) {
	p.older, p.younger = n.last, nil
	if n.last != nil {
		n.last.younger = p
	} else {
		n.first = p
	}
	n.last = p
}

func (n *Node) removeProc(p *Proc) {
	if p.older != nil {
		p.older.younger = p.younger
	} else {
		n.first = p.younger
	}
	if p.younger != nil {
		p.younger.older = p.older
	} else {
		n.last = p.older
	}
}

// inline returns the Proc for handlers and timers.
func (n *Node) inline() *Proc {
	if n.inlineProc == nil {
		n.inlineProc = &Proc{w: n.w, node: n, name: n.name, incarnation: n.incarnation, handler: true, index: -1}
	}
	n.inlineProc.span = 0
	return n.inlineProc
}

// Show sets the function that returns the visible state of the node, such as role, term or lag.
// Views call it often, so it must be cheap. It must not change anything. A crash removes it.
func (p *Proc) Show(fields func() []Field) {
	if !p.mustBeRunning().crashed() {
		p.node.fields = fields
	}
}

// Fields returns the state that the node shows, see [Proc.Show].
func (n *Node) Fields() []Field {
	if n.fields == nil {
		return nil
	}
	return n.fields()
}

// Field returns the value of a field, or "" if there is none.
func (n *Node) Field(name string) string {
	for _, f := range n.Fields() {
		if f.Name == name {
			return f.Value
		}
	}
	return ""
}

// Supervise says that something in the cluster restarts the node's program, such as the kubelet of
// Kubernetes. So the end of a fault does not.
func (n *Node) Supervise() { n.supervised = true }

// Supervised reports whether [Node.Supervise] was called.
func (n *Node) Supervised() bool { return n.supervised }

// Disable keeps the node from booting again until enable is called, once. It does not end a program that runs.
func (n *Node) Disable() (enable func()) {
	n.disabled++
	return func() { n.disabled-- }
}

// Disabled reports whether [Node.Disable] keeps the node from booting.
func (n *Node) Disabled() bool { return n.disabled > 0 }

// SetLabel sets a label. Faults and checks can select nodes by their labels.
func (n *Node) SetLabel(name, value string) {
	for i := range n.labels {
		if n.labels[i].Name == name {
			n.labels[i].Value = value
			return
		}
	}
	n.labels = append(n.labels, Field{name, value})
}

// Label returns the value of a label, or "" if there is none.
func (n *Node) Label(name string) string {
	for _, f := range n.labels {
		if f.Name == name {
			return f.Value
		}
	}
	return ""
}
