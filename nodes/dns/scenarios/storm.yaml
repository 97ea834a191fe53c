scenario: storm
shows: Random crashes, partitions and slow enactors. The record always has addresses.
tags: [chaos testing, dns, automation]
system: dns
workload: {kind: lookups, clients: 2, keys: 1, every: 100ms}
storm:
  dense: true
  budget: {down: all, power-loss: all, loss: 40%, delay: 300ms, bandwidth: 64KB/s, slow: 20x, clock-drift: 50000ppm, clock-jump: 5s}
  roles: [registry]
  for: 100ms-4s
run: 12s
settle: 4s
expect: ok
