scenario: storm
shows: Random crashes, partitions and slow machines. Every acknowledged file can be read.
tags: [chaos testing, distributed file system, replication]
system: files
workload: {kind: register, clients: 4, keys: 10, every: 50ms}
storm:
  budget: {down: all, power-loss: all, loss: 40%, delay: 300ms, bandwidth: 64KB/s, slow: 20x, clock-drift: 50000ppm, clock-jump: 5s, disk: 1, damage: 1}
  faults: 1-20
  for: 100ms-4s
run: 20s
settle: 15s
expect: ok
