scenario: restarts
shows: The server crashes four times. No acknowledged count is lost, because each was synced first.
tags: [crash recovery, durability, fsync]
system: lock
workload: {kind: counter, clients: 3, keys: 2, every: 50ms}
faults:
  - at 2s for 500ms: crash n1
  - at 4s for 500ms: crash n1
  - at 6s for 500ms: crash n1
  - at 8s for 500ms: crash n1
run: 10s
settle: 2s
