// Package shard is a table that is divided over several database servers, and can be divided again
// while clients use it.
//
// Each server has a part of the rows, a shard. Clients know where a row is. Replication is another
// matter: see replica.
//
// # Promises
//
//	S1  Operations are linearizable.                             linearizable
//	S2  Rows that move keep every acknowledged write.            linearizable
//	S3  With by=region, no row is stored outside its region.     residency
//
// # Messages
//
// All are calls.
//
//	Get, Put  client to shard: read or write a row. If it has moved, the Reply has the new route
//	Copy      shard to shard: rows that move
//	Step      operator to shard: do the next step of the migration
//
// # How it works
//
// Rows are divided by a hash of their key, by customer, by age, or by region (the knob by). Two hashes are
// available. When a shard is added to n others, jump hashing moves 1/(n+1) of the rows, and modulo
// n/(n+1).
//
// With by=region, servers and rows belong to the regions in turn: n1 and k0 to eu, n2 and k1 to us. A hash
// divides the rows of a region over its shards. Faults can select servers by their label, as in region=eu.
//
// A shard shows a row to clients only when the row is on its disk.
//
// An operator adds shards in four steps, as Notion did ("Herding elephants: lessons learned from
// sharding Postgres at Notion", 2021):
//
//  1. double: the old shards also write rows that will move to their new shards.
//  2. fill: they copy all other rows. A copy never replaces a newer version. This is repeated until the
//     new shards lack nothing.
//  3. seal: they refuse requests for rows that move, and name the new route. Then they fill again, because
//     the second write of a row may have failed after the row was copied.
//  4. open: all shards use the new route.
//
// Between the last two steps, requests for these rows wait. Without faults, that takes some milliseconds.
// Faults can begin between fill and seal with "after operator reaches filled".
//
// The index of a shard is a B+ tree with the page sizes of InnoDB. It counts the pages that each
// request reads.
//
// # What it survives
//
//   - Crashes and power losses, also during a migration: each step can be repeated.
//   - Messages that are lost or delayed, and partitions. Rows on a server that is cut off are unavailable.
//
// # What it does not survive
//
//   - Disks that lose synced data. There is only one copy of each row.
package shard
