// Package txn is a database with transactions over many replicated ranges, in the manner of CockroachDB.
//
// The keys are divided into ranges. Each range is a log of its own, replicated with Raft. A transaction
// reads and writes any keys. The design is that of Taft et al., "CockroachDB: The Resilient
// Geo-Distributed SQL Database" (SIGMOD 2020), and the words are theirs.
//
// # Promises
//
//	T1  Transactions are serializable, whatever the clocks show.     isolated
//	T2  A transaction sees what was written to its keys before it    linearizable-keys
//	    began, if no two clocks differ by more than max-offset.
//
// The serial order can differ from real time: a transaction can see the second of two writes without the
// first (scenario causal-reverse). The knob commit-wait prevents that.
//
// # Messages
//
//	Run      client to any server, its gateway: run this transaction
//	Waits    gateway to gateway: for which other transaction does yours wait?
//	Route    leaseholder to all servers, a datagram: I have the lease of this range
//	MsgApp   and others, between the replicas of a range: see raft
//
// The others are calls from a gateway to the leaseholder of a key:
//
//	Get, Append       read the key, or write an intent
//	Refresh           has the key changed since the transaction read it?
//	Prove, Resolve    is this intent replicated? Turn it into a value, or remove it
//	Push, End         how did this other transaction end? Write the record of this one
//
// # How it works
//
// Clocks. Every server has a hybrid logical clock: its wall clock, but never behind a message that it has
// received. A transaction reads at one time, and all its writes get one time.
//
// Leases. One replica of each range has a lease and answers all requests. It remembers up to which time
// each key was read, and nobody can write before that. A command in the log counts only under the
// lease that it was proposed under. A new lease begins after the old one has expired.
//
// Intents. A write is an intent until its transaction has ended. The record of the transaction says how.
// Whoever meets an intent waits for its transaction. If several wait in a circle, the youngest starts
// again.
//
// Pipelining. A write is answered before its intent is replicated, so a change of the lease can lose it. The next
// write of the key notices that, or else the commit does. The transaction then starts again.
//
// Uncertainty. A value that is newer than the transaction by less than max-offset may have been written
// before the transaction began, by a server whose clock is ahead. The transaction then moves to a later
// time. It keeps what it has read if that has not changed meanwhile. Otherwise it starts again.
//
// Parallel commits. The record is written as staging while the intents are still being replicated. When
// both are done, the transaction is committed, after one round of consensus instead of two. If the gateway
// crashes, others look for the intents, and find out whether it was committed.
//
// Ranges. A leaseholder splits its range when it has too many keys. With the knob move, it moves replicas
// and the lease to other servers.
//
// Simpler than in CockroachDB: leaseholders announce their ranges to all servers, and old versions, records
// and replicas are never deleted.
//
// # What it survives
//
//   - Crashes, restarts and power losses, even of all servers at once.
//   - Messages that are lost or delayed, and partitions of any kind.
//   - Disks that are slow or full, and disks that return errors.
//   - Clocks that differ by up to max-offset. With larger differences, T1 still holds.
//
// A range is available while a majority of its replicas can reach each other, except for the rest of the
// lease after its holder has failed.
//
// # What it does not survive
//
//   - Disks that lose synced data.
package txn
