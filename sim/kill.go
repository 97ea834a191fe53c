package sim

import "time"

// This file ends the program of a machine that stays up.

// Kill ends the node's program like kill -9. Its memory is lost, but the page cache survives,
// so files keep unsynced data. Peers learn of it at once: calls that wait for an answer return
// [ErrReset], connections end, and further requests get [ErrRefused]. [Node.Restart] starts the
// program again. Killing a node that is down does nothing.
func (n *Node) Kill() { n.exit(EndKilled) }

func (n *Node) exit(how string) {
	if !n.up {
		return
	}
	n.endProgram(how)
	n.refuses = true
	if n.disk != nil {
		n.disk.closeFiles()
	}
	n.hangUp()
	n.endCaller()
}

// hangUp tells all peers of the node that its program has ended.
func (n *Node) hangUp() {
	w := n.w
	for _, p := range w.procs {
		if p.calling != 0 && p.callee == n.id && (p.pool == nil || p.connection != 0) && p.node != n {
			w.post(n, address{node: p.node.id}, flagStream|flagReply|flagError, p.calling, ErrReset)
		}
	}
	for _, peer := range w.nodes {
		for to, c := range peer.pools { // order-free: each is set to 0
			if to.node == n.id && !w.isCut(n, peer) {
				c.idle = 0
			}
		}
	}
	conns := n.conns
	n.conns = nil
	for _, c := range conns {
		c.hangUp(w)
	}
}

// hangUp closes the connection for a program that has ended. As on Linux, the peer gets a reset
// if messages were left unread. What was sent before still arrives.
func (c *Conn) hangUp(w *World) {
	if c.err != nil {
		return
	}
	unread := c.inbox.len() > 0
	c.err = ErrClosed
	c.dropInbox()
	if unread {
		c.sendReset(w)
		return
	}
	c.finish(w)
}

// addConn records a connection, and forgets those that have ended when the list is full.
func (n *Node) addConn(c *Conn) {
	if len(n.conns) == cap(n.conns) {
		open := n.conns[:0]
		for _, c := range n.conns {
			if c.err == nil {
				open = append(open, c)
			}
		}
		clear(n.conns[len(open):])
		if n.conns = open; len(open) > cap(open)/2 {
			n.conns = append(make([]*Conn, 0, 2*cap(open)), open...)
		}
	}
	n.conns = append(n.conns, c)
}

// refuseConnection answers a message to a machine on which nothing listens.
func (w *World) refuseConnection(src, dst *Node, e *pending) {
	if e.flags&flagReply != 0 || e.incarnation != 0 && !e.dials() {
		w.reset(src, dst, e)
		return
	}
	if !e.isSpare() {
		w.cause = e.cause
		w.refuse(src, dst, e)
	}
	delete(w.sends, e.cause)
	if c, ok := e.body.(*pool); ok {
		c.remove(e.arg)
	}
}

// reachable reports whether the machine answers, if only to refuse.
func (n *Node) reachable() bool { return n.up || n.refuses }

// OnTerminate sets the function that runs when the program gets SIGTERM. The program exits when
// it returns. Without such a function the program exits at once. A restart removes it.
func (p *Proc) OnTerminate(f func(p *Proc)) {
	if !p.mustBeRunning().crashed() {
		p.node.onTerminate = f
	}
}

// Terminate sends SIGTERM to the node's program, see [Proc.OnTerminate], and kills it if it
// still runs after the grace period. Kubernetes grants 30 s. A second call does nothing.
func (n *Node) Terminate(grace time.Duration) {
	w := n.w
	if !n.up || n.terminating {
		return
	}
	n.terminating = true
	before := w.cause
	w.cause = w.emit(&fact{kind: KindSignal, node: n, cause: before, arg: uint64(grace)})
	defer func() { w.cause = before }()
	if n.onTerminate == nil {
		n.exit(EndExited)
		return
	}
	w.spawn(n, n.name+"/terminate", func(p *Proc) {
		n.onTerminate(p)
		n.exit(EndExited)
	})
	w.fireAfter(grace, (*gracePeriod)(n), uint64(n.incarnation))
}

// Terminating reports whether the program has got SIGTERM and still runs.
func (n *Node) Terminating() bool { return n.terminating }

// gracePeriod kills a program at the end of its grace period.
type gracePeriod Node

func (g *gracePeriod) fire(_ *World, incarnation uint64) {
	if n := (*Node)(g); uint64(n.incarnation) == incarnation {
		n.Kill()
	}
}
