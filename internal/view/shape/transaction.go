package shape

import (
	"cmp"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/orrery-sim/orrery/internal/base/statement"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/scenarios/picture"
	"github.com/orrery-sim/orrery/sim"
	"github.com/orrery-sim/orrery/sim/record"
)

// Transaction is what lanes show at one time: an operation of a client with all that it causes, or a few that a story is about.
type Transaction struct {
	operations []record.Operation
	names      []string // by which the system knows it
	steps      []step   // in the order of their events; at least one
	lanes      []string // nodes, clients first
	followed   bool
}

// step is a message, or something that happens on one node.
type step struct {
	kind        stepKind
	event       uint64
	at          time.Duration
	from, to    string // the same, except for a message
	text        string
	lost, bad   bool
	repeats     int
	part        int    // of a message: the number of its operation, from 1, if several are shown together
	transaction string // of a phase
	phase       picture.Phase
}

type stepKind int

const (
	requestStep stepKind = iota
	replyStep
	phaseStep  // a server enters a phase
	resultStep // a client gives up, or a check fails
	stopStep   // a crash or a pause
	startStep
)

func (p step) words() string {
	if p.repeats > 0 {
		return fmt.Sprintf("%s ×%d", p.text, p.repeats+1)
	}
	return p.text
}

// Events returns the events of the steps.
func (t *Transaction) Events() (events []uint64) {
	for _, p := range t.steps {
		events = append(events, p.event)
	}
	return events
}

// collector sorts the events of a record into transactions.
type collector struct {
	picture.Lanes
	run    *record.Run
	all    []*Transaction
	byRoot map[uint64]*Transaction
	byName map[string]*Transaction
	sent   map[uint64]request          // by event: messages and statements
	latest map[string]*Transaction     // by client
	open   map[connection]*Transaction // the connections on which an SQL transaction has begun
	faults []step
}

type connection struct {
	server, client string
	number         int
}

type request struct {
	*Transaction
	body any
}

// collect reads the latest events of a record, as many as it keeps.
func collect(run *record.Run, lanes picture.Lanes) *collector {
	c := &collector{
		Lanes: lanes, run: run, byRoot: map[uint64]*Transaction{}, byName: map[string]*Transaction{}, sent: map[uint64]request{},
		latest: map[string]*Transaction{}, open: map[connection]*Transaction{},
	}
	const most, stretch = record.Budget * 7 / 8, 1024 // events
	var events []uint64
	for from := run.Events() - min(run.Events(), most) + 1; from <= run.Events(); from += stretch {
		run.Skim(from, true, stretch, func(o record.Outline) bool {
			switch o.Kind {
			case sim.KindSend, sim.KindNote, sim.KindCrash, sim.KindBoot, sim.KindPause, sim.KindResume:
				events = append(events, o.Number)
			}
			return true
		})
	}
	for _, number := range events {
		if e, kept := run.Event(number); kept {
			c.add(&e)
		}
	}
	return c
}

func (c *collector) add(e *sim.Event) {
	fault := step{event: e.Number, at: e.At, from: e.Node, to: e.Node}
	switch e.Kind {
	case sim.KindSend:
		c.message(e)
		return
	case sim.KindNote:
		c.statements(e)
		return
	case sim.KindCrash:
		maps.DeleteFunc(c.open, func(on connection, _ *Transaction) bool { return on.server == e.Node || on.client == e.Node })
		fault.kind, fault.text, fault.bad = stopStep, "crashes", true
	case sim.KindPause:
		fault.kind, fault.text, fault.bad = stopStep, "is paused", true
	case sim.KindBoot:
		fault.kind, fault.text = startStep, "starts"
	case sim.KindResume:
		fault.kind, fault.text = startStep, "resumes"
	}
	c.faults = append(c.faults, fault)
}

// of returns the transaction with a name, or else the transaction whose operation led to an event, or nil.
func (c *collector) of(event uint64, name string) *Transaction {
	if t := c.byName[name]; t != nil {
		return t
	}
	root := c.run.Context(event).Root
	t := c.byRoot[root]
	if t == nil {
		op, known := c.run.Operation(root)
		if !known {
			return nil
		}
		t = &Transaction{operations: []record.Operation{op}}
		c.byRoot[root], c.latest[op.Client], c.all = t, t, append(c.all, t)
	}
	if name != "" {
		c.byName[name], t.names = t, append(t.names, name)
	}
	return t
}

