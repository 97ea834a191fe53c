package files

import (
	"errors"
	"fmt"
	"hash/crc32"
	"maps"
	"slices"
	"time"

	"github.com/orrery-sim/orrery/nodes/files/crush"
	"github.com/orrery-sim/orrery/nodes/kit"
	"github.com/orrery-sim/orrery/sim"
)

// errMoved means that an interval is over, or that the disk does not lead the group.
var errMoved = fmt.Errorf("the group has another primary: %w", sim.ErrUnavailable)

// server is the program of a disk. Ceph calls it an OSD.
type server struct {
	*cluster
	id      int
	start   uint64 // identity of this program
	Map     *Map   // the newest that it has
	epoch   uint64 // the newest that it has heard of, from source
	source  string
	parts   []*part    // by group
	leads   []*primary // by group; nil if it does not lead it
	journal *kit.Journal[change]
	peers   []peer // by disk
	repairs *sim.Semaphore
}

// peer is what a disk knows of another one from heartbeats.
type peer struct {
	heard  time.Duration // when the last Ping with an Echo was sent
	lease  time.Duration // the same, but only if the other disk knew no newer epoch
	echoed time.Duration // when its last Ping was answered
}

// part is what a disk has of a group.
type part struct {
	Have
	newest uint64 // the newest interval that it knows
}

// change is a record of the journal.
type change struct {
	Group  int
	Object string
	Chunk  *Chunk // nil: the object was deleted
	List   *List  // replaces all objects
}

func (c *cluster) boot(id int) func(p *sim.Proc) {
	return func(p *sim.Proc) {
		n := len(c.disks)
		s := &server{
			cluster: c, id: id, start: p.Rand("identity").Uint64() | 1, Map: &Map{Disks: make([]Disk, n), Groups: make([]Group, 1+c.Groups)},
			source: c.monitor, leads: make([]*primary, 1+c.Groups), repairs: sim.NewSemaphore(c.Repairs),
			peers: slices.Repeat([]peer{{-c.Grace, -c.Grace, p.Elapsed()}}, n),
		}
		for range s.leads {
			s.parts = append(s.parts, &part{Have: Have{Chunks: map[string]Chunk{}}})
		}
		s.journal = kit.OpenJournal(p, "objects", s.replay)
		c.servers[c.disks[id]] = s
		p.Show(s.fields)
		p.Listen("beat").Handle(p, s.beat)
		p.Serve(s.serve)
		for !s.learn(p, c.monitor, Get{}) {
			p.Sleep(c.Beat)
		}
		s.watch(p)
	}
}

func (s *server) fields() []sim.Field {
	leads, lacks := 0, 0
	for i, part := range s.parts {
		if s.leads[i] != nil && s.leads[i].lasts() {
			leads++
		}
		for _, chunk := range part.Chunks { // order-free: a count
			if chunk.Index < 0 {
				lacks++
			}
		}
	}
	return kit.Fields("role", "disk", "epoch", s.Map.Epoch, "leads", leads, "lacks", lacks)
}

// watch sends heartbeats. It reports silent disks, and asks to be marked up.
func (s *server) watch(p *sim.Proc) {
	for ; ; p.Sleep(s.Beat) {
		up, silent := 0, Silent{From: s.id}
		for i, name := range s.disks {
			if i == s.id {
				continue
			}
			p.Send(name+":beat", Ping{p.Elapsed(), s.epoch})
			if s.Map.Disks[i].Start != 0 {
				if up++; p.Elapsed()-s.peers[i].heard > s.Grace {
					silent.Disks = append(silent.Disks, i)
				}
			}
		}
		tell := func(to string, what any) { p.Go("tell "+to, func(p *sim.Proc) { s.learn(p, to, what) }) }
		switch isUp := s.Map.Disks[s.id].Start == s.start; {
		case s.epoch > s.Map.Epoch:
			tell(s.source, Get{})
		case !isUp && 3*len(silent.Disks) <= 2*up: // Ceph: osd_heartbeat_min_healthy_ratio
			tell(s.monitor, Boot{s.id, s.start})
		case isUp && len(silent.Disks) > 0:
			tell(s.monitor, silent)
		}
	}
}

// beat handles heartbeats.
func (s *server) beat(p *sim.Proc, m sim.Message) {
	id, known := s.ids[m.From]
	if !known {
		return
	}
	from := &s.peers[id]
	switch b := m.Body.(type) {
	case Ping:
		s.hear(b.Epoch, m.From)
		from.echoed = p.Elapsed()
		p.Send(m.From+":beat", Echo{b, s.epoch})
	case Echo:
		s.hear(b.Epoch, m.From)
		from.heard = max(from.heard, b.Sent)
		if b.Epoch <= s.Map.Epoch {
			from.lease = max(from.lease, b.Sent)
		}
	}
}

func (s *server) hear(epoch uint64, from string) {
	if epoch > s.epoch {
		s.epoch, s.source = epoch, from
	}
}

// learn sends a request that a map answers.
func (s *server) learn(p *sim.Proc, from string, request any) bool {
	m, err := sim.Call[*Map](p, from, request, s.Grace)
	if err == nil {
		s.follow(p, m)
	}
	return err == nil
}

// follow accepts a map. The disk begins to lead the groups of which it is now the primary.
func (s *server) follow(p *sim.Proc, m *Map) {
	last := s.Map
	if m.Epoch <= last.Epoch {
		return
	}
	s.Map = m
	s.hear(m.Epoch, s.monitor)
	for i, d := range m.Disks {
		if d.Start != last.Disks[i].Start {
			s.peers[i].heard = p.Elapsed()
		}
	}
	for i, g := range m.Groups {
		s.parts[i].newest = max(s.parts[i].newest, g.Since)
		if g.Since > last.Groups[i].Since && g.primary() == s.id && m.Disks[s.id].Start == s.start {
			s.leads[i] = &primary{server: s, Interval: Interval{i, g.Since}, members: g.Members, served: g.Served, leader: g.Leader}
			s.begins(Interval{i, g.Since})
			p.Go(fmt.Sprintf("lead group %d", i), s.leads[i].lead)
		}
	}
}

