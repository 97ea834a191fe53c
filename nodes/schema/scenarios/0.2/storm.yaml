scenario: storm
shows: Random crashes and partitions. No version loses what the other one has written.
tags: [chaos testing, schema migration, rolling deployment]
system: schema
workload: {kind: register, clients: 5, keys: 10, every: 50ms}
storm:
  budget: {down: all, power-loss: all, loss: 40%, delay: 300ms, bandwidth: 16KB/s, slow: 20x, clock-drift: 50000ppm, clock-jump: 5s}
  faults: 1-30
  for: 100ms-4s
run: 20s
settle: 12s
expect: ok
