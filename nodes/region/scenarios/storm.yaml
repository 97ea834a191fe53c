scenario: storm
shows: Random crashes and partitions of both regions. One region sells at a time, and shared orders are kept.
tags: [chaos testing, disaster recovery, multi-region]
system: region
workload: {kind: orders, clients: 4, keys: 10, every: 120ms, timeout: 2s}
storm:
  dense: true
  budget: {down: all, power-loss: all, loss: 40%, delay: 300ms, bandwidth: 16KB/s, slow: 20x, clock-drift: 50000ppm, clock-jump: 5s}
  roles: [selling, directory]
  for: 100ms-4s
run: 12s
settle: 8s
expect: ok
