package sim

import (
	"fmt"
	"time"
)

// Epoch is the time on every correct wall clock when a world starts.
var Epoch = time.Date(2000, time.January, 1, 0, 0, 0, 0, time.UTC)

// Config configures a world. The zero value works: seed 0, and links with a latency of 1 ms.
type Config struct {
	Seed uint64

	// Link is the default for all links. SetSites and SetLink override it.
	// If it has no latency, the latency is 1 ms. Its bandwidth is that of each node's network card,
	// which all messages of the node share. Other bandwidths limit a single link.
	Link Link

	// Cores is the default number of cores of a node. 0 means 1.
	Cores int

	// Disk is the default for all disks. SetDisk overrides it.
	Disk DiskConfig

	// Checking ends the run as crashed if a message is changed after it was sent.
	// This check costs time, but does not change the events.
	Checking bool

	// InstantLimit is the number of events that may happen at the same virtual time before the run
	// ends as a livelock. 0 means 1,000,000. As many events within 10 ms are a livelock too, but never
	// fewer than 1,000,000.
	InstantLimit int

	// WaitingLimit is the number of requests that may wait at once. Beyond it, the run ends as unknown and
	// names the longest queue. A blocked process counts as four requests, unless it waits as a [Continuation].
	// Ten messages or timers count as one. 0 means no limit.
	WaitingLimit int

	// HangAfter is how much CPU time a process may use without blocking before the run
	// ends and names it. 0 means 5 s, or 60 s under the race detector. A process that
	// waits for a Go channel, lock or sleep ends the run at once.
	HangAfter time.Duration

	// Outside is needed to find such processes in a bubble of package testing/synctest.
	// It must call a function in a goroutine outside of the bubble and wait for it.
	// Package simtest sets it.
	Outside func(f func())

	// StreamTimeout ends a call or a stream with [ErrBroken] if nothing is acknowledged for this long, like
	// TCP_USER_TIMEOUT. With 0 or more than 15 minutes, only the limits of Linux apply.
	//
	// Deprecated: Use the timeouts of [Call] and [Conn.RecvTimeout].
	StreamTimeout time.Duration
}

// instantLimit is the default of Config.InstantLimit.
const instantLimit = 1_000_000

func (c *Config) fill() {
	if c.Link.Latency.IsZero() {
		c.Link.Latency = Constant(time.Millisecond)
	}
	c.Link.validate("Config.Link")
	c.Disk.normalize("Config.Disk")
	if c.Cores < 0 {
		panic(fmt.Sprintf("sim: Config.Cores is %d; a node has at least 1 core", c.Cores))
	}
	if c.InstantLimit < 0 || c.HangAfter < 0 {
		panic("sim: Config.InstantLimit and HangAfter must not be negative")
	}
	if c.StreamTimeout < 0 {
		panic("sim: Config.StreamTimeout must not be negative")
	}
	if c.WaitingLimit < 0 {
		panic("sim: Config.WaitingLimit must not be negative")
	}
	c.Cores = orDefault(c.Cores, 1)
	c.InstantLimit = orDefault(c.InstantLimit, instantLimit)
	c.HangAfter = orDefault(c.HangAfter, hangAfter)
}

func orDefault[T comparable](v, otherwise T) T {
	var zero T
	if v == zero {
		return otherwise
	}
	return v
}

