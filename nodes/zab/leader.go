package zab

import (
	"time"

	"github.com/orrery-sim/orrery/nodes/kit"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/sim"
)

// term is what a leader knows of its epoch.
type term struct {
	epoch    uint64                   // 0 until a majority has joined
	accepted map[string]uint64        // the newest epochs of the servers that have joined
	promised map[string]bool          // servers that follow no older leader
	acked    map[string]uint64        // the last entry on the disk of each follower
	active   map[string]time.Duration // when each follower last answered
	heard    map[string]time.Duration // when each session last gave a sign of life
	expiring map[string]bool          // sessions whose end it has proposed
	began    uint64                   // the first entry of the epoch
	over     bool
}

// lead is the life of a leader: discovery, synchronization, broadcast (Junqueira et al., section 4). It returns when
// no majority follows any more.
func (s *server) lead(p *sim.Proc) {
	t := &term{
		accepted: map[string]uint64{s.name: max(s.Epoch, s.newest)}, promised: map[string]bool{s.name: true}, acked: map[string]uint64{},
		active: map[string]time.Duration{}, heard: map[string]time.Duration{}, expiring: map[string]bool{},
	}
	s.term = t
	defer func() {
		t.over, s.Leads = true, false
		s.Changed.Broadcast()
	}()
	if !s.await(p, func() bool { return 2*len(t.accepted) > len(s.names) }) {
		return
	}
	for _, epoch := range t.accepted { // order-free: a maximum
		t.epoch = max(t.epoch, epoch+1)
	}
	s.Accept(p, t.epoch, s.name)
	s.Sync(p)
	s.Changed.Broadcast()
	if !s.await(p, func() bool { return 2*len(t.promised) > len(s.names) }) || t.over || s.Epoch != t.epoch {
		return
	}
	s.role = "leading"
	s.Lead(p)
	s.Milestonef(p, "becomes leader of %v", scenarios.Era{Name: "epoch", Number: t.epoch})
	if s.CommitsInherited {
		s.inherits(p)
		s.Apply(p, s.Length)
	}
	t.began = s.append(p, kit.Command{}).Index
	for s.followed(p) && s.Epoch == t.epoch {
		if s.newest > t.epoch && !s.RefusesWinner {
			s.Milestone(p, "steps down: a server has accepted a newer epoch, and cannot follow")
			return
		}
		s.expire(p)
		p.Sleep(s.Tick)
	}
	s.Milestone(p, "steps down: no majority follows")
}

// await waits for a condition, but no longer than a follower waits for its leader.
func (s *server) await(p *sim.Proc, holds func() bool) bool {
	for deadline := p.Elapsed() + s.Silence; !holds(); {
		if !s.Changed.WaitTimeout(p, deadline-p.Elapsed()) {
			return false
		}
	}
	return true
}

// followed reports whether a majority has answered lately.
func (s *server) followed(p *sim.Proc) bool {
	n := 1
	for _, at := range s.term.active { // order-free: a count
		if p.Elapsed()-at < s.Silence {
			n++
		}
	}
	return 2*n > len(s.names)
}

// teach serves a follower on its connection.
func (s *server) teach(p *sim.Proc, conn *sim.Conn) {
	t := s.term
	body, err := conn.RecvTimeout(p, s.Silence)
	join, ok := body.(Join)
	if err != nil || !ok || t == nil || t.over {
		return
	}
	t.accepted[join.From], s.newest = join.Epoch, max(s.newest, join.Epoch)
	s.Changed.Broadcast()
	if !s.await(p, func() bool { return t.epoch > 0 && s.Epoch >= t.epoch || t.over }) || t.over {
		return
	}
	_ = conn.Send(p, NewEpoch{t.epoch})
	body, err = conn.RecvTimeout(p, s.Silence)
	ack, ok := body.(AckEpoch)
	if err != nil || !ok {
		return
	}
	if !s.Leads && s.isNewer(ack.Log.Last(), s.Last()) {
		t.over = true // the follower may have committed entries that this server lacks
		return
	}
	t.promised[join.From], t.active[join.From] = true, p.Elapsed()
	s.Changed.Broadcast()
	if !s.await(p, func() bool { return t.began > 0 || t.over }) {
		return
	}
	sync := Synchronize{After: s.Common(&ack.Log)}
	if base := s.Snapshot(); sync.After < base.Length {
		sync = Synchronize{base.Length, base}
	}
	_ = conn.Send(p, sync)
	p.Go("acknowledgements "+join.From, func(p *sim.Proc) {
		for !t.over {
			body, err := conn.Recv(p)
			if err != nil {
				return
			}
			t.active[join.From] = p.Elapsed()
			if m, ok := body.(Ack); ok && m.Index > t.acked[join.From] {
				t.acked[join.From] = m.Index
				s.commit(p, t)
			}
		}
	})
	s.broadcast(p, conn, t, sync.After)
}

