package insync

import (
	"slices"

	"github.com/orrery-sim/orrery/nodes/kit"
	"github.com/orrery-sim/orrery/sim"
)

// Copy is a server's copy of a shard.
type Copy[E comparable] struct {
	Entries []Entry[E] // in the order of the primary; they never change, but the last ones can be removed
	Safe    int        // number of entries that all copies in sync have

	term   uint64            // of the newest primary that it knows
	led    uint64            // the last term in which it was the primary
	has    map[string]int    // as the primary: number of entries that each copy has on its disk
	joined map[string]uint64 // as the primary: version of the shard at which a copy had caught up
	fed    map[string]bool   // as the primary: copies with a process that sends them the entries
}

// take does what a primary says. It returns the entries that it removes, because a new primary does not have them.
func (r *Copy[E]) take(m Replicate[E]) (removed []E) {
	same := 0
	for same < len(m.Entries) && m.After+same < len(r.Entries) && r.Entries[m.After+same] == m.Entries[same] {
		same++
	}
	if end := m.After + same; end < len(r.Entries) && (m.Term != r.term || same < len(m.Entries)) {
		removed = r.cut(end)
	}
	r.Entries = append(r.Entries, m.Entries[same:]...)
	r.term, r.Safe = m.Term, max(r.Safe, m.Safe)
	return removed
}

// cut removes the last entries, but not from slices that others have taken. An unclean primary can lack entries that were safe.
func (r *Copy[E]) cut(end int) (removed []E) {
	for _, e := range r.Entries[end:] {
		removed = append(removed, e.Data)
	}
	r.Entries, r.Safe = r.Entries[:end:end], min(r.Safe, end)
	return removed
}

func (s *Server[E]) replicate(p *sim.Proc, m Replicate[E]) (any, error) {
	r := s.Copies[m.Shard]
	switch {
	case m.Term < r.term && !s.config.ObeysOldPrimaries:
		return nil, sim.ErrUnavailable
	case m.After > len(r.Entries):
		return len(r.Entries), nil // the primary must send more
	}
	if m.Term < r.term && len(m.Entries) > 0 {
		s.config.Breach(p, "%s accepts %v from an old primary, that of term %d, although it knows the one of term %d", s.name, m.Entries[0].Data, m.Term, r.term)
	}
	s.write(p, change[E]{Replicate: &m})
	return m.After + len(m.Entries), nil
}

// Primary returns the primary of a shard, as far as the server knows, or "".
func (s *Server[E]) Primary(shard int) string {
	if len(s.Shards) == 0 {
		return ""
	}
	return s.Shards[shard].InSync[0]
}

// InSync reports whether a server has a copy of a shard that is in sync.
func (s *Server[E]) InSync(shard int, server string) bool {
	return len(s.Shards) > 0 && slices.Contains(s.Shards[shard].InSync, server)
}

func (s *Server[E]) isPrimary(i int, term uint64) bool {
	return s.Primary(i) == s.name && s.Shards[i].Term == term && s.Members[s.name] == s.id && s.Copies[i].term == term
}

// Append adds entries to a shard of which this server is the primary. It returns when all copies in sync have them,
// or only this one. After an error other than sim.ErrUnavailable, the entries can still be there.
func (s *Server[E]) Append(p *sim.Proc, shard int, all bool, data ...E) error {
	if s.Primary(shard) != s.name || !s.isPrimary(shard, s.Shards[shard].Term) {
		return sim.ErrUnavailable
	}
	r, term := s.Copies[shard], s.Shards[shard].Term
	entries := make([]Entry[E], len(data))
	for i, d := range data {
		entries[i] = Entry[E]{term, d}
	}
	for end := s.store(p, shard, entries); all; s.Changed.Wait(p) {
		switch {
		case !s.isPrimary(shard, term): // what is safe now can be the entries of the next primary
			return ErrDeposed
		case r.Safe >= end:
			return nil
		}
	}
	return nil
}

// store appends entries to the primary's own copy. It returns the number of entries up to them.
func (s *Server[E]) store(p *sim.Proc, i int, entries []Entry[E]) int {
	r := s.Copies[i]
	m := Replicate[E]{i, s.Shards[i].Term, len(r.Entries), entries, r.Safe}
	end := m.After + len(entries)
	if s.write(p, change[E]{Replicate: &m}); s.isPrimary(i, m.Term) {
		r.has[s.name] = max(r.has[s.name], end)
		s.advance(i)
	}
	return end
}

// needs reports whether an entry is safe only when a copy has it: one in sync, or one that the master may know to have
// caught up.
func (s *Server[E]) needs(i int, copy string) bool {
	return s.InSync(i, copy) || s.Copies[i].joined[copy] == s.Shards[i].Version
}

// advance finds out how many entries are safe.
func (s *Server[E]) advance(i int) {
	r := s.Copies[i]
	safe := r.has[s.name]
	for _, name := range s.config.Servers() {
		if s.needs(i, name) {
			safe = min(safe, r.has[name])
		}
	}
	r.Safe = max(r.Safe, safe)
	s.Changed.Broadcast()
}

// promote makes this server the primary of a shard, unless it is already, and feeds new copies.
func (s *Server[E]) promote(p *sim.Proc, i int, sh Shard) {
	r := s.Copies[i]
	if r.led < sh.Term && r.term <= sh.Term { // otherwise the state is late, and the copy obeys a newer primary
		r.led, r.has, r.joined, r.fed = sh.Term, map[string]int{}, map[string]uint64{}, map[string]bool{}
		s.store(p, i, nil)
	}
	if !s.isPrimary(i, sh.Term) {
		return
	}
	for _, to := range kit.Without(slices.Concat(sh.InSync, sh.Joining), []string{s.name}) {
		if fed := r.fed; !fed[to] {
			fed[to] = true
			p.Go("feed "+to, func(p *sim.Proc) {
				s.feed(p, i, sh.Term, to)
				delete(fed, to)
			})
		}
	}
}

// feed sends the primary's entries to another copy until the master removes that.
func (s *Server[E]) feed(p *sim.Proc, i int, term uint64, to string) {
	r := s.Copies[i]
	for s.isPrimary(i, term) && s.Shards[i].has(to) {
		after, known := r.has[to]
		if !known && s.needs(i, to) {
			after = r.Safe
		} else if after == len(r.Entries) && s.InSync(i, to) {
			s.Changed.Wait(p)
			continue
		}
		after = min(after, len(r.Entries)) // only a mutant has fewer
		has, err := sim.Call[int](p, to, Replicate[E]{i, term, after, r.Entries[after:], r.Safe}, s.config.Timeout)
		sh := s.Shards[i]
		switch {
		case !s.isPrimary(i, term):
			return
		case err == nil:
			r.has[to] = has
			if s.advance(i); has < r.Safe || slices.Contains(sh.InSync, to) {
				continue
			}
			if !sh.has(to) {
				return // the master has removed it meanwhile, so no write may wait for it
			}
			r.joined[to] = sh.Version
		case !s.needs(i, to):
			p.Sleep(s.config.Beat)
			continue
		case s.config.AcknowledgesUnreported:
			s.config.Breach(p, "%s stops waiting for %s, which has not confirmed its writes, before the master has removed that copy", s.name, to)
			r.has[to] = len(r.Entries)
			s.advance(i)
		}
		if st, err := kit.Call[State](p, s.master, Report{i, sh.Version, to, err == nil}, s.config.Timeout, s.Handle); err == nil {
			s.apply(p, st)
		}
	}
}
