package quorum

import (
	"errors"
	"maps"
	"slices"
	"time"

	"github.com/orrery-sim/orrery/nodes/kit"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/sim"
)

// server is a replica for a part of the keys, and a coordinator for all of them.
type server struct {
	*cluster
	name    string
	cells   map[string]Cell
	hints   map[string]map[string]hint // by replica and key
	journal *kit.Journal[change]
	durable map[string]Cell          // the cells on the disk
	down    map[string]time.Duration // until when a replica that did not answer is not asked
	random  *sim.Rand                // for delays
}

// hint is a write that a replica has missed.
type hint struct {
	Cell
	at time.Duration
}

// change is an entry of the journal.
type change struct {
	Key string
	Cell
	For string
}

func (c *cluster) boot(name string) func(p *sim.Proc) {
	return func(p *sim.Proc) {
		s := &server{cluster: c, name: name, cells: map[string]Cell{}, hints: map[string]map[string]hint{}, down: map[string]time.Duration{}}
		s.random = p.Rand("delays")
		if c.servers[name] == nil { // else the last process stands for the disk until the journal is replayed
			c.servers[name] = s
		}
		s.journal = kit.OpenJournal(p, "journal", func(r change) { s.replay(p, r) })
		c.servers[name], s.durable = s, maps.Clone(s.cells)
		p.Show(func() []sim.Field { return kit.Fields("keys", len(s.cells), "hints", s.hinted()) })
		p.Serve(s.serve)
		if c.Handoff > 0 {
			p.Go("handoff", s.handOff)
		}
		if c.Repair > 0 {
			p.Go("repair", s.repair)
		}
	}
}

func (s *server) hinted() (n int) {
	for _, hints := range s.hints { // order-free: a sum
		n += len(hints)
	}
	return n
}

func (s *server) replay(p *sim.Proc, r change) {
	if r.For == "" {
		s.cells[r.Key] = r.Cell
		return
	}
	if s.hints[r.For] == nil {
		s.hints[r.For] = map[string]hint{}
	}
	s.hints[r.For][r.Key] = hint{merge(s.Merge, s.hints[r.For][r.Key].Cell, r.Cell), p.Elapsed()}
}

// write merges a cell with the server's own, or keeps it as a hint. It returns when that is durable.
func (s *server) write(p *sim.Proc, m Write) {
	if m.For == "" {
		merged := merge(s.Merge, s.cells[m.Key], m.Cell)
		if merged.sum() == s.cells[m.Key].sum() {
			switch {
			case s.onDisk(m):
			case s.AcknowledgesFromMemory:
				s.Breach(p, "%s acknowledges %s=%v at once, because its memory has that or a newer value. Neither is on its disk yet",
					s.name, m.Key, m.Cell.newest().Value)
			default:
				s.sync(p, m.Key)
			}
			return
		}
		s.stores(p, m.Key, merged.newest())
		s.replaces(p, m.Key, s.cells[m.Key], merged)
		m.Cell = merged
	}
	r := change(m)
	s.replay(p, r)
	s.journal.Append(r)
	s.sync(p, m.Key)
}

// sync blocks until the journal is durable, and with it the present cell of a key.
func (s *server) sync(p *sim.Proc, key string) {
	cell := s.cells[key]
	s.journal.Sync(p)
	s.durable[key] = merge(s.Merge, s.durable[key], cell)
}

// onDisk reports whether the disk has a write that is in memory, or a version that replaces it.
func (s *server) onDisk(m Write) bool {
	cell := s.durable[m.Key]
	return s.journal.Synced() || merge(s.Merge, cell, m.Cell).sum() == cell.sum()
}

func (s *server) serve(p *sim.Proc, request sim.Message) (any, error) {
	p.Work(s.Work)
	return s.handle(p, request.Body)
}

func (s *server) handle(p *sim.Proc, body any) (any, error) {
	switch m := body.(type) {
	case Get:
		return s.get(p, m.Key)
	case Put:
		return true, s.put(p, m)
	case Read:
		s.delay(p, false)
		defer s.delay(p, false)
		cell := s.cells[m.Key]
		for _, hints := range s.hints { // order-free: merge gives the same result in any order
			cell = merge(s.Merge, cell, hints[m.Key].Cell)
		}
		return cell, nil
	case Write:
		s.delay(p, true)
		s.write(p, m)
		if m.For != "" || s.onDisk(m) {
			s.acknowledges(s.name, m)
		}
		s.delay(p, false)
		return true, nil
	case Compare:
		return s.hashes(m.From, m.Part), nil
	case Exchange:
		own := s.shared(m.From, m.Part)
		s.adopt(p, m.Cells)
		return own, nil
	}
	return nil, sim.ErrRefused
}

// ask sends a request to a replica, which may be this server. It does not ask one that has just failed.
func ask[T any](p *sim.Proc, s *server, to string, body any) (answer T, err error) {
	if p.Elapsed() < s.down[to] {
		return answer, sim.ErrTimeout
	}
	if answer, err = kit.Call[T](p, to, body, s.Timeout, s.handle); err != nil && to != s.name {
		s.down[to] = p.Elapsed() + s.Timeout
	}
	return answer, err
}

