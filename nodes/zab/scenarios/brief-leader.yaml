scenario: brief-leader
shows: A leader is elected again with entries that no other server has, and crashes at once. Those entries were never committed.
tags: [leader election, log truncation, crash recovery]
system: zab
nodes: 3
knobs: {reads: ordered}
workload: {kind: register, clients: 4, keys: 2, every: 20ms}
faults:
  - "at 1s: cut leader -> followers for 100ms and after 90ms power-loss all for 50ms"
  - "at 1100ms after any sends Synchronize for 2s: isolate there and crash there"
run: 4s
settle: 3s
expect: ok
