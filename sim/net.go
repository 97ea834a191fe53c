package sim

import (
	"math"
	"reflect"
	"time"
)

// Message is a message that a process has received.
type Message struct {
	From string // name of the sender's node
	Body any

	from  int32
	event uint64 // number of its KindDeliver event
	call  uint64 // the call that it requests; 0 if it is a datagram
}

// TraceName returns the name of a message in traces and faults: the name of its type. If a system uses
// one type for several messages, the type's method TraceName returns the name.
func TraceName(body any) string {
	if n, ok := body.(interface{ TraceName() string }); ok {
		return n.TraceName()
	}
	typ := reflect.TypeOf(body)
	for typ != nil && typ.Kind() == reflect.Pointer {
		typ = typ.Elem()
	}
	switch {
	case typ == nil:
		return "nil"
	case typ.Name() != "":
		return typ.Name()
	}
	return typ.String()
}

// set fills in m from a delivery. It writes in place, because copying seven words several
// times per message was measurable.
func (m *Message) set(w *World, e *pending) {
	m.From, m.Body = w.names[e.from], e.body
	m.from, m.event, m.call = e.from, w.cause, e.arg
}

// detach returns the message and clears the original's body, so that it can be garbage
// collected.
func (m *Message) detach() Message {
	detached := *m
	m.Body = nil
	return detached
}

// portID returns the number of a port name. Numbers are assigned at first use.
func (w *World) portID(name string) uint16 {
	id, ok := w.ports[name]
	if !ok {
		if len(w.ports) > math.MaxUint16 {
			panic("sim: more than 65,536 port names")
		}
		id = uint16(len(w.ports))
		w.ports[name] = id
		w.portName = append(w.portName, name)
	}
	return id
}

// Flags of a message in flight.
const (
	flagStream   = 1 << iota // a TCP segment: sent again if lost, never duplicated
	flagReply                // answers a call
	flagError                // a reply whose body is an error
	flagConn                 // its body is a segment of a Conn
	attemptShift = 4         // the high bits count the retransmissions of a call or reply
)

// Send sends a datagram to another node. It can be lost, duplicated or reordered, and the
// sender gets no error. The address is a node name or "name:port"; an unknown name panics.
// The body is not copied, so do not change it after sending.
func (p *Proc) Send(to string, body any) {
	if p.w.running != p || p.w.goroutine != goroutine() { // mustBeRunning, which the compiler does not inline
		p.misused()
	}
	if p.crashed() {
		return
	}
	a := p.resolve(to)
	if len(p.w.failedLookups) != 0 && p.lookupFails(a) {
		return
	}
	p.w.post(p.node, a, 0, 0, body)
}

// post sends a message; arg is its call. It avoids reading the receiver's node and keeps
// its stack frame small, because both cause cache misses. That is why rare cases are in
// other functions.
func (w *World) post(src *Node, to address, flags uint8, arg uint64, body any) {
	w.messages++
	digest := uint64(0)
	if body != nil {
		digest = w.digester.digest(body)
	}
	sent := w.hashEvent(eventWord(KindSend, src.id, to.node), w.cause, uint64(to.port)^digest)
	if len(w.observers) != 0 {
		w.showSend(src, to, flags, arg, body)
	}
	if w.mutation != nil {
		body = &sealed{body, digest, src}
	}
	l := &w.defaultLink
	if len(w.links)|len(w.sites.names) != 0 || src.id == to.node || !l.plain {
		l = w.route(src, w.nodes[to.node])
	}
	if !l.plain {
		w.postLossy(l, src, to, flags, arg, body)
		return
	}
	l.messages++
	d := l.fixed
	if d < 0 {
		d = w.latency(l, src, to.node)
	}
	// Fill in the queued event in place. Copying it from the stack is slower.
	e := w.enqueue(w.now + int64(d))
	e.kind, e.cause, e.from, e.to, e.port = doDeliver, sent, src.id, to.node, to.port
	e.flags, e.incarnation, e.arg, e.body = flags, 0, arg, body
	if flags&flagStream != 0 {
		e.incarnation = w.connectedTo(to.node, flags)
	}
}

// newMessage counts a message that [World.post] does not send, and returns it.
func (w *World) newMessage(src *Node, to address, flags uint8, arg uint64, body any) pending {
	w.messages++
	digest := w.digester.digest(body)
	sent := w.hashEvent(eventWord(KindSend, src.id, to.node), w.cause, uint64(to.port)^digest)
	if len(w.observers) != 0 {
		w.showSend(src, to, flags, arg, body)
	}
	if w.mutation != nil {
		body = &sealed{body, digest, src}
	}
	return pending{kind: doDeliver, cause: sent, from: src.id, to: to.node, port: to.port, flags: flags, arg: arg, body: body}
}

