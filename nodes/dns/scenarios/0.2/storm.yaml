scenario: storm
shows: Random crashes, partitions and slow enactors. The record always has addresses.
tags: [chaos testing, dns, automation]
system: dns
workload: {kind: lookups, clients: 2, keys: 1, every: 50ms}
storm:
  budget: {down: all, power-loss: all, loss: 40%, delay: 300ms, bandwidth: 64KB/s, slow: 20x, clock-drift: 50000ppm, clock-jump: 5s}
  faults: 1-30
  for: 100ms-10s
run: 30s
settle: 5s
expect: ok
