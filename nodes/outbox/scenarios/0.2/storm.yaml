scenario: storm
shows: Random crashes and partitions. Each change reaches the index and counts once.
tags: [chaos testing, transactional outbox, exactly-once]
system: outbox
workload: {kind: orders, clients: 5, keys: 10, every: 50ms}
storm:
  budget: {down: all, power-loss: all, loss: 40%, delay: 300ms, bandwidth: 16KB/s, slow: 20x, clock-drift: 50000ppm, clock-jump: 5s}
  faults: 1-30
  for: 100ms-4s
run: 20s
settle: 12s
expect: ok