func (c *collector) message(e *sim.Event) {
	p := step{event: e.Number, at: e.At, from: e.Node, to: e.Peer}
	var t *Transaction
	if e.Answer {
		asked := c.sent[e.Call]
		if t, p.kind = asked.Transaction, replyStep; t == nil {
			return
		}
		if err, failed := e.Body.(error); failed {
			p.text, p.bad = err.Error(), true
		} else if c.Reply != nil {
			p.text = c.Reply(asked.body, e.Body)
		} else {
			p.text = cmp.Or(record.Describe(e.Body), "ok")
		}
	} else {
		name := ""
		if c.Request != nil {
			p.text, name = c.Request(e.Body)
		} else {
			p.text = record.Describe(e.Body)
		}
		if p.text == "" {
			return
		}
		t = c.of(e.Number, name)
		// A program that has waited for a lock goes on in the name of the operation that released it.
		if own := c.latest[e.Peer]; own != nil && name == "" && (t == nil || t.operations[0].Client != e.Peer) {
			t = own
		}
	}
	if t == nil || p.text == "" || e.Node == e.Peer {
		return
	}
	m, _ := c.run.Message(e.Number)
	p.lost = m.Fate == sim.KindDrop || m.Fate == sim.KindRefuse
	c.sent[e.Number], t.steps = request{t, e.Body}, append(t.steps, p)
}

var (
	begins  = regexp.MustCompile(`(?i)^(begin|start transaction)\b`)
	commits = regexp.MustCompile(`(?i)^(commit|end|rollback|abort)\s*;?$`)
)

// statements adds what PostgreSQL or Redis has executed.
func (c *collector) statements(e *sim.Event) {
	line, _ := statement.ParseLine(e.Text)
	if len(line.Statements) == 0 {
		return
	}
	on := connection{e.Node, line.Client, line.Connection}
	t := c.open[on] // it may have waited for a lock, and then the event belongs to the operation that released it
	if t == nil || begins.MatchString(line.Statements[0].Text) {
		t = c.of(e.Number, "")
	}
	for _, s := range line.Statements {
		if begins.MatchString(s.Text) {
			c.open[on] = t
		} else if commits.MatchString(s.Text) {
			delete(c.open, on)
		}
	}
	if t == nil {
		return
	}
	c.sent[e.Number] = request{Transaction: t}
	for _, s := range line.Statements {
		failed := strings.HasPrefix(s.Result, "ERR") || strings.HasPrefix(s.Result, "FATAL")
		t.steps = append(t.steps, step{event: e.Number, at: e.At, from: line.Client, to: e.Node, text: s.String(), bad: failed})
	}
}

// behind returns the transaction whose message led to an event, or nil.
func (c *collector) behind(event uint64) *Transaction {
	const most = 30 // causes
	for range most {
		e, kept := c.run.Event(event)
		if !kept {
			break
		}
		if t := cmp.Or(c.sent[event].Transaction, c.sent[e.Call].Transaction); t != nil {
			return t
		}
		event = e.Cause
	}
	return nil
}

// followed returns the transactions that a story is about as one, or nil.
func (c *collector) followed(story *scenarios.Story) *Transaction {
	const most = 3
	var list []*Transaction
	add := func(t *Transaction) {
		if t != nil && len(t.steps) > 0 && len(list) < most && !slices.Contains(list, t) {
			list = append(list, t)
		}
	}
	add(cmp.Or(c.byName[story.Follows.Value], c.byName[story.Follows.Name]))
	for _, s := range story.Sentences { // those that quote a statement
		if sent := c.sent[s.Event]; sent.body == nil {
			add(sent.Transaction)
		}
	}
	for _, call := range story.Follows.Operations {
		add(c.byRoot[call])
	}
	for _, s := range slices.Backward(story.Sentences) {
		if len(list) == 0 && story.Rule != "" {
			add(c.behind(s.Event))
		}
	}
	if len(list) == 0 {
		return nil
	}
	all := &Transaction{followed: true}
	slices.SortFunc(list, func(a, b *Transaction) int { return cmp.Compare(a.steps[0].event, b.steps[0].event) })
	for i, t := range list {
		all.operations, all.names = append(all.operations, t.operations...), append(all.names, t.names...)
		for _, p := range t.steps {
			if client := t.operations[0].Client; len(list) > 1 {
				if p.part = i + 1; p.from != client && p.to != client {
					p.text = client + ": " + p.text
				}
			}
			all.steps = append(all.steps, p)
		}
	}
	all.sort()
	return all
}

