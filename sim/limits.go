package sim

import (
	"errors"
	"fmt"
	"time"
)

// ErrUnreachable means that no connection was opened in time. The request was not executed.
var ErrUnreachable = errors.New("connect timeout")

// CallLimits are the timeouts of [CallWithin], measured by the node's clock. All must be positive.
type CallLimits struct {
	Connect time.Duration // until there is a connection
	Answer  time.Duration // from then on
	Total   time.Duration // for both together

	NewConnection bool // no idle connection is used, as in a client without keep-alive
	KnownAddress  bool // the name was looked up earlier, so a failing lookup does not matter
}

// CallWithin is like [Call], but has one timeout for the connection and another for the answer, as proxies do.
// Without a connection in time, the error is [ErrUnreachable]. A paused node still accepts connections.
func CallWithin[T any](p *Proc, to string, request any, limits CallLimits) (T, error) {
	if min(limits.Connect, limits.Answer, limits.Total) <= 0 {
		panic(fmt.Sprintf("sim: CallWithin(%q) with %+v: all timeouts must be positive", to, limits))
	}
	p.willBlock("CallWithin")
	c := p.node.pool(p.resolve(to))
	if limits.NewConnection {
		c.idle = 0
	}
	if c.hasIdle(p.w) {
		return call[T](p, to, request, min(limits.Answer, limits.Total), limits.KnownAddress)
	}
	if c.connecting == nil {
		c.connecting = map[*Proc]answerLimit{}
	}
	c.connecting[p] = answerLimit{p.node.virtual(limits.Answer), p.w.now, p.node.virtual(limits.Total)}
	defer delete(c.connecting, p)
	answer, err := call[T](p, to, request, min(limits.Connect, limits.Total), limits.KnownAddress)
	if _, waits := c.connecting[p]; waits && errors.Is(err, ErrTimeout) {
		err, p.lastErr = ErrUnreachable, ErrUnreachable
	}
	return answer, err
}

// answerLimit says how long a call will wait once it has a connection, in virtual time.
type answerLimit struct {
	answer time.Duration
	began  int64
	total  time.Duration
}

// connected replaces the timeout for the connection by the timeout for the answer, if the call has both.
func (c *pool) connected(w *World, p *Proc) {
	if limit, ok := c.connecting[p]; ok {
		delete(c.connecting, p)
		p.cancelWake()
		w.wakeAfter(max(0, min(limit.answer, limit.total-time.Duration(w.now-limit.began))), p)
	}
}
