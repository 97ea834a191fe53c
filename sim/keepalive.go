package sim

import (
	"fmt"
	"time"
)

// keepAlive is the state of the probes of one end of a connection.
type keepAlive struct {
	idle, interval time.Duration
	count          int
	missed         int           // probes without an answer
	heard          time.Duration // when the peer last sent or acknowledged something
	timer          uint64
}

// KeepAlive probes the peer when it has been silent for the time idle, like SO_KEEPALIVE. An unanswered probe is repeated
// after interval. After count of them, the connection fails with [ErrBroken]. A peer that has restarted answers with a
// reset. A count of 0 turns the probes off.
//
// Like acknowledgements, probes are not messages: they need only a peer that is up and a link that is not cut.
func (c *Conn) KeepAlive(p *Proc, idle, interval time.Duration, count int) {
	if count > 0 && (idle <= 0 || interval <= 0) {
		panic(fmt.Sprintf("sim: KeepAlive after %v and every %v: both must be positive", idle, interval))
	}
	if !c.usable(p) {
		return
	}
	c.stopProbes(p.w)
	if count > 0 && c.err == nil {
		c.probes = &keepAlive{idle: idle, interval: interval, count: count, heard: p.w.Now()}
		c.probes.timer = p.w.fireAfter(idle, c, keepAliveTimeout)
	}
}

func (c *Conn) stopProbes(w *World) {
	if c.probes != nil {
		w.cancel(c.probes.timer)
		c.probes = nil
	}
}

// hear notes a sign of life of the peer.
func (c *Conn) hear(w *World) {
	if k := c.probes; k != nil {
		k.heard, k.missed = w.Now(), 0
	}
}

// probe follows tcp_keepalive_timer in Linux, net/ipv4/tcp_timer.c.
func (c *Conn) probe(w *World) {
	k, peer := c.probes, c.peer
	if c.err != nil || c.nodeCrashed() {
		return
	}
	wait := k.idle
	switch silence := w.Now() - k.heard; {
	case len(c.lost) > 0 || c.attempts > 0: // retransmissions have their own limit
	case silence < k.idle:
		wait -= silence
	case k.missed >= k.count:
		c.breakWith(w, ErrBroken, fmt.Sprintf("no answer to %d keepalive probes", k.count))
		return
	case !peer.node.reachable() || w.isCut(c.node, peer.node) || w.isCut(peer.node, c.node):
		k.missed++
		wait = k.interval
	case peer.forgotten():
		c.breakWith(w, ErrReset, "the peer does not have the connection")
		return
	default:
		c.hear(w)
	}
	k.timer = w.fireAfter(wait, c, keepAliveTimeout)
}

// Abort is like [Conn.Close], but the peer gets [ErrReset] after the earlier messages. Linux does this if a program closes a
// connection with unread data, or with SO_LINGER set to 0.
func (c *Conn) Abort(p *Proc) {
	if c.usable(p) && c.err == nil {
		c.close(p.w)
		c.sendReset(p.w)
		c.wakeOthers(p.w)
	}
}