// samples returns one transaction from each part of the run: the longest of those that reach more than one server.
func (c *collector) samples() (list []*Transaction) {
	const parts = 16
	worth := func(t *Transaction) []int64 {
		nodes := map[string]bool{}
		for _, p := range t.steps {
			nodes[p.to], nodes[p.from] = true, true
		}
		return []int64{int64(min(len(nodes), 3)), int64(t.steps[len(t.steps)-1].at - t.steps[0].at)}
	}
	part := func(t *Transaction) time.Duration { return t.steps[0].at / (c.run.Now()/parts + 1) }
	all := slices.DeleteFunc(slices.Clone(c.all), func(t *Transaction) bool { return len(t.steps) == 0 })
	slices.SortStableFunc(all, func(a, b *Transaction) int { return cmp.Compare(a.steps[0].event, b.steps[0].event) })
	for _, t := range all {
		if last := len(list) - 1; last < 0 || part(list[last]) != part(t) {
			list = append(list, t)
		} else if slices.Compare(worth(t), worth(list[last])) > 0 {
			list[last] = t
		}
	}
	return list
}

func (t *Transaction) sort() {
	slices.SortStableFunc(t.steps, func(a, b step) int { return cmp.Compare(a.event, b.event) })
}

// violation adds the event at which a check failed, if that is on a node of the transaction and not before it.
func (t *Transaction) violation(run *record.Run, report *scenarios.Report) {
	e, _ := run.Event(report.Event)
	involved := slices.ContainsFunc(t.steps, func(p step) bool { return p.from == e.Node || p.to == e.Node })
	if report.Outcome() == sim.Violated && report.Blamed != "" && involved && e.Number >= t.steps[0].event {
		text := "violates " + report.Blamed
		t.steps = append(t.steps, step{kind: resultStep, event: e.Number, at: e.At, from: e.Node, to: e.Node, text: text, bad: true})
	}
}

// finish adds the lanes, the faults on them and the clients that gave up. It counts repeated messages instead of listing them.
func (t *Transaction) finish(faults []step) {
	for _, op := range t.operations {
		if !slices.Contains(t.lanes, op.Client) {
			t.lanes = append(t.lanes, op.Client)
		}
		if text := gaveUp[op.Outcome]; text != "" {
			t.steps = append(t.steps, step{kind: resultStep, event: op.Return, at: op.Ended, from: op.Client, to: op.Client, text: text, bad: true})
		}
	}
	t.sort()
	for _, p := range t.steps {
		for _, node := range []string{p.from, p.to} {
			if !slices.Contains(t.lanes, node) {
				t.lanes = append(t.lanes, node)
			}
		}
	}
	first, last := t.steps[0].event, t.steps[len(t.steps)-1].event
	until := t.steps[len(t.steps)-1].at + time.Second // a crash soon afterwards can undo what a story follows
	before := map[string]step{}                       // the last fault of each node
	for _, f := range faults {
		if f.event < first {
			before[f.from] = f
		} else if (f.event < last || t.followed && f.kind == stopStep && f.at < until) && slices.Contains(t.lanes, f.from) {
			t.steps = append(t.steps, f)
		}
	}
	for _, node := range t.lanes {
		if f := before[node]; f.kind == stopStep {
			f.event, f.at, f.text = first, t.steps[0].at, strings.Replace(f.text, "crashes", "is down", 1)
			t.steps = slices.Insert(t.steps, 0, f)
		}
	}
	t.sort()
	t.steps = withoutRepeats(t.steps)
}

var gaveUp = map[string]string{"failed": "fails", "unknown": "outcome unknown"}

// withoutRepeats counts a message as a repeat if the last one between its nodes was the same, and no node has changed since.
func withoutRepeats(steps []step) (kept []step) {
	last := map[[2]string]int{} // by sender and receiver: an index in kept
	for _, p := range steps {
		if p.kind > replyStep {
			clear(last)
		} else if i, known := last[[2]string{p.from, p.to}]; known && kept[i].repeatedBy(p) {
			kept[i].repeats++
			continue
		} else {
			last[[2]string{p.from, p.to}] = len(kept)
		}
		kept = append(kept, p)
	}
	return kept
}

func (p step) repeatedBy(later step) bool {
	return p.text == later.text && p.lost == later.lost && p.part == later.part
}
