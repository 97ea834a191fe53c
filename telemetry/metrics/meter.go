package metrics

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/sim"
	"github.com/orrery-sim/orrery/sim/record"
	"github.com/orrery-sim/orrery/telemetry"
	"github.com/orrery-sim/orrery/telemetry/internal/scrape"
)

// Meter measures a run. Counters are updated at each event. Gauges show the states of the nodes at
// each tick. An event at the time of a tick belongs to that tick.
type Meter struct {
	Epoch time.Time // see [telemetry.Run]

	run    *scenarios.Run
	record *record.Run
	name   string
	every  time.Duration
	tables [families]table

	scraper *scrape.Scraper

	ticks []time.Duration // at equal distances, except the last
	due   time.Duration
	now   time.Duration

	nodes   map[string]*node
	order   []*node
	calls   map[uint64]bool // calls in flight
	serving map[uint64]request
	log     int // number of entries of the fault log that are counted
	errors  map[string]bool
	measure []scenarios.Measure
}

// node is what the meter keeps of a node, besides its state in the record.
type node struct {
	*sim.Node
	index int  // in the record
	disk  bool // the node has used its disk
	open  int  // operations in flight, of a client
}

// request is a request that a node has received and not answered yet.
type request struct {
	node, method string
	at           time.Duration
}

// Least is the shortest interval between ticks: Prometheus stores times in milliseconds.
const Least = time.Millisecond

// Watch measures a run at intervals that are a multiple of [Least]. Call it from
// [scenarios.Options.Observe]. Call Finish when the run is over, before it is closed.
func Watch(r *scenarios.Run, every time.Duration) *Meter {
	if every < Least || every%Least != 0 {
		panic(fmt.Sprintf("metrics: every %v, expected a multiple of %v", every, Least))
	}
	m := &Meter{
		run: r, record: record.New(record.Options{Events: 1, Latest: true}), name: telemetry.Describe(r).Name, every: every, nodes: map[string]*node{}, calls: map[uint64]bool{}, serving: map[uint64]request{},
		errors: map[string]bool{}, scraper: scrape.New(r, every),
	}
	for i := range m.tables {
		m.tables[i] = table{family: &Catalog[i], series: map[labelValues]*series{}}
	}
	m.add(runInfo, 1, r.Scenario.FullName(), fmt.Sprint(r.World.Seed()), r.Scenario.System.Name, r.Options.Mutant)
	m.record.Watch(r.World)
	for _, n := range r.World.Nodes() {
		m.node(n.Name())
		m.add(nodeBoots, float64(n.Incarnation()), n.Name())
	}
	r.World.Observe(m)
	return m
}

func (m *Meter) add(family int, by float64, labels ...string) {
	m.tables[family].get(labels...).now[0] += by
}

func (m *Meter) set(family int, value float64, labels ...string) {
	s := m.tables[family].get(labels...)
	s.now[0], s.has = value, true
}

func (m *Meter) observe(family int, d time.Duration, labels ...string) {
	s := m.tables[family].get(labels...)
	i, _ := slices.BinarySearch(Buckets, d)
	s.now[i]++
	s.now[len(Buckets)+1] += float64(d) // in nanoseconds: sums of integers are exact
}

// node returns the state of a node. Nodes can be added at any time.
func (m *Meter) node(name string) *node {
	if m.nodes[name] == nil {
		m.addNodes()
	}
	return m.nodes[name]
}

// addNodes adds the new nodes of the world. The record has them in the same order.
func (m *Meter) addNodes() {
	for _, added := range m.run.World.Nodes()[len(m.order):] {
		n := &node{Node: added, index: len(m.order)}
		m.nodes[n.Name()], m.order = n, append(m.order, n)
	}
}

var _ sim.Observer = (*Meter)(nil)

// Event processes one event of the run.
func (m *Meter) Event(e *sim.Event) {
	for e.At > m.due {
		m.tick(m.due, e.Number-1)
		m.due += m.every
	}
	m.now = e.At
	m.scraper.Event(e)
	switch e.Kind {
	case sim.KindSpan:
		if _, ok := m.record.Operation(e.Number); ok {
			m.node(e.Node).open++
		}
	case sim.KindSpanEnd:
		if op, ok := m.record.Operation(e.Arg); ok {
			m.countOperation(&op)
		}
	case sim.KindBoot:
		m.add(nodeBoots, 1, e.Node)
	case sim.KindCrash:
		m.crashed(e)
	case sim.KindDisk, sim.KindDiskEnd:
		m.countDisk(e)
	default:
		m.countMessage(e)
	}
}

