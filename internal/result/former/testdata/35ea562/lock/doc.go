// Package lock is a server that counts words. It is the smallest system: copy it to start your
// own.
//
// # Promises
//
//	E1  A reply repeats the word of its request.                 says-back
//	E2  Counts are linearizable.                                 linearizable
//	E3  No acknowledged count is lost in a crash.                linearizable
//
// # Messages
//
//	Say{Word}            a call: count this word
//	Ask{Word}            a call: return the count, without counting
//	Heard{Word, Count}   the reply to both
//
// # What it survives
//
// Crashes, restarts, pauses, partitions and all network faults. While the server is down or
// cut off, requests fail or time out. A request that timed out may have been counted.
//
// It does not survive a disk that loses synced data. Then E2 and E3 break.
package lock