func (w *World) showSend(src *Node, to address, flags uint8, arg uint64, body any) {
	w.notifyObservers(&fact{
		kind: KindSend, node: src, peer: w.nodes[to.node], cause: w.cause, arg: uint64(to.port), body: body,
		send: w.number, call: arg, answer: flags&flagReply != 0,
	})
}

// messageFact describes what happens to a message at its destination.
func (w *World) messageFact(kind Kind, e *pending) fact {
	body := unsealed(e.body)
	if c, ok := body.(*pool); ok {
		body = c.requested(e.arg)
	}
	return fact{
		kind: kind, node: w.nodes[e.to], peer: w.nodes[e.from], cause: e.cause, body: body,
		send: w.sendEvent(e), call: e.arg, answer: e.flags&flagReply != 0,
	}
}

// connectedTo returns the incarnation of the node at the other end of the connection that a request of
// the running process or a reply uses; 0 if it is down.
func (w *World) connectedTo(dst int32, flags uint8) uint32 {
	if flags&flagReply == 0 && w.running.pool != nil {
		return w.running.connection
	}
	if n := w.nodes[dst]; n.up {
		return n.incarnation
	}
	return 0
}

// latency draws the latency of a link without any other effect.
func (w *World) latency(l *link, src *Node, dst int32) time.Duration {
	r := w.messageRand(src, dst)
	if len(l.total.extra) == 0 {
		return l.total.base.random(&r)
	}
	return l.total.sample(&r)
}

// messageRand returns the random stream of one message. It depends on the link, the time,
// and how many messages the node has sent at this instant. So an additional message
// elsewhere, or earlier on the same link, changes nothing for this one.
func (w *World) messageRand(src *Node, dst int32) Rand {
	if src.drawAt != w.now {
		src.drawAt, src.draws = w.now, 0
	}
	src.draws++
	return rand3(w.draws, uint64(src.id)<<32|uint64(dst), uint64(w.now), src.draws)
}

// postLossy sends over a link that does more than delay. The message's KindSend event must
// be the last event.
func (w *World) postLossy(l *link, src *Node, to address, flags uint8, arg uint64, body any) {
	e := pending{
		kind: doDeliver, cause: w.number, from: src.id, to: to.node, port: to.port,
		flags: flags, arg: arg, body: body,
	}
	if flags&flagStream != 0 {
		e.incarnation = w.connectedTo(to.node, flags)
	}
	w.transmit(l, &e, 0)
}

// transmit puts a message on a link that does more than delay. The message leaves after a wait.
func (w *World) transmit(l *link, e *pending, wait time.Duration) {
	l.count(e)
	if len(l.cuts) > 0 {
		w.lose(e, "the link is cut")
		return
	}
	src := w.nodes[e.from]
	r := w.messageRand(src, e.to)
	c := &l.total
	delay := wait + w.transmission(l, src, e.body) + c.sample(&r)
	if r.Bool(c.loss) {
		w.lose(e, "lost on the way")
		return
	}
	datagram := e.flags&flagStream == 0
	if r.Bool(c.corrupt) {
		if !datagram || !c.keepCorrupted {
			w.lose(e, "damaged on the way")
			return
		}
		e.body = corrupt(unsealed(e.body), &r)
	}
	if datagram && r.Bool(c.reorder) {
		delay += c.sample(&r) + c.sample(&r)
	}
	w.schedule(w.now+int64(delay), classNormal, e)
	if datagram && r.Bool(c.duplicate) {
		w.schedule(w.now+int64(delay+c.sample(&r)), classNormal, e)
	}
}

// drop ends a message that does not arrive.
func (w *World) drop(e *pending, why string) {
	f := w.messageFact(KindDrop, e)
	f.text, f.sum = why, hashString(why)
	w.emit(&f)
	delete(w.sends, e.cause)
}