// put sends a write to all N replicas, and returns when W have it. After an error, some of them may have it.
func (s *server) put(p *sim.Proc, m Put) error {
	m.Time, m.By = p.Now().UnixNano(), s.name
	s.stamps(p, m.Key, m.Version)
	defer s.follow(m)()
	taken := substitutes{}
	g, w := sim.NewGroup[bool](p), Write{Key: m.Key, Cell: Cell{m.Version}}
	for _, replica := range s.replicas(m.Key) {
		g.Go("write "+replica, func(p *sim.Proc) (bool, error) {
			ok, err := ask[bool](p, s, replica, w)
			if err != nil && s.Handoff > 0 {
				ok, err = s.hint(p, replica, w, taken, err)
			}
			return ok, err
		})
	}
	if _, err := g.First(s.W); err != nil {
		return errors.New(err.Error()) // without the cause: that a replica refused says nothing about the others
	}
	s.confirms(p, m.Key, m.Version)
	return nil
}

// hint keeps a write for a replica that did not answer. In a sloppy quorum, the next server on the ring takes
// it and counts as a replica (Dynamo, section 4.6). Otherwise the coordinator keeps it, and it does not count.
func (s *server) hint(p *sim.Proc, replica string, w Write, taken substitutes, failed error) (bool, error) {
	w.For = replica
	if s.Sloppy {
		if _, err := instead[bool](p, s, w.Key, w, taken, failed); err == nil {
			return true, nil
		}
	}
	s.write(p, w)
	if s.CountsHints {
		return true, nil
	}
	return false, failed
}

// substitutes are the servers that one request has asked in place of a replica.
type substitutes map[string]bool

// instead asks the servers that follow the replicas on the ring, until one answers. Each stands in for one replica
// at most, so that a quorum consists of different servers.
func instead[T any](p *sim.Proc, s *server, key string, body any, taken substitutes, failed error) (answer T, err error) {
	for _, next := range s.place(key, len(s.names))[s.N:] {
		if taken[next] && !s.SharesSubstitute {
			continue
		}
		again := taken[next]
		taken[next] = true
		if answer, err = ask[T](p, s, next, body); err == nil {
			if _, writes := body.(Write); writes && again {
				s.Breach(p, "%s counts %s as a substitute for one more replica of %s, although each server may count only once", s.name, next, key)
			}
			if _, reads := body.(Read); reads {
				text := "cannot reach a replica of " + key + ", so it counts the answer of the substitute " + next
				s.Remark(scenarios.Subject{Name: key}, scenarios.Now(p, text))
			}
			return answer, nil
		}
	}
	return answer, failed
}

// get asks all N replicas, and returns what the first R know. Then it repairs replicas that are behind.
func (s *server) get(p *sim.Proc, key string) (Cell, error) {
	var read Cell
	var err error
	var done sim.Cond
	finished := false
	p.Go("read", func(p *sim.Proc) {
		g, cells, taken := sim.NewGroup[bool](p), map[string]Cell{}, substitutes{}
		for _, replica := range s.replicas(key) {
			g.Go("read "+replica, func(p *sim.Proc) (bool, error) {
				cell, err := ask[Cell](p, s, replica, Read{key})
				if err != nil && s.Sloppy {
					cell, err = instead[Cell](p, s, key, Read{key}, taken, err)
				}
				if err == nil {
					cells[replica] = cell
				}
				return true, err
			})
		}
		_, err = g.First(s.R)
		read, finished = s.join(cells), true
		done.Broadcast()
		if !s.ReadRepair {
			return
		}
		_, _ = g.All()
		newest := s.join(cells)
		for _, replica := range slices.Sorted(maps.Keys(cells)) {
			if cells[replica].sum() != newest.sum() {
				s.counts.Repaired++
				_, _ = ask[bool](p, s, replica, Write{Key: key, Cell: s.resent(p, newest)})
			}
		}
	})
	for !finished {
		done.Wait(p)
	}
	return read, err
}

func (s *server) join(cells map[string]Cell) (joined Cell) {
	for _, replica := range slices.Sorted(maps.Keys(cells)) {
		joined = merge(s.Merge, joined, cells[replica])
	}
	return joined
}

// resent returns a cell as a hint or a repair sends it: unchanged, so that it cannot replace newer writes.
func (s *server) resent(p *sim.Proc, c Cell) Cell {
	if s.RepairsWithNewTime && len(c) > 0 {
		c = slices.Clone(c)
		c[0].Time = p.Now().UnixNano()
	}
	return c
}

// handOff delivers each hint as soon as its replica answers. It drops hints that are too old.
func (s *server) handOff(p *sim.Proc) {
	for {
		p.Sleep(s.Handoff)
		for _, replica := range slices.Sorted(maps.Keys(s.hints)) {
			for _, key := range slices.Sorted(maps.Keys(s.hints[replica])) {
				h := s.hints[replica][key]
				if p.Elapsed()-h.at < s.HintsFor {
					if _, err := ask[bool](p, s, replica, Write{Key: key, Cell: s.resent(p, h.Cell)}); err != nil {
						break
					}
					s.counts.HandedOff++
				}
				if s.hints[replica][key].sum() == h.sum() {
					delete(s.hints[replica], key)
				}
			}
		}
	}
}
