scenario: storm
shows: Random crashes and partitions. Every transaction commits everywhere or nowhere.
tags: [chaos testing, two-phase commit, atomicity]
system: commit
workload: {kind: transactions, clients: 5, keys: 30, every: 50ms}
storm:
  budget: {down: all, power-loss: all, loss: 40%, delay: 300ms, bandwidth: 16KB/s, slow: 20x, clock-drift: 50000ppm, clock-jump: 5s}
  faults: 1-30
  for: 100ms-4s
run: 20s
settle: 12s
expect: ok
