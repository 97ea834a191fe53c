package sim

import (
	"fmt"
	"slices"
	"strings"
	"time"
)

// Kind is the kind of an [Event].
type Kind uint8

// The kinds of events. Each comment says what Node, Peer, Text, Arg and Body mean.
const (
	KindNone    Kind = iota
	KindBoot         // the node started; Arg counts its boots, from 1
	KindCrash        // the node lost its memory; Arg is the Arg of its boot, Text is empty for a power loss, else EndKilled, EndOutOfMemory or EndExited
	KindPause        // the node was paused
	KindResume       // the node resumed
	KindSpawn        // Proc started a process; Text is its name
	KindExit         // the process Proc ended
	KindWake         // a process continued after a fixed time; Text is the blocking call; if a Call has timed out, Peer is the other node
	KindTimer        // a timer set by After fired
	KindSend         // Node sent a message to Peer; Text is the port, Body the body
	KindDeliver      // a message from Peer arrived at Node; Text and Body as for KindSend; Cause is its send, or its latest hold or retry
	KindDrop         // a message from Peer to Node was lost; Text is the reason
	KindHold         // a message from Peer to Node is held
	KindRefuse       // Node refused a message from Peer: nobody listens, its inbox is full, or an error was injected; Text is the port
	KindRetry        // a stream from Peer to Node sent a message again after a timeout
	KindBreak        // a stream from Node to Peer broke; Text is the reason
	KindCut          // the link from Node to Peer was cut; Arg is the number of cuts now in force
	KindMend         // one cut of the link from Node to Peer was mended; Arg is the number of cuts left
	KindDegrade      // the link from Node to Peer was degraded; Text describes the change
	KindRestore      // one change of the link from Node to Peer was undone
	KindHeld         // the link from Node to Peer started to hold messages
	KindRelease      // the link from Node to Peer released its messages
	KindClock        // the node's clock was skewed, made to drift or synced; Text says how
	KindWork         // a process got a core, after waiting since Since; Arg is the work in nanoseconds
	KindWorkEnd      // the work ended
	KindDisk         // a process began a disk operation, or, without a process, a crash or fault changed the disk; Text describes it, Arg counts bytes
	KindDiskEnd      // a disk operation ended; Text describes it, Body is the error, if any, Arg the number of its KindDisk event
	KindNote         // a process logged a line; Text is the line
	KindSpan         // a span was opened; Text is its name, Body its attributes
	KindSpanEnd      // a span was closed; Text is its name, Body the attributes of its end, Arg the number of its KindSpan event
	KindAct          // a function scheduled by World.At ran; Text describes it
	KindFail         // a check failed; Text is its message
	KindLink         // the link from Node to Peer was configured; Text describes the new configuration
	KindCores        // the number of the node's cores changed; Text is the new number
	KindSpeed        // the speed of the node's cores changed; Text is the new multiple of full speed
	KindKill         // the process Proc was killed
	KindImpair       // the node was impaired or restored; Text says how
	KindSignal       // the node's program got SIGTERM; Arg is the grace period in nanoseconds
	kindCount
)

var kindNames = [kindCount]string{
	"none", "boot", "crash", "pause", "resume", "spawn", "exit", "wake", "timer", "send", "deliver",
	"drop", "hold", "refuse", "retry", "break", "cut", "mend", "degrade", "restore", "held", "release",
	"clock", "work", "work-end", "disk", "disk-end", "note", "span", "span-end", "act", "fail",
	"link", "cores", "speed", "kill", "impair", "signal",
}

// How a program has ended: the Text of a KindCrash event that is no power loss.
const (
	EndKilled      = "killed"
	EndOutOfMemory = "out of memory"
	EndExited      = "exited"
)

// String returns the name of the kind in traces, such as "deliver".
func (k Kind) String() string {
	if k < kindCount {
		return kindNames[k]
	}
	return fmt.Sprintf("kind(%d)", uint8(k))
}

// Event is the smallest step of a run. The same scenario, seed and interventions give the
// same events with the same numbers on every machine. An observer must not use an *Event
// after its call returns.
type Event struct {
	Number  uint64        // from 1
	Cause   uint64        // the event that led to this one; 0 if none did
	At      time.Duration // virtual time since the start of the world
	Kind    Kind
	Node    string        // where it happened; empty for the world as a whole
	Proc    string        // the process that was running; may be empty
	Peer    string        // the other node, for kinds that have one
	ProcID  uint64        // distinguishes processes with the same name; 0 for handlers and if none was running
	Born    uint64        // the event that started that process
	Span    uint64        // the event that opened the innermost open span of Proc; 0 if none is open
	Message uint64        // the KindSend event of the message that this event is about; 0 if none
	Call    uint64        // the KindSend event of the request, if this is about a request, its reply or its timeout; 0 if not
	Answer  bool          // the message is the reply to Call
	Since   time.Duration // when the wait, work, disk operation or span that ends here began; see Kind
	Arg     uint64        // see Kind
	Text    string        // see Kind
	Body    any           // see Kind; must not be changed
}

// Field returns the value of an attribute of a span, or "" if Body does not have it. Operations
// of clients end with an attribute "outcome", which is "ok" if they succeeded.
func (e *Event) Field(name string) string {
	fields, _ := e.Body.([]Field)
	for _, f := range fields {
		if f.Name == name {
			return f.Value
		}
	}
	return ""
}

