scenario: storm
shows: Sites crash and are cut off at random. All readings arrive, and both sides agree in the end.
tags: [chaos testing, edge computing, reconciliation]
system: edge
knobs: {every: 200ms, takeover: 3s}
workload: {kind: settings, clients: 4, keys: 30, every: 200ms}
storm:
  budget: {down: all, power-loss: all, loss: 40%, delay: 300ms, bandwidth: 16KB/s, slow: 20x, clock-drift: 50000ppm, clock-jump: 5s}
  faults: 1-30
  for: 100ms-8s
run: 30s
settle: 20s
expect: ok
