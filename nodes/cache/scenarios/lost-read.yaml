scenario: lost-read
shows: The database loses power during a shared read. The cache gives that read up, and the key can be read again.
tags: [read-through, timeout]
system: cache
nodes: 1
knobs: {strategy: read-through, ttl: 100ms, negative-ttl: 0s, flight-time: 1s, db-read: 20ms}
workload: {kind: register, clients: 3, keys: 1, every: 50ms, reads: 1}
faults:
  - "at 1s after db receives Query for 100ms: crash db"
checks: [progress]
run: 2s
settle: 4s
