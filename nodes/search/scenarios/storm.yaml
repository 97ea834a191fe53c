scenario: storm
shows: Random crashes and partitions. No acknowledged document is lost.
tags: [chaos testing, search index, durability]
system: search
workload: {kind: set, clients: 4, keys: 8, every: 100ms}
storm:
  dense: true
  budget: {down: all, power-loss: all, loss: 40%, delay: 300ms, bandwidth: 16KB/s, slow: 20x, clock-drift: 50000ppm, clock-jump: 5s}
  for: 100ms-3s
checks: [acknowledged-writes, convergence, progress]
run: 8s
settle: 5s
expect: ok
