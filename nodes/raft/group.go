package raft

import (
	"maps"
	"slices"
	"time"

	etcd "go.etcd.io/raft/v3"
	pb "go.etcd.io/raft/v3/raftpb"

	"github.com/orrery-sim/orrery/nodes/kit"
	"github.com/orrery-sim/orrery/sim"
)

// Groups are the replicated logs of a server that has many, such as a database with a log for each of its
// ranges. They share a disk.
type Groups struct {
	names    []string // of all servers, by id, from 1
	self     uint64
	patience time.Duration
	machine  func(g *Group) Machine
	groups   map[string]*Group
	asked    map[string]bool // groups without a replica here, of which a candidate has asked for a vote
	journal  *kit.Journal[change]
	saved    int // number of changes since the journal was last compacted
}

// change is an entry of the journal.
type change struct {
	Group  string
	Record record
}

// Machine is the state that the commands of a [Group] lead to.
type Machine interface {
	Apply(p *sim.Proc, index uint64, command []byte) // carries out a committed command; it must not block
	Restore(p *sim.Proc, state []byte)
	State() []byte // for replicas that are behind
}

// freezer is a [Machine] that can keep its state for later, which is cheaper than encoding it. Few snapshots are ever read.
type freezer interface {
	Freeze() (state func() []byte)
}

// Group is one of several replicated logs of a server.
type Group struct {
	Name string

	stored
	all     *Groups
	state   Machine
	node    *etcd.RawNode
	in      pb.Message // the message that the library reads
	applied uint64
	booted  uint64 // length of the log when the server started, without entries that were replaced since
	role    etcd.StateType
	lead    uint64
	work    sim.Cond
	rand    *sim.Rand
	heard   time.Duration // when the server last heard from a leader
	timeout time.Duration // it campaigns after this silence
}

// GroupMessage is a message to a replica of a [Group].
type GroupMessage struct {
	Group string
	*Message
}

// OpenGroups recovers the logs of a server from its disk. The function machine returns an empty state for a new replica. A
// replica campaigns after one to two times the patience without a leader.
func OpenGroups(p *sim.Proc, names []string, self uint64, patience time.Duration, machine func(g *Group) Machine) *Groups {
	s := &Groups{names: names, self: self, patience: patience, machine: machine, groups: map[string]*Group{}, asked: map[string]bool{}}
	s.journal = kit.OpenJournal(p, "journal", func(c change) { s.group(c.Group).replay(c.Record) })
	for _, name := range s.sorted() {
		s.groups[name].start(p)
	}
	return s
}

func (s *Groups) sorted() []string { return slices.Sorted(maps.Keys(s.groups)) }

func (s *Groups) group(name string) *Group {
	g := s.groups[name]
	if g == nil {
		g = &Group{Name: name, all: s, stored: stored{snapshot: &Snapshot{}}}
		g.state = s.machine(g)
		s.groups[name] = g
	}
	return g
}

// Begin adds the replica of a new group, unless the server has it. All members must begin with the same state.
func (s *Groups) Begin(p *sim.Proc, name string, m Members, state []byte) {
	if s.groups[name] == nil {
		first := record{Snapshot: &Snapshot{1, 1, m, state}, Hard: hardState{Term: 1, Commit: 1}}
		s.journal.Append(change{name, first})
		s.group(name).replay(first)
		s.group(name).start(p)
	}
}

// Receive handles a message of another replica. The leader of a group can add a replica to it. So can a candidate
// that asks twice: the leader may have failed before it reached its new members, and nobody wins without their votes. The
// first request often just comes before Begin.
func (s *Groups) Receive(p *sim.Proc, m GroupMessage) {
	g := s.groups[m.Group]
	wantsVote := m.Type == pb.MsgPreVote || m.Type == pb.MsgVote
	if g == nil && (isFromLeader(m.Message) || wantsVote && s.asked[m.Group]) {
		g = s.group(m.Group)
		g.start(p)
	}
	if g == nil {
		if wantsVote {
			s.asked[m.Group] = true
		}
		return
	}
	if isFromLeader(m.Message) && m.Term >= g.hard.Term {
		g.heard = p.Elapsed()
	}
	m.decode(&g.in, &g.all.self)
	_ = g.node.Step(&g.in) // an error means that the message is outdated
	g.work.Signal()
}

// Tick must be called once per heartbeat interval.
func (s *Groups) Tick(p *sim.Proc) {
	for _, name := range s.sorted() {
		g := s.groups[name]
		if g.Leads() {
			g.node.Tick()
			g.work.Signal()
		} else if p.Elapsed()-g.heard >= g.timeout {
			g.campaign(p)
		}
	}
}

// save makes a change durable. Now and then, it rewrites the journal without outdated changes.
func (s *Groups) save(p *sim.Proc, c change) {
	const many = 5000
	s.journal.Append(c)
	if s.saved++; s.saved < many {
		s.journal.Sync(p)
		return
	}
	s.saved = 0
	s.journal.Compact(p, func() (all []change) {
		for _, name := range s.sorted() {
			all = append(all, change{name, s.groups[name].record()})
		}
		return all
	})
}

