package quorum

import (
	"maps"
	"slices"
	"time"

	"github.com/orrery-sim/orrery/nodes/kit"
	"github.com/orrery-sim/orrery/sim"
)

const (
	children = 16 // of a part
	leaf     = 3  // the depth of the smallest parts
)

func (c Part) child(i int) Part { return Part{c.Depth + 1, c.Prefix*children + uint64(i)} }

func (c Part) has(key string) bool { return kit.Hash(key)>>(64-4*c.Depth) == c.Prefix }

// shared returns the cells in a part of the keys for which both servers are replicas.
func (s *server) shared(with string, part Part) map[string]Cell {
	cells := map[string]Cell{}
	for key, cell := range s.cells { // order-free: each key is on its own
		if part.has(key) {
			if replicas := s.replicas(key); slices.Contains(replicas, with) && slices.Contains(replicas, s.name) {
				cells[key] = cell
			}
		}
	}
	return cells
}

func (s *server) hashes(with string, part Part) []uint64 {
	sums := make([]uint64, children)
	for i := range sums {
		for key, cell := range s.shared(with, part.child(i)) { // order-free: a sum
			sums[i] += kit.Hash(key) ^ cell.sum()
		}
	}
	return sums
}

// repair compares the server with a random other one now and then, and drops old tombstones (Dynamo, section 4.7).
func (s *server) repair(p *sim.Proc) {
	r := p.Rand("repair")
	for {
		p.Sleep(r.Duration(s.Repair/2, s.Repair*3/2))
		s.collect(p)
		if others := kit.Without(s.names, []string{s.name}); len(others) > 0 {
			s.compare(p, sim.Pick(r, others), Part{})
		}
	}
}

// compare descends into the parts whose hashes differ, and exchanges the keys of the smallest ones.
func (s *server) compare(p *sim.Proc, with string, part Part) {
	theirs, err := ask[[]uint64](p, s, with, Compare{s.name, part})
	if err != nil {
		return
	}
	for i, own := range s.hashes(with, part) {
		switch child := part.child(i); {
		case own == theirs[i]:
		case child.Depth < leaf:
			s.compare(p, with, child)
		default:
			if cells, err := ask[map[string]Cell](p, s, with, Exchange{s.name, child, s.shared(with, child)}); err == nil {
				s.counts.Compared += len(cells)
				s.adopt(p, cells)
			}
		}
	}
}

func (s *server) adopt(p *sim.Proc, cells map[string]Cell) {
	for _, key := range slices.Sorted(maps.Keys(cells)) {
		s.write(p, Write{Key: key, Cell: cells[key]})
	}
}

// collect drops tombstones that are older than the grace period. If a replica has not heard of the deletion by then, the key comes back.
func (s *server) collect(p *sim.Proc) {
	for _, key := range slices.Sorted(maps.Keys(s.cells)) {
		if v := s.cells[key].newest(); v.Value.IsNil() && p.Now().UnixNano()-v.Time > int64(s.Grace/time.Nanosecond) {
			s.forgets(p, key, v)
			delete(s.cells, key)
			delete(s.durable, key)
			s.journal.Append(change{Key: key})
		}
	}
}
