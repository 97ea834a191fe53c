package record

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"github.com/orrery-sim/orrery/sim"
)

// Budget is the default number of events that a [Run] keeps.
const Budget = 800_000

// Options are the options of [New].
type Options struct {
	// Events is the number of events to keep; 0 means [Budget].
	Events int
	// Latest forgets everything about dropped events, and the operations that ended before. So a record of a
	// long run stays small.
	Latest bool
	// From is the first event that is needed. Earlier ones may count as dropped, and cost little time and memory.
	// It cannot be combined with Base or Replay.
	From uint64
	// Replay starts the same run again in a new world, so that dropped events can be recorded again. It
	// is called from another goroutine. If it is nil, dropped events are lost.
	Replay func() (w *sim.World, end func(), err error)
	// Instant is called when everything that happened at once is over, with the last event of it. The
	// nodes are then in the state that the record shows. It may be nil.
	Instant func(event uint64)

	// Base is the record of a run that equals this one up to the event Equal. These events are copied
	// from it, so they are there at once.
	Base  *Run
	Equal uint64
}

// New returns an empty record, or one with the events of Options.Base.
func New(o Options) *Run {
	if o.Events == 0 {
		o.Events = Budget
	}
	r := &Run{options: o, index: map[string]int16{}, procs: []string{""}, procID: map[string]uint32{"": 0}}
	r.routes = map[route]int{}
	r.recorder = &recorder{watcher: watcher{run: r}, tree: NewTree(depth, r.isClient), flying: map[uint64]*Message{}}
	if o.From > chunkSize {
		if o.Base != nil || o.Replay != nil {
			panic("record: Options.From cannot be combined with Base or Replay")
		}
		r.recorder.from = first(chunkOf(o.From))
	}
	if o.Base != nil {
		o.Base.mu.Lock()
		defer o.Base.mu.Unlock()
		r.recorder.copyFrom(o.Base, o.Equal)
		r.options.Base = nil // for the garbage collector
	}
	return r
}

// Watch records a world. Call it before the world's first step, and [Run.Finish] after its last. The
// hash of the run stays the same.
func (r *Run) Watch(w *sim.World) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.recorder.enter(w)
	for n := r.events + 1; n <= w.Events(); n++ { // nobody observed the construction of the world
		if e := (&sim.Event{Number: n}); n > r.recorder.from || !r.recorder.skip(e) {
			r.recorder.append(e)
		}
	}
	w.Observe(r.recorder)
}

// Finish records the states of the nodes after the last event. Do not call it if a process has hung: then
// call [Run.Stop], because the world must not be used.
func (r *Run) Finish() {
	r.recorder.instant(r.Events())
	r.mu.Lock()
	defer r.mu.Unlock()
	r.finished = true
}

// Copied returns the last event that was copied from Options.Base, or 0.
func (r *Run) Copied() uint64 { return r.recorder.copied }

// recorder appends the events of a world to a run.
type recorder struct {
	watcher
	tree   *Tree
	links  map[Pair]LinkState
	flying map[uint64]*Message // in flight; nil for those sent in the current chunk
	copied uint64              // the last event that came from another run
	hash   uint64              // of that run after hashAt
	hashAt uint64
	from   uint64 // the first event of the first chunk that has its events; 0 if all have them
}

