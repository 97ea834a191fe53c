scenario: storm
shows: Random crashes, partitions, bad disks and wrong clocks. Every guarantee holds, and the cluster recovers.
tags: [chaos testing, linearizability, durability]
system: paxos
nodes: 6
knobs: {spares: 1, reconfigure: 3s, window: 10, log-keep: 60, fsync: 5ms}
workload: {kind: cas-register, clients: 5, keys: 2, every: 50ms}
storm:
  budget: {down: all, power-loss: all, loss: 40%, delay: 300ms, bandwidth: 16KB/s, slow: 100x, clock-drift: 50000ppm, clock-jump: 5s, disk: all}
  roles: [leader]
  faults: 1-22
  for: 300ms-4s
run: 20s
settle: 6s
expect: ok
