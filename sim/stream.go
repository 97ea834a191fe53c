package sim

import (
	"fmt"
	"io"
	"time"
)

// backlogLimit is the number of connections that wait to be accepted at a port. Further
// ones are refused. It is Linux's default for somaxconn.
const backlogLimit = 4096

// Conn is one end of a connection between two nodes. Each direction behaves like TCP on Linux.
//
// Messages arrive once, complete and in order. A lost message delays all later ones. It is sent again
// as soon as three later messages have arrived, or after 204 ms. That timeout doubles each time. While
// nothing is acknowledged, new messages wait.
//
// If nothing is acknowledged for about 15 minutes, the sending end breaks: its Send and Recv return
// [ErrBroken], and what has not arrived is dropped. The other end does not notice and stays half open
// until it sends something. A node that has restarted, and an end that is broken or closed, answer
// with a reset. The sender's end then returns [ErrReset].
//
// Acknowledgements are not messages, but they need a link that is not cut. Loss and holds do not
// affect them. A paused node still acknowledges what arrives, and its processes receive it after the
// pause. A hold delays messages without breaking the connection. A crash ends all connections of the
// node, but messages that are in flight can still arrive.
//
// If the peer's program does not read, Send blocks after about 500 kB.
type Conn struct {
	node        *Node
	incarnation uint32 // the node's incarnation when the connection was opened
	powerLoss   uint64 // the node's latest one until then
	port        uint16 // the listener's port, for events
	peer        *Conn
	err         error // why the connection cannot be used any more; nil if it can
	finished    bool  // this end sends nothing more
	dialing     bool  // Dial is waiting for the peer's answer

	// Receiving.
	received  int            // number of segments received in order
	early     fifo[*segment] // segments from that number on; nil if missing
	inbox     fifo[any]
	ended     bool // the peer has closed, and all its messages have arrived
	receivers waitlist
	wakeLater bool // the receivers continue when the node resumes
	watcher   *Cond

	// Sending.
	sent     int       // number of segments sent
	unread   int       // bytes sent that the peer's program has not received
	writers  waitlist  // wait until it has received more
	lost     []pending // segments to send again, and new ones that wait for an acknowledgement
	timer    uint64    // key of the event that sends the oldest of them; 0 if none
	attempts int       // timeouts since the latest acknowledgement

	probes *keepAlive // or nil
}

// connection holds both ends. It is also the message that opens the connection.
type connection struct{ dialer, listener Conn }

// Message bodies of the protocol itself, as traces show them.
type (
	accepted struct{}
	closing  struct{}
)

func (*connection) String() string { return "connect" }
func (accepted) String() string    { return "accepted" }
func (closing) String() string     { return "close" }

func (c *Conn) open(n *Node, port uint16, peer *Conn) {
	c.node, c.incarnation, c.powerLoss, c.port, c.peer = n, n.incarnation, n.powerLoss, port, peer
	n.addConn(c)
}

// Dial opens a connection to a port that something listens on, "name:port". It blocks for
// one round trip. The error is [ErrRefused] if nothing listens there, or [ErrTimeout]. An
// unknown name and a timeout that is not positive panic.
func (p *Proc) Dial(to string, timeout time.Duration) (*Conn, error) {
	if timeout <= 0 {
		panic(fmt.Sprintf("sim: Dial(%q) with a timeout of %v: it must be positive", to, timeout))
	}
	a := p.resolve(to)
	both := &connection{}
	c := &both.dialer
	c.open(p.node, a.port, &both.listener)
	c.peer.node = p.w.nodes[a.node]
	c.dialing = true
	err := ErrClosed // for the peer, if the process is killed while it waits
	defer func() { c.finishDial(p.w, err) }()
	_, err = p.call("Dial", to, both, timeout, false)
	if err != nil {
		return nil, err
	}
	return c, nil
}

// finishDial ends the handshake, with an error or nil.
func (c *Conn) finishDial(w *World, err error) {
	c.dialing, c.err = false, err
	if err == nil {
		c.deliver(w) // the peer's first messages can overtake its answer
	} else if c.early.len() > 0 && !c.machineCrashed() {
		c.sendReset(w)
	}
}

