// Package installed runs the PostgreSQL and the Redis that are installed on this machine as nodes of a simulation.
//
// The servers are unchanged. A preloaded library, in the folder preload, makes their processes take turns with the
// kernel. Only one process runs at a time, the seed picks the next, and virtual time stands still during a turn. Clocks,
// timers, random bytes and process ids come from the simulation. Bytes pass between simulated connections and a Unix socket.
//
// A proxy that sends one statement at a time would not do: one COMMIT frees several backends, and they race.
//
// [Prepare] builds the data folder once and caches it. Each run gets a copy, which survives crashes of the node.
//
// The servers run outside of WebAssembly, so the Linux kernel confines them, in three steps:
//
//  1. Each process is born in an outer sandbox, in which it writes only to its data folder and connects to nothing. The kernel
//     kills it when this process ends. This needs neither the library nor the cache, and also holds for initdb.
//  2. The library enters an inner sandbox, in which a server reads only its installation and starts no program. Then it waits.
//  3. This process asks the kernel about the server. Only a server in both sandboxes may begin. Any other is killed.
package installed
