scenario: storm
shows: Random crashes, partitions and wrong clocks. At most one server leads, and no number is given twice.
tags: [chaos testing, leader election]
system: lease
workload: {kind: counter, clients: 3, keys: 2, every: 50ms}
storm:
  budget: {down: all, power-loss: all, loss: 40%, delay: 200ms, bandwidth: 16KB/s, slow: 20x, clock-drift: 100000ppm, clock-jump: 5s}
  faults: 1-12
  for: 100ms-2s
run: 20s
settle: 4s
