package sim

import (
	"errors"
	"fmt"
	"time"
)

// Errors of calls, streams, channels and groups. After the first three, a request may or may
// not have been executed.
var (
	// ErrTimeout means that no answer came within the timeout.
	ErrTimeout = errors.New("timeout")
	// ErrBroken means that nothing was acknowledged for about 15 minutes.
	ErrBroken = errors.New("connection broken")
	// ErrReset means that the peer has restarted or closed the connection.
	ErrReset = errors.New("connection reset")
	// ErrClosed means that the channel or connection is closed.
	ErrClosed = errors.New("closed")
	// ErrRefused means that nothing listens at the address. The request was not executed.
	ErrRefused = errors.New("connection refused")
	// ErrCancelled means that Cancel killed this member of a group.
	ErrCancelled = errors.New("cancelled")
	// ErrUnavailable means that an injected fault answered. The request was not executed.
	ErrUnavailable = errors.New("service unavailable")
	// ErrNoSuchHost means that an injected fault hides the name. The request was not executed.
	ErrNoSuchHost = errors.New("no such host")
)

// Call sends a request and blocks until the answer, an error, or the timeout, measured by
// the node's clock. The timeout must be positive.
//
// It behaves like a POST request of an HTTP client with keep-alive. Nothing is duplicated or
// corrupted, and lost packets are sent again, see [Conn]. Concurrent calls use different
// connections and can overtake each other. An error returned by the handler is returned unchanged.
//
//   - It uses an idle connection, or opens one, which takes another round trip.
//   - If it times out after its request was sent, the request can still arrive up to a minute later.
//   - After a power loss of the other node, each idle connection fails one call with [ErrReset].
func Call[T any](p *Proc, to string, request any, timeout time.Duration) (T, error) {
	return call[T](p, to, request, timeout, false)
}

// call is [Call]. A known address needs no lookup.
func call[T any](p *Proc, to string, request any, timeout time.Duration, isKnown bool) (T, error) {
	var zero T
	body, err := p.call("Call", to, request, timeout, isKnown)
	p.lastErr = err
	if err != nil {
		return zero, err
	}
	answer, ok := body.(T)
	if !ok && body != nil {
		return zero, fmt.Errorf("the answer from %s is a %T, expected a %T", to, body, zero)
	}
	return answer, nil
}

// Err returns the error of the latest [Call] of the process, or the one given to [Proc.SetErr] since.
// Reports show it as the reason why an operation of a client failed.
func (p *Proc) Err() error { return p.lastErr }

// SetErr replaces the result of [Proc.Err], for example by an HTTP status. It does not change the run.
func (p *Proc) SetErr(err error) { p.lastErr = err }

// call is the untyped form of Call. Dial uses it too. The argument what is the name of the calling
// function, for panics.
func (p *Proc) call(what, to string, request any, timeout time.Duration, isKnown bool) (any, error) {
	if timeout <= 0 {
		panic(fmt.Sprintf("sim: %s(%q) with a timeout of %v: it must be positive", what, to, timeout))
	}
	p.willBlock(what)
	w := p.w
	a := p.resolve(to)
	if len(w.failedLookups) != 0 && !isKnown && p.lookupFails(a) {
		return nil, p.failLookup(timeout)
	}
	p.calling, p.callee = callID(w.number+1, p), a.node
	if _, dials := request.(*connection); !dials {
		p.node.pool(a).request(p, request)
	} else {
		p.pool = nil
		w.post(p.node, a, flagStream, p.calling, request)
	}
	w.wakeAfter(p.node.virtual(timeout), p)
	p.park()
	if p.calling != 0 {
		p.giveUp()
		return nil, ErrTimeout
	}
	body, err := p.message.Body, p.fault
	p.message, p.fault = Message{}, nil
	return body, err
}

// The ID of a call joins the number of its KindSend event to the index of the calling process.
const (
	procBits = 24
	mostProc = 1 << procBits
)

func callID(send uint64, p *Proc) uint64 { return send<<procBits | uint64(p.index) }

// Reply answers a request that an inline handler or Recv has received, immediately or
// later. It does nothing for a datagram. The caller ignores a second answer.
func (p *Proc) Reply(request Message, answer any, err error) {
	if !p.mustBeRunning().crashed() {
		p.w.reply(p.node, &request, answer, err)
	}
}

// IsCall reports whether the sender waits for an answer.
func (m Message) IsCall() bool { return m.call != 0 }

func (w *World) reply(n *Node, m *Message, answer any, err error) {
	if m.call == 0 {
		return
	}
	delete(n.serving, m.call)
	if len(n.proxies) != 0 && n.losesReply(m.Body) {
		answer, err = nil, ErrReset
	}
	flags := uint8(flagStream | flagReply)
	if err != nil {
		flags |= flagError
		answer = err
	}
	w.post(n, address{node: m.from}, flags, m.call, answer)
}

// deliverReply passes an answer to the process that waits for it, and returns that process
// or nil.
func (w *World) deliverReply(n *Node, e *pending) *Proc {
	if e.flags&flagError != 0 {
		return w.finishCall(n, e.arg, nil, e.body.(error))
	}
	return w.finishCall(n, e.arg, e.body, nil)
}

// finishCall ends a call and returns the process to resume. It returns nil if the caller
// has already timed out or received another answer.
func (w *World) finishCall(n *Node, call uint64, answer any, err error) *Proc {
	p := w.procs[call%mostProc]
	if p.calling != call || p.node != n {
		return nil
	}
	p.calling = 0
	p.cancelWake()
	p.message.Body, p.fault = answer, err
	switch {
	case p.pool == nil:
	case p.connection == 0: // it was refused
	case err != ErrReset && err != ErrRefused:
		p.pool.put(w, p.connection)
	}
	return p
}

// giveUp ends the call of p, if there is one, without an answer.
func (p *Proc) giveUp() {
	if p.calling != 0 && p.pool != nil && p.connection == 0 {
		if e := p.pool.remove(p.calling); e != nil {
			p.w.drop(e, "the caller has given up")
		}
	}
	p.calling = 0
}
