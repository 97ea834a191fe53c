scenario: storm
shows: Random crashes, partitions, bad disks and clocks within the expected offset, while ranges move.
tags: [chaos testing, serializability, rebalancing]
system: txn
knobs: {move: 1s, lease: 1500ms}
workload: {kind: transactions, clients: 4, keys: 12, every: 100ms}
storm:
  budget: {down: all, power-loss: all, loss: 40%, delay: 300ms, bandwidth: 64KB/s, slow: 20x, clock-jump: 200ms, clock-drift: 1000ppm, disk: all}
  roles: [leaseholder]
  faults: 1-22
  for: 100ms-4s
run: 8s
settle: 13s
expect: ok
