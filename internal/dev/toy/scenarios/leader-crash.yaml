scenario: leader-crash
shows: The leader crashes, and the others elect another.
tags: [failover]
system: registers
workload: {kind: register, clients: 4, keys: 3, every: 100ms}
faults:
  - at 5s for 3s: crash leader
checks: [linearizable, progress]
run: 10s
settle: 2s
