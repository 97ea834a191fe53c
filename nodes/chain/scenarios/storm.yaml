scenario: storm
shows: Random crashes and partitions. No confirmed payment is lost, and all nodes end with the same chain.
tags: [chaos testing, blockchain]
system: chain
workload: {kind: purchases, clients: 3, keys: 3, rate: 8, reads: 0.8, timeout: 15s}
storm:
  dense: true
  budget: {down: all, power-loss: all, loss: 40%, delay: 300ms, bandwidth: 64KB/s, slow: 20x, clock-drift: 50000ppm, clock-jump: 5s}
  for: 100ms-4s
run: 12s
settle: 20s
expect: ok
