package lease

import (
	"fmt"
	"time"

	"github.com/orrery-sim/orrery/nodes/kit"
	"github.com/orrery-sim/orrery/scenarios/workload"
	"github.com/orrery-sim/orrery/sim"
)

// Do asks the leader to carry out an operation.
type Do struct{ workload.Op }

// Answer has the number. If it is not done, the server did nothing, because it does not lead.
type Answer struct {
	Done   bool
	Number int64
}

// server takes part in the election.
type server struct {
	*cluster
	lease   Lease         // as last seen in the store
	changed time.Duration // when the server saw that version first, by its own clock
	term    *term         // the last one in which it led
}

// term is a time in which a server leads.
type term struct {
	token   uint64
	until   time.Duration    // by the clock of the leader
	numbers map[string]int64 // the last number of each series that was used in this term
	mutex   sim.Mutex        // one operation at a time
}

func (s *server) run(p *sim.Proc) {
	*s = server{cluster: s.cluster, term: &term{}}
	p.Show(func() []sim.Field {
		role := "follower"
		if p.Elapsed() < s.term.until {
			role = "leader"
		}
		return kit.Fields("role", role, "token", s.term.token)
	})
	p.Serve(s.serve)
	for {
		s.elect(p)
		p.Sleep(s.Retry)
	}
}

// elect renews the lease of the leader. Other servers take the lease if nobody renews it.
func (s *server) elect(p *sim.Proc) {
	if p.Elapsed() < s.term.until {
		s.take(p, s.term.token)
		return
	}
	lease, err := sim.Call[Lease](p, s.store, Look{}, s.Deadline)
	if err != nil {
		return
	}
	s.see(p, lease)
	expired := p.Elapsed()-s.changed >= s.Lease
	if s.ComparesClocks {
		early := !expired && lease.Holder != "" && lease.Holder != p.Node().Name()
		if expired = p.Now().Sub(lease.Renewed) >= s.Lease; expired && early {
			s.Breach(p, "%s takes the lease of %s for expired, because it compares its own clock with the time that %[2]s wrote into it",
				p.Node().Name(), lease.Holder)
		}
	}
	if lease.Holder == "" || lease.Holder == p.Node().Name() || expired {
		s.take(p, lease.Token+1)
	}
}

// take writes the next version of the lease. The term counts from the request: the others may see the new version before
// the answer arrives.
func (s *server) take(p *sim.Proc, token uint64) {
	asked := p.Elapsed()
	wanted := Lease{p.Node().Name(), token, s.lease.Version + 1, p.Now()}
	lease, err := sim.Call[Lease](p, s.store, Take{wanted}, s.Deadline)
	if err != nil {
		return
	}
	s.see(p, lease)
	if lease != wanted {
		return
	}
	switch {
	case token == s.term.token && s.term.until == 0:
		return // it ended while the request was in flight
	case token != s.term.token:
		s.begins(p, token)
		s.term = &term{token: token, numbers: map[string]int64{}}
		s.Milestone(p, fmt.Sprintf("becomes leader with token %d", token))
	}
	s.term.until = asked + s.Deadline
}

// see remembers when the lease has changed.
func (s *server) see(p *sim.Proc, lease Lease) {
	if lease != s.lease {
		s.lease, s.changed = lease, p.Elapsed()
	}
}

func (s *server) serve(p *sim.Proc, request sim.Message) (any, error) {
	m, ok := request.Body.(Do)
	if !ok {
		return nil, sim.ErrRefused
	}
	p.Work(cpuTime)
	if m.Name == "read" {
		number, err := sim.Call[int64](p, s.store, Read{m.Key}, s.Timeout)
		return Answer{Done: true, Number: number}, err
	}
	t := s.term
	t.mutex.Lock(p)
	defer t.mutex.Unlock()
	return s.count(p, t, m.Key)
}

// count gives the next number of a series, if the server leads.
func (s *server) count(p *sim.Proc, t *term, series string) (Answer, error) {
	if p.Elapsed() >= t.until {
		return Answer{}, nil
	}
	s.acts(p, t.token)
	last, known := t.numbers[series]
	if !known {
		var err error
		if last, err = sim.Call[int64](p, s.store, Read{series}, s.Timeout); err != nil {
			return Answer{}, nil
		}
	}
	written, err := sim.Call[bool](p, s.store, Write{series, last + 1, t.token}, s.Timeout)
	if err != nil && !s.KeepsTerm {
		t.until = 0 // the write can still arrive, until another term begins
	}
	if err != nil && t.until != 0 {
		s.Breach(p, "%s gets no answer to its write of %s, and goes on leading, although the write can still arrive", p.Node().Name(), series)
	}
	if !written {
		return Answer{}, err
	}
	t.numbers[series] = last + 1
	return Answer{Done: true, Number: last + 1}, nil
}
