scenario: storm-at-least-once
shows: Random faults while consumers store their position last. Every event counts, in order.
tags: [chaos testing, message queue, at-least-once]
system: queue
knobs: {delivery: at-least-once}
workload: {clients: 5, keys: 8, every: 60ms}
storm:
  dense: true
  budget: {down: all, power-loss: all, loss: 40%, delay: 300ms, bandwidth: 16KB/s, slow: 20x, clock-drift: 50000ppm, clock-jump: 5s}
  faults: 1-12
  for: 100ms-4s
checks: [acknowledged-events, processed, ordered, progress]
run: 8s
settle: 12s
expect: ok
