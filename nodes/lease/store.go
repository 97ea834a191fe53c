package lease

import (
	"time"

	"github.com/orrery-sim/orrery/nodes/kit"
	"github.com/orrery-sim/orrery/sim"
)

// Lease says who leads.
type Lease struct {
	Holder  string
	Token   uint64    // grows with each term
	Version uint64    // grows with each change
	Renewed time.Time // by the clock of the holder, for people
}

// Look asks the store for the lease.
type Look struct{}

// Take asks the store to replace the lease by its next version. The answer is the lease that then holds.
type Take struct{ Lease }

// Read asks the store for the last number of a series.
type Read struct{ Series string }

// Write asks the store to set the last number of a series. The answer is false if the token is not that of the lease.
type Write struct {
	Series string
	Number int64
	Token  uint64
}

// cpuTime is what a request costs on a core.
const cpuTime = 20 * time.Microsecond

// store has the lease and the numbers, in memory and on disk.
type store struct {
	*cluster
	lease   Lease
	numbers map[string]int64
	journal *kit.Journal[change]
}

// change is a record of the journal: a new lease or, with a series, a new number.
type change struct {
	Lease  Lease
	Series string
	Number int64
}

func (s *store) run(p *sim.Proc) {
	s.lease, s.numbers = Lease{}, map[string]int64{}
	s.journal = kit.OpenJournal(p, "journal", s.apply)
	p.Show(func() []sim.Field { return kit.Fields("holder", s.lease.Holder, "token", s.lease.Token) })
	p.Serve(func(p *sim.Proc, request sim.Message) (any, error) {
		p.Work(cpuTime)
		answer, err := s.serve(p, request.Body)
		s.journal.Sync(p) // no answer shows what is not yet on disk
		return answer, err
	})
}

func (s *store) serve(p *sim.Proc, request any) (any, error) {
	switch m := request.(type) {
	case Look:
		return s.lease, nil
	case Take:
		if m.Version == s.lease.Version+1 || s.TakesBlindly {
			s.grants(p, m.Lease, s.lease)
			s.change(change{Lease: m.Lease})
		}
		return s.lease, nil
	case Read:
		return s.numbers[m.Series], nil
	case Write:
		if m.Token != s.lease.Token && !s.IgnoresTokens {
			return false, nil
		}
		s.accepts(p, m, s.lease)
		s.change(change{Series: m.Series, Number: m.Number})
		return true, nil
	}
	return nil, sim.ErrRefused
}

func (s *store) change(c change) {
	s.journal.Append(c)
	s.apply(c)
}

func (s *store) apply(c change) {
	if c.Series == "" {
		s.lease = c.Lease
	} else {
		s.numbers[c.Series] = c.Number
	}
}
