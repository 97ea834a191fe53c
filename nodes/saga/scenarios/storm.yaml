scenario: storm
shows: Random crashes and partitions. Each order ends whole or cancelled, and nobody pays twice.
tags: [chaos testing, saga, compensation]
system: saga
workload: {kind: orders, clients: 4, keys: 10, every: 80ms, timeout: 3s}
storm:
  dense: true
  budget: {down: all, power-loss: all, loss: 40%, delay: 300ms, bandwidth: 16KB/s, slow: 20x, clock-drift: 50000ppm, clock-jump: 5s}
  for: 100ms-2s
run: 6s
settle: 6s
expect: ok
