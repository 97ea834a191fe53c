scenario: storm
shows: Random crashes and partitions while the table grows. Every read returns the last write.
tags: [chaos testing, resharding, linearizability]
system: shard
workload: {clients: 8, keys: 40, every: 30ms}
storm:
  dense: true
  budget: {down: all, power-loss: all, loss: 40%, delay: 300ms, bandwidth: 16KB/s, slow: 20x, clock-drift: 50000ppm, clock-jump: 5s}
  faults: 1-12
  for: 100ms-4s
run: 8s
settle: 5s
expect: ok
