package zab

import (
	"slices"

	"github.com/orrery-sim/orrery/nodes/kit"
	"github.com/orrery-sim/orrery/sim"
)

// server is the memory of a server. Its replica has the log, whose positions are the zxids.
type server struct {
	*cluster
	*kit.Replica
	name   string
	role   string // looking, following or leading
	leader string // that it follows; its vote in that epoch can be for another server
	newest uint64 // the newest epoch that a server had accepted when it asked to follow this one
	term   *term  // as the leader, or as a server that tries to lead
}

func (c *cluster) boot(name string) func(p *sim.Proc) {
	return func(p *sim.Proc) {
		s := &server{cluster: c, name: name, role: "looking", Replica: kit.OpenReplica(p, c.Oracle, c.LogKeep)}
		p.Show(func() []sim.Field {
			return kit.Fields("role", s.role, "epoch", s.Epoch, "log", s.Length, "applied", s.Applied)
		})
		p.Serve(s.serve)
		learners := p.Listen("learners")
		p.Go("acceptor", func(p *sim.Proc) {
			for {
				conn := learners.Accept(p)
				p.Go("learner "+conn.Peer(), func(p *sim.Proc) {
					s.teach(p, conn)
					conn.Close(p)
				})
			}
		})
		for {
			s.role = "looking"
			if leader := s.elect(p); leader.From == s.name {
				s.lead(p)
			} else if leader.From != "" {
				s.follow(p, leader)
			}
			p.Sleep(s.Tick)
		}
	}
}

// elect returns the leader, or the server that should lead: the one with the newest log of all that answer. It
// returns no name if no majority answers. A wrong choice does no harm, because a leader needs a majority of followers.
func (s *server) elect(p *sim.Proc) Notice {
	best := Notice{From: s.name, Last: s.Last()}
	notices, ok := kit.Quorum(p, [][]string{s.names}, func(p *sim.Proc, to string) (Notice, error) {
		if to == s.name {
			p.Sleep(s.Tick) // so that all who can answer do
			return best, nil
		}
		return sim.Call[Notice](p, to, Look{}, s.Tick)
	})
	if !ok {
		return Notice{}
	}
	for _, n := range notices {
		if n.Leads && n.Epoch >= s.Epoch {
			return n
		}
		if s.isNewer(n.Last, best.Last) || !s.isNewer(best.Last, n.Last) && n.From > best.From {
			best = n
		}
	}
	if i := slices.IndexFunc(notices, func(n Notice) bool { return n.Leads }); i >= 0 && !s.RefusesWinner {
		return notices[i] // it must learn that this server needs a newer epoch
	}
	s.prefers(p, best, notices)
	return best
}

// isNewer compares the ends of two logs.
func (s *server) isNewer(a, b kit.Position) bool {
	if s.ComparesLengths {
		return a.Index > b.Index
	}
	return a.After(b)
}

// follow learns from a leader until the connection is silent for too long.
func (s *server) follow(p *sim.Proc, chosen Notice) {
	leader := chosen.From
	conn, err := p.Dial(leader+":learners", s.Tick)
	if err != nil {
		return
	}
	defer conn.Close(p)
	_ = conn.Send(p, Join{s.name, s.Epoch}) // an error shows when the server waits for an answer
	for {
		body, err := conn.RecvTimeout(p, s.Silence)
		if err != nil {
			return
		}
		switch m := body.(type) {
		case NewEpoch:
			// A server votes once in an epoch, but follows a candidate that has won without its vote.
			won := chosen.Leads && chosen.Epoch == m.Epoch && !s.RefusesWinner
			if m.Epoch < s.Epoch || m.Epoch == s.Epoch && s.Leader != leader && !won {
				s.refuses(p, chosen, m.Epoch)
				return
			}
			if m.Epoch > s.Epoch {
				s.Accept(p, m.Epoch, leader)
			}
			s.Sync(p)
			s.Oracle.Promise(p, s.Replica, s.Durable)
			_ = conn.Send(p, AckEpoch{s.Epochs})
		case Synchronize:
			if m.Copy != nil {
				s.Install(p, m.Copy)
			} else if s.Length > m.After && !s.KeepsExtraEntries {
				s.Truncate(p, m.After)
			}
			s.synchronized(p, leader, m)
			s.role, s.leader = "following", leader
		case Propose:
			for _, e := range m.Entries {
				if e.Index > s.Length { // only a mutant has it already
					s.Append(p, e)
				}
			}
			isHistory := m.Entries[0].Epoch < s.Epoch
			if early := s.AcknowledgesBeforeSync || s.AcknowledgesHistory && isHistory; !early {
				s.Sync(p)
			}
			s.Oracle.Promise(p, s.Replica, s.Length)
			_ = conn.Send(p, Ack{s.Length})
		case Commit:
			s.Apply(p, m.Index)
			_ = conn.Send(p, Ack{s.Length})
		}
	}
}

func (s *server) serve(p *sim.Proc, request sim.Message) (any, error) {
	p.Work(s.Work)
	switch m := request.Body.(type) {
	case Look:
		return Notice{s.name, s.Last(), s.Epoch, s.role == "leading"}, nil
	case Request:
		return s.request(p, m), nil
	case Beat:
		if s.role == "following" {
			return sim.Call[Beat](p, s.leader, m, s.Tick)
		}
		if s.role != "leading" {
			return nil, sim.ErrUnavailable
		}
		s.term.heard[m.Session] = p.Elapsed()
		return m, nil
	case List:
		if s.role == "looking" || !s.reaches(p, m.Least) {
			return nil, sim.ErrUnavailable
		}
		return s.children(m.Prefix), nil
	case Watch:
		for deadline := p.Elapsed() + s.Session/2; s.exists(m.Key); {
			if !s.Changed.WaitTimeout(p, deadline-p.Elapsed()) {
				return false, nil
			}
		}
		return true, nil
	}
	return nil, sim.ErrRefused
}

// request answers reads from the server's own state, which may be old. Everything else needs the leader.
func (s *server) request(p *sim.Proc, m Request) kit.Answer {
	redirect := kit.Answer{Status: kit.Redirect, Epoch: s.Epoch}
	switch {
	case s.role == "looking":
		return redirect
	case m.Name == "read" && s.Reads == "local" && !m.Forwarded:
		if !s.reaches(p, m.Least) {
			return redirect
		}
		return kit.Answer{Status: kit.Done, Value: s.Read(m.Key), At: s.At(s.Applied), Epoch: s.Epoch}
	case s.role == "leading":
		return s.propose(p, m)
	case m.Forwarded:
		return redirect
	}
	m.Forwarded = true
	a, err := sim.Call[kit.Answer](p, s.leader, m, s.Silence)
	switch {
	case err != nil && sim.NothingDone(err):
		return redirect
	case err != nil:
		return kit.Answer{Status: kit.Unsure, Epoch: s.Epoch}
	}
	a.Leader = "" // clients stay with their server
	return a
}

// reaches waits until the server has applied an entry, but not for long.
func (s *server) reaches(p *sim.Proc, at kit.Position) bool {
	for deadline := p.Elapsed() + s.Tick; s.Applied < at.Index; {
		if !s.Changed.WaitTimeout(p, deadline-p.Elapsed()) {
			return false
		}
	}
	return true
}
