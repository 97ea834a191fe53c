scenario: storm
shows: Random crashes and partitions while the table grows. Every read returns the last write.
tags: [chaos testing, resharding, linearizability]
system: shard
knobs: {grow: 4s, pause: 50ms}
workload: {kind: register, clients: 8, keys: 60, every: 30ms}
storm:
  budget: {down: all, power-loss: all, loss: 40%, delay: 300ms, bandwidth: 16KB/s, slow: 20x, clock-drift: 50000ppm, clock-jump: 5s}
  faults: 1-30
  for: 100ms-4s
run: 20s
settle: 10s
expect: ok
