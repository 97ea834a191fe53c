package sim

import (
	"fmt"
	"strings"
	"time"
)

// Status says how a run ended. Its value is also the exit code of programs that report it.
type Status int

// The ways in which a run ends.
const (
	OK       Status = iota // the run reached the requested time or event
	Violated               // a check failed
	Unknown                // the result could not be determined
	Stuck                  // clients wait forever, time does not advance, or a process does not block
	Crashed                // simulated code panicked
)

// String returns "ok", "violated", "unknown", "stuck" or "crashed".
func (s Status) String() string {
	names := [...]string{"ok", "violated", "unknown", "stuck", "crashed"}
	if s >= 0 && int(s) < len(names) {
		return names[s]
	}
	return fmt.Sprintf("status(%d)", int(s))
}

// ExitCode returns the exit code for this status.
func (s Status) ExitCode() int { return int(s) }

// Outcome describes how a run ended. All fields but Status, Event and At can be empty.
type Outcome struct {
	Status Status
	Reason string        // one line; empty if ok
	Check  string        // the check that failed, see [World.Fail]
	Detail string        // what that check said: Reason without its name
	Node   string        // the node where it happened
	Proc   string        // the process that was running
	Event  uint64        // the last event
	At     time.Duration // the virtual time
	Stack  string        // the Go stack of the process that panicked or hung
}

// OK reports whether the run reached the requested time or event.
func (o Outcome) OK() bool { return o.Status == OK }

// String returns "ok", or one line with status, reason and place.
func (o Outcome) String() string {
	if o.Status == OK {
		return "ok"
	}
	var b strings.Builder
	fmt.Fprintf(&b, "%s: %s (", o.Status, o.Reason)
	if o.Proc != "" {
		fmt.Fprintf(&b, "process %s, ", o.Proc)
	}
	if o.Node != "" {
		fmt.Fprintf(&b, "node %s, ", o.Node)
	}
	fmt.Fprintf(&b, "event %d at %v)", o.Event, o.At)
	return b.String()
}

// Ended reports whether the run has ended, and why. Running it further has no effect and
// returns the same outcome. Only a deadlock can be resolved from outside, for example by
// releasing a link or restarting a node. Then the run can continue.
func (w *World) Ended() (Outcome, bool) {
	if !w.hasEnded() {
		return Outcome{}, false
	}
	return *w.ended, true
}

// hasEnded reports whether the run has ended. It clears the outcome of a resolved deadlock.
func (w *World) hasEnded() bool {
	if w.endedByDeadlock && !w.deadlocked() {
		w.ended, w.endedByDeadlock = nil, false
	}
	return w.ended != nil
}

// deadlocked reports whether clients wait although no event is left.
func (w *World) deadlocked() bool { return w.clients != 0 && w.queue.len() == w.dead }

// end ends the run. Only the first call counts, because later problems are consequences.
func (w *World) end(o Outcome) {
	if w.ended == nil {
		o.Event, o.At = w.number, w.Now()
		w.ended = &o
	}
}

// deadlock ends the run and lists the waiting clients.
func (w *World) deadlock() {
	var waiting []string
	var first *Proc
	for _, n := range w.nodes {
		if !n.client {
			continue
		}
		for p := n.first; p != nil; p = p.younger {
			waiting = append(waiting, fmt.Sprintf("%s in %s", p.name, p.blocked))
			if first == nil {
				first = p
			}
		}
	}
	if first == nil {
		return
	}
	const most = 5
	if more := len(waiting) - most; more > 0 {
		waiting = append(waiting[:most], fmt.Sprintf("%d more", more))
	}
	w.end(Outcome{
		Status: Stuck, Node: first.node.name, Proc: first.name,
		Reason: "deadlock: clients wait, but no event is left: " + strings.Join(waiting, ", "),
	})
	w.endedByDeadlock = true
}