// verb returns the first word of a text, such as "write" or "sync".
func verb(text string) string {
	verb, _, _ := strings.Cut(text, " ")
	return verb
}

// countOperation counts an operation that has ended.
func (m *Meter) countOperation(op *record.Operation) {
	m.node(op.Client).open--
	kind, outcome := verb(op.Text), cmp.Or(op.Outcome, "unknown")
	m.add(operations, 1, kind, outcome)
	m.observe(operationDuration, op.Ended-op.Called, kind, outcome)
}

// crashed counts a crash, which ends everything that the node did.
func (m *Meter) crashed(e *sim.Event) {
	n := m.node(e.Node)
	m.add(nodeCrashes, 1, e.Node)
	n.open = 0
	maps.DeleteFunc(m.serving, func(_ uint64, r request) bool { return r.node == e.Node })
}

// cpuTime returns the CPU time that the node had used at a time since the previous event, after which it had state s.
func (n *node) cpuTime(s *record.State, at time.Duration) time.Duration {
	used, _ := n.CPUTime()
	if _, throttled := n.Throttling(); s.Up && !s.Paused && throttled == 0 { // a throttled core is busy, but uses no time
		used -= time.Duration(s.Busy) * max(0, n.World().Now()-at)
	}
	return used
}

// countDisk counts disk operations.
func (m *Meter) countDisk(e *sim.Event) {
	m.node(e.Node).disk = true
	switch {
	case e.ProcID == 0: // a fault
	case e.Kind == sim.KindDisk:
		m.add(diskIO, float64(e.Arg), e.Node, verb(e.Text))
	default:
		m.add(diskOperations, 1, e.Node, verb(e.Text))
		m.add(diskTime, float64(e.At-e.Since), e.Node, verb(e.Text))
		if err, failed := e.Body.(error); failed {
			m.add(diskErrors, 1, e.Node, m.errorType(err.Error()))
		}
	}
}

// countMessage counts messages, calls and their failures.
func (m *Meter) countMessage(e *sim.Event) {
	switch e.Kind {
	case sim.KindSend:
		m.add(messagesSent, 1, e.Node, e.Peer)
		if r, ok := m.serving[e.Call]; ok && e.Answer && r.node == e.Node {
			failure := ""
			if err, failed := e.Body.(error); failed {
				failure = m.errorType(err.Error())
			}
			m.observe(requestDuration, e.At-r.at, r.node, r.method, failure)
			m.scraper.Served(r.node, r.method, failure != "", e.At-r.at)
			delete(m.serving, e.Call)
		}
		if e.Call != 0 && !e.Answer {
			m.calls[e.Call] = true
			m.add(rpcCalls, 1, e.Node)
		}
	case sim.KindDeliver:
		m.add(messagesDelivered, 1, e.Peer, e.Node)
		if e.Call != 0 && !e.Answer {
			m.serving[e.Call] = request{e.Node, record.Name(e.Body), e.At}
		}
		if err, failed := e.Body.(error); e.Answer && failed && m.calls[e.Call] {
			m.add(rpcErrors, 1, e.Node, m.errorType(err.Error()))
		}
		if e.Answer {
			delete(m.calls, e.Call)
		}
	case sim.KindWake:
		if e.Call != 0 {
			delete(m.calls, e.Call)
			m.add(rpcErrors, 1, e.Node, sim.ErrTimeout.Error())
		}
	case sim.KindBreak:
		m.add(connectionsBroken, 1, e.Node, e.Peer)
	case sim.KindDrop:
		m.add(messagesDropped, 1, e.Peer, e.Node, m.errorType(e.Text))
	case sim.KindRefuse:
		m.add(messagesRefused, 1, e.Peer, e.Node)
	case sim.KindRetry:
		m.add(retransmissions, 1, e.Peer, e.Node)
	}
}

// mostErrors is the number of different error texts that become labels. The rest is counted as
// "other".
const mostErrors = 50

// errorType returns the label for an error text.
func (m *Meter) errorType(text string) string {
	if !m.errors[text] {
		if len(m.errors) >= mostErrors {
			return "other"
		}
		m.errors[text] = true
	}
	return text
}