// String returns the event as one line of a trace: number, time, node, kind, details, cause.
func (e *Event) String() string {
	var b strings.Builder
	fmt.Fprintf(&b, "%6d %12s  %-10s %-8s", e.Number, clockText(e.At), e.Node, e.Kind)
	switch e.Kind {
	case KindSend, KindCut, KindMend, KindDegrade, KindRestore, KindHeld, KindRelease, KindBreak, KindLink:
		fmt.Fprintf(&b, " -> %s", e.Peer)
	case KindDeliver, KindDrop, KindHold, KindRefuse, KindRetry:
		fmt.Fprintf(&b, " <- %s", e.Peer)
	}
	switch {
	case e.Text == "":
	case e.Kind == KindSend || e.Kind == KindDeliver || e.Kind == KindRefuse:
		fmt.Fprintf(&b, " port %s", e.Text)
	default:
		fmt.Fprintf(&b, " %s", e.Text)
	}
	if e.Body != nil {
		fmt.Fprintf(&b, " %s", bodyText(e.Body))
	}
	if e.Cause != 0 {
		fmt.Fprintf(&b, "  (by %d)", e.Cause)
	}
	return strings.TrimRight(b.String(), " ")
}

// bodyText returns a body as one line of at most 81 characters.
func bodyText(body any) string {
	s, isString := body.(string)
	if isString {
		s = fmt.Sprintf("%q", s)
	} else {
		s = fmt.Sprintf("%+v", body)
	}
	const most = 80
	if r := []rune(s); len(r) > most {
		s = string(r[:most]) + "…"
	}
	return s
}

// clockText formats a virtual time with 6 decimals, so that columns align: 1.500000s.
func clockText(d time.Duration) string {
	return fmt.Sprintf("%d.%06ds", d/time.Second, d%time.Second/time.Microsecond)
}

// Observer receives every event of a world, in order. It must not change anything: it may
// only call methods that read. Without observers, no Event values are built.
type Observer interface {
	Event(e *Event)
}

// ObserverFunc is a function used as an [Observer].
type ObserverFunc func(e *Event)

// Event calls f.
func (f ObserverFunc) Event(e *Event) { f(e) }

// Observe adds an observer. The returned function removes it. Observers can be added and
// removed at any time between two events.
func (w *World) Observe(o Observer) (remove func()) {
	watch := &o // identifies this registration, since an observer can be added twice
	w.observers = append(w.observers, watch)
	return func() {
		w.observers = slices.DeleteFunc(slices.Clone(w.observers), func(have *Observer) bool { return have == watch })
	}
}

// MaskEvents sets a function that can replace the Text and the Body of each event before the observers get it, to hide
// secrets. It must not change the body itself. The run, its hash and the functions of [World.OnMoment] are not affected.
func (w *World) MaskEvents(mask func(e *Event)) { w.mask = mask }

// A fact describes an event cheaply, with pointers instead of names. It becomes an Event
// only if there are observers.
type fact struct {
	kind  Kind
	node  *Node
	peer  *Node
	cause uint64
	arg   uint64
	sum   uint64 // digest of text and body, for the hash
	text  string
	body  any

	// For observers only. These follow from the other fields, so the hash omits them.
	send   uint64 // number of the message's KindSend event
	call   uint64 // ID of the call
	answer bool
	since  int64
}

// emit numbers an event, adds it to the hash and shows it to the observers. It returns the
// number.
func (w *World) emit(f *fact) uint64 {
	w.checkGoroutine()
	n := w.countEvent(f.kind, f.node, f.peer, f.cause, f.arg^f.sum)
	if len(w.observers) != 0 {
		w.notifyObservers(f)
	}
	return n
}

// countEvent numbers an event and adds it to the hash. The most frequent kinds call it
// directly and build a fact only if there are observers.
func (w *World) countEvent(kind Kind, node, peer *Node, cause, arg uint64) uint64 {
	n, p := int32(-1), int32(-1)
	if node != nil {
		n = node.id
	}
	if peer != nil {
		p = peer.id
	}
	return w.hashEvent(eventWord(kind, n, p), cause, arg)
}

// eventWord packs the kind and the nodes of an event into one word. The ID of a missing node is -1.
func eventWord(kind Kind, node, peer int32) uint64 {
	return uint64(kind) | uint64(node+1)<<8 | uint64(peer+1)<<36
}

func (w *World) notifyObservers(f *fact) {
	e := &w.observed
	*e = Event{
		Number: w.number, Cause: f.cause, At: time.Duration(w.now), Kind: f.kind,
		Arg: f.arg, Text: f.text, Body: f.body, Message: f.send, Call: f.call >> procBits, Answer: f.answer, Since: time.Duration(f.since),
	}
	if f.kind == KindSend || f.kind == KindDeliver || f.kind == KindRefuse {
		e.Text = w.portName[f.arg]
	}
	if f.node != nil {
		e.Node = f.node.name
	}
	if f.peer != nil {
		e.Peer = f.peer.name
	}
	if p := w.running; p != nil && p.node == f.node {
		e.Proc, e.Span = p.name, p.span
		if !p.handler {
			e.ProcID, e.Born = uint64(p.generation)<<32|uint64(p.index+1), p.born
		}
	}
	w.inObserver = true // so that a panic in an observer is not blamed on the process
	if w.mask != nil {
		w.mask(e)
	}
	for _, o := range w.observers {
		(*o).Event(e)
	}
	w.inObserver = false
	e.Body = nil // for the garbage collector
}
