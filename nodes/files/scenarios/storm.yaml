scenario: storm
shows: Random crashes, partitions and slow machines. Every acknowledged file can be read.
tags: [chaos testing, distributed file system, replication]
system: files
workload: {kind: register, clients: 3, keys: 6, every: 100ms}
faults:
  - "at 3s: pick (crash monitor for 10ms) or (crash monitor for 1s) or (pause monitor for 1s)"
storm:
  dense: true
  vary: [nodes, knobs, latency, keys, every, reads]
  budget: {down: all, power-loss: all, loss: 40%, delay: 300ms, bandwidth: 64KB/s, slow: 20x, clock-drift: 50000ppm, clock-jump: 5s, disk: 1, damage: 1}
  for: 100ms-3s
run: 8s
settle: 6s
expect: ok
