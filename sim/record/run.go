package record

import (
	"sort"
	"sync"
	"sync/atomic"
	"time"

	"github.com/orrery-sim/orrery/sim"
)

// Run is the record of a run. It grows while the run goes on, and can be read at any time, also from
// other goroutines. Events are addressed by their numbers, which start at 1.
//
// A Run keeps a limited number of events, see [Options.Events]. Of the events that it has dropped, it
// still knows what the nodes and links looked like at every 4096th event. [Run.Has] tells whether an
// event is there. If Run can replay the run, it records dropped events again as soon as they are asked
// for.
type Run struct {
	options  Options
	recorder *recorder
	stopped  atomic.Bool

	mu     sync.Mutex // guards all below
	nodes  []Node
	index  map[string]int16 // of nodes
	routes map[route]int    // numbers them from 0
	procs  []string
	procID map[string]uint32 // index in procs
	chunks []*chunk
	kept   int    // number of chunks with events
	looks  uint64 // counts reads of chunks, to find the chunk that was not read for the longest time
	replay replays
	events uint64
	now    time.Duration
	err    error

	operations []Operation
	finished   bool
	tracing    *tracing // the latest trace that lacked an event, or nil
}

// Node is a node of the run.
type Node struct {
	Name   string
	Client bool
	Site   string
}

// entry is an event in compact form. Its number follows from its place.
type entry struct {
	at      time.Duration
	since   time.Duration
	arg     uint64
	procID  uint64
	text    string
	body    any
	cause   uint32
	message uint32
	end     uint32 // of a send: the event that ended the message, if that is in the same chunk
	nth     uint32 // of a send: see Message.Nth
	born    uint32
	span    uint32
	call    uint32
	proc    uint32 // index in Run.procs
	node    int16  // index in Run.nodes; -1 for none
	peer    int16
	kind    sim.Kind
	answer  bool
}

// Nodes returns the nodes in the order of the world, servers first. The caller must not change them.
func (r *Run) Nodes() []Node {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.nodes
}

// Events returns the number of the last event.
func (r *Run) Events() uint64 {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.events
}

// Now returns the time of the last event.
func (r *Run) Now() time.Duration {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.now
}

// Err returns an error if a replay of the run differed from the run. Dropped events then stay dropped.
func (r *Run) Err() error {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.err
}

// Has reports whether an event is there. A dropped event is requested from a replay, if there is one.
func (r *Run) Has(number uint64) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return number <= r.events && (number == 0 || r.look(chunkOf(number)))
}

// Time returns the time of an event, or 0 if there is none. For a dropped event, it is the time of an
// event shortly before.
func (r *Run) Time(number uint64) time.Duration {
	r.mu.Lock()
	defer r.mu.Unlock()
	if number == 0 || number > r.events {
		return 0
	}
	return r.timeOf(number)
}

// Event returns the event with this number. It returns false if the event has not happened yet, or
// was dropped.
func (r *Run) Event(number uint64) (sim.Event, bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if number == 0 || number > r.events {
		return sim.Event{}, false
	}
	return r.event(number)
}

func (r *Run) event(number uint64) (e sim.Event, ok bool) {
	x := r.entry(number)
	if x == nil {
		return e, false
	}
	return sim.Event{
		Number: number, Cause: uint64(x.cause), At: x.at, Kind: x.kind, Node: r.name(x.node), Peer: r.name(x.peer),
		Proc: r.procs[x.proc], ProcID: x.procID, Born: uint64(x.born), Span: uint64(x.span), Message: uint64(x.message), Call: uint64(x.call),
		Answer: x.answer, Since: x.since, Arg: x.arg, Text: x.text, Body: x.body,
	}, true
}

func (r *Run) name(node int16) string {
	if node < 0 {
		return ""
	}
	return r.nodes[node].Name
}

// Scan calls visit for each event from a number on, forward or backward, until visit returns false. It
// returns true if it ended at a dropped event. visit must not call methods of the run.
func (r *Run) Scan(from uint64, forward bool, visit func(e *sim.Event) bool) (missing bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for n := from; n >= 1 && n <= r.events; n = next(n, forward) {
		e, ok := r.event(n)
		if !ok {
			return true
		}
		if !visit(&e) {
			return false
		}
	}
	return false
}

func next(number uint64, forward bool) uint64 {
	if forward {
		return number + 1
	}
	return number - 1
}

// Outline is an event without its texts and its body. Nodes are indices in [Run.Nodes], or -1.
type Outline struct {
	Number, Cause uint64
	Span          uint64
	Arg           uint64
	At            time.Duration
	Kind          sim.Kind
	Node, Peer    int
	Answer        bool
}

// Skim is [Run.Scan] for outlines, which is many times faster. It visits a limited number of events.
func (r *Run) Skim(from uint64, forward bool, most int, visit func(o Outline) bool) (missing bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for n := from; n >= 1 && n <= r.events && most > 0; n = next(n, forward) {
		x := r.entry(n)
		if x == nil {
			return true
		}
		if !visit(Outline{n, uint64(x.cause), uint64(x.span), x.arg, x.at, x.kind, int(x.node), int(x.peer), x.answer}) {
			return false
		}
		most--
	}
	return false
}

// ByTime returns the last event at or before a time, or 0. If that event was dropped, it is one shortly
// before.
func (r *Run) ByTime(at time.Duration) uint64 {
	r.mu.Lock()
	defer r.mu.Unlock()
	k := sort.Search(len(r.chunks), func(i int) bool { return r.chunks[i].at > at }) - 1
	if k < 0 {
		return 0
	}
	if !r.look(k) {
		return first(k)
	}
	entries := r.chunks[k].entries
	return first(k) - 1 + uint64(sort.Search(len(entries), func(i int) bool { return entries[i].at > at }))
}

// isClient reports whether a node is a client. The caller must hold the lock.
func (r *Run) isClient(name string) bool {
	i, known := r.index[name]
	return known && r.nodes[i].Client
}

// past returns an earlier event, or nil if it is unknown or was dropped.
func (r *Run) past(number uint64) *entry {
	if number == 0 || number > r.events {
		return nil
	}
	if c := r.chunks[chunkOf(number)]; c.entries != nil {
		return &c.entries[(number-1)%chunkSize]
	}
	return nil
}
