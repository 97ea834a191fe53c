scenario: storm
shows: Random crashes and partitions. No acknowledged document is lost.
tags: [chaos testing, search index, durability]
system: search
nodes: 5
workload: {kind: set, clients: 5, keys: 5, every: 50ms}
storm:
  budget: {down: all, power-loss: all, loss: 40%, delay: 300ms, bandwidth: 16KB/s, slow: 20x, clock-drift: 50000ppm, clock-jump: 5s}
  faults: 1-30
  for: 100ms-4s
checks: [acknowledged-writes, convergence, progress]
run: 20s
settle: 12s
expect: ok
