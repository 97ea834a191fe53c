scenario: storm
shows: Random crashes, power losses and network faults. No acknowledged count is lost.
tags: [chaos testing, durability, power loss]
system: echo
workload: {kind: counter, clients: 3, keys: 2, every: 50ms}
storm:
  budget: {down: all, power-loss: all, loss: 40%, delay: 200ms, bandwidth: 16KB/s, slow: 20x, clock-drift: 100000ppm, clock-jump: 5s}
  faults: 1-12
  for: 100ms-2s
run: 10s
settle: 3s
