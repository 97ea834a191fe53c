package raft

import (
	"fmt"

	etcd "go.etcd.io/raft/v3"
	pb "go.etcd.io/raft/v3/raftpb"

	"github.com/orrery-sim/orrery/nodes/kit"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/scenarios/workload"
	"github.com/orrery-sim/orrery/sim"
)

// server is the memory of one server. The library runs the protocol. The server does the rest:
// messages, timers, the disk, and the state that the committed entries lead to.
type server struct {
	*cluster
	id   uint64
	name string
	raft *etcd.RawNode
	in   pb.Message // the message that the library reads

	stored
	journal *kit.Journal[record]
	waiting []*pb.Message // responses that may leave when the journal is synced
	work    sim.Cond      // for the process that syncs
	blocked bool          // everything else waits for the disk, see the knob storage
	held    []sim.Message // that arrived meanwhile
	isDue   bool          // the election clock rang meanwhile

	state  kit.Store
	voters []string // the names of the members
	roll   uint64   // a digest of the members

	snapshots map[uint64]int // by server: how many are on their way there
	role      etcd.StateType
	lead      uint64 // the leader, if it is known
	clock     electionClock
	requests
}

// boot returns the code of a server. It recovers from the disk, then serves.
func (c *cluster) boot(id uint64) func(p *sim.Proc) {
	return func(p *sim.Proc) {
		s := &server{cluster: c, id: id, name: p.Node().Name(), snapshots: map[uint64]int{}}
		s.install(c.initial())
		s.hard = hardState{Term: 1, Commit: 1}
		s.journal = kit.OpenJournal(p, "wal", s.replay)
		s.journal.OnError, s.journal.Breach = s.stop, s.Breach
		s.journal.SyncsAgain, s.journal.RenamesBeforeSync = s.SyncsAgain, s.RenamesBeforeSync
		s.start(p)
		s.sync(p)
	}
}

// start creates the library's node.
func (s *server) start(p *sim.Proc) {
	applied := s.state.Applied
	if s.RestartForgetsApplied {
		applied = 0
	}
	if s.TermFromLog {
		s.hard.Term, s.hard.Vote = s.log.Last().Epoch, 0
	}
	s.raft = s.open(etcd.Config{
		ID: s.id, ElectionTick: s.electionTicks(), Applied: applied, AsyncStorageWrites: true,
		CheckQuorum: s.CheckQuorum, PreVote: s.PreVote, DisableProposalForwarding: s.Followers == "redirect",
	})
	s.Oracle.Look(p, s)
	s.startClock(p)
	p.Show(s.fields)
	p.Handle(s.receive)
	p.OnTerminate(s.retire)
	s.flush(p)
}

// accepted is a request that got its CPU time.
type accepted Request

func (s *server) receive(p *sim.Proc, m sim.Message) {
	if s.blocked {
		s.held = append(s.held, m)
		return
	}
	switch body := m.Body.(type) {
	case *Message:
		s.step(p, body)
		p.Reply(m, nil, nil) // a snapshot is a call, so that its sender learns whether it arrived
	case *Heartbeat:
		s.confirm(p, m.From, body)
	case Request:
		if s.Work == 0 {
			s.serve(p, m, body.Command)
			return
		}
		p.Go("request", func(p *sim.Proc) {
			p.Work(s.Work)
			m.Body = accepted(body)
			s.receive(p, m)
		})
	case accepted:
		s.serve(p, m, body.Command)
	case ReadIndex:
		s.serve(p, m, kit.Command{Op: workload.Op{Name: "read index"}})
	case Change:
		s.change(p, m, body)
	default:
		p.Reply(m, nil, sim.ErrRefused)
	}
}

// step passes a message of another server to the library.
func (s *server) step(p *sim.Proc, m *Message) {
	if s.abstains(p, m) {
		return
	}
	if m.Type == pb.MsgHeartbeat && m.Term == s.hard.Term && m.From == s.lead && m.Commit <= s.hard.Commit && !s.clock.expired {
		s.restartClock(p) // the library would learn nothing, but take most of the time
		p.Send(s.names[m.From], &Message{Type: pb.MsgHeartbeatResp, From: s.id, Term: m.Term, Context: m.Context})
		return
	}
	s.expireLease(p, m)
	m.decode(&s.in, &s.id)
	_ = s.raft.Step(&s.in) // an error means that the message is outdated
	s.flush(p)
	if s.role == etcd.StateFollower && m.Term == s.hard.Term && isFromLeader(m) {
		s.restartClock(p)
	}
}

