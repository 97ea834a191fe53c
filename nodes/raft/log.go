package raft

import (
	"fmt"
	"io"
	golog "log"
	"math"

	etcd "go.etcd.io/raft/v3"
	pb "go.etcd.io/raft/v3/raftpb"
	"google.golang.org/protobuf/proto"

	"github.com/orrery-sim/orrery/nodes/kit"
)

// open starts the library on the data of a server.
func (s *stored) open(c etcd.Config) *etcd.RawNode {
	c.Storage, c.Logger = storage{s}, &etcd.DefaultLogger{Logger: golog.New(io.Discard, "", 0)}
	c.HeartbeatTick, c.MaxInflightMsgs, c.StepDownOnRemoval = 1, 256, true
	c.MaxSizePerMsg, c.MaxCommittedSizePerReady = 64<<10, math.MaxInt64
	node, err := etcd.NewRawNode(&c)
	if err != nil {
		panic(fmt.Sprintf("raft: %v", err)) // the configuration is constant
	}
	return node
}

// changeMembers applies an entry with a change, and returns the members after it.
func changeMembers(node *etcd.RawNode, e *pb.Entry) Members {
	var c pb.ConfChangeV2
	if err := proto.Unmarshal(e.GetData(), &c); err != nil {
		panic(fmt.Sprintf("raft: entry %d: %v", e.GetIndex(), err)) // the library wrote it
	}
	return encodeMembers(node.ApplyConfChange(&c))
}

// stored is the data of a server on its disk, as the library reads it.
type stored struct {
	hard     hardState
	log      kit.Log[*pb.Entry]
	snapshot *Snapshot
	frozen   func() []byte // returns the data of the snapshot, if that has none yet
	members  Members
	changed  uint64 // index of the entry that last changed the members
}

// append adds an entry to the log. It replaces the entry with the same index and all later ones.
func (s *stored) append(e *pb.Entry) {
	s.log.Truncate(e.GetIndex() - 1)
	s.log.Append(kit.Position{Epoch: e.GetTerm(), Index: e.GetIndex()}, e)
}

// next returns what the library wants to store, and whether that must be durable: a new commit index alone can be lost.
func (s *stored) next(rd *etcd.Ready) (r record, must bool) {
	r = record{encodeSnapshot(rd.Snapshot), encodeEntries(rd.Entries), s.hard}
	if h := rd.HardState; !etcd.IsEmptyHardState(h) {
		r.Hard = hardState{h.GetTerm(), h.GetVote(), h.GetCommit()}
	}
	return r, r.Snapshot != nil || r.Entries != nil || r.Hard.Term != s.hard.Term || r.Hard.Vote != s.hard.Vote
}

// wholeSnapshot returns the snapshot with its data.
func (s *stored) wholeSnapshot() *Snapshot {
	if s.frozen != nil {
		s.snapshot.Data, s.frozen = s.frozen(), nil
	}
	return s.snapshot
}

// record returns a change that leads to this data.
func (s *stored) record() record {
	return record{s.wholeSnapshot(), encodeEntries(s.log.After(0)), s.hard}
}

// storage gives the library access to the data on a server's disk.
type storage struct{ *stored }

var _ etcd.Storage = storage{}

// InitialState implements [etcd.Storage].
func (s storage) InitialState() (*pb.HardState, *pb.ConfState, error) {
	h := s.hard
	return &pb.HardState{Term: &h.Term, Vote: &h.Vote, Commit: &h.Commit}, s.members.decode(), nil
}

// Entries implements [etcd.Storage].
func (s storage) Entries(lo, hi, maxSize uint64) ([]*pb.Entry, error) {
	switch {
	case lo < s.log.First():
		return nil, etcd.ErrCompacted
	case hi > s.log.Length+1:
		return nil, etcd.ErrUnavailable
	}
	entries := s.log.Range(lo-1, hi-1, int(hi-lo))
	size := uint64(0)
	for i, e := range entries {
		const overhead = 16 // of type, term and index
		if size += overhead + uint64(len(e.GetData())); size > maxSize && i > 0 {
			return entries[:i:i], nil
		}
	}
	return entries, nil
}

// Term implements [etcd.Storage].
func (s storage) Term(i uint64) (uint64, error) {
	switch {
	case i < s.log.First()-1:
		return 0, etcd.ErrCompacted
	case i > s.log.Length:
		return 0, etcd.ErrUnavailable
	}
	return s.log.Epoch(i), nil
}

// LastIndex implements [etcd.Storage].
func (s storage) LastIndex() (uint64, error) { return s.log.Length, nil }

// FirstIndex implements [etcd.Storage].
func (s storage) FirstIndex() (uint64, error) { return s.log.First(), nil }

// Snapshot implements [etcd.Storage]. A new member would refuse a snapshot from before it became
// one, so it has to wait for the next.
func (s storage) Snapshot() (*pb.Snapshot, error) {
	if s.snapshot.Index < s.changed {
		return nil, etcd.ErrSnapshotTemporarilyUnavailable
	}
	return s.wholeSnapshot().decode(), nil
}