// backlog holds a port's connections that are not yet accepted.
type backlog struct {
	open      bool // Accept has been called
	waiting   fifo[*Conn]
	acceptors waitlist
	watcher   *Cond
}

// acceptsConns reports whether a new connection is accepted. A port that only receives
// messages refuses connections until Accept is called.
func (port *Port) acceptsConns() bool {
	b := &port.backlog
	listens := b.open || port.open && !port.isDefault && port.serve == nil && port.inline == nil
	return listens && b.waiting.len() < backlogLimit
}

// Accept returns the next connection to the port, and blocks until there is one.
// Connections are established as soon as the port is open; up to 4,096 wait to be accepted.
func (port *Port) Accept(p *Proc) *Conn {
	c, _ := port.accept(p, forever)
	return c
}

// AcceptTimeout is like [Port.Accept], but returns [ErrTimeout] after d.
func (port *Port) AcceptTimeout(p *Proc, d time.Duration) (*Conn, error) {
	return port.accept(p, max(d, 0))
}

func (port *Port) accept(p *Proc, timeout time.Duration) (*Conn, error) {
	if port.node != p.node {
		panic(fmt.Sprintf("sim: Port of node %s used on node %s", port.node.name, p.node.name))
	}
	b := &port.backlog
	b.open = true
	if b.waiting.len() > 0 {
		return b.waiting.pop(), nil
	}
	if timeout == 0 || !p.wait(&b.acceptors, "Accept", timeout) {
		return nil, ErrTimeout
	}
	c := p.message.Body.(*Conn)
	p.message = Message{}
	return c, nil
}

// dials reports whether the message opens a connection for [Proc.Dial].
func (e *pending) dials() bool {
	_, ok := unsealed(e.body).(*connection)
	return ok
}

// acceptConn handles a new connection at the listener's node. It returns the process that
// accepts it, or nil if it has to wait.
func (w *World) acceptConn(both *connection, dst *Node, e *pending) *Proc {
	c := &both.listener
	port := dst.port(e.port)
	switch {
	case port == nil || !port.acceptsConns():
		w.refuse(w.nodes[e.from], dst, e)
		return nil
	case both.dialer.err != nil:
		return nil // the dialer has given up
	}
	c.open(dst, e.port, &both.dialer)
	w.reply(dst, &Message{from: e.from, call: e.arg}, accepted{}, nil)
	b := &port.backlog
	if p := b.acceptors.head; p != nil {
		p.cancelWait()
		p.message.Body = c
		return p
	}
	b.waiting.push(c)
	notify(b.watcher)
	return nil
}

// Send sends a message. It blocks while the buffers of both ends are full, because the peer's program
// reads too slowly. In handlers and timers it never blocks, as if the program had a buffer without a limit.
//
// A nil error does not mean that the message will arrive. The error is [ErrBroken], [ErrReset] or
// [ErrClosed], and stays the same from then on. The body is not copied, so do not change it after sending.
func (c *Conn) Send(p *Proc, body any) error {
	if !c.usable(p) {
		return ErrClosed
	}
	if c.unread >= bufferSize && !p.handler {
		c.waitForSpace(p)
	}
	switch {
	case c.err == nil && c.finished:
		return ErrClosed
	case c.err == nil:
		c.unread += SizeOf(body)
		c.send(p.w, body, false)
	}
	return c.err
}

// bufferSize is the number of bytes that fit into the buffers of both ends. Linux grows its buffers only
// for programs that read.
const bufferSize = 498_112

// waitForSpace blocks p while the buffers are full. Meanwhile it asks the peer for space again and again, as
// TCP does (RFC 9293, section 3.8.6.1), and so learns that the peer has restarted.
func (c *Conn) waitForSpace(p *Proc) {
	unanswered := 0
	for tries := 0; c.unread >= bufferSize && c.err == nil && !c.finished; tries++ {
		if p.wait(&c.writers, "Send on a connection", backoff(min(tries, mostAttempts))) {
			continue
		}
		w, peer := p.w, c.peer
		switch {
		case !peer.node.reachable() || w.isCut(c.node, peer.node) || w.isCut(peer.node, c.node):
			if unanswered++; unanswered > mostAttempts {
				c.breakWith(w, ErrBroken, "no acknowledgement for 15 minutes")
			}
		case peer.forgotten():
			c.breakWith(w, ErrReset, "the peer does not have the connection")
		default:
			unanswered = 0
		}
	}
}

