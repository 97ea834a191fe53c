package sim

import "time"

// This file sends again what the network has lost, as TCP on Linux does. Each call has a connection
// to itself, from a [pool]. A [Conn] sends many messages on one connection.

const (
	// retransmitAfter is the first retransmission timeout: the minimum of 200 ms plus a short round
	// trip, rounded up to a tick of 4 ms.
	retransmitAfter = 204 * time.Millisecond
	longestTimeout  = 2 * time.Minute
	// handshakeAfter is the first timeout of a new connection (RFC 6298, section 2). It doubles only after
	// linearTimeouts, Linux's tcp_syn_linear_timeouts.
	handshakeAfter = time.Second
	linearTimeouts = 4
	// mostOrphaned is the number of retransmissions after which Linux forgets a connection that the program
	// has closed.
	mostOrphaned = 9
	// mostAttempts is the number of retransmissions after which a connection breaks: a probe and Linux's
	// tcp_retries2. That takes about 15 minutes.
	mostAttempts = 1 + 15
	// mostOvertaken is the number of later arrivals after which a segment counts as lost (RFC 5681,
	// section 3.2).
	mostOvertaken = 3
)

// backoff returns the retransmission timeout after this many timeouts. The first retransmission is a
// probe that does not double it (RFC 8985, section 7).
func backoff(attempts int) time.Duration {
	return min(retransmitAfter<<max(attempts-1, 0), longestTimeout)
}

// handshakeBackoff is backoff for a new connection.
func handshakeBackoff(attempts int) time.Duration {
	return min(handshakeAfter<<max(attempts-linearTimeouts, 0), longestTimeout)
}

// lose handles a message that does not arrive. A datagram is gone, everything else is sent again.
func (w *World) lose(e *pending, why string) {
	switch {
	case e.flags&flagConn != 0:
		e.body.(*segment).from.lose(w, e, why)
		return
	case e.flags&flagStream == 0:
		w.drop(e, why)
		return
	}
	attempts := int(e.flags >> attemptShift)
	timeout := backoff
	if e.dials() || e.connects() {
		timeout = handshakeBackoff
	}
	wait := timeout(attempts)
	if w.config.StreamTimeout > 0 {
		if left := w.streamTimeLeft(attempts, timeout); left <= wait {
			w.fireAfter(max(left, 0), &brokenCall{*e}, 0)
			return
		}
	}
	e.kind = doResend
	w.schedule(w.now+int64(wait), classNormal, e)
}

// resend sends a request or a reply again, unless the caller has closed its connection.
func (w *World) resend(e *pending) {
	if c, ok := e.body.(*pool); ok {
		c.reconnect(w, e)
		return
	}
	switch {
	case w.procs[e.arg%mostProc].calling != e.arg && !w.isOrphan(e):
		w.drop(e, "the caller has given up")
	case !w.nodes[e.from].reachable():
		w.drop(e, "the sender is down")
	default:
		e.countAttempt()
		w.retransmit(e, 0)
	}
}

// isOrphan reports whether a request is sent again although its caller has given up. The kernel of the
// caller still tries to deliver what it has got from the program.
func (w *World) isOrphan(e *pending) bool {
	return e.flags&flagReply == 0 && !e.dials() && e.flags>>attemptShift < mostOrphaned &&
		w.sendEvent(e) > w.nodes[e.from].powerLoss
}

// countAttempt counts a retransmission. The count stays at its maximum.
func (e *pending) countAttempt() {
	if next := e.flags + 1<<attemptShift; next > e.flags {
		e.flags = next
	}
}

// retransmit sends a message again after a wait.
func (w *World) retransmit(e *pending, wait time.Duration) {
	f := w.messageFact(KindRetry, e)
	w.setCause(e, w.emit(&f))
	e.kind = doDeliver
	w.transmit(w.route(w.nodes[e.from], w.nodes[e.to]), e, wait)
}

// segment is a message on a [Conn].
type segment struct {
	from      *Conn
	number    int // position in the stream
	body      any
	last      bool // closes the connection
	reset     bool // ends the connection, because its sender has no state of it
	sent      bool // at least once
	arrived   bool
	overtaken int // number of later segments that arrived before it
}

// send adds a segment to the stream.
func (c *Conn) send(w *World, body any, last bool) {
	s := w.newSegment()
	*s = segment{from: c, number: c.sent, body: body, last: last}
	c.sent++
	w.sendSegment(s)
}

func (w *World) newSegment() *segment {
	if len(w.spareSegments) == 0 {
		w.spareSegments = make([]segment, 32) // cheaper than one at a time
	}
	s := &w.spareSegments[0]
	w.spareSegments = w.spareSegments[1:]
	return s
}

// sendReset tells the peer that this end has no state of the connection. It does not overtake what
// this end sent before it closed. If the reset is lost, the next retransmission of the peer causes
// another one.
func (c *Conn) sendReset(w *World) {
	s := &segment{from: c, number: c.sent, body: ErrReset, reset: true}
	if c.forgotten() {
		s.number = 0
	}
	w.sendSegment(s)
}

func (w *World) sendSegment(s *segment) {
	c := s.from
	e := w.newMessage(c.node, address{c.peer.node.id, c.port}, flagStream|flagConn, 0, s.body)
	s.body, e.body = e.body, s
	if c.attempts > 0 && !s.reset {
		c.lost = append(c.lost, e) // it waits for an acknowledgement
		return
	}
	c.transmit(w, &e, 0)
}