// Event records an event.
func (rec *recorder) Event(e *sim.Event) {
	r := rec.run
	if r.stopped.Load() || e.Number <= rec.from && rec.skips(e) {
		return
	}
	if e.Number <= rec.copied {
		r.mu.Lock()
		defer r.mu.Unlock()
		rec.count(e)
		rec.compare(e)
		return
	}
	if rec.begins(e) {
		rec.instant(e.Number - 1)
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	rec.count(e)
	rec.append(e)
}

// compare checks that an event equals the copied one.
func (rec *recorder) compare(e *sim.Event) {
	r, x := rec.run, rec.entry(e)
	differs := e.Number == rec.hashAt && rec.world.Hash() != rec.hash
	if old := r.past(e.Number); old != nil {
		differs = differs || x.at != old.at || x.kind != old.kind || x.node != old.node
	}
	rec.follow(e.Number, &x)
	rec.tree.Place(e)
	if differs && r.err == nil {
		r.err = fmt.Errorf("the run is not repeatable: event %d differs from the previous run, although nothing was changed before event %d", e.Number, rec.copied)
	}
}

// instant ends everything that happened at once: it records the states of the nodes.
func (rec *recorder) instant(number uint64) {
	r := rec.run
	r.mu.Lock()
	if number <= rec.copied {
		rec.dirty = rec.dirty[:0]
	} else if number > 0 && number <= r.events {
		rec.sample(r.chunks[chunkOf(number)], number)
	}
	r.mu.Unlock()
	if r.options.Instant != nil {
		r.options.Instant(number)
	}
}

// append adds an event to the run.
func (rec *recorder) append(e *sim.Event) {
	r := rec.run
	x := rec.add(rec.chunk(e), e)
	rec.follow(e.Number, x)
	c, at := r.chunks[chunkOf(e.Number)], rec.tree.Place(e)
	c.contexts = append(c.contexts, context{uint32(at.Root), uint32(at.Span), uint32(at.Parent), uint32(at.Call)})
	r.events, r.now = e.Number, e.At
	rec.links = changeLink(rec.links, x)
	if e.Kind == sim.KindSpan || e.Kind == sim.KindSpanEnd {
		r.addOperation(e, x)
	}
}

// follow records whether a message is still in flight after an event.
func (rec *recorder) follow(number uint64, x *entry) {
	if x.kind == sim.KindSend {
		rec.flying[number] = rec.flying[number]
		return
	}
	send := uint64(x.message)
	if m, flying := rec.flying[send]; flying && ends(x.kind) {
		if m != nil {
			m.end(number, x)
		}
		delete(rec.flying, send)
	}
}

// chunk returns the chunk of an event. It adds a chunk if the event is the first one in it.
func (rec *recorder) chunk(e *sim.Event) *chunk {
	r := rec.run
	k := chunkOf(e.Number)
	if k < len(r.chunks) {
		return r.chunks[k]
	}
	c := &chunk{begin: e.Number, states: slices.Clone(rec.states), hash: rec.world.Hash(), at: e.At, entries: make([]entry, 0, chunkSize), contexts: make([]context, 0, chunkSize)}
	c.links, c.sent = maps.Clone(rec.links), slices.Clone(rec.sent)
	for send, m := range rec.flying { // order-free: sorted below
		if m == nil {
			sent := r.chunks[k-1].entries[(send-1)%chunkSize].sent(send)
			m = &sent
			rec.flying[send] = m
		}
		c.flying = append(c.flying, m)
	}
	slices.SortFunc(c.flying, func(a, b *Message) int { return cmp.Compare(a.Send, b.Send) })
	r.chunks = append(r.chunks, c)
	r.retain(k)
	return c
}

// watcher makes entries from the events of a world, and reads the states of its nodes. Except for
// begins, its methods need the lock of the run.
type watcher struct {
	run    *Run
	world  *sim.World
	nodes  []*sim.Node
	states []*State // the latest
	dirty  []int16  // nodes that may have changed since
	step   uint64   // the first event of the current instant

	sent []uint32 // the number of messages, by Run.routes
	nth  uint32   // of the current event
}

// enter starts to watch a world. All nodes are new.
func (w *watcher) enter(world *sim.World) {
	w.world = world
	w.addNodes()
	for i := range w.nodes {
		w.dirty = append(w.dirty, int16(i))
	}
}

// addNodes adds the nodes that are new in the world.
func (w *watcher) addNodes() {
	r := w.run
	all := w.world.Nodes()
	for _, n := range all[len(w.nodes):] {
		w.nodes = append(w.nodes, n)
		if len(r.nodes) < len(w.nodes) {
			r.index[n.Name()] = int16(len(r.nodes))
			r.nodes = append(r.nodes[:len(r.nodes):len(r.nodes)], Node{n.Name(), n.Client(), n.Site()})
		}
	}
	for len(w.states) < len(w.nodes) {
		w.states = append(w.states, nil)
	}
}

// starts reports whether an event of this kind is the first of an instant, so that everything before it
// is over.
func starts(k sim.Kind) bool {
	switch k {
	case sim.KindWake, sim.KindTimer, sim.KindDeliver, sim.KindAct, sim.KindBoot, sim.KindWorkEnd, sim.KindDiskEnd:
		return true
	}
	return false
}

// begins reports whether an event is the first of an instant: by its kind, or because its cause lies
// before the current instant.
func (w *watcher) begins(e *sim.Event) bool {
	if !starts(e.Kind) && e.Cause >= w.step {
		return false
	}
	w.step = e.Number
	return true
}

// entry returns an event in compact form.
func (w *watcher) entry(e *sim.Event) entry {
	return entry{
		at: e.At, since: e.Since, arg: e.Arg, text: e.Text, body: e.Body, cause: uint32(e.Cause), message: uint32(e.Message),
		procID: e.ProcID, born: uint32(e.Born), span: uint32(e.Span), call: uint32(e.Call), proc: w.run.proc(e.Proc),
		node: w.id(e.Node), peer: w.id(e.Peer), kind: e.Kind, answer: e.Answer, nth: w.nth,
	}
}

// add adds an event to its chunk.
func (w *watcher) add(c *chunk, e *sim.Event) *entry {
	c.entries = append(c.entries, w.entry(e))
	if ends(e.Kind) && e.Message != 0 && chunkOf(e.Message) == chunkOf(e.Number) {
		if sent := &c.entries[(e.Message-1)%chunkSize]; sent.end == 0 { // else this is another copy
			sent.end = uint32(e.Number)
		}
	}
	w.touch(c.entries[len(c.entries)-1].node)
	return &c.entries[len(c.entries)-1]
}

// touch records that a node may have changed.
func (w *watcher) touch(node int16) {
	if node >= 0 && !slices.Contains(w.dirty, node) {
		w.dirty = append(w.dirty, node)
	}
}

// id returns the index of a node, or -1.
func (w *watcher) id(name string) int16 {
	if name == "" {
		return -1
	}
	id, known := w.run.index[name]
	if !known || int(id) >= len(w.nodes) {
		w.addNodes()
		if id, known = w.run.index[name]; !known {
			return -1
		}
	}
	return id
}

// proc returns the index of a process name.
func (r *Run) proc(name string) uint32 {
	id, known := r.procID[name]
	if !known {
		id = uint32(len(r.procs))
		r.procID[name] = id
		r.procs = append(r.procs, name)
	}
	return id
}

// sample records the states of the nodes that have changed since the last sample.
func (w *watcher) sample(c *chunk, number uint64) {
	for _, i := range w.dirty {
		s := stateOf(w.nodes[i], number, c.entries[(number-1)%chunkSize].at, w.world.Now())
		if old := w.states[i]; old == nil || !old.same(&s) {
			s.share(old)
			w.states[i] = new(s) // a copy, so that a state without news is not allocated
			c.changes = append(c.changes, change{i, w.states[i]})
		}
	}
	w.dirty = w.dirty[:0]
}