func (s *server) serve(p *sim.Proc, m sim.Message) (any, error) { return s.handle(p, m.Body) }

func (s *server) handle(p *sim.Proc, body any) (any, error) {
	switch m := body.(type) {
	case *Map:
		s.follow(p, m)
	case Get:
		return s.Map, nil
	case order:
		if !s.accepts(m.interval()) {
			return nil, errMoved
		}
		return m.obey(p, s)
	case request:
		p.Work(s.Work)
		g := s.leads[s.group(m.object())]
		if g == nil || !g.serves || !g.lasts() {
			return nil, errMoved
		}
		return m.serve(p, g)
	}
	return nil, sim.ErrRefused
}

// accepts reports whether no newer interval has begun, as far as the disk knows.
func (s *server) accepts(i Interval) bool {
	part := s.parts[i.Group]
	if i.Since >= part.newest {
		part.newest = i.Since
		s.hear(i.Since, s.monitor)
		return true
	}
	return s.IgnoresIntervals
}

func (m Ask) obey(p *sim.Proc, s *server) (any, error) {
	part := s.parts[m.Group]
	if m.Deep {
		for _, object := range slices.Sorted(maps.Keys(part.Chunks)) {
			Load{m.Interval, object}.obey(p, s)
		}
	}
	return Have{part.List, maps.Clone(part.Chunks)}, nil
}

func (m List) obey(p *sim.Proc, s *server) (any, error) {
	before := s.parts[m.Group].Chunks
	s.record(p, change{Group: m.Group, List: &m})
	for _, object := range slices.Sorted(maps.Keys(before)) {
		s.clean(p, m.Group, object)
	}
	return true, nil
}

// clean removes the file of an object that is not on the list. An error only wastes space.
func (s *server) clean(p *sim.Proc, group int, object string) {
	if _, listed := s.parts[group].Chunks[object]; !listed {
		p.Remove(path(group, object))
	}
}

func (m Store) obey(p *sim.Proc, s *server) (any, error) {
	name := path(m.Group, m.Object)
	f, err := p.Open(name + ".new")
	if err != nil {
		return nil, err
	}
	if err := errors.Join(f.Truncate(p, int64(len(m.Bytes))), f.WriteAt(p, m.Bytes, 0), f.Sync(p)); err != nil {
		return nil, err
	}
	if !s.accepts(m.Interval) { // the next primary may have asked already
		return nil, errMoved
	}
	s.stores(p, m)
	if err := p.Rename(name+".new", name); err != nil {
		return nil, err
	}
	chunk := Chunk{m.Index, checksum(m.Bytes)}
	s.record(p, change{Group: m.Group, Object: m.Object, Chunk: &chunk})
	return true, nil
}

func (m Drop) obey(p *sim.Proc, s *server) (any, error) {
	s.record(p, change{Group: m.Group, Object: m.Object})
	s.clean(p, m.Group, m.Object)
	return true, nil
}

// obey returns the chunk if its checksum is right. Otherwise, the disk lacks the chunk from now on.
func (m Load) obey(p *sim.Proc, s *server) (any, error) {
	chunks := s.parts[m.Group].Chunks
	chunk, listed := chunks[m.Object]
	if !listed || chunk.Index < 0 {
		return nil, sim.ErrNotExist
	}
	f, err := p.Open(path(m.Group, m.Object))
	if err != nil {
		return nil, err
	}
	data, err := f.ReadAll(p)
	if err != nil {
		return nil, err
	}
	if sum := checksum(data); sum != chunk.Sum {
		if s.CopiesPrimary && s.Map.Groups[m.Group].primary() == s.id {
			s.breach(p, "%s, the primary, finds a wrong checksum in its copy of an object, but hands the data out as good", s.disks[s.id])
			chunks[m.Object] = Chunk{chunk.Index, sum}
			return Piece{chunk.Index, data}, nil
		}
		if chunks[m.Object] == chunk {
			chunks[m.Object] = Chunk{Index: -1}
			s.counts.Rotten++
		}
		return nil, sim.ErrNotExist
	}
	return Piece{chunk.Index, data}, nil
}

func path(group int, object string) string { return fmt.Sprintf("%d/%s", group, object) }

func checksum(data []byte) uint32 { return crc32.Checksum(data, crc32.MakeTable(crc32.Castagnoli)) }

// record makes a change, and returns when it is on the disk.
func (s *server) record(p *sim.Proc, c change) {
	s.replay(c)
	s.journal.Append(c)
	s.journal.Sync(p)
}

func (s *server) replay(c change) {
	part := s.parts[c.Group]
	switch {
	case c.List != nil:
		chunks := map[string]Chunk{}
		for _, object := range c.List.Objects {
			chunk, listed := part.Chunks[object]
			if !listed {
				chunk.Index = -1
			}
			chunks[object] = chunk
		}
		part.Chunks, part.List = chunks, c.List.Since
		if c.List.Leave {
			part.List = 0
		}
	case c.Chunk != nil:
		part.Chunks[c.Object] = *c.Chunk
	default:
		delete(part.Chunks, c.Object)
	}
}

// primary returns the disk that leads the group, or [crush.Hole].
func (g Group) primary() int {
	for _, disk := range g.Members {
		if disk != crush.Hole {
			return disk
		}
	}
	return crush.Hole
}