// transmit puts a segment on the link after a wait.
func (c *Conn) transmit(w *World, e *pending, wait time.Duration) {
	s := e.body.(*segment)
	if s.sent {
		w.retransmit(e, wait)
		return
	}
	s.sent = true
	w.transmit(w.route(c.node, c.peer.node), e, wait)
}

// lose handles a segment of this end that did not arrive, or whose acknowledgement did not.
func (c *Conn) lose(w *World, e *pending, why string) {
	if e.body.(*segment).reset || c.forgotten() {
		w.dropSegment(e, why)
		return
	}
	c.lost = append(c.lost, *e)
	c.startTimer(w)
}

func (c *Conn) startTimer(w *World) {
	if c.timer == 0 && len(c.lost) > 0 {
		wait := backoff(c.attempts)
		if w.config.StreamTimeout > 0 {
			wait = min(wait, w.streamTimeLeft(c.attempts, backoff))
		}
		c.timer = w.fireAfter(wait, c, retransmissionTimeout)
	}
}

func (c *Conn) stopTimer(w *World) {
	w.cancel(c.timer)
	c.timer, c.attempts = 0, 0
}

// timeout sends the oldest lost segment again. The others wait until it is acknowledged.
func (c *Conn) timeout(w *World) {
	c.timer = 0
	if c.machineCrashed() {
		c.discard(w, "the sender has crashed")
		return
	}
	if c.attempts == mostAttempts {
		c.breakWith(w, ErrBroken, "no acknowledgement for 15 minutes")
		return
	}
	if w.config.StreamTimeout > 0 && w.streamTimeLeft(c.attempts+1, backoff) <= 0 {
		c.breakWith(w, ErrBroken, noAcknowledgement)
		return
	}
	c.attempts++
	oldest := 0
	for i := range c.lost {
		if c.lost[i].body.(*segment).number < c.lost[oldest].body.(*segment).number {
			oldest = i
		}
	}
	e := c.lost[oldest]
	e.body.(*segment).overtaken = 0
	c.lost = append(c.lost[:oldest], c.lost[oldest+1:]...)
	c.transmit(w, &e, 0)
}

// arriveSegment handles a segment at the end of its link.
func (w *World) arriveSegment(e *pending) {
	s := e.body.(*segment)
	from, to := s.from, s.from.peer
	w.cause = e.cause
	switch {
	case !to.node.reachable():
		w.lose(e, "the node is down")
		return
	case s.reset && to.forgotten():
		w.drop(e, "the receiver no longer has the connection")
		return
	case !s.reset && (to.forgotten() || !s.arrived && to.rejects(s)):
		to.sendReset(w)
		from.lose(w, e, "the receiver no longer has the connection")
		return
	}
	first := !s.arrived
	if first {
		s.arrived = true
		if w.mutation != nil {
			s.body = w.mutation.open(w, to.node, s.body)
		}
		w.countArrival(e)
	}
	sent := w.sendEvent(e)
	delete(w.sends, e.cause)
	e.cause = sent
	if !s.reset {
		if w.isCut(to.node, from.node) {
			from.lose(w, e, "")
		} else {
			from.acknowledge(w, s)
		}
	}
	if first {
		to.receive(w, s)
	}
}

// acknowledge handles the acknowledgement of a segment. Segments that it shows to be lost are sent
// again, and those that waited for it are sent.
func (c *Conn) acknowledge(w *World, s *segment) {
	c.hear(w)
	if len(c.lost) == 0 && c.attempts == 0 || c.machineCrashed() {
		return
	}
	stalled := c.attempts > 0
	if stalled || s.number == c.peer.received {
		c.stopTimer(w)
	}
	back := w.latency(w.route(c.peer.node, c.node), c.peer.node, c.node.id)
	waiting := c.lost
	c.lost = nil
	for i := range waiting {
		e := &waiting[i]
		lost := e.body.(*segment)
		if stalled {
			lost.overtaken = 0
		} else if lost.number < s.number {
			lost.overtaken++
		}
		switch {
		case lost.arrived: // and now acknowledged
		case stalled || lost.overtaken == mostOvertaken:
			c.transmit(w, e, back)
		default:
			c.lost = append(c.lost, *e)
		}
	}
	if len(c.lost) == 0 {
		c.stopTimer(w)
	}
	c.startTimer(w)
}

// receive stores a segment at its position in the stream.
func (c *Conn) receive(w *World, s *segment) {
	c.hear(w)
	at := max(s.number-c.received, 0)
	for c.early.len() <= at {
		c.early.push(nil)
	}
	c.early.rest()[at] = s
	c.deliver(w)
}

// deliver passes all messages before the first missing one to the program, one by one, so that several
// receivers take turns.
func (c *Conn) deliver(w *World) {
	for !c.dialing && c.early.len() > 0 && *c.early.first() != nil {
		s := c.early.pop()
		switch {
		case s.reset:
			c.breakWith(w, ErrReset, "the peer does not have the connection")
			return
		case s.last:
			c.ended = true
		default:
			c.inbox.push(s.body)
		}
		c.received++
		c.wakeReceivers(w)
	}
}

// discard drops all segments that have not arrived and are not in flight.
func (c *Conn) discard(w *World, why string) {
	lost := c.lost
	c.lost = nil
	c.stopTimer(w)
	for i := range lost {
		w.dropSegment(&lost[i], why)
	}
}

// dropSegment forgets a segment that is not sent again.
func (w *World) dropSegment(e *pending, why string) {
	if !e.body.(*segment).arrived {
		w.drop(e, why)
	}
}
