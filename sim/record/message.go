package record

import (
	"slices"
	"time"

	"github.com/orrery-sim/orrery/sim"
)

// Message is a message between two nodes, and its end.
type Message struct {
	Send     uint64 // the event that sent it; identifies the message
	From, To int    // indices in [Run.Nodes]
	Sent     time.Duration
	Answer   bool // the reply to Call
	Call     uint64
	Body     any
	Nth      int // among the messages with this [Name] from From to To, from 1; 0 in a record with Options.From

	End   uint64        // the event that ended it: a delivery, loss or refusal; 0 while it is in flight
	Ended time.Duration // the time of End
	// Fate is the kind of End: [sim.KindDeliver], [sim.KindDrop], or [sim.KindRefuse] if no program ran.
	// It is [sim.KindNone] while the message is in flight. If the network has copied the message, the
	// first copy counts. If nothing listens at the port, the message is delivered, and the next event
	// refuses it.
	Fate sim.Kind
	Why  string // why it was lost; empty if it was not
}

// ends reports whether an event ends a message.
func ends(k sim.Kind) bool {
	return k == sim.KindDeliver || k == sim.KindDrop || k == sim.KindRefuse
}

// end records the end of a message.
func (m *Message) end(number uint64, x *entry) {
	m.End, m.Ended, m.Fate, m.Why = number, x.at, x.kind, ""
	if x.kind == sim.KindDrop {
		m.Why = x.text
	}
}

// sent returns the message that an entry has sent, without its end.
func (x *entry) sent(send uint64) Message {
	return Message{
		Send: send, From: int(x.node), To: int(x.peer), Sent: x.at, Answer: x.answer, Call: uint64(x.call), Body: x.body, Nth: int(x.nth),
	}
}

// Message returns the message that an event has sent, and what became of it. It returns false if the
// event has sent none, or was dropped.
func (r *Run) Message(send uint64) (Message, bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if send == 0 || send > r.events {
		return Message{}, false
	}
	return r.message(send)
}

func (r *Run) message(send uint64) (m Message, ok bool) {
	k := chunkOf(send)
	if k+1 < len(r.chunks) {
		if m := r.chunks[k+1].find(send); m != nil {
			return *m, true
		}
	}
	x := r.entry(send)
	if x == nil || x.kind != sim.KindSend {
		return m, false
	}
	m = x.sent(send)
	if x.end != 0 {
		m.end(uint64(x.end), r.entry(uint64(x.end)))
	}
	return m, true
}

// SendOf returns the event that sent the message which an event is about, or 0.
func (r *Run) SendOf(number uint64) uint64 {
	r.mu.Lock()
	defer r.mu.Unlock()
	if number == 0 || number > r.events {
		return 0
	}
	if x := r.entry(number); x != nil {
		return uint64(x.message)
	}
	return 0
}

// route is a kind of message on a link.
type route struct{ from, to, name string }

// counter returns the number of messages so far that are like the one which an event sends. It returns nil for other
// events, and if the record does not see all messages.
func (w *watcher) counter(e *sim.Event) *uint32 {
	r := w.run
	if e.Kind != sim.KindSend || r.options.From > chunkSize {
		return nil
	}
	key := route{e.Node, e.Peer, Name(e.Body)}
	i, known := r.routes[key]
	if !known {
		i = len(r.routes)
		r.routes[key] = i
	}
	for len(w.sent) <= i {
		w.sent = append(w.sent, 0)
	}
	return &w.sent[i]
}

// count gives the message of an event its [Message.Nth].
func (w *watcher) count(e *sim.Event) {
	w.nth = 0
	if n := w.counter(e); n != nil {
		*n++
		w.nth = *n
	}
}

// countFrom goes on counting at the first event of a chunk, which the chunk has counted already.
func (w *watcher) countFrom(c *chunk, e *sim.Event) {
	w.sent, w.nth = slices.Clone(c.sent), 0
	if n := w.counter(e); n != nil {
		w.nth = *n
	}
}
