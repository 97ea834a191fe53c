scenario: storm
shows: Random crashes and partitions. Reads return the last acknowledged write, and the replicas converge.
tags: [chaos testing, quorum, durability]
system: quorum
knobs: {repair: 1s}
workload: {kind: register, clients: 5, keys: 5, every: 50ms}
storm:
  budget: {down: all, power-loss: all, loss: 40%, delay: 300ms, bandwidth: 16KB/s, slow: 100x, disk: all}
  faults: 1-30
  for: 100ms-4s
checks: [reads-last-write, convergence, progress]
run: 20s
settle: 12s
expect: ok
