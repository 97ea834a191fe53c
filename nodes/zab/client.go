package zab

import (
	"fmt"
	"slices"
	"time"

	"github.com/orrery-sim/orrery/checker"
	"github.com/orrery-sim/orrery/nodes/kit"
	"github.com/orrery-sim/orrery/scenarios/workload"
	"github.com/orrery-sim/orrery/sim"
)

// session is a client's connection to one server. It moves to the next server if that fails.
type session struct {
	*cluster
	kit.Client
	name  string
	seq   uint64
	seen  kit.Position      // the newest entry that the client has seen
	locks map[string]uint64 // the number of the client's key in the queue of each lock
}

func (c *cluster) connect(p *sim.Proc) *session {
	c.clients++
	name := fmt.Sprintf("client %d", c.clients)
	s := &session{cluster: c, name: name, locks: map[string]uint64{}, Client: kit.Client{
		Servers: c.names, Target: c.names[c.clients%len(c.names)], Timeout: c.Silence, Retry: kit.Retry{Backoff: c.Tick}, Rand: p.Rand(name),
	}}
	p.Go("beat", s.beat)
	return s
}

// beat keeps the session alive. While a lock is at stake, it tries all servers.
func (s *session) beat(p *sim.Proc) {
	for {
		for to := s.Target; ; to = s.after(to) {
			if _, err := sim.Call[Beat](p, to, Beat{s.name}, s.Session/4); err == nil || len(s.locks) == 0 {
				break
			}
			p.Sleep(min(s.Tick, s.Session/4))
		}
		p.Sleep(s.Session / 4)
	}
}

// after returns the server to try when one has failed.
func (s *session) after(server string) string {
	return s.names[(slices.Index(s.names, server)+1)%len(s.names)]
}

// renew gives the session up and begins another. A client does so when it no longer knows which keys it has: they
// would block their locks for as long as it beats.
func (s *session) renew(p *sim.Proc) {
	clear(s.locks)
	if s.LeavesOrphans {
		s.Breach(p, "%s keeps its session, although it may have left a key in a queue. Such a key blocks that lock", p.Node().Name())
		return
	}
	old, client := s.name, s.Client
	s.clients++
	s.name = fmt.Sprintf("client %d", s.clients)
	p.Go("close", func(p *sim.Proc) {
		client.Ask(p, Request{Command: closing(old)}, s.Session) // if that fails, the session expires
	})
}

// Do implements [workload.Session].
func (s *session) Do(p *sim.Proc, op workload.Op, timeout time.Duration) (checker.Value, checker.Outcome) {
	deadline := p.Elapsed() + timeout
	switch op.Name {
	case "acquire":
		return checker.Nil, s.acquire(p, ephemeral+op.Key+"/", deadline)
	case "release":
		return s.release(p, ephemeral+op.Key+"/", deadline)
	}
	a, outcome := s.send(p, Request{Command: kit.Command{Op: op}}, deadline)
	if op.Name == "read" && outcome == checker.OutcomeUnknown {
		outcome = checker.OutcomeFailed // it has no effect
	}
	return a.Value, outcome
}

// send numbers a command and sends it until it has an answer.
func (s *session) send(p *sim.Proc, m Request, deadline time.Duration) (kit.Answer, checker.Outcome) {
	s.seq++
	m.Client, m.Seq, m.Least = s.name, s.seq, s.seen
	a, outcome := s.Ask(p, m, deadline-p.Elapsed())
	if a.At.After(s.seen) {
		s.seen = a.At
	}
	if outcome == checker.OutcomeOK && m.Name != "read" {
		s.Oracle.Acknowledge(p, a.At)
	}
	return a, outcome
}
