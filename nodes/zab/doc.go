// Package zab is a coordination service in the manner of ZooKeeper: a small replicated store with
// sessions, ephemeral keys and watches, from which clients build locks.
//
// One leader orders all writes with ZAB, the atomic broadcast of ZooKeeper: Junqueira, Reed and Serafini,
// "Zab: High-performance broadcast for primary-backup systems" (DSN 2011).
//
// # Promises
//
//	Z1  With reads=ordered, operations are linearizable.         linearizable
//	Z2  An epoch has at most one leader.                         one-leader-per-epoch
//	Z3  Two logs with the same entry are identical up to it.     total-order
//	Z4  A new leader has every committed entry.                  leader-completeness
//	Z5  A crashed server still has what it acknowledged.         persistence
//	Z6  No acknowledged write is lost.                           acknowledged-writes
//	Z7  Servers with the same log have the same state.           same-state
//	Z8  Every server catches up after the last fault.            catch-up
//	Z9  With fencing, no holder of a lock changes what it        one-writer
//	    protects after a newer holder has.
//
// Locks are linearizable only while no holder loses its session. Z9 holds even then.
//
// # Messages
//
// Calls:
//
//	Request, List, Watch  client to its server: carry out a command; list keys; wait until a key is gone
//	Beat                  client to leader, through its server: my session is alive
//	Look                  server to server: how new is your log? Do you lead?
//	Use                   client to the resource that a lock protects, with its fencing token
//
// A follower keeps a connection to its leader, which preserves the order of messages:
//
//	Join, NewEpoch, AckEpoch    discovery: a majority agrees to follow no older leader
//	Synchronize                 the follower drops entries that the leader lacks, or copies all data
//	Propose, Ack, Commit        broadcast: an entry is committed when a majority has it on disk
//
// # How it works
//
// Epochs. A server votes for one candidate in an epoch, and follows the winner even if that is another one. A leader
// steps down for a server that has accepted a newer epoch. A follower that falls behind the kept log gets a copy.
//
// Reads. Every server answers reads from its own state. So reads are fast and can be stale, but a client
// never sees older data than before. With reads=ordered, reads go through the log.
//
// Locks. A client creates a key that ends with its session, and the leader adds a growing number to its
// name. The client with the lowest number holds the lock. The others each watch the one before them.
//
// Sessions. If a session with keys is silent for too long, the leader ends it with an entry in the log. Its keys
// vanish, it can create no more, and the client must begin a new session. A client closes its session itself if it
// cannot find out whether a key was created or deleted. Unlike in ZooKeeper, a session without keys never expires.
//
// Fencing. A client that pauses for longer than its session loses its lock without noticing. Therefore it
// sends the number of its key with every change, and the resource refuses numbers that are too old. It keeps
// the newest number on its disk.
//
// # What it survives
//
//   - Crashes, restarts and power losses, even of all servers at once.
//   - Messages that are lost or delayed, and partitions of any kind.
//   - Disks that are slow or full, and disks that return errors.
//
// It makes progress while a majority of the servers can reach each other.
//
// # What it does not survive
//
//   - Disks that lose synced data.
//   - Without fencing, clients that pause for longer than their session: then a lock has two holders.
package zab
