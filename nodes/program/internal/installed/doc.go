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
// The servers run outside of WebAssembly, so the library first enters a sandbox of the Linux kernel. It leaves them
// their data folder and, for reading, their installation and the system's libraries. They can neither start programs
// nor connect, and the kernel kills them when this process ends.
package installed
