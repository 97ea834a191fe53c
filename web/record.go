package web

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/orrery-sim/orrery/internal/view/scene"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/sim"
	"github.com/orrery-sim/orrery/sim/record"
)

// Part is what happened in a stretch of virtual time. Times are in microseconds, nodes are indexes, and
// rows are arrays, so that a record is small.
//
// A record has two levels of detail. All of the run is there at some hundred moments, which is enough to play
// it fast. Every message and every change of a node is there only for the scenes around the sentences.
type Part struct {
	To       int64      `json:"to"`                 // how far the run has come
	Nodes    []Node     `json:"nodes,omitempty"`    // those that are new, servers first
	Shapes   [][]string `json:"shapes,omitempty"`   // new lists of field names
	States   [][]any    `json:"states,omitempty"`   // time, node, condition, shape, value of each field
	Links    [][]any    `json:"links,omitempty"`    // time, from, to, condition
	Traffic  [][]any    `json:"traffic,omitempty"`  // time, from, to: some of the messages
	Messages [][]any    `json:"messages,omitempty"` // sent, ended, from, to, fate, name
	Ops      [][]any    `json:"ops,omitempty"`      // called, ended, client, text, outcome, output, stale

	View any `json:"view,omitempty"` // progress, for a page that waits; its form changes with the page
}

// Node is a server or a client.
type Node struct {
	Name    string `json:"name"`
	Client  bool   `json:"client,omitempty"`
	Site    string `json:"site,omitempty"`
	Service string `json:"service,omitempty"` // the label "service"
	Depth   int    `json:"depth,omitempty"`   // the number of calls from a client to this service
}

// Conditions of nodes and links.
const (
	well    = iota
	down    // a crashed node, or a cut link
	limping // a paused node, or a link that loses, holds or delays messages
)

// frames is the number of moments at which all of a run is recorded.
const frames = 600

// chartEvents is the number of events after which a page that waits gets the charts so far.
const chartEvents = 60_000

// recorder turns the record of a run into parts.
type recorder struct {
	*record.Run
	run    *scenarios.Run
	send   func(Part)
	part   Part
	every  time.Duration // between two frames
	next   time.Duration // when the next frame is due
	sent   time.Duration // when the last part was sent
	seen   uint64        // the event of the last frame
	nodes  int           // nodes that were sent
	shapes map[string]int
	states []string // the row of each node in the last frame
	links  map[record.Pair]int
	calls  map[[2]string]bool // between services, until the first part is sent
	events []uint64           // of the sentences

	scenario   *scenarios.Scenario // as it was asked for: a storm can draw another one for the run
	options    scenarios.Options
	watcher    *scene.Watcher
	scene      *scene.Scene // when the run is over
	outcome    sim.Status
	replayable *record.Run // see complete
	live       bool        // somebody waits for the parts
	charted    uint64      // the event of the last chart in a part
}

// Record runs a scenario. It calls send with each part of the record while the run goes on, and returns the
// end of the record.
func Record(s *scenarios.Scenario, o scenarios.Options, send func(Part)) (*End, error) {
	return newRecorder(send).record(s, o)
}

func newRecorder(send func(Part)) *recorder {
	r := &recorder{send: send, shapes: map[string]int{}, links: map[record.Pair]int{}, calls: map[[2]string]bool{}}
	r.Run = record.New(record.Options{Instant: r.instant})
	return r
}

func (r *recorder) record(s *scenarios.Scenario, o scenarios.Options) (*End, error) {
	r.scenario, r.options = s, o
	observe := o.Observe
	o.Observe = func(run *scenarios.Run) {
		if observe != nil {
			observe(run)
		}
		r.begin(run)
	}
	run, err := scenarios.NewRun(s, o)
	if err != nil {
		return nil, err
	}
	defer run.Close()
	run.Start()
	out := run.Pass(nil)
	if hung := scene.EndRecord(r.Run, out); !hung {
		r.watcher.Finish()
		r.frame(r.Events())
	}
	r.scene = r.watcher.Scene()
	end, err := r.end(run.Judge(out))
	end.Pictures = r.pictures(s, o, end)
	return end, err
}

func (r *recorder) begin(run *scenarios.Run) {
	r.run = run
	r.every = max((run.Scenario.Run+run.Scenario.Settle)/frames, 10*time.Millisecond)
	r.Watch(run.World)
	r.watcher = scene.Watch(run, r.Run)
}

// instant records a frame if one is due, and sends a part from time to time.
func (r *recorder) instant(event uint64) {
	const parts = 30 // per run
	now := r.run.World.Now()
	if r.live && event >= r.charted+chartEvents {
		r.charted = event
		r.send(Part{To: micros(now), View: r.progress(chartOf(r.watcher.Scene()))})
	}
	if event == 0 || now < r.next {
		return
	}
	r.next = now - now%r.every + r.every
	r.frame(event)
	if now >= r.sent+r.every*frames/parts {
		if r.live {
			r.part.View = r.progress(nil)
		}
		r.flush()
		r.sent = now
	}
}

func (r *recorder) progress(c *chart) progress {
	return progress{End: micros(max(r.run.Scenario.Run+r.run.Scenario.Settle, r.run.World.Now())), Chart: c}
}

