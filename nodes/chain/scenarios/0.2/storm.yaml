scenario: storm
shows: Random crashes and partitions. No confirmed payment is lost, and all nodes end with the same chain.
tags: [chaos testing, blockchain]
system: chain
workload: {kind: purchases, clients: 5, keys: 3, rate: 12, reads: 0.8, timeout: 30s}
storm:
  budget: {down: all, power-loss: all, loss: 40%, delay: 300ms, bandwidth: 64KB/s, slow: 20x, clock-drift: 50000ppm, clock-jump: 5s}
  faults: 1-30
  for: 100ms-4s
run: 20s
settle: 40s
expect: ok
