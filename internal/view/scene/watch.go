package scene

import (
	"cmp"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/orrery-sim/orrery/checker"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/sim"
	"github.com/orrery-sim/orrery/sim/record"
)

// Watcher measures a run. Its memory does not grow with the length of the run.
type Watcher struct {
	run    *scenarios.Run
	record *record.Run

	nodes      map[string]*watched
	order      []*watched
	now        *interval
	due        time.Duration      // when it ends
	operations map[uint64]Request // in flight
	failed     []Request          // in this interval; the history has their errors only after their last event
	logged     int                // entries of the log of faults that are read
	traffic

	mu       sync.Mutex // guards the following against readers; only the goroutine of the run writes
	measured measured
	latest   *Scene // nil if something was measured since
}

// measured is everything from which a scene is built. Its lists only grow, or are replaced.
type measured struct {
	every, to, end time.Duration
	faultsEnd      time.Duration
	join           joiner
	intervals      []*interval
	members        []member
	grouped        int // members whose service is known
	arrows         []arrow
	faults         faultLog
}

// faultLog has the faults so far.
type faultLog struct{ over, active, skipped []Period }

// arrow is a pair of services.
type arrow struct{ from, to string }

// mostIntervals limits the intervals of a run, unless they would be longer than a second. If there are twice as many, they
// are joined in pairs. So a long run also has numbers soon, and when it is stopped early.
const mostIntervals = 250

// Watch measures a run, and leaves its hash as it is. Call it from [scenarios.Options.Observe], after the record has
// begun to watch the world.
func Watch(run *scenarios.Run, rec *record.Run) *Watcher {
	length := run.Scenario.Run + run.Scenario.Settle
	w := &Watcher{
		run: run, record: rec, nodes: map[string]*watched{}, now: &interval{}, operations: map[uint64]Request{},
		traffic: newTraffic(), measured: measured{every: min(Round(length/mostIntervals), time.Second), end: length},
	}
	w.due, w.measured.faultsEnd, w.measured.join = w.measured.every, run.Scenario.Run, watchExports(run)
	w.group()
	run.World.Observe(w)
	return w
}

// Round returns the shortest of the durations 1ms, 2ms, 5ms, 10ms, 20ms and so on that is at least d.
func Round(d time.Duration) time.Duration {
	for unit := time.Millisecond; ; unit *= 10 {
		for _, round := range []time.Duration{unit, 2 * unit, 5 * unit} {
			if round >= d {
				return round
			}
		}
	}
}

// Scene returns the scene of the intervals that are over. Any goroutine can call it. The result is the same
// pointer until another interval is over. The caller must not change it.
func (w *Watcher) Scene() *Scene {
	w.mu.Lock()
	m, s := w.measured, w.latest
	m.members = slices.Clone(m.members[:m.grouped])
	w.mu.Unlock()
	if s != nil {
		return s
	}
	s = m.scene()
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.measured.to == m.to && w.measured.end == m.end {
		w.latest = s
	}
	return s
}

