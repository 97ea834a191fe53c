scenario: half-a-history
shows: A leader copies a part of its old entries to a majority, and crashes. They were not committed, so a rival may replace them.
tags: [leader election, log truncation, crash recovery]
system: zab
nodes: 3
workload: {kind: register, clients: 130, keys: 50, every: 300ms, reads: 0}
faults:
  - "at 700ms for 1s: cut leader -> followers"
  - "at 800ms after any sends Synchronize for 2s: isolate there"
  - "at 1700ms after any sends Ack for 50ms: crash there"
  - "at 1700ms after any receives Ack for 2s: crash there"
checks: [leader-completeness, total-order, acknowledged-writes, progress]
run: 4500ms
settle: 1500ms
expect: ok