// World is one simulated cluster: its nodes, links and clients, and their virtual clock.
// Exactly one process runs at a time, so simulated code needs no locks. Do not use a world
// from several goroutines. Different worlds are independent and can run in parallel.
type World struct {
	config Config
	draws  uint64  // the seed of everything that is drawn from now on, see Reseed
	drawn  []*Rand // the streams that Rand returned
	now    int64   // virtual time in nanoseconds
	number uint64  // of the last event
	cause  uint64  // number of the current event, which causes what happens now
	hash   uint64

	messages uint64 // number of messages sent

	queue queue
	order permuter
	seq   uint64 // number of events scheduled in the normal class
	acts  uint64 // number of events scheduled by At
	slab  []pending
	free  int32 // first free slot of slab, -1 if there is none
	dead  int   // number of cancelled events whose keys are still in the queue

	prefetched uint64 // keeps the compiler from removing the reads of prefetch

	nodes         []*Node
	names         []string // of the nodes; faster to read than nodes[i].name
	byName        map[string]*Node
	addrs         map[string]address // results of resolve
	addrCache     addressCache       // results of recent lookups in addrs
	ports         map[string]uint16  // numbers by name
	portName      []string           // names by number
	links         map[uint64]*link   // links that differ from the default of their sites
	sends         map[uint64]uint64  // for messages that were held or resent: the number of the send event, by the event that continued the message
	failedLookups map[uint64]int     // number of impairments that keep a node from finding another
	sites         siteMap
	isolated      []*Partition // partitions that also cut off nodes added later
	defaultLink   link
	loopback      link
	clients       int // number of client processes that have not ended

	running        *Proc   // the process or handler that runs now; nil if the kernel runs
	goroutine      uintptr // the only one that may use the world now; 0 between runs
	lastRun        *Proc   // the process or handler that ran last
	procs          []*Proc
	endedProcs     []*Proc // their indices can be reused
	spareProcs     []Proc  // not yet used
	spareSegments  []segment
	freeCoroutines []*coroutine
	coroutines     int // free or not

	heldMessages []*heldMessage // messages held by HoldMessage
	observers    []*Observer
	inObserver   bool           // an observer runs now
	observed     Event          // the event that observers see, reused to avoid allocations
	mask         func(*Event)   // see MaskEvents
	unsimulated  []string       // see World.Unsimulated
	chances      map[string]int // by check
	stalled      []Stalled
	invariants   []invariant
	onClose      []func()
	checkpoints  []Checkpoint
	digester     digester       // of message bodies
	mutation     *mutationCheck // nil unless Config.Checking is set

	ended           *Outcome // why the run ended; nil if it can continue
	mentions        []any
	endedByDeadlock bool
	instant         int // number of events at time instantAt
	instantAt       int64
	steps           int // number of events since stepsAt, at most InstantLimit
	stepsAt         int64
	watch           watchdog
	driving         bool // Run or a similar method is active
	closed          bool
}

// New returns an empty world. It panics if the configuration is invalid. Call Close when you
// are done: blocked processes hold memory until then.
func New(config Config) *World {
	config.fill()
	w := &World{
		config: config,
		draws:  config.Seed,
		hash:   config.Seed,
		order:  newPermuter(config.Seed),
		free:   -1,
		byName: map[string]*Node{},
		addrs:  map[string]address{},
		ports:  map[string]uint16{"": 0},
	}
	w.portName = []string{""}
	w.defaultLink = *newLink(config.Link)
	w.loopback = *newLink(Link{Latency: Constant(20 * time.Microsecond)})
	if config.Checking {
		w.mutation = newMutationCheck()
	}
	return w
}

// Seed returns the seed of the world.
func (w *World) Seed() uint64 { return w.config.Seed }

// Now returns the virtual time since the start of the world. Simulated code cannot know it
// and uses [Proc.Now] or [Proc.Elapsed].
func (w *World) Now() time.Duration { return time.Duration(w.now) }

// Events returns the number of events so far, which is also the number of the last event.
func (w *World) Events() uint64 { return w.number }

// Messages returns how many messages nodes have sent: datagrams, calls, replies and stream
// messages, including those that nodes sent to themselves.
func (w *World) Messages() uint64 { return w.messages }

// Current returns the number of the current event, which causes whatever happens now. Between
// events it returns 0.
func (w *World) Current() uint64 { return w.cause }

// Rand returns the random stream for a purpose and a place, such as ("workload", "client 3").
// Streams are independent: drawing more from one changes nothing in the others. Each call
// restarts the stream: call it once and keep the result.
func (w *World) Rand(purpose, place string) *Rand {
	r := newRandNamed(w.draws, purpose, place)
	w.drawn = append(w.drawn, &r)
	return &r
}

// Reseed lets the run go on as if another seed had led to this moment. Everything random is drawn anew from now
// on: latencies, losses, the order of events, and the numbers in all streams. So a run with one past can have
// many futures, one for each n.
func (w *World) Reseed(n uint64) {
	w.draws = mix(w.draws, n)
	w.order = newPermuter(w.draws)
	for _, r := range w.drawn {
		r.reseed(n)
	}
	for _, node := range w.nodes {
		for _, r := range node.streams { // order-free: each stream changes by itself
			r.reseed(n)
		}
	}
}

