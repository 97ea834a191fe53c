// Package cache is a distributed cache in front of a database.
//
// Each cache node holds a part of the keys. The database behind them is slower and can be
// overloaded. The scenarios show stale reads, cache stampedes, avalanches and lost writes,
// and what prevents each of them. The design follows Nishtala et al., "Scaling Memcache at Facebook" (NSDI 2013),
// called Memcache below.
//
// # Promises
//
//	C1  No read is staler than the TTL plus the time of a cache fill.    bounded-staleness
//	C2  No acknowledged write is lost, except by write-behind when a     acknowledged-writes
//	    cache node crashes.
//	C3  The hit rate stays above the target (min-hit-rate).              hit-rate
//	C4  The database never has more than max-load concurrent requests.   database-load
//	C5  Write-through with single-flight is linearizable, as long as no  linearizable
//	    client ejects a cache node.
//
// With leases or a read-through cache, there are no stale reads unless a message is lost.
// An exception is lease-every, see below.
//
// # Strategies
//
//	aside          The client reads the cache. After a miss, it reads the database and
//	               fills the cache. To write, it updates the database and then deletes
//	               the key from the cache.
//	read-through   After a miss, the cache reads the database itself. Clients write as
//	               with aside.
//	write-through  Clients write to the cache, which updates the database, then itself,
//	               and then answers. It reads through.
//	write-behind   The cache answers a write at once and updates the database later, with
//	               only the last of several writes of a key. It reads through.
//
// # Rules
//
// Each rule keeps a promise, and each has a mutant that breaks it.
//
//	L1   A client may fill a key only with the current lease, and a delete revokes the
//	     lease (Memcache, section 3.2.1). Otherwise a slow fill can put back an old value.
//	L2   Only one client at a time has the lease of a key, whatever is written meanwhile;
//	     the others wait. Otherwise all clients that miss a hot key read the database at
//	     once.
//	L3   A client writes to the database first and deletes the key from the cache second.
//	     Otherwise another client can cache the old value in between.
//	L4   An expired entry is a miss. This limits the damage when a delete is lost.
//	L5   TTLs have jitter, so entries cached together do not expire together.
//	L6   A write also deletes a negative entry ("no such row").
//	L7   A database read that a write has overtaken is neither cached nor shared.
//	L8   A write-through cache applies the writes of a key in the database's order.
//	L9   A write stays in the write-behind queue until the database has that write, not
//	     just an earlier one of the same key.
//	L10  When a client ejects a cache node, the node's keys move to other nodes.
//	L11  The database syncs a write to disk before it acknowledges the write.
//	L12  A shared read ends after flight-time. Otherwise a read that the database has lost
//	     blocks its key for good.
//
// # Messages
//
//	Get{Key}                 client to cache: read a key
//	Found{Row, Status, ...}  its answer: a hit, a miss (perhaps with a lease), or "wait"
//	Set{Key, Row, Lease}     client to cache: fill a key after a miss, or return the lease
//	Renew{Key, Lease}        client to cache: I am still reading the row
//	Delete{Key}              client to cache: invalidate a key after a write
//	Load{Key}                client to cache: read a key, from the database after a miss
//	Put{Key, Value}          client to cache: write a key
//	Query{Key}               to the database: read a row
//	Row{Value, Found}        its answer
//	Update{Key, Value, ...}  to the database: write a row
//	Done{}                   the answer to Set, Delete, Put and Update
//
// Every message except Renew is part of a call. The database runs on a node of its own, db.
//
// # How it works
//
// A hash function assigns the keys to cache nodes: consistent hashing on a ring with virtual
// nodes, rendezvous hashing, jump hashing, or modulo. A client ejects a node after several
// failed calls and distributes the keys over the other nodes for a while. Each client
// decides this alone, so two clients may look for the same key on different nodes.
//
// A full cache node evicts the least recently used (LRU) or the least frequently used
// (LFU) entry. LFU is the constant-time algorithm of Shah, Mitra and Matani (2010). Its
// counts do not age, and a count is lost when its entry is.
//
// Entries expire by the monotonic clock, as in memcached, or by the wall clock, as in Redis (clock=wall).
// If the wall clock jumps, they expire too early or too late.
//
// A key that is written often is also read from the database often. With lease-every=10s, as
// in Memcache, a node grants one lease of a key in 10 s. Until then, clients get the deleted
// value, which is stale. If they waited instead, nobody could read such a key for seconds.
//
// With on-error=delete, a client takes an error of the database for an invalid value, as at Facebook in 2010. It
// deletes the key, also if another client has just filled it. So an overload never ends.
//
// The database keeps its table in memory and a log on disk. Its queue is unbounded, and
// it also serves requests whose clients have already timed out. So a client
// or cache node that has sent a read does not send it again after a timeout. With leases or
// single-flight, the database has one read of a key at a time, and it recovers after an
// overload.
//
// # What it survives
//
//   - Crashes and restarts of cache nodes and of the database. While the database is
//     down, the cache still answers reads of the keys it has.
//   - Partitions and lost, delayed, duplicated or reordered messages. A cache node that
//     missed deletes during a partition serves stale data only until the TTL expires.
//
// # What it does not survive
//
//   - With write-behind, the crash of a cache node. Acknowledged writes in its queue are
//     lost (C2).
//   - With write-behind, a cache node that can reach the database but not the clients.
//     Its keys move to another node, and its old writes can then overwrite newer ones (C2).
//   - With ttl=0s, a lost delete. The stale value stays until the next write (C1).
//   - Without leases, messages that take longer than the clients wait (C1).
//   - A database disk that is lost, or that reports a sync it did not do (C2).
package cache
