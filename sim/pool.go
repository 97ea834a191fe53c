package sim

import (
	"slices"
	"time"
)

const (
	// idleTimeout closes connections that no call has used for this long, as the default transport of
	// Go's net/http does.
	idleTimeout = 90 * time.Second
	// mostDials is the number of retransmissions after which a node stops opening a connection that no
	// call waits for. They take 19 s, and the same transport gives up after 30 s.
	mostDials = 8
	// mostSpares is the number of idle connections with which a pool no longer keeps one that was opened
	// and never used. The same transport keeps 2 idle connections to a host.
	mostSpares = 2
)

// pool holds the connections of a node for its calls to one address, like an HTTP client with
// keep-alive. A call takes an idle connection. If there is none, it opens one, and uses the first that
// is ready: its own, or one that another call has opened or returned.
//
// A pool is also the message that opens a connection.
type pool struct {
	node        *Node
	to          address
	idle        int
	incarnation uint32    // of the peer, to which the idle connections lead
	usedAt      int64     // when a call returned the latest of them
	waiting     []pending // requests that need a connection

	connecting map[*Proc]answerLimit // waiting calls of CallWithin, which get a new timeout once they connect
}

// pool returns the pool for an address. Most nodes call one address many times in a row.
func (n *Node) pool(to address) *pool {
	if c := n.lastPool; c != nil && c.to == to {
		return c
	}
	c := n.pools[to]
	if c == nil {
		c = &pool{node: n, to: to}
		if n.pools == nil {
			n.pools = map[address]*pool{}
		}
		n.pools[to] = c
	}
	n.lastPool = c
	return c
}

func (c *pool) hasIdle(w *World) bool { return c.idle > 0 && w.now-c.usedAt < int64(idleTimeout) }

// request sends the request of a call, now or when there is a connection for it.
func (c *pool) request(p *Proc, body any) {
	w := p.w
	p.pool, p.connection = c, 0
	if c.hasIdle(w) {
		c.idle--
		p.connection = c.incarnation
		w.post(c.node, c.to, flagStream, p.calling, body)
		return
	}
	c.idle = 0
	e := w.newMessage(c.node, c.to, flagStream, p.calling, body)
	c.waiting = append(c.waiting, e)
	e.body = c
	w.transmit(w.route(c.node, w.nodes[c.to.node]), &e, 0)
}

// find returns the index of the request of a call that waits for a connection, or -1.
func (c *pool) find(call uint64) int {
	return slices.IndexFunc(c.waiting, func(e pending) bool { return e.arg == call })
}

// remove ends the wait of a call for a connection. It returns the request, or nil if there is none.
func (c *pool) remove(call uint64) *pending {
	i := c.find(call)
	if i < 0 {
		return nil
	}
	e := c.waiting[i]
	c.waiting = slices.Delete(c.waiting, i, i+1)
	return &e
}

// requested returns the body of the request for which a connection is opened.
func (c *pool) requested(call uint64) any {
	if i := c.find(call); i >= 0 {
		return unsealed(c.waiting[i].body)
	}
	return nil
}

// reconnect opens a connection again, because the message or its answer was lost. It does so even if
// the call has ended, for later calls.
func (c *pool) reconnect(w *World, e *pending) {
	spare := e.isSpare()
	if c.node.pools[c.to] != c || spare && e.flags>>attemptShift == mostDials {
		delete(w.sends, e.cause)
		return
	}
	e.countAttempt()
	if spare {
		e.kind = doDeliver
		w.transmit(w.route(c.node, w.nodes[c.to.node]), e, 0)
		return
	}
	w.retransmit(e, 0)
}

// connects reports whether the message opens a connection for calls.
func (e *pending) connects() bool {
	_, ok := e.body.(*pool)
	return ok
}

// isSpare reports whether the message opens a connection that its call no longer needs.
func (e *pending) isSpare() bool {
	c, ok := e.body.(*pool)
	return ok && c.find(e.arg) < 0
}

// accept answers a message that opens a connection. Like Linux, it does not need the program, which
// can be paused.
func (c *pool) accept(w *World, dst *Node, e *pending) {
	port := dst.port(e.port)
	switch {
	case port == nil || !port.accepts(e.arg):
		w.refuseConnection(c.node, dst, e)
	case w.isCut(dst, c.node):
		w.lose(e, "the link is cut")
	default:
		delete(w.sends, e.cause)
		w.cause = e.cause
		w.fireAfter(w.latency(w.route(dst, c.node), dst, c.node.id), c, uint64(dst.incarnation))
	}
}

// fire handles the answer of a peer that has accepted a connection.
func (c *pool) fire(w *World, incarnation uint64) {
	switch {
	case c.node.pools[c.to] != c: // the program has ended since
	case c.node.paused:
		c.node.postpone(pending{kind: doFire, cause: w.cause, body: c, arg: incarnation})
	case len(c.waiting) != 0 || c.idle < mostSpares || c.incarnation != uint32(incarnation):
		c.put(w, uint32(incarnation))
	}
}

// put gives a connection to the call that has waited longest, or keeps it for later calls.
func (c *pool) put(w *World, incarnation uint32) {
	if len(c.waiting) != 0 {
		e := c.remove(c.waiting[0].arg)
		w.procs[e.arg%mostProc].connection = incarnation
		c.connected(w, w.procs[e.arg%mostProc])
		e.incarnation = incarnation
		w.transmit(w.route(c.node, w.nodes[c.to.node]), e, 0)
		return
	}
	if c.incarnation < incarnation {
		c.incarnation, c.idle = incarnation, 0
	}
	if c.incarnation == incarnation {
		c.idle++
		c.usedAt = w.now
	}
}
