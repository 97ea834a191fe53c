// Package commit is a set of databases that commit transactions together, with two-phase or
// three-phase commit.
//
// Each database has a part of the keys. The one that a client asks coordinates the transaction.
//
// # Promises
//
//	C1  All participants of a transaction commit it, or none.    atomic
//	C2  Transactions are strictly serializable.                  isolated
//
// With phases=3, both need what the paper assumes: a server that is up answers within the timeout.
// Partitions, lost packets, pauses and stalled disks break that assumption. Crashes do not.
//
// # Messages
//
// All are calls.
//
//	Transact   client to coordinator
//	Execute    coordinator to participant: do a step, and keep its lock
//	Prepare    phase 1: can you commit?
//	PreCommit  only with three phases: all can
//	Decide     the last phase: commit, or abort
//	Ask        participant to coordinator or participant: how did it end?
//	Poll       the same with three phases, and: have you restarted since your vote?
//	Move       backup coordinator to participant: take my phase
//
// # How it works
//
// Two phases (Gray, "Notes on Data Base Operating Systems", 1978). A participant that has voted yes keeps its locks
// until it knows the decision. If the coordinator crashes meanwhile, they stay until it is back. A coordinator that
// finds no decision in its journal has aborted.
//
// Three phases (Skeen, "Nonblocking Commit Protocols", SIGMOD 1981). Before the decision, everybody learns that all have
// voted yes. So the others can end the transaction without the coordinator. They take silent servers for dead, and
// in a partition, the two sides can decide differently.
//
// Termination. The first participant that has stayed up becomes the backup coordinator. It moves the others to its own
// phase. Then it commits if that is pre-committed, and aborts otherwise. A restarted participant only asks for the
// decision. If all have restarted, they wait until one knows it, or until all are back and none does.
//
// Deadlocks end by a timeout.
//
// # What it survives
//
//   - Crashes, restarts and power losses, even of all servers at once.
//   - Messages that are lost or delayed, and partitions, with two phases.
//   - Clocks that are wrong.
//
// # What it does not survive
//
//   - Disks that lose synced data.
package commit
