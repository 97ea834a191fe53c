package replica

import (
	"time"

	"github.com/orrery-sim/orrery/nodes/kit"
	"github.com/orrery-sim/orrery/sim"
)

// server is the memory of one server, primary (primary.go) or replica (replica.go). After a crash, it recovers
// its epoch, its log and its state from the disk.
//
// A condition such as s.ShipsBeforeSync is true only if a run injects this bug, see mutants.
type server struct {
	*Group
	*kit.Replica
	name      string
	delay     time.Duration // a delayed replica applies entries only when they are this old
	committed uint64        // clients may see the log up to here
	tail      uint64        // end of the primary's log when it last answered
	divergent int           // entries that it had and the primary did not

	// As the primary:
	began    uint64            // its epoch's own first entry; committed, it commits everything before
	acked    map[string]uint64 // the last entry that each replica has on its disk
	leaseEnd time.Duration     // it may serve until then, on its own clock
	degraded bool              // it no longer waits for replicas
}

// boot is the code of a server.
func (g *Group) boot(name string, delay time.Duration) func(p *sim.Proc) {
	return func(p *sim.Proc) {
		s := &server{Group: g, name: name, delay: delay, Replica: kit.OpenReplica(p, g.Oracle, g.LogKeep)}
		s.committed = s.Applied
		if s.ReplaysEntries && s.Length > s.Applied {
			s.Store.Apply(s.Entry(s.Applied + 1).Command)
			s.Applied--
		}
		if s.Epoch == 0 {
			s.Accept(p, 1, g.Servers()[0])
		}
		p.Show(s.fields)
		p.Serve(s.serve)
		if s.Fencing == "lease" {
			p.Go("renew", s.renew)
		}
		if s.delay > 0 {
			p.Go("apply", s.applyDelayed)
		}
		if s.Leader == s.name {
			s.lead(p)
		}
		s.follow(p)
	}
}

func (s *server) fields() []sim.Field {
	role, lag := "replica", max(s.tail, s.Applied)-s.Applied
	if s.Leads {
		role, lag = "primary", 0
	}
	return kit.Fields("role", role, "epoch", s.Epoch, "log", s.Length, "applied", s.Applied, "lag", lag, "divergent", s.divergent)
}

func (s *server) serve(p *sim.Proc, m sim.Message) (any, error) {
	if s.Work > 0 {
		p.Work(s.Work)
	}
	switch m := m.Body.(type) {
	case Write:
		return s.write(p, m), nil
	case Read:
		return s.read(p, m), nil
	case Probe:
		return s.redirect(), nil
	case Fetch:
		return s.fetch(p, m), nil
	case Ping:
		s.learn(p, m.Epoch, m.Primary)
		return Ping{s.Epoch, s.Leader}, nil
	case Prepare:
		return s.prepare(p, m)
	case Promote:
		return nil, s.promote(p, m)
	}
	return nil, sim.ErrRefused
}

func (s *server) redirect() kit.Answer {
	return kit.Answer{Status: kit.Redirect, Epoch: s.Epoch, Leader: s.Leader}
}

// learn accepts the primary of a newer epoch. An older primary becomes a replica.
func (s *server) learn(p *sim.Proc, epoch uint64, primary string) {
	if primary == s.name {
		primary = "" // it was promoted and crashed before that was on its disk: it no longer is
	}
	tellsMore := s.Leader == "" && primary != ""
	if epoch < s.Epoch || epoch == s.Epoch && !tellsMore {
		return
	}
	if s.Leads {
		s.Milestonef(p, "steps down: %v has begun", era(epoch))
	}
	s.tail = 0
	s.Accept(p, epoch, primary)
}

// prepare promises to follow no primary of an older epoch. Such a primary gets no more
// acknowledgements, so the answer covers everything that this server has acknowledged to it.
func (s *server) prepare(p *sim.Proc, m Prepare) (any, error) {
	if !s.FollowsDeposedPrimary {
		s.learn(p, m.Epoch, "")
		if !s.PromisesBeforeSync {
			s.Sync(p)
		}
		if s.Epoch != m.Epoch || s.Leader != "" { // the epoch has a primary, or is over
			return nil, sim.ErrRefused
		}
		s.Oracle.Promise(p, s.Replica, s.Durable)
	}
	s.prepares(p, m.Epoch)
	return s.At(s.Durable), nil
}

// promote makes the server the primary of an epoch that it has prepared.
func (s *server) promote(p *sim.Proc, m Promote) error {
	if s.FollowsDeposedPrimary {
		s.learn(p, m.Epoch, "")
	}
	if s.Epoch != m.Epoch || s.Leader != "" {
		return sim.ErrRefused
	}
	s.Accept(p, m.Epoch, s.name)
	s.Milestonef(p, "becomes primary of %v from entry %d", era(s.Epoch), s.Length+1)
	s.lead(p)
	return nil
}

// commit shows the log up to an entry to clients.
func (s *server) commit(p *sim.Proc, upTo uint64) {
	s.committed = max(s.committed, min(upTo, s.Length))
	if s.delay == 0 || s.Leads {
		s.Apply(p, s.committed)
	}
}

// read answers from the applied state, once that includes all writes that the session has made or
// read.
func (s *server) read(p *sim.Proc, m Read) kit.Answer {
	for deadline := p.Elapsed() + m.Wait; ; {
		primary := s.leads(p) && s.committed >= s.began
		switch left := deadline - p.Elapsed(); {
		case m.Primary && !primary:
			return s.redirect()
		case s.includes(m.Least), left <= 0 && s.AnswersAfterWait:
			return s.value(p, m)
		case primary && s.Epoch > m.Least.Epoch && !s.Has(m.Least):
			return kit.Answer{Status: kit.Rejected, Epoch: s.Epoch, Leader: s.Leader}
		case left <= 0:
			s.counts.Redirected.Part++
			return s.redirect()
		default:
			s.Changed.WaitTimeout(p, left)
		}
	}
}

// includes reports whether the applied state includes an entry.
func (s *server) includes(x kit.Position) bool {
	return x.Index <= s.Applied && s.Has(x) || s.IgnoresOldTokens && x.Epoch < s.Epoch
}

func (s *server) value(p *sim.Proc, m Read) kit.Answer {
	if m.Primary {
		s.Oracle.Serve(p, s.Replica, func() string { return "answers a read" + s.lease(p) })
	}
	s.answers(p, m)
	s.counts.Redirected.Of++
	s.counts.ReplicaReads.Of++
	if s.Primary() != s.name {
		s.counts.ReplicaReads.Part++
	}
	o := s.Objects[m.Key]
	return kit.Answer{Status: kit.Done, Value: o.Value, At: s.At(o.Index), Epoch: s.Epoch, Leader: s.Leader}
}
