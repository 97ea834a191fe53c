scenario: storm
shows: Sites crash and are cut off at random. All readings arrive, and both sides agree in the end.
tags: [chaos testing, edge computing, reconciliation]
system: edge
workload: {kind: settings, clients: 4, keys: 30, every: 200ms}
storm:
  dense: true
  budget: {down: all, power-loss: all, loss: 40%, delay: 300ms, bandwidth: 16KB/s, slow: 20x, clock-drift: 50000ppm, clock-jump: 5s}
  roles: [manager]
  for: 100ms-4s
run: 10s
settle: 8s
expect: ok