// frame records the cluster as it is after an event.
func (r *recorder) frame(event uint64) {
	v := r.At(event)
	for _, n := range v.Nodes[r.nodes:] {
		r.part.Nodes = append(r.part.Nodes, Node{Name: n.Name, Client: n.Client, Site: n.Site, Service: r.service(n.Name)})
		r.states = append(r.states, "")
	}
	r.nodes = len(v.Nodes)
	for i, s := range v.States {
		if row := r.state(v.At, i, s); row != nil && r.states[i] != fmt.Sprint(row[1:]) {
			r.states[i] = fmt.Sprint(row[1:])
			r.part.States = append(r.part.States, row)
		}
	}
	r.between(event)
	r.seen, r.part.To = event, micros(v.At)
}

// service returns the label "service" of a node. A node without one belongs to the service that its name begins
// with, as the monitor db-m1 to db.
func (r *recorder) service(name string) string {
	found := r.run.World.Lookup(name).Label("service")
	for _, n := range r.run.World.Nodes() {
		if s := n.Label("service"); found == "" && s != "" && strings.HasPrefix(name, s+"-") {
			return s
		}
	}
	return found
}

// deepen sets how deep the services lie behind the clients.
func deepen(nodes []Node, calls map[[2]string]bool) {
	depth := map[string]int{"": 0} // clients have no service
	for d, more := 1, true; more; d++ {
		more = false
		for call := range calls {
			from, reached := depth[call[0]]
			if _, known := depth[call[1]]; reached && from == d-1 && !known {
				depth[call[1]], more = d, true
			}
		}
	}
	for i := range nodes {
		if n := &nodes[i]; n.Service != "" {
			n.Depth = max(depth[n.Service], 1)
		}
	}
}

func (r *recorder) flush() {
	deepen(r.part.Nodes, r.calls)
	r.send(r.part)
	r.part = Part{To: r.part.To}
}

// state returns the row of a server's state.
func (r *recorder) state(at time.Duration, node int, s *record.State) []any {
	if s == nil || r.Nodes()[node].Client {
		return nil
	}
	names, values := fieldsOf(s, at)
	key := fmt.Sprint(names)
	shape, known := r.shapes[key]
	if !known {
		shape = len(r.shapes)
		r.shapes[key] = shape
		r.part.Shapes = append(r.part.Shapes, names)
	}
	return append([]any{micros(at), node, conditionOf(s), shape}, values...)
}

func conditionOf(s *record.State) int {
	switch {
	case !s.Up:
		return down
	case s.Paused:
		return limping
	}
	return well
}

// fieldsOf returns what a server shows, and what is unusual about its machine.
func fieldsOf(s *record.State, at time.Duration) (names []string, values []any) {
	names = []string{}
	add := func(name string, value any) { names, values = append(names, name), append(values, value) }
	for _, f := range s.Fields {
		add(f.Name, f.Value)
	}
	if role := scene.LeadingRole(s); role != "" {
		add("leads as", role)
	}
	if s.Busy > 0 || s.WorkQueue > 0 {
		add("busy", s.Busy)
		add("cores", s.Cores)
		add("queue", s.WorkQueue)
	}
	if s.Speed != 1 {
		add("speed", s.Speed)
	}
	if wrong := s.ClockErrorAt(at).Round(time.Millisecond); wrong != 0 {
		add("clock", wrong.Seconds())
	}
	return names, values
}

// between records what happened since the last frame: some of the messages, and every change of a link.
func (r *recorder) between(event uint64) {
	const most = 6 // messages
	n := 0
	var changes []uint64 // the last one of each moment
	var at time.Duration
	r.Skim(r.seen+1, true, int(event-r.seen), func(o record.Outline) bool {
		switch o.Kind {
		case sim.KindSend:
			if o.Node != o.Peer && n < most {
				r.part.Traffic = append(r.part.Traffic, []any{micros(o.At), o.Node, o.Peer})
				n++
			}
			if k := len(r.part.Nodes); !o.Answer && max(o.Node, o.Peer) < k { // the first part
				r.calls[[2]string{r.part.Nodes[o.Node].Service, r.part.Nodes[o.Peer].Service}] = true
			}
		case sim.KindCut, sim.KindMend, sim.KindDegrade, sim.KindRestore, sim.KindHeld, sim.KindRelease:
			if len(changes) > 0 && o.At == at {
				changes = changes[:len(changes)-1]
			}
			changes, at = append(changes, o.Number), o.At
		}
		return true
	})
	for _, change := range changes {
		r.changeLinks(r.At(change))
	}
}

// changeLinks records the links whose condition has changed since the last time.
func (r *recorder) changeLinks(v *record.View) {
	now := map[record.Pair]int{}
	for p, l := range v.Links {
		now[p] = limping
		if l.Cuts > 0 {
			now[p] = down
		}
	}
	for p := range r.links {
		if _, still := now[p]; !still {
			now[p] = well
		}
	}
	for _, p := range slices.SortedFunc(maps.Keys(now), func(a, b record.Pair) int { return (a.From-b.From)*len(v.Nodes) + a.To - b.To }) {
		if now[p] != r.links[p] {
			r.part.Links = append(r.part.Links, []any{micros(v.At), p.From, p.To, now[p]})
		}
		if r.links[p] = now[p]; now[p] == well {
			delete(r.links, p)
		}
	}
}
