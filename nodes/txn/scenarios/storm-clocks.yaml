scenario: storm-clocks
shows: Random faults, with clocks that differ by more than the servers expect. Transactions stay serializable.
tags: [chaos testing, serializability, clock skew]
system: txn
knobs: {lease: 600ms, max-offset: 50ms, patience: 200ms, heartbeat: 40ms, retry: 150ms}
workload: {kind: transactions, clients: 5, keys: 4, every: 30ms, timeout: 1s}
storm:
  dense: true
  budget: {down: all, power-loss: all, loss: 40%, delay: 300ms, slow: 20x, clock-jump: 1s, clock-drift: 1000ppm, disk: all}
  roles: [leaseholder]
  for: 100ms-1500ms
checks: [isolated, progress]
run: 10s
settle: 8s
expect: ok
