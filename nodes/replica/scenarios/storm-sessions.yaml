scenario: storm-sessions
shows: Random faults while replicas answer reads. With a token, the session guarantees hold.
tags: [chaos testing, stale read]
system: replica
knobs: {reads: any}
workload: {kind: register, clients: 4, keys: 3, every: 80ms}
storm:
  dense: true
  budget: {down: all, power-loss: all, loss: 40%, delay: 300ms, bandwidth: 16KB/s, slow: 30x, clock-drift: 50000ppm, clock-jump: 5s, disk: all}
  roles: [primary, monitors]
  for: 100ms-3s
checks: [read-your-writes, monotonic-reads, monotonic-writes, writes-follow-reads, acknowledged-writes, convergence, progress]
run: 8s
settle: 5s
expect: ok
