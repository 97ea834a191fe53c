scenario: storm
shows: Random crashes and partitions. Each log counts once in the recommendations.
tags: [chaos testing, mapreduce, exactly-once]
system: jobs
workload: {kind: shop, clients: 4, every: 250ms}
storm:
  budget: {down: all, power-loss: all, loss: 40%, delay: 300ms, bandwidth: 16KB/s, slow: 20x, clock-drift: 50000ppm, clock-jump: 5s}
  faults: 1-30
  for: 100ms-4s
run: 20s
settle: 12s
expect: ok
