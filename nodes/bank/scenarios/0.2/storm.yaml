scenario: storm
shows: Random crashes, partitions and takeovers. Every payment is made once, at both banks.
tags: [chaos testing, payments, conservation of money]
system: bank
workload: {kind: payments, clients: 6, keys: 12, every: 60ms, reads: 0.2, timeout: 3s}
storm:
  budget: {down: all, power-loss: all, loss: 40%, delay: 300ms, bandwidth: 16KB/s, slow: 20x, clock-drift: 50000ppm, clock-jump: 5s}
  families: [partition, crash, power, pause, link, slow, clock, operator]
  faults: 1-30
  for: 100ms-4s
run: 20s
settle: 12s
expect: ok
