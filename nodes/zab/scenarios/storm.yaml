scenario: storm
shows: Random crashes, partitions, bad disks and wrong clocks. Every guarantee holds, and the service recovers.
tags: [chaos testing, linearizability, durability]
system: zab
workload: {clients: 5, keys: 2, every: 50ms}
storm:
  dense: true
  budget: {down: all, power-loss: all, loss: 40%, delay: 300ms, bandwidth: 16KB/s, slow: 100x, clock-drift: 50000ppm, clock-jump: 5s, disk: all}
  roles: [leader]
  faults: 1-12
  for: 100ms-4s
run: 16s
settle: 8s
expect: ok
