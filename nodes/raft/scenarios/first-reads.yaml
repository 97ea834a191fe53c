scenario: first-reads
shows: A new leader does not know which entries are committed. Reads wait until it has committed one of its own.
tags: [stale read, linearizability, leader election]
system: raft
nodes: 3
knobs: {fsync: 50ms, election-min: 300ms, election-max: 600ms}
workload: {kind: register, clients: 4, keys: 1, every: 50ms, reads: 0.9}
faults:
  - "every 1500ms until 5s: power-loss all for 10ms"
run: 6s
settle: 3s
expect: ok
