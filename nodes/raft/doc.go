// Package raft is a replicated key-value store on go.etcd.io/raft, the Raft library of etcd.
//
// The library implements the protocol, but does no I/O and has no clock. This package adds
// the rest: a write-ahead log, snapshots, timers, the state machine, sessions and clients.
//
// The protocol is described by Ongaro and Ousterhout, "In Search of an Understandable
// Consensus Algorithm" (ATC 2014). PreVote, CheckQuorum, reads that skip the log, and
// sessions come from Ongaro's thesis, "Consensus: Bridging Theory and Practice" (2014).
//
// # Promises
//
//	R1  Operations are linearizable.                             linearizable
//	R2  No acknowledged write is lost.                           acknowledged-writes
//	R3  Every member catches up after the last fault.            catch-up
//	R4  There is at most one leader per term.                    one-leader-per-term
//	R5  Two logs with the same entry are identical up to it.     log-matching
//	R6  A new leader has every committed entry.                  leader-completeness
//	R7  All servers apply the same entries in the same order.    state-machine-safety
//	R8  A crashed server still has its votes and its log.        persistence
//
// R1 covers retries: a retried write takes effect once. With reads=local, R1 does not hold.
// R4 to R7 are the safety properties of Raft (figure 3). If a server breaks one of R4 to R8,
// the run stops at that event.
//
// # Messages
//
//	Message    server to server, a datagram: a message of the library. Snapshots are calls
//	Heartbeat  leader to follower and back, a datagram: do you know a newer leader?
//	Request    client to server, a call: open a session, read, write, cas or add
//	Answer     reply: done, not the leader, leadership lost, or session expired
//	ReadIndex  follower to leader, a call: which entries must I apply before I answer a read?
//	Change     operator to server, a call: add or remove a member, or hand over to another leader
//	Roster     reply: the leader and the members
//
// # How it works
//
// Disk. A server votes, or acknowledges an entry, only when the vote or the entry is on disk.
// Log and snapshot are a file of checksummed records. To compact it, the server writes a new
// file, syncs it and renames it. If a disk returns an error, its server stops, and later
// restarts with the data that is really on disk. With storage=inline, a server does nothing
// else during a sync. Then a slow disk delays heartbeats, as in etcd, and followers may elect a
// new leader. With storage=async, a leader whose disk hangs stays leader, and all writes wait.
//
// Elections. Timeouts are drawn from the seed, uniformly between election-min and
// election-max. The library itself would draw them from crypto/rand.
//
// Reads (Ongaro, section 6.4):
//
//	log      A read is an entry of the log, like a write.
//	quorum   The leader asks a majority whether it still leads, then answers. Reads that wait
//	         together share one round of heartbeats.
//	lease    As quorum, but one confirmation is valid for all reads during the lease.
//	         A server that heard from the leader does not vote for another one during
//	         election-min. So the lease must be shorter, and check-quorum must be on.
//	local    A client reads from one server, leader or not. Reads can be stale.
//
// Sessions (section 6.3). The state machine stores the last answer of each client session. A
// retried write gets this answer and is not applied again.
//
// # What it survives
//
//   - Crashes, restarts and power losses, even of all servers at once.
//   - Messages that are lost, duplicated, reordered, delayed or corrupted.
//   - Partitions: complete, partial or in one direction.
//   - Disks that are slow or full, and disks that return errors.
//   - Clocks that jump, and clocks that drift unless reads=lease.
//
// Operations succeed while a majority of the members is up and connected. Election timeouts must
// vary. A cluster that changes members must begin with at least three, and needs pre-vote and
// check-quorum. If it has shrunk to two, it adds the replacement of a member and removes none.
//
// # What it does not survive
//
//   - Disks that lose or corrupt synced data (R8, and all that depends on it).
//   - With reads=lease, clocks that drift by more than the margin between lease and
//     election-min (R1).
//   - Servers that lie (Byzantine faults).
package raft