// hasRead notes that the program has received or dropped bytes of the peer. Once half of the buffers is
// free, the peer learns of it, and its waiting processes continue.
func (c *Conn) hasRead(bytes int) {
	peer := c.peer
	before := peer.unread
	peer.unread -= bytes
	if (peer.writers.head != nil || peer.watcher != nil) && before >= bufferSize/2 && peer.unread < bufferSize/2 {
		w := c.node.w
		w.fireAfter(w.latency(w.route(c.node, peer.node), c.node, peer.node.id), peer, wakeWriters)
	}
}

// CloseWrite tells the peer that this end sends nothing more. The peer's Recv returns [io.EOF] after
// the earlier messages, and the peer can still answer. CloseWrite does not block.
func (c *Conn) CloseWrite(p *Proc) {
	if c.usable(p) && c.err == nil {
		c.finish(p.w)
	}
}

// finish sends the end of the stream.
func (c *Conn) finish(w *World) {
	if !c.finished {
		c.finished = true
		c.send(w, closing{}, true)
	}
}

// Recv blocks until the next message arrives. The error is:
//
//   - [io.EOF] when the peer has closed and all its messages have been received;
//   - [ErrBroken] or [ErrReset] when the connection has failed and all earlier messages
//     have been received;
//   - [ErrClosed] when this end has closed.
func (c *Conn) Recv(p *Proc) (any, error) { return c.recv(p, forever) }

// RecvTimeout is like [Conn.Recv], but returns [ErrTimeout] after d, measured by the node's
// clock.
func (c *Conn) RecvTimeout(p *Proc, d time.Duration) (any, error) { return c.recv(p, max(d, 0)) }

func (c *Conn) recv(p *Proc, timeout time.Duration) (any, error) {
	if c.usable(p) && c.ready() {
		return c.next()
	}
	if timeout == 0 {
		return nil, ErrTimeout
	}
	if !p.wait(&c.receivers, "Recv on a connection", timeout) {
		return nil, ErrTimeout
	}
	body, err := p.message.Body, p.fault
	p.message, p.fault = Message{}, nil
	return body, err
}

// Close closes the connection in both directions and does not block. Earlier messages still
// arrive, and then the peer's Recv returns [io.EOF]. Later messages of the peer are answered
// with a reset. Calling Close again does nothing.
func (c *Conn) Close(p *Proc) {
	if !c.usable(p) || c.err != nil {
		return
	}
	c.close(p.w)
	c.finish(p.w)
	c.wakeOthers(p.w)
}

// close ends the use of the connection by the program.
func (c *Conn) close(w *World) {
	c.err = ErrClosed
	c.dropInbox()
	c.stopProbes(w)
}

// wakeOthers resumes the other processes of the node that wait for a connection that was closed.
func (c *Conn) wakeOthers(w *World) {
	if c.receivers.head != nil || c.writers.head != nil {
		w.fireAfter(0, c, wakeReceivers)
		w.fireAfter(0, c, wakeWriters)
	}
}

// Peer returns the name of the node at the other end.
func (c *Conn) Peer() string { return c.peer.node.name }

// String returns the names of both nodes, this end first.
func (c *Conn) String() string { return fmt.Sprintf("connection %s-%s", c.node.name, c.Peer()) }

// usable reports whether the process may use the connection. The answer is no for deferred
// functions of a crashed node. It panics if the connection belongs to another node or to an
// earlier incarnation, because that is a bug in the program.
func (c *Conn) usable(p *Proc) bool {
	gone := p.mustBeRunning().crashed()
	switch {
	case c.node != p.node:
		panic(fmt.Sprintf("sim: Conn of node %s used on node %s", c.node.name, p.node.name))
	case gone:
		return false
	case c.nodeCrashed():
		panic(fmt.Sprintf("sim: Conn of node %s used after the node has restarted", c.node.name))
	}
	return true
}

