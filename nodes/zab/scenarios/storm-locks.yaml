scenario: storm-locks
shows: Random faults while clients queue for a lock. No old holder changes the data, and the lock is never stuck.
tags: [chaos testing, lock, fencing, session]
system: zab
workload: {kind: lock, clients: 4, keys: 1, every: 50ms, timeout: 2s}
faults:
  - "every 2s until 8s: pause c1 for 1s and after 950ms kill resource for 10ms"
storm:
  vary: [nodes, knobs, latency, every]
  dense: true
  budget: {down: all, power-loss: all, loss: 40%, delay: 300ms, bandwidth: 16KB/s, slow: 100x, clock-drift: 50000ppm, clock-jump: 5s, disk: all}
  roles: [leader]
  faults: 1-12
  for: 100ms-4s
checks: [one-writer, same-state, acknowledged-writes, catch-up, progress]
run: 8s
settle: 12s
expect: ok
