scenario: storm
shows: Random crashes, partitions, bad disks and clocks within the expected offset, while ranges move.
tags: [chaos testing, serializability, rebalancing]
system: txn
workload: {clients: 4, keys: 6, every: 50ms, timeout: 2s}
storm:
  dense: true
  budget: {down: all, power-loss: all, loss: 40%, delay: 300ms, bandwidth: 64KB/s, slow: 20x, clock-jump: 200ms, clock-drift: 1000ppm, disk: all}
  roles: [leaseholder]
  faults: 1-12
  for: 100ms-4s
run: 20s
settle: 13s
expect: ok
