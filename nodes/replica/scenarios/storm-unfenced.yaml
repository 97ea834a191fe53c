scenario: storm-unfenced
shows: Random faults while the primary has no lease. Reads can be stale, but no acknowledged write is lost.
tags: [chaos testing, fencing, durability]
system: replica
knobs: {fencing: none}
workload: {kind: register, clients: 4, keys: 3, every: 80ms}
storm:
  dense: true
  budget: {down: all, power-loss: all, loss: 40%, delay: 300ms, bandwidth: 16KB/s, slow: 30x, clock-drift: 50000ppm, clock-jump: 5s, disk: all}
  roles: [primary, monitors]
  for: 100ms-3s
checks: [acknowledged-writes, one-primary-per-epoch, same-history, same-state, persistence, convergence, progress]
run: 16s
settle: 5s
expect: ok