// At schedules f for a virtual time, before all other events due then. Functions scheduled for
// the same time run in the order of the calls. Use it for faults, interventions and
// measurements. The text appears in traces. At panics if t is in the past.
func (w *World) At(t time.Duration, text string, f func()) Timer {
	if int64(t) < w.now {
		panic(fmt.Sprintf("sim: At(%v, %q): the time is already %v", t, text, w.Now()))
	}
	key := w.schedule(int64(t), classAct, &pending{kind: doAct, cause: w.cause, body: &act{text, f}})
	return Timer{w: w, key: key}
}

type act struct {
	text string
	f    func()
}

// Fail ends the run as violated after the current event. Check is the name of the check, and
// the formatted text says what it found.
func (w *World) Fail(check, format string, args ...any) {
	text := fmt.Sprintf(format, args...)
	node, proc := "", ""
	if p := w.running; p != nil {
		node, proc = p.node.name, p.name
	}
	if w.ended == nil {
		w.mentions = args
	}
	w.emit(&fact{kind: KindFail, cause: w.cause, sum: hashString(check), text: check + ": " + text})
	w.end(Outcome{Status: Violated, Reason: check + ": " + text, Check: check, Detail: text, Node: node, Proc: proc})
}

// Mentions returns the values in the text of the check that ended the run, see [World.Fail].
func (w *World) Mentions() []any { return w.mentions }

// Invariant calls f after every event and ends the run as violated if f returns an error. It
// must not change anything. If only a few events can break the invariant, an [Observer] that
// calls [World.Fail] is cheaper.
func (w *World) Invariant(name string, f func() error) {
	w.invariants = append(w.invariants, invariant{name, f})
}

type invariant struct {
	name  string
	holds func() error
}

func (w *World) checkInvariants() {
	for _, inv := range w.invariants {
		if err := inv.holds(); err != nil {
			w.Fail(inv.name, "%v", err)
			return
		}
	}
}

// Node adds a node and boots it at the current virtual time. The boot function also runs after
// every restart. Its variables are the memory of the node and are lost in a crash. The name
// must be unique and must not contain a colon, a bar or white space.
func (w *World) Node(name string, boot func(p *Proc)) *Node {
	return w.addNode(name, boot, false)
}

// Client adds a client: a process outside the cluster, on a node of its own. If no event is
// left and a client has not ended, the run is stuck.
func (w *World) Client(name string, run func(p *Proc)) *Node {
	return w.addNode(name, run, true)
}

// Lookup returns the node with this name, or nil.
func (w *World) Lookup(name string) *Node { return w.byName[name] }

// Nodes returns all nodes, including clients, in the order in which they were added. Do not
// change the slice.
func (w *World) Nodes() []*Node { return w.nodes }

// Close ends all processes and frees their memory. Their deferred functions run, but cannot
// change anything. Methods that only read still work on a closed world.
func (w *World) Close() {
	if w.driving {
		panic("sim: Close must not be called while the world runs")
	}
	if w.closed || w.watch.hung {
		return
	}
	w.closed = true
	for _, release := range w.onClose {
		defer release()
	}
	w.observers = nil
	number, hash := w.number, w.hash
	for _, n := range w.nodes { // all first, so that deferred functions of one cannot reach another
		if n.up {
			n.countCPU()
			n.up = false
			n.incarnation++
		}
	}
	w.supervise(func() {
		for _, n := range w.nodes {
			n.killAll()
		}
		for _, c := range w.freeCoroutines {
			c.stop()
		}
	})
	if w.watch.hung {
		return
	}
	w.number, w.hash = number, hash // ignore events caused by deferred functions
	w.freeCoroutines, w.procs, w.slab, w.queue = nil, nil, nil, queue{}
	if w.ended == nil {
		w.ended = &Outcome{Status: Unknown, Reason: "the world is closed"}
	}
}

// OnClose calls f in [World.Close], after all processes have ended. Use it to release something outside the
// simulation that must survive the crashes of a node. The last function added is called first.
func (w *World) OnClose(f func()) { w.onClose = append(w.onClose, f) }
