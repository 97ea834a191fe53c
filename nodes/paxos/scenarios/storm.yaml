scenario: storm
shows: Random crashes, partitions, bad disks and wrong clocks. Every guarantee holds, and the cluster recovers.
tags: [chaos testing, linearizability, durability]
system: paxos
knobs: {reconfigure-until: 16s}
workload: {clients: 4, keys: 2, every: 80ms}
storm:
  dense: true
  budget: {down: all, power-loss: all, loss: 40%, delay: 300ms, bandwidth: 16KB/s, slow: 100x, clock-drift: 50000ppm, clock-jump: 5s, disk: all}
  roles: [leader]
  for: 100ms-2s
run: 16s
settle: 5s
expect: ok
