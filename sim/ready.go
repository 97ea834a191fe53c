package sim

// This file lets one process wait for many connections and ports, as with epoll on Linux.

// Watch signals c when [Conn.Readable] or [Conn.Writable] may have become true. So one process
// can wait for many connections. A connection has one watcher.
func (c *Conn) Watch(p *Proc, changed *Cond) {
	if c.usable(p) {
		c.watcher = changed
	}
}

// Readable reports whether [Conn.Recv] returns without blocking, if only with an error.
func (c *Conn) Readable() bool { return c.ready() }

// Writable reports whether [Conn.Send] returns without blocking, if only with an error.
func (c *Conn) Writable() bool { return c.unread < bufferSize || c.err != nil || c.finished }

// Watch signals c when a connection waits to be accepted, see [Port.Backlog].
func (port *Port) Watch(p *Proc, changed *Cond) {
	if !p.mustBeRunning().crashed() {
		port.backlog.watcher = changed
	}
}

// Backlog returns the number of connections that wait to be accepted.
func (port *Port) Backlog() int { return port.backlog.waiting.len() }

// Close closes the port. Messages and connections that wait there are lost, and further ones are
// refused. Accepted connections stay open. [Proc.Listen] can open the port again.
func (port *Port) Close(p *Proc) {
	if p.mustBeRunning().crashed() {
		return
	}
	waiting := port.backlog.waiting.rest()
	port.open, port.serve, port.inline = false, nil, nil
	port.waiting, port.received = nil, 0
	port.backlog = backlog{acceptors: port.backlog.acceptors}
	for _, c := range waiting {
		c.err = ErrClosed
		c.dropInbox()
		c.sendReset(p.w)
	}
}

// Exit ends the node's program as if its main function had returned. For its peers and its files this is
// like [Node.Kill]. It does not return.
func (p *Proc) Exit() {
	if !p.mustBeRunning().crashed() {
		p.node.exit(EndExited)
	}
}

// notify signals a watcher, if there is one.
func notify(changed *Cond) {
	if changed != nil {
		changed.Signal()
	}
}
