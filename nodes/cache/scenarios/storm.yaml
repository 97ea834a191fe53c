scenario: storm
shows: Random crashes, partitions and bad disks. Staleness stays bounded, and no acknowledged write is lost.
tags: [chaos testing, stale read, durability]
system: cache
workload: {kind: register, clients: 4, keys: 20, every: 50ms}
storm:
  dense: true
  budget: {down: all, power-loss: all, loss: 40%, delay: 300ms, bandwidth: 16KB/s, slow: 30x, clock-drift: 50000ppm, clock-jump: 5s, disk: all}
  roles: [database]
  for: 100ms-2s
checks: [bounded-staleness, acknowledged-writes, progress]
run: 8s
settle: 4s
