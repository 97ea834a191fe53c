package sim

import "time"

// Handler answers requests. Each request runs in its own process, and the results are sent
// to the caller.
type Handler func(p *Proc, request Message) (any, error)

// inboxLimit is the number of messages that a port buffers. Further messages are dropped,
// as by a full socket buffer.
const inboxLimit = 1 << 16

// Port receives messages: the node's inbox, or a named port with the address "node:name".
// Messages go to processes that call Recv, to a [Handler], or to an inline handler.
type Port struct {
	node      *Node
	id        uint16
	isDefault bool
	open      bool  // something listens, so calls are not refused
	received  int32 // index of the first message in waiting that is still there
	receivers waitlist
	serve     Handler
	inline    func(p *Proc, m Message)
	waiting   []Message
	backlog   backlog
}

// port returns the node's port with this number, or nil.
func (n *Node) port(id uint16) *Port {
	if id == 0 {
		return &n.inbox
	}
	for _, p := range n.ports {
		if p.id == id {
			return p
		}
	}
	return nil
}

// Listen opens a named port on the node, or returns it if it is already open. A crash
// closes it.
func (p *Proc) Listen(name string) *Port {
	gone := p.mustBeRunning().crashed()
	id := p.w.portID(name)
	port := p.node.port(id)
	if port == nil {
		port = &Port{node: p.node, id: id}
		if !gone {
			p.node.ports = append(p.node.ports, port)
		}
	}
	port.open = true
	return port
}

// Serve answers calls and datagrams to the node's inbox, each in its own process,
// concurrently. It does not block.
func (p *Proc) Serve(h Handler) {
	if !p.mustBeRunning().crashed() {
		p.node.inbox.Serve(p, h)
	}
}

// Handle passes each message to the node's inbox to an inline handler. That is several
// times faster than a process per message, but the handler must not block. It answers
// requests with [Proc.Reply], immediately or later. Handle itself does not block.
func (p *Proc) Handle(h func(p *Proc, m Message)) {
	if !p.mustBeRunning().crashed() {
		p.node.inbox.Handle(p, h)
	}
}

// Recv blocks until a message arrives in the node's inbox.
func (p *Proc) Recv() Message {
	return p.node.inbox.recv(p, forever).detach()
}

// RecvTimeout is Recv with a timeout. It returns false if no message arrived.
func (p *Proc) RecvTimeout(d time.Duration) (Message, bool) {
	return p.node.inbox.RecvTimeout(p, d)
}

// Serve is like [Proc.Serve], for this port.
func (port *Port) Serve(p *Proc, h Handler) {
	if p.mustBeRunning().crashed() {
		return
	}
	port.open, port.serve, port.inline = true, h, nil
	port.drain()
}

// Handle is like [Proc.Handle], for this port.
func (port *Port) Handle(p *Proc, h func(p *Proc, m Message)) {
	if p.mustBeRunning().crashed() {
		return
	}
	port.open, port.inline, port.serve = true, h, nil
	port.drain()
}

// Recv is like [Proc.Recv], for this port.
func (port *Port) Recv(p *Proc) Message {
	return port.recv(p, forever).detach()
}

// RecvTimeout is like [Proc.RecvTimeout], for this port.
func (port *Port) RecvTimeout(p *Proc, d time.Duration) (Message, bool) {
	if m := port.recv(p, max(d, 0)); m != nil {
		return m.detach(), true
	}
	return Message{}, false
}

// Waiting returns the number of messages in the port's buffer.
func (port *Port) Waiting() int { return len(port.waiting) - int(port.received) }

// InboxQueue returns the number of messages in the buffers of all ports of the node.
func (n *Node) InboxQueue() int {
	waiting := n.inbox.Waiting()
	for _, port := range n.ports {
		waiting += port.Waiting()
	}
	return waiting
}

