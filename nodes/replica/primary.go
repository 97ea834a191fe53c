package replica

import (
	"slices"
	"time"

	"github.com/orrery-sim/orrery/nodes/kit"
	"github.com/orrery-sim/orrery/sim"
)

// heartbeat is the longest time for which a primary does not answer a Fetch.
const heartbeat = 100 * time.Millisecond

// lead begins to serve as the primary of the epoch. The epoch begins with an entry of its own:
// when that is committed, so is everything before, which an older primary or this one may have
// committed already. Until then no read is answered.
func (s *server) lead(p *sim.Proc) {
	s.acked, s.leaseEnd, s.degraded = map[string]uint64{}, 0, false
	if s.Begin(s.Epoch) == 0 {
		s.append(p, kit.Command{})
	}
	s.began = s.Length
	if s.ReadsAfterRestart {
		s.began = s.Begin(s.Epoch)
	}
	s.Lead(p)
	s.Sync(p)
	s.advance(p)
}

func (s *server) append(p *sim.Proc, c kit.Command) kit.Position {
	at := kit.Position{Epoch: s.Epoch, Index: s.Length + 1}
	s.Append(p, kit.Entry{Position: at, Time: p.Now().UnixNano(), Command: c})
	return at
}

// leads reports whether the server may answer as the primary: it knows no newer epoch and,
// with fencing, a majority of the monitors has promised to elect no other.
func (s *server) leads(p *sim.Proc) bool {
	return s.Leads && (s.Fencing == "none" || p.Elapsed() < s.leaseEnd || s.IgnoresLease)
}

// write appends a command to the log and answers when it is committed. A retry is appended
// too: the state machine carries it out only once.
func (s *server) write(p *sim.Proc, m Write) kit.Answer {
	if !s.leads(p) {
		return s.redirect()
	}
	if s.WritesRetries {
		m.Seq = uint64(p.World().Now())
	}
	at, began := s.append(p, m.Command), p.Elapsed()
	s.Sync(p)
	s.advance(p)
	for s.committed < at.Index && !(s.AcknowledgesEarly && s.Durable >= at.Index) && s.Epoch == at.Epoch {
		s.await(p, p.Elapsed()-began)
	}
	if s.Epoch != at.Epoch || !s.leads(p) {
		return kit.Answer{Status: kit.Unsure, Epoch: s.Epoch, Leader: s.Leader}
	}
	s.Oracle.Serve(p, s.Replica, func() string { return "acknowledges a write" + s.lease(p) })
	return kit.Answer{Status: kit.Done, Value: s.Store.Sessions[m.Client].Output, At: at, Epoch: s.Epoch, Leader: s.Leader}
}

// await waits for replicas, but no longer than the fallback allows.
func (s *server) await(p *sim.Proc, waited time.Duration) {
	if s.Fallback == 0 || s.degraded {
		s.Changed.Wait(p)
		return
	}
	if waited < s.Fallback {
		s.Changed.WaitTimeout(p, s.Fallback-waited)
		return
	}
	s.Milestone(p, "stops waiting for replicas: writes can now be lost")
	s.degraded = true
	s.advance(p)
}

// advance commits what is on the disks of the primary and of enough replicas. Entries of older
// epochs are committed only together with the first entry of this one (Ongaro and Ousterhout,
// Raft, section 5.4.2).
func (s *server) advance(p *sim.Proc) {
	if !s.Leads {
		return
	}
	n, replicated := s.Durable, s.replicated()
	if s.degraded && replicated >= n {
		s.degraded = false
		s.Milestone(p, "waits for replicas again: they have caught up")
	}
	if !s.degraded {
		n = min(n, replicated)
	}
	if n >= s.began && n > s.committed {
		s.commit(p, n)
	}
}

// replicated is the last entry that enough replicas have on their disks.
func (s *server) replicated() uint64 {
	if s.need == 0 {
		return s.Durable
	}
	var acked []uint64
	for _, name := range s.Servers() {
		if name != s.name {
			acked = append(acked, s.acked[name])
		}
	}
	slices.Sort(acked)
	return acked[len(acked)-s.need]
}

// fetch sends a replica the entries that follow its own, as soon as there are any. Only
// entries on the primary's own disk are sent: others could be lost in a crash.
func (s *server) fetch(p *sim.Proc, f Fetch) Batch {
	s.learn(p, f.Epoch, "")
	leads := func() bool { return s.Leads && s.Epoch == f.Epoch }
	after := f.Log.Length
	if common := s.Common(&f.Log); common < after && !s.IgnoresDivergence {
		if s.CountsDivergentLog && leads() {
			s.Breach(p, "%s counts the log of %s as an acknowledgement up to entry %d, although their logs differ after entry %d",
				s.name, f.From, after, common)
			s.acked[f.From] = max(s.acked[f.From], after)
			s.advance(p)
		}
		after = common
	} else if leads() {
		s.acked[f.From] = max(s.acked[f.From], after)
		s.advance(p)
		for leads() && s.sendable() <= after && s.committed <= f.Commit && s.Changed.WaitTimeout(p, heartbeat) {
		}
	}
	if !leads() {
		return Batch{Epoch: s.Epoch, Primary: s.Leader}
	}
	b := Batch{Epoch: s.Epoch, Primary: s.name, After: after}
	if base := s.Snapshot(); b.After < base.Length {
		b.Copy = s.copy(base)
	} else {
		const most = 100
		b.Entries = s.Range(b.After, s.sendable(), most)
		s.sends(p, f, b)
	}
	b.Commit, b.Last = s.committed, s.Length
	return b
}

func (s *server) sendable() uint64 {
	if s.ShipsBeforeSync {
		return s.Length
	}
	return s.Durable
}

func (s *server) copy(base *kit.Snapshot) *kit.Snapshot {
	if !s.CopyForgetsClients {
		return base
	}
	c := &kit.Snapshot{Epochs: base.Epochs, Store: *base.Clone()}
	c.Sessions = nil
	return c
}

// renew keeps the primary's lease. A monitor that has voted in a newer epoch grants none, even if nobody has won that
// election. If the others are too few for a majority, the primary steps down after a while. Otherwise they would go on to
// grant it useless leases, and could never vote.
func (s *server) renew(p *sim.Proc) {
	for since := p.Elapsed(); ; {
		if !s.Leads || s.extend(p) {
			since = p.Elapsed()
		} else if p.Elapsed()-since > 2*s.DownAfter {
			s.learn(p, s.Epoch+1, "")
		}
		s.Changed.WaitTimeout(p, s.Lease/4)
		p.Sleep(s.Lease / 8)
	}
}

// extend extends the lease if a majority of the monitors grants that. It returns false if others have voted in a newer epoch.
// The primary counts from its request, and stops 10% earlier than the monitors, because clocks may drift.
func (s *server) extend(p *sim.Proc) bool {
	epoch, asked, voted := s.Epoch, p.Elapsed(), false
	g := sim.NewGroup[bool](p)
	for _, m := range s.monitors {
		g.Go("renew "+m, func(p *sim.Proc) (bool, error) {
			granted, err := sim.Call[bool](p, m, Renew{epoch}, s.Lease/2)
			voted = voted || err == errVoted
			return granted, err
		})
	}
	_, err := g.First(len(s.monitors)/2 + 1)
	if s.Epoch != epoch || !s.Leads {
		return true
	}
	if err == nil {
		s.leaseEnd = asked + s.Lease*9/10
	}
	return err == nil || !voted
}
