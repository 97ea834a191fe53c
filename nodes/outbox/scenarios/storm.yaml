scenario: storm
shows: Random crashes and partitions. Each change reaches the index and counts once.
tags: [chaos testing, transactional outbox, exactly-once]
system: outbox
knobs: {takes: exponential 20ms}
workload: {kind: orders, clients: 4, keys: 10, every: 60ms}
storm:
  dense: true
  budget: {down: all, power-loss: all, loss: 40%, delay: 300ms, bandwidth: 16KB/s, slow: 20x, clock-drift: 50000ppm, clock-jump: 5s}
  for: 100ms-2s
run: 6s
settle: 5s
expect: ok
