scenario: storm-sloppy
shows: Random faults with small and sloppy quorums. Reads can be stale, but no addition to a set is lost.
tags: [chaos testing, sloppy quorum, durability]
system: quorum
knobs: {repair: 500ms}
workload: {kind: set, clients: 3, keys: 5, every: 50ms}
storm:
  dense: true
  budget: {down: all, power-loss: all, loss: 40%, delay: 300ms, bandwidth: 16KB/s, slow: 100x, disk: all}
  faults: 1-12
  for: 100ms-4s
checks: [acknowledged-writes, write-quorum, convergence, progress]
run: 8s
settle: 10s
expect: ok
