package replica

import (
	"fmt"
	"time"

	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/sim"
	"github.com/orrery-sim/orrery/sim/record"
)

// follow copies the primary's log for as long as the server is a replica. Each request for the next
// entries also acknowledges all earlier ones.
func (s *server) follow(p *sim.Proc) {
	for {
		if s.Leader == "" || s.Leader == s.name {
			s.Changed.Wait(p)
			continue
		}
		epoch, log := s.Epoch, s.Epochs
		if !s.AcknowledgesBeforeSync { // the request acknowledges the log
			s.Sync(p)
		}
		if s.Epoch != epoch {
			continue
		}
		s.Oracle.Promise(p, s.Replica, log.Length)
		b, err := sim.Call[Batch](p, s.Leader, Fetch{s.name, epoch, log, s.committed}, heartbeat+s.Retry)
		switch {
		case err != nil:
			p.Sleep(s.Retry / 4)
		case b.Epoch != epoch:
			s.learn(p, b.Epoch, b.Primary)
			if s.Epoch == epoch {
				p.Sleep(s.Retry / 4)
			}
		case s.Epoch == epoch:
			s.receive(p, b)
		}
	}
}

// receive makes the end of the log equal to the primary's. Clients see an entry only when it
// is on the disk and committed.
func (s *server) receive(p *sim.Proc, b Batch) {
	s.takes(p, b)
	if b.After < s.Length {
		s.drop(p, b.After)
	}
	if b.Copy != nil {
		s.counts.FullCopies++
		s.Milestone(p, fmt.Sprintf("copies all data up to entry %d from %s", b.Copy.Length, s.Leader))
		s.Install(p, b.Copy)
		s.committed = s.Applied
	} else if b.After == s.Length { // else the log was truncated further, and needs a copy
		s.Append(p, b.Entries...)
	}
	s.tail = b.Last
	if !s.AcknowledgesBeforeSync {
		s.Sync(p)
	}
	s.commit(p, b.Commit)
}

// drop removes entries that the primary does not have.
func (s *server) drop(p *sim.Proc, after uint64) {
	lost := 0
	for i := after + 1; i <= s.Length; i++ { // compacted entries, too
		entry := s.At(i)
		if i != s.Begin(entry.Epoch) { // an epoch begins with an entry of its primary
			s.counts.DivergentWrites++
			s.counts.DivergentFor = max(s.counts.DivergentFor, s.Oracle.Age(p, entry))
		}
		if s.Oracle.Acknowledged(entry) {
			lost++
		}
	}
	dropped := int(s.Length - after)
	s.divergent += dropped
	s.Milestone(p, fmt.Sprintf("drops %s that %s does not have, after entry %d", record.Count(dropped, "entry"), s.Leader, after))
	if lost > 0 {
		s.Milestonef(p, "loses %v", scenarios.LostWrites(lost))
	}
	s.Truncate(p, after)
	s.committed = min(s.committed, s.Length)
}

// applyDelayed applies the entries of a delayed replica when they are old enough.
func (s *server) applyDelayed(p *sim.Proc) {
	for {
		if s.Applied >= s.committed {
			s.Changed.Wait(p)
			continue
		}
		age := time.Duration(p.Now().UnixNano() - s.Entry(s.Applied+1).Time)
		p.Sleep(s.delay - age)
		s.Apply(p, min(s.Applied+1, s.committed))
	}
}
