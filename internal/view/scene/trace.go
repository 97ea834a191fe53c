package scene

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"time"

	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/sim"
	"github.com/orrery-sim/orrery/sim/record"
)

// Trace is everything that one request of a client has caused.
type Trace struct {
	Text   string        `json:"text"`
	Client string        `json:"client"`
	Error  string        `json:"error,omitempty"`
	Start  time.Duration `json:"start_ns"`
	Took   time.Duration `json:"took_ns"` // for the client; servers can work on it for longer
	Spans  []Span        `json:"spans"`   // each before its children, and siblings in the order of their starts
	Logs   []Log         `json:"logs"`
	Focus  int           `json:"focus"` // the span of the event that was asked for, or else the one in which the error began
}

// Span is a row of a waterfall.
type Span struct {
	Event uint64        `json:"event"`
	Depth int           `json:"depth"`
	Kind  string        `json:"kind"` // a [record.SpanKind]
	Node  string        `json:"node"`
	Peer  string        `json:"peer,omitempty"`
	Name  string        `json:"name"`
	Title string        `json:"title"`
	Start time.Duration `json:"start_ns"`
	Took  time.Duration `json:"took_ns"`
	Error string        `json:"error,omitempty"`
}

// Log is a line that a node has logged for a request, an error, or something that has hit the request.
type Log struct {
	At    time.Duration `json:"at_ns"`
	Event uint64        `json:"event"` // 0 if a program has exported the line with a span
	Node  string        `json:"node,omitempty"`
	Text  string        `json:"text"`
	Error bool          `json:"error,omitempty"`
}

// ErrNoRequest is the error for an event that no request of a client has led to.
var ErrNoRequest = errors.New("this event belongs to no operation of a client")

// errGone is the error for events that a record has dropped, and cannot record again.
var errGone = errors.New("the record no longer has the events of this moment")

// joiner adds the spans that programs have exported to those of one operation.
type joiner func(traced []*record.Span) []*record.Span

// Trace returns the trace of a request of a client, or of the one that has led to a call. It waits for events that are
// still to come, or that the record has dropped: see [Replay].
func (s *Scene) Trace(ctx context.Context, rec *record.Run, r Request) (*Trace, error) {
	place := rec.Context(r.Event)
	if place.Root == 0 {
		return nil, ErrNoRequest
	}
	var spans []*record.Span
	err := await(ctx, rec, func() (complete bool) {
		spans, complete = rec.Trace(place.Root)
		return complete
	})
	if err != nil {
		return nil, err
	}
	if s.join != nil {
		spans = s.join(spans)
	}
	root := slices.IndexFunc(spans, func(s *record.Span) bool { return s.ID == place.Root })
	if root < 0 {
		return nil, ErrNoRequest
	}
	t := &Trace{Text: spans[root].Name, Client: spans[root].Node, Start: spans[root].Start, Took: spans[root].Took()}
	t.add(spans[root], childrenOf(spans, place.Root), 0, place.Root)
	t.Logs, t.Error = logsOf(rec, spans), t.Spans[0].Error
	t.endAnswered()
	origin := t.origin()
	if r.To == "" { // the client knows best why it has failed
		t.Error = r.Error
	} else if t.Error != "" && origin > 0 {
		t.Error = t.Spans[origin].Error
	}
	t.Focus = slices.IndexFunc(t.Spans, func(s Span) bool { return s.Event == place.Span })
	if t.Focus <= 0 {
		t.Focus = origin
	}
	return t, nil
}

// childrenOf returns the spans by their parents. A span whose parent is missing belongs to the root.
func childrenOf(spans []*record.Span, root uint64) map[uint64][]*record.Span {
	known := map[uint64]bool{}
	for _, s := range spans {
		known[s.ID] = true
	}
	children := map[uint64][]*record.Span{}
	for _, s := range spans {
		if known[s.Parent] {
			children[s.Parent] = append(children[s.Parent], s)
		} else if s.ID != root {
			children[root] = append(children[root], s)
		}
	}
	return children
}

// Unfinished is the error of a span that was still open when the trace ended.
const Unfinished = "unfinished"

// add adds a span and all below it. The span of a program has no event of its own, so it gets its parent's.
func (t *Trace) add(s *record.Span, children map[uint64][]*record.Span, depth int, event uint64) {
	if s.Kind != record.SpanProgram {
		event = s.ID &^ record.QueueBit
	}
	row := Span{
		Event: event, Depth: depth, Kind: s.Kind.String(), Node: s.Node, Peer: s.Peer, Name: s.Name, Title: s.Title(),
		Start: s.Start, Took: s.Took(), Error: s.Error,
	}
	if row.Error == record.Unfinished {
		row.Error = Unfinished
	}
	t.Spans = append(t.Spans, row)
	below := children[s.ID]
	slices.SortStableFunc(below, func(a, b *record.Span) int {
		return cmp.Or(cmp.Compare(a.Start, b.Start), cmp.Compare(a.StartEvent, b.StartEvent))
	})
	for _, child := range below {
		t.add(child, children, depth+1, event)
	}
}

