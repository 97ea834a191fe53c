scenario: storm-write-through
shows: Random faults hit a write-through cache whose clients eject no node. Operations are linearizable.
tags: [chaos testing, stale read, durability]
system: cache
knobs: {strategy: write-through, eject-after: 1000}
workload: {kind: register, clients: 4, keys: 4, every: 50ms}
storm:
  dense: true
  budget: {down: all, power-loss: all, loss: 40%, delay: 300ms, bandwidth: 16KB/s, slow: 30x, clock-drift: 50000ppm, clock-jump: 5s, disk: all}
  families: [partition, crash, power, pause, link, slow, clock, disk]
  roles: [database]
  for: 100ms-2s
checks: [linearizable, acknowledged-writes, progress]
run: 8s
settle: 4s
