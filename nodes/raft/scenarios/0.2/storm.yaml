scenario: storm
shows: Random crashes, partitions, bad disks and wrong clocks. Every guarantee holds, and the cluster recovers.
tags: [chaos testing, linearizability, durability]
system: raft
nodes: 6
knobs: {spares: 1, reconfigure: 5s, snapshot-every: 100, snapshot-keep: 10, fsync: 5ms, retry: 300ms}
workload: {kind: cas-register, clients: 5, keys: 2, every: 50ms}
storm:
  budget: {down: all, power-loss: all, loss: 40%, delay: 300ms, bandwidth: 16KB/s, slow: 100x, clock-drift: 50000ppm, clock-jump: 5s, disk: all}
  roles: [leader]
  faults: 1-22
  for: 100ms-4s
run: 20s
settle: 6s
expect: ok
