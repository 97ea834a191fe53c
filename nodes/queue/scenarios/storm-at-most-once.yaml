scenario: storm-at-most-once
shows: Random faults while consumers store their position first. No event counts twice.
tags: [chaos testing, message queue, at-most-once]
system: queue
knobs: {delivery: at-most-once}
workload: {clients: 5, keys: 8, every: 60ms}
storm:
  dense: true
  budget: {down: all, power-loss: all, loss: 40%, delay: 300ms, bandwidth: 16KB/s, slow: 20x, clock-drift: 50000ppm, clock-jump: 5s}
  faults: 1-12
  for: 100ms-4s
checks: [acknowledged-events, once, progress]
run: 8s
settle: 12s
expect: ok
