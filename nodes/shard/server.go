package shard

import (
	"errors"
	"maps"
	"slices"

	"github.com/orrery-sim/orrery/nodes/kit"
	"github.com/orrery-sim/orrery/sim"
)

// server is one shard: a database server with a part of the rows.
type server struct {
	*cluster
	name    string
	rows    map[string]Row
	durable map[string]uint64 // the version of each row that is on the disk
	index   *index
	journal *kit.Journal[change]
	route   Route
	next    Route     // while rows move
	sealed  bool      // it refuses requests for rows that move
	filling *backfill // the one in progress, or nil
}

// backfill is one pass that copies the rows that move.
type backfill struct {
	missing int
	err     error
	done    sim.WaitGroup
}

// change is an entry of the journal: a row, or a step of a migration.
type change struct {
	Row  *Row
	Step *Step
}

func (c *cluster) boot(name string) func(p *sim.Proc) {
	return func(p *sim.Proc) {
		s := &server{cluster: c, name: name, rows: map[string]Row{}, index: newIndex(), route: Route{1, c.Shards}}
		s.journal = kit.OpenJournal(p, "journal", s.replay)
		c.servers[name], s.durable = s, map[string]uint64{}
		for key, row := range s.rows { // order-free: each key is on its own
			s.durable[key] = row.Version
		}
		p.Show(func() []sim.Field {
			return kit.Fields("rows", len(s.rows), "route", s.route.Version, "moves", s.next.Version > s.route.Version)
		})
		p.Serve(s.serve)
	}
}

func (s *server) replay(c change) {
	switch {
	case c.Row != nil:
		if !s.index.find(number(c.Row.Key)) {
			s.index.add(number(c.Row.Key))
		}
		s.rows[c.Row.Key] = *c.Row
	case c.Step.Name == "double":
		s.next = c.Step.To
	case c.Step.Name == "seal":
		s.sealed, s.filling = true, nil // a pass from before can lack rows
	case c.Step.Name == "open":
		s.route, s.sealed = c.Step.To, false
	}
}

func (s *server) write(p *sim.Proc, changes ...change) {
	for _, c := range changes {
		s.replay(c)
		s.journal.Append(c)
		if c.Row != nil {
			s.stores(p, *c.Row)
		}
	}
	s.journal.Sync(p)
	for _, c := range changes {
		if c.Row != nil {
			s.synced(*c.Row)
		}
	}
}

func (s *server) synced(row Row) { s.durable[row.Key] = max(s.durable[row.Key], row.Version) }

// awaitDisk blocks until a row is durable. Before that, no client may see it: a crash would take it back.
func (s *server) awaitDisk(p *sim.Proc, row Row) {
	if s.durable[row.Key] < row.Version {
		s.journal.Sync(p)
		s.synced(row)
	}
}

func (s *server) serve(p *sim.Proc, request sim.Message) (any, error) {
	switch m := request.Body.(type) {
	case Get:
		if s.refuses(m.Key) {
			return s.moved(), nil
		}
		s.read(p, m.Key)
		row := s.rows[m.Key]
		if !s.ReadsUnsynced {
			s.awaitDisk(p, row)
		}
		s.reveals(p, request.From, row)
		return Reply{Value: row.Value, Route: s.route}, nil
	case Put:
		s.read(p, m.Key)
		if s.refuses(m.Key) {
			return s.moved(), nil
		}
		return s.put(p, m)
	case Copy:
		return s.adopt(p, m.Rows), nil
	case Step:
		return s.step(p, m)
	}
	return nil, sim.ErrRefused
}

// put writes a row, and while rows move, also to its next shard.
func (s *server) put(p *sim.Proc, m Put) (any, error) {
	row := Row{m.Key, m.Value, s.rows[m.Key].Version + 1}
	s.write(p, change{Row: &row})
	if to := s.place(m.Key, s.next); s.next.Version > s.route.Version && to != s.name {
		if _, err := sim.Call[int](p, to, Copy{[]Row{row}}, s.Timeout); err != nil {
			return nil, errors.New(err.Error()) // without the cause: that the next shard refused does not undo the write here
		}
	}
	return Reply{Route: s.route}, nil
}

// read counts the pages that a request reads.
func (s *server) read(p *sim.Proc, key string) {
	before := s.index.reads
	s.index.find(number(key))
	s.pages += s.index.reads - before
	s.requests++
	s.load[s.name]++
	p.Work(s.Work)
}

// refuses reports whether a row is on another shard, or about to be.
func (s *server) refuses(key string) bool {
	return s.place(key, s.route) != s.name || s.sealed && s.place(key, s.next) != s.name
}

func (s *server) moved() Reply {
	if s.sealed {
		return Reply{Moved: true, Route: s.next}
	}
	return Reply{Moved: true, Route: s.route}
}

// adopt keeps the newer version of each row, and returns how many it did not have.
func (s *server) adopt(p *sim.Proc, rows []Row) (missing int) {
	var changes []change
	for _, r := range rows {
		if r.Version > s.rows[r.Key].Version {
			changes = append(changes, change{Row: &r})
		}
	}
	s.write(p, changes...)
	return len(changes)
}

// step carries out a part of a migration. It can be repeated.
func (s *server) step(p *sim.Proc, m Step) (missing int, err error) {
	if m.Name != "fill" {
		if m.Name == "seal" && !s.sealed {
			s.countMoved()
		}
		s.write(p, change{Step: &m})
		return 0, nil
	}
	if f := s.filling; f != nil { // the operator asks again
		f.done.Wait(p)
		return f.missing, f.err
	}
	f := &backfill{}
	s.filling = f
	f.done.Add(1)
	f.missing, f.err = s.fill(p)
	f.done.Done()
	if s.filling == f {
		s.filling = nil
	}
	return f.missing, f.err
}

// fill copies the rows that move, and returns how many of them their next shards lacked.
func (s *server) fill(p *sim.Proc) (missing int, err error) {
	const batch = 20
	leaving := s.leaving()
	for _, to := range slices.Sorted(maps.Keys(leaving)) {
		for rows := range slices.Chunk(leaving[to], batch) {
			n, err := sim.Call[int](p, to, Copy{rows}, s.Timeout)
			if err != nil {
				return missing, err
			}
			missing += n
			if !s.sealed { // else clients wait for the end
				p.Sleep(s.Pause)
			}
		}
	}
	return missing, nil
}

// leaving returns the rows that move, by their next shard.
func (s *server) leaving() map[string][]Row {
	leaving := map[string][]Row{}
	for _, key := range slices.Sorted(maps.Keys(s.rows)) {
		if to := s.place(key, s.next); s.place(key, s.route) == s.name && to != s.name {
			leaving[to] = append(leaving[to], s.rows[key])
		}
	}
	return leaving
}

func (s *server) countMoved() {
	for _, rows := range s.leaving() { // order-free: a sum
		s.counts.Moved.Part += len(rows)
	}
	for key := range s.rows { // order-free: a count
		if s.place(key, s.route) == s.name {
			s.counts.Moved.Of++
		}
	}
}
