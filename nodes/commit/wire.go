package commit

import (
	"github.com/orrery-sim/orrery/checker"
	"github.com/orrery-sim/orrery/scenarios/workload"
)

// ID names a transaction.
type ID struct {
	Coordinator string
	Number      uint64
}

// Transact asks a server to coordinate a transaction, in the format of [workload.Transaction]. The answer has the
// lists that it read.
type Transact struct{ Steps checker.Value }

// Execute asks a participant for the next step of a transaction. The answer is a checker.Value: the list that it read.
type Execute struct {
	ID
	Before int // number of steps that the participant has executed for the transaction
	workload.Step
}

// Prepare asks a participant for its vote. The answer is true if it can commit, also after a crash.
type Prepare struct {
	ID
	Members []string // all participants
}

// PreCommit is the third phase: it says that all have voted yes. The answer is false if a backup has taken over.
type PreCommit struct{ ID }

// Decide tells a participant the decision. The answer is true.
type Decide struct {
	ID
	Commit bool
}

// Ask asks a server what it knows of a transaction. The answer is a Phase.
type Ask struct{ ID }

// poll is Ask with three phases. The answer is a standing.
type poll struct{ ID }

// TraceName returns the name in traces.
func (poll) TraceName() string { return "Poll" }

// standing is the state of a transaction on a server. The phase is Executing while the server coordinates it.
type standing struct {
	Phase       Phase
	Operational bool // it is a participant, and has been up since its vote
}

// move tells a participant to take the phase of a backup coordinator. The answer is false if a later one has taken over.
type move struct {
	ID
	Rank  int
	Phase Phase
}

// TraceName returns the name in traces.
func (move) TraceName() string { return "Move" }

// Phase is how far a transaction is on a participant.
type Phase int

// The phases.
const (
	Executing Phase = iota
	Prepared        // it has voted yes: only the decision ends the transaction
	PreCommitted
	Aborted
	Committed
)

// String returns the name.
func (p Phase) String() string {
	return [...]string{"executing", "prepared", "pre-committed", "aborted", "committed"}[p]
}