func (g *Group) replay(r record) {
	if r.Snapshot != nil && r.Snapshot.Index > 0 {
		first := []kit.Position{{Epoch: r.Snapshot.Term, Index: r.Snapshot.Index}}
		g.snapshot, g.frozen, g.members = r.Snapshot, nil, r.Snapshot.Members
		g.log = kit.Log[*pb.Entry]{Epochs: kit.Epochs{Firsts: first, Length: r.Snapshot.Index}}
	}
	for _, e := range decodeEntries(r.Entries) {
		g.append(e)
	}
	g.hard = r.Hard
}

func (g *Group) start(p *sim.Proc) {
	g.booted, g.rand = g.log.Length, p.Rand("election "+g.Name)
	g.restore(p)
	g.node = g.open(etcd.Config{ID: g.all.self, ElectionTick: 10, Applied: g.applied, PreVote: true})
	g.wait(p)
	p.Go("log "+g.Name, g.run)
}

func (g *Group) restore(p *sim.Proc) {
	if g.applied = g.snapshot.Index; g.applied > 0 {
		g.state.Restore(p, g.wholeSnapshot().Data)
	}
}

func (g *Group) wait(p *sim.Proc) {
	g.heard, g.timeout = p.Elapsed(), g.rand.Duration(g.all.patience, 2*g.all.patience)
}

func (g *Group) campaign(p *sim.Proc) {
	g.wait(p)
	_ = g.node.Campaign() // refused if the server is no member
	g.work.Signal()
}

// Leads reports whether the server leads the group, as far as it knows.
func (g *Group) Leads() bool { return g.role == etcd.StateLeader }

// Lead makes the server the leader: it asks the current one to step down, or starts an election if there is none.
// A candidate waits for its votes, which need two syncs and a round trip. A new election would discard them.
func (g *Group) Lead(p *sim.Proc) {
	if g.node.BasicStatus().RaftState == etcd.StateCandidate {
		return
	}
	if g.lead == etcd.None {
		g.campaign(p)
	} else {
		g.node.TransferLeader(g.all.self)
		g.work.Signal()
	}
}

// Members returns the members. During a change, Outgoing is not empty.
func (g *Group) Members() Members { return g.members }

// Old reports whether an entry may have been carried out before the last restart of the server.
func (g *Group) Old(index uint64) bool { return index <= g.booted }

// Propose asks the leader to append a command. It can get lost.
func (g *Group) Propose(command []byte) {
	_ = g.node.Propose(append([]byte{foreign}, command...))
	g.work.Signal()
}

// Replace asks the leader to replace a member by another server. This can get lost, too.
func (g *Group) Replace(c Change) {
	_ = g.node.ProposeConfChange(c.encode())
	g.work.Signal()
}

// run carries out the library's work: a follower answers when its data is on the disk.
func (g *Group) run(p *sim.Proc) {
	for {
		for !g.node.HasReady() {
			g.work.Wait(p)
		}
		rd := g.node.Ready()
		r, must := g.next(&rd)
		if soft := rd.SoftState; soft != nil {
			g.role, g.lead = soft.RaftState, soft.Lead
		}
		g.replay(r)
		if len(rd.Entries) > 0 {
			g.booted = min(g.booted, rd.Entries[0].GetIndex()-1)
		}
		early := g.Leads() // it writes its disk while the others write theirs (Ongaro, section 10.2.1)
		if early {
			g.send(p, rd.Messages)
		}
		if must {
			g.all.save(p, change{g.Name, r})
		}
		if r.Snapshot != nil {
			g.restore(p)
		}
		if !early {
			g.send(p, rd.Messages)
		}
		for _, e := range rd.CommittedEntries {
			g.apply(p, e)
		}
		g.node.Advance(rd)
		g.condense()
	}
}

func (g *Group) apply(p *sim.Proc, e *pb.Entry) {
	g.applied = e.GetIndex()
	if e.GetType() == pb.EntryNormal {
		if data := e.GetData(); len(data) > 0 { // a new leader begins with an empty entry
			g.state.Apply(p, g.applied, data[1:])
		}
		return
	}
	g.members, g.changed = changeMembers(g.node, e), g.applied
}

// condense replaces old entries by a snapshot. New members need one from after the change that added them.
func (g *Group) condense() {
	const every, keep = 500, 50
	if g.applied >= g.snapshot.Index+every || g.changed > g.snapshot.Index {
		g.snapshot = &Snapshot{Index: g.applied, Term: g.log.Epoch(g.applied), Members: g.members}
		if f, ok := g.state.(freezer); ok {
			g.frozen = f.Freeze()
		} else {
			g.snapshot.Data = g.state.State()
		}
		g.log.Compact(g.applied + 1 - min(keep, g.applied))
	}
}

func (g *Group) send(p *sim.Proc, messages []*pb.Message) {
	for _, m := range messages {
		to, w := m.GetTo(), GroupMessage{g.Name, encode(m)}
		if w.Type != pb.MsgSnap {
			p.Send(g.all.names[to], w)
			continue
		}
		p.Go("snapshot", func(p *sim.Proc) { // the library sends nothing else until it knows whether the snapshot has arrived
			status := etcd.SnapshotFinish
			if _, err := sim.Call[any](p, g.all.names[to], w, time.Second); err != nil {
				status = etcd.SnapshotFailure
			}
			g.node.ReportSnapshot(to, status)
			g.work.Signal()
		})
	}
}

// Has reports whether a server is a member.
func (m Members) Has(id uint64) bool {
	return slices.Contains(m.Voters, id) || slices.Contains(m.Outgoing, id)
}