// drain passes the buffered messages to a new handler, in order. They are 1 ns apart,
// because events at the same instant run in random order.
func (port *Port) drain() {
	w, n := port.node.w, port.node
	for i, m := range port.waiting[port.received:] {
		w.schedule(w.now+int64(i), classNormal, &pending{
			kind: doFire, cause: m.event, body: &bufferedMessage{port, n.incarnation, m},
		})
	}
	port.waiting, port.received = nil, 0
}

// bufferedMessage is a message that arrived before its handler was set.
type bufferedMessage struct {
	port        *Port
	incarnation uint32
	m           Message
}

func (l *bufferedMessage) fire(w *World, _ uint64) {
	n := l.port.node
	switch {
	case l.incarnation != n.incarnation: // the node crashed in between
	case n.paused:
		n.postpone(pending{kind: doFire, cause: l.m.event, body: l})
	default:
		if p := l.port.dispatch(&l.m); p != nil {
			w.resumeProc(p)
		}
	}
}

// recv returns a pointer to the next message, or nil after the timeout. The message is
// valid until the process receives another one.
func (port *Port) recv(p *Proc, timeout time.Duration) *Message {
	p.willBlock("Recv")
	port.open = true
	if int(port.received) < len(port.waiting) {
		p.message = port.popWaiting()
		p.w.cause = p.message.event // the message causes everything that the process does next
		return &p.message
	}
	if timeout == 0 {
		return nil
	}
	// This is p.wait, inlined by hand: the CPU mispredicts each return after a process
	// switch, see World.loop.
	if timeout > 0 {
		p.w.wakeAfter(p.node.virtual(timeout), p)
	}
	port.receivers.push(p)
	p.resumed(p.yield(struct{}{}))
	p.wokenFrom = nil
	if p.expired() {
		return nil
	}
	return &p.message
}

// popWaiting removes the first buffered message. It is not inlined, to keep recv's stack
// frame small.
//
//go:noinline
func (port *Port) popWaiting() Message {
	m := port.waiting[port.received]
	port.waiting[port.received] = Message{}
	port.received++
	if taken := int(port.received); taken == len(port.waiting) {
		port.waiting, port.received = port.waiting[:0], 0
	} else if taken >= 64 && taken*2 >= len(port.waiting) {
		n := copy(port.waiting, port.waiting[port.received:])
		clear(port.waiting[n:])
		port.waiting, port.received = port.waiting[:n], 0
	}
	return m
}

// accepts reports whether the port accepts a message; call is 0 for a datagram. The inbox
// buffers datagrams from boot on, but refuses calls until something listens.
func (port *Port) accepts(call uint64) bool {
	if !port.open && (!port.isDefault || call != 0) {
		return false
	}
	return port.Waiting() < inboxLimit
}

// deliver passes an arriving message to its receiver or to the buffer. It returns the
// process that continues with it, or nil.
func (port *Port) deliver(e *pending) *Proc {
	w := port.node.w
	if p := port.receivers.head; p != nil && port.inline == nil && port.serve == nil {
		p.cancelWait()
		p.message.set(w, e)
		return p
	}
	var m Message
	m.set(w, e)
	if port.inline != nil {
		port.handle(&m)
		return nil
	}
	return port.dispatch(&m)
}

// handle runs the inline handler.
func (port *Port) handle(m *Message) {
	w := port.node.w
	before := w.running
	p := port.node.inline()
	p.message.from = m.from // the handler will probably answer the sender, see resolve
	w.running, w.lastRun = p, p
	port.inline(p, *m)
	w.running = before
}

// dispatch passes a message to the handler, a receiver or the buffer.
func (port *Port) dispatch(m *Message) *Proc {
	w, n := port.node.w, port.node
	switch {
	case port.inline != nil:
		port.handle(m)
	case port.serve != nil:
		p := w.newProc(n, n.name)
		p.serve, p.message = port.serve, *m
		return p
	case port.receivers.head != nil:
		p := port.receivers.head
		p.cancelWait()
		p.message = *m
		return p
	default:
		port.waiting = append(port.waiting, *m)
	}
	return nil
}