// nodeCrashed reports whether the node has crashed since the connection was opened.
func (c *Conn) nodeCrashed() bool { return c.incarnation != c.node.incarnation }

// machineCrashed reports whether the node has lost power since then. If only its program has
// ended, its kernel still sends what the program has written.
func (c *Conn) machineCrashed() bool { return c.powerLoss != c.node.powerLoss }

// ready reports whether Recv can return without blocking.
func (c *Conn) ready() bool { return c.inbox.len() > 0 || c.ended || c.err != nil }

// next returns the result of Recv when the connection is ready.
func (c *Conn) next() (any, error) {
	switch {
	case c.inbox.len() > 0:
		body := c.inbox.pop()
		c.hasRead(SizeOf(body))
		return body, nil
	case c.ended && c.err != ErrClosed:
		return nil, io.EOF
	}
	return nil, c.err
}

// breakWith ends the connection with an error. If it was already closed, only the messages
// that have not arrived are dropped.
func (c *Conn) breakWith(w *World, err error, why string) {
	if c.err == nil {
		w.cause = w.emit(&fact{kind: KindBreak, node: c.node, peer: c.peer.node, cause: w.cause, text: why})
		c.err = err
	}
	c.discard(w, err.Error())
	c.wakeReceivers(w)
	c.wakeWriters()
}

// dropInbox forgets the messages that the program has not received.
func (c *Conn) dropInbox() {
	c.inbox = fifo[any]{}
	c.hasRead(c.peer.unread)
}

// wakeWriters resumes the processes in Send.
func (c *Conn) wakeWriters() {
	notify(c.watcher)
	for c.writers.wakeFirst() != nil {
	}
}

// wakeReceivers resumes the processes in Recv for which there is a result. On a paused node
// it waits until the node resumes.
func (c *Conn) wakeReceivers(w *World) {
	notify(c.watcher)
	if c.receivers.head == nil {
		return
	}
	if c.node.paused {
		if !c.wakeLater {
			c.wakeLater = true
			c.node.postpone(pending{kind: doFire, cause: w.cause, body: c})
		}
		return
	}
	for p := c.receivers.head; p != nil && c.ready(); p = c.receivers.head {
		p.cancelWait()
		p.message.Body, p.fault = c.next()
		w.resumeProc(p)
	}
}

// Events of a connection.
const (
	wakeReceivers = iota
	wakeWriters
	retransmissionTimeout
	keepAliveTimeout
)

func (c *Conn) fire(w *World, what uint64) {
	switch what {
	case retransmissionTimeout:
		c.timeout(w)
	case keepAliveTimeout:
		c.probe(w)
	case wakeWriters:
		c.wakeWriters()
	default:
		c.wakeLater = false
		c.wakeReceivers(w)
	}
}

// forgotten reports whether the node has no state of the connection any more.
func (c *Conn) forgotten() bool {
	return c.machineCrashed() || c.err != nil && c.err != ErrClosed
}

// rejects reports whether the node answers a segment with a reset. If both ends close,
// neither does.
func (c *Conn) rejects(s *segment) bool {
	return c.forgotten() || c.err == ErrClosed && !s.last
}

// fifo is a queue that reuses its memory.
type fifo[T any] struct {
	items []T
	head  int
}

func (q *fifo[T]) len() int  { return len(q.items) - q.head }
func (q *fifo[T]) push(v T)  { q.items = append(q.items, v) }
func (q *fifo[T]) first() *T { return &q.items[q.head] }
func (q *fifo[T]) rest() []T { return q.items[q.head:] }
func (q *fifo[T]) pop() T {
	var zero T
	v := q.items[q.head]
	q.items[q.head] = zero
	q.head++
	if q.head == len(q.items) {
		q.items, q.head = q.items[:0], 0
	} else if q.head >= 64 && q.head*2 >= len(q.items) {
		n := copy(q.items, q.items[q.head:])
		clear(q.items[n:])
		q.items, q.head = q.items[:n], 0
	}
	return v
}