// broadcast sends a follower all entries after one, in order, and what is committed.
func (s *server) broadcast(p *sim.Proc, conn *sim.Conn, t *term, sent uint64) {
	const most = 100
	committed := uint64(0)
	for !t.over {
		s.serves(p, sent)
		var err error
		switch {
		case sent+1 < s.First() && !s.StrandsFollowers: // the log no longer keeps the next entry
			base := s.Snapshot()
			sent = base.Length
			err = conn.Send(p, Synchronize{sent, base})
		case sent+1 >= s.First() && sent < s.Length:
			entries := s.Range(sent, s.Length, most)
			sent += uint64(len(entries))
			err = conn.Send(p, Propose{entries})
		case committed < s.Applied:
			committed = s.Applied
			err = conn.Send(p, Commit{committed})
		default:
			if !s.Changed.WaitTimeout(p, s.Tick) {
				err = conn.Send(p, Commit{s.Applied})
			}
		}
		if err != nil {
			return
		}
	}
}

func (s *server) append(p *sim.Proc, c kit.Command) kit.Position {
	at := kit.Position{Epoch: s.Epoch, Index: s.Length + 1}
	s.Append(p, kit.Entry{Position: at, Time: p.Now().UnixNano(), Command: c})
	t := s.term
	p.Go("sync", func(p *sim.Proc) {
		s.Sync(p)
		s.commit(p, t)
	})
	return at
}

// commit applies what a majority has on its disks, once that includes an entry of this epoch.
func (s *server) commit(p *sim.Proc, t *term) {
	if t.over || t.began == 0 {
		return
	}
	last := s.Applied
	for next := last + 1; next <= s.Durable; next++ {
		n := 1
		for _, index := range t.acked { // order-free: a count
			if index >= next {
				n++
			}
		}
		if 2*n <= len(s.names) {
			break
		}
		last = next
	}
	if (last >= t.began || s.CountsOldEntries) && last > s.Applied {
		s.commits(p, t, last)
		s.Apply(p, last)
	}
}

// propose appends a command, and answers when it is committed.
func (s *server) propose(p *sim.Proc, m Request) kit.Answer {
	t := s.term
	t.heard[m.Client] = p.Elapsed()
	if m.Sequential {
		m.Key = sequential(m.Key, s.Length+1)
	}
	at := s.append(p, m.Command)
	for s.Applied < at.Index && !t.over {
		s.Changed.Wait(p)
	}
	if s.Applied < at.Index || !s.Has(at) {
		return kit.Answer{Status: kit.Unsure, Epoch: s.Epoch}
	}
	if m.Sequential && s.ended(m.Client) {
		return kit.Answer{Status: kit.Rejected, Epoch: s.Epoch}
	}
	if m.Sequential && !s.LeavesOrphans {
		at = s.At(s.Sessions[m.Client].Index) // of a retry: the entry that has created the key
	}
	a := kit.Answer{Status: kit.Done, Value: s.Read(m.Key), At: at, Epoch: s.Epoch}
	if m.Name != "read" {
		a.Value = s.Sessions[m.Client].Output
	}
	return a
}
