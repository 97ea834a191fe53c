package kit

import (
	"cmp"
	"slices"
	"time"

	"github.com/orrery-sim/orrery/checker"
	"github.com/orrery-sim/orrery/sim"
)

// Status is the result of a request.
type Status uint8

// The statuses.
const (
	Done     Status = iota + 1
	Redirect        // the server did nothing: ask Leader, or any other server if that is empty
	Unsure          // the request may still take effect
	Rejected        // the server did nothing, and no server will
)

// Answer is a server's answer to a request.
type Answer struct {
	Status Status
	Value  checker.Value
	At     Position // of the write, or of the last write of the value that was read
	Epoch  uint64   // the newest that the server knows
	Leader string   // of that epoch, if it is known
}

// String returns the answer in a few words, such as "done 7" and "redirect to n2".
func (a Answer) String() string {
	switch {
	case a.Status == Done && a.Value.IsNil():
		return "done"
	case a.Status == Done:
		return "done " + a.Value.String()
	case a.Status == Redirect && a.Leader != "":
		return "redirect to " + a.Leader
	}
	return [...]string{Redirect: "redirect", Unsure: "unsure", Rejected: "rejected"}[a.Status]
}

// Refused reports whether the server has not confirmed the request. Stories ask for it.
func (a Answer) Refused() bool { return a.Status != Done }

// Retry says when a request is sent again. The zero Retry sends it at once, without a limit.
type Retry struct {
	// Backoff is the mean pause before the first retry. Every further pause is twice as long, up to
	// Max. The actual pause is random, so that clients do not all retry at the same time: from 50% to
	// 150% of that, or, with FullJitter, from 0% to 200% (Brooker, "Exponential Backoff and Jitter", 2015).
	Backoff, Max time.Duration
	FullJitter   bool

	pause time.Duration
}

// Begin is called before each request.
func (r *Retry) Begin() { r.pause = r.Backoff }

// Wait sleeps before a retry. It returns false if the deadline, on the clock of Elapsed, has passed.
func (r *Retry) Wait(p *sim.Proc, rand *sim.Rand, deadline time.Duration) bool {
	if r.pause > 0 {
		if rand == nil {
			panic("kit: a Retry with a Backoff needs a Rand")
		}
		least, most := r.pause/2, r.pause*3/2
		if r.FullJitter {
			least, most = 0, 2*r.pause
		}
		p.Sleep(min(rand.Duration(least, most), deadline-p.Elapsed()))
		r.pause = min(2*r.pause, max(r.Max, r.Backoff))
	}
	return p.Elapsed() < deadline
}

// Forever is a patience that never ends.
const Forever = 1 << 62 * time.Nanosecond

// Insist repeats a call until the other node answers, or the patience is over. Each try ends after the timeout. The
// other node must recognise a request that it has already executed.
func Insist[T any](p *sim.Proc, to string, request any, timeout, patience time.Duration) (T, error) {
	retry := Retry{Backoff: 20 * time.Millisecond, Max: 200 * time.Millisecond}
	retry.Begin()
	for deadline := p.Elapsed() + patience; ; {
		answer, err := sim.Call[T](p, to, request, min(timeout, deadline-p.Elapsed()))
		if err == nil || !retry.Wait(p, p.Rand("retries"), deadline) {
			return answer, err
		}
	}
}

// Client sends requests to the leader of a group of servers. It finds the leader, follows
// redirects, and asks another server if one does not answer. So the servers must recognise a request that one of
// them has already executed, as a [Store] does.
type Client struct {
	Servers []string
	Timeout time.Duration // for an answer of one server
	Retry   Retry
	Rand    *sim.Rand
	Target  string // the server to ask next; the first by default
	// Home is the nearest server, if all can serve. While it is down, the client asks others, and tries
	// Home after pauses that double from Timeout to 16 times that.
	Home string

	leader string        // that a server named last
	epoch  uint64        // redirects to leaders of older epochs are ignored
	waits  int           // for a leader that redirects to itself
	pause  time.Duration // after which the client tries Home again; 0 if Home served the last request
	again  time.Duration // when it does
}

// Ask sends a request until it is done, rejected, or the timeout has passed. The outcome is unknown
// if a server may have executed the request, but did not confirm it.
func (c *Client) Ask(p *sim.Proc, request any, timeout time.Duration) (Answer, checker.Outcome) {
	if len(c.Servers) == 0 || c.Timeout <= 0 {
		panic("kit: a Client needs Servers and a positive Timeout")
	}
	if c.Home != "" && p.Elapsed() >= c.again {
		c.Target = c.Home
	}
	c.Target = cmp.Or(c.Target, c.Servers[0])
	c.Retry.Begin()
	outcome := checker.OutcomeFailed
	for deadline := p.Elapsed() + timeout; p.Elapsed() < deadline; {
		a, err := sim.Call[Answer](p, c.Target, request, min(deadline-p.Elapsed(), c.Timeout))
		switch {
		case err == nil && a.Status == Done:
			if c.Target == c.Home {
				c.pause = 0
			}
			return a, checker.OutcomeOK
		case err == nil && a.Status == Rejected:
			return a, outcome
		case err == nil && a.Status == Unsure, err != nil && !sim.NothingDone(err):
			outcome = checker.OutcomeUnknown
		}
		if c.Target == c.Home {
			if c.pause = min(max(2*c.pause, c.Timeout), 16*c.Timeout); err == nil {
				c.pause = c.Timeout // it is up, and only has no leader
			}
			c.again = p.Elapsed() + c.pause
		}
		if !c.follow(a) && !c.Retry.Wait(p, c.Rand, deadline) {
			break
		}
	}
	return Answer{}, outcome
}

// Server returns the server that answered the last request.
func (c *Client) Server() string { return c.Target }

// follow selects the leader named in an answer, or else the next server. It returns true for a new
// leader, which the client can ask without a pause.
//
// If a leader redirects to itself, it may have lost its lease. The client leaves it after a few tries.
func (c *Client) follow(a Answer) bool {
	const patience = 3
	if c.waits++; a.Leader != c.Target {
		c.waits = 0
	}
	if a.Leader != "" && a.Epoch >= c.epoch && c.waits < patience {
		was := c.Target
		c.Target, c.leader, c.epoch = a.Leader, a.Leader, a.Epoch
		return c.Target != was
	}
	if c.Target == c.leader { // it does not lead, even if outdated servers redirect to it
		c.leader, c.epoch = "", c.epoch+1
	}
	c.waits = 0
	c.Target = c.Servers[(slices.Index(c.Servers, c.Target)+1)%len(c.Servers)]
	return false
}

// Route leads a client to one of several equal servers: always to the same, and to the next after an error. A
// session that embeds a Route implements [workload.Attributed].
type Route struct {
	servers []string
	at      int
}

// NewRoute returns a route. Clients with consecutive numbers begin at consecutive servers.
func NewRoute(servers []string, client int) *Route { return &Route{servers, client} }

// Server returns the server to which the route leads now.
func (r *Route) Server() string {
	if len(r.servers) == 0 {
		panic("kit: a Route needs servers")
	}
	return r.servers[r.at%len(r.servers)]
}

// Along sends a request along a route.
func Along[T any](p *sim.Proc, r *Route, request any, timeout time.Duration) (T, error) {
	answer, err := sim.Call[T](p, r.Server(), request, timeout)
	if err != nil {
		r.at++
	}
	return answer, err
}
