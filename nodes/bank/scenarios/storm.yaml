scenario: storm
shows: Random crashes, partitions and takeovers. Every payment is made once, at both banks.
tags: [chaos testing, payments, conservation of money]
system: bank
workload: {kind: payments, clients: 4, keys: 12, every: 80ms, reads: 0.2, timeout: 3s}
storm:
  dense: true
  budget: {down: all, power-loss: all, loss: 40%, delay: 300ms, bandwidth: 16KB/s, slow: 20x, clock-drift: 50000ppm, clock-jump: 5s}
  families: [partition, crash, power, pause, link, slow, clock, client, operator]
  for: 100ms-2s
run: 6s
settle: 5s
expect: ok
