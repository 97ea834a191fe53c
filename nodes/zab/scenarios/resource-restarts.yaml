scenario: resource-restarts
shows: The resource restarts just before an old holder of its lock wakes up. It still knows the newest fencing token.
tags: [lock, fencing, crash recovery]
system: zab
nodes: 3
knobs: {session: 500ms}
workload: {kind: lock, clients: 2, keys: 1, every: 200ms}
faults:
  - "every 2s until 10s: pause c1 for 1500ms and after 1450ms kill resource for 10ms"
checks: [one-writer, progress]
run: 12s
settle: 3s
expect: ok