// flush carries out the library's pending work. Call it after every call that may change the
// library's state.
func (s *server) flush(p *sim.Proc) {
	for s.raft.HasReady() {
		rd := s.raft.Ready()
		s.update(p, &rd)
		for _, m := range rd.Messages {
			switch m.GetTo() {
			case etcd.LocalAppendThread:
				s.respond(p, m.GetResponses())
			case etcd.LocalApplyThread:
				s.apply(p, m.GetEntries())
				for _, r := range m.GetResponses() {
					_ = s.raft.Step(r)
				}
			default:
				s.send(p, m)
			}
		}
	}
}

// update follows the library's changes of log, term and role.
func (s *server) update(p *sim.Proc, rd *etcd.Ready) {
	term, role, lead := s.hard.Term, s.role, s.lead
	r, changed := s.next(rd)
	if soft := rd.SoftState; soft != nil {
		s.role, s.lead = soft.RaftState, soft.Lead
	}
	if r.Snapshot != nil {
		s.install(r.Snapshot)
		p.Log("installs the snapshot up to entry %d", r.Snapshot.Index)
	}
	for _, e := range rd.Entries {
		s.append(e)
	}
	s.hard = r.Hard
	if changed {
		s.journal.Append(r)
	}
	newRole := s.role != role || s.hard.Term != term
	if newRole || s.lead != lead {
		s.dismiss(p)
	}
	if newRole {
		s.redrawClock(p)
		if s.role == etcd.StateLeader {
			s.Milestonef(p, "becomes leader of %v", scenarios.Era{Name: "term", Number: s.hard.Term})
		}
	}
	if changed || newRole {
		s.Oracle.Look(p, s)
	}
}

// send gives a message to the network. The library sends nothing else to a server that needs a
// snapshot until it learns whether that has arrived.
func (s *server) send(p *sim.Proc, m *pb.Message) {
	to, w := m.GetTo(), encode(m)
	if w.Type != pb.MsgSnap {
		p.Send(s.names[to], w)
		return
	}
	s.snapshots[to]++
	p.Go("snapshot", func(p *sim.Proc) {
		_, err := sim.Call[any](p, s.names[to], w, s.ElectionMax)
		if !s.SnapshotLossUnreported {
			status := etcd.SnapshotFinish
			if err != nil {
				status = etcd.SnapshotFailure
			}
			s.raft.ReportSnapshot(to, status)
			s.flush(p)
		}
		s.snapshots[to]--
		s.forgets(p, to)
	})
}

// apply carries out committed entries and answers the clients that wait for them.
func (s *server) apply(p *sim.Proc, entries []*pb.Entry) {
	for _, e := range entries {
		c := kit.Command{}
		if e.GetType() != pb.EntryNormal {
			s.changeMembers(p, e)
		} else if len(e.GetData()) > 0 {
			c = kit.Decode[kit.Command](e.GetData())
		}
		a := kit.Answer{Status: kit.Done, At: s.log.At(e.GetIndex())}
		if s.state.Expired(c) {
			a.Status = kit.Rejected
		}
		s.Oracle.Apply(p, e.GetIndex())
		a.Value = s.state.Apply(c)
		s.Oracle.Look(p, s)
		s.answer(p, c, a)
	}
	s.answerReads(p)
	if s.snapshotDue() {
		s.work.Signal()
	}
}

// View implements [kit.Server].
func (s *server) View() kit.View {
	return kit.View{
		Epoch: s.hard.Term, Leader: s.names[s.hard.Vote], Leads: s.role == etcd.StateLeader,
		Log: s.log.Epochs, First: s.log.First(), Durable: s.log.Length,
		Committed: s.hard.Commit, Applied: s.state.Applied, Sum: s.state.Sum() ^ s.roll, Members: s.voters,
	}
}

// Content implements [kit.Server].
func (s *server) Content(index uint64) any {
	e := s.log.Entry(index)
	if e.GetType() != pb.EntryNormal {
		return fmt.Sprintf("a change of members %x", e.GetData())
	}
	return content(e.GetData())
}

// State implements [kit.Server].
func (s *server) State() *kit.Store { return &s.state }

// content is the data of an entry, which is printed as a command.
type content string

// Command returns the client's command, or a no-op.
func (c content) Command() (command kit.Command) {
	if c != "" {
		command = kit.Decode[kit.Command]([]byte(c))
	}
	return command
}

// Operation returns the client's operation.
func (c content) Operation() workload.Op { return c.Command().Op }

func (c content) String() string { return c.Operation().String() }

func (s *server) fields() []sim.Field {
	return kit.Fields("role", roleNames[s.role], "term", s.hard.Term, "vote", s.names[s.hard.Vote], "leader", s.names[s.lead], "commit", s.hard.Commit,
		"applied", s.state.Applied, "log", fmt.Sprintf("%d-%d", s.log.First(), s.log.Length), "snapshot", s.snapshot.Index)
}

var roleNames = [...]string{
	etcd.StateFollower: "follower", etcd.StateCandidate: "candidate", etcd.StateLeader: "leader",
	etcd.StatePreCandidate: "pre-candidate",
}
