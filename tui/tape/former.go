package tape

import (
	"slices"

	"github.com/orrery-sim/orrery/checker"
	"github.com/orrery-sim/orrery/sim/record"
)

// This file keeps names of earlier releases: see docs/project/upgrading.md.

// Diff is the former name of [record.Diff].
//
// Deprecated: Use [record.Diff].
type Diff = record.Diff

// Flight is the former name of [record.Message].
//
// Deprecated: Use [record.Message].
type Flight = record.Message

// Glimpse is the former name of [record.Outline].
//
// Deprecated: Use [record.Outline].
type Glimpse = record.Outline

// LinkState is the former name of [record.LinkState].
//
// Deprecated: Use [record.LinkState].
type LinkState = record.LinkState

// Node is the former name of [record.Node].
//
// Deprecated: Use [record.Node].
type Node = record.Node

// NodeState is the former name of [record.State].
//
// Deprecated: Use [record.State].
type NodeState = record.State

// Pair is the former name of [record.Pair].
//
// Deprecated: Use [record.Pair].
type Pair = record.Pair

// Budget is the number of events that a tape kept by default.
//
// Deprecated: Use [record.Budget].
const Budget = 2_000_000

// NewDiff compares the runs of two tapes.
//
// Deprecated: Use [record.NewDiff].
func NewDiff(a, b *Tape) *record.Diff { return record.NewDiff(a.Run, b.Run) }

// Repeating returns the progress of a replay.
//
// Deprecated: Use [record.Run.Replaying].
func (t *Tape) Repeating() (at, to uint64, ok bool) { return t.Replaying() }

// Flight returns the message that an event has sent, and the event that ended it.
//
// Deprecated: Use [record.Run.Message].
func (t *Tape) Flight(send uint64) (m record.Message, end uint64, ok bool) {
	m, ok = t.Message(send)
	return m, m.End, ok
}

// AllOperations returns the operations of the clients so far.
//
// Deprecated: Use [Tape.Operations].
func (t *Tape) AllOperations() []checker.Operation {
	t.mu.Lock()
	defer t.mu.Unlock()
	return slices.Clone(t.ops)
}
