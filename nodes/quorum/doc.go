// Package quorum is a key-value store without a leader, as in Dynamo and Cassandra.
//
// Each key has N replicas. A write is acknowledged when W of them have it, and a read is answered
// when R of them have answered. Any server takes requests and forwards them. It follows DeCandia et
// al., "Dynamo: Amazon's Highly Available Key-value Store" (SOSP 2007).
//
// Knobs choose between availability and consistency. With the defaults (N=3, R=2, W=2) a read
// returns the last acknowledged write. That is less than linearizability, see not-linearizable.
//
// # Promises
//
//	Q1  A read returns the last acknowledged write, or newer.    reads-last-write
//	Q2  No acknowledged element of a set is lost.                acknowledged-writes
//	Q3  At the end, all replicas of a key have the same data.    convergence
//	Q4  W different servers sync each acknowledged write.        write-quorum
//
// They depend on knobs:
//
//	Q1  needs R + W > N, sloppy=false, and clocks that agree; for sets, also Q2
//	Q2  needs merge=siblings or merge=union; the latter works only with the workload set
//	Q3  needs repair above 0s
//
// # Messages
//
// All are calls.
//
//	Get, Put     client to any server, the coordinator of the request
//	Read, Write  coordinator to replica. A Write can be a hint for another replica
//	Compare      server to server: the hashes of a part of our common keys (Merkle tree)
//	Exchange     server to server: the keys of a part whose hashes differ
//
// # How it works
//
// Placement. A ring of hashes decides which servers are the replicas of a key.
//
// Missed writes. If a replica does not answer, another server keeps the write as a hint and delivers it
// later. With sloppy=true, the next server on the ring keeps it and counts towards W. Each server stands in for
// one replica at most. Then any W servers can accept a write, but a read can miss it.
//
// Repair. A read sends the newest value to replicas that lack it. Servers also compare hashes of
// their keys now and then, and exchange what differs.
//
// Conflicts. The knob merge says what two concurrent writes lead to. The version with the latest time
// wins, or vector clocks keep both for the next reader, or a set keeps the elements of both.
//
// Deletions. A deletion leaves a tombstone for the time grace. A replica that was away for longer brings the
// deleted value back.
//
// # What it survives
//
//   - Crashes, restarts and power losses, even of all servers at once.
//   - Messages that are lost or delayed, and partitions: a side with too few replicas refuses.
//   - Disks that are slow or full, and disks that return errors.
//
// # What it does not survive
//
//   - Clocks that differ by more than the time between two writes of a key: the later one can lose.
//   - Disks that lose synced data.
package quorum
