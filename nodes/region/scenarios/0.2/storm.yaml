scenario: storm
shows: Random crashes and partitions of both regions. One region sells at a time, and shared orders are kept.
tags: [chaos testing, disaster recovery, multi-region]
system: region
knobs: {ttl: 1s, silence: 2s, lease: 1s}
workload: {kind: orders, clients: 6, keys: 10, every: 60ms, timeout: 2s}
storm:
  budget: {down: all, power-loss: all, loss: 40%, delay: 300ms, bandwidth: 16KB/s, slow: 20x, clock-drift: 50000ppm, clock-jump: 5s}
  faults: 1-30
  for: 100ms-6s
run: 30s
settle: 15s
expect: ok