// endAnswered ends the only call of a request that has succeeded, if the trace lacks its answer. All goroutines of a program
// are one process, so the record cannot tell for which request one of them wakes from a timer.
func (t *Trace) endAnswered() {
	isOwn := func(s Span) bool { return s.Depth == 1 && s.Kind == record.SpanCall.String() }
	i := slices.IndexFunc(t.Spans, isOwn)
	if t.Error != "" || i < 0 || t.Spans[i].Error != Unfinished || slices.ContainsFunc(t.Spans[i+1:], isOwn) {
		return
	}
	for k := i; k < len(t.Spans); k++ {
		if s := &t.Spans[k]; s.Error == Unfinished {
			s.Took = max(t.Start+t.Took-s.Start, 0)
		}
	}
	t.Spans[i].Error = ""
}

// origin returns the span in which the error of the request began. From the root on, it follows the last child that
// had failed when its parent ended.
func (t *Trace) origin() int {
	found := 0
	for {
		parent, next := &t.Spans[found], found
		for i := found + 1; i < len(t.Spans) && t.Spans[i].Depth > parent.Depth; i++ {
			s := &t.Spans[i]
			if s.Depth == parent.Depth+1 && s.Error != "" && s.Error != Unfinished && s.Start+s.Took <= parent.Start+parent.Took {
				next = i
			}
		}
		if next == found || parent.Error == "" {
			return found
		}
		found = next
	}
}

// logsOf returns the marks and the errors of spans, each once. It leaves out what nodes log for other requests.
func logsOf(rec *record.Run, spans []*record.Span) []Log {
	logs := []Log{}
	seen := map[uint64]bool{}
	for _, s := range spans {
		for _, m := range s.Marks {
			if s.Kind == record.SpanProgram {
				logs = append(logs, Log{At: m.At, Node: s.Node, Text: m.Name})
				continue
			}
			e, _ := rec.Event(m.Event)
			if root := rec.Context(m.Event).Root; seen[m.Event] || e.Kind == sim.KindNote && root != 0 && root != s.Trace {
				continue
			}
			seen[m.Event] = true
			line := Log{At: m.At, Event: m.Event, Node: e.Node, Text: m.Name, Error: e.Kind == sim.KindDrop || e.Kind == sim.KindCrash}
			if e.Kind == sim.KindNote {
				line.Text = e.Text
			}
			logs = append(logs, line)
		}
		if s.Kind == record.SpanCall && s.Error != "" && s.Error != record.Unfinished {
			logs = append(logs, Log{s.End, s.EndEvent, s.Node, "call of " + s.Name + " at " + s.Peer + " fails: " + s.Error, true})
		}
	}
	slices.SortStableFunc(logs, func(a, b Log) int { return cmp.Or(cmp.Compare(a.At, b.At), cmp.Compare(a.Event, b.Event)) })
	return logs
}

// Replay returns a function for [record.Options], with which a record gets back the events that it has dropped.
func Replay(s *scenarios.Scenario, o scenarios.Options) func() (*sim.World, func(), error) {
	o.Observe = nil
	return func() (*sim.World, func(), error) {
		run, err := scenarios.NewRun(s, o)
		if err != nil {
			return nil, nil, err
		}
		run.Start()
		return run.World, run.Close, nil
	}
}

// EndRecord finishes the record of a run that has ended. If a process hangs, it still owns the world. Then the record is only
// stopped, and nobody may ask the world anything.
func EndRecord(rec *record.Run, out sim.Outcome) (hung bool) {
	if out.Status == sim.Stuck && out.Stack != "" {
		rec.Stop()
		return true
	}
	rec.Finish()
	return false
}

// Await waits until a record has the events of a moment again, if it has dropped them.
func Await(ctx context.Context, rec *record.Run, at time.Duration) error {
	return await(ctx, rec, func() bool { return hasMoment(rec, at) })
}

// hasMoment reports whether a record has the events before and after a moment. If not, it requests them.
func hasMoment(rec *record.Run, at time.Duration) bool {
	event := rec.ByTime(at)
	return (event == 0 || rec.Has(event)) && (event >= rec.Events() || rec.Has(event+1))
}

// await asks until the answer is yes. It gives up if the record neither grows nor replays.
func await(ctx context.Context, rec *record.Run, ask func() bool) error {
	const pause, patience = 20 * time.Millisecond, 250 // a slow program can take seconds for an event
	for idle, events := 0, uint64(0); !ask(); idle++ {
		if _, _, replays := rec.Replaying(); replays || rec.Events() > events {
			idle, events = 0, rec.Events()
		}
		if rec.Err() != nil || rec.Stopped() || idle > patience {
			return cmp.Or(rec.Err(), errGone)
		}
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-time.After(pause):
		}
	}
	return nil
}
