scenario: storm
shows: Random crashes and partitions. The model is the same as without them, only later.
tags: [chaos testing, machine learning, checkpoint]
system: training
workload: {kind: predictions, clients: 2, keys: 3, every: 200ms}
storm:
  budget: {down: all, power-loss: all, loss: 40%, delay: 300ms, bandwidth: 16KB/s, slow: 20x, clock-drift: 50000ppm, clock-jump: 5s}
  faults: 1-30
  for: 100ms-4s
run: 20s
settle: 10s
expect: ok
