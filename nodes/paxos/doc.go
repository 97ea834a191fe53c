// Package paxos is a replicated key-value store that uses Multi-Paxos.
//
// Every server is an acceptor, a replica and a possible leader. Values are chosen for numbered
// slots, and each server applies them in this order. It follows van Renesse and Altinbuken, "Paxos
// Made Moderately Complex" (ACM Computing Surveys, 2015), and the words are theirs.
//
// # Promises
//
//	P1  Operations are linearizable.                             linearizable
//	P2  A slot has at most one chosen value.                     one-value-per-slot
//	P3  A ballot has at most one leader.                         one-leader-per-ballot
//	P4  A crashed acceptor still has what it promised.           persistence
//	P5  No acknowledged write is lost.                           acknowledged-writes
//	P6  Every server learns what was chosen.                     catch-up
//
// # Messages
//
// All are calls. The first pair is phase 1, and the second pair is phase 2.
//
//	Prepare, Promise    candidate to acceptor: accept nothing in older ballots, and tell me what
//	                    you have accepted
//	Accept, Accepted    leader to acceptor: accept this value for this slot
//	Heartbeat           leader to server: I am alive, and all slots up to this one are chosen
//	Learn, Chosen       server to server: send me the chosen values that I lack
//	Request             client to leader: carry out this command. The answer names the leader if
//	                    the server is not
//
// # How it works
//
// Phase 1. A server that has not heard from a leader for a while starts a ballot with a number of its
// own. If a majority promises to accept nothing in older ballots, it leads. One phase 1 serves all
// slots. The ballot is on the leader's own disk first, so no crash makes it use a ballot twice.
//
// Phase 2. The leader proposes each command for the next free slot. The value is chosen when a majority
// has it on disk: after two message delays and 2(n-1) messages. Slots are independent, so a lost message
// delays one slot, and later ones are chosen meanwhile.
//
// A new leader first proposes again what acceptors have accepted, because it may have been chosen. Slots
// between that nobody has voted on get a no-op.
//
// Reads take a slot too, so they see every earlier write and cost as much as one.
//
// Members. The acceptors are a value in the state machine. A change takes effect window slots after its
// own, and the leader proposes nothing further ahead. So all servers agree who votes on a slot. The
// leader repeats phase 1 with the new acceptors before it uses them. A spare that hears no leader
// asks the others what was chosen, because it may have become an acceptor.
//
// # Compared with Raft
//
// In Raft, only a server with the newest log can win an election. Here any server can, and learns the
// missing values in phase 1. Raft's log has no holes, so a late entry holds up all that follow it.
//
// # What it survives
//
//   - Crashes, restarts and power losses, even of all servers at once.
//   - Messages that are lost or delayed, and partitions of any kind.
//   - Disks that are slow or full, and disks that return errors.
//   - Any clocks: they only decide when a server starts a ballot.
//
// It makes progress while a majority of the acceptors can reach each other.
//
// # What it does not survive
//
//   - Disks that lose synced data: an acceptor that forgets a vote can let a second value be chosen.
//   - Leaders that never wait for each other (duel=true): they overtake each other again and again.
package paxos
