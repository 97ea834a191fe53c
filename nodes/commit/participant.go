package commit

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/orrery-sim/orrery/checker"
	"github.com/orrery-sim/orrery/nodes/kit"
	"github.com/orrery-sim/orrery/scenarios/workload"
	"github.com/orrery-sim/orrery/sim"
)

// server is a database with a part of the keys. It coordinates transactions of its clients.
type server struct {
	*cluster
	name    string
	lists   map[string][]checker.Value
	locks   map[string]ID
	parts   map[ID]*part
	ended   map[ID]Phase // committed or aborted
	running map[ID]bool  // as the coordinator: not decided
	journal *kit.Journal[entry]
	numbers *sim.Rand
	changed sim.Cond
}

// part is a participant's part of a transaction.
type part struct {
	phase   Phase
	steps   int
	writes  []workload.Step
	members []string
	heard   time.Duration // when the coordinator last said something
	voted   time.Duration // when it voted yes

	// With three phases:
	recovered   bool // the server has restarted since its vote, so the others may have gone on without it
	obeys       int  // rank of the newest coordinator: 0 for the first, then the members from 1
	terminating bool
}

// entry is an entry of the journal: a transaction reaches a phase.
type entry struct {
	ID
	Phase   Phase
	Writes  []workload.Step
	Members []string
}

func (c *cluster) boot(name string) func(p *sim.Proc) {
	return func(p *sim.Proc) {
		s := &server{
			cluster: c, name: name, lists: map[string][]checker.Value{}, locks: map[string]ID{}, parts: map[ID]*part{},
			ended: map[ID]Phase{}, running: map[ID]bool{}, numbers: p.Rand("transactions"),
		}
		s.journal = kit.OpenJournal(p, "transactions", func(e entry) { s.replay(p, e) })
		c.servers[name] = s
		s.restarts(p)
		p.Show(func() []sim.Field { return kit.Fields("locks", len(s.locks), "in-doubt", s.inDoubt()) })
		p.Go("recovery", s.recover)
		p.Serve(func(p *sim.Proc, request sim.Message) (any, error) {
			p.Work(c.Work)
			return s.handle(p, request.Body)
		})
	}
}

func (s *server) replay(p *sim.Proc, e entry) {
	switch e.Phase {
	case Prepared, PreCommitted:
		if s.ended[e.ID] != 0 {
			return
		}
		if s.parts[e.ID] == nil {
			s.parts[e.ID] = &part{writes: e.Writes, members: e.Members, voted: p.Elapsed(), recovered: true}
			for _, w := range e.Writes {
				if !s.ForgetsLocks {
					s.locks[w.Key] = e.ID
				}
			}
		}
		if !s.ForgetsVote {
			s.parts[e.ID].phase = e.Phase
		}
	default:
		s.end(p, e.ID, e.Phase)
	}
}

func (s *server) write(p *sim.Proc, e entry) {
	s.journal.Append(e)
	s.journal.Sync(p)
}

// end makes the writes of a transaction visible if it has committed, and releases its locks.
func (s *server) end(p *sim.Proc, id ID, phase Phase) {
	if s.ended[id] != 0 {
		return
	}
	s.ended[id] = phase
	s.ends(p, id, phase)
	if t := s.parts[id]; t != nil {
		if phase == Committed {
			for _, w := range t.writes {
				s.lists[w.Key] = append(slices.Clip(s.lists[w.Key]), w.Value)
			}
		}
		if t.phase != Executing {
			s.observe(p, id, phase)
			s.counts.Blocked = max(s.counts.Blocked, p.Elapsed()-t.voted)
		}
		delete(s.parts, id)
	}
	maps.DeleteFunc(s.locks, func(_ string, owner ID) bool { return owner == id })
	s.changed.Broadcast()
}

func (s *server) handle(p *sim.Proc, body any) (any, error) {
	switch m := body.(type) {
	case Transact:
		return s.coordinate(p, workload.Steps(m.Steps))
	case Execute:
		return s.execute(p, m)
	case Prepare:
		t := s.parts[m.ID]
		if t == nil {
			return false, nil // it has restarted, or given up
		}
		t.members, t.heard = m.Members, p.Elapsed()
		if t.phase == Executing {
			t.phase, t.voted = Prepared, p.Elapsed()
			s.write(p, entry{m.ID, Prepared, t.writes, m.Members})
		}
		return true, nil
	case PreCommit:
		return s.obey(p, move{m.ID, 0, PreCommitted}), nil
	case move:
		return s.obey(p, m), nil
	case poll:
		return s.standing(p, m.ID), nil
	case Decide:
		phase := Aborted
		if m.Commit {
			phase = Committed
		}
		s.end(p, m.ID, phase)
		s.write(p, entry{ID: m.ID, Phase: phase})
		return true, nil
	case Ask:
		return s.phase(p, m.ID), nil
	}
	return nil, sim.ErrRefused
}

// execute locks the key of a step until the transaction ends, and reads the list. All locks are exclusive.
func (s *server) execute(p *sim.Proc, m Execute) (any, error) {
	for deadline := p.Elapsed() + s.LockWait; s.locks[m.Key] != m.ID && s.locks[m.Key] != (ID{}); {
		if !s.changed.WaitTimeout(p, deadline-p.Elapsed()) {
			return nil, sim.ErrUnavailable // perhaps a deadlock
		}
	}
	t := s.parts[m.ID]
	if t == nil && m.Before == 0 && s.ended[m.ID] == 0 {
		t = &part{}
		s.parts[m.ID] = t
	}
	if t == nil || t.steps != m.Before {
		return nil, sim.ErrUnavailable // it has restarted since, and lost the earlier steps
	}
	s.locks[m.Key], t.heard = m.ID, p.Elapsed()
	t.steps++
	if m.Writes {
		t.writes = append(t.writes, m.Step)
		return m.Value, nil
	}
	list := s.lists[m.Key]
	for _, w := range t.writes {
		if w.Key == m.Key {
			list = append(slices.Clip(list), w.Value)
		}
	}
	return checker.List(list...), nil
}

// phase returns what this server knows of a transaction. With two phases, a coordinator has aborted what is not in its
// journal. With three, the others can have committed it while the coordinator was down.
func (s *server) phase(p *sim.Proc, id ID) Phase {
	t := s.parts[id]
	presumed := s.Phases == 2 && id.Coordinator == s.name
	switch {
	case s.running[id] && !s.AbortsUndecided:
		return Executing
	case s.ended[id] != 0:
		return s.ended[id]
	case t != nil && t.phase != Executing && !presumed:
		return t.phase
	case t == nil && id.Coordinator == s.name && !presumed:
		return Prepared
	}
	s.presumes(p, id)
	s.end(p, id, Aborted) // it has not voted yes
	return Aborted
}

// open returns the transactions that have not ended, in a fixed order.
func (s *server) open() []ID {
	return slices.SortedFunc(maps.Keys(s.parts), func(a, b ID) int {
		return cmp.Or(strings.Compare(a.Coordinator, b.Coordinator), cmp.Compare(a.Number, b.Number))
	})
}

func (s *server) inDoubt() (n int) {
	for _, t := range s.parts { // order-free: a count
		if t.phase != Executing {
			n++
		}
	}
	return n
}
