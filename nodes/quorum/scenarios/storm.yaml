scenario: storm
shows: Random crashes and partitions. Reads return the last acknowledged write, and the replicas converge.
tags: [chaos testing, quorum, durability]
system: quorum
knobs: {repair: 500ms}
workload: {clients: 5, keys: 5, every: 50ms}
storm:
  dense: true
  budget: {down: all, power-loss: all, loss: 40%, delay: 300ms, bandwidth: 16KB/s, slow: 100x, disk: all}
  faults: 1-12
  for: 100ms-4s
checks: [reads-last-write, write-quorum, convergence, progress]
run: 8s
settle: 10s
expect: ok
