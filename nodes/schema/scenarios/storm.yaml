scenario: storm
shows: Random crashes and partitions. No version loses what the other one has written.
tags: [chaos testing, schema migration, rolling deployment]
system: schema
workload: {kind: register, clients: 4, keys: 8, every: 50ms}
storm:
  dense: true
  budget: {down: all, power-loss: all, loss: 40%, delay: 300ms, bandwidth: 16KB/s, slow: 20x, clock-drift: 50000ppm, clock-jump: 5s}
  for: 100ms-2s
run: 6s
settle: 4s
expect: ok
