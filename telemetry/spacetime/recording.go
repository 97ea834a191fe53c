// Package spacetime draws a window of a run as a space-time diagram: every node is a line, and
// every message an arrow from its sending to its arrival (Lamport, "Time, Clocks, and the
// Ordering of Events in a Distributed System", CACM 21(7), 1978). Operations, losses, crashes
// and faults are shown too.
//
// It also writes the window as a log with vector clocks for ShiViz (Beschastnikh et al.,
// "Debugging Distributed Systems", CACM 59(8), 2016).
package spacetime

import (
	"cmp"
	"fmt"
	"math"
	"strings"
	"time"

	"github.com/orrery-sim/orrery/checker"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/sim"
	"github.com/orrery-sim/orrery/sim/record"
)

// Window is an interval of virtual time, including both ends.
type Window struct {
	From, To time.Duration
}

func (w Window) holds(at time.Duration) bool { return at >= w.From && at <= w.To }

// String returns the form that [ParseWindow] reads.
func (w Window) String() string { return w.From.String() + "-" + w.To.String() }

// ParseWindow reads a window such as 4.9s-5.4s.
func ParseWindow(text string) (Window, error) {
	first, second, _ := strings.Cut(text, "-")
	from, err1 := time.ParseDuration(strings.TrimSpace(first))
	to, err2 := time.ParseDuration(strings.TrimSpace(second))
	if err1 != nil || err2 != nil || from < 0 || from >= to {
		return Window{}, fmt.Errorf("%q: expected two times, the earlier first, such as 4.9s-5.4s", text)
	}
	return Window{from, to}, nil
}

// Around returns the most interesting window of a run: around the first violation, else around
// the first fault, else the beginning.
func Around(r *scenarios.Report) Window {
	for _, c := range r.Checks {
		if c.Verdict == checker.Violated && c.History != nil && c.History.Violation != nil {
			return aroundViolation(c.History.Violation, r.At)
		}
	}
	const before, after, wide = 100 * time.Millisecond, 400 * time.Millisecond, 500 * time.Millisecond
	if at, ok := eventTime(r); ok {
		return within(Window{at - before, at + before}, r.At)
	}
	for _, m := range r.Timeline {
		if m.Fault != nil {
			return within(Window{m.At - before, m.At + after}, r.At)
		}
	}
	return within(Window{0, wide}, r.At)
}

// aroundViolation starts at the first operation involved, but limits the length so that
// messages stay readable.
func aroundViolation(v *checker.Violation, end time.Duration) Window {
	const longest, least = 400 * time.Millisecond, 5 * time.Millisecond
	from, to := v.Op.Call, v.Op.Return
	for _, x := range v.Contradicts {
		from = min(from, x.Call)
		if x.Return != checker.Never {
			to = max(to, x.Return)
		}
	}
	w := Window{max(time.Duration(from), time.Duration(to)-longest), time.Duration(to)}
	margin := max((w.To-w.From)/10, least)
	return within(Window{w.From - margin, w.To + margin}, end)
}

// eventTime returns the time of the event that the report blames. It is approximate: the
// history of the clients has no other events.
func eventTime(r *scenarios.Report) (time.Duration, bool) {
	if r.Event == 0 {
		return 0, false
	}
	if r.Event >= r.Events {
		return r.At, true
	}
	at, known := time.Duration(0), uint64(0)
	for _, op := range r.History().Ops {
		for _, m := range []struct {
			event uint64
			at    int64
		}{{op.CallEvent, op.Call}, {op.ReturnEvent, op.Return}} {
			if m.event > known && m.event <= r.Event {
				at, known = time.Duration(m.at), m.event
			}
		}
	}
	return at, known > 0
}

// within moves a window inside the run.
func within(w Window, end time.Duration) Window {
	w.From = max(w.From, 0)
	w.To = min(w.To, end)
	if w.To <= w.From {
		w.To = w.From + time.Millisecond
	}
	return w
}

// Of returns the settings for drawing a run: the operations of a violation stand out.
func Of(r *scenarios.Report) Drawing {
	d := Drawing{Title: fmt.Sprintf("%s, seed %d: %s", r.Scenario, r.Seed, r.Status), Marked: map[uint64]string{}}
	for _, c := range r.Checks {
		if c.History == nil || c.History.Violation == nil {
			continue
		}
		for _, x := range c.History.Violation.Contradicts {
			d.Marked[x.CallEvent] = "conflicting"
		}
		d.Marked[c.History.Violation.Op.CallEvent] = "offending"
		break
	}
	delete(d.Marked, 0) // an operation without events
	return d
}

// endless is the end of an interval that is still open.
const endless = time.Duration(math.MaxInt64)

// Recording is what happened in a window.
type Recording struct {
	Window     Window
	Cut        bool // the window was cut short because it had too many events
	Lanes      []*Lane
	Messages   []*Message // by time of sending
	Operations []record.Operation
	Busy       []*Stretch // disk operations and computation
	Faults     []*Fault

	events []sim.Event // those that the log contains
}

// Lane is the line of a node.
type Lane struct {
	record.Node
	Down, Paused []*Stretch
}

// Stretch is an interval in which a node was busy, down or paused.
type Stretch struct {
	Node, What string
	Event      uint64
	From, To   time.Duration
}

// Fault is an active fault.
type Fault struct {
	Text     string
	Event    uint64
	From, To time.Duration
}

// Fate is what happened to a message.
type Fate uint8

// The values of Fate.
const (
	UnderWay  Fate = iota
	Delivered      // it arrived
	Lost           // it was dropped
	Refused        // it arrived, but nothing accepted it
)

// Message is a message, or one copy of it.
type Message struct {
	Event        uint64 // the event of its sending
	ArrivedEvent uint64 // the event of its delivery or loss
	From, To     string
	Type         string // see [record.Name]
	Body         any
	Sent         time.Duration
	Arrived      time.Duration // the time of its arrival or loss
	Fate         Fate
	Why          string // why it was lost or refused
	Held         bool   // it was held back
	Retries      int
	Operation    uint64 // the operation that caused it, by event; 0 for internal messages
}

// ended returns when an operation ended.
func ended(o *record.Operation) time.Duration {
	if o.Return == 0 {
		return endless
	}
	return o.Ended
}

// title describes an operation and its outcome in a few words.
func title(o *record.Operation) string {
	text := o.Text
	switch {
	case o.Outcome == "ok" && o.Output != "" && o.Output != "nil":
		text += " = " + o.Output
	case o.Outcome == "failed":
		text += " ✗ failed"
	case o.Outcome != "ok":
		text += " ? " + cmp.Or(strings.Replace(o.Outcome, "unknown", "timed out", 1), "in flight")
	}
	return text
}
