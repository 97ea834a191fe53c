package raft

import (
	"fmt"
	"strings"

	pb "go.etcd.io/raft/v3/raftpb"

	"github.com/orrery-sim/orrery/nodes/kit"
	"github.com/orrery-sim/orrery/scenarios/workload"
)

// Request asks a server to carry out a command. The answer is a [kit.Answer].
type Request struct{ kit.Command }

// TraceName names the request in traces: open, read, write, cas or add.
func (r Request) TraceName() string { return r.Name }

// ReadIndex asks the leader which entries a follower must apply before it answers a read. The
// answer is a [kit.Answer] with the position of the last one.
type ReadIndex struct{}

// Heartbeat asks a server whether it still knows no newer leader. If so, it sends the message back.
// Leaders need this for reads. The library has heartbeats of its own.
type Heartbeat struct{ Leader, Term, Round uint64 }

// Message is a message of the library. Servers must not share the library's own types, because
// these contain caches.
type Message struct {
	Type       pb.MessageType
	From, Term uint64
	LogTerm    uint64 // of the entry before Entries; see the library for other types
	Index      uint64 // of that entry
	Commit     uint64
	Reject     bool
	RejectHint uint64
	Context    []byte
	Entries    []Entry
	Snapshot   *Snapshot
}

// foreign is the first byte of commands in a [Group]. Clients' commands begin with the length of a name.
const foreign = 0

// Entry is an entry of the log. The data of a normal entry is a command.
type Entry struct {
	Type        pb.EntryType
	Term, Index uint64
	Data        []byte
}

// Operation returns the client's operation in the entry, if there is one.
func (e Entry) Operation() (op workload.Op) {
	if e.Type == pb.EntryNormal && len(e.Data) > 0 && e.Data[0] != foreign {
		op = content(e.Data).Operation()
	}
	return op
}

// Snapshot replaces all entries up to an index.
type Snapshot struct {
	Index, Term uint64
	Members     Members
	Data        []byte // a [kit.Snapshot]
}

// Members are the servers that vote. During a change, a majority of the outgoing voters is
// needed too (joint consensus, Raft section 6).
type Members struct {
	Voters, Outgoing []uint64
	AutoLeave        bool
}

func encode(m *pb.Message) *Message {
	return &Message{
		Type: m.GetType(), From: m.GetFrom(), Term: m.GetTerm(), LogTerm: m.GetLogTerm(), Index: m.GetIndex(),
		Commit: m.GetCommit(), Reject: m.GetReject(), RejectHint: m.GetRejectHint(), Context: m.GetContext(),
		Entries: encodeEntries(m.GetEntries()), Snapshot: encodeSnapshot(m.GetSnapshot()),
	}
}

func encodeEntries(list []*pb.Entry) []Entry {
	if len(list) == 0 {
		return nil
	}
	entries := make([]Entry, len(list))
	for i, e := range list {
		entries[i] = Entry{e.GetType(), e.GetTerm(), e.GetIndex(), e.GetData()}
	}
	return entries
}

func encodeSnapshot(s *pb.Snapshot) *Snapshot {
	meta := s.GetMetadata()
	if meta.GetIndex() == 0 {
		return nil
	}
	return &Snapshot{meta.GetIndex(), meta.GetTerm(), encodeMembers(meta.GetConfState()), s.GetData()}
}

func encodeMembers(c *pb.ConfState) Members {
	return Members{c.GetVoters(), c.GetVotersOutgoing(), c.GetAutoLeave()}
}

// decode sets m to the message. The fields of m point into w, which the library does not change.
func (w *Message) decode(m *pb.Message, to *uint64) {
	*m = pb.Message{
		Type: &w.Type, From: &w.From, To: to, Term: &w.Term, LogTerm: &w.LogTerm, Index: &w.Index, Commit: &w.Commit,
		Reject: &w.Reject, RejectHint: &w.RejectHint, Context: w.Context, Entries: decodeEntries(w.Entries),
	}
	if w.Snapshot != nil {
		m.Snapshot = w.Snapshot.decode()
	}
}

func decodeEntries(list []Entry) []*pb.Entry {
	if len(list) == 0 {
		return nil
	}
	entries, pointers := make([]pb.Entry, len(list)), make([]*pb.Entry, len(list))
	for i := range list {
		e, d := &list[i], &entries[i]
		d.Type, d.Term, d.Index, d.Data = &e.Type, &e.Term, &e.Index, e.Data
		pointers[i] = d
	}
	return pointers
}

func (s *Snapshot) decode() *pb.Snapshot {
	return &pb.Snapshot{Data: s.Data, Metadata: &pb.SnapshotMetadata{ConfState: s.Members.decode(), Index: &s.Index, Term: &s.Term}}
}

func (m Members) decode() *pb.ConfState {
	return &pb.ConfState{Voters: m.Voters, VotersOutgoing: m.Outgoing, AutoLeave: &m.AutoLeave}
}

// Size returns the approximate size on the wire in bytes.
func (w *Message) Size() int {
	const header, perEntry = 40, 12
	n := header + len(w.Context)
	for _, e := range w.Entries {
		n += perEntry + len(e.Data)
	}
	if w.Snapshot != nil {
		n += header + len(w.Snapshot.Data)
	}
	return n
}

// TraceName names the message in traces by its type.
func (w *Message) TraceName() string { return w.Type.String() }

// Refused reports whether the message denies a vote or rejects entries. Stories ask for it.
func (w *Message) Refused() bool { return w.Reject }

// String returns the message in a line: "MsgApp term 3 after 2/17, entries 18-19, commit 17".
func (w *Message) String() string {
	var b strings.Builder
	fmt.Fprintf(&b, "%v term %d", w.Type, w.Term)
	switch w.Type {
	case pb.MsgApp:
		fmt.Fprintf(&b, " after %d/%d", w.LogTerm, w.Index)
	case pb.MsgVote, pb.MsgPreVote:
		fmt.Fprintf(&b, " last %d/%d", w.LogTerm, w.Index)
	case pb.MsgAppResp:
		fmt.Fprintf(&b, " index %d", w.Index)
	}
	if n := len(w.Entries); n > 0 && w.Type == pb.MsgApp {
		fmt.Fprintf(&b, ", entries %d-%d", w.Entries[0].Index, w.Entries[n-1].Index)
	}
	if w.Commit > 0 {
		fmt.Fprintf(&b, ", commit %d", w.Commit)
	}
	if w.Snapshot != nil {
		fmt.Fprintf(&b, ", snapshot %d/%d", w.Snapshot.Term, w.Snapshot.Index)
	}
	if w.Reject {
		b.WriteString(", rejected")
	}
	return b.String()
}