// Finish measures the last interval. Call it when the run is over, before it is closed. Do not call it if a process
// has hung.
func (w *Watcher) Finish() {
	now := w.run.World.Now()
	w.advance(now)
	if now > w.measured.to || w.now.clients.calls > 0 || len(w.failed) > 0 {
		w.advance(w.due)
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	w.measured.end, w.latest = w.measured.to, nil
}

// Event implements [sim.Observer].
func (w *Watcher) Event(e *sim.Event) {
	if e.At >= w.due {
		w.advance(e.At)
	}
	switch e.Kind {
	case sim.KindSpan:
		if e.Span == 0 && w.node(e.Node).Client() {
			w.now.offered++
			w.operations[e.Number] = Request{Event: e.Number, From: e.Node, Text: e.Text, Start: e.At}
		}
	case sim.KindSpanEnd:
		w.endOperation(e)
	case sim.KindSend:
		w.send(e)
	case sim.KindDeliver:
		w.deliver(e)
	case sim.KindWake:
		if e.Call != 0 {
			w.endCall(e.Call, e.At, sim.ErrTimeout.Error())
		}
	case sim.KindCrash:
		maps.DeleteFunc(w.operations, func(_ uint64, r Request) bool { return r.From == e.Node })
		w.forget(w.node(e.Node))
		fallthrough
	case sim.KindBoot, sim.KindPause, sim.KindResume, sim.KindSignal:
		n := w.node(e.Node)
		w.mu.Lock()
		defer w.mu.Unlock()
		m := &w.measured.members[n.index]
		m.states = append(m.states, State{e.At, wordAfter(e, n.Node)})
	}
}

// endOperation counts the request of a client, if the event ends one.
func (w *Watcher) endOperation(e *sim.Event) {
	r, found := w.operations[e.Arg]
	if !found {
		return
	}
	delete(w.operations, e.Arg)
	r.Took = e.At - r.Start
	outcome := e.Field("outcome")
	if outcome == "" || outcome == checker.OutcomeOK.String() {
		w.now.clients.add(&r)
	} else {
		r.Error = outcome
		w.failed = append(w.failed, r)
	}
	w.endExchanges(r.Event, e.At, r.Error != "")
}

// node returns a node by its name. Nodes can be added at any time.
func (w *Watcher) node(name string) *watched {
	n := w.nodes[name]
	if n == nil {
		w.addNodes()
		n = w.nodes[name]
	}
	return n
}

func (w *Watcher) addNodes() {
	for _, added := range w.run.World.Nodes()[len(w.order):] {
		n := &watched{Node: added, index: len(w.order)}
		w.nodes[n.Name()], w.order = n, append(w.order, n)
		m := member{name: n.Name(), client: n.Client()}
		if word := wordOf(added); word != NotStarted {
			m.states = []State{{w.run.World.Now(), word}}
		}
		w.mu.Lock()
		w.measured.members = append(w.measured.members, m)
		w.mu.Unlock()
	}
}

// group finds the services of new nodes. That waits until it is needed: a node can have events before it has labels.
func (w *Watcher) group() {
	if w.addNodes(); w.measured.grouped == len(w.order) {
		return
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	for _, n := range w.order[w.measured.grouped:] {
		n.service, n.helper = serviceOf(n.Node, w.run.Scenario.System.Name)
		w.measured.members[n.index].service, w.measured.members[n.index].helper = n.service, n.helper
	}
	w.measured.grouped = len(w.order)
}

// advance ends the intervals that are over at a time. Only the first of them has had events.
func (w *Watcher) advance(now time.Duration) {
	m := &w.measured
	if now < w.due {
		return
	}
	w.group()
	w.countFailed()
	w.expire(now)
	intervals, every := append(slices.Clip(m.intervals), w.now), m.every
	idle := &interval{nodes: make([]cell, len(w.order))}
	count := now/every - time.Duration(len(m.intervals))
	for i, n := range w.order {
		used, available := n.CPUTime()
		idle.nodes[i] = cell{used: (used - n.used) / count, available: (available - n.available) / count, queue: queueOf(n.Node)}
		n.used, n.available = used, available
		c := at(&w.now.nodes, i)
		c.used, c.available, c.queue = idle.nodes[i].used, idle.nodes[i].available, idle.nodes[i].queue
	}
	for time.Duration(len(intervals)+1)*every <= now {
		if len(intervals) == 2*mostIntervals {
			intervals, every, idle = halved(intervals), 2*every, joined(idle, idle)
			continue
		}
		intervals = append(intervals, idle)
	}
	if len(intervals) == 2*mostIntervals {
		intervals, every = halved(intervals), 2*every
	}
	to := time.Duration(len(intervals)) * every
	faults := w.faults(to)
	w.now, w.due = &interval{}, to+every
	w.mu.Lock()
	defer w.mu.Unlock()
	m.intervals, m.every, m.to, m.end, m.faults = intervals, every, to, max(m.end, to), faults
	w.latest = nil
}

// halved joins each two intervals.
func halved(intervals []*interval) (half []*interval) {
	for pair := range slices.Chunk(intervals, 2) {
		half = append(half, joined(pair[0], pair[1]))
	}
	return half
}

// countFailed counts the requests that have failed in this interval, with their errors from the history.
func (w *Watcher) countFailed() {
	if len(w.failed) == 0 {
		return
	}
	history := w.run.Workload.Ops()
	for _, r := range w.failed {
		i, found := slices.BinarySearchFunc(history, r.Event, func(op checker.Operation, call uint64) int {
			return cmp.Compare(op.CallEvent, call)
		})
		if found && history[i].Error != "" {
			r.Error = history[i].Error
		}
		w.now.clients.add(&r)
	}
	w.failed = w.failed[:0]
}

// faults returns the faults up to now.
func (w *Watcher) faults(now time.Duration) faultLog {
	all := faultLog{over: w.measured.faults.over, skipped: w.measured.faults.skipped}
	if w.run.Faults == nil {
		return all
	}
	log := w.run.Faults.Log()
	for _, entry := range log[w.logged:] {
		if entry.Undo {
			all.over = append(all.over, Period{entry.Since, entry.At, entry.Text})
		} else if entry.Skipped != "" {
			all.skipped = append(all.skipped, Period{entry.At, entry.At, entry.Text + ": " + entry.Skipped})
		}
	}
	w.logged = len(log)
	for _, f := range w.run.Faults.Active() {
		all.active = append(all.active, Period{f.Since, now, f.Text})
	}
	return all
}
