scenario: storm
shows: Random crashes, partitions, bad disks and wrong clocks. Every guarantee holds, and the cluster recovers.
tags: [chaos testing, linearizability, durability]
system: replica
workload: {kind: register, clients: 4, keys: 3, every: 80ms}
storm:
  dense: true
  budget: {down: all, power-loss: all, loss: 40%, delay: 300ms, bandwidth: 16KB/s, slow: 30x, clock-drift: 50000ppm, clock-jump: 5s, disk: all}
  roles: [primary, monitors]
  for: 100ms-3s
run: 16s
settle: 5s
expect: ok
