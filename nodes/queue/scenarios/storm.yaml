scenario: storm
shows: Random crashes and partitions. No acknowledged event is lost, and each counts once.
tags: [chaos testing, message queue, exactly-once]
system: queue
workload: {clients: 5, keys: 8, every: 60ms}
storm:
  dense: true
  budget: {down: all, power-loss: all, loss: 40%, delay: 300ms, bandwidth: 16KB/s, slow: 20x, clock-drift: 50000ppm, clock-jump: 5s}
  faults: 1-12
  for: 100ms-4s
run: 8s
settle: 12s
expect: ok