// arrive handles a message at the end of its link. It returns the process that continues
// with it, or nil. Plain datagrams can bypass it, see directReceiver.
func (w *World) arrive(e *pending) *Proc {
	src, dst := w.nodes[e.from], w.nodes[e.to]
	if len(w.links) != 0 && e.kind == doDeliver {
		if l := w.route(src, dst); len(l.cuts) > 0 {
			l.count(e)
			w.lose(e, "the link is cut")
			return nil
		} else if len(l.holds) > 0 {
			l.count(e)
			w.emitHold(e)
			l.held = append(l.held, *e)
			return nil
		}
	}
	if !dst.up || dst.paused {
		dst.use(MissedArrival)
	}
	switch {
	case e.flags&flagConn != 0:
		w.arriveSegment(e)
		return nil
	case dst.refuses:
		w.refuseConnection(src, dst, e)
		return nil
	case !dst.up:
		w.lose(e, "the node is down")
		return nil
	case e.incarnation != 0 && e.incarnation != dst.incarnation && !e.dials():
		w.reset(src, dst, e)
		return nil
	case e.connects():
		e.body.(*pool).accept(w, dst, e)
		return nil
	case dst.paused:
		e.kind = doDeliverNow
		dst.postpone(*e)
		return nil
	}
	if w.mutation != nil {
		e.body = w.mutation.open(w, dst, e.body)
	}
	w.countArrival(e)
	if len(w.sends) != 0 {
		sent := w.sendEvent(e)
		delete(w.sends, e.cause)
		e.cause = sent
	}
	if e.flags&flagReply != 0 {
		return w.deliverReply(dst, e)
	}
	if e.arg != 0 && dst.mostConns != 0 && !dst.admits() {
		w.refuse(src, dst, e)
		return nil
	}
	if e.arg != 0 && (dst.mostConns != 0 || dst.memory != 0) && !dst.serves(e.arg) {
		w.drop(e, "the program has run out of memory")
		return nil
	}
	if both, ok := e.body.(*connection); ok {
		return w.acceptConn(both, dst, e)
	}
	if e.arg != 0 && dst.errorRate != 0 && w.injectErrorReply(src, dst, e) {
		return nil
	}
	if e.arg != 0 && len(dst.proxies) != 0 && w.intercept(dst, e) {
		return nil
	}
	if port := dst.port(e.port); port != nil && port.accepts(e.arg) {
		return port.deliver(e)
	}
	w.refuse(src, dst, e)
	return nil
}

// directReceiver returns the process that waits for a datagram without a timeout, if no fault and no observer can
// interfere. Then nothing else in arrive applies. It returns nil for all other events.
func (w *World) directReceiver(e *pending) *Proc {
	if e.kind != doDeliver || e.flags != 0 || e.port != 0 {
		return nil
	}
	n := w.nodes[e.to]
	p := n.inbox.receivers.head
	if p == nil || p.wake != 0 || n.inbox.inline != nil || n.inbox.serve != nil || !n.up || n.paused ||
		len(n.postponed)|len(w.links)|len(w.sends)|len(w.observers) != 0 || w.mutation != nil {
		return nil
	}
	return p
}

// countArrival emits the KindDeliver event of a message.
func (w *World) countArrival(e *pending) {
	w.nodes[e.to].hear(e.from, e.flags)
	w.cause = w.hashEvent(eventWord(KindDeliver, e.to, e.from), e.cause, uint64(e.port))
	if len(w.observers) != 0 {
		f := w.messageFact(KindDeliver, e)
		f.arg = uint64(e.port)
		w.notifyObservers(&f)
	}
}

// reset answers a stream message that was sent to an earlier incarnation of the node.
func (w *World) reset(src, dst *Node, e *pending) {
	why := "the node has restarted since the stream began"
	if !dst.up {
		why = "the program has ended"
	}
	f := w.messageFact(KindDrop, e)
	f.text = why
	n := w.emit(&f)
	delete(w.sends, e.cause)
	if e.flags&flagReply == 0 {
		before := w.cause
		w.cause = n
		w.post(dst, address{node: e.from}, flagStream|flagReply|flagError, e.arg, ErrReset)
		w.cause = before
	}
}

// refuse handles a message to a port on which nothing listens. A call gets [ErrRefused], a
// datagram no answer.
func (w *World) refuse(src, dst *Node, e *pending) {
	f := w.messageFact(KindRefuse, e)
	f.cause, f.arg = w.cause, uint64(e.port)
	w.cause = w.emit(&f)
	if e.arg != 0 {
		w.post(dst, address{node: e.from}, flagStream|flagReply|flagError, e.arg, ErrRefused)
	}
}

// Sizer is implemented by message bodies that know their size in bytes. It matters on links
// with a bandwidth.
type Sizer interface{ Size() int }

// SizeOf returns the size of a body on the network in bytes: the length of a string or byte
// slice, Size for a [Sizer], and 64 for everything else.
func SizeOf(body any) int {
	switch v := body.(type) {
	case string:
		return len(v)
	case []byte:
		return len(v)
	case Sizer:
		return max(v.Size(), 0)
	}
	return 64
}

// Corrupted replaces the body of a damaged datagram that is neither a string nor a byte
// slice. Those two arrive with a flipped bit instead. Only links with [Link.KeepCorrupted]
// deliver damaged datagrams.
type Corrupted struct{ Original any }

func corrupt(body any, r *Rand) any {
	flip := func(b []byte) []byte {
		if len(b) > 0 {
			b[r.IntN(len(b))] ^= 1 << r.IntN(8)
		}
		return b
	}
	switch v := body.(type) {
	case string:
		return string(flip([]byte(v)))
	case []byte:
		return flip(append([]byte(nil), v...))
	}
	return Corrupted{body}
}
