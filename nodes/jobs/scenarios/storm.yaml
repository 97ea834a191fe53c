scenario: storm
shows: Random crashes and partitions. Each log counts once in the recommendations.
tags: [chaos testing, mapreduce, exactly-once]
system: jobs
workload: {kind: shop, clients: 2, every: 400ms, reads: 0.5}
storm:
  dense: true
  vary: [nodes, knobs, latency]
  budget: {down: all, power-loss: all, loss: 40%, delay: 300ms, bandwidth: 16KB/s, slow: 20x, clock-drift: 50000ppm, clock-jump: 5s}
  roles: [scheduler, mappers, storage]
  for: 100ms-2s
run: 6s
settle: 12s
expect: ok
